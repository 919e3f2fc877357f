/**
 * Moves a thread in an endless loop to a place at which its stack shows that
 * loop.
 */
import { executableOf, loadedEntry } from "./executable.ts";
import type { Thread } from "./tasks.ts";
import { REGISTERS } from "./x86_64.ts";

/** A loop is watched for this many instructions. */
const WATCHED_STEPS = 5000;
/**
 * If a long loop isn't back at its start after this many instructions, any of
 * the user's lines will do.
 */
const PATIENT_STEPS = 2 * WATCHED_STEPS;
/** After this many instructions, the thread stays wherever it is. */
const MAX_STEPS = 3 * WATCHED_STEPS;

/**
 * Steps a thread to the first instruction that it repeats in the user's
 * outermost function. The tracer's timer stops a thread at an arbitrary place,
 * and Go can't print a stack from inside its race detector.
 *
 * @param step Runs one instruction, and returns whether the thread can go on.
 */
export function stepToLoopStart(thread: Thread, step: () => boolean): void {
  const { pid } = thread.process;
  const executable = executableOf(pid);
  const ownFunctions = executable.ownFunctions();
  if (ownFunctions.length === 0) return;
  const offset = loadedEntry(pid) - executable.entry;
  // Stacks grow downwards, so the outermost function has the highest stack
  // pointer.
  let outermost = { stack: 0, address: 0 };
  for (let steps = 0; steps < MAX_STEPS; steps++) {
    if (!step()) return;
    thread.loadRegisters();
    const stack = thread.get(REGISTERS.stack);
    const address = thread.get(REGISTERS.instruction) - offset;
    const isOwn = ownFunctions.some(({ start, end }) =>
      start <= address && address < end
    );
    if (!isOwn) continue;
    const isLoopStart = stack > outermost.stack ||
      (stack === outermost.stack && address <= outermost.address);
    if (isLoopStart) outermost = { stack, address };
    const enoughSteps = isLoopStart ? WATCHED_STEPS : PATIENT_STEPS;
    if (steps >= enoughSteps) return;
  }
}
