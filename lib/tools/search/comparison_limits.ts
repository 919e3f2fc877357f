/** The limits in real time for the seeds that `beyond_challenge.ts` tries. The gallery replaces them. */

/** The time after which no further seed starts, in ms. */
export const LAST_START_MS = 10_000;
/** The time after which even running seeds are dropped, in ms. */
export const DEADLINE_MS = 15_000;
