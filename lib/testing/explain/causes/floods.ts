/**
 * The rules for too many messages. In a circle, nodes pass a message around
 * without end. In a storm, a node keeps repeating a message.
 */
import { lastItem, type NonEmpty } from "../../../util/non_empty.ts";
import type { Circle, Flood, Storm } from "../detectors/flood.ts";
import { findSimulatedFlood } from "../detectors/storm.ts";
import {
  isError,
  isStore,
  labelOf,
  linkOf,
  type TracedMessage,
} from "../messages/message.ts";
import type { Subject } from "../messages/subject.ts";
import type { MessageTable } from "../messages/table.ts";
import { describeError, formatType, type Phrase } from "../phrases.ts";
import type { Label, Mark } from "../pointers.ts";
import { mark, MAX_EVIDENCE } from "./marks.ts";
import type { Rule, Rules } from "./rule.ts";

/** The number of later messages that are searched for copies. */
const SEARCHED_MESSAGES = 5000;
/** The number of earlier additions that are searched for the repeated value. */
const SEARCHED_ADDITIONS = 10;

const SAME_AGAIN: Label = { kind: "same-again", text: "the same again" };

const FLOOD_DEFAULTS: Omit<Rule<Flood>, "words" | "marks" | "proves"> = {
  find: findSimulatedFlood,
  // In a flood, a message that has arrived may still wait in the node's input.
  hides: ["value-ignored", "waiting", "silent"],
  label: "Cause",
  code: "frequent",
  blame({ messages: [{ body, sentMs }] }) {
    return { atMs: sentMs, filter: { types: [labelOf(body)], fromMs: sentMs } };
  },
};

/** The rules for floods in simulations. */
export const FLOOD_RULES: Rules<Flood> = {
  circle: {
    ...FLOOD_DEFAULTS,
    proves: "always",
    words: describeCircle,
    marks({ messages: [first, ...rest] }, subject) {
      const nextHops = rest.slice(0, MAX_EVIDENCE - 1);
      return markRepeats([first, ...nextHops], subject, { laterCopies: 1 });
    },
  },
  storm: {
    ...FLOOD_DEFAULTS,
    proves: "never",
    // A storm may have nothing to do with the failure.
    comesLast: true,
    words: describeStorm,
    marks: ({ messages: [first] }, subject) =>
      markRepeats([first], subject, { laterCopies: 2 }),
  },
};

function describeCircle({ node, messages }: Circle): Phrase[] {
  const [first] = messages;
  const opening = isError(first)
    ? "Errors answer errors without end: "
    : `The same ${formatType(first)} goes round and round: `;
  const senders = messages.map(({ src }) => src);
  return [opening, [...senders, node].join(" → ")];
}

function describeStorm(storm: Storm): Phrase[] {
  const { node, perRequest = 0, count = 0, messages: [first, next] } = storm;
  const sentences: string[] = [];
  if (perRequest > 0) {
    sentences.push(`The nodes sent ${perRequest} messages per request`);
  }
  if (count > 1) {
    const message = `the same ${formatType(first)} to ${first.dest}`;
    sentences.push(`${node} sent ${message} at least ${count} times`);
  }
  const outcome = next && isError(next)
    ? `, and got ${describeError(next)}`
    : "";
  return [sentences.join(". "), outcome];
}

/**
 * Marks the repeats of a round's first message, both within the round and after
 * it. Also marks the client's request that started the flood.
 */
function markRepeats(
  round: Readonly<NonEmpty<TracedMessage>>,
  subject: Subject,
  { laterCopies }: { laterCopies: number },
): Mark[] {
  const [first, ...rest] = round;
  const later = findLaterCopies(round, subject.table).slice(0, laterCopies);
  const repeats = [...rest, ...later].flatMap((copy) =>
    mark(copy, "evidence", { label: SAME_AGAIN })
  );
  return [...repeats, ...mark(findClientRequest(first, subject), "context")];
}

/** Returns the messages after a round that start it again. */
function findLaterCopies(
  round: Readonly<NonEmpty<TracedMessage>>,
  table: MessageTable,
): TracedMessage[] {
  const link = linkOf(round[0]);
  const content = table.contentOf(round[0]);
  const start = lastItem(round).m + 1;
  return table.messages
    .slice(start, start + SEARCHED_MESSAGES)
    .filter((copy) =>
      linkOf(copy) === link && table.contentOf(copy) === content
    );
}

/**
 * Returns the request of a recent addition whose value a message carries to a
 * peer.
 */
function findClientRequest(
  message: TracedMessage,
  { history, table }: Subject,
): TracedMessage | undefined {
  if (isStore(message.dest)) return undefined;
  const addition = history
    .filter(({ f, invokedAt }) => f === "add" && invokedAt <= message.sentMs)
    .slice(-SEARCHED_ADDITIONS)
    .find(({ value }) => table.carries(message, value));
  return addition ? table.requestOf(addition) : undefined;
}
