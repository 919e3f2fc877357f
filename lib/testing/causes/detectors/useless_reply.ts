/** Explains a request that timed out although the program printed a reply. */
import { isSetUpClient } from "../../maelstrom/clients.ts";
import { hasArrived, type TracedMessage } from "../messages/message.ts";
import type { Subject } from "../messages/subject.ts";
import type { MessageTable } from "../messages/table.ts";
import type { LateReply, MisdirectedReply, UnfinishedLine } from "./cause.ts";
import { findUnansweredRequest } from "./missing_reply.ts";

/**
 * Output within this time after stdin closes is attributed to a final flush.
 */
const FLUSH_WINDOW_MS = 400;

/** Finds a reply that came too late, or that the client could not recognize. */
export function findUselessReply(
  subject: Subject,
): LateReply | MisdirectedReply | UnfinishedLine | undefined {
  const { table } = subject;
  const request = findUnansweredRequest(subject);
  if (request === undefined) return undefined;
  const reply = table.firstReplyTo(request);
  if (reply) return explainLateReply(request, reply, table);
  return findMisdirectedReply(request, table) ??
    findUnfinishedLine(request, table);
}

/**
 * Explains a reply that came after the timeout. Returns `undefined` if the
 * reply never arrived, isn't a success, or may have been delayed by an injected
 * fault.
 */
function explainLateReply(
  request: TracedMessage,
  reply: TracedMessage,
  table: MessageTable,
): LateReply | undefined {
  if (!hasArrived(reply) || !hasSuccessType(reply, request)) return undefined;
  const { src: node, sentMs } = reply;
  if (table.hadFault(node, request.sentMs, sentMs)) return undefined;
  // A program typically exits when its stdin closes, and flushes its output. A
  // reply that appears just then was probably waiting in a buffer.
  const followsEndOfInput = table.pipeEvents.some((event) =>
    event.e === "eof" && event.node === node &&
    event.t <= sentMs && sentMs < event.t + FLUSH_WINDOW_MS
  );
  return {
    kind: followsEndOfInput ? "buffered" : "slow",
    node,
    atMs: request.sentMs,
    messages: [request, reply],
    ms: sentMs - request.sentMs,
  };
}

/**
 * Looks for a reply with the wrong id or address, among the messages between
 * `request` and the same client's next request.
 */
function findMisdirectedReply(
  request: TracedMessage,
  table: MessageTable,
): MisdirectedReply | undefined {
  const { src: client, dest: node, sentMs: atMs } = request;
  const later = table.messages.slice(table.messages.indexOf(request) + 1);
  for (const message of later) {
    if (message.src === client && table.isRequest(message)) break;
    if (isMatchedReply(message, table)) continue;

    const messages = [request, message] as const;
    // The address is right, so only the id can have prevented a match.
    if (message.src === node && message.dest === client) {
      return { node, atMs, kind: "wrong-id", messages };
    }
    const hasRightBody = message.body.in_reply_to === request.body.msg_id &&
      hasSuccessType(message, request);
    if (hasRightBody && isMisaddressed(message, request)) {
      return { node, atMs, kind: "wrong-address", messages };
    }
  }
  return undefined;
}

/** Whether a message is already known to be the first reply to some request. */
function isMatchedReply(message: TracedMessage, table: MessageTable): boolean {
  const request = table.requestAnsweredBy(message);
  return request !== undefined && table.firstReplyTo(request) === message;
}

/**
 * Whether a reply is addressed to the node itself or to the client that sent
 * `init`, or copies the request's `src` and `dest` without swapping them.
 */
function isMisaddressed(reply: TracedMessage, request: TracedMessage): boolean {
  const { src: client, dest: node } = request;
  if (reply.src === node) {
    return reply.dest === node || isSetUpClient(reply.dest);
  }
  return reply.src === client && reply.dest === node;
}

/** Finds output that the request's receiver never ended with a line break. */
function findUnfinishedLine(
  request: TracedMessage,
  table: MessageTable,
): UnfinishedLine | undefined {
  const unfinished = table.pipeEvents.find((event) =>
    event.e === "unfinished" && event.node === request.dest
  );
  if (unfinished?.text === undefined) return undefined;
  const looksLikeMessage = unfinished.text.startsWith("{");
  return {
    node: request.dest,
    atMs: request.sentMs,
    kind: "no-line-break",
    messages: [request],
    text: unfinished.text,
    remedy: looksLikeMessage ? { kind: "end-line" } : undefined,
  };
}

function hasSuccessType(reply: TracedMessage, request: TracedMessage): boolean {
  return reply.body.type === `${request.body.type}_ok`;
}
