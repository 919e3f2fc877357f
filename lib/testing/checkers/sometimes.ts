/**
 * "Sometimes assertions": rare events that should happen in at least one of many
 * simulations. If an event never happens, the code that handles it is untested.
 */

/** Rare events that simulations count, with descriptions. */
export const SOMETIMES = {
  "reply on the deadline": "a reply is handled exactly at its RPC's deadline",
  "reply past the deadline":
    "a reply arrives after its RPC's deadline, but before the timeout is reported",
  "late reply": "a reply arrives after its RPC has timed out",
  "duplicate reply": "a reply arrives a second time",
  "stray reply": "a reply to a pending RPC comes from the wrong node",
  "unknown reply":
    "a reply belongs to no known RPC, for example to one sent before a restart",
  "reap cut by its slice": "the reaper yields while expired RPCs remain",
  "pause across a deadline":
    "a node is paused while the deadline of an RPC passes",
  "crash with RPCs pending": "a process crashes while RPCs are pending",
  "full table": "an RPC is refused because too many are pending",
  "callback throws": "an RPC's callback throws",
  "request before init": "a node gets another request before `init`",
} as const;

/** The name of a rare event. */
export type Sometimes = keyof typeof SOMETIMES;

/** The number of times that each rare event has happened. */
export type SometimesCounts = Record<Sometimes, number>;

/**
 * Returns a zero count for every event. The names are spelled out rather than read
 * from {@linkcode SOMETIMES}, so that bundlers can tree-shake the descriptions.
 */
export function createSometimesCounts(): SometimesCounts {
  return {
    "reply on the deadline": 0,
    "reply past the deadline": 0,
    "late reply": 0,
    "duplicate reply": 0,
    "stray reply": 0,
    "unknown reply": 0,
    "reap cut by its slice": 0,
    "pause across a deadline": 0,
    "crash with RPCs pending": 0,
    "full table": 0,
    "callback throws": 0,
    "request before init": 0,
  };
}
