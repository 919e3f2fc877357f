/** Follows a client's request that got no reply, to find where it got stuck. */
import { lastItem, type NonEmpty } from "../../../util/non_empty.ts";
import {
  hasArrived,
  isClient,
  isError,
  type TracedMessage,
} from "../messages/message.ts";
import type { Subject } from "../messages/subject.ts";
import type { MessageTable } from "../messages/table.ts";
import { REACTION_MS } from "../messages/timing.ts";
import type { PlainCause } from "./cause.ts";

/** A handler is stuck in retries once its RPCs have got this many errors. */
const MAX_ERRORS = 10;

/** A request, followed by its reply if it has one. */
type Exchange = NonEmpty<TracedMessage>;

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

/** Returns the client's request, if the problem is that it got no reply. */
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
  const reply = table.at(request.reply);
  const messages: Exchange = reply ? [request, reply] : [request];
  const operations = subject.operations.slice(0, 1);
  const evidence = { node, atMs, messages, operations };
  if (lastItem(messages).lost !== undefined) {
    return { ...evidence, kind: "undelivered" };
  }
  if (reply || isTruncated || !hasArrived(request)) return undefined;

  const lastRpc = followRpcs(request, table);
  if (lastRpc) {
    return { ...evidence, kind: "waiting", messages: [request, ...lastRpc] };
  }
  const hasSentMore = table.messages.some(({ m, src, sentMs }) =>
    src === node && m > request.m && sentMs >= arrivedMs
  );
  if (hasSentMore) return undefined;
  const crash = table.findCrash(node, arrivedMs, Infinity);
  return { ...evidence, kind: "silent", crash };
}

/**
 * Follows the chain of RPCs that a request set off: the node sent each of them
 * right after the request, or right after the reply to an earlier one. The
 * chain ends early at an RPC without a reply, or after too many errors. Returns
 * its last RPC. Only timing links the chain, so that RPC may belong to another
 * request.
 */
function followRpcs(
  request: TracedMessage,
  table: MessageTable,
): Exchange | undefined {
  const inputs = new Set([request]);
  let last: Exchange | undefined;
  let errorCount = 0;
  for (const rpc of table.internal) {
    const input = table.at(rpc.after);
    if (!input || !inputs.has(input) || !table.isRequest(rpc)) continue;
    if (rpc.sentMs > input.arrivedMs + REACTION_MS) continue;

    const reply = table.at(rpc.reply);
    if (reply === undefined) return [rpc];
    last = [rpc, reply];
    if (isError(reply)) errorCount++;
    if (!hasArrived(reply) || errorCount === MAX_ERRORS) break;
    inputs.add(reply);
  }
  return last;
}
