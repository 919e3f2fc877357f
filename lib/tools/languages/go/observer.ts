/**
 * Reads stacks, line counts and held locks from the memory of a Go program.
 * Gyre uses them to find the source lines of a failure. Observing from outside
 * has the advantage that the repeated run behaves exactly like the failed one.
 */
import { Buffer } from "node:buffer";
import { memoized } from "../../../util/memoized.ts";
import type {
  Memory,
  MemoryReader,
  Registers,
  Writer,
} from "../shared/observer.ts";
import type { Observer } from "../runtime.ts";
import { findCounters, hasCounters } from "./counters.ts";
import { findMarks, readImage } from "./image.ts";
import { type LineTable, readLineTable } from "./line_table.ts";
import { readUnreleased } from "./unreleased.ts";

/** The largest number of frames that are read from a stack. */
const MAX_DEPTH = 100;
/** In WebAssembly, the arguments of a write lie at most this far below its result, in bytes. */
const MAX_FRAME = 256;

/** Every exit with a message ends in this function, while a panic doesn't. */
const EXIT = "os.Exit";
/** In WebAssembly, the addresses within a function differ only in this many bytes. */
const BLOCK_BYTES = 2;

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
    unwindExit(thread) {
      const starts = thread ? [thread] : findCallsOfExit(memory, table);
      const stacks = starts.map((start) => unwind(memory, start, frameSizeAt));
      const isExit = (address: number) =>
        table.framesAt(address).some(({ symbol }) => symbol === EXIT);
      // A number that only looks like a return address has no callers.
      return stacks.filter((addresses) => addresses.some(isExit))
        .sort((a, b) => b.length - a.length)[0] ?? [];
    },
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
): Registers | undefined {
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

/**
 * Finds the frames that may be those of `os.Exit` in WebAssembly. The arguments
 * of `proc_exit` don't lead to the stack, so the whole memory is searched for
 * return addresses within that function.
 */
function findCallsOfExit(memory: Memory, table: LineTable): Registers[] {
  const entry = table.addressOf(EXIT);
  if (entry === undefined) return [];
  const pointer = Buffer.from(BigUint64Array.of(BigInt(entry)).buffer);
  const marks = findMarks(readImage(memory), pointer.subarray(BLOCK_BYTES));
  return [...marks].map((at) => memory.start + at - BLOCK_BYTES)
    .filter((at) => at % WORD_BYTES === 0)
    .map((at) => ({ instruction: memory.word(at), stack: at + WORD_BYTES }));
}
