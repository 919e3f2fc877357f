/** Notices a type of request whose replies are all malformed. */
import { problem } from "../../../testing/checkers/finding.ts";
import type {
  Finding,
  HistoryEntry,
} from "../../../testing/checkers/history.ts";
import type { Workload } from "../../../testing/maelstrom/workload.ts";
import { groupBy } from "../../../util/group_by.ts";
import { isNonEmpty, lastItem } from "../../../util/non_empty.ts";
import type { Rejection } from "../network.ts";

/**
 * The evidence that is needed. Fewer replies, or a shorter time, may only show
 * a node that has no data yet: Go encodes an empty list as `null`.
 */
const ENOUGH = { replies: 20, ms: 1000 };

/**
 * Finds a type of request with many malformed replies and no success. The
 * finding gives no verdict, because one later success would satisfy Maelstrom.
 */
export function findAlwaysMalformed(
  { optionalRequestTypes = [] }: Workload,
  history: readonly HistoryEntry[],
  rejections: readonly Rejection[],
): Finding | undefined {
  if (!isNonEmpty(history)) return undefined;
  const malformed = rejections.filter(({ kind }) => kind === "malformed-reply");
  for (const [type, replies] of groupBy(malformed, (reply) => reply.type)) {
    if (type === undefined || optionalRequestTypes.includes(type)) continue;
    if (replies.length < ENOUGH.replies) continue;
    const entries = history.filter(({ request }) => request?.type === type);
    const [first] = entries;
    if (!first || entries.some(({ status }) => status === "ok")) continue;
    if (lastItem(history).invokedAt - first.invokedAt < ENOUGH.ms) continue;
    // The first request may have failed for another reason.
    const firstMalformed = replies[0].operations?.[0];
    const example = entries.find(({ index }) => index === firstMalformed);
    const text =
      `no "${type}" has succeeded. Unless one does, the whole test fails`;
    return {
      check: "succeeded",
      outcome: "unknown",
      ...problem("none-succeeded", [example ?? first], text, { type }),
    };
  }
  return undefined;
}
