/** Decides whether two runs have the same problem. All shrinkers use this rule. */
import type { Facts } from "./facts.ts";

/** A finding of a checker, a violation in a simulation, or a line that Gyre has rejected. */
type Problem = Omit<Facts, "kind"> & {
  check?: string;
  kind?: string | undefined;
};

/** The facts that say what is wrong. The others say where and when, which shrinking changes. */
const TRAITS = ["check", "kind", "mistake", "proof", "type"] as const;

/**
 * Whether a problem has each trait of the original. It may have further traits,
 * because a small run often proves more than a large one.
 */
export function isSameProblem(
  original: Problem,
  other: Problem | undefined,
): boolean {
  if (other === undefined) return false;
  const keepsTraits = TRAITS.every((trait) =>
    original[trait] === undefined || original[trait] === other[trait]
  );
  return keepsTraits &&
    summarizeMalformedReply(original) === summarizeMalformedReply(other);
}

/**
 * Returns the facts that tell malformed replies apart, or "" for another problem. Two
 * replies show the same bug if they lack the same fields, and their other values have
 * the same types.
 */
export function summarizeMalformedReply(
  { kind, type, keys, values = [] }: Problem,
): string {
  if (kind !== "malformed-reply") return "";
  const valueTypes = values.map((value) =>
    value === null ? null : typeof value
  );
  return JSON.stringify([type, keys, valueTypes]);
}
