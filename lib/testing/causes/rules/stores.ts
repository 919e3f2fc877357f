/** Rules for bugs in the way a node uses a key-value store. */
import { canonical } from "../../../util/canonical.ts";
import { findStoreMisuses } from "../detectors/stores/find_misuses.ts";
import type { Overwrite, StoreMisuse } from "../detectors/stores/misuse.ts";
import type { Subject } from "../messages/subject.ts";
import {
  at,
  describeErrorReply,
  formatValue,
  MAX_WORD_LENGTH,
  type Phrase,
  say,
} from "../phrases.ts";
import type { Label, Mark } from "../pointers.ts";
import { listExchange, mark, markReplies } from "./marks.ts";
import { listKinds, type Rule, type RuleBlame, type Rules } from "./rule.ts";
import { VALUE_RULES } from "./values.ts";

const STORE_DEFAULTS: Omit<Rule<StoreMisuse>, "describe" | "marks"> = {
  find: findStoreMisuses,
  hides: [...listKinds(VALUE_RULES), "no-messages"],
  label: "Cause",
  sourceToShow: "omission",
  holdsDespiteDelays: "always",
  outranksError: "always",
  blame: blameKey,
};

/**
 * The rule for each misuse of a store. A cause's first message is always the
 * faulty request.
 */
export const STORE_RULES: Rules<StoreMisuse> = {
  "overwrite": {
    ...STORE_DEFAULTS,
    describe: describeOverwrite,
    marks(cause, subject) {
      const replaced = formatValue(cause.latest.value, MAX_WORD_LENGTH);
      const text = `overwrites ${replaced}`;
      return markAccess(cause, subject, {
        request: { kind: cause.kind, text },
      });
    },
  },
  "ignored-conflict": {
    ...STORE_DEFAULTS,
    describe(cause) {
      const { node, messages: [, reply] } = cause;
      const { key, time } = describeAccess(cause);
      const error = describeErrorReply(reply);
      return say`${node}'s cas of ${key} got ${error} at ${time}, but ${node} acknowledged the addition`;
    },
    marks(cause, subject) {
      const text = "the cas failed";
      return markAccess(cause, subject, { reply: { kind: cause.kind, text } });
    },
  },
  "null-stored": {
    ...STORE_DEFAULTS,
    describe(cause) {
      const { key, time } = describeAccess(cause);
      return say`${cause.node} stored no number in ${key} at ${time}`;
    },
    marks: markAccess,
  },
  "stale-read": {
    ...STORE_DEFAULTS,
    sourceToShow: "senders",
    describe(cause) {
      const { read, key, time, latestValue } = describeAccess(cause);
      const { writer } = cause.latest;
      return say`${read} from ${key} at ${time}, although ${writer} had stored ${latestValue}`;
    },
    marks(cause, subject) {
      const latestValue = formatValue(cause.latest.value, MAX_WORD_LENGTH);
      const text = `stale: the value was ${latestValue}`;
      return markAccess(cause, subject, { reply: { kind: cause.kind, text } });
    },
  },
};

/** The phrases that the sentences about stores have in common. */
interface AccessPhrases {
  /** The node's read, such as "n1 read 5". */
  read: Phrase;
  /** The key and its store, such as "key 7 of seq-kv". */
  key: Phrase;
  /** The time of the faulty access. */
  time: Phrase;
  /** The key's actual value at the time of the faulty access. */
  latestValue: Phrase;
}

function describeAccess(
  { node, seen, latest, atMs, messages: [request] }: StoreMisuse,
): AccessPhrases {
  return {
    read: `${node} read ${seen === undefined ? "no value" : formatValue(seen)}`,
    key: `key ${formatValue(request.body["key"])} of ${request.dest}`,
    time: at(atMs),
    latestValue: formatValue(latest?.value),
  };
}

/**
 * Returns a sentence such as "n1 read 5, then n2 stored 6 in key 0 of lin-kv.
 * At 9 ms, n1 overwrote that with 7".
 */
function describeOverwrite(cause: Overwrite): Phrase[] {
  const { node, seen, latest, crash } = cause;
  const [{ body }, _replacedWrite, readReply] = cause.messages;
  const { read, key, time, latestValue } = describeAccess(cause);
  // After a crash, the node has forgotten its own write, so there is no race.
  const racesWithItself = latest.writer === node && !crash;
  const writer = racesWithItself ? "another of its requests" : latest.writer;
  const newValue = formatValue(
    body.type === "cas" ? body["to"] : body["value"],
  );
  const bothWrites =
    say`stored ${latestValue} in ${key}. At ${time}, ${node} overwrote that with ${newValue}`;
  // `seen` is also `undefined` after a read that found no value.
  const isBlindWrite = seen === undefined && readReply === undefined;
  if (isBlindWrite) {
    const when = crash ? " after its crash" : "";
    return say`${writer} ${bothWrites} without reading it${when}`;
  }
  return wasReadStale(cause)
    ? say`${read}, although ${writer} had ${bothWrites}`
    : say`${read}, then ${writer} ${bothWrites}`;
}

/**
 * Whether the store answered the node's read after acknowledging the write that
 * the node went on to overwrite.
 */
function wasReadStale({ messages }: Overwrite): boolean {
  const [, replacedWrite, readReply] = messages;
  const readReplyNumber = readReply?.m;
  const writeReplyNumber = replacedWrite.reply;
  if (readReplyNumber === undefined || writeReplyNumber === undefined) {
    return false;
  }
  // Messages are numbered in send order.
  return readReplyNumber > writeReplyNumber;
}

/**
 * Marks the faulty request, its reply, and the replies to clients. For an
 * overwrite, also marks the replaced write.
 */
function markAccess(
  cause: StoreMisuse,
  subject: Subject,
  labels: { request?: Label; reply?: Label } = {},
): Mark[] {
  const { table } = subject;
  const { messages: [request], operations = subject.operations } = cause;
  const replacedWrite = cause.kind === "overwrite"
    ? cause.messages[1]
    : undefined;
  return [
    ...mark(request, "access", { label: labels.request }),
    ...mark(table.firstReplyTo(request), "evidence", { label: labels.reply }),
    ...mark(replacedWrite, "write"),
    ...markReplies({ operations, table }),
  ];
}

/**
 * Directs the user to the messages about the misused key, from the cause's
 * first request to its last reply.
 */
function blameKey({ messages }: StoreMisuse, { table }: Subject): RuleBlame {
  const { key } = messages[0].body;
  const timesMs = messages
    .flatMap(listExchange)
    .map((messageNumber) => table.at(messageNumber)?.sentMs)
    .filter((sentMs) => sentMs !== undefined);
  const filter = {
    key: typeof key === "string" ? key : canonical(key),
    fromMs: Math.min(...timesMs),
    toMs: Math.max(...timesMs),
  };
  return { symptom: { kind: "messages" }, filter };
}
