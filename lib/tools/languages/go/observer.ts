/** Observes Go from outside, so that a repeat runs the same program in the same way. */
import type { Memory, MemoryReader } from "../shared/observer.ts";
import type { Observer } from "../runtime.ts";
import { readCounters } from "./counters.ts";
import { lineTableOf } from "./line_table.ts";
import { readUnreleased } from "./unreleased.ts";

const MAX_DEPTH = 100;
/** In WebAssembly, the arguments of a write lie at most this far below its result, in bytes. */
const MAX_FRAME = 256;

export const observer: Observer = {
  reader,
  findsLocks: true,
  functionStart: /\bfunc\b/,
};

function reader(memory: Memory): MemoryReader | undefined {
  const table = lineTableOf(memory);
  if (table === undefined) return undefined;
  const sizes = new Map<number, number>();
  return {
    unwind(writer) {
      let { instruction, stack } = "args" in writer
        ? callerOfWrite(memory, writer.args)
        : writer;
      const addresses: number[] = [];
      while (addresses.length < MAX_DEPTH) {
        // A return address may belong to the next line, but the byte before it is part of the call.
        const address = instruction - 1;
        if (!sizes.has(address)) {
          const isLast =
            table.framesAt(address)[0]?.symbol === "runtime.goexit";
          sizes.set(address, isLast ? -1 : table.frameSizeAt(address) ?? -1);
        }
        const size = sizes.get(address)!;
        if (size < 0) break;
        addresses.push(address);
        instruction = memory.word(stack + size);
        stack += size + 8;
      }
      return addresses;
    },
    placesAt: (address) =>
      table.framesAt(address).filter(({ isOwn }) => isOwn).map((
        { file, line, name },
      ) => ({ file, line, name })),
    files: () => table.ownFiles(),
    counts: () => readCounters(memory),
    unreleased: () => readUnreleased(memory),
  };
}

/**
 * WebAssembly hides its stack pointer. But the result of a write is a local variable,
 * and below it on the stack lie the arguments and the return address.
 */
function callerOfWrite(
  memory: Memory,
  [, buffers, , result]: readonly number[],
): { instruction: number; stack: number } {
  const top = result! - result! % 8;
  for (let stack = top; stack > top - MAX_FRAME; stack -= 8) {
    if (
      memory.word(stack + 8) === buffers && memory.word(stack + 24) === result
    ) {
      return { instruction: memory.word(stack - 8), stack };
    }
  }
  return { instruction: 0, stack: 0 };
}
