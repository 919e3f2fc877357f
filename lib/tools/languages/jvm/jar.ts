/**
 * Reads a jar to find out whether `java -jar` can start it. That needs a main
 * class, and all classes that the user's code refers to.
 */
import type { Buffer } from "node:buffer";
import { readFileSync } from "node:fs";
import { inflateRawSync } from "node:zlib";

/** The offsets of the fields in an entry of a ZIP file's directory. */
const ENTRY = { method: 10, size: 20, nameLength: 28, header: 42, name: 46 };
/** The offsets of the fields in the header before a file's data. */
const HEADER = { extraLength: 28, name: 30 };
/** The signature with which each entry of the directory starts. */
// deno-lint-ignore no-control-regex
const DIRECTORY_ENTRY = /PK\x01\x02/g;
/** The method of an entry that is not compressed. */
const STORED = 0;
/** The offsets in a class file of the number of constants, and of the first one. */
const CONSTANTS = { count: 8, first: 10 };
/** The tags of some kinds of constants. */
const TAG = { text: 1, long: 5, double: 6, class: 7 };
/**
 * The size in bytes of each kind of constant in a class file, by its tag. An
 * unused tag has 0. See section 4.4 of the JVM's specification.
 */
// deno-fmt-ignore
const CONSTANT_SIZES = [0, 3, 0, 5, 5, 9, 9, 3, 3, 5, 5, 5, 5, 0, 0, 4, 3, 5, 5, 3, 3];
/** Matches arrays, such as "[I", and the classes of the JDK. */
const BUILT_IN = /^(\[|(javax?|jdk|sun|com\/sun|org\/(w3c|xml))\/)/;

/** A jar that has a main class. */
export interface Jar {
  mainClass: string;
  /**
   * Whether the jar has all classes that the user's code refers to, or names
   * other jars that may have them.
   */
  isComplete: boolean;
}

/** A function that reads each file of a ZIP archive, by its name. */
type ZipFiles = ReadonlyMap<string, () => Buffer>;

/** Reads a jar. Returns `undefined` if it has no main class, or is damaged. */
export function readJar(path: string): Jar | undefined {
  try {
    const files = readZip(readFileSync(path));
    const readManifest = files.get("META-INF/MANIFEST.MF");
    if (readManifest === undefined) return undefined;
    // A long line continues in the next one, after a space.
    const manifest = readManifest().toString().replace(/\r?\n /g, "");
    const [, mainClass] = /^Main-Class: (\S+)/im.exec(manifest) ?? [];
    if (mainClass === undefined) return undefined;
    const hasAllClasses = neededClasses(mainClass, files)
      .every((name) => BUILT_IN.test(name) || files.has(`${name}.class`));
    // Spring Boot sets "Start-Class", and loads jars from inside the jar.
    const namesOtherJars = /^(Class-Path|Start-Class): /im.test(manifest);
    return { mainClass, isComplete: hasAllClasses || namesOtherJars };
  } catch {
    return undefined; // it is damaged
  }
}

/**
 * Returns the classes that the user's code refers to. Libraries have optional
 * dependencies, so their classes aren't followed. A class counts as the user's
 * if it has the same organization as the main class.
 */
function neededClasses(mainClass: string, files: ZipFiles): string[] {
  const needed = new Set([mainClass.replaceAll(".", "/")]);
  // The loop also visits the names that it adds.
  for (const name of needed) {
    const read = files.get(`${name}.class`);
    if (!read || organizationOf(name) !== organizationOf(mainClass)) continue;
    for (const referenced of classesIn(read())) needed.add(referenced);
  }
  return [...needed];
}

/** Returns the first two parts of a class's package, such as "com.example". */
function organizationOf(className: string): string {
  const packageParts = className.split(/[./]/).slice(0, -1);
  return packageParts.slice(0, 2).join(".");
}

/**
 * Lists the files of a ZIP archive. Their contents are inflated only on demand.
 */
function readZip(bytes: Buffer): ZipFiles {
  const files = new Map<string, () => Buffer>();
  // The search also finds the entries of nested archives. The real directory is
  // at the end, so its entries replace those with the same name.
  for (const { index } of bytes.toString("latin1").matchAll(DIRECTORY_ENTRY)) {
    const nameLength = bytes.readUint16LE(index + ENTRY.nameLength);
    const nameAt = index + ENTRY.name;
    const name = bytes.toString("utf8", nameAt, nameAt + nameLength);
    files.set(name, () => extractFile(bytes, index));
  }
  return files;
}

/** Returns the contents of the file whose directory entry is at `entryAt`. */
function extractFile(zip: Buffer, entryAt: number): Buffer {
  const headerAt = zip.readUint32LE(entryAt + ENTRY.header);
  const nameLength = zip.readUint16LE(entryAt + ENTRY.nameLength);
  const extraLength = zip.readUint16LE(headerAt + HEADER.extraLength);
  const dataAt = headerAt + HEADER.name + nameLength + extraLength;
  const size = zip.readUint32LE(entryAt + ENTRY.size);
  const data = zip.subarray(dataAt, dataAt + size);
  const isStored = zip.readUint16LE(entryAt + ENTRY.method) === STORED;
  return isStored ? data : inflateRawSync(data);
}

/** Returns the classes in the constant pool of a class file. */
function classesIn(bytes: Buffer): string[] {
  const texts = new Map<number, string>();
  const nameIndices: number[] = [];
  let at = CONSTANTS.first;
  for (let index = 1; index < bytes.readUint16BE(CONSTANTS.count); index++) {
    const tag = bytes.readUint8(at);
    const operand = bytes.readUint16BE(at + 1);
    const size = CONSTANT_SIZES[tag] ?? 0;
    if (size === 0) throw new RangeError(`unknown constant ${tag}`);
    at += size;
    if (tag === TAG.text) {
      // The operand is the length of the text, which follows it.
      texts.set(index, bytes.toString("utf8", at, at + operand));
      at += operand;
    } else if (tag === TAG.class) {
      // The operand is the index of the text with the class's name.
      nameIndices.push(operand);
    } else if (tag === TAG.long || tag === TAG.double) {
      index++; // a long or a double takes two slots
    }
  }
  return nameIndices.flatMap((index) => texts.get(index) ?? []);
}
