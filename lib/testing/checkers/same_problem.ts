/** Decides whether two runs have the same problem. All shrinkers use this rule. */
import type { Facts } from "./facts.ts";

/** A finding of a checker, a violation in a simulation, or a line that Gyre has rejected. */
type Problem = Omit<Facts, "kind"> & {
  check?: string;
  kind?: string | undefined;
};

/** The facts that say what is wrong. The others say where and when, which shrinking changes. */
export type ProblemIdentity = Record<
  "check" | "kind" | "mistake" | "proof" | "type" | "defect",
  string | undefined
>;

/** Returns the identity of a problem, if there is a problem. */
export function identifyProblem(
  problem: Problem | undefined,
): ProblemIdentity | undefined {
  if (problem === undefined) return undefined;
  const { check, kind, mistake, proof, type } = problem;
  return { check, kind, mistake, proof, type, defect: identifyDefect(problem) };
}

/**
 * Whether a problem has each fact of the original, if there is an original. It may
 * have further facts, because a small run often proves more than a large one.
 */
export function isSameProblem(
  original: ProblemIdentity | undefined,
  other: ProblemIdentity | undefined,
): boolean {
  const facts: Partial<Record<string, string>> = other ?? {};
  return Object.entries(original ?? {}).every(([name, fact]) =>
    fact === undefined || fact === facts[name]
  );
}

/**
 * Returns the facts that tell malformed replies apart, or "" for another problem. Two
 * replies show the same bug if they lack the same fields, and their other values have
 * the same types.
 */
function identifyDefect({ kind, type, keys, values = [] }: Problem): string {
  if (kind !== "malformed-reply") return "";
  const valueTypes = values.map((value) =>
    value === null ? null : typeof value
  );
  return JSON.stringify([type, keys, valueTypes]);
}
