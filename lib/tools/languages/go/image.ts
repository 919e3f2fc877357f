/** Searches the part of a stopped program's memory into which its file is loaded. */
import type { Buffer } from "node:buffer";
import type { Memory } from "../shared/observer.ts";

export function readImage(memory: Memory): Buffer {
  return memory.read(memory.start, memory.end - memory.start);
}

/** Yields each offset at which an image has a mark. */
export function* findMarks(image: Buffer, mark: Buffer): Generator<number> {
  let at = image.indexOf(mark);
  while (at !== -1) {
    yield at;
    at = image.indexOf(mark, at + 1);
  }
}
