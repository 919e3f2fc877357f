/** The rules for transactions over registers and lists. */
import { briefValue } from "../story/brief_body.ts";
import {
  type Breach,
  brief,
  type Expectation,
  type Expectations,
} from "./expectation.ts";

export const TRANSACTIONS: Expectations = {
  "wrong-value": (breach) => ({
    ...wrongRead(breach, "a transaction sees its own earlier writes and reads"),
    ...breach.values.length > 1 && { expected: brief(breach.values[1]) },
    headline: `a transaction contradicted itself on key ${brief(breach.key)}`,
  }),
  "unsent-value": (breach) =>
    wrongRead(breach, "a read returns only what was written before"),
  "stale-read": (breach) =>
    wrongRead(
      breach,
      `the node already had the later value ${brief(breach.values[1])}`,
    ),
  "dirty-read"(breach) {
    const { index, status } = breach.other;
    const fate = status === "fail"
      ? "failed"
      : "changed the key again before its end";
    return {
      ...wrongRead(breach, `operation ${index} wrote that, but ${fate}`),
      headline: `a transaction read an uncommitted value of key ${
        brief(breach.key)
      }`,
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
    const partOf = (value: unknown) =>
      briefValue(value, { values: [], key }, values);
    return {
      headline: `two reads of key ${brief(key)} contradict each other`,
      expected: "one order of writes",
      rule: "all nodes apply the writes to a key in the same order",
      found: [[other, partOf(values[1])], [first, partOf(values[0])]],
    };
  },
  "lost-update": ({ first, other, values: [value] }) => ({
    expected: "different reads",
    rule: "of two updates of a key, the later one sees the earlier one",
    found: [other, first].map((one) => [one, brief(value)]),
  }),
  "malformed-result": ({ first }) => ({
    headline: "the reply to a transaction doesn't match its request",
    expected: briefValue(first.value, { values: [], key: undefined }, [
      first.result,
    ]),
    rule: "only the values of reads may change",
    found: [[
      first,
      briefValue(first.result, { values: [], key: undefined }, [first.value]),
    ]],
  }),
};

function wrongRead(
  { first, values: [value] }: Breach,
  rule: string,
): Expectation {
  return {
    expected: `not ${brief(value)}`,
    rule,
    found: [[first, brief(value)]],
  };
}
