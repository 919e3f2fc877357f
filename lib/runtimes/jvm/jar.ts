/** Tells the jars that `java -jar` can start from those of libraries. */
import { readFileSync } from "node:fs";
import { inflateRawSync } from "node:zlib";

const MANIFEST = "META-INF/MANIFEST.MF";
/** The offsets in an entry of a ZIP file's directory, and in the header before the entry's data. */
const ENTRY = { method: 10, size: 20, header: 42, name: 46 };
const HEADER = { extraLength: 28, name: 30 };
const STORED = 0;

export function hasMainClass(jar: string): boolean {
  try {
    return /^Main-Class: /im.test(manifestOf(jar));
  } catch {
    return false; // it is damaged, or has no manifest
  }
}

function manifestOf(jar: string): string {
  const bytes = readFileSync(jar);
  // The directory is at the end. Other entries may have longer names that end in the same way.
  let entry = bytes.length;
  do entry = bytes.lastIndexOf(MANIFEST, entry) - ENTRY.name; while (
    entry > 0 && bytes.toString("latin1", entry, entry + 4) !== "PK\x01\x02"
  );
  const header = bytes.readUint32LE(entry + ENTRY.header);
  const start = header + HEADER.name + MANIFEST.length +
    bytes.readUint16LE(header + HEADER.extraLength);
  const data = bytes.subarray(
    start,
    start + bytes.readUint32LE(entry + ENTRY.size),
  );
  const isStored = bytes.readUint16LE(entry + ENTRY.method) === STORED;
  return (isStored ? data : inflateRawSync(data)).toString();
}
