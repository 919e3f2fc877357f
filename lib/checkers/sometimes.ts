/** Rare events that some simulations must reach. Otherwise they test less than they seem to. */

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

/** Returns counts of 0. */
export function nothingHappened(): SometimesCounts {
  const names = Object.keys(SOMETIMES) as Sometimes[];
  return Object.fromEntries(names.map((name) => [name, 0])) as SometimesCounts;
}
