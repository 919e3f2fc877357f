/**
 * The shared memory through which a search follows and stops a run in a worker.
 * Messages can't do this, because a worker reads none while it plays.
 */

/** The fields of a running run, at the indices in `LIVE`. */
export type LiveRun = Int32Array;

/**
 * The index of each field. The search sets `isDropped`, and the run sets the
 * others.
 */
export const LIVE = { isDropped: 0, nowMs: 1, messages: 2 } as const;

/** Allocates the shared fields, all set to 0. */
export function createLiveRun(): LiveRun {
  const bytes = Object.keys(LIVE).length * Int32Array.BYTES_PER_ELEMENT;
  return new Int32Array(new SharedArrayBuffer(bytes));
}
