/** The setup that the lessons about Raft share. */
import type { LinkedRun } from "../../lib/testing/sim/link.ts";
import { type Choices, createRun, TEXTBOOK } from "../runs.ts";

/** Creates a run of `lin-kv` with Raft. */
export function raftRun(
  operations: number,
  choices: Choices = {},
): LinkedRun {
  const common = { nodes: 5, meanMs: 30, durationMs: 30_000 };
  return {
    ...createRun("lin-kv", { ...common, operations, ...choices }),
    ...TEXTBOOK,
  };
}

/** The term of the first leader. */
export const FIRST_TERM = 1;
