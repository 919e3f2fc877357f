/** Finds messages that nodes repeat without need. */
import { groupBy } from "../../../util/group_by.ts";
import { isReply } from "../messages/linker.ts";
import {
  isClient,
  isInternal,
  linkOf,
  type TracedMessage,
} from "../messages/message.ts";
import type { Subject } from "../messages/subject.ts";
import type { MessageTable } from "../messages/table.ts";
import type { PlainCause } from "./cause.ts";
import { findErrorLoop } from "./error_loop.ts";
import { unansweredRequest } from "./missing_reply.ts";
import { remedyForRepeats } from "./repeats.ts";

/** The least number of messages per request in a storm. */
export const STORM_PER_REQUEST = 100;
/** So many are a storm if a request causes this many for each pair of nodes, */
const STORM_PER_PAIR = 10;
/** or if the average message is sent this many times. */
const STORM_REPEATS = 5;
/** A node is busy if it sends and gets more messages than this in some second. */
const BUSY_PER_SECOND = 200;
/** The number of messages that are searched for a circle. */
const SEARCHED = 20_000;
/** The number of times that a node passes on the same message in a circle. */
const ROUNDS = 4;

/** Returns a circle or the most repeated message, if there are too many messages. */
export function storm(
  subject: Subject,
  findCircle: typeof firstCircle = firstCircle,
): PlainCause | undefined {
  const { problem, history, table } = subject;
  const sent = table.internal;
  const isError = ({ body }: TracedMessage) => body.type === "error";
  // An error that answers an ordinary request would be poor evidence.
  const isRefusal = (one: TracedMessage) => {
    const request = table.at(one.request) ?? one;
    return table.errorOf(request) && !isError(request);
  };
  const errors = sent.some(isError) &&
    findErrorLoop(sent.filter((one) => !isRefusal(one)), isError);
  if (errors) {
    const [{ src: node, sentMs: atMs }] = errors;
    const remedy = { kind: "ignore-replies" } as const;
    return { kind: "circle", node, atMs, messages: errors, remedy };
  }
  // A flood may begin before the first request.
  const perRequest = Math.round(table.perRequest || sent.length);
  if (perRequest < STORM_PER_REQUEST) return undefined;
  const asked = sent.filter((one) => !table.acknowledges(one));
  const circle = findCircle(asked, table);
  if (circle) return circle;
  // Far more replies than requests answer each other.
  const searched = 3 * asked.length < sent.length ? sent : asked;
  const copies = groupBy(
    searched,
    (one) =>
      [linkOf(one), table.contentOf(one), table.errorOf(one)?.["code"]].join(),
  );
  const nodes = new Set(history.map(({ node }) => node)).size;
  const isStorm = searched.length > STORM_REPEATS * copies.size ||
    perRequest > STORM_PER_PAIR * nodes * nodes ||
    problem.kind === "no-final-read";
  // In a loop of retries, the request that fails says more than those that succeed.
  const weightOf = (all: TracedMessage[]) =>
    all.length * (table.errorOf(all[0]!) ? 2 : 1);
  const [most] = [...copies.values()].sort((a, b) => weightOf(b) - weightOf(a));
  if (!isStorm || most === undefined) return undefined;
  const { src: node, sentMs: atMs } = most[0]!;
  const mayDelay = table.errorOf(most[0]!) || keepsBusy(node, table);
  if (unansweredRequest(subject) && !mayDelay) return undefined;
  const hasRequests = table.perRequest > 0;
  if (!hasRequests && most.length === 1) return undefined;
  return {
    kind: "storm",
    node,
    atMs,
    messages: most.slice(0, 2).flatMap((one) =>
      [one, table.at(one.reply) ?? []].flat()
    ),
    count: most.length,
    perRequest: hasRequests ? perRequest : undefined,
    remedy: remedyForRepeats(most, table),
  };
}

/** Whether a node sends and gets enough messages to delay a reply. If clients wait in vain, even slow gossip makes many per request. */
function keepsBusy(node: string, table: MessageTable): boolean {
  const times = table.internal
    .filter(({ src, dest }) => src === node || dest === node)
    .map(({ sentMs }) => sentMs);
  return times.some((ms, i) =>
    (times[i + BUSY_PER_SECOND] ?? Infinity) - ms <= 1000
  );
}

/** Finds a circle among some messages of a simulation. */
function firstCircle(
  messages: readonly TracedMessage[],
  table: MessageTable,
): PlainCause | undefined {
  const last = messages.slice(0, SEARCHED)
    .find((one) => circleEndingIn(one, table));
  return last && circleEndingIn(last, table);
}

/**
 * Returns the circle that a message closes in a simulation. Periodic gossip repeats messages, too,
 * so a circle must start at a client's request, and each node must react at once.
 */
export function circleEndingIn(
  last: TracedMessage,
  table: MessageTable,
  contentOf: (message: TracedMessage) => string = (one) => table.contentOf(one),
): PlainCause | undefined {
  if (!isInternal(last) || isReply(last)) return undefined;
  const chain = [last];
  for (;;) {
    const before = table.at(chain[0]!.after);
    if (!before || before.arrivedMs < chain[0]!.sentMs) return;
    if (isClient(before.src)) break;
    if (contentOf(before) !== contentOf(last)) return undefined;
    chain.unshift(before);
  }
  const own = chain.filter(({ src }) => src === last.src);
  if (own.length < ROUNDS) return undefined;
  const messages = chain.slice(chain.indexOf(own.at(-2)!), -1);
  return {
    kind: "circle",
    node: last.src,
    atMs: last.sentMs,
    messages,
    remedy: { kind: "forward-once" },
  };
}
