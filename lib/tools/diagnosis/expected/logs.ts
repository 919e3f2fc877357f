/** The rules for the logs of challenge 5. */
import type { HistoryEntry } from "../../../testing/checkers/history.ts";
import { canonical } from "../../../util/canonical.ts";
import {
  type Breach,
  brief,
  type Expectation,
  type Expectations,
} from "./expectation.ts";

type Pair = readonly [offset: number, message: unknown];

export const LOGS: Expectations = {
  "disagreement": (breach) => wrongPoll(breach) ?? sharedOffset(breach),
  "duplicate": (breach) => wrongPoll(breach) ?? twoOffsets(breach),
  "wrong-order": (breach) => wrongPoll(breach) ?? lowerOffset(breach),
  "missing-values": (breach) => wrongPoll(breach) ?? missingMessage(breach),
  "malformed-result": ({ first }) => negativeOffset(first),
  "unsent-value": ({ first, key, values: [value] }) => ({
    expected: `not ${brief(value)}`,
    rule: `no client had stored that for key ${brief(key)}`,
    found: [[first, brief(withMessage(first, key, value)[0] ?? value)]],
  }),
  "stale-read": ({ first, other, values: [said, least] }) => ({
    expected: `${least} or more`,
    rule: `${other.node} had confirmed that offset in operation ${other.index}`,
    found: [[first, brief(said)]],
  }),
};

/** Returns the offsets and messages that a send or a poll has shown of a log. */
function pairsOf({ f, value, result }: HistoryEntry, key: unknown): Pair[] {
  if (f === "send") return [[result as number, value]];
  return f === "poll" && Object(result)[`${key}`] || [];
}

function withMessage(
  entry: HistoryEntry,
  key: unknown,
  message: unknown,
): Pair[] {
  const text = canonical(message);
  return pairsOf(entry, key).filter((pair) => canonical(pair[1]) === text);
}

function partOf({ f }: HistoryEntry, pair: Pair): string {
  return f === "send" ? `offset ${pair[0]}` : brief(pair);
}

function negativeOffset(send: HistoryEntry): Expectation | undefined {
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
function wrongPoll({ first, other, key }: Breach): Expectation | undefined {
  for (const poll of [first, other].filter(({ f }) => f === "poll")) {
    const pairs = pairsOf(poll, key);
    const from = Object(poll.value)[`${key}`];
    if (pairs[0] && pairs[0][0] < from) {
      return {
        headline: `a poll asked for offset ${from}, but got offset ${
          pairs[0][0]
        }`,
        expected: `offset ${from} or more`,
        rule: "a poll starts at the requested offset",
        found: [[poll, brief(pairs[0])]],
        proof: [pairs[0][0]],
      };
    }
    const at = pairs.findIndex(([offset], i) =>
      i > 0 && offset <= pairs[i - 1]![0]
    );
    const [before, after] = [pairs[at - 1], pairs[at]];
    if (!before || !after) continue;
    return {
      headline: `a poll returned offset ${after[0]} after offset ${before[0]}`,
      expected: "rising offsets",
      rule: "a poll returns the messages in the order of their log",
      found: [[poll, `${brief(before)},${brief(after)}`]],
      proof: [before[0], after[0]],
    };
  }
  return undefined;
}

function sharedOffset(
  { first, other, key, values }: Breach,
): Expectation | undefined {
  const earlier = withMessage(other, key, values[1]);
  for (const pair of withMessage(first, key, values[0])) {
    const rival = earlier.find(([offset]) => offset === pair[0]);
    if (rival === undefined) continue;
    const offset = `offset ${pair[0]}`;
    const name = `key ${brief(key)}`;
    const words = first.f === "send" && other.f === "send"
      ? {
        headline: `messages ${brief(rival[1])} and ${
          brief(pair[1])
        } of ${name} both got ${offset}`,
        expected: "different offsets",
        rule: "each offset of a log has one message",
      }
      : {
        headline: `two replies disagree on the message at ${offset} of ${name}`,
        expected: "one message",
        rule:
          "a poll returns pairs of offset and message, as send_ok gave them",
      };
    return {
      ...words,
      found: [[other, partOf(other, rival)], [first, partOf(first, pair)]],
    };
  }
  return undefined;
}

function twoOffsets(
  { first, other, key, values: [message] }: Breach,
): Expectation | undefined {
  const own = withMessage(first, key, message);
  const [earlier] = own.length > 1 ? own : withMessage(other, key, message);
  const later = own.at(-1);
  if (!earlier || !later) return undefined;
  return {
    headline: `message ${brief(message)} of key ${
      brief(key)
    } is at two offsets`,
    expected: "one offset",
    rule: "a message keeps the offset that its send_ok gave it",
    found: own.length > 1
      ? [[first, `${brief(earlier)} and ${brief(later)}`]]
      : [[other, partOf(other, earlier)], [first, partOf(first, later)]],
  };
}

function lowerOffset({ first, other, key }: Breach): Expectation {
  return {
    headline: `a send to key ${
      brief(key)
    } got offset ${first.result} after offset ${other.result}`,
    expected: "rising offsets",
    rule: "a send appends to its log",
    found: [other, first].map((one) => [one, `offset ${one.result}`]),
  };
}

function missingMessage(
  { check, first, other, key, values: [message] }: Breach,
): Expectation | undefined {
  const [poll, source] = first.f === "send" ? [other, first] : [first, other];
  const [pair] = withMessage(source, key, message);
  if (poll.f !== "poll" || !pair) return undefined;
  const pairs = pairsOf(poll, key);
  const isDue = Object(poll.value)[`${key}`] <= pair[0] &&
    !pairs.some(([offset]) => offset === pair[0]);
  if (!isDue) return undefined;
  const before = pairs.findLast(([offset]) => offset < pair[0]);
  const after = pairs.find(([offset]) => offset > pair[0]);
  const next = after ? brief(after) : "nothing";
  const start = check === "unseen" ? "no poll returned" : "a poll left out";
  return {
    headline: `${start} message ${brief(message)} of key ${brief(key)}`,
    expected: brief(pair),
    rule: `${source.f}_ok gave that message the offset ${
      pair[0]
    }, in operation ${source.index}`,
    found: [[poll, before ? `${next} after ${brief(before)}` : next]],
    proof: [before, after].flatMap((one) => one?.[0] ?? []),
  };
}
