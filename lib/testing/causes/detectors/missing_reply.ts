/** Follows a client's request that got no reply, to find where it got stuck. */
import { lastItem } from "../../../util/non_empty.ts";
import {
  hasArrived,
  isClient,
  isError,
  type TracedMessage,
  wasSentBefore,
} from "../messages/message.ts";
import { createServingTest } from "../messages/serving.ts";
import type { Subject } from "../messages/subject.ts";
import type { MessageTable } from "../messages/table.ts";
import { REACTION_MS } from "../messages/timing.ts";
import type { PlainCause } from "./cause.ts";

/**
 * After this many failed RPCs, a handler is considered stuck in a retry loop.
 */
const MAX_FAILED_RPCS = 10;

/** A request, followed by its reply if it has one. */
type Exchange = [request: TracedMessage] | [
  request: TracedMessage,
  reply: TracedMessage,
];

/** The network lost the request or its reply. */
interface Undelivered extends PlainCause {
  kind: "undelivered";
  messages: Readonly<Exchange>;
}

/** The node sent an RPC after the request, and never answered the client. */
interface Waiting extends PlainCause {
  kind: "waiting";
  messages: readonly [request: TracedMessage, ...rpc: Exchange];
}

/** The node sent nothing at all after the request. */
interface Silent extends PlainCause {
  kind: "silent";
  messages: Readonly<Exchange>;
}

/** A reason why a client got no reply. */
export type MissingReply = Undelivered | Waiting | Silent;

/**
 * Returns the client request that timed out, or `undefined` if the problem is
 * not a missing reply.
 */
export function findUnansweredRequest(
  { problem, operations, history, table }: Subject,
): TracedMessage | undefined {
  // Requests such as `init` are not in the history.
  if (problem.kind === "no-set-up") {
    const node = problem.nodes?.[0];
    return table.messages.findLast((message) =>
      isClient(message.src) && message.dest === node && table.isRequest(message)
    );
  }
  const operation = problem.kind === "no-final-read"
    ? history.find(({ final }) => final)
    : operations[0];
  return operation?.unanswered ? table.requestOf(operation) : undefined;
}

/** Returns the point at which the problem's unanswered request got stuck. */
export function explainMissingReply(
  subject: Subject,
): MissingReply | undefined {
  const { table, isTruncated } = subject;
  const request = findUnansweredRequest(subject);
  if (request === undefined) return undefined;
  const { dest: node, sentMs: atMs, arrivedMs } = request;
  const reply = table.firstReplyTo(request);
  const messages: Exchange = reply ? [request, reply] : [request];
  const operations = subject.operations.slice(0, 1);
  const evidence = { node, atMs, messages, operations };
  if (lastItem(messages).lost !== undefined) {
    return { ...evidence, kind: "undelivered" };
  }
  // The node is not stuck if it replied, or has yet to receive the request.
  if (reply || !hasArrived(request)) return undefined;
  // The reply may be in the part of the run that was not recorded.
  if (isTruncated) return undefined;

  const rpcExchange = findLastRpc(request, table);
  if (rpcExchange) {
    return {
      ...evidence,
      kind: "waiting",
      messages: [request, ...rpcExchange],
    };
  }
  // Times can be equal, so check the send order as well.
  const hasSentMore = table.messages.some((output) =>
    output.src === node && wasSentBefore(request, output) &&
    output.sentMs >= arrivedMs
  );
  if (hasSentMore) return undefined;
  const crash = table.findCrash(node, arrivedMs, Infinity);
  return { ...evidence, kind: "silent", crash };
}

/**
 * Returns the last RPC in the chain that a request triggered. An RPC belongs to
 * the chain if the node sent it right after receiving the request, or the reply
 * to an earlier RPC in the chain. The search stops early at an unanswered RPC,
 * or after too many errors.
 *
 * The chain is inferred from timing alone, so the result may actually belong to
 * a different request.
 */
function findLastRpc(
  request: TracedMessage,
  table: MessageTable,
): Exchange | undefined {
  const chainInputs = new Set([request]);
  const mayServe = createServingTest(request, table);
  let lastExchange: Exchange | undefined;
  let errorCount = 0;
  for (const rpc of table.internal) {
    const input = table.lastInputBefore(rpc);
    if (input === undefined) continue;
    const continuesChain = chainInputs.has(input) &&
      rpc.sentMs <= input.arrivedMs + REACTION_MS;
    if (!continuesChain || !table.isRequest(rpc) || !mayServe(rpc)) continue;

    const reply = table.firstReplyTo(rpc);
    if (reply === undefined) return [rpc];
    lastExchange = [rpc, reply];
    if (isError(reply)) errorCount++;
    if (!hasArrived(reply) || errorCount === MAX_FAILED_RPCS) break;
    chainInputs.add(reply);
  }
  return lastExchange;
}
