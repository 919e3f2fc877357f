/**
 * Infers the role of message types whose ids are misleading. Among themselves,
 * nodes need not follow Maelstrom's conventions for `msg_id` and `in_reply_to`.
 */
import { groupBy } from "../../../util/group_by.ts";
import type { NonEmpty } from "../../../util/non_empty.ts";
import { isNonZeroId, isReplyLike } from "./linker.ts";
import {
  arrivedBeforeSending,
  byArrival,
  isBetweenNodes,
  linkOf,
  reverseLinkOf,
  type TracedMessage,
} from "./message.ts";
import { REACTION_MS } from "./timing.ts";

/**
 * Returns the types that behave like acknowledgements, even without an
 * `in_reply_to`: a node sends one to a peer only just after it has received a
 * message of another type from that peer.
 */
export function findAcknowledgementTypes(
  messages: readonly TracedMessage[],
): Set<string> {
  const triggers = messages.filter((message) =>
    isBetweenNodes(message) && !isReplyLike(message)
  );
  const triggerTypes = new Set(triggers.map(({ body }) => body.type));
  // An acknowledgement and its trigger must have different types.
  if (triggerTypes.size < 2) return new Set();

  const triggersByLink = groupBy(triggers.sort(byArrival), linkOf);
  return selectTypes(messages, (messagesOfType) => {
    // Group the answers by the link on which their triggers must have come.
    const answersByLink = groupBy(messagesOfType, reverseLinkOf);
    return [...answersByLink].every(([link, answers]) =>
      allHaveTriggers(answers, triggersByLink.get(link) ?? [])
    );
  });
}

/**
 * Whether each answer can be paired with its own trigger: a message of another
 * type that arrived shortly before the answer was sent.
 *
 * @param answers The messages of one type from a node to a peer.
 * @param triggers The messages from that peer, in the order of arrival.
 */
function allHaveTriggers(
  answers: readonly TracedMessage[],
  triggers: readonly TracedMessage[],
): boolean {
  let matchedCount = 0;
  for (const trigger of triggers) {
    const answer = answers[matchedCount];
    if (answer === undefined) break;
    const isTooOld = trigger.arrivedMs < answer.sentMs - REACTION_MS;
    if (isTooOld || trigger.body.type === answer.body.type) continue;
    // The remaining triggers arrived later still, so they can't match either.
    if (!arrivedBeforeSending(trigger, answer)) return false;
    matchedCount++;
  }
  return matchedCount === answers.length;
}

/**
 * Returns the types whose `msg_id` is never set. Go serializes an unset integer
 * field as 0, which makes a message look like a request.
 */
export function findTypesWithoutIds(
  messages: readonly TracedMessage[],
): Set<string> {
  return selectTypes(messages, (messagesOfType) => {
    // A sender's first id may really be 0, so at least one sender must have
    // sent two messages of this type.
    const senders = new Set(messagesOfType.map(({ src }) => src));
    const hasSecondMessage = senders.size < messagesOfType.length;
    return hasSecondMessage && messagesOfType.every(mayLackId);
  });
}

function mayLackId({ body, reply }: TracedMessage): boolean {
  if (isNonZeroId(body.msg_id)) return false;
  // A reply suggests a real id, unless the sender writes 0 in both id fields.
  return reply === undefined || body.in_reply_to === 0;
}

/** Returns the types whose messages, taken together, satisfy a predicate. */
function selectTypes(
  messages: readonly TracedMessage[],
  predicate: (messagesOfType: NonEmpty<TracedMessage>) => boolean,
): Set<string> {
  const types = new Set<string>();
  for (const [type, group] of groupBy(messages, ({ body }) => body.type)) {
    if (predicate(group)) types.add(type);
  }
  return types;
}
