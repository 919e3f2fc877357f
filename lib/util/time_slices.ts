/** Splits long work into slices, so that the event loop runs in between. */
import type { Clock } from "./clock.ts";

/** The time budget of a slice. A step that has already started may overrun it. */
const SLICE_MS = 2;

/**
 * The number of steps to run before yielding to the microtask queue. Steps may
 * settle promises, and yielding makes their callbacks count against the budget.
 */
const STEPS_PER_BATCH = 8;

/** A time budget of {@linkcode SLICE_MS}, which starts at its creation. */
export class TimeSlice {
  readonly #clock: Clock;
  readonly #deadlineMs: number;
  #nowMs: number;
  /** The number of steps since the start, or since the last pause. */
  #stepCount = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#nowMs = clock.now();
    this.#deadlineMs = this.#nowMs + SLICE_MS;
  }

  /** The clock's latest reading, in ms. During a step, it is the step's start time. */
  get now(): number {
    return this.#nowMs;
  }

  /**
   * Tries to start a step, and counts it towards the current batch. Returns `false`
   * if the batch is full or the time is up. The caller must then call `pause`.
   */
  tryStartStep(): boolean {
    if (this.#stepCount === STEPS_PER_BATCH) return false;
    // The clock was read just before the batch, so its first step needs no check.
    const isFirstOfBatch = this.#stepCount === 0;
    if (!isFirstOfBatch && this.#pollDeadline()) return false;
    this.#stepCount++;
    return true;
  }

  /**
   * Yields to the microtask queue after a full batch, then calls `resume` if time
   * remains, or `onExpired` if not. If the time ran out in the middle of the batch,
   * `onExpired` is called synchronously.
   */
  pause(resume: () => void, onExpired: () => void): void {
    const hasExpiredMidBatch = this.#stepCount < STEPS_PER_BATCH;
    if (hasExpiredMidBatch) return onExpired();
    this.#stepCount = 0;
    // This runs after the promise callbacks that the steps have queued.
    Promise.resolve().then(() => this.#pollDeadline() ? onExpired() : resume());
  }

  /** Updates `now` from the clock, and returns whether the deadline has passed. */
  #pollDeadline(): boolean {
    this.#nowMs = this.#clock.now();
    return this.#nowMs >= this.#deadlineMs;
  }
}

/**
 * Calls `step` repeatedly until it returns `false`. The first slice starts
 * synchronously, and each later slice runs in its own turn of the event loop.
 *
 * @param step Does one unit of work, and returns whether more work may remain.
 * @param onDone Called after the last step.
 */
export function runInTimeSlices(
  clock: Clock,
  step: () => boolean,
  onDone: () => void = () => {},
): void {
  const slice = new TimeSlice(clock);
  function runBatch(): void {
    while (slice.tryStartStep()) {
      if (!step()) return onDone();
    }
    slice.pause(runBatch, scheduleNextSlice);
  }
  function scheduleNextSlice(): void {
    clock.setTimer(() => runInTimeSlices(clock, step, onDone), 0);
  }
  runBatch();
}
