/** All numbers that decide a verdict by line, each with its reason. */
import type { LeakOptions } from "../sample.ts";

export const THRESHOLDS = {
  /** A longer deadline can look like a leak. Real time must wait for it, so it allows less. */
  deadlineMs: { virtual: 120_000, real: 60_000 },
  /** A table with a limit of this many entries is no leak. `--table-limit` changes it. */
  tableLimit: 10_000,
  /** A question may spend this share of the remaining time on reaching that limit. The quiet rounds and the confirmation need the rest. */
  timeShare: 0.4,
  /** The losses that a pass needs. */
  lost: {
    /** Tables grow in jumps, so fewer may leave no trace. */
    messages: 300,
    /** If some lost messages are RPCs, heartbeats can't stand in for those. */
    rpcs: 100,
    /** A probe that samples needs enough messages to show a leak of the smallest callback. */
    bytesEach: 50,
  },
  /** Nodes that haven't lost that many messages after this many rounds get no verdict. */
  rounds: 128,

  /** Growth counts from this many bytes for each lost message or request. The smallest leak is twice as large: a pointer. */
  bytesPerEvent: 4,
  /** It always counts from this many bytes for each node and round. Less may be a log entry for an election. */
  bytesPerRound: 200,
  /** Sampled sizes, and the data of two runs, differ by chance by up to this many times their square root. */
  noise: 32,
  /** A thread or an open file counts as this many bytes, so that one for each node and round is a leak. */
  handleBytes: 512,
  /** A larger object is a table, whose number of entries is unknown. */
  objectBytes: 1000,

  /** A leak keeps its speed from one measurement to the next. Tables grow in jumps, so the bounds are wide. */
  speed: { least: 0.6, most: 4 },
  /** A share that explains an amount: of growth that has moved or that both runs have, and of requests with a reply. */
  most: 1 / 2,
  /** A smaller share of a site's growth is no change: neither a backlog that drains, nor growth that goes on. */
  little: 1 / 8,

  /** If each node sends more messages than this in a round, the run would be too slow to give a verdict. */
  stormMessages: 10_000,
} as const;

export function deadlineOf({ pace }: Pick<LeakOptions, "pace">): number {
  return THRESHOLDS.deadlineMs[pace ? "virtual" : "real"];
}
