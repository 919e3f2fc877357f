/**
 * Reads stacks, line counts and held locks from the memory of a Go program.
 * Gyre uses them to find the source lines of a failure. Observing from outside
 * has the advantage that the repeated run behaves exactly like the failed one.
 */
import { memoized } from "../../../util/memoized.ts";
import type { Memory, MemoryReader, Writer } from "../shared/observer.ts";
import type { Observer } from "../runtime.ts";
import { findCounters, hasCounters } from "./counters.ts";
import { readLineTable } from "./line_table.ts";
import { readUnreleased } from "./unreleased.ts";

/** The largest number of frames that are read from a stack. */
const MAX_DEPTH = 100;
/** In WebAssembly, the arguments of a write lie at most this far below its result, in bytes. */
const MAX_FRAME = 256;

const WORD_BYTES = 8;
/** The offsets of two arguments of `fd_write` on Go's stack. */
const ARGUMENTS = { buffers: 8, result: 24 };

/** The observer for Go. */
export const observer: Observer = {
  reader,
  hasCounters,
  findsLocks: true,
  functionStart: /\bfunc\b/,
};

function reader(memory: Memory): MemoryReader | undefined {
  const table = readLineTable(memory);
  if (table === undefined) return undefined;
  const frameSizeAt = memoized((address: number) => {
    const isOutermost = table.framesAt(address)[0]?.symbol === "runtime.goexit";
    return isOutermost ? undefined : table.frameSizeAt(address);
  });
  return {
    unwind: (writer) => unwind(memory, writer, frameSizeAt),
    placesAt: (address) =>
      table.framesAt(address)
        .filter(({ isOwn }) => isOwn)
        .map(({ file, line, name }) => ({ file, line, name })),
    files: () => table.ownFiles(),
    counters: () => findCounters(memory),
    unreleased: () => readUnreleased(memory),
  };
}

/** Follows the return addresses on a stack, until the size of a frame is unknown. */
function unwind(
  memory: Memory,
  writer: Writer,
  frameSizeAt: (address: number) => number | undefined,
): number[] {
  const innermost = "args" in writer
    ? callerOfWrite(memory, writer.args)
    : writer;
  if (innermost === undefined) return [];
  let { instruction, stack } = innermost;
  const addresses: number[] = [];
  while (addresses.length < MAX_DEPTH) {
    // A return address may belong to the next line, but the byte before it is part of the call.
    const address = instruction - 1;
    const size = frameSizeAt(address);
    if (size === undefined || size < 0) break;
    addresses.push(address);
    instruction = memory.word(stack + size);
    stack += size + WORD_BYTES;
  }
  return addresses;
}

/**
 * Finds the frame that has called `fd_write` in WebAssembly, which hides its
 * stack pointer. The address of the write's result is that of a local variable.
 * So the search goes down the stack from there, until it meets the call's
 * arguments. The return address lies just below them.
 */
function callerOfWrite(
  memory: Memory,
  [, buffers, , result]: readonly number[],
): { instruction: number; stack: number } | undefined {
  if (result === undefined) return undefined;
  const top = result - result % WORD_BYTES;
  for (let stack = top; stack > top - MAX_FRAME; stack -= WORD_BYTES) {
    const hasArguments = memory.word(stack + ARGUMENTS.buffers) === buffers &&
      memory.word(stack + ARGUMENTS.result) === result;
    if (hasArguments) {
      return { instruction: memory.word(stack - WORD_BYTES), stack };
    }
  }
  return undefined;
}
