/** Time as clients, networks and faults see it: virtual in a simulation, real in a test of processes. */

/** Tells the time, and schedules calls. */
export interface Scheduler {
  /** The time in whole µs since the run began. */
  nowUs(): number;
  /** Calls `fn` at a time in whole µs; returns a function that cancels the call. */
  schedule(us: number, fn: () => void): () => void;
}
