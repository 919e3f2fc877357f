/**
 * Merges the messages, faults and log lines of a failure into the events of the
 * terminal's timeline. A short reply shares the event of its request.
 */
import { isClient } from "../../../testing/causes/messages/message.ts";
import { formatPreciseSeconds } from "../../../testing/causes/phrases.ts";
import type {
  Arrow,
  Aside,
  Period,
  Story,
} from "../../diagnosis/story/story.ts";
import type { Place } from "../../languages/shared/place.ts";
import { arrivalRemarks, isDelayed, shownMs } from "../evidence/arrivals.ts";

/** One entry of a timeline. */
export interface TimelineEvent {
  atMs: number;
  /**
   * The number of messages sent before the event. It orders events with the
   * same time.
   */
  order: number;
  /** A message's sender and receiver, as in "n0 → n1". Other events have none. */
  ends?: string;
  /**
   * Whether the event is a call that may serve any of several open requests.
   */
  isUnowned?: boolean;
  text: string;
  /** The event's role in the failure, such as "lost". */
  remark?: string | undefined;
  isBlamed?: boolean | undefined;
  /** The operation that the message starts, or the source line that sent it. */
  origin?: string | Place | undefined;
}

/**
 * Returns the events of a story in the order of time. Its arrows are messages,
 * its periods are faults, waits or errors, and its asides are mostly log lines.
 */
export function buildTimeline(
  { arrows, periods, asides }: Pick<Story, "arrows" | "periods" | "asides">,
): TimelineEvent[] {
  return [
    ...exchangeEvents(arrows),
    ...periods.map(periodEvent),
    ...asides.map(asideEvent),
  ].sort((a, b) => a.atMs - b.atMs || a.order - b.order);
}

function exchangeEvents(arrows: readonly Arrow[]): TimelineEvent[] {
  const joinedReplyTo = (request: Arrow) =>
    arrows.find((reply) => sharesEvent(request, reply));
  const joined = new Set(arrows.map(joinedReplyTo));
  return arrows.filter((arrow) => !joined.has(arrow))
    .map((arrow) => messageEvent(arrow, joinedReplyTo(arrow)));
}

/**
 * Whether a message is a reply that shares the event of its request. That holds
 * for a service's reply, and for a peer's bare acknowledgement or error, unless
 * the reply was lost or either was delayed. A reply to a client always has its
 * own event, and so does one whose arrival precedes a crash.
 */
function sharesEvent(request: Arrow, reply: Arrow): boolean {
  if (reply.m !== request.reply || isClient(request.src)) return false;
  if (reply.isLost || reply.precedesCrash) return false;
  if (isDelayed(request) || isDelayed(reply)) return false;
  return reply.isFromService || reply.fields === "" || reply.type === "error";
}

function messageEvent(arrow: Arrow, reply: Arrow | undefined): TimelineEvent {
  const { src, dest } = arrow;
  // Use the time of a service's reply, because that shows the order in which
  // the service handled its requests.
  const moment = reply?.isFromService ? reply : arrow;
  // The event already shows the operation in its origin, and an unowned call by
  // its marker.
  const labels = [...arrow.labels, ...reply?.labels ?? []]
    .filter(({ kind }) => kind !== "operation" && kind !== "node-call");
  return {
    atMs: shownMs(moment),
    order: moment.m,
    ends: `${src} → ${dest}`,
    isUnowned: arrow.labels.some(({ kind }) => kind === "node-call"),
    text: contentOf(arrow) + (reply ? `: ${replyText(reply)}` : ""),
    remark: [...labels.map(({ text }) => text), ...arrivalRemarks(arrow)].join(
      ", ",
    ),
    isBlamed: arrow.isBlamed || reply?.isBlamed,
    origin: originOf(arrow),
  };
}

function originOf(arrow: Arrow): TimelineEvent["origin"] {
  const { src, operation, isFinal, isProbe, senders } = arrow;
  if (!isClient(src) || operation === undefined) return senders[0];
  if (isFinal) return `final operation ${operation}`;
  return isProbe ? `probe, operation ${operation}` : `operation ${operation}`;
}

function contentOf({ type, fields }: Arrow): string {
  return `${type} ${fields}`.trimEnd();
}

function replyText(reply: Arrow): string {
  if (reply.meaning) return reply.meaning;
  if (!reply.type.endsWith("_ok")) return contentOf(reply);
  return reply.fields || "ok";
}

/**
 * Converts a log line or an operation whose messages were not kept. The half
 * step sorts it between the last message before it and the next message.
 */
function asideEvent({ atMs, text, sent = Infinity }: Aside): TimelineEvent {
  return { atMs, order: sent - 0.5, text };
}

function periodEvent({ kind, fromMs, end, text }: Period): TimelineEvent {
  const showsEnd = kind === "fault" && end !== undefined && fromMs < end.atMs;
  // A fault or a new leader affects the messages that are sent as it begins. A
  // thread's wait follows the message that the thread handles.
  const precedesMessages = kind === "fault" || kind === "leader";
  return {
    atMs: fromMs,
    order: precedesMessages ? -1 : Infinity,
    text: showsEnd ? `until ${formatPreciseSeconds(end.atMs)}, ${text}` : text,
  };
}
