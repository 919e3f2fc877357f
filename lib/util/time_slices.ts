/** Splits long work into slices, so that the event loop runs in between. */
import type { Clock } from "./clock.ts";

/** A slice starts no further step after this many ms. */
const SLICE_MS = 2;

/**
 * A step may settle a promise. After this many steps, the code that waits for
 * such promises runs, so that its time counts as part of the slice.
 */
const STEPS_AT_ONCE = 8;

/** A time budget of {@linkcode SLICE_MS}, which starts at its creation. */
export class TimeSlice {
  readonly #clock: Clock;
  readonly #end: number;
  #now: number;
  /** The number of steps since the start, or since the last pause. */
  #steps = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#now = clock.now();
    this.#end = this.#now + SLICE_MS;
  }

  /** The time at which the current step started, in ms. */
  get now(): number {
    return this.#now;
  }

  /** Returns whether another step may start at once. If not, call `pause`. */
  takeStep(): boolean {
    if (this.#steps === STEPS_AT_ONCE) return false;
    if (this.#steps > 0 && this.#isOver()) return false;
    this.#steps++;
    return true;
  }

  /** Calls `resume` once further steps may start, or `end` if the time is up. */
  pause(resume: () => void, end: () => void): void {
    // With steps left, `takeStep` has refused because the time is up.
    if (this.#steps < STEPS_AT_ONCE) return end();
    this.#steps = 0;
    // This runs after the promise callbacks that the steps have queued.
    Promise.resolve().then(() => this.#isOver() ? end() : resume());
  }

  /** Reads the clock, which also updates `now`. */
  #isOver(): boolean {
    this.#now = this.#clock.now();
    return this.#now >= this.#end;
  }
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
  const slice = new TimeSlice(clock);
  function work(): void {
    while (slice.takeStep()) {
      if (!step()) return done();
    }
    slice.pause(work, scheduleNextSlice);
  }
  function scheduleNextSlice(): void {
    clock.setTimer(() => runInTimeSlices(clock, step, done), 0);
  }
  work();
}
