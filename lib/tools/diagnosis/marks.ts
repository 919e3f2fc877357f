/** Gives the messages that show a run's first problem or hint their roles and labels. */
import { groupBy } from "../../util/group_by.ts";
import type {
  Label,
  Mark,
  StoredMark,
} from "../../testing/explain/pointers.ts";
import { ALL_RULES } from "../../testing/explain/causes/programs.ts";
import {
  mark,
  markReplies,
  MAX_EVIDENCE,
} from "../../testing/explain/causes/marks.ts";
import { findMissingAddition } from "../../testing/explain/detectors/missing_value.ts";
import {
  isLost,
  linkOf,
  type TracedMessage,
} from "../../testing/explain/messages/message.ts";
import type { Route } from "../../testing/explain/messages/spread.ts";
import type { Subject } from "../../testing/explain/messages/subject.ts";
import { waitingMarks } from "./node_facts.ts";
import { callsOf } from "./owners.ts";
import { roleOf } from "./trail/calls.ts";
import { type BlamedCase, choose, lostCopies } from "./selection.ts";
import { formatValue, MAX_WORD_LENGTH } from "../../testing/explain/phrases.ts";
import { isSentDuring } from "../../testing/explain/messages/timing.ts";

export const LOST: Label = { kind: "lost", text: "lost" };
const NODE_CALL: Label = {
  kind: "node-call",
  text: "may serve another request",
};
const NO_REPLY: Label = { kind: "no-reply", text: "no reply in time" };

/** Returns the marks, by importance. */
export function marksOf(run: BlamedCase): Mark[] {
  const { cause, table, trail } = run;
  const evidence = evidenceMarks(cause?.messages ?? []);
  const isFolded = ({ m, role }: Mark) =>
    role === "lost" && !evidence.some((one) => one.m === m);
  const ofRule = cause
    ? ALL_RULES[cause.kind].marks(cause, run)
    : markReplies(run);
  // The last call has decided.
  const calls = run.involved.flatMap((entry) => callsOf(entry, run.owners))
    .filter(({ dest }) => table.roleOf(dest) === "service").reverse()
    .flatMap((call) => mark(call, roleOf(call)));
  const own = [...waitingMarks(run), ...ofRule, ...calls].filter((one) =>
    !isFolded(one)
  );
  const copies = lostCopies(table);
  const chosen = choose(run, own, evidence, copies);
  const marks = [
    ...trail.marks,
    ...own,
    ...evidence,
    ...[...chosen].flatMap((m) => mark(table.at(m), "context")),
  ].filter(({ m }) => chosen.has(m));
  return [...groupBy(marks, ({ m }) => m)].map(([m, same]) => {
    const message = table.at(m)!;
    const { role } = same[0]!;
    const entry = table.operationOf(message) ?? run.owners.get(message);
    const labels = labelsFor(message, same, run);
    const alike = same.find(({ alike }) => alike?.length)?.alike ??
      copies(m).filter((copy) => copy !== m);
    return { m, role, labels, operation: entry?.index, alike };
  });
}

/** Joins the labels of a message's marks with those that any message may get. */
function labelsFor(
  message: TracedMessage,
  marks: readonly Mark[],
  subject: BlamedCase,
): Label[] {
  const own = marks.flatMap(({ labels }) => labels);
  const labels = [
    ...defectOf(message, subject),
    ...new Map(own.map((label) => [label.text, label])).values(),
    ...isLost(message) ? [LOST] : [],
    ...hasOtherRequest(message, marks[0]!, subject) ? [NODE_CALL] : [],
  ];
  return labels.length > 0 ? labels : nameOf(message, subject);
}

/** Whether a call seems to belong to one of the failure's operations, although its node was also serving another one. */
function hasOtherRequest(
  call: TracedMessage,
  { role }: Mark,
  { history, involved, owners }: BlamedCase,
): boolean {
  if (!["read", "write", "call", "last"].includes(role) || owners.has(call)) {
    return false;
  }
  const open = history.filter((entry) => isSentDuring(call, entry));
  return open.length > 1 && open.some((entry) => involved.includes(entry));
}

export function storedMark(mark: Mark): StoredMark {
  const { m, role, labels, operation, alike = [] } = mark;
  const label = labels.map(({ text }) => text).join(", ") || undefined;
  return { m, role, label, operation, more: alike.length || undefined };
}

/** Marks a cause's messages. One lost message stands for the later ones of its sender and type. */
function evidenceMarks(messages: readonly TracedMessage[]): Mark[] {
  const groups = groupBy(
    messages,
    (one) => isLost(one) ? `${linkOf(one)} ${one.body.type}` : one,
  );
  return [...groups.values()].slice(0, MAX_EVIDENCE).flatMap((
    [first, ...rest],
  ) => mark(first, "evidence", { alike: rest.map(({ m }) => m) }));
}

/** Says what is wrong with a client's request, or with its reply. */
function defectOf(message: TracedMessage, subject: BlamedCase): Label[] {
  const entry = subject.table.operationOf(message);
  if (entry === undefined) return [];
  if (message.dest === entry.node) return entry.unanswered ? [NO_REPLY] : [];
  const add = findMissingAddition(subject);
  const isFailed = entry === subject.operations[0] ||
    entry === subject.cause?.operations?.[1] &&
      !subject.operations.includes(entry);
  if (!add || !isFailed) return [];
  const text = `lacks the value ${formatValue(add.value, MAX_WORD_LENGTH)}`;
  return [{ kind: "lacks-value", text }];
}

/** Names the reply to one of the problem's operations. */
function nameOf(message: TracedMessage, subject: Subject): Label[] {
  const entry = subject.table.operationOf(message);
  const isFailed = entry && message.src === entry.node &&
    entry !== findMissingAddition(subject) &&
    subject.operations.includes(entry);
  return isFailed
    ? [{ kind: "operation", text: `operation ${entry.index}` }]
    : [];
}

/** Marks the longest step of a value's route. */
export function slowestMarks({ hops }: Route): Mark[] {
  return hops.toSorted((a, b) => b.keptMs + b.travelMs - a.keptMs - a.travelMs)
    .slice(0, 1).map(({ m }) => ({ m, role: "slow", labels: [] }));
}
