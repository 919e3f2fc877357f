/** Tells the jars that `java -jar` can start from libraries, and from jars that lack their dependencies. */
import type { Buffer } from "node:buffer";
import { readFileSync } from "node:fs";
import { inflateRawSync } from "node:zlib";

/** The offsets in an entry of a ZIP file's directory, and in the header before the entry's data. */
const ENTRY = { method: 10, size: 20, nameLength: 28, header: 42, name: 46 };
const HEADER = { extraLength: 28, name: 30 };
// deno-lint-ignore no-control-regex
const DIRECTORY_ENTRY = /PK\x01\x02/g;
const STORED = 0;
const TAG = { text: 1, long: 5, double: 6, class: 7 };
/** The size of each kind of constant in a class file, by its tag. */
const SIZES = [0, 3, 0, 5, 5, 9, 9, 3, 3, 5, 5, 5, 5, 0, 0, 4, 3, 5, 5, 3, 3];
/** Arrays, and the classes of the JDK. */
const BUILT_IN = /^(\[|(javax?|jdk|sun|com\/sun|org\/(w3c|xml))\/)/;

export interface Jar {
  mainClass: string;
  /** Whether it has the classes that the user's code refers to, or names other jars. */
  isComplete: boolean;
}

/** Returns `undefined` if a jar has no main class. */
export function readJar(path: string): Jar | undefined {
  try {
    const files = filesOf(readFileSync(path));
    const manifest = files.get("META-INF/MANIFEST.MF")!().toString()
      .replace(/\r?\n /g, "");
    const mainClass = /^Main-Class: (\S+)/im.exec(manifest)![1]!;
    // Libraries have optional dependencies, so only the user's classes are followed.
    const groupOf = (name: string) =>
      name.split(/[./]/).slice(0, -1).slice(0, 2).join();
    const needed = new Set([mainClass.replaceAll(".", "/")]);
    for (const name of needed) {
      const read = files.get(`${name}.class`);
      if (!read || groupOf(name) !== groupOf(mainClass)) continue;
      classesIn(read()).forEach((one) => needed.add(one));
    }
    const isComplete = /^(Class-Path|Start-Class): /im.test(manifest) ||
      [...needed].every((one) =>
        BUILT_IN.test(one) || files.has(`${one}.class`)
      );
    return { mainClass, isComplete };
  } catch {
    return undefined; // it is damaged, or a library
  }
}

/** Returns a function that reads each file of a ZIP archive. */
function filesOf(bytes: Buffer): Map<string, () => Buffer> {
  const files = new Map<string, () => Buffer>();
  // The directory is at the end, so its entries replace those of nested archives.
  for (const { index } of bytes.toString("latin1").matchAll(DIRECTORY_ENTRY)) {
    const length = bytes.readUint16LE(index + ENTRY.nameLength);
    const name = index + ENTRY.name;
    files.set(bytes.toString("utf8", name, name + length), () => {
      const header = bytes.readUint32LE(index + ENTRY.header);
      const start = header + HEADER.name + length +
        bytes.readUint16LE(header + HEADER.extraLength);
      const size = bytes.readUint32LE(index + ENTRY.size);
      const data = bytes.subarray(start, start + size);
      const isStored = bytes.readUint16LE(index + ENTRY.method) === STORED;
      return isStored ? data : inflateRawSync(data);
    });
  }
  return files;
}

/** Returns the classes in the constant pool of a class file. */
function classesIn(bytes: Buffer): string[] {
  const texts: string[] = [];
  const classes: number[] = [];
  for (let i = 1, at = 10; i < bytes.readUint16BE(8); i++) {
    const [tag, value] = [bytes[at]!, bytes.readUint16BE(at + 1)];
    at += SIZES[tag]!;
    if (tag === TAG.text) texts[i] = bytes.toString("utf8", at, at += value);
    if (tag === TAG.class) classes.push(value);
    if (tag === TAG.long || tag === TAG.double) i++; // they take two slots
  }
  return classes.map((i) => texts[i]!);
}
