/**
 * Rules for floods: runs with far too many messages. A flood is either a
 * forwarding loop, in which nodes pass a message to each other forever, or a
 * storm, in which one node keeps resending a message.
 */
import { isAddition } from "../../checkers/data_kind.ts";
import { lastItem, type NonEmpty } from "../../../util/non_empty.ts";
import type { Flood, ForwardingLoop, Storm } from "../detectors/flood.ts";
import { findSimulatedFlood } from "../detectors/storm.ts";
import {
  isError,
  isStore,
  linkOf,
  type TracedMessage,
  typeLabelOf,
} from "../messages/message.ts";
import type { Subject } from "../messages/subject.ts";
import type { MessageTable } from "../messages/table.ts";
import { describeErrorReply, formatType, type Phrase } from "../phrases.ts";
import type { Label, Mark } from "../pointers.ts";
import { mark, MAX_EVIDENCE } from "./marks.ts";
import type { Rule, Rules } from "./rule.ts";

/** Limits the search for later copies of the repeated message. */
const MAX_SEARCHED_MESSAGES = 5000;
/** Limits the search for the `add` operation that started the flood. */
const MAX_SEARCHED_ADDITIONS = 10;

const REPEAT_LABEL: Label = { kind: "same-again", text: "the same again" };

const FLOOD_DEFAULTS: Omit<
  Rule<Flood>,
  "describe" | "marks" | "holdsDespiteDelays"
> = {
  find: findSimulatedFlood,
  // During a flood, a delivered message may still be queued in the node's
  // input, so the node only appears to ignore it.
  hides: ["value-ignored", "waiting", "silent"],
  label: "Cause",
  sourceToShow: "frequent",
  blame({ messages: [{ body, sentMs }] }) {
    return {
      atMs: sentMs,
      filter: { types: [typeLabelOf(body)], fromMs: sentMs },
    };
  },
};

/** The rules for floods in simulations. */
export const FLOOD_RULES: Rules<Flood> = {
  // "circle" is the stored name of a forwarding loop.
  circle: {
    ...FLOOD_DEFAULTS,
    holdsDespiteDelays: "always",
    describe: describeForwardingLoop,
    marks({ messages: [first, ...rest] }, subject) {
      const nextHops = rest.slice(0, MAX_EVIDENCE - 1);
      return markRepeats([first, ...nextHops], subject, { maxLaterCopies: 1 });
    },
  },
  storm: {
    ...FLOOD_DEFAULTS,
    holdsDespiteDelays: "never",
    // A storm may have nothing to do with the failure.
    isLastResort: true,
    describe: describeStorm,
    marks: ({ messages: [first] }, subject) =>
      markRepeats([first], subject, { maxLaterCopies: 2 }),
  },
};

function describeForwardingLoop({ node, messages }: ForwardingLoop): Phrase[] {
  const [first] = messages;
  const opening = isError(first)
    ? "Errors answer errors without end: "
    : `The same ${formatType(first)} goes round and round: `;
  const senders = messages.map(({ src }) => src);
  return [opening, [...senders, node].join(" → ")];
}

function describeStorm(storm: Storm): Phrase[] {
  const { node, perRequest, count, messages: [first, replyOrCopy] } = storm;
  const sentences: string[] = [];
  if (perRequest !== undefined && perRequest > 0) {
    sentences.push(`The nodes sent ${perRequest} messages per request`);
  }
  const message = `${formatType(first)} to ${first.dest}`;
  const gotError = replyOrCopy !== undefined && isError(replyOrCopy);
  if (count > 1) {
    sentences.push(`${node} sent the same ${message} at least ${count} times`);
  } else if (gotError) {
    sentences.push(`${node} sent ${message}`);
  }
  const outcome = gotError
    ? `, and got ${describeErrorReply(replyOrCopy)}`
    : "";
  return [sentences.join(". "), outcome];
}

/**
 * Marks the copies of the repeated message, and the client request that may have
 * started the flood.
 *
 * @param round One trip around a loop, or the first message of a storm. All
 * its messages but the first are marked, followed by up to `maxLaterCopies`
 * copies that were sent after the round.
 */
function markRepeats(
  round: Readonly<NonEmpty<TracedMessage>>,
  subject: Subject,
  { maxLaterCopies }: { maxLaterCopies: number },
): Mark[] {
  const [first, ...rest] = round;
  const later = findLaterCopies(round, subject.table).slice(0, maxLaterCopies);
  const repeats = [...rest, ...later].flatMap((copy) =>
    mark(copy, "evidence", { label: REPEAT_LABEL })
  );
  return [...repeats, ...mark(findAddRequest(first, subject), "context")];
}

/**
 * Returns the copies of a round's first message that were sent after the round,
 * with the same sender and receiver. Searches only the next
 * {@linkcode MAX_SEARCHED_MESSAGES} messages.
 */
function findLaterCopies(
  round: Readonly<NonEmpty<TracedMessage>>,
  table: MessageTable,
): TracedMessage[] {
  const link = linkOf(round[0]);
  const content = table.contentOf(round[0]);
  // A message's number, `m`, serves as its index in `table.messages`.
  const start = lastItem(round).m + 1;
  return table.messages
    .slice(start, start + MAX_SEARCHED_MESSAGES)
    .filter((copy) =>
      linkOf(copy) === link && table.contentOf(copy) === content
    );
}

/**
 * Returns the earliest of the recent `add` requests whose value `message`
 * carries. Returns `undefined` for messages to a key-value store.
 */
function findAddRequest(
  message: TracedMessage,
  { history, table }: Subject,
): TracedMessage | undefined {
  if (isStore(message.dest)) return undefined;
  const earlierAdditions = history.filter((operation) =>
    isAddition(operation, table.dataKind) &&
    operation.invokedAt <= message.sentMs
  );
  const addition = earlierAdditions
    .slice(-MAX_SEARCHED_ADDITIONS)
    .find(({ value }) => table.carries(message, value));
  return addition ? table.requestOf(addition) : undefined;
}
