/**
 * Writes the opening of a verdict: the lines that Gyre prints at once, before
 * it looks for source lines. For a failure that is the headline. For a valid
 * test it is the whole verdict.
 */
import { CHALLENGES } from "../../../testing/maelstrom/challenges.ts";
import type { Figures } from "../../diagnosis/analysis/figures.ts";
import type { Diagnosed } from "../../diagnosis/diagnose.ts";
import type { Statement } from "../../diagnosis/words/note.ts";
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
  "These latencies count only successful reads. They don't show that all nodes got the messages.";

/** Returns the opening lines of a run's verdict. */
export function listOpeningLines(run: Diagnosed): Statement[] {
  const { headline: { line }, opening, isSearch } = run.diagnosis.story;
  if (isSearch || run.verdict !== "valid") return [`${line}.`, ...opening];
  const lines = run.passed ? passLines(run) : shortfallLines(run);
  return [...lines, ...challengeLines(run)];
}

function passLines(run: Diagnosed): Statement[] {
  const { headline: { line }, opening } = run.diagnosis.story;
  return [
    `${line}. ${describeCost(run)}`,
    ...figureTable(run),
    ...lateLines(run),
    ...shortfallNotes(run, { isSearch: false }),
    ...inflatedLines(run),
    ...opening,
  ];
}

/** Describes a run that is valid, but doesn't pass. The reason comes first: a limit, or else a hint. */
function shortfallLines(run: Diagnosed): Statement[] {
  const { headline: { line }, opening } = run.diagnosis.story;
  const table = [...figureTable(run), ...lateLines(run)];
  const but = run.undecided ? "but the limits can't be judged" : "but";
  const reasons = run.limits.every(({ met }) => met)
    ? [`${line}, but --strict allows no such hints:`, ...opening, ...table]
    : [`${line}, ${but}:`, ...table, ...opening];
  return [...reasons, ...inflatedLines(run), describeCost(run)];
}

/**
 * Explains a limit that was ignored because the test's options inflate its
 * figure. The types of messages are still listed, as they may show what to
 * improve.
 */
function inflatedLines({ inflated, traffic }: Diagnosed): Statement[] {
  if (inflated === undefined) return [];
  const kinds = traffic ? figureLines(inflated.figure, traffic) : [];
  return [...inflatedNotes(inflated), ...kinds.map((line) => `    ${line}`)];
}

function figureTable(run: Diagnosed): string[] {
  const { limits, figures, gap, traffic, challenge } = run;
  const { last } = run.diagnosis.story;
  if (limits.length > 0) {
    const table = limitLines(limits, traffic, last?.limits ?? []);
    return gap ? [...table, PARTIAL_LATENCIES] : table;
  }
  const official = challenge ? CHALLENGES.get(challenge.id) : undefined;
  if (traffic && official?.showsServiceRequestCount) {
    return [
      ...serviceLines(traffic, last?.traffic),
      ...analysisGapLines(traffic),
    ];
  }
  return gap ? [] : latencyLines(figures);
}

/** Describes the time until all nodes knew a value. */
function latencyLines({ stableLatenciesMs }: Figures): string[] {
  if (stableLatenciesMs === undefined) return [];
  const { 0.5: median, 1: maximum } = stableLatenciesMs;
  return [
    `All nodes had a message ${median} ms (median), ${maximum} ms (maximum) after a client knew that it was stored.`,
  ];
}
