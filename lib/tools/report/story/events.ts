/** Turns the events of a story into the rows of its timeline. */
import type { Place } from "../../languages/shared/place.ts";
import type { Arrow, Period, Story } from "../../diagnosis/story/story.ts";
import { isClient } from "../../../testing/explain/messages/message.ts";
import { formatPreciseSeconds } from "../../../testing/explain/phrases.ts";

export interface TimelineEvent {
  atMs: number;
  /** Orders events with the same time: it is the number of messages sent before. */
  order: number;
  /** A message's sender and receiver. Other events have none. */
  ends?: string;
  hasClient?: boolean;
  /** Whether it is a call that may belong to any of several requests. */
  isUnowned?: boolean;
  /** Whether it is the request that has failed, its reply, or the call for which it has waited. */
  isEssential?: boolean | undefined;
  text: string;
  /** The part that it plays in the failure. */
  remark?: string | undefined;
  isBlamed?: boolean | undefined;
  /** The operation that it starts, or the line that sent it. */
  origin?: string | Place | undefined;
}

export function timelineOf(
  { arrows, periods, asides }: Story,
): TimelineEvent[] {
  return [
    ...exchangeEvents(arrows),
    ...periods.map(periodEvent),
    ...asides.map(({ atMs, text, sent = Infinity }) => ({
      atMs,
      order: sent - 0.5,
      text,
    })),
  ].sort((a, b) => a.atMs - b.atMs || a.order - b.order);
}

/** A service's reply and a peer's bare acknowledgement or error share the row of their request. */
function exchangeEvents(arrows: readonly Arrow[]): TimelineEvent[] {
  const joinedTo = (request: Arrow) =>
    arrows.find((reply) =>
      reply.m === request.reply && !isClient(request.src) && !reply.isLost &&
      (reply.isFromService || reply.fields === "" || reply.type === "error")
    );
  const joined = new Set(arrows.map(joinedTo));
  return arrows.filter((one) => !joined.has(one)).map((arrow) => {
    const { src, dest, operation, isFinal, senders } = arrow;
    const reply = joinedTo(arrow);
    // The order in which a service has handled its requests is the one that counts.
    const moment = reply?.isFromService ? reply : arrow;
    // The row of the request has the operation's number.
    const labels = [...arrow.labels, ...reply?.labels ?? []]
      .filter(({ kind }) => kind !== "operation" && kind !== "node-call");
    return {
      atMs: moment.atMs,
      order: moment.m,
      ends: `${src} → ${dest}`,
      hasClient: isClient(src) || isClient(dest),
      isUnowned: arrow.labels.some(({ kind }) => kind === "node-call"),
      isEssential: arrow.isEssential,
      text: contentOf(arrow) + (reply ? `: ${answerText(reply)}` : ""),
      remark: labels.map(({ text }) => text).join(", "),
      isBlamed: arrow.isBlamed || reply?.isBlamed,
      origin: isClient(src) && operation !== undefined
        ? `${isFinal ? "final " : ""}operation ${operation}`
        : senders[0],
    };
  });
}

function contentOf({ type, fields }: Arrow): string {
  return `${type} ${fields}`.trimEnd();
}

function answerText(reply: Arrow): string {
  if (reply.meaning) return reply.meaning;
  return reply.type.endsWith("_ok") ? reply.fields || "ok" : contentOf(reply);
}

function periodEvent({ kind, fromMs, end, text }: Period): TimelineEvent {
  const isEnded = kind === "fault" && end && fromMs < end.atMs;
  return {
    atMs: fromMs,
    // A fault affects the messages of its first moment, but a thread has to get one first.
    order: kind === "fault" ? -1 : Infinity,
    text: isEnded ? `until ${formatPreciseSeconds(end.atMs)}, ${text}` : text,
  };
}
