/**
 * Finds the messages that nodes keep sending while their cluster serves no request.
 * They prove no cause, but a refusal that never ends shows where to look.
 */
import { stringifyExact } from "../../../util/exact_json.ts";
import { groupBy } from "../../../util/group_by.ts";
import { isJsonObject } from "../../util/json_types.ts";
import { lastItem, type NonEmpty } from "../../../util/non_empty.ts";
import {
  bySendOrder,
  hasArrived,
  type TracedMessage,
} from "../messages/message.ts";
import type { Subject } from "../messages/subject.ts";
import type { MessageTable } from "../messages/table.ts";
import { REACTION_MS } from "../messages/timing.ts";
import type { RepeatedKind, StalledTraffic } from "./cause.ts";

const MAX_KINDS = 4;

/**
 * Returns the most frequent kinds of messages in the second half of a failed
 * recovery. In the first half, the nodes may still have been catching up.
 */
export function findStalledTraffic(
  { problem, operations, history, table, isTruncated }: Subject,
): StalledTraffic | undefined {
  const { kind, period, cutOff = [], nodes: [node] = [] } = problem;
  if (kind !== "no-recovery" || !period || !node || isTruncated) {
    return undefined;
  }
  const { fromMs, untilMs } = period;
  const countedFromMs = Math.round((fromMs + untilMs) / 2);
  // Other partitions follow this one. A whole network lasts until the end of the run.
  const endMs = cutOff.length > 0 ? untilMs : Infinity;
  const isCounted = (ms: number) => ms >= countedFromMs && ms < endMs;
  const sent = table.internal.filter(({ src, dest, sentMs }) =>
    isCounted(sentMs) && !cutOff.includes(src) && !cutOff.includes(dest)
  );
  // A rarer kind of message may only forward Gyre's own requests.
  const requestCount =
    history.filter(({ invokedAt }) => isCounted(invokedAt)).length;
  const groups = [...groupBy(sent, toKindKey).values()]
    .filter((group) => group.length > Math.max(1, requestCount))
    .sort((a, b) => b.length - a.length)
    .slice(0, MAX_KINDS);
  const repeated = chooseExamples(groups, table);
  return {
    kind: "kept-sending",
    node,
    atMs: fromMs,
    operations,
    messages: repeated.map(({ example }) => example),
    cutOff,
    repeated,
    countedFromMs,
    lastMs: cutOff.length > 0 ? undefined : table.internal.at(-1)?.sentMs,
  };
}

/**
 * Returns a message's fields that are `true` or `false`, and an error's code. In any
 * protocol, they tell a refusal from an acceptance of the same type. They may be
 * inside a wrapper such as `payload`.
 */
function listFlags({ body }: TracedMessage): RepeatedKind["flags"] {
  const fields = [body, ...Object.values(body).filter(isJsonObject)]
    .flatMap((object) => Object.entries(object));
  return fields.filter(([name, value]) =>
    typeof value === "boolean" || (body.type === "error" && name === "code")
  );
}

function toKindKey(message: TracedMessage): string {
  return stringifyExact([message.body.type, listFlags(message)]);
}

/**
 * Picks the last message of each kind. If one of those is a reaction, its input
 * stands for its own kind instead, so that the examples form an exchange.
 */
function chooseExamples(
  groups: readonly NonEmpty<TracedMessage>[],
  table: MessageTable,
): RepeatedKind[] {
  const inputs = groups.flatMap((group) => findInput(pickLast(group), table));
  return groups.map((group): RepeatedKind => {
    const input = inputs.find((message) => group.includes(message));
    return {
      example: input ?? pickLast(group),
      flags: listFlags(group[0]),
      senders: [...new Set(group.map(({ src }) => src))].sort(),
      count: group.length,
    };
  }).sort((a, b) => bySendOrder(a.example, b.example));
}

/** Returns the last message that has arrived. The run may have ended before a later one did. */
function pickLast(group: NonEmpty<TracedMessage>): TracedMessage {
  return group.findLast(hasArrived) ?? lastItem(group);
}

/** Returns the message that another one directly answers, if there is one. */
function findInput(
  message: TracedMessage,
  table: MessageTable,
): TracedMessage[] {
  const input = table.requestAnsweredBy(message) ??
    table.lastInputBefore(message);
  const isAnswered = input?.src === message.dest &&
    message.sentMs - input.arrivedMs <= REACTION_MS;
  return isAnswered ? [input] : [];
}
