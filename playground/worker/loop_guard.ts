/** Stops endless loops in the user's code. */

/** The time for which loops may run within a step of the simulation, in ms. */
const LIMIT_MS = 1000;
/** The number of rounds between two looks at the clock. */
const ROUNDS = 256;
/** The number of steps at the same simulated time after which loops are stopped. */
const MOST_STEPS = 2000;

let since = 0;
let rounds = 0;
/** The simulated time, in ms, and the number of steps since it last changed. */
let nowMs: number | undefined;
let steps = 0;

/**
 * Called before each step of the simulation, and when it continues after a pause.
 *
 * @param atMs The simulated time, in ms, before a step.
 */
export function startLoopTime(atMs?: number): void {
  since = performance.now();
  if (atMs === undefined) return;
  steps = atMs === nowMs ? steps + 1 : 0;
  nowMs = atMs;
}

/**
 * Called in each round of each loop of the user's code.
 *
 * @throws {Error} The loop has run for too long, or lets no simulated time pass.
 */
export function guardLoop(line: number): void {
  if (steps > MOST_STEPS) {
    steps = 0; // the next loop may be another one
    stop(
      line,
      "This loop waits for 0 ms again and again. Wait for 1 ms or more",
    );
  }
  if (++rounds % ROUNDS !== 0) return;
  if (performance.now() - since < LIMIT_MS) return;
  stop(line, "This loop doesn't end. It was stopped after 1 s");
}

function stop(line: number, message: string): never {
  const error = new Error(message);
  error.stack = `${error}\n    at node.ts:${line}:1`;
  throw error;
}
