/** Chooses the few messages that show a run's first problem or hint. */
import type { HistoryEntry } from "../../testing/checkers/history.ts";
import { groupBy } from "../../util/group_by.ts";
import { crashOf } from "./analysis/node_error.ts";
import type { Blame, Mark } from "../../testing/explain/pointers.ts";
import type { BlamedMessage } from "./analysis/source_lines.ts";
import type { Case } from "./case.ts";
import { ALL_RULES } from "../../testing/explain/causes/programs.ts";
import { exchangeOf } from "../../testing/explain/causes/rule.ts";
import type { AnyCause } from "../../testing/explain/detectors/cause.ts";
import {
  byArrival,
  isClient,
  isInternal,
  isLost,
  type TracedMessage,
} from "../../testing/explain/messages/message.ts";
import { exactContentOf } from "../../testing/explain/messages/relevance.ts";
import type { Subject } from "../../testing/explain/messages/subject.ts";
import type { MessageTable } from "../../testing/explain/messages/table.ts";

/** The numbers of messages, and of nodes and services, that fit on a laptop's screen. */
const MAX_MESSAGES = 14;
const MAX_LANES = 5;
export const MAX_OPERATIONS = 4;
/** The number of a node's last inputs, and of its last outputs. */
const MAX_LAST = 3;

/** A failure, and the conclusions about it so far. */
export interface Failure extends Case {
  cause: AnyCause | undefined;
  blame: Blame | undefined;
  /** The failed operations, and those that the cause affected. */
  involved: readonly HistoryEntry[];
}

type Copies = (m: number) => readonly number[];

/** Returns a function that lists a message and, if it was lost, its copies that were lost, too. */
export function lostCopies(table: MessageTable): Copies {
  const known = new Map<number, number[]>();
  return (m) => {
    const message = table.at(m)!;
    if (!isLost(message) || known.has(m)) return known.get(m) ?? [m];
    const content = exactContentOf(message);
    const copies = table.messages.filter((one) =>
      isLost(one) && one.src === message.src && one.dest === message.dest &&
      exactContentOf(one) === content
    ).map(({ m }) => m);
    for (const copy of copies) known.set(copy, copies);
    return copies;
  };
}

/**
 * Takes groups of messages in the order of their importance, as long as they fit.
 *
 * @param own The marks of the cause's rule.
 * @param ofCause The marks of the cause's own messages.
 */
export function choose(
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
      if (more.size > MAX_MESSAGES) return;
    }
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
  // Unless a proven cause has its messages, any part of a shrunken run may matter.
  const isExplained = racing.length > 0 || isProven && ofCause.length > 0;
  const requests = history.filter(({ final }) => !final);
  const isShrunken = result.isShort && result.outcome !== "valid";
  if (
    isShrunken && racing.length === 0 && requests.length <= MAX_OPERATIONS
  ) {
    requests.map(withClient).forEach(add);
  }
  // A larger run has lost messages by chance. They explain no wrong output, and no data race.
  const isLocal = result.rejections.length > 0 ||
    failure.problem.kind === "data-race";
  const hasNoise = isShrunken && isLocal && requests.length > MAX_OPERATIONS;
  if (isShrunken && !isExplained && !hasNoise) {
    const all = withoutSetUp(table.messages, table);
    add(all.flatMap(alone));
    const lost = all.filter(({ lost }) => lost).slice(0, MAX_OPERATIONS);
    lost.map(alone).forEach(add);
    for (const entry of history.slice(0, MAX_MESSAGES)) {
      add([...withClient(entry), ...calls(entry)]);
    }
  }
  if (chosen.size === 0 && !hasNoise) {
    lastOf(blame, failure).map(alone).forEach(add);
  }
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
  const { rejections: [{ atUs, nodes } = {}], threadError } = result;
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
