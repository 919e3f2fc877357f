/** Splits long work into slices, so that the event loop runs in between. */
import type { Clock } from "./clock.ts";

/** A slice starts no further step after this many ms. */
const SLICE_MS = 2;

/**
 * After so many steps, code that waits for promises settled by these steps runs. It
 * counts as part of the slice.
 */
const STEPS_AT_ONCE = 8;

/**
 * Works step by step until {@linkcode SLICE_MS} have passed. The first steps
 * run synchronously.
 *
 * @param step Does one step, given the time in ms. Returns whether there may be more.
 * @param then Called at the end, with whether there may be more steps.
 */
export async function slice(
  clock: Clock,
  step: (now: number) => boolean,
  then: (more: boolean) => void,
): Promise<void> {
  let now = clock.now();
  const end = now + SLICE_MS;
  for (let steps = 1; step(now); steps++) {
    if (steps % STEPS_AT_ONCE === 0) await undefined;
    now = clock.now();
    if (now >= end) return then(true);
  }
  then(false);
}

/**
 * Works step by step, in slices. The first slice starts synchronously. Each further
 * one has its own turn of the event loop.
 *
 * @param step Does one step. Returns whether there may be more.
 * @param done Called after the last step.
 */
export function runInTimeSlices(
  clock: Clock,
  step: () => boolean,
  done: () => void = () => {},
): void {
  slice(clock, step, (more) => {
    if (more) clock.setTimer(() => runInTimeSlices(clock, step, done), 0);
    else done();
  });
}
