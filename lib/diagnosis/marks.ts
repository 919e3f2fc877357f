/** Chooses the messages that show a run's first problem or hint. */
import type { HistoryEntry } from "../checkers/history.ts";
import { groupBy } from "../util/group_by.ts";
import { crashOf } from "./analysis/node_error.ts";
import type { Blame, Mark } from "./analysis/pointers.ts";
import type { BlamedMessage } from "./analysis/source_lines.ts";
import type { Case } from "./case.ts";
import { ALL_RULES } from "./causes/programs.ts";
import {
  exchangeOf,
  mark,
  MAX_EVIDENCE,
  operationMarks,
} from "./causes/rule.ts";
import type { AnyCause } from "./detectors/cause.ts";
import { missingAddition } from "./detectors/missing_value.ts";
import {
  byArrival,
  isClient,
  isInternal,
  linkOf,
  type TracedMessage,
} from "./messages/message.ts";
import { exactContentOf } from "./messages/relevance.ts";
import type { Route } from "./messages/spread.ts";
import type { Subject } from "./messages/subject.ts";
import type { MessageTable } from "./messages/table.ts";
import { MAX_WORD, shown } from "./words/phrases.ts";

/** The numbers of messages, and of nodes and services, that fit on a laptop's screen. */
const MAX_MESSAGES = 14;
const MAX_LANES = 5;
export const MAX_OPERATIONS = 4;
/** The number of a node's last inputs, and of its last outputs. */
const MAX_LAST = 3;

/** A failure, and the conclusions about it so far. */
interface Failure extends Case {
  cause: AnyCause | undefined;
  blame: Blame | undefined;
  /** The failed operations, and those that the cause affected. */
  involved: readonly HistoryEntry[];
}

/** Returns the marks, by importance. */
export function marksOf(failure: Failure): Mark[] {
  const { cause, table, trail } = failure;
  const evidence = evidenceMarks(cause?.messages ?? []);
  const isFolded = ({ m, role }: Mark) =>
    role === "lost" && !evidence.some((one) => one.m === m);
  const own =
    (cause
      ? ALL_RULES[cause.kind].marks(cause, failure)
      : operationMarks(failure)).filter((one) => !isFolded(one));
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
      message.lost && message.arrivals === 0 && "lost",
    ];
    const label = labels.filter(Boolean).join(", ") || nameOf(message, failure);
    const { more = copies(m).length - 1 } = same.find(({ more }) => more) ?? {};
    return {
      m,
      role,
      label,
      operation,
      more: more || undefined,
    };
  });
}

/** Marks a cause's messages. One lost message stands for the later ones of its sender. */
function evidenceMarks(messages: readonly TracedMessage[]): Mark[] {
  const groups = groupBy(
    messages,
    (one) => one.lost && one.arrivals === 0 ? linkOf(one) : one,
  );
  return [...groups.values()].slice(0, MAX_EVIDENCE).flatMap((group) =>
    mark(group[0], "evidence", { more: group.length - 1 })
  );
}

type Copies = (m: number) => readonly number[];

/** Returns a function that lists a message and, if it was lost, its copies that were lost, too. */
function lostCopies({ internal }: MessageTable): Copies {
  const lost = internal.filter(({ lost, arrivals }) => lost && arrivals === 0);
  const byNumber = new Map<number, number[]>();
  for (
    const group of groupBy(lost, (one) => linkOf(one) + exactContentOf(one))
      .values()
  ) {
    const numbers = group.map(({ m }) => m);
    for (const m of numbers) byNumber.set(m, numbers);
  }
  return (m) => byNumber.get(m) ?? [m];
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

/** Takes groups of messages in the order of their importance, as long as they fit. */
function choose(
  failure: Failure,
  own: readonly Mark[],
  ofCause: readonly Mark[],
  copies: Copies,
): Set<number> {
  const { result, cause, table, history, blame, trail } = failure;
  let chosen = new Set<number>();
  const add = (group: readonly number[]) => {
    const more = new Set(chosen);
    for (const m of group) {
      if (!copies(m).some((copy) => more.has(copy))) more.add(m);
    }
    if (more.size > MAX_MESSAGES) return;
    const ends = endsOf([...more].map((m) => table.at(m)!));
    if (ends.filter((id) => !isClient(id)).length <= MAX_LANES) chosen = more;
  };
  const alone = ({ m }: { m: number }) => [m];
  const withClient = (entry: HistoryEntry) =>
    [table.requestOf(entry) ?? []].flat().flatMap(exchangeOf);
  const calls = (entry: HistoryEntry) =>
    table.callsOf(entry).flatMap(exchangeOf);
  const racing = racingOperations(failure);
  const operations = [...racing, ...failure.involved];
  const isFlood = cause && ALL_RULES[cause.kind].code === "frequent";
  const isProven = cause && ALL_RULES[cause.kind].label === "Cause";
  const exchange = ({ m }: Mark) => exchangeOf(table.at(m)!);
  const evidence = ofCause.map(isFlood ? alone : exchange);
  // Further messages of one role and type probably come from the same line of code.
  const leading = groupBy(
    own.filter(hasLine),
    ({ m, role }) => `${role} ${table.at(m)!.body.type}`,
  );
  [
    ...lastOf(errorOf(failure), failure).map(alone),
    ...evidence.slice(0, 2),
  ].forEach(add);
  const groups = trail.marks.length > 0
    ? [
      ...[...operations, ...trail.operations].map(withClient),
      ...trail.marks.map(exchange),
    ]
    : [
      ...operations.map(withClient),
      ...[...leading.values()].map(([first]) => exchange(first!)),
      ...evidence.slice(2),
      ...isProven ? [] : operations.map(calls),
      ...own.map(isFlood ? alone : exchange),
    ];
  groups.forEach(add);
  // Unless a cause has its messages, any part of a shrunken run may matter.
  const isExplained = racing.length > 0 ||
    cause?.messages.length && ALL_RULES[cause.kind].label;
  const requests = history.filter(({ final }) => !final);
  const isShrunken = result.isShort && result.outcome !== "valid";
  if (
    isShrunken && racing.length === 0 && requests.length <= MAX_OPERATIONS
  ) {
    requests.map(withClient).forEach(add);
  }
  if (isShrunken && !isExplained) {
    const all = withoutSetUp(table.messages, table);
    add(all.flatMap(alone));
    const lost = all.filter(({ lost }) => lost).slice(0, MAX_OPERATIONS);
    lost.map(alone).forEach(add);
    for (const entry of history.slice(0, MAX_MESSAGES)) {
      add([...withClient(entry), ...calls(entry)]);
    }
  }
  if (chosen.size === 0) lastOf(blame, failure).map(alone).forEach(add);
  return chosen;
}

/** Whether the line of code that sent a marked message is worth showing. */
export function hasLine(
  mark: Mark,
): mark is Mark & Pick<BlamedMessage, "role"> {
  return mark.role !== "evidence" && mark.role !== "context";
}

/** Returns the senders and receivers of some messages. */
export function endsOf(messages: readonly TracedMessage[]): string[] {
  return [...new Set(messages.flatMap(({ src, dest }) => [src, dest]))];
}

/** Returns the operations of a race: the involved ones, or else those that a node was serving while a thread waited. */
function racingOperations(
  { result, history, involved }: Failure,
): HistoryEntry[] {
  const { node, waits = [] } = result.threadSwitch?.place ?? {};
  const own = history.filter((one) => one.node === node && !one.final);
  const groups = waits.map(({ fromMs, untilMs }) =>
    own.filter((one) => one.invokedAt <= untilMs && fromMs <= one.completedAt)
  );
  const named = own.filter((one) => involved.includes(one));
  const several = [named, ...groups].find(({ length }) => length > 1);
  return (several ?? groups[0] ?? []).slice(0, MAX_OPERATIONS);
}

type Moment = Pick<Blame, "node" | "atMs"> | undefined;

/** Returns the moment of a crash, the blamed node's uncaught error, or a rejected output. */
function errorOf({ result, blame }: Failure): Moment {
  const { faults: [{ atUs, nodes } = {}], threadError } = result;
  const isBlamed = threadError?.node === (blame ?? threadError)?.node;
  return crashOf(result) ?? (isBlamed ? threadError : undefined) ??
    (atUs === undefined ? undefined : { node: nodes![0]!, atMs: atUs / 1000 });
}

/** Returns the last messages that a node got until a moment, the latest first, and then those that it sent. */
function lastOf(moment: Moment, subject: Subject): TracedMessage[] {
  const { table, isTruncated } = subject;
  const { messages } = table;
  if (moment === undefined) return [];
  const { node } = moment;
  const ms = Math.round(moment.atMs * 1000) / 1000;
  // The last of the kept messages need not be the node's last.
  if (isTruncated && ms > (messages.at(-1)?.sentMs ?? 0)) return [];
  const own = withoutSetUp(
    messages.filter(({ src, dest, sentMs, arrivedMs }) =>
      dest === node ? arrivedMs <= ms : src === node && sentMs <= ms
    ),
    table,
  );
  return [
    own.filter(({ dest }) => dest === node).sort(byArrival),
    own.filter(({ src }) => src === node),
  ].flatMap((all) => all.slice(-MAX_LAST).reverse());
}

/** Leaves out the messages of the set-up, if an operation follows them. */
function withoutSetUp(
  messages: readonly TracedMessage[],
  table: MessageTable,
): readonly TracedMessage[] {
  const isOfOperation = (one: TracedMessage) =>
    table.operationOf(one) !== undefined;
  return messages.some(isOfOperation)
    ? messages.filter((one) => isInternal(one) || isOfOperation(one))
    : messages;
}

/** Marks the longest step of a value's route. */
export function slowestMarks({ hops }: Route): Mark[] {
  return hops.toSorted((a, b) => b.keptMs + b.travelMs - a.keptMs - a.travelMs)
    .slice(0, 1).map(({ m }) => ({ m, role: "slow" }));
}
