/**
 * Searches the image of a stopped program: the part of its memory into which
 * its executable file is loaded.
 */
import type { Buffer } from "node:buffer";
import type { Memory } from "../shared/observer.ts";

/** Copies the image out of a program's memory. */
export function readImage(memory: Memory): Buffer {
  return memory.read(memory.start, memory.end - memory.start);
}

/** Yields each offset at which an image contains the bytes of `mark`. */
export function* findMarks(image: Buffer, mark: Buffer): Generator<number> {
  let at = image.indexOf(mark);
  while (at !== -1) {
    yield at;
    at = image.indexOf(mark, at + 1);
  }
}
