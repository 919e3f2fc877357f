/** Chooses the few messages that show a run's first problem or hint. */
import { isRefused } from "../../testing/checkers/final_errors.ts";
import type { HistoryEntry } from "../../testing/checkers/history.ts";
import { groupBy } from "../../util/group_by.ts";
import { crashOf } from "./analysis/node_error.ts";
import type { Blame, Mark } from "../../testing/explain/pointers.ts";
import { type Case, isFlood } from "./case.ts";
import { callsOf } from "./owners.ts";
import { ALL_RULES } from "../../testing/explain/causes/programs.ts";
import { listExchange } from "../../testing/explain/causes/marks.ts";
import type { AnyCause } from "../../testing/explain/detectors/cause.ts";
import {
  byArrival,
  isClient,
  isInternal,
  isLost,
  type TracedMessage,
} from "../../testing/explain/messages/message.ts";
import { toExactContentKey } from "../../testing/explain/messages/relevance.ts";
import type { Subject } from "../../testing/explain/messages/subject.ts";
import type { MessageTable } from "../../testing/explain/messages/table.ts";
import type { SentBy } from "./analysis/source_lines.ts";

/** The numbers of messages, and of nodes and services, that fit on a laptop's screen. */
const MAX_MESSAGES = 14;
const MAX_LANES = 5;
export const MAX_OPERATIONS = 4;
/** The number of a node's last inputs, and of its last outputs. */
const MAX_LAST = 3;

/** A case, with the cause, the node and the operations that its marks should show. */
export interface BlamedCase extends Case {
  cause: AnyCause | undefined;
  blame: Blame | undefined;
  /** The failed operations, and those that the cause affected. */
  involved: readonly HistoryEntry[];
}

/** The numbers of messages that are shown together or not at all. */
type Group = readonly number[];
type Copies = (m: number) => readonly number[];

/** Returns a function that lists a message and, if it was lost, its copies that were lost, too. */
export function lostCopies(table: MessageTable): Copies {
  const known = new Map<number, number[]>();
  return (m) => {
    const message = table.at(m)!;
    if (!isLost(message) || known.has(m)) return known.get(m) ?? [m];
    const content = toExactContentKey(message);
    const copies = table.messages.filter((one) =>
      isLost(one) && one.src === message.src && one.dest === message.dest &&
      toExactContentKey(one) === content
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
  run: BlamedCase,
  own: readonly Mark[],
  ofCause: readonly Mark[],
  copies: Copies,
): Set<number> {
  const { result, table, history, problem, blame } = run;
  const isShrunken = result.isShort && result.outcome !== "valid";
  // A larger run has lost messages by chance. They explain no wrong output, no data race, and no error long after the faults.
  const isRefusedLate = run.operations.some((entry) =>
    entry.probe && isRefused(entry)
  );
  const hasNoise = isShrunken &&
    (result.rejections.length > 0 || problem.kind === "data-race" ||
      isRefusedLate) &&
    history.filter(({ final }) => !final).length > MAX_OPERATIONS;
  const groups = failureGroups(run, own, ofCause);
  if (hasNoise) return fitting(groups, table, copies);
  if (isShrunken) groups.push(...shrunkenGroups(run, ofCause.length > 0));
  const chosen = fitting(groups, table, copies);
  if (chosen.size > 0) return chosen;
  return fitting(lastOf(blame, run).map(alone), table, copies);
}

/** Takes each group that fits beside the earlier ones. One lost message stands for its copies. */
function fitting(
  groups: readonly Group[],
  table: MessageTable,
  copies: Copies,
): Set<number> {
  let chosen = new Set<number>();
  for (const group of groups) {
    const more = new Set(chosen);
    for (const m of group) {
      if (more.size > MAX_MESSAGES) break;
      if (!copies(m).some((copy) => more.has(copy))) more.add(m);
    }
    const ends = endsOf([...more].map((m) => table.at(m)!));
    const lanes = ends.filter((id) => !isClient(id));
    if (more.size <= MAX_MESSAGES && lanes.length <= MAX_LANES) chosen = more;
  }
  return chosen;
}

/** Returns the messages before an error, and then those of the cause or of the trail. */
function failureGroups(
  run: BlamedCase,
  own: readonly Mark[],
  ofCause: readonly Mark[],
): Group[] {
  const { cause, table, trail } = run;
  const exchange = ({ m }: Mark) => listExchange(table.at(m)!);
  const groupOf = cause && isFlood(cause) ? alone : exchange;
  const evidence = ofCause.map(groupOf);
  const operations = [...racingOperations(run), ...run.involved];
  const start = [
    ...lastOf(errorOf(run), run).map(alone),
    ...evidence.slice(0, 2),
    ...operations.map((entry) => withClient(entry, table)),
    ...own.filter(({ role }) => role === "last").map(exchange),
  ];
  if (trail.marks.length > 0) {
    const passed = trail.operations.map((entry) => withClient(entry, table));
    return [...start, ...passed, ...trail.marks.map(exchange)];
  }
  // Further messages of one role and type probably come from the same line of code.
  const alike = groupBy(
    own.filter(hasLine),
    ({ m, role }) => `${role} ${table.at(m)!.body.type}`,
  );
  return [
    ...start,
    ...[...alike.values()].map(([first]) => exchange(first!)),
    ...evidence.slice(2),
    ...own.map(groupOf),
  ];
}

/** Any part of a shrunken run may matter, unless a race or the evidence of a cause explains it. */
function shrunkenGroups(run: BlamedCase, hasEvidence: boolean): Group[] {
  const { table, history } = run;
  if (racingOperations(run).length > 0) return [];
  const requests = history.filter(({ final }) => !final);
  const few = requests.length <= MAX_OPERATIONS ? requests : [];
  const groups = few.map((entry) => withClient(entry, table));
  if (hasCause(run) && hasEvidence) return groups;
  const all = withoutSetUp(table.messages, table);
  return [
    ...groups,
    all.flatMap(alone),
    ...all.filter(({ lost }) => lost).slice(0, MAX_OPERATIONS).map(alone),
    ...history.slice(0, MAX_MESSAGES).map((entry) =>
      withClient(entry, table).concat(
        callsOf(entry, run.owners).flatMap(listExchange),
      )
    ),
  ];
}

function hasCause({ cause }: BlamedCase): boolean {
  return cause !== undefined && ALL_RULES[cause.kind].label === "Cause";
}

function alone({ m }: { m: number }): Group {
  return [m];
}

function withClient(entry: HistoryEntry, table: MessageTable): Group {
  const request = table.requestOf(entry);
  return request ? listExchange(request) : [];
}

/** Whether the line of code that sent a marked message is worth showing. */
export function hasLine(
  mark: Mark,
): mark is Mark & Pick<SentBy, "role"> {
  return mark.role !== "evidence" && mark.role !== "context";
}

/** Returns the senders and receivers of some messages. */
export function endsOf(messages: readonly TracedMessage[]): string[] {
  return [...new Set(messages.flatMap(({ src, dest }) => [src, dest]))];
}

/** Returns the operations of a race: the involved ones, or else those that a node was serving while a thread waited. */
function racingOperations(
  { result, history, involved }: BlamedCase,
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
function errorOf({ result, blame }: BlamedCase): Moment {
  const { rejections: [rejection], threadError } = result;
  const isBlamed = threadError?.node === (blame ?? threadError)?.node;
  const error = crashOf(result) ?? (isBlamed ? threadError : undefined);
  if (error || rejection?.atUs === undefined) return error;
  return { node: rejection.nodes[0], atMs: rejection.atUs / 1000 };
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
