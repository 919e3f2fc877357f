/** The history of a value that a node is missing: who sent it to whom, and which messages got lost. */
import { listed } from "../util/listed.ts";
import { canonical } from "../util/canonical.ts";
import type { HistoryEntry } from "../checkers/history.ts";
import type { CausedFault } from "../runner/nemesis.ts";
import { isClient, type SentMessage } from "../runner/network.ts";
import type { TestResult } from "../runner/result.ts";

/** A value that was acknowledged, but is not in a node's last read. */
export interface MissingValue {
  /** The node that is missing most values. */
  node: string;
  /** The first of them. */
  value: unknown;
  /** When it was sent, in ms. */
  sentMs: number;
  /** How many are missing. */
  missing: number;
  /** How many were acknowledged. */
  acknowledged: number;
}

/** An event, with its time. */
export interface StoryLine {
  /** When it happened, in µs; `undefined` if it never did. */
  atUs: number | undefined;
  /** What happened. */
  text: string;
}

/** How many lines a story has about messages. */
const MAX_LINES = 8;
/** How long after a request a lost message may be the reason for a missing reply, in µs. */
const REPLY_US = 1_000_000;
/** How long before the end a value reached a node that is still spreading, in µs. */
const LATELY_US = 5_000_000;
/** Fields of a message that are no values. */
const IDS: readonly string[] = ["msg_id", "in_reply_to", "type"];

/**
 * Finds the node that is missing most values of a set.
 *
 * @param history Operations `add` and `read`.
 * @returns `undefined` if none is missing any.
 */
export function findMissing(
  history: readonly HistoryEntry[],
): MissingValue | undefined {
  const added = history.filter(({ f, status }) =>
    f === "add" && status === "ok"
  );
  let most: MissingValue | undefined;
  for (const { final, status, node, result } of history) {
    if (!final || status !== "ok" || !Array.isArray(result)) continue;
    const read = new Set(result.map(canonical));
    const missing = added.filter(({ value }) => !read.has(canonical(value)));
    if (missing.length <= (most?.missing ?? 0)) continue;
    const { value, invokedAt: sentMs } = missing[0]!;
    const acknowledged = added.length;
    most = { node, value, sentMs, missing: missing.length, acknowledged };
  }
  return most;
}

/**
 * Tells what happened to a missing value.
 *
 * @param missing The value, and the node that is missing it.
 * @param result The test's result.
 */
export function storyOf(
  { node, value }: MissingValue,
  { history, messages, causedFaults }: TestResult,
): StoryLine[] {
  const shown = canonical(value);
  const add = history.find((entry) =>
    entry.f === "add" && entry.status === "ok" &&
    canonical(entry.value) === shown
  )!;
  const [client] = add.process.split(".");
  const about = messagesWith(value, messages);
  const toNode = about.filter(({ dest }) => dest === node);
  // If nobody sent it to the node, the way that it took before shows why.
  const told = toNode.length > 0 ? toNode : about;
  return [
    {
      atUs: add.invokedAt * 1000,
      text:
        `${client} sent ${shown} to ${add.node}, and ${add.node} acknowledged it`,
    },
    ...shortened(sendings(told, causedFaults)),
    {
      atUs: undefined,
      text: toNode.length === 0 && reachedLately(about, messages)
        ? `${
          countNodes(about)
        } nodes had it when the test ended: it spreads too slowly`
        : asText(node, value, history) ?? ending(node, toNode, causedFaults),
    },
  ];
}

/** Leaves out lines in the middle. */
function shortened(lines: readonly StoryLine[]): StoryLine[] {
  if (lines.length <= MAX_LINES) return [...lines];
  const leftOut = { atUs: undefined, text: "…" };
  return [...lines.slice(0, MAX_LINES - 2), leftOut, lines.at(-1)!];
}

/** The nodes that sent or got a value. */
function countNodes(about: readonly SentMessage[]): number {
  const arrived = about.filter(({ lost }) => lost === undefined);
  return new Set(arrived.flatMap(({ src, dest }) => [src, dest])).size;
}

/** Whether a value was still reaching new nodes shortly before the end. */
function reachedLately(
  about: readonly SentMessage[],
  all: readonly SentMessage[],
): boolean {
  const known = new Set<string>();
  let lastUs = -Infinity;
  for (const { src, dest, lost, sentUs } of about) {
    known.add(src);
    if (lost !== undefined || known.has(dest)) continue;
    known.add(dest);
    lastUs = sentUs;
  }
  return lastUs >= all.at(-1)!.sentUs - LATELY_US;
}

/**
 * Tells which message a node lost while it should have answered a request.
 *
 * @param entry An operation without a reply.
 * @param result The test's result.
 * @returns Nothing if no message of the node was lost then.
 */
export function lossAfter(
  { node, status, invokedAt }: HistoryEntry,
  { messages, causedFaults }: TestResult,
): StoryLine[] {
  if (status !== "info") return [];
  const fromUs = invokedAt * 1000;
  const lost = messages.find(({ src, sentUs, lost }) =>
    src === node && lost !== undefined &&
    fromUs <= sentUs && sentUs <= fromUs + REPLY_US
  );
  if (lost === undefined) return [];
  const { type } = JSON.parse(lost.line).body;
  const why = faultOf(lost, causedFaults);
  const text = `${node} sent "${type}" to ${lost.dest}; it was lost${
    why && ` (${why})`
  }`;
  return [{ atUs: lost.sentUs, text }];
}

/**
 * The messages that contain a value: the request that added it, and all between
 * nodes and with services.
 *
 * @param value The value.
 * @param result The test's result.
 */
export function messagesAbout(
  value: unknown,
  { messages }: Pick<TestResult, "messages">,
): SentMessage[] {
  const text = canonical(value);
  const request = messages.find(({ src, line }) =>
    isClient(src) && line.includes(text) &&
    contains(JSON.parse(line).body, text)
  );
  return [...request ? [request] : [], ...messagesWith(value, messages)];
}

/** The messages between nodes, and with services, that contain a value. */
function messagesWith(
  value: unknown,
  messages: readonly SentMessage[],
): SentMessage[] {
  const text = canonical(value);
  return messages.filter(({ src, dest, line }) =>
    !isClient(src) && !isClient(dest) && line.includes(text) &&
    contains(JSON.parse(line).body, text)
  );
}

/** Whether a value is anywhere in a message's body, also as a key. */
function contains(part: unknown, text: string): boolean {
  if (typeof part !== "object" || part === null) {
    return canonical(part) === text;
  }
  return Object.entries(part).some(([key, inner]) =>
    !IDS.includes(key) &&
    (!Array.isArray(part) && key === text || contains(inner, text))
  );
}

/** The first message on each link: one line for those of a sender, or to a receiver, with the same fate. */
function sendings(
  messages: readonly SentMessage[],
  faults: readonly CausedFault[],
): StoryLine[] {
  const first = new Map<string, SentMessage>();
  for (const message of messages) {
    const link = `${message.src} ${message.dest}`;
    if (!first.has(link)) first.set(link, message);
  }
  const isToOne = new Set(messages.map(({ dest }) => dest)).size === 1;
  const groups = new Map<string, SentMessage[]>();
  for (const message of first.values()) {
    const fault = faultOf(message, faults);
    const key = `${isToOne ? "" : message.src} ${message.lost} ${fault}`;
    groups.set(key, [...groups.get(key) ?? [], message]);
  }
  return [...groups.values()].map((group) => {
    const [{ lost, sentUs }] = group as [SentMessage];
    const from = listed([...new Set(group.map(({ src }) => src))]);
    const to = listed([...new Set(group.map(({ dest }) => dest))]);
    const text = `${from} sent it to ${to}`;
    if (lost === undefined) return { atUs: sentUs, text };
    const were = ["", "it was", "both were"][group.length] ?? "all were";
    const why = faultOf(group[0]!, faults);
    return { atUs: sentUs, text: `${text}; ${were} lost${why && ` (${why})`}` };
  });
}

/** The fault that a message was lost by, in words. */
function faultOf(
  { lost, dest, sentUs }: SentMessage,
  faults: readonly CausedFault[],
): string {
  const fault = faults.find(({ kind, nodes, fromUs, untilUs }) =>
    fromUs <= sentUs && sentUs <= untilUs &&
    (lost === "partition" ? kind === "partition" : nodes.includes(dest))
  );
  if (lost === undefined || fault === undefined) return "";
  const what = fault.kind === "partition" ? "partition" : `${dest} was killed`;
  return `${what} from ${seconds(fault.fromUs)} to ${seconds(fault.untilUs)} s`;
}

/**
 * Formats a time in seconds, with one decimal.
 *
 * @param us The time in µs.
 */
export function seconds(us: number): string {
  return (us / 1e6).toFixed(1);
}

/** Says so if a node's last reply has a number as a string. */
function asText(
  node: string,
  value: unknown,
  history: readonly HistoryEntry[],
): string | undefined {
  const read = history.findLast((entry) =>
    entry.final && entry.node === node && entry.status === "ok"
  );
  const isText = typeof value === "number" && Array.isArray(read?.result) &&
    read.result.includes(String(value));
  return isText
    ? `the last reply of ${node} has it as a string: "${value}"`
    : undefined;
}

/** Why a node never got a value, or doesn't have it any more. */
function ending(
  node: string,
  toNode: readonly SentMessage[],
  faults: readonly CausedFault[],
): string {
  const arrived = toNode.findLast(({ lost }) => lost === undefined);
  if (arrived) {
    const atUs = arrived.arrivedUs ?? arrived.sentUs;
    const kill = faults.find(({ kind, nodes, fromUs }) =>
      kind === "kill" && nodes.includes(node) && fromUs >= atUs
    );
    return `${node} got it from ${arrived.src} at ${seconds(atUs)} s, but ${
      kill
        ? `was killed at ${seconds(kill.fromUs)} s and lost it`
        : "its last reply doesn't contain it"
    }`;
  }
  const senders = [...new Set(toNode.map(({ src }) => src))];
  if (senders.length === 0) return `no node ever sent it to ${node}`;
  const times = toNode.length;
  return times === senders.length
    ? `${listed(senders)} never retried`
    : `all ${times} messages to ${node} with it were lost`;
}
