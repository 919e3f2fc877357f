/**
 * Finds out whether a program solves the callback exercise, by sending it
 * requests. Only a solution of that exercise answers `pending_count`.
 */
import type { SendBody } from "../../core/node/node.ts";
import { ErrorCode } from "../../util/errors.ts";
import { NONSENSE } from "./knowledge.ts";
import { type Ask, hasSucceeded, type Reaction } from "./reaction.ts";

/**
 * The requests of other workloads whose replies have data, so that a
 * program that acknowledges every type doesn't pass for a solution. `echo` is
 * missing, because the exercise's starter code has it.
 */
const OTHER_REQUESTS: readonly SendBody[] = [
  { type: "generate" },
  { type: "read", key: 1 },
  { type: "send", key: "1", msg: 1 },
  { type: "txn", txn: [["r", 1, null]] },
];
/** The fields that carry the data in the replies to `OTHER_REQUESTS`. */
const DATA_FIELDS = ["id", "messages", "value", "offset", "txn"];
/** The errors that show that a program has tried to handle such a request. */
const STORE_ERRORS: readonly unknown[] = [
  ErrorCode.keyDoesNotExist,
  ErrorCode.temporarilyUnavailable,
];

/**
 * Whether a program solves the exercise: not at all ("none"), as its only
 * workload ("only"), or besides other workloads ("also").
 */
export type ExerciseRole = "none" | "only" | "also";

/** Probes a program with requests, and returns its relation to the exercise. */
export async function detectExerciseRole(ask: Ask): Promise<ExerciseRole> {
  const reaction = await ask({ type: "pending_count" });
  if (!hasSucceeded(reaction)) return "none";
  const [madeUp, ...others] = await Promise.all([
    ask(NONSENSE),
    ...OTHER_REQUESTS.map((request) => ask(request)),
  ]);
  // Some programs acknowledge every type. Only the count tells their replies
  // apart.
  const hasOwnCount = reaction.reply?.["count"] !== madeUp.reply?.["count"];
  if (hasSucceeded(madeUp) && !hasOwnCount) return "none";
  return others.some(isHandled) ? "also" : "only";
}

/**
 * Whether a reaction shows real work: data, a store's error, or a service call.
 */
function isHandled({ reply, sent }: Reaction): boolean {
  return sent.size > 0 || STORE_ERRORS.includes(reply?.["code"]) ||
    DATA_FIELDS.some((name) => reply?.[name] !== undefined);
}
