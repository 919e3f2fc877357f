/** Finds a node that acted on a request only when its next input came. */
import { REACTION_MS } from "../messages/links.ts";
import {
  isClient,
  isInternal,
  type TracedMessage,
} from "../messages/message.ts";
import type { Subject } from "../messages/subject.ts";
import type { ProgramCause } from "./cause.ts";

/** The node must have been idle for at least this long, in ms. */
const MIN_IDLE_MS = 1000;
/** The number of late requests that are examined. Each takes a pass over the trace. */
const MAX_EXAMINED = 20;

/**
 * Returns the first such request. A timer can also fire just when a request arrives,
 * so the node must wait for no reply, and must have answered that type quickly at other times.
 */
export function lateInput(
  { table, isTruncated }: Subject,
): ProgramCause | undefined {
  const { messages } = table;
  const replyTo = ({ reply }: TracedMessage) => table.at(reply);
  const tookMs = (one: TracedMessage) =>
    (replyTo(one)?.sentMs ?? NaN) - one.arrivedMs;
  const requests = messages.filter((one) =>
    isClient(one.src) && replyTo(one)?.body.type === `${one.body.type}_ok`
  );
  const late = requests.filter((one) => tookMs(one) >= MIN_IDLE_MS);
  for (const request of isTruncated ? [] : late.slice(0, MAX_EXAMINED)) {
    const { dest: node, arrivedMs: atMs, body: { type } } = request;
    const reply = replyTo(request)!;
    const next = messages.find(({ dest, arrivedMs }) =>
      dest === node && arrivedMs > reply.sentMs - REACTION_MS
    );
    if (!next || !isClient(next.src) || next.arrivedMs > reply.sentMs) continue;
    const isBefore = (ms: number) =>
      next.arrivedMs - MIN_IDLE_MS < ms && ms < next.arrivedMs;
    const hasOtherReason = messages.some((one) =>
      one.dest === node && isBefore(one.arrivedMs) ||
      one.src === node && (isBefore(one.sentMs) ||
          one.sentMs < next.arrivedMs && isInternal(one) &&
            table.isRequest(one) &&
            !replyTo(one)?.arrivals)
    ) || table.disturbs(node, next.arrivedMs - MIN_IDLE_MS, reply.sentMs);
    const isUsuallyFast = requests.some((one) =>
      one.body.type === type && tookMs(one) < MIN_IDLE_MS
    );
    if (hasOtherReason || !isUsuallyFast) {
      continue;
    }
    const cameSecond = messages.some((one) =>
      one.dest === node && one.m < request.m && one.arrivedMs <= atMs &&
      one.arrivedMs > atMs - REACTION_MS
    );
    return {
      kind: "late-input",
      node,
      atMs,
      messages: [request, reply, next],
      ms: tookMs(request),
      remedy: cameSecond ? { kind: "read-unbuffered" } : undefined,
    };
  }
  return undefined;
}
