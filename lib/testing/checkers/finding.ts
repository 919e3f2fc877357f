/** Turns the problems that a checker found into findings. */
import { canonical } from "../../util/canonical.ts";
import { parseUnsafeInteger } from "../../util/exact_json.ts";
import { parseJson } from "../../util/json.ts";
import type { Facts, FindingKind } from "./facts.ts";
import type { Finding, HistoryEntry } from "./history.ts";

/** The maximum number of problems that a check lists. */
export const MAX_LISTED = 5;

/** A finding without its check and outcome. */
export interface Problem extends Facts {
  text: string;
}

/**
 * Creates a problem that refers to some operations and their nodes.
 *
 * @param entries The operation with the wrong result, followed by the operations that
 *   it contradicts.
 * @param facts Further facts, which override those derived from `entries`.
 */
export function problem(
  kind: FindingKind,
  entries: readonly HistoryEntry[],
  text: string,
  facts?: Facts,
): Problem {
  return {
    text,
    kind,
    nodes: [...new Set(entries.map(({ node }) => node))],
    operations: [...new Set(entries.map(({ index }) => index))],
    ...facts,
  };
}

/** Creates a {@linkcode problem} that concerns some values of one key. */
export function keyProblem(
  kind: FindingKind,
  entries: readonly HistoryEntry[],
  text: string,
  key: unknown,
  values: readonly unknown[],
): Problem {
  return problem(kind, entries, text, { keys: [key], values });
}

/**
 * Validates the results of the successful operations. Returns the well-formed
 * operations as `ok`, and a problem for each malformed result.
 */
export function splitByShape<Valid extends HistoryEntry>(
  history: readonly HistoryEntry[],
  isWellFormed: (entry: HistoryEntry) => entry is Valid,
  describeOperation: (entry: HistoryEntry) => string,
): { ok: Valid[]; malformed: Problem[] } {
  const ok: Valid[] = [];
  const malformed: Problem[] = [];
  for (const entry of history) {
    if (entry.status !== "ok") continue;
    if (isWellFormed(entry)) {
      ok.push(entry);
    } else {
      const result = canonical(entry.result);
      const text = `${describeOperation(entry)} was answered by ${result}`;
      const values = [entry.result];
      malformed.push(problem("malformed-result", [entry], text, { values }));
    }
  }
  return { ok, malformed };
}

/** Returns the failures of a check, or a pass with `passText` if it found no problem. */
export function toFindings(
  check: string,
  problems: readonly Problem[],
  passText: string,
): Finding[] {
  if (problems.length > 0) return toFailures(check, problems);
  return [{ check, outcome: "pass", text: passText }];
}

/**
 * Returns a failure for each of the first {@linkcode MAX_LISTED} problems. Any
 * further problems are summarized in a last failure, "and N more".
 */
export function toFailures(
  check: string,
  problems: readonly Problem[],
): Finding[] {
  const outcome = "fail";
  const failures = problems.slice(0, MAX_LISTED)
    .map((listed): Finding => ({ check, outcome, ...listed }));
  const unlisted = problems.length - failures.length;
  if (unlisted > 0) {
    failures.push({ check, outcome, text: `and ${unlisted} more`, unlisted });
  }
  return failures;
}

/** Returns the finding of a check that could neither pass nor fail. */
export function undecided(
  check: string,
  text: string,
  kind: FindingKind = "unchecked",
): Finding {
  return { check, outcome: "unknown", text, kind };
}

/**
 * Parses the output of {@linkcode canonical}. Checkers compare values as canonical
 * JSON text, but findings must contain the original values.
 */
export function parseCanonical(text: string): unknown {
  const bigint = parseUnsafeInteger(text);
  if (bigint !== undefined) return bigint;
  // `JSON.parse` would reject "Infinity" and "NaN", so try `Number` first.
  const number = Number(text);
  return String(number) === text ? number : parseJson(text);
}
