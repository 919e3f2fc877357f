/**
 * The time source for clients, networks and fault injection. Simulations use
 * virtual time, while tests of real processes use real time.
 */

/** Tells the time, and schedules calls. */
export interface Scheduler {
  /** The time in whole µs since the run began. */
  nowUs(): number;
  /**
   * Schedules `fn` for the absolute time `atUs`, in whole µs since the run began.
   * Returns a function that cancels the call.
   */
  schedule(atUs: number, fn: () => void): () => void;
}
