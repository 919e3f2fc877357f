/** Follows a wrong result one step back through the messages. It only observes, and proves no cause. */
import { isRefused } from "../../../testing/checkers/final_errors.ts";
import type { HistoryEntry } from "../../../testing/checkers/history.ts";
import type { Label, Mark } from "../../../testing/explain/pointers.ts";
import { mark } from "../../../testing/explain/causes/marks.ts";
import { replayStores } from "../../../testing/explain/detectors/stores/accesses.ts";
import { findWriters } from "../../../testing/explain/messages/focus.ts";
import type { Subject } from "../../../testing/explain/messages/subject.ts";
import { callsOf, type Owners } from "../owners.ts";
import { callMarks } from "./calls.ts";
import { inputMarks } from "./inputs.ts";
import { type Losses, lossesOf } from "./losses.ts";
import { firstExcess } from "./sums.ts";

export interface Trail {
  /** The operations that it passes, beyond those of the problem. */
  operations: readonly HistoryEntry[];
  /** Its messages, by importance. */
  marks: readonly Mark[];
  losses?: Losses | undefined;
}

export const NO_TRAIL: Trail = { operations: [], marks: [] };

export function trailOf(subject: Subject, owners: Owners): Trail {
  const { table, operations } = subject;
  const excess = firstExcess(subject);
  const first = excess?.read ?? operations[0];
  if (first === undefined || !table.replyTo(first)) return NO_TRAIL;
  const accesses = replayStores(table);
  const replyOf = (entry: HistoryEntry, label?: Label) =>
    mark(table.replyTo(entry), "reply", { label });
  const marksOf = (entry: HistoryEntry) =>
    callMarks(entry, callsOf(entry, owners), subject, accesses);
  const writers = findWriters(subject).filter((one) =>
    !operations.includes(one)
  );
  const losses = excess ? undefined : lossesOf(first, subject);
  const [firstLost, ...laterLost] = losses?.messages ?? [];
  const lost = mark(firstLost, "missed", {
    alike: laterLost.map(({ m }) => m),
  });
  // A node's inputs shape its results, but don't show why it has refused a request.
  const inputs = isRefused(first)
    ? { withValue: [], latest: [] }
    : inputMarks(first, subject);
  const own = marksOf(first);
  const others = [...operations.slice(1), ...writers];
  const theirs = others.map(marksOf);
  return {
    operations: excess ? [first] : writers,
    losses,
    marks: [
      ...losses?.isFinal ? lost : [],
      ...inputs.withValue,
      ...own.decisive,
      ...replyOf(first, excess && excessLabel(excess.most)),
      ...own.others.slice(0, 1),
      ...theirs.flatMap(({ decisive }) => decisive),
      ...own.others.slice(1),
      ...inputs.latest,
      ...others.flatMap((one) => replyOf(one)),
      ...lost,
      ...own.earlier,
      ...theirs.flatMap(({ others }) => others),
    ],
  };
}

function excessLabel(most: number): Label {
  return { kind: "exceeds-sum", text: `only ${most} had been added` };
}
