/**
 * Says what a check expected, and which part of a reply contradicts that, for
 * the workloads that have a single check. Each table has a rule for each kind
 * of finding.
 */
import type { HistoryEntry } from "../../../testing/checkers/history.ts";
import { describeRegisterOperation } from "../../../testing/causes/phrases.ts";
import { canonical } from "../../../util/canonical.ts";
import { plural } from "../../../util/plural.ts";
import { briefDifference } from "../story/brief_body.ts";
import {
  type Breach,
  brief,
  type Expectation,
  type Expectations,
} from "./expectation.ts";

/** The rules for the workload "echo". */
export const ECHO: Expectations = {
  "wrong-value": ({ first }) => ({
    expected: brief(first.value),
    rule: "a reply repeats the text of its request",
    found: [[first, briefDifference(first.result, [first.value])]],
  }),
};

/** The rules for the workload "unique-ids". */
export const IDS: Expectations = {
  "duplicate": ({ first, other }) => ({
    expected: "different ids",
    rule: "each id is unique among all nodes",
    found: [other, first].map((entry) => [entry, brief(entry.result)]),
  }),
};

/** The rules for sets, such as the messages of a broadcast. */
export const SET: Expectations = {
  "missing-values": (breach) =>
    expectValue(breach, "every message must reach every node"),
  "stale-read": (breach) =>
    expectValue(breach, "a node keeps what it has acknowledged or returned"),
  "disagreement": (breach) =>
    expectValue(breach, "in the end, all nodes have the same messages"),
  "unsent-value": ({ first, values: [value] }) => ({
    expected: `a list without ${brief(value)}`,
    rule: "a read returns only what clients have added",
    found: [[first, `a list with ${brief(value)}`]],
  }),
  "duplicate"({ first, values: [value] }) {
    const text = canonical(value);
    const copies = [first.result].flat().filter((item) =>
      canonical(item) === text
    );
    return {
      expected: `${brief(value)} once`,
      rule: "a read returns each message once",
      found: [[first, `${copies.length} copies of ${brief(value)}`]],
    };
  },
};

/** The rules for counters. */
export const COUNTER: Expectations = {
  "wrong-sum"({ first, values: [result, least, most] }) {
    // Additions with an unknown outcome allow only some of the sums in the range.
    const isInGap = Number(least) < Number(result) &&
      Number(result) < Number(most);
    return {
      expected: isInGap ? "another sum" : formatRange(least, most),
      rule: "a read returns the sum of the additions at all nodes",
      found: [[first, brief(result)]],
    };
  },
  "stale-read": ({ first, values: [result, before] }) => ({
    expected: `${before} or more`,
    rule: "the counter only grows",
    found: [[first, brief(result)]],
  }),
  "disagreement": ({ first, other }) => ({
    expected: "the same sum",
    rule: "in the end, all nodes agree",
    found: [other, first].map((read) => [read, brief(read.result)]),
  }),
};

/** The rules for the number of callbacks that a node keeps for its RPCs. */
export const CALLBACKS: Expectations = {
  "wrong-value": expectCount,
  "kept-callback": expectCount,
};

/** The rules for linearizable registers. */
export const REGISTER: Expectations = {
  "not-linearizable": ({ first, others }) => ({
    expected: "one order",
    rule: "each operation takes effect at one moment, for all nodes",
    found: [...others.filter(reportsValue).reverse(), first]
      .map((entry) => [entry, describeOutcome(entry)]),
  }),
};

function reportsValue({ f, status }: HistoryEntry): boolean {
  return f !== "write" && status !== "info";
}

function describeOutcome(entry: HistoryEntry): string {
  const { code } = entry;
  return code === undefined
    ? describeRegisterOperation(entry)
    : `error ${code}`;
}

function expectValue(
  { first, values: [value] }: Breach,
  rule: string,
): Expectation {
  const { length } = [first.result ?? []].flat();
  const found = length === 0 ? "[]" : plural(length, "other value");
  return {
    expected: `a list with ${brief(value)}`,
    rule,
    found: [[first, found]],
  };
}

function expectCount(
  { first, values: [count, least, most] }: Breach,
): Expectation | undefined {
  if (count === undefined) return undefined;
  return {
    expected: formatRange(least, most),
    rule: "a callback is pending until its reply or its timeout",
    found: [[first, brief(count)]],
  };
}

function formatRange(least: unknown, most: unknown): string {
  return least === most ? `${least}` : `${least} to ${most}`;
}
