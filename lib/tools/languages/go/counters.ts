/**
 * Finds the line counters of a Go program. Gyre reads them from memory, because
 * nodes are killed, and a goroutine that wrote them would change the run.
 *
 * `embedded/rewriter/count.go` gives each of the user's packages a record: a
 * fixed mark, a string of JSON with the line of each counter, and the counters.
 */
import { Buffer } from "node:buffer";
import type { ProgramFile } from "../runtime.ts";
import type { Counters, Memory } from "../shared/observer.ts";
import { findMarks, readImage } from "./image.ts";

/** These 16 bytes start a record. */
const MARK = Buffer.from("\xffGyre's counters", "latin1");
/** The offsets in a record. */
const RECORD = { lines: 16, linesLength: 24, counts: 32 };
const COUNTER_BYTES = 8;

/** Whether a program was built with counters. */
export function hasCounters(file: ProgramFile): boolean {
  return file.bytes().includes(MARK);
}

/** Returns the counters of each of the user's packages. */
export function findCounters(memory: Memory): Counters[] {
  return [...findMarks(readImage(memory), MARK)]
    .map((offset) => countersAt(memory, memory.start + offset));
}

function countersAt(memory: Memory, record: number): Counters {
  const json = memory.read(
    memory.word(record + RECORD.lines),
    memory.word(record + RECORD.linesLength),
  );
  const files: { file: string; lines: number[] }[] = JSON.parse(`${json}`);
  const lines = files.flatMap(({ file, lines }) =>
    lines.map((line) => ({ file, line }))
  );
  const size = RECORD.counts + lines.length * COUNTER_BYTES;
  return {
    lines,
    read() {
      const bytes = memory.read(record, size);
      // The memory of a process that has ended reads as zeros.
      const exists = MARK.equals(bytes.subarray(0, MARK.length));
      if (!exists) return undefined;
      const start = bytes.byteOffset + RECORD.counts;
      return new BigUint64Array(bytes.buffer, start, lines.length);
    },
  };
}
