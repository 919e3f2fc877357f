/**
 * Says what a check of the Kafka-style logs (challenge 5) expected, and which
 * part of a reply contradicts that.
 */
import { isFromCheck } from "../../../testing/checkers/check_name.ts";
import type { HistoryEntry } from "../../../testing/checkers/history.ts";
import { canonical } from "../../../util/canonical.ts";
import {
  type Breach,
  brief,
  type Expectation,
  type Expectations,
} from "./expectation.ts";

/** An entry of a log, as a poll returns it. */
type Pair = readonly [offset: number, message: unknown];

/**
 * The rule for each kind of finding. A poll that is wrong by itself is the
 * simplest explanation, so it is tried first.
 */
export const LOGS: Expectations = {
  "disagreement": (breach) => findWrongPoll(breach) ?? findSharedOffset(breach),
  "duplicate": (breach) => findWrongPoll(breach) ?? findTwoOffsets(breach),
  "wrong-order": (breach) =>
    findWrongPoll(breach) ?? describeLowerOffset(breach),
  "missing-values": (breach) =>
    findWrongPoll(breach) ?? findMissingMessage(breach),
  "malformed-result": ({ first }) => findNegativeOffset(first),
  "unsent-value"({ first, key, values: [message] }) {
    const [pair] = pairsWithMessage(first, key, message);
    return {
      expected: `not ${brief(message)}`,
      rule: `no client had stored that for key ${brief(key)}`,
      found: [[first, brief(pair ?? message)]],
    };
  },
  "stale-read": ({ first, other, values: [actual, least] }) => ({
    expected: `${least} or more`,
    rule: `${other.node} had confirmed that offset in operation ${other.index}`,
    found: [[first, brief(actual)]],
  }),
};

/** Returns the offsets and messages of one log that a send or a poll revealed. */
function listPairs({ f, value, result }: HistoryEntry, key: unknown): Pair[] {
  // The casts are safe, because the checker reports a result of the wrong shape
  // as "malformed-result", whose rule doesn't call this function.
  if (f === "send") return [[result as number, value]];
  if (f !== "poll") return [];
  const pairsByKey = result as Record<string, Pair[]> | undefined;
  return pairsByKey?.[String(key)] ?? [];
}

/** Returns the offset from which a poll asked for a log, or `undefined` if it didn't ask for that log. */
function requestedOffset(poll: HistoryEntry, key: unknown): number | undefined {
  // Gyre's own clients create the value of a poll.
  const offsetsByKey = poll.value as Record<string, number> | undefined;
  return offsetsByKey?.[String(key)];
}

function pairsWithMessage(
  entry: HistoryEntry,
  key: unknown,
  message: unknown,
): Pair[] {
  const text = canonical(message);
  return listPairs(entry, key).filter(([, stored]) =>
    canonical(stored) === text
  );
}

/** Returns a reply with the part of it that shows a pair. The reply to a send has only the offset. */
function quotePair(reply: HistoryEntry, pair: Pair): [HistoryEntry, string] {
  const [offset] = pair;
  return [reply, reply.f === "send" ? `offset ${offset}` : brief(pair)];
}

function findNegativeOffset(send: HistoryEntry): Expectation | undefined {
  const { f, result, key } = send;
  if (f !== "send" || typeof result !== "number" || result >= 0) {
    return undefined;
  }
  return {
    headline: `a send to key ${brief(key)} got offset ${result}`,
    expected: "an offset of 0 or more",
    rule: "a log has no negative offsets",
    found: [[send, `offset ${result}`]],
  };
}

/** Finds a poll that is wrong whatever the other replies say. */
function findWrongPoll({ first, other, key }: Breach): Expectation | undefined {
  for (const poll of [first, other].filter(({ f }) => f === "poll")) {
    const expectation = findEarlyStart(poll, key) ?? findDisorder(poll, key);
    if (expectation) return expectation;
  }
  return undefined;
}

/** Finds a poll whose first offset is below the requested offset. */
function findEarlyStart(
  poll: HistoryEntry,
  key: unknown,
): Expectation | undefined {
  const [firstPair] = listPairs(poll, key);
  if (firstPair === undefined) return undefined;
  const [offset] = firstPair;
  const requested = requestedOffset(poll, key);
  const startsEarly = requested !== undefined && offset < requested;
  if (!startsEarly) return undefined;
  return {
    headline: `a poll asked for offset ${requested}, but got offset ${offset}`,
    expected: `offset ${requested} or more`,
    rule: "a poll starts at the requested offset",
    found: [[poll, brief(firstPair)]],
    proof: [offset],
  };
}

/** Finds two neighbouring entries of a poll whose offsets don't rise. */
function findDisorder(
  poll: HistoryEntry,
  key: unknown,
): Expectation | undefined {
  const pairs = listPairs(poll, key);
  for (const [i, after] of pairs.entries()) {
    const before = pairs[i - 1];
    if (before === undefined) continue;
    const [previous] = before;
    const [offset] = after;
    if (previous < offset) continue;
    return {
      headline: `a poll returned offset ${offset} after offset ${previous}`,
      expected: "rising offsets",
      rule: "a poll returns the messages in the order of their log",
      found: [[poll, `${brief(before)},${brief(after)}`]],
      proof: [previous, offset],
    };
  }
  return undefined;
}

function describeSharedOffset(
  { first, other, key }: Breach,
  [offset, message]: Pair,
  [, rivalMessage]: Pair,
): Omit<Expectation, "found"> {
  const log = `key ${brief(key)}`;
  if (first.f === "send" && other.f === "send") {
    const messages = `${brief(rivalMessage)} and ${brief(message)}`;
    return {
      headline: `messages ${messages} of ${log} both got offset ${offset}`,
      expected: "different offsets",
      rule: "each offset of a log has one message",
    };
  }
  return {
    headline:
      `two replies disagree on the message at offset ${offset} of ${log}`,
    expected: "one message",
    rule: "a poll returns pairs of offset and message, as send_ok gave them",
  };
}

/** Finds the offset at which two replies have different messages. */
function findSharedOffset(breach: Breach): Expectation | undefined {
  const { first, other, key, values: [message, rivalMessage] } = breach;
  const rivals = pairsWithMessage(other, key, rivalMessage);
  for (const pair of pairsWithMessage(first, key, message)) {
    const [offset] = pair;
    const rival = rivals.find(([rivalOffset]) => rivalOffset === offset);
    if (rival === undefined) continue;
    return {
      ...describeSharedOffset(breach, pair, rival),
      found: [quotePair(other, rival), quotePair(first, pair)],
    };
  }
  return undefined;
}

/**
 * Finds a message at two offsets, either within one reply or in two replies.
 */
function findTwoOffsets(
  { first, other, key, values: [message] }: Breach,
): Expectation | undefined {
  const pairsInFirst = pairsWithMessage(first, key, message);
  const isWithinOneReply = pairsInFirst.length > 1;
  const [earlier] = isWithinOneReply
    ? pairsInFirst
    : pairsWithMessage(other, key, message);
  const later = pairsInFirst.at(-1);
  if (!earlier || !later) return undefined;
  const name = `message ${brief(message)} of key ${brief(key)}`;
  return {
    headline: `${name} is at two offsets`,
    expected: "one offset",
    rule: "a message keeps the offset that its send_ok gave it",
    found: isWithinOneReply
      ? [[first, `${brief(earlier)} and ${brief(later)}`]]
      : [quotePair(other, earlier), quotePair(first, later)],
  };
}

function describeLowerOffset({ first, other, key }: Breach): Expectation {
  const offsets = `offset ${first.result} after offset ${other.result}`;
  return {
    headline: `a send to key ${brief(key)} got ${offsets}`,
    expected: "rising offsets",
    rule: "a send appends to its log",
    found: [other, first].map((send) => [send, `offset ${send.result}`]),
  };
}

/** Finds the place in a poll's reply at which a message should have been. */
function findMissingMessage(breach: Breach): Expectation | undefined {
  const { first, other, key, values: [message] } = breach;
  // `source` is the operation that revealed the offset of the message.
  const [poll, source] = first.f === "send" ? [other, first] : [first, other];
  const [missing] = pairsWithMessage(source, key, message);
  if (poll.f !== "poll" || !missing) return undefined;
  const [missingOffset] = missing;
  if (!skipsOffset(poll, key, missingOffset)) return undefined;

  const pairs = listPairs(poll, key);
  const before = pairs.findLast(([offset]) => offset < missingOffset);
  const after = pairs.find(([offset]) => offset > missingOffset);
  const neighbours = [before, after].filter((pair) => pair !== undefined);
  const next = after ? brief(after) : "nothing";
  const gap = before ? `${next} after ${brief(before)}` : next;
  // The check "unseen" looks at all polls together, and the others at one poll.
  const omission = isFromCheck(breach, "unseen")
    ? "no poll returned"
    : "a poll left out";
  return {
    headline: `${omission} message ${brief(message)} of key ${brief(key)}`,
    expected: brief(missing),
    rule:
      `${source.f}_ok gave that message the offset ${missingOffset}, in operation ${source.index}`,
    found: [[poll, gap]],
    proof: neighbours.map(([offset]) => offset),
  };
}

/** Whether a poll's reply lacks an offset, although the poll asked for it or for a lower one. */
function skipsOffset(
  poll: HistoryEntry,
  key: unknown,
  wanted: number,
): boolean {
  const requested = requestedOffset(poll, key);
  const wasRequested = requested !== undefined && requested <= wanted;
  return wasRequested &&
    !listPairs(poll, key).some(([offset]) => offset === wanted);
}
