/**
 * Reads an executable from the disk, but only the parts that say something about its
 * code. Debug data can be many times as large, and must cost no time.
 */
import { Buffer } from "node:buffer";
import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import { orElse } from "../../util/or_else.ts";
import type { ProgramFile } from "./runtime.ts";
import { programFile } from "./runtimes.ts";
import { type FilePart, listElfParts, type ReadPart } from "./shared/elf.ts";

/** The size of the pieces in which a file is searched, so that a search can end early. */
const PIECE_BYTES = 1 << 18;

/**
 * Describes the executable at a path. Its methods throw if the file can't be read. In a
 * program for Linux, `has` searches only the data, and `bytes` has zeros for debug data.
 */
export function openProgram(path: string): ProgramFile {
  return {
    ...programFile(path, () => withParts(path, readParts)),
    has: (text) =>
      withParts(
        path,
        (parts, read) =>
          parts.some((part) => part.isData && includes(part, text, read)),
      ),
  };
}

/** Opens a file for the time of a call, which gets the file's useful parts. */
function withParts<T>(
  path: string,
  use: (parts: readonly FilePart[], read: ReadPart) => T,
): T {
  const descriptor = openSync(path, "r");
  try {
    const { size } = fstatSync(descriptor);
    const read: ReadPart = (start, target) =>
      target.subarray(0, readSync(descriptor, target, 0, target.length, start));
    // The kernel needs no table of sections, so a packer may have damaged it.
    const parts = orElse(() => listElfParts(read, size), undefined);
    return use(parts ?? [{ start: 0, end: size, isData: true }], read);
  } finally {
    closeSync(descriptor);
  }
}

function readParts(parts: readonly FilePart[], read: ReadPart): Buffer {
  // The system provides memory only for the pages that are written.
  const bytes = Buffer.alloc(Math.max(...parts.map(({ end }) => end)));
  for (const { start, end } of parts) read(start, bytes.subarray(start, end));
  return bytes;
}

function includes(
  { start, end }: FilePart,
  text: string,
  read: ReadPart,
): boolean {
  const buffer = Buffer.alloc(Math.min(PIECE_BYTES + text.length, end - start));
  for (let at = start; at < end; at += PIECE_BYTES) {
    const piece = read(at, buffer.subarray(0, end - at));
    // Deno's `Buffer.includes` takes several times as long.
    if (piece.toString("latin1").includes(text)) return true;
  }
  return false;
}
