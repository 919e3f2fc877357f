/** Says what a client expected of a reply that a few other operations prove wrong. */
import type { ProofKind } from "../../../testing/checkers/facts.ts";
import type { HistoryEntry } from "../../../testing/checkers/history.ts";
import { valueAfter } from "../../../testing/checkers/linearizability/register_model.ts";
import {
  describeListWithout,
  describeProof,
} from "../../../testing/checkers/proof_words.ts";
import {
  formatPreciseSeconds,
  joinPhrases,
} from "../../../testing/causes/phrases.ts";
import { canonical } from "../../../util/canonical.ts";
import { type Breach, brief, type Expectation } from "./expectation.ts";

type Rule = (breach: Breach, history: readonly HistoryEntry[]) => Expectation;

/** The rule for each kind of proof. */
const RULES: Readonly<Record<ProofKind, Rule>> = {
  "lost-value": expectLatestValue,
  "stale-value": expectLatestValue,
  "revived-value": expectLatestValue,
  "refused-cas": ({ first, other }) => ({
    expected: "cas_ok",
    rule: `the key has had that value since operation ${other.index}`,
    found: [[first, `error ${first.code}`]],
  }),
  "refused-write": ({ first, other, values: [value] }) => ({
    expected: `not ${brief(value)}`,
    rule: `a definite error means that operation ${other.index} had no effect`,
    found: [[first, describeFound(first, value)]],
  }),
  "unwritten-value": ({ first, values: [value] }) => ({
    expected: `not ${brief(value)}`,
    rule: "a key has only the values that clients write to it",
    found: [[first, describeFound(first, value)]],
  }),
  "double-cas": ({ first, other }) => ({
    expected: "one error 22",
    rule: "only one cas can replace a value",
    found: [[other, "cas_ok"], [first, "cas_ok"]],
  }),
  "impossible-error": ({ first }) => ({
    expected: `${first.f}_ok`,
    rule: "error 20 is for a read or a cas, and error 22 only for a cas",
    found: [[first, `error ${first.code}`]],
  }),
  "lost-append": ({ first, other, key, values: [value] }) => ({
    expected: `a list with ${brief(value)}`,
    rule: describeWitness(other),
    found: [[first, describeListWithout(first, { key, value })]],
  }),
};

/** Returns the expectation of a proof. Its headline has the times of the timeline. */
export function expectFromProof(
  proof: ProofKind,
  breach: Breach,
  history: readonly HistoryEntry[],
): Expectation {
  const { first, others, key, values: [value] } = breach;
  const sentence = describeProof({
    proof,
    operations: [first, ...others],
    key,
    value,
  });
  const headline = joinPhrases(sentence, formatPreciseSeconds);
  return { ...RULES[proof](breach, history), headline };
}

function expectLatestValue(
  { first, other, key, values: [value] }: Breach,
  history: readonly HistoryEntry[],
): Expectation {
  const latest = valueAfter(other);
  const mayHaveReplaced = (entry: HistoryEntry) =>
    entry.f !== "read" && entry.status !== "fail" && entry !== first &&
    entry.invokedAt <= first.completedAt &&
    entry.completedAt >= other.invokedAt &&
    canonical(entry.key) === canonical(key) &&
    canonical(valueAfter(entry)) !== canonical(latest);
  const alternative = history.some(mayHaveReplaced) ? " or newer" : "";
  return {
    expected: brief(latest) + alternative,
    rule: describeWitness(other),
    found: [[first, describeFound(first, value)]],
  };
}

function describeWitness({ node, index }: HistoryEntry): string {
  return `${node} had confirmed that in operation ${index}`;
}

/** Describes the value that a read has returned, or that a `cas` has relied on. */
function describeFound({ f, code }: HistoryEntry, value: unknown): string {
  if (code !== undefined) return `nothing (error ${code})`;
  return f === "cas" ? `cas_ok from ${brief(value)}` : brief(value);
}
