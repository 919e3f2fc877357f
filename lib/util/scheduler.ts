/** Time as clients, networks and faults see it: virtual in a simulation, real in a test of processes. */

/** A time that passes, on which calls can be scheduled. */
export interface Timeline {
  /** The time in whole µs since the run began. */
  nowUs(): number;
  /** Calls `fn` at a time in whole µs; returns a function that cancels the call. */
  schedule(us: number, fn: () => void): () => void;
}
