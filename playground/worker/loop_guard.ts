/** Stops endless loops in the user's code. */
import { CODE_FILE } from "./code_failure.ts";

/** The time for which loops may run within a step of the simulation, in ms. */
const LIMIT_MS = 1000;
/** The clock is read only once in this many iterations, to save time. */
const ITERATIONS_PER_CHECK = 256;
/** The number of steps at the same simulated time after which loops are stopped. */
const MAX_STEPS_AT_ONE_TIME = 2000;

/** The real time at which the current step began, in ms. */
let startedAt = 0;
let iterations = 0;
/**
 * The latest simulated time, in ms, and the number of steps since it last
 * changed.
 */
let nowMs: number | undefined;
let steps = 0;

/**
 * Restarts the time limit. Call it before each step of the simulation, and when
 * the simulation continues after a pause.
 *
 * @param atMs The simulated time of the coming step, in ms. Omit it after a
 * pause.
 */
export function restartLoopTimer(atMs?: number): void {
  startedAt = performance.now();
  if (atMs === undefined) return;
  steps = atMs === nowMs ? steps + 1 : 0;
  nowMs = atMs;
}

/**
 * Checks the limits. The editor inserts a call into each loop of the user's code.
 *
 * @throws {Error} The loop has run for too long, or lets no simulated time pass.
 */
export function guardLoop(line: number): void {
  if (steps > MAX_STEPS_AT_ONE_TIME) {
    steps = 0; // so that the next, unrelated loop isn't stopped too
    throwAtLine(
      line,
      "This loop waits for 0 ms again and again. Wait for 1 ms or more",
    );
  }
  iterations++;
  if (iterations % ITERATIONS_PER_CHECK !== 0) return;
  if (performance.now() - startedAt < LIMIT_MS) return;
  throwAtLine(line, "This loop doesn't end. It was stopped after 1 s");
}

/** Throws an error whose stack names the loop's line, rather than this file. */
function throwAtLine(line: number, message: string): never {
  const error = new Error(message);
  error.stack = `${error}\n    at ${CODE_FILE}:${line}:1`;
  throw error;
}
