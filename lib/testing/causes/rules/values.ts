/**
 * Rules for a value that a client added to a set, but that is missing from a
 * later read.
 */
import { joinWithAnd } from "../../../util/join_with_and.ts";
import { lastItem, type NonEmpty } from "../../../util/non_empty.ts";
import { plural } from "../../../util/plural.ts";
import {
  explainMissingValue,
  type MissingValue,
  type SentValue,
} from "../detectors/missing_value.ts";
import { hasArrived, isBetweenNodes } from "../messages/message.ts";
import { isCollection } from "../messages/relevance.ts";
import type { Subject } from "../messages/subject.ts";
import { at, describeLoss, formatValue, type Phrase, say } from "../phrases.ts";
import type { Conditions, Label, Mark } from "../pointers.ts";
import { mark, markReceipt, markReplies } from "./marks.ts";
import type { RuleBlame, Rules } from "./rule.ts";

/**
 * A description lists up to this many nodes by name, and otherwise counts them.
 */
const MAX_NAMED_NODES = 4;

/** A node may have stopped waiting for a reply that takes this long. */
const MIN_NOTABLE_WAIT_MS = 100;

const VALUE_DEFAULTS = {
  find: explainMissingValue,
  hides: [],
  label: "Cause",
  sourceToShow: "omission",
} as const;

/**
 * The rule for each way in which a value can go missing. A cause's `node` is
 * always the node that lacks the value.
 */
export const VALUE_RULES: Rules<MissingValue> = {
  "value-lost": {
    ...VALUE_DEFAULTS,
    holdsDespiteDelays: "after-recovery",
    outranksError: "elsewhere",
    describe: describeLostValue,
    marks: (cause, subject) => [
      ...cause.messages.flatMap((message) => mark(message, "lost")),
      ...markRouteToSender(cause, subject),
    ],
    blame: blameSender,
  },
  "value-forgotten": {
    ...VALUE_DEFAULTS,
    holdsDespiteDelays: "always",
    describe(cause) {
      const arrival = describeArrival(cause);
      return say`${arrival}, but crashed at ${at(cause.atMs)} and forgot it`;
    },
    marks: markArrival,
    blame: blameReceiver,
  },
  "value-ignored": {
    ...VALUE_DEFAULTS,
    holdsDespiteDelays: "after-recovery",
    describe(cause) {
      const { atMs, waitedMs = 0 } = cause;
      const arrival = say`${describeArrival(cause)} at ${at(atMs)}`;
      const wait = waitedMs >= MIN_NOTABLE_WAIT_MS
        ? `, ${Math.round(waitedMs)} ms after asking`
        : "";
      return say`${arrival}${wait}, but its later reply lacks it`;
    },
    marks: markArrival,
    blame: blameReceiver,
  },
  "value-as-string": {
    ...VALUE_DEFAULTS,
    remedy: { kind: "keep-numbers" },
    holdsDespiteDelays: "always",
    describe({ node, value }) {
      const text = formatValue(value);
      return say`${node} returned ${text} as a string, "${text}"`;
    },
    marks: (_, subject) => [...markReplies(subject), ...markReceipt(subject)],
    blame: blameReceiver,
  },
  "value-spreading": {
    ...VALUE_DEFAULTS,
    holdsDespiteDelays: "never",
    describe({ node, value, atMs }) {
      const text = formatValue(value);
      const time = at(atMs);
      return say`${text} was still spreading when ${node} was read at ${time}`;
    },
    marks: markLastHop,
    blame(cause, subject) {
      // Replaying one node can't show that a value spreads too slowly.
      return { ...blameHolder(cause, subject), symptom: undefined };
    },
  },
  "value-not-sent": {
    ...VALUE_DEFAULTS,
    holdsDespiteDelays: "after-recovery",
    describe: describeUnsentValue,
    marks: markLastHop,
    blame: blameHolder,
  },
};

function describeLostValue(cause: SentValue): Phrase[] {
  const { node, value, messages, retriedMs } = cause;
  const [first, ...later] = messages;
  const laterLosses = later.length > 0
    ? `, like ${plural(later.length, "later message")} with that value`
    : "";
  const phrases = [
    ...say`${first.src} sent the value ${formatValue(value)} to ${node}, but `,
    ...say`${describeLoss(first)}${laterLosses}. No node tried again`,
  ];
  const senders = new Set(messages.map(({ src }) => src));
  // If a sender occurs twice, it did retry, so say when the retries stopped.
  const hasRetries = senders.size < messages.length;
  if (hasRetries) phrases.push(...say` after ${at(lastItem(messages).sentMs)}`);
  if (retriedMs !== undefined) phrases.push(...say` until ${at(retriedMs)}`);
  return phrases;
}

function describeArrival({ node, value, messages }: SentValue): string {
  return `${node} got ${formatValue(value)} from ${messages[0].src}`;
}

function describeUnsentValue(cause: MissingValue): Phrase[] {
  const { node, value, operations: [addition], crash } = cause;
  const { code, error } = addition;
  // `error` also describes timeouts, but only an error reply has a `code`.
  const hasErrorReply = code !== undefined;
  const [origin, ...others] = listHolders(cause);
  const otherHolders = others.length > MAX_NAMED_NODES
    ? `${others.length} others`
    : joinWithAnd(others);
  const phrases: Phrase[] = [
    `${origin} got ${formatValue(value)}`,
    hasErrorReply ? ` and answered with error ${error}` : "",
    `, but no message with it was sent to ${node}`,
    others.length > 0 ? `, although it reached ${otherHolders}` : "",
  ];
  if (crash) phrases.push(...say`. ${origin} crashed at ${at(crash.fromMs)}`);
  return phrases;
}

/**
 * Returns the nodes that received the value, starting with the node at which
 * the client added it.
 */
function listHolders(
  { messages, operations: [addition] }: MissingValue,
): NonEmpty<string> {
  const arrived = messages.filter(isBetweenNodes).filter(hasArrived);
  const receivers = new Set(arrived.map(({ dest }) => dest));
  receivers.delete(addition.node);
  return [addition.node, ...receivers];
}

/**
 * Marks the hops that brought the value to the sender of the cause's first
 * message.
 */
function markRouteToSender(
  { messages, value }: SentValue,
  { table }: Subject,
): Mark[] {
  const route = table.routeTo(messages[0].src, value);
  return route.flatMap((hop) => mark(hop, "context"));
}

/**
 * Marks the message that delivered the value to the node, the route that led
 * there, and the later replies that still lack the value.
 */
function markArrival(cause: SentValue, subject: Subject): Mark[] {
  const { table } = subject;
  const { node, messages: [arrival], operations: [, ...reads] } = cause;
  const label: Label = { kind: "gets-value", text: `${node} gets the value` };
  return [
    ...mark(table.firstReplyTo(arrival), "receipt"),
    ...markReplies({ operations: reads, table }),
    ...markReplies(subject),
    ...mark(arrival, "carrier", { label }),
    ...markRouteToSender(cause, subject),
  ];
}

/**
 * Marks the last message that delivered the value to any node, along with its
 * reply and the reply to the client that added the value. If the value never
 * got past its first node, marks that node's last delivered message instead,
 * ignoring acknowledgements.
 */
function markLastHop(cause: MissingValue, subject: Subject): Mark[] {
  const { table } = subject;
  const { messages, operations: [addition] } = cause;
  const lastHop = messages.findLast(hasArrived);
  if (lastHop) {
    return [
      ...mark(lastHop, "carrier"),
      ...mark(table.firstReplyTo(lastHop), "receipt"),
      ...markReceipt(subject),
    ];
  }
  const lastCall = table.internal.findLast((message) =>
    message.src === addition.node && hasArrived(message) &&
    !table.isAcknowledgement(message)
  );
  return [...mark(lastCall, "call"), ...markReceipt(subject)];
}

function blameSender(cause: SentValue): RuleBlame {
  const sender = cause.messages[0].src;
  return {
    node: sender,
    symptom: { kind: "withheld", value: cause.value, dest: cause.node },
    filter: createFilter(cause, [sender]),
  };
}

function blameReceiver(cause: MissingValue): RuleBlame {
  const filter = createFilter(cause, [cause.node]);
  return { symptom: { kind: "messages" }, filter };
}

/**
 * Blames a node that had the value and should have forwarded it. If several
 * nodes had the value, picks the first that ever sent a message to the node
 * that lacks it. Falls back to the node at which the value was added.
 */
function blameHolder(cause: MissingValue, { table }: Subject): RuleBlame {
  const { node, value, operations: [addition] } = cause;
  const holders = listHolders(cause);
  const talksToNode = (holder: string) =>
    table.messages.some(({ src, dest }) => src === holder && dest === node);
  const culprit = holders.length === 1 ? holders[0] : holders.find(talksToNode);
  return {
    node: culprit ?? addition.node,
    atMs: addition.invokedAt,
    // The fallback is only a guess, so a replay has no symptom to look for.
    symptom: culprit ? { kind: "withheld", value, dest: node } : undefined,
    // Any node may have delayed the value, so don't filter by node.
    filter: createFilter(cause, []),
  };
}

/**
 * Creates a `gyre show` filter for the messages that carry the value to or from
 * `nodes`, up to the time of the cause's last evidence. An empty list of nodes
 * matches all nodes. If the value is a collection, the filter matches messages
 * with any content.
 */
function createFilter(cause: MissingValue, nodes: string[]): Conditions {
  const { value, messages, operations: [addition] } = cause;
  const timesMs = [addition.invokedAt, addition.completedAt];
  const lastMessage = messages.at(-1);
  if (lastMessage) timesMs.push(lastMessage.sentMs, lastMessage.arrivedMs);
  return {
    ends: nodes,
    value: isCollection(value) ? undefined : String(value),
    // The time of an event that never happened is `Infinity`.
    toMs: Math.max(...timesMs.filter(Number.isFinite)),
  };
}
