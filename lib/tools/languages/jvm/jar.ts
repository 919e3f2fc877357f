/**
 * Reads a jar to find out whether `java -jar` can start it. That needs a main
 * class, and all classes that the user's code refers to.
 */
import { Buffer } from "node:buffer";
import { readFileSync } from "node:fs";
import { orElse } from "../../../util/or_else.ts";
import { unzipSync } from "./zip.ts";

const MANIFEST = "META-INF/MANIFEST.MF";
/** The signature with which each file in a ZIP archive starts. */
const FILE_SIGNATURE = "PK\x03\x04";
/** Gyre inflates at most this many bytes of a jar at once, so that a huge jar can't stall it. */
const MAX_INFLATED_BYTES = 32 * 2 ** 20;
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
/**
 * Captures the class in the name of a file. A hyphen marks a file that the
 * class path doesn't load by that name, as in "META-INF/" or "module-info".
 */
const CLASS_FILE = /^([\w$/]+)\.class$/;

/** A jar that has a main class. */
export interface Jar {
  mainClass: string;
  /**
   * Whether the jar has all classes that the user's code refers to, or names
   * other jars that may have them.
   */
  isComplete: boolean;
}

/** The files of a ZIP archive by name. Only the wanted files have their contents. */
type ZipFiles = ReadonlyMap<string, Buffer | undefined>;

/** Reads a jar. Returns `undefined` if it has no main class, or is damaged. */
export function readJar(path: string): Jar | undefined {
  return readWith(describeJar, path);
}

/** Returns the names of a jar's classes, such as "app/Main". A damaged jar has none. */
export function listClasses(path: string): string[] {
  const files = readWith((zip) => readZip(zip, () => false), path);
  return [...files?.keys() ?? []]
    .flatMap((name) => CLASS_FILE.exec(name)?.[1] ?? []);
}

/** Applies `read` to the ZIP archive in a jar. Returns `undefined` if that throws. */
function readWith<T>(
  read: (zip: Buffer) => T | undefined,
  path: string,
): T | undefined {
  const bytes = orElse(() => readFileSync(path), Buffer.alloc(0));
  const readFrom = (start: number) =>
    orElse(() => read(bytes.subarray(start)), undefined);
  // A launch script may come first. The archive's offsets then count from the
  // start of the file, or from the end of the script.
  const scriptLength = bytes.indexOf(FILE_SIGNATURE);
  return readFrom(0) ?? (scriptLength > 0 ? readFrom(scriptLength) : undefined);
}

/**
 * Returns `undefined` if the jar has no main class.
 *
 * @throws {Error} The jar is damaged.
 */
function describeJar(zip: Buffer): Jar | undefined {
  const text = readZip(zip, (name) => name === MANIFEST).get(MANIFEST) ?? "";
  // A long line continues in the next one, after a space.
  const manifest = text.toString().replace(/\r?\n /g, "");
  const [, mainClass] = /^Main-Class: (\S+)/im.exec(manifest) ?? [];
  if (mainClass === undefined) return undefined;
  // Spring Boot sets "Start-Class", and loads jars from inside the jar.
  const namesOtherJars = /^(Class-Path|Start-Class): /im.test(manifest);
  const isComplete = namesOtherJars || hasNeededClasses(zip, mainClass);
  return { mainClass, isComplete };
}

/**
 * Whether a jar has the classes that the user's code refers to. Libraries have
 * optional dependencies, so their classes aren't followed. A class counts as the
 * user's if it has the same organization as the main class.
 */
function hasNeededClasses(zip: Buffer, mainClass: string): boolean {
  const organization = organizationOf(mainClass);
  const files = readZip(zip, (name) => {
    const [, className] = /^(.*)\.class$/.exec(name) ?? [];
    return className !== undefined &&
      organizationOf(className) === organization;
  });
  const needed = new Set([mainClass.replaceAll(".", "/")]);
  // The loop also visits the names that it adds.
  for (const name of needed) {
    const bytes = files.get(`${name}.class`);
    if (bytes === undefined) continue;
    for (const referenced of classesIn(bytes)) needed.add(referenced);
  }
  return [...needed]
    .every((name) => BUILT_IN.test(name) || files.has(`${name}.class`));
}

/** Returns the first two parts of a class's package, such as "com.example". */
function organizationOf(className: string): string {
  const packageParts = className.split(/[./]/).slice(0, -1);
  return packageParts.slice(0, 2).join(".");
}

/** Lists the files of a ZIP archive, and inflates the wanted ones that fit into the limit. */
function readZip(zip: Buffer, isWanted: (name: string) => boolean): ZipFiles {
  const files = new Map<string, Buffer | undefined>();
  let bytesLeft = MAX_INFLATED_BYTES;
  const inflated = unzipSync(zip, {
    // Java reads each name as UTF-8, even if the archive doesn't say so.
    filenameDecoder: (name) => Buffer.from(name).toString(),
    filter({ name, size, originalSize }) {
      files.set(name, undefined);
      const byteCount = Math.max(size, originalSize);
      if (byteCount > bytesLeft || !isWanted(name)) return false;
      bytesLeft -= byteCount;
      return true;
    },
  });
  for (const [name, bytes] of Object.entries(inflated)) {
    files.set(name, Buffer.from(bytes));
  }
  return files;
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
