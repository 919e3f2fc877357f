/**
 * Says what a check of transactions over registers or lists expected, and which
 * part of a reply contradicts that.
 */
import { briefDifference, briefValue } from "../story/brief_body.ts";
import {
  type Breach,
  brief,
  type Expectation,
  type Expectations,
} from "./expectation.ts";

/** The rule for each kind of finding. */
export const TRANSACTIONS: Expectations = {
  "wrong-value"(breach) {
    const { key, values } = breach;
    const rule = "a transaction sees its own earlier writes and reads";
    const expectation = expectOtherValue(breach, rule);
    // A second value, if present, is the value that the transaction should have
    // read.
    if (values.length > 1) expectation.expected = brief(values[1]);
    const headline = `a transaction contradicted itself on key ${brief(key)}`;
    return { ...expectation, headline };
  },
  "unsent-value": (breach) =>
    expectOtherValue(breach, "a read returns only what was written before"),
  "stale-read": (breach) =>
    expectOtherValue(
      breach,
      `the node already had the later value ${brief(breach.values[1])}`,
    ),
  "dirty-read"(breach) {
    const { index, status } = breach.other;
    const key = brief(breach.key);
    const fate = status === "fail"
      ? "failed"
      : "changed the key again before its end";
    return {
      ...expectOtherValue(breach, `operation ${index} wrote that, but ${fate}`),
      headline: `a transaction read an uncommitted value of key ${key}`,
    };
  },
  "missing-values": ({ first, values: [value] }) => ({
    expected: `a list with ${brief(value)}`,
    rule: "a transaction sees its own appends",
    found: [[first, `a list without ${brief(value)}`]],
  }),
  "duplicate": ({ first, values: [value] }) => ({
    expected: `${brief(value)} once`,
    rule: "each append happens once",
    found: [[first, `${brief(value)} more than once`]],
  }),
  "disagreement"({ first, other, key, values }) {
    const format = (value: unknown) =>
      briefValue(value, { values: [], key }, values);
    return {
      headline: `two reads of key ${brief(key)} contradict each other`,
      expected: "one order of writes",
      rule: "all nodes apply the writes to a key in the same order",
      found: [[other, format(values[1])], [first, format(values[0])]],
    };
  },
  "lost-update": ({ first, other, values: [value] }) => ({
    expected: "different reads",
    rule: "of two updates of a key, the later one sees the earlier one",
    found: [other, first].map((txn) => [txn, brief(value)]),
  }),
  "malformed-result": ({ first }) => ({
    headline: "the reply to a transaction doesn't match its request",
    expected: briefDifference(first.value, [first.result]),
    rule: "only the values of reads may change",
    found: [[first, briefDifference(first.result, [first.value])]],
  }),
};

function expectOtherValue(
  { first, values: [value] }: Breach,
  rule: string,
): Expectation {
  return {
    expected: `not ${brief(value)}`,
    rule,
    found: [[first, brief(value)]],
  };
}
