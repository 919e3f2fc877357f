/** Follows a request that has no answer, up to its node's last step. */
import { REACTION_MS } from "../messages/links.ts";
import { isClient, type TracedMessage } from "../messages/message.ts";
import type { Subject } from "../messages/subject.ts";
import type { MessageTable } from "../messages/table.ts";
import type { PlainCause } from "./cause.ts";

/** A request is stuck in retries once it has got this many errors. */
const REPEATED_ERRORS = 10;

/** Returns the request whose missing answer is the problem. */
export function unansweredRequest(
  { problem, operations: [first], history, table }: Subject,
): TracedMessage | undefined {
  if (problem.kind === "no-set-up") {
    return table.messages.findLast((one) =>
      isClient(one.src) && table.isRequest(one) &&
      one.dest === problem.nodes?.[0]
    );
  }
  const entry = problem.kind === "no-final-read"
    ? history.find(({ final }) => final)
    : first;
  return entry?.unanswered && table.requestOf(entry);
}

/** Returns the point at which that request got stuck. */
export function missingReply(subject: Subject): PlainCause | undefined {
  const { table, isTruncated, operations } = subject;
  const request = unansweredRequest(subject);
  if (request === undefined) return undefined;
  const { dest: node, sentMs: atMs, arrivedMs } = request;
  const reply = table.at(request.reply);
  const way = reply ? [request, reply] : [request];
  const common = {
    node,
    atMs,
    messages: way,
    operations: operations.slice(0, 1),
  };
  if (way.at(-1)!.lost !== undefined) return { ...common, kind: "undelivered" };
  if (reply || isTruncated || arrivedMs === Infinity) return undefined;
  const step = lastStep(request, table);
  if (step.length > 0) {
    return { ...common, kind: "waiting", messages: [request, ...step] };
  }
  const isSilent = !table.messages.some(({ m, src, sentMs }) =>
    m > request.m && src === node && sentMs >= arrivedMs
  );
  const crash = table.crashOf(node, arrivedMs, Infinity);
  return isSilent ? { ...common, kind: "silent", crash } : undefined;
}

/** Follows the RPCs that came right after a request, and may be another's. Returns one that keeps failing, the first unanswered one, or the last one. */
function lastStep(
  request: TracedMessage,
  table: MessageTable,
): TracedMessage[] {
  const awaited = new Set([request.m]);
  let step: TracedMessage[] = [];
  let errors = 0;
  for (const message of table.internal) {
    const { after, sentMs } = message;
    if (!awaited.has(after!) || !table.isRequest(message)) continue;
    if (sentMs > table.at(after)!.arrivedMs + REACTION_MS) continue;
    const reply = table.at(message.reply);
    step = reply ? [message, reply] : [message];
    if (!reply?.arrivals) break;
    if (reply.body.type === "error" && ++errors === REPEATED_ERRORS) break;
    awaited.add(reply.m);
  }
  return step;
}
