/** Follows a value that a node's set lacks, from the client that added it. */
import type { HistoryEntry } from "../checkers/history.ts";
import { canonical } from "../util/canonical.ts";
import type { ValueCause } from "./cause.ts";
import { contains } from "./relevance.ts";
import type { Subject } from "./subject.ts";
import { isClient, type TracedMessage, type Traffic } from "./traffic.ts";

/** A value is still spreading if it reached a new node this shortly before the read, in ms. */
const SPREADING_MS = 5000;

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
  const { operations: [read], traffic, isTruncated } = subject;
  const add = missingAddition(subject);
  if (add === undefined || read === undefined) return undefined;
  const { node, result, invokedAt: readMs } = read;
  const { value } = add;
  const common = { node, value, operations: [add], atMs: readMs };
  if (typeof value === "number" && (result as unknown[]).includes(`${value}`)) {
    const reply = traffic.at(traffic.requestOf(read)?.reply);
    return {
      ...common,
      kind: "value-as-string",
      messages: reply ? [reply] : [],
    };
  }
  if (isTruncated) return undefined;
  const all = carriersOf(add, subject);
  const toNode = all.filter(({ dest }) => dest === node);
  const arrived = toNode.findLast(({ arrivedMs }) => arrivedMs <= readMs);
  if (arrived) {
    const crash = traffic.crashOf(node, arrived.arrivedMs, readMs);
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
  const lost = [...new Set((toNode[0] ? toNode : all).map(({ dest }) => dest))]
    .filter((dest) => !dest.endsWith("-kv"))
    .map((dest) => all.filter((one) => one.dest === dest))
    .find((group) => group.every(({ lost }) => lost !== undefined));
  if (lost) {
    const { dest: node, sentMs: atMs } = lost[0]!;
    return { ...common, kind: "value-lost", node, messages: lost, atMs };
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
  if (!isSpreading && mayHide(add, node, all, traffic)) return undefined;
  return {
    ...common,
    kind: isSpreading ? "value-spreading" : "value-not-sent",
    messages: all.slice(1),
    crash: traffic.crashOf(add.node, 0, readMs),
  };
}

/** Whether a message to a node may have a value in another form, such as a string or a range. */
function mayHide(
  add: HistoryEntry,
  node: string,
  carriers: readonly TracedMessage[],
  { messages }: Traffic,
): boolean {
  const isPlain = carriers.slice(1).some(({ dest }) => !dest.endsWith("-kv"));
  return messages.some(({ src, dest, body, sentMs }) => {
    if (dest !== node || isClient(src) || sentMs < add.invokedAt) return false;
    const { type, msg_id: _, in_reply_to: __, ...fields } = body;
    const words: string[] =
      canonical(Object.values(fields)).match(/[\w.-]+/g) ?? [];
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
  { traffic, history }: Subject,
): TracedMessage[] {
  const request = traffic.requestOf(add);
  if (request === undefined) return [];
  // A field that mostly has other numbers than the added ones is a counter.
  const added = new Set(history.map(({ value }) => value));
  const excess: Record<string, number> = {};
  for (const { body } of traffic.messages) {
    for (const [field, one] of Object.entries(body)) {
      const sign = typeof one === "number" && !added.has(one) ? 1 : -1;
      excess[body.type + field] = (excess[body.type + field] ?? 0) + sign;
    }
  }
  const knownSince = new Map([[request.dest, request.arrivedMs]]);
  const carriers = [request];
  for (const message of traffic.messages) {
    const { src, dest, body, sentMs, arrivedMs } = message;
    const knows = (knownSince.get(src) ?? Infinity) <= sentMs;
    if (!knows || isClient(dest) || body.type === "error") continue;
    const isCarried = Object.entries(body).some(([field, one]) =>
      excess[body.type + field]! <= 0 && contains({ [field]: one }, add.value)
    );
    if (!isCarried) continue;
    knownSince.set(dest, Math.min(arrivedMs, knownSince.get(dest) ?? Infinity));
    carriers.push(message);
  }
  return carriers;
}
