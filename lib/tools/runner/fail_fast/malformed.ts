/** Notices a type of request whose replies are all malformed. */
import { problem } from "../../../testing/checkers/finding.ts";
import type {
  Finding,
  HistoryEntry,
} from "../../../testing/checkers/history.ts";
import type { TestWorkload } from "../../../testing/maelstrom/test_workload.ts";
import { groupBy } from "../../../util/group_by.ts";
import type { Rejection } from "../network.ts";

/** Fewer replies, or a shorter time, may only show a node without data, such as Go's `null` for an empty list. */
const ENOUGH = { replies: 20, ms: 1000 };

/** The finding gives no verdict, because one later success would satisfy Maelstrom. */
export function alwaysMalformed(
  { optionalRequestTypes = [] }: TestWorkload,
  history: readonly HistoryEntry[],
  rejections: readonly Rejection[],
): Finding | undefined {
  const malformed = rejections.filter(({ kind }) => kind === "malformed-reply");
  for (const [type, { length }] of groupBy(malformed, (one) => one.type!)) {
    if (length < ENOUGH.replies || optionalRequestTypes.includes(type)) {
      continue;
    }
    const hasType = ({ request }: HistoryEntry) => request?.type === type;
    if (history.some((one) => hasType(one) && one.status === "ok")) continue;
    const first = history.find(hasType)!;
    if (history.at(-1)!.invokedAt - first.invokedAt < ENOUGH.ms) continue;
    const text =
      `no "${type}" has succeeded. Unless one does, the whole test fails`;
    return {
      check: "succeeded",
      outcome: "unknown",
      ...problem("none-succeeded", [first], text, { type }),
    };
  }
  return undefined;
}
