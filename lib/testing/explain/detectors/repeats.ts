/** Reads from the copies of a message how its sender repeats it, and what it should change. */
import { canonical } from "../../../util/canonical.ts";
import { ErrorCode } from "../../../util/errors.ts";
import { isClient, isStore, type TracedMessage } from "../messages/message.ts";
import type { MessageTable } from "../messages/table.ts";
import type { Remedy } from "./cause.ts";

/** A node that hasn't repeated a message for this long has stopped, in ms, */
export const STOPPED_MS = 5000;
/** unless its next wait may still last. A wait grows by at most this factor. */
const MAX_BACKOFF = 3;
/** A message that leaves this soon after an input reacts to it, in ms. */
const REACTION_MS = 20;
/** In a steady interval, the middle half of the gaps differ by less than this share. */
const JITTER = 0.25;
/** An interval below this is short, in ms. */
const SHORT_MS = 50;
/** Fewer copies, or copies within a shorter time in ms, show no interval. */
const MIN_COPIES = 5;
const MIN_SPAN_MS = 250;

function gapsOf(copies: readonly TracedMessage[]): number[] {
  return copies.slice(1).map(({ sentMs }, i) => sentMs - copies[i]!.sentMs);
}

function quartilesOf(numbers: readonly number[]): [number, number, number] {
  const sorted = numbers.toSorted((a, b) => a - b);
  const at = (share: number) => sorted[Math.floor(sorted.length * share)] ?? 0;
  return [at(0.25), at(0.5), at(0.75)];
}

/** Returns the time between the copies on one link, in ms, if it is steady. */
export function intervalOf(
  copies: readonly TracedMessage[],
): number | undefined {
  const [short, median, long] = quartilesOf(gapsOf(copies));
  return long - short < JITTER * median ? median : undefined;
}

/** @param copies The copies on one link of a message that is sent too often. */
export function remedyForRepeats(
  copies: readonly TracedMessage[],
  table: MessageTable,
): Remedy | undefined {
  const { src: node, dest, body } = copies[0]!;
  if (copies.length < MIN_COPIES || table.acknowledges(copies[0]!)) {
    return undefined;
  }
  if (isStore(dest)) {
    return isStaleCas(copies, table) ? { kind: "read-again" } : undefined;
  }
  const everyMs = intervalOf(copies);
  // Fewer repeats would only hide an error.
  const fails = table.errorOf(copies[0]!);
  if (everyMs === undefined || fails || mayBeForwarded(copies, table)) {
    return undefined;
  }
  // The gaps within a burst are no timer's.
  const spanMs = copies.at(-1)!.sentMs - copies[0]!.sentMs;
  if (spanMs < MIN_SPAN_MS || spanMs > 2 * everyMs * copies.length) {
    return undefined;
  }
  const roundTripMs = ({ reply, sentMs }: TracedMessage) =>
    (table.at(reply)?.arrivedMs ?? Infinity) - sentMs;
  const [, replyMs] = quartilesOf(copies.map(roundTripMs));
  const isAnswered = replyMs < Infinity;
  if (isAnswered && everyMs <= replyMs) {
    return { kind: "wait-for-reply", node, everyMs, replyMs };
  }
  // A retry with the same `msg_id` hides which copy a reply belongs to.
  const hasOwnIds = copies[1]!.body.msg_id !== body.msg_id;
  return isAnswered && hasOwnIds || everyMs < SHORT_MS
    ? { kind: "repeat-less", node, everyMs, isAnswered }
    : undefined;
}

/** Whether the last copies each left just after an equal message had arrived, as in a circle. */
function mayBeForwarded(
  copies: readonly TracedMessage[],
  table: MessageTable,
): boolean {
  const content = table.contentOf(copies[0]!);
  return copies.slice(-MIN_COPIES).every(({ src, sentMs }) =>
    table.internal.some((one) =>
      one.dest === src && one.arrivedMs <= sentMs &&
      sentMs < one.arrivedMs + REACTION_MS && table.contentOf(one) === content
    )
  );
}

/** Whether a failing `cas` rests on one old read. A `cas` that waits for a lock rests on none. */
function isStaleCas(
  copies: readonly TracedMessage[],
  table: MessageTable,
): boolean {
  const { src, dest, body, m } = copies[0]!;
  if (table.errorOf(copies[0]!)?.["code"] !== ErrorCode.preconditionFailed) {
    return false;
  }
  const key = canonical(body["key"]);
  const reads = table.messages.filter((one) =>
    one.src === src && one.dest === dest && one.body.type === "read" &&
    one.m < copies.at(-1)!.m && canonical(one.body["key"]) === key
  );
  const later = reads.filter((one) => one.m > m).length;
  return later < reads.length && 2 * later < copies.length;
}

/** Whether the sender of a lost message got a reply to another one from the same peer within some ms. */
export function precedesReply(
  { src, dest, sentMs }: TracedMessage,
  withinMs: number,
  table: MessageTable,
): boolean {
  return table.messages.some((one) =>
    one.src === dest && one.dest === src && table.acknowledges(one) &&
    one.body.type !== "error" &&
    sentMs <= one.arrivedMs && one.arrivedMs <= sentMs + withinMs
  );
}

/**
 * @param tries Two or more lost messages with the same value, on one link.
 * @param untilMs The time until which no other one followed.
 */
export function remedyForLastTry(
  tries: readonly TracedMessage[],
  untilMs: number,
  table: MessageTable,
): Remedy | undefined {
  const { src: node, sentMs, body: { type } } = tries.at(-1)!;
  const gapMs = gapsOf(tries).reduce((a, b) => Math.max(a, b));
  if (untilMs - sentMs < Math.max(STOPPED_MS, MAX_BACKOFF * gapMs)) {
    return undefined;
  }
  const followsOtherReply = precedesReply(tries.at(-1)!, gapMs, table);
  return {
    kind: "keep-repeating",
    node,
    tries: tries.filter(({ body }) => body.type === type).length,
    followsOtherReply,
  };
}

/** @param retry The repeat of a lost message, which came too late. */
export function remedyForLateTry(
  retry: TracedMessage,
  table: MessageTable,
): Remedy | undefined {
  const { src: node, sentMs } = retry;
  const input = table.messages.find(({ src, dest, arrivedMs }) =>
    isClient(src) && dest === node && arrivedMs <= sentMs &&
    sentMs < arrivedMs + REACTION_MS
  );
  if (input === undefined) return undefined;
  const last = table.messages.findLast((one) =>
    one.src === node && one.sentMs < input.arrivedMs
  );
  const ms = input.arrivedMs - (last?.sentMs ?? Infinity);
  return ms >= STOPPED_MS ? { kind: "repeat-on-timer", node, ms } : undefined;
}
