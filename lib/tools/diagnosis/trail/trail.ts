/**
 * Follows a wrong result one step back through the messages: to the calls that
 * its node made, the inputs that the node got, and the messages that it missed.
 * This trail shows where to look, but proves no cause.
 */
import { isRefused } from "../../../testing/checkers/final_errors.ts";
import type { HistoryEntry } from "../../../testing/checkers/history.ts";
import { mark } from "../../../testing/causes/rules/marks.ts";
import { replayStores } from "../../../testing/causes/detectors/stores/accesses.ts";
import { findWriters } from "../../../testing/causes/messages/focus.ts";
import type { Subject } from "../../../testing/causes/messages/subject.ts";
import type { Label, Mark } from "../../../testing/causes/pointers.ts";
import { listOwnedCalls, type Owners } from "../owners.ts";
import { callMarks } from "./calls.ts";
import {
  countDeliveries,
  type Deliveries,
  deliveryMarks,
} from "./deliveries.ts";
import { inputMarks } from "./inputs.ts";
import { findLockCycle, type LockCycle, lockCycleMarks } from "./lock_cycle.ts";
import { findLosses, type Losses } from "./losses.ts";
import { type Excess, findFirstExcess } from "./sums.ts";

/** The messages and operations that led to a wrong result. */
export interface Trail {
  /** The operations on the trail, apart from those of the problem. */
  operations: readonly HistoryEntry[];
  /** The messages on the trail, by importance. */
  marks: readonly Mark[];
  /** The lost messages that might have corrected the result. */
  losses?: Losses | undefined;
  /** The counts of the messages to a node with a wrong sum. */
  deliveries?: Deliveries | undefined;
  /** The locks for which the failed transaction and another one wait. */
  lockCycle?: LockCycle;
}

/** The empty trail. */
export const NO_TRAIL: Trail = { operations: [], marks: [] };

/**
 * Returns the trail of the problem's first operation. If that operation got no
 * reply, only a cycle of locks is a trail.
 */
export function followTrail(subject: Subject, owners: Owners): Trail {
  const { table, operations } = subject;
  const accesses = replayStores(table);
  const lockCycle = findLockCycle(subject, accesses, owners);
  if (lockCycle) {
    const [, { holder: rival }] = lockCycle;
    return { operations: [rival], lockCycle, marks: lockCycleMarks(lockCycle) };
  }
  // An earlier read that is too large is closer to the mistake than the failed one.
  const excess = findFirstExcess(subject);
  const wrong = excess?.read ?? operations[0];
  if (!wrong) return NO_TRAIL;
  const reply = table.replyTo(wrong);
  if (!reply) return NO_TRAIL;

  const markCalls = (entry: HistoryEntry) =>
    callMarks(entry, listOwnedCalls(entry, owners), subject, accesses);
  const writers = findWriters(subject).filter((writer) =>
    !operations.includes(writer)
  );
  // The calls of a failed operation also show why it has failed, so they come first.
  const related = [...operations.slice(1), ...writers]
    .sort((a, b) => Number(a.status === "ok") - Number(b.status === "ok"));
  const calls = markCalls(wrong);
  const relatedCalls = related.map(markCalls);

  const losses = excess ? undefined : findLosses(wrong, reply, subject);
  const lost = losses ? markLosses(losses) : [];
  const finalLosses = losses?.isFinal ? lost : [];
  const deliveries = countDeliveries(subject);
  // Final losses say more than a count, unless they leave out repeated messages.
  const prefersLosses = losses?.isFinal &&
    (losses.sum !== undefined || !deliveries?.repeated.length);
  const counted = prefersLosses ? undefined : deliveries;
  // A node's inputs shape its results, but don't show why it has refused a request.
  const inputs = isRefused(wrong)
    ? { withValue: [], latest: [] }
    : inputMarks(wrong, reply, subject);
  // The order is that of importance, because a screen may have room only for
  // the first marks.
  const marks = [
    ...finalLosses,
    ...counted ? deliveryMarks(counted) : [],
    ...[calls, ...relatedCalls].flatMap(({ contested }) => contested),
    ...inputs.withValue,
    ...calls.decisive,
    ...mark(reply, "reply", {
      label: excess ? labelExcess(excess) : undefined,
    }),
    ...calls.reads.slice(0, 1),
    ...relatedCalls.flatMap(({ decisive }) => decisive),
    ...calls.reads.slice(1),
    ...inputs.latest,
    ...related.flatMap((entry) => mark(table.replyTo(entry), "reply")),
    ...lost,
    ...calls.earlierWrite,
    ...relatedCalls.flatMap(({ reads }) => reads),
  ];
  const others = excess ? [wrong] : writers;
  return { operations: others, losses, deliveries: counted, marks };
}

/** Marks the first lost message, which stands for the later ones. */
function markLosses({ messages: [first, ...later] }: Losses): Mark[] {
  return mark(first, "missed", { alike: later.map(({ m }) => m) });
}

function labelExcess({ most }: Excess): Label {
  return { kind: "exceeds-sum", text: `only ${most} had been added` };
}
