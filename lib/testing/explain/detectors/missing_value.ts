/** Follows a value that a node's set lacks, from the client that added it. */
import type { HistoryEntry } from "../../checkers/history.ts";
import { canonical } from "../../../util/canonical.ts";
import { groupBy } from "../../../util/group_by.ts";
import { isNumber } from "../messages/fields.ts";
import {
  byArrival,
  isBetweenNodes,
  isStore,
  linkOf,
  type TracedMessage,
} from "../messages/message.ts";
import { contains } from "../messages/relevance.ts";
import type { Subject } from "../messages/subject.ts";
import type { MessageTable } from "../messages/table.ts";
import type { Remedy, ValueCause } from "./cause.ts";
import {
  precedesReply,
  remedyForLastTry,
  remedyForLateTry,
  STOPPED_MS,
} from "./repeats.ts";

/** A value is still spreading if it reached a new node this shortly before the read, in ms. */
const SPREADING_MS = 5000;
/** A node that keeps a value for this long delays it, in ms. */
const KEPT_MS = 1000;
/** Nodes that retry mostly begin within this time, in ms. */
const FIRST_RETRY_MS = 2000;

/** Returns the addition of the first value that a set lacks. */
export function missingAddition(subject: Subject): HistoryEntry | undefined {
  const { check, kind = "", values = [] } = subject.problem;
  if (
    check !== "set" ||
    !["missing-values", "disagreement", "stale-read"].includes(kind)
  ) return undefined;
  const text = canonical(values[0]);
  return subject.history.find(({ f, status, value }) =>
    f === "add" && status !== "fail" && canonical(value) === text
  );
}

/** The part of a cause that depends on its kind. It may name another node or time than the read's. */
type Fate = Pick<ValueCause, "kind" | "messages"> & Partial<ValueCause>;

/** Returns the fate of that value. */
export function missingValue(subject: Subject): ValueCause | undefined {
  const { operations: [read] } = subject;
  const add = missingAddition(subject);
  if (add === undefined || read === undefined) return undefined;
  const { node, invokedAt: atMs } = read;
  const fate = fateOf(add, read, subject);
  return fate && { node, value: add.value, operations: [add], atMs, ...fate };
}

function fateOf(
  add: HistoryEntry,
  read: HistoryEntry,
  subject: Subject,
): Fate | undefined {
  const { table, isTruncated } = subject;
  const { value } = add;
  const result = read.result as unknown[];
  if (typeof value === "number" && result.includes(`${value}`)) {
    const reply = table.replyTo(read);
    return { kind: "value-as-string", messages: reply ? [reply] : [] };
  }
  if (isTruncated) return undefined;
  const carriers = carriersOf(value, table);
  const arrived = firstArrival(carriers, read, table);
  if (arrived) {
    const crash = table.crashOf(read.node, arrived.arrivedMs, read.invokedAt);
    const kind = crash ? "value-forgotten" : "value-ignored";
    const atMs = crash?.fromMs ?? arrived.arrivedMs;
    return { kind, crash, messages: [arrived], atMs };
  }
  const { values } = table;
  const isInDoubt = values.messagesWith(value, values.doubtful).some((one) =>
    one.dest === read.node && !table.acknowledges(one)
  );
  if (!values.isClear || isInDoubt) return undefined;
  return lossOf(carriers, read, subject) ??
    fateWithoutLoss(carriers, add, read, subject);
}

/** Finds a node to which the value was lost, and not sent again in time. */
function lossOf(
  carriers: readonly TracedMessage[],
  read: HistoryEntry,
  subject: Subject,
): Fate | undefined {
  const toNode = carriers.filter(({ dest }) => dest === read.node);
  // If nothing was sent to the node, the value may have been lost on its way there.
  const sent = toNode.length > 0 ? toNode : carriers;
  for (const [dest, group] of groupBy(sent, ({ dest }) => dest)) {
    const retry = group.find(({ lost }) => lost === undefined);
    const lost = retry ? group.slice(0, group.indexOf(retry)) : group;
    if (isStore(dest) || lost.length === 0) continue;
    const isLate = retry && read.final && dest === read.node &&
      retry.sentMs - lost.at(-1)!.sentMs >= STOPPED_MS;
    if (retry && !isLate) continue;
    return {
      kind: "value-lost",
      node: dest,
      messages: lost,
      atMs: lost[0]!.sentMs,
      retriedMs: retry?.sentMs,
      remedy: remedyForLoss(lost, retry, subject),
    };
  }
  return undefined;
}

/** The value was still spreading, another node has dropped it, or nobody sent it to the node. */
function fateWithoutLoss(
  carriers: readonly TracedMessage[],
  add: HistoryEntry,
  read: HistoryEntry,
  subject: Subject,
): Fate | undefined {
  const { table, history } = subject;
  const lastMs =
    carriers.findLast((one) =>
      one === table.values.firstAt(one.dest, add.value)
    )?.sentMs ?? -Infinity;
  const isSpreading = carriers.some(({ dest }) => dest === read.node) ||
    lastMs > read.invokedAt - SPREADING_MS &&
      lastMs > add.invokedAt + SPREADING_MS;
  // An ordinary read counts only if no final one succeeded. It may well be too early for the value.
  if (isSpreading && !read.final) return undefined;
  const crash = table.crashOf(add.node, 0, read.invokedAt);
  const mustKeep = add.status === "ok" && !crash && carriers.length === 1;
  // A node can't pass on a value that it has dropped.
  const dropped = history.find((one) =>
    one.final && (one.node !== add.node || mustKeep) &&
    Array.isArray(one.result) &&
    !contains(one.result, add.value) && firstArrival(carriers, one, table)
  );
  if (dropped) {
    const cause = missingValue({ ...subject, operations: [dropped] });
    return cause && { ...cause, operations: [add, dropped] };
  }
  if (!isSpreading && mayHide(add, read.node, table)) return undefined;
  return {
    kind: isSpreading ? "value-spreading" : "value-not-sent",
    messages: carriers.slice(1),
    crash,
    remedy: isSpreading ? remedyForDelay(carriers, table) : undefined,
  };
}

/**
 * @param lost The lost messages with a value, to one node.
 * @param retry A later one, which came too late.
 */
function remedyForLoss(
  lost: readonly TracedMessage[],
  retry: TracedMessage | undefined,
  subject: Subject,
): Remedy | undefined {
  const { table, operations: [read] } = subject;
  const { src, sentMs } = lost.at(-1)!;
  if (table.disturbs(src, sentMs)) return undefined;
  if (retry) {
    const isRepeat = lost.some((one) => one.src === retry.src);
    return isRepeat ? remedyForLateTry(retry, table) : undefined;
  }
  const tries = lost.filter((one) => one.src === src);
  if (tries.length > 1) {
    return remedyForLastTry(tries, read!.invokedAt, table);
  }
  // A reply to another message may have cancelled the first retry by mistake,
  // so some lost message must have stayed without one.
  const alike = table.internal.filter(({ lost, body }) =>
    lost !== undefined && body.type === tries[0]!.body.type
  );
  const firsts = [...groupBy(alike, linkOf).values()].map(([first]) => first!);
  // Other requests may be retries that have lost their value.
  const asksMore = table.internal.some((one) =>
    table.isRequest(one) && one.body.type !== tries[0]!.body.type
  );
  const hadTime = [tries[0]!, ...asksMore ? [] : firsts].some((one) =>
    read!.invokedAt - one.sentMs >= STOPPED_MS &&
    !table.disturbs(one.src, one.sentMs) &&
    !precedesReply(one, FIRST_RETRY_MS, table)
  );
  return hadTime && !repeatsValues(table) ? { kind: "repeat" } : undefined;
}

/** Whether any node sent any value to the same peer twice. */
function repeatsValues(table: MessageTable): boolean {
  const sent = new Map<string, TracedMessage>();
  return table.values.found.some(({ cells }) =>
    cells.some(({ message, parts }) =>
      isBetweenNodes(message) && !table.acknowledges(message) &&
      parts.some((rank) => {
        const key = `${linkOf(message)} ${rank}`;
        if (!sent.has(key)) sent.set(key, message);
        return sent.get(key) !== message;
      })
    )
  );
}

/** Finds a node that kept a value for long, and for longer than its message then travelled. */
function remedyForDelay(
  carriers: readonly TracedMessage[],
  table: MessageTable,
): Remedy | undefined {
  const bySender = groupBy(carriers.filter(isBetweenNodes), ({ src }) => src);
  for (const [node, [first]] of bySender) {
    const gotMs = carriers.filter(({ dest }) => dest === node)
      .reduce((ms, { arrivedMs }) => Math.min(ms, arrivedMs), Infinity);
    const { sentMs, arrivedMs, request } = first!;
    const ms = sentMs - gotMs;
    // A node that is polled can't answer before it is asked.
    if (request !== undefined || table.disturbs(node, gotMs)) continue;
    if (ms >= Math.max(KEPT_MS, arrivedMs - sentMs)) {
      return { kind: "send-sooner", node, ms };
    }
  }
  return undefined;
}

/** Whether a value may have another form: within a text to a node, or in any data if no values were found. */
function mayHide(
  add: HistoryEntry,
  node: string,
  table: MessageTable,
): boolean {
  const isPlain = table.values.found.length > 0;
  return table.internal.some((one) => {
    const { dest, body, sentMs } = one;
    if (sentMs < add.invokedAt || body.type === "error") return false;
    const parts = Object.values(table.payloadOf(one)).flat();
    if (!isPlain && isBetweenNodes(one)) return parts.length > 0;
    return dest === node &&
      parts.some((part) =>
        (!isPlain || !isNumber(part)) &&
        canonical(part).split(/[^\w.-]+/).includes(`${add.value}`)
      );
  });
}

/** Returns the request that added a value, and the messages that pass it on. An acknowledgement may only echo it. */
function carriersOf(value: unknown, table: MessageTable): TracedMessage[] {
  const links = new Set<string>();
  return [...table.values.carriersOf(value)].filter((one) => {
    links.add(linkOf(one));
    const isReturned = links.has(linkOf({ src: one.dest, dest: one.src }));
    return !(isReturned && isBetweenNodes(one) && table.acknowledges(one)) ||
      table.crashOf(one.dest, 0, one.sentMs);
  });
}

/** Returns the first of some messages to reach a node before a read. After a restart, a later one is the first again. */
function firstArrival(
  messages: readonly TracedMessage[],
  { node, invokedAt }: HistoryEntry,
  table: MessageTable,
): TracedMessage | undefined {
  const arrived = messages.filter(({ dest, arrivedMs }) =>
    dest === node && arrivedMs <= invokedAt
  )
    .sort(byArrival);
  const last = arrived.at(-1);
  return arrived.find(({ arrivedMs }) =>
    !table.crashOf(node, arrivedMs, last!.arrivedMs)
  ) ?? last;
}
