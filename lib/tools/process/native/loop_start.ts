/** Moves a thread in an endless loop to a place at which its stack shows that loop. */
import { executableOf, loadedEntry } from "./executable.ts";
import type { Thread } from "./tasks.ts";
import { REGISTERS } from "./x86_64.ts";

/** A loop is watched for this many instructions. */
const MAX_STEPS = 5000;

/**
 * Stops a thread at the first instruction that it repeats in the user's outermost function.
 * A tick stops it anywhere, and Go can't print a stack from inside its race detector.
 *
 * @param step Runs one instruction, and returns whether the thread can go on.
 */
export function stepToLoopStart(thread: Thread, step: () => boolean): void {
  const { pid } = thread.process;
  const executable = executableOf(pid);
  const ownFunctions = executable.ownFunctions();
  if (ownFunctions.length === 0) return;
  const offset = loadedEntry(pid) - executable.entry;
  let best = { stack: 0, at: 0 };
  for (let i = 0; i < 3 * MAX_STEPS && step(); i++) {
    thread.loadRegisters();
    const stack = thread.get(REGISTERS.stack);
    const at = thread.get(REGISTERS.instruction) - offset;
    if (!ownFunctions.some(({ start, end }) => start <= at && at < end)) {
      continue;
    }
    const isBest = stack > best.stack || stack === best.stack && at <= best.at;
    if (isBest) best = { stack, at };
    // If a long loop doesn't come back in time, any of the user's lines will do.
    if (i >= (isBest ? MAX_STEPS : 2 * MAX_STEPS)) return;
  }
}
