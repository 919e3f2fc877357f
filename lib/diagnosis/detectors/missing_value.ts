/** Follows a value that a node's set lacks, from the client that added it. */
import type { HistoryEntry } from "../../checkers/history.ts";
import type { TracedBody } from "../../sim/trace/event.ts";
import { canonical } from "../../util/canonical.ts";
import { groupBy } from "../../util/group_by.ts";
import type { ValueCause } from "./cause.ts";
import { contains, ENVELOPE } from "../messages/relevance.ts";
import type { Remedy } from "./remedy.ts";
import {
  isReply,
  precedesReply,
  remedyForLastTry,
  remedyForLateTry,
  STOPPED_MS,
} from "./repeats.ts";
import type { Subject } from "../messages/subject.ts";
import {
  isBetweenNodes,
  isClient,
  type MessageTable,
  type TracedMessage,
} from "../messages/table.ts";

/** A value is still spreading if it reached a new node this shortly before the read, in ms. */
const SPREADING_MS = 5000;
/** A node that keeps a value for this long delays it, in ms. */
const KEPT_MS = 1000;
/** Nodes that retry mostly begin within this time, in ms. */
const FIRST_RETRY_MS = 2000;

/** Returns the addition of the first value that a set lacks. */
export function missingAddition(
  { problem, history }: Pick<Subject, "problem" | "history">,
): HistoryEntry | undefined {
  const { check, kind = "", values = [] } = problem;
  if (
    check !== "set" ||
    !["missing-values", "disagreement", "stale-read"].includes(kind)
  ) return undefined;
  const text = canonical(values[0]);
  return history.find(({ f, status, value }) =>
    f === "add" && status !== "fail" && canonical(value) === text
  );
}

/** Returns the fate of that value. */
export function missingValue(subject: Subject): ValueCause | undefined {
  const { operations: [read], table, isTruncated } = subject;
  const add = missingAddition(subject);
  if (add === undefined || read === undefined) return undefined;
  const { node, result, invokedAt: readMs } = read;
  const { value } = add;
  const common = { node, value, operations: [add], atMs: readMs };
  if (typeof value === "number" && (result as unknown[]).includes(`${value}`)) {
    const reply = table.at(table.requestOf(read)?.reply);
    return {
      ...common,
      kind: "value-as-string",
      messages: reply ? [reply] : [],
      remedy: { kind: "keep-numbers" },
    };
  }
  if (isTruncated) return undefined;
  const all = carriersOf(add, subject);
  const toNode = all.filter(({ dest }) => dest === node);
  const arrived = toNode.findLast(({ arrivedMs }) => arrivedMs <= readMs);
  if (arrived) {
    const crash = table.crashOf(node, arrived.arrivedMs, readMs);
    const kind = crash ? "value-forgotten" : "value-ignored";
    return {
      ...common,
      kind,
      crash,
      messages: [arrived],
      atMs: crash?.fromMs ?? arrived.arrivedMs,
    };
  }
  // If nothing was sent to the node, the value may have been lost on its way there.
  for (
    const [dest, group] of groupBy(toNode[0] ? toNode : all, (one) => one.dest)
  ) {
    const retry = group.find(({ lost }) => lost === undefined);
    const lost = retry ? group.slice(0, group.indexOf(retry)) : group;
    if (dest.endsWith("-kv") || lost.length === 0) continue;
    const isLate = retry && read.final && dest === node &&
      retry.sentMs - lost.at(-1)!.sentMs >= STOPPED_MS;
    if (retry && !isLate) continue;
    return {
      ...common,
      kind: "value-lost",
      node: dest,
      messages: lost,
      atMs: lost[0]!.sentMs,
      retriedMs: retry?.sentMs,
      remedy: remedyForLoss(lost, retry, subject),
    };
  }
  const firsts = new Map(
    all.toReversed().filter(({ arrivals }) => arrivals > 0).map((
      { dest, sentMs },
    ) => [dest, sentMs]),
  );
  const lastMs = Math.max(...firsts.values());
  const isSpreading = toNode.length > 0 ||
    lastMs > readMs - SPREADING_MS && lastMs > add.invokedAt + SPREADING_MS;
  // An ordinary read counts only if no final one succeeded. It may well be too early for the value.
  if (isSpreading && !read.final) return undefined;
  if (!isSpreading && mayHide(add, node, all, table)) return undefined;
  return {
    ...common,
    kind: isSpreading ? "value-spreading" : "value-not-sent",
    messages: all.slice(1),
    crash: table.crashOf(add.node, 0, readMs),
    remedy: isSpreading ? remedyForDelay(all, table) : undefined,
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
  if (isDisturbed(src, sentMs, table)) return undefined;
  if (retry) {
    const isRepeat = lost.some((one) => one.src === retry.src);
    return isRepeat ? remedyForLateTry(retry, table) : undefined;
  }
  const tries = lost.filter((one) => one.src === src);
  if (tries.length > 1) {
    return remedyForLastTry(tries, read!.invokedAt, table);
  }
  // A reply to another message may have cancelled the first retry by mistake.
  const hadTime = read!.invokedAt - sentMs >= STOPPED_MS &&
    !precedesReply(tries[0]!, FIRST_RETRY_MS, table);
  return hadTime && !repeatsValues(subject) ? { kind: "repeat" } : undefined;
}

/** Whether a fault, such as a crash, affected a node after some time. */
function isDisturbed(
  node: string,
  sinceMs: number,
  { faults }: MessageTable,
): boolean {
  return faults.some((fault) =>
    fault.node === node && fault.untilMs >= sinceMs
  );
}

/** Whether any node sent any value to the same peer twice. */
function repeatsValues(subject: Subject): boolean {
  const payloadOf = payloadReader(subject);
  const added = new Set(subject.history.map(({ value }) => `${value}`));
  const sent = new Set<string>();
  for (
    const message of subject.table.messages.filter(isBetweenNodes)
  ) {
    if (isReply(message)) continue;
    const { src, dest, body } = message;
    for (const word of new Set(wordsIn(payloadOf(body)))) {
      const key = `${src} ${dest} ${word}`;
      if (sent.has(key)) return true;
      if (added.has(word)) sent.add(key);
    }
  }
  return false;
}

/** Finds a node that kept a value for long, and for longer than its message then travelled. */
function remedyForDelay(
  carriers: readonly TracedMessage[],
  table: MessageTable,
): Remedy | undefined {
  for (
    const [node, [first]] of groupBy(
      carriers.filter(isBetweenNodes),
      ({ src }) => src,
    )
  ) {
    const gotMs = carriers.filter(({ dest }) => dest === node)
      .reduce((ms, { arrivedMs }) => Math.min(ms, arrivedMs), Infinity);
    const { sentMs, arrivedMs, request } = first!;
    const ms = sentMs - gotMs;
    // A node that is polled can't answer before it is asked.
    if (request !== undefined || isDisturbed(node, gotMs, table)) continue;
    if (ms >= Math.max(KEPT_MS, arrivedMs - sentMs)) {
      return { kind: "send-sooner", node, ms };
    }
  }
  return undefined;
}

function wordsIn(fields: object): string[] {
  return canonical(Object.values(fields)).match(/[\w.-]+/g) ?? [];
}

/** Returns a function that picks the fields of a body that may hold added values. */
function payloadReader(
  { table, history }: Subject,
): (body: TracedBody) => object {
  // A field that mostly has other numbers than the added ones is a counter.
  const added = new Set(history.map(({ value }) => value));
  const excess: Record<string, number> = {};
  for (const { body } of table.messages) {
    for (const [field, one] of Object.entries(body)) {
      const sign = typeof one === "number" && !added.has(one) ? 1 : -1;
      excess[body.type + field] = (excess[body.type + field] ?? 0) + sign;
    }
  }
  return (body) =>
    Object.fromEntries(
      Object.entries(body).filter(([field]) =>
        !ENVELOPE.includes(field) && excess[body.type + field]! <= 0
      ),
    );
}

/** Whether a message to a node may have a value in another form, such as a string or a range. */
function mayHide(
  add: HistoryEntry,
  node: string,
  carriers: readonly TracedMessage[],
  { messages }: MessageTable,
): boolean {
  const isPlain = carriers.slice(1).some(({ dest }) => !dest.endsWith("-kv"));
  return messages.some(({ src, dest, body, sentMs }) => {
    if (dest !== node || isClient(src) || sentMs < add.invokedAt) return false;
    const { type, msg_id: _, in_reply_to: __, ...fields } = body;
    const words = wordsIn(fields);
    return type !== "error" && (words.includes(`${add.value}`) ||
      !isPlain && !src.endsWith("-kv") && words.length > 0);
  });
}

/**
 * Returns the request of an addition, and the messages that pass its value on.
 * Only senders that have received the value count: the same number may mean
 * something else in other messages.
 */
function carriersOf(
  add: HistoryEntry,
  subject: Subject,
): TracedMessage[] {
  const { table } = subject;
  const request = table.requestOf(add);
  if (request === undefined) return [];
  const payloadOf = payloadReader(subject);
  const knownSince = new Map([[request.dest, request.arrivedMs]]);
  const carriers = [request];
  for (const message of table.messages) {
    const { src, dest, body, sentMs, arrivedMs } = message;
    const knows = (knownSince.get(src) ?? Infinity) <= sentMs;
    if (!knows || isClient(dest) || body.type === "error") continue;
    if (!contains(payloadOf(body), add.value)) continue;
    knownSince.set(dest, Math.min(arrivedMs, knownSince.get(dest) ?? Infinity));
    carriers.push(message);
  }
  return carriers;
}
