/**
 * Says what a valid test has shown, and what it hasn't. A gap is a reason why a
 * valid test proves little, such as that no request was sent.
 */
import type { Limits } from "../../../testing/maelstrom/challenges.ts";
import type { Gap } from "../../../testing/maelstrom/gaps.ts";
import { joinWithAnd } from "../../../util/join_with_and.ts";
import type { TestResult } from "../../runner/result.ts";
import type { Summary } from "../analysis/summary.ts";

/** The kinds of gaps whose words never vary. */
type SimpleGapKind = Exclude<Gap["kind"], "no-final-read">;

const GAP_TEXTS: Readonly<Record<SimpleGapKind, string>> = {
  "no-request": "no request was sent",
  "no-write": "no acknowledged request changed anything",
  "no-read": "no request read what another one had written",
  "one-id": "there is only one id",
  "no-rules": "Elle has no rules for this consistency model",
};

/** The name of each figure. */
export const FIGURE_NAMES: Readonly<Record<keyof Limits, string>> = {
  messagesPerOperation: "messages per operation",
  medianLatencyMs: "median stable latency",
  maximumLatencyMs: "maximum stable latency",
};

/** Describes a gap in a few words. */
export function gapText(gap: Gap): string {
  if (gap.kind !== "no-final-read") return GAP_TEXTS[gap.kind];
  const { type, nodes, of: nodeCount, isSilent } = gap;
  if (nodes.length < nodeCount) {
    const verb = isSilent ? "answered no" : "had no successful";
    return `${nodes.length} of ${nodeCount} nodes ${verb} final ${type}`;
  }
  return isSilent
    ? `no node answered its final ${type}`
    : `no final ${type} succeeded`;
}

/**
 * Returns the text of a valid test's headline.
 *
 * @param claim The workload's summary. It holds only for the nodes whose final requests succeeded.
 */
export function shownText(gap: Gap | undefined, claim: string): string {
  if (gap === undefined) return claim;
  if (gap.kind !== "no-final-read") {
    return `${gapText(gap)}, so this run proves little`;
  }
  const rest = gap.nodes.length < gap.of
    ? `. ${claim.charAt(0).toUpperCase()}${claim.slice(1)}`
    : "";
  return `${gapText(gap)}, which Maelstrom's checks miss${rest}`;
}

/** Names the cases that a passed run was too short for, if there are any. */
export function missedCases({ findings }: TestResult): string[] {
  const cases = findings
    .filter(({ outcome, kind }) => outcome === "pass" && kind === "unchecked")
    .map(({ text }) => text);
  return cases.length > 0
    ? [`${joinWithAnd(cases)}, as this run had too few requests`]
    : [];
}

/** Says why a valid run has not passed. */
export function shortfallText(summary: Summary): string {
  const { undecided, limits } = summary;
  if (undecided) return "the run is valid, but the limits can't be judged";
  const misses = limits.filter(({ met, doubtful }) => !met && !doubtful)
    .map(({ figure }) => FIGURE_NAMES[figure]);
  return misses.length > 0
    ? `the run is valid, but misses the limit on ${joinWithAnd(misses)}`
    : `the run is valid, but ${strictText(summary)}`;
}

/** Says why `--strict` fails a run that is valid. */
export function strictText({ challenge }: Pick<Summary, "challenge">): string {
  if (challenge?.weakened === undefined) return "--strict allows no such hints";
  const flags = joinWithAnd(challenge.weakened.map((name) => `--${name}`));
  return `--strict allows no change of ${flags} that can make the challenge easier`;
}
