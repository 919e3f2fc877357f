/**
 * Infers the role of message types whose ids are misleading. Among themselves,
 * nodes need not follow Maelstrom's conventions for `msg_id` and `in_reply_to`.
 */
import { groupBy } from "../../../util/group_by.ts";
import type { NonEmpty } from "../../../util/non_empty.ts";
import { isAnswer, isNonZeroId } from "./linker.ts";
import {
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
  const prompts = messages.filter((message) =>
    isBetweenNodes(message) && !isAnswer(message)
  );
  const promptTypes = new Set(prompts.map(({ body }) => body.type));
  if (promptTypes.size < 2) return new Set();

  const promptsByLink = groupBy(prompts.sort(byArrival), linkOf);
  return selectTypes(messages, (messagesOfType) => {
    const answersByLink = groupBy(messagesOfType, reverseLinkOf);
    return [...answersByLink].every(([link, answers]) =>
      areAllPrompted(answers, promptsByLink.get(link) ?? [])
    );
  });
}

/**
 * Whether each answer was sent just after a prompt of its own had arrived.
 *
 * @param answers The messages of one type from a node to a peer.
 * @param prompts The messages from that peer, in the order of arrival.
 */
function areAllPrompted(
  answers: readonly TracedMessage[],
  prompts: readonly TracedMessage[],
): boolean {
  let matched = 0;
  for (const prompt of prompts) {
    const answer = answers[matched];
    if (answer === undefined) break;
    const isTooOld = prompt.arrivedMs < answer.sentMs - REACTION_MS;
    if (isTooOld || prompt.body.type === answer.body.type) continue;
    const cameFirst = prompt.arrivedMs <= answer.sentMs && prompt.m < answer.m;
    if (!cameFirst) return false;
    matched++;
  }
  return matched === answers.length;
}

/**
 * Returns the types whose `msg_id` is never set. Go writes 0 for such a field,
 * which makes a message look like a request.
 */
export function findTypesWithoutIds(
  messages: readonly TracedMessage[],
): Set<string> {
  return selectTypes(messages, (messagesOfType) => {
    // A sender's first id may really be 0, so it takes a second message to
    // tell.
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
