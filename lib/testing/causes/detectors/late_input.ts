/**
 * Detects a node that handled a request only when its next input arrived. This
 * happens if a program reads two lines into a buffer, handles the first, and
 * then blocks on stdin although the second line is still buffered.
 */
import {
  hasArrived,
  isClient,
  type TracedMessage,
  wasSentBefore,
} from "../messages/message.ts";
import type { Subject } from "../messages/subject.ts";
import type { MessageTable } from "../messages/table.ts";
import { REACTION_MS } from "../messages/timing.ts";
import type { LateInput } from "./cause.ts";

/**
 * A reply counts as late if the node was idle for this long before sending it.
 */
const MIN_IDLE_MS = 1000;
/** Limits the search, because each late reply costs a pass over the trace. */
const MAX_EXAMINED_REPLIES = 20;

/** A client request and its successful reply. */
interface Exchange {
  request: TracedMessage;
  reply: TracedMessage;
  /** The time from the request's arrival to the reply. */
  delayMs: number;
}

/**
 * Finds the first request that was answered only when the next input arrived.
 * Such timing could be a coincidence, so another request of the same type must
 * have been answered quickly, and the node must have had no reason to wait.
 */
export function findLateInput(
  { table, isTruncated }: Subject,
): LateInput | undefined {
  // Only a complete trace can prove that the node had no reason to wait.
  if (isTruncated) return undefined;
  const lateExchanges: Exchange[] = [];
  const quicklyAnsweredTypes = new Set<string>();
  for (const exchange of listExchanges(table)) {
    if (exchange.delayMs >= MIN_IDLE_MS) lateExchanges.push(exchange);
    else quicklyAnsweredTypes.add(exchange.request.body.type);
  }

  const candidates = lateExchanges.slice(0, MAX_EXAMINED_REPLIES);
  for (const { request, reply, delayMs } of candidates) {
    if (!quicklyAnsweredTypes.has(request.body.type)) continue;
    const trigger = findTrigger(reply, table);
    if (!trigger || hadReasonToWait(trigger, reply, table)) continue;
    const mayBeBuffered = arrivedWithPreviousInput(request, table);
    return {
      kind: "late-input",
      node: request.dest,
      atMs: request.arrivedMs,
      messages: [request, reply, trigger],
      ms: delayMs,
      remedy: mayBeBuffered ? { kind: "read-unbuffered" } : undefined,
    };
  }
  return undefined;
}

function listExchanges(table: MessageTable): Exchange[] {
  const exchanges: Exchange[] = [];
  for (const request of table.messages) {
    if (!isClient(request.src)) continue;
    const reply = table.firstReplyTo(request);
    if (!reply || reply.body.type !== `${request.body.type}_ok`) continue;
    const delayMs = reply.sentMs - request.arrivedMs;
    exchanges.push({ request, reply, delayMs });
  }
  return exchanges;
}

/**
 * Returns the first input that reached the node within {@linkcode REACTION_MS}
 * before it sent `reply`, provided that the input came from a client. The node
 * may have had good reason to wait for a message from a peer or a service.
 */
function findTrigger(
  reply: TracedMessage,
  table: MessageTable,
): TracedMessage | undefined {
  const input = table.messages.find((message) =>
    message.dest === reply.src && message.arrivedMs > reply.sentMs - REACTION_MS
  );
  if (input === undefined || !isClient(input.src)) return undefined;
  return input.arrivedMs <= reply.sentMs ? input : undefined;
}

/**
 * Whether something else can explain the late reply: the node was active
 * shortly before `trigger` arrived, had sent an RPC whose reply never arrived,
 * or was affected by an injected fault.
 */
function hadReasonToWait(
  trigger: TracedMessage,
  reply: TracedMessage,
  table: MessageTable,
): boolean {
  const { dest: node, arrivedMs: untilMs } = trigger;
  const fromMs = untilMs - MIN_IDLE_MS;
  const isInPeriod = (ms: number) => fromMs < ms && ms < untilMs;
  const hadInput = table.messages.some(({ dest, arrivedMs }) =>
    dest === node && isInPeriod(arrivedMs)
  );
  const hadOutput = table.messages.some(({ src, sentMs }) =>
    src === node && isInPeriod(sentMs)
  );
  const hadUnansweredRpc = table.internal.some((rpc) =>
    rpc.src === node && rpc.sentMs < untilMs && isUnanswered(rpc, table)
  );
  return hadInput || hadOutput || hadUnansweredRpc ||
    table.hadFault(node, fromMs, reply.sentMs);
}

function isUnanswered(message: TracedMessage, table: MessageTable): boolean {
  if (!table.isRequest(message)) return false;
  const reply = table.firstReplyTo(message);
  return reply === undefined || !hasArrived(reply);
}

/**
 * Whether the node may have read a request together with the line before it.
 */
function arrivedWithPreviousInput(
  request: TracedMessage,
  table: MessageTable,
): boolean {
  const untilMs = request.arrivedMs;
  const fromMs = untilMs - REACTION_MS;
  return table.messages.some((input) =>
    input.dest === request.dest && wasSentBefore(input, request) &&
    fromMs < input.arrivedMs && input.arrivedMs <= untilMs
  );
}
