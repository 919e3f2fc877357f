/** The memory through which the search follows and stops a run. A worker reads no messages while it plays. */
export type LiveRun = Int32Array;

/** The index of each field. The search sets `isDropped`, and the run sets the others. */
export const LIVE = { isDropped: 0, nowMs: 1, messages: 2 } as const;

export function createLiveRun(): LiveRun {
  const bytes = Object.keys(LIVE).length * Int32Array.BYTES_PER_ELEMENT;
  return new Int32Array(new SharedArrayBuffer(bytes));
}
