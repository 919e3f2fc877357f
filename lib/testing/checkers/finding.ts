/** Turns the problems that a checker found into findings. */
import { canonical } from "../../util/canonical.ts";
import { bigintOf } from "../../util/exact_json.ts";
import { groupBy } from "../../util/group_by.ts";
import type { Facts, FindingKind } from "./facts.ts";
import type { Finding, HistoryEntry } from "./history.ts";

/** The maximum number of problems that a check lists. */
export const MAX_LISTED = 5;

/** A finding without its check and outcome. */
export interface Problem extends Facts {
  text: string;
}

/** Creates a problem of some operations and their nodes. The first operation shows it. */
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

/** Returns the successful operations whose results have the right shape, and a problem for each of the others. */
export function byShape(
  history: readonly HistoryEntry[],
  hasShape: (entry: HistoryEntry) => boolean,
  nameOf: (entry: HistoryEntry) => string,
): { ok: HistoryEntry[]; malformed: Problem[] } {
  const groups = groupBy(
    history.filter((one) => one.status === "ok"),
    hasShape,
  );
  const malformed = (groups.get(false) ?? []).map((entry) => {
    const { result } = entry;
    const text = `${nameOf(entry)} was answered by ${canonical(result)}`;
    return problem("malformed-result", [entry], text, { values: [result] });
  });
  return { ok: groups.get(true) ?? [], malformed };
}

/** Returns a finding for each of the first problems, or one with the text `passed` if there are none. */
export function finding(
  check: string,
  problems: readonly Problem[],
  passed: string,
): Finding[] {
  if (problems.length === 0) return [{ check, outcome: "pass", text: passed }];
  const listed = problems.slice(0, MAX_LISTED);
  const unlisted = problems.length - listed.length;
  const rest = unlisted > 0 ? [{ text: `and ${unlisted} more`, unlisted }] : [];
  return [...listed, ...rest].map((one) => ({
    check,
    outcome: "fail",
    ...one,
  }));
}

/** Returns the finding of a check that could neither pass nor fail. */
export function undecided(
  check: string,
  text: string,
  kind: FindingKind = "unchecked",
): Finding {
  return { check, outcome: "unknown", text, kind };
}

/** Returns the values of canonical texts. Checkers compare those, but findings contain values. */
export function valuesOf(...texts: readonly string[]): unknown[] {
  return texts.map(valueOf);
}

/** Returns the value of one canonical text. */
export function valueOf(text: string): unknown {
  const number = Number(text);
  return bigintOf(text) ??
    (String(number) === text ? number : JSON.parse(text));
}
