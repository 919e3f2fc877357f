/**
 * Writes the opening of a verdict: the lines that Gyre prints at once, before
 * it looks for source lines. For a failure that is the headline. For a valid
 * test it is the whole verdict.
 */
import { CHALLENGES } from "../../../testing/maelstrom/challenges.ts";
import type { Ending } from "../../diagnosis/analysis/ending.ts";
import type { Figures } from "../../diagnosis/analysis/figures.ts";
import type { Diagnosed } from "../../diagnosis/diagnose.ts";
import { withWarning } from "../../diagnosis/words/ending_words.ts";
import { strictText } from "../../diagnosis/words/gap_words.ts";
import {
  atVerbosity,
  type Statement,
  statementLines,
} from "../../diagnosis/words/note.ts";
import {
  challengeLines,
  describeCost,
  inflatedNotes,
  lateLines,
  shortfallNotes,
} from "../../diagnosis/words/remarks.ts";
import { limitLines } from "../text/limits_table.ts";
import {
  analysisGapLines,
  figureLines,
  serviceLines,
} from "../text/traffic_lines.ts";

const PARTIAL_LATENCIES =
  "These stable latencies count only successful reads. They don't show that all nodes got the messages.";

/** Returns the opening lines of a run's verdict. */
export function listOpeningLines(run: Diagnosed): Statement[] {
  const { headline: { line }, opening, isSearch } = run.diagnosis.story;
  if (isSearch || run.verdict !== "valid") return [`${line}.`, ...opening];
  const lines = run.passed ? describePass(run) : describeValidFailure(run);
  return [...lines, ...challengeLines(run)];
}

/**
 * Turns the statements of an opening into lines. The first line is the verdict,
 * with the ending's warning.
 *
 * @param sameErrorAs The row of a table that already has the node's error.
 */
export function layOutOpening(
  statements: readonly Statement[],
  ending: Ending,
  isVerbose: boolean,
  sameErrorAs?: string,
): string[] {
  const shown = atVerbosity(statements, isVerbose);
  const [verdict, ...rest] = statementLines(shown, sameErrorAs);
  return verdict === undefined ? [] : [withWarning(verdict, ending), ...rest];
}

function describePass(run: Diagnosed): Statement[] {
  const { headline: { line }, opening } = run.diagnosis.story;
  return [
    `${line}. ${describeCost(run)}`,
    ...figureTable(run),
    ...lateLines(run),
    ...shortfallNotes(run),
    ...inflatedLines(run),
    ...opening,
  ];
}

/**
 * Describes a run that is valid, but doesn't pass. The reason comes first: the
 * table with a limit that is not met, or else the hints.
 */
function describeValidFailure(run: Diagnosed): Statement[] {
  const { headline: { line }, opening: hints } = run.diagnosis.story;
  const table = [...figureTable(run), ...lateLines(run)];
  const closing = [...inflatedLines(run), describeCost(run)];
  if (run.limits.every(({ met }) => met)) {
    const end = run.challenge?.weakened ? "." : ":"; // the hints follow a colon
    const intro = `${line}, but ${strictText(run)}${end}`;
    return [intro, ...hints, ...table, ...closing];
  }
  const intro = run.undecided
    ? `${line}, but the limits can't be judged:`
    : `${line}, but:`;
  return [intro, ...table, ...hints, ...closing];
}

/**
 * Explains a limit that was ignored because the test's options inflate its
 * figure. The types of messages are still listed, as they may show what to
 * improve.
 */
function inflatedLines({ inflated, traffic }: Diagnosed): Statement[] {
  if (inflated === undefined) return [];
  const types = traffic ? figureLines(inflated.figure, traffic) : [];
  return [...inflatedNotes(inflated), ...types.map((line) => `    ${line}`)];
}

/**
 * Returns the figures that matter for a run's challenge: those with limits, or
 * else its requests to services, or else its latencies.
 */
function figureTable(run: Diagnosed): string[] {
  const { limits, figures, gap, traffic, challenge } = run;
  const { last: lastRun } = run.diagnosis.story;
  const hasPartialLatencies = Boolean(gap);
  if (limits.length > 0) {
    const table = limitLines(limits, traffic, lastRun?.limits ?? []);
    return hasPartialLatencies ? [...table, PARTIAL_LATENCIES] : table;
  }
  const official = challenge ? CHALLENGES.get(challenge.id) : undefined;
  if (traffic && official?.showsServiceRequestCount) {
    return [
      ...serviceLines(traffic, lastRun?.traffic),
      ...analysisGapLines(traffic),
    ];
  }
  return hasPartialLatencies ? [] : latencyLines(figures);
}

/** Describes the time until all nodes knew a value. */
function latencyLines({ stableLatenciesMs }: Figures): string[] {
  if (stableLatenciesMs === undefined) return [];
  // The keys are quantiles.
  const { 0.5: median, 1: maximum } = stableLatenciesMs;
  return [
    `All nodes had a message ${median} ms (median), ${maximum} ms (maximum) after a client knew that it was stored.`,
  ];
}
