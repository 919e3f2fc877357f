/** Gives the messages that show a run's first problem or hint their roles and labels. */
import { groupBy } from "../../util/group_by.ts";
import type { Mark } from "../../testing/explain/pointers.ts";
import { ALL_RULES } from "../../testing/explain/causes/programs.ts";
import {
  mark,
  MAX_EVIDENCE,
  operationMarks,
} from "../../testing/explain/causes/rule.ts";
import { missingAddition } from "../../testing/explain/detectors/missing_value.ts";
import {
  isLost,
  linkOf,
  type TracedMessage,
} from "../../testing/explain/messages/message.ts";
import type { Route } from "../../testing/explain/messages/spread.ts";
import type { Subject } from "../../testing/explain/messages/subject.ts";
import { choose, type Failure, lostCopies } from "./selection.ts";
import { MAX_WORD, shown } from "../../testing/explain/phrases.ts";

/** Returns the marks, by importance. */
export function marksOf(failure: Failure): Mark[] {
  const { cause, table, trail } = failure;
  const evidence = evidenceMarks(cause?.messages ?? []);
  const isFolded = ({ m, role }: Mark) =>
    role === "lost" && !evidence.some((one) => one.m === m);
  const ofRule = cause
    ? ALL_RULES[cause.kind].marks(cause, failure)
    : operationMarks(failure);
  const own = ofRule.filter((one) => !isFolded(one));
  const copies = lostCopies(table);
  const chosen = choose(failure, own, evidence, copies);
  const marks = [
    ...trail.marks,
    ...own,
    ...evidence,
    ...[...chosen].flatMap((m) => mark(table.at(m), "context")),
  ].filter(({ m }) => chosen.has(m));
  return [...groupBy(marks, ({ m }) => m)].map(([m, same]) => {
    const message = table.at(m)!;
    const { role, operation = table.operationOf(message)?.index } = same[0]!;
    const labels = [
      defectOf(message, failure),
      ...new Set(same.map(({ label }) => label)),
      isLost(message) && "lost",
    ];
    const label = labels.filter(Boolean).join(", ") || nameOf(message, failure);
    const { more = copies(m).length - 1 } = same.find(({ more }) => more) ?? {};
    return { m, role, label, operation, more: more || undefined };
  });
}

/** Marks a cause's messages. One lost message stands for the later ones of its sender. */
function evidenceMarks(messages: readonly TracedMessage[]): Mark[] {
  const groups = groupBy(
    messages,
    (one) => isLost(one) ? linkOf(one) : one,
  );
  return [...groups.values()].slice(0, MAX_EVIDENCE).flatMap((group) =>
    mark(group[0], "evidence", { more: group.length - 1 })
  );
}

/** Says what is wrong with a client's request, or with its reply. */
function defectOf(message: TracedMessage, subject: Subject): string | false {
  const entry = subject.table.operationOf(message);
  if (entry === undefined) return false;
  if (message.dest === entry.node) {
    return !!entry.unanswered && "no reply in time";
  }
  const add = missingAddition(subject);
  return !!add && entry === subject.operations[0] &&
    `lacks the value ${shown(add.value, MAX_WORD)}`;
}

/** Names the reply to one of the problem's operations. */
function nameOf(message: TracedMessage, subject: Subject): string | undefined {
  const entry = subject.table.operationOf(message);
  const isFailed = entry && message.src === entry.node &&
    entry !== missingAddition(subject) && subject.operations.includes(entry);
  return isFailed ? `operation ${entry.index}` : undefined;
}

/** Marks the longest step of a value's route. */
export function slowestMarks({ hops }: Route): Mark[] {
  return hops.toSorted((a, b) => b.keptMs + b.travelMs - a.keptMs - a.travelMs)
    .slice(0, 1).map(({ m }) => ({ m, role: "slow" }));
}
