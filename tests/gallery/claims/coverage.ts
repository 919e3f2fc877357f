/** Says which test reaches each kind of claim. Each test fails if it misses one of its kinds. */
import { FACTS } from "./table.ts";

/** These need the stacks or the library of a real program, or only `programs/` has such a node. */
export const KINDS_OF_PROGRAMS = [
  "callback-call",
  "exit-call",
  "logged-error",
  "mishandled-callback",
  "mutual-wait",
  "needless-wait",
  "nested-lock",
  "no-catch",
  "node-call",
  "null-reads",
  "pitfall",
  "repeat-error",
  "slow-replies",
  "skip-removed",
  "stacks",
  "surplus-call",
  "unhandled-rejection",
  "unreleased-lock",
  "waits",
] as const;

/** `mistakes.slow.ts` reaches these. */
export const KINDS_OF_MISTAKES = [
  "error-replies",
  "held-back",
  "known-error",
  "slowed-loop",
  "usage",
] as const;

/** `raft_test.ts` reaches these in a model of Raft. */
export const KINDS_OF_RAFT = [
  "accepted-mismatch",
  "breaks-raft",
  "check-previous",
  "commit-own-term",
  "compare-logs",
  "count-copies",
  "count-votes",
  "lacks-entry",
  "replaced-entry",
  "store-raft-state",
  "two-leaders",
  "two-votes",
  "vote-once",
] as const;

/** No run of the gallery reaches these. Their checks see only the made-up runs of `made_up_test.ts`. */
export const UNREACHED = [
  "data-race",
  "exit",
  "growth",
  "handles",
  "held-lock",
  "innocent-waits",
  "lag",
  "leaky-library",
  "lock-both",
  "no-counts",
  "operations",
  "role:rejected",
  "runs",
  "substitute",
  "thread-switch",
] as const;

const elsewhere: string[] = [
  ...KINDS_OF_PROGRAMS,
  ...KINDS_OF_MISTAKES,
  ...KINDS_OF_RAFT,
  ...UNREACHED,
];

export const KINDS_OF_ENTRIES = [...FACTS.keys()].filter((kind) =>
  !elsewhere.includes(kind)
);
