/**
 * Assembles the {@linkcode Story} of a run, which is everything that the
 * terminal and the report show about it. A repeat is a second run of a failed
 * test, in which Gyre looks for source lines. A search is a use of `gyre sim`.
 */
import { ALL_RULES } from "../../../testing/causes/rules/programs.ts";
import type { Place } from "../../languages/shared/place.ts";
import type { TestOptions } from "../../runner/options.ts";
import { isFailingGrade } from "../analysis/ending.ts";
import type { Margin, Senders, SourceLines } from "../analysis/source_lines.ts";
import type { Summary } from "../analysis/summary.ts";
import type { EndedRun, Examination } from "../examine.ts";
import { isReplicatedConflict } from "../replication.ts";
import { isWorthTracing } from "../selection.ts";
import { rejectionNotes, withPlaceOfEnd } from "../stacks/crash.ts";
import { repeatErrorNotes } from "../stacks/errors.ts";
import type { StackedRun } from "../stacks/rule.ts";
import { STACK_RULES } from "../stacks/rules.ts";
import { capitalized, createHeadline } from "../words/headline.ts";
import {
  createNotes,
  type Note,
  onlyIn,
  type Statement,
} from "../words/note.ts";
import {
  challengeLines,
  describeCost,
  inflatedNotes,
  lateLines,
  requestCount,
  shortfallNotes,
  sizeText,
} from "../words/remarks.ts";
import { selectEvents } from "./events.ts";
import type { Arrow, RunProgram, Story } from "./story.ts";
import { listUnchecked, uncheckedNotes } from "./unchecked.ts";
import { wholeRunLines } from "./whole_run.ts";

/** The source lines that a repeat has found. */
export interface FoundLines {
  lines: SourceLines;
  senders?: Senders;
  /** The line counts. They are missing unless they fit the run that the story describes. */
  margin?: Margin | undefined;
  /**
   * The repeat, if its messages differ from those of the failed run. The lines
   * and senders then belong to the repeat.
   */
  other?: Examination;
}

/**
 * Returns the story of the `first` run. If the repeat has other messages, the
 * problems and the events are the repeat's, so that they fit the source lines.
 */
export function createStory(
  ended: EndedRun,
  first: Examination,
  repeat: FoundLines | undefined,
): Story {
  const { options, search, last } = ended;
  const { summary, result: { history, causedFaults } } = first;

  const differingRepeat = repeat?.other;
  const run = differingRepeat ?? first;
  const stacked: StackedRun = {
    ...run,
    lines: repeat?.lines,
    awaitsLines: options.named !== undefined && first.needsLines,
    lacksSuspect: isReplicatedConflict(run) && !run.marks.some(isWorthTracing),
    first: first.result,
  };
  const logs = differingRepeat ? [] : ended.logs.lines; // a repeat keeps no logs
  const result = withPlaceOfEnd(run.result, repeat?.lines);
  const events = selectEvents({ ...run, result }, repeat?.senders, logs);
  const { places, caveats } = applyStackRules(stacked, events.arrows);
  const functions = repeat?.lines.functions ?? [];
  const isValid = summary.verdict === "valid";
  // A failed recovery may have no other requests than its probes, so they count.
  const omitsProbes = search && first.problem.kind !== "no-recovery";
  const requests = omitsProbes
    ? requestCount(history)
    : summary.figures.operations;
  return {
    isSearch: search !== undefined,
    headline: createHeadline(first, ended),
    opening: listOpening(first, ended),
    // A search has a title only if it has a timeline to show.
    isComplete: search ? search.title === undefined : isValid,
    run: differingRepeat ? "repeat" : "first",
    aboutRepeat: describeRepeat(first, repeat, options),
    problems: run.problems,
    notes: [
      ...run.notes,
      ...repeatErrorNotes(stacked),
      ...rejectionNotes(stacked),
    ],
    size: sizeText(options.nodeIds.length, requests, causedFaults.length),
    title: search?.title,
    ...events,
    drawnOperations: listDrawnOperations(run),
    places,
    caveats,
    functions,
    margin: repeat?.margin &&
      forFilesOf([...places, ...functions], repeat.margin),
    hasLookedForLines: repeat !== undefined,
    remarks: listRemarks(summary, ended),
    extras: listExtras(first, ended),
    unchecked: isValid ? listUnchecked(ended) : [],
    last: last ? { limits: last.limits, traffic: last.traffic } : undefined,
    program: describeProgram(ended),
  };
}

/** Returns the source lines that a run's stacks point to, and the caveats about all lines that the story shows. */
function applyStackRules(
  run: StackedRun,
  arrows: readonly Arrow[],
): Pick<Story, "places" | "caveats"> {
  const places = STACK_RULES.flatMap((rule) => rule.places?.(run) ?? []);
  const allPlaces = [...places, ...arrows.flatMap(({ senders }) => senders)];
  const caveats = STACK_RULES.flatMap((rule) =>
    rule.caveats?.(run, allPlaces) ?? []
  );
  return { places, caveats };
}

/** Drops the counts of the files that aren't quoted, so that a stored story stays small. */
function forFilesOf(places: readonly Place[], margin: Margin): Margin {
  const quoted = new Set(places.map(({ file }) => file));
  const files = margin.files.filter(({ file }) => quoted.has(file));
  return { ...margin, files };
}

/** Returns the indices of the problem's operations, if one of its causes asks for a drawing of them. */
function listDrawnOperations({ causes, involved }: Examination): number[] {
  const areDrawn = causes.some(({ kind }) => ALL_RULES[kind].drawsOperations);
  return areDrawn ? involved.map(({ index }) => index) : [];
}

/** Returns the statements that follow the headline of a search, or of a valid test. */
function listOpening(
  { summary, notes }: Examination,
  ended: EndedRun,
): readonly Statement[] {
  if (ended.search) return ended.search.opening ?? [];
  if (summary.verdict !== "valid") return [];
  return summary.passed ? [...notes, ...uncheckedNotes(ended)] : notes;
}

/**
 * Describes the tested program, without its environment variables, which may be
 * secret.
 */
function describeProgram({ options, invocation }: EndedRun): RunProgram {
  const { bin, named, staleBuild } = options;
  return {
    bin,
    named: named ? { bin: named.bin, args: named.args } : undefined,
    staleBuild,
    startedMs: invocation.startedMs,
  };
}

/**
 * Tells the reader that the story describes the repeat, if it does. The
 * repeat's headline follows if it differs from the first run's headline.
 */
function describeRepeat(
  first: Examination,
  repeat: FoundLines | undefined,
  options: TestOptions,
): string[] {
  if (!repeat?.other) return [];
  const { headline } = repeat.other.problems;
  const time = repeat.lines.isRealTime ? "real" : "virtual";
  const start =
    `The code and the timeline are from a second run in ${time} time, which failed in the same way`;
  return headline === first.problems.headline
    ? [`${start}.`]
    : [`${start}:`, `${capitalized(headline, options.nodeIds)}.`];
}

function listRemarks(summary: Summary, { options, search }: EndedRun): Note[] {
  // The terminal has these in its opening, or before the run starts.
  const common = onlyIn("report", [
    ...shortfallNotes(summary),
    ...inflatedNotes(summary.inflated),
    ...programNotes(options),
  ]);
  const unofficial = createNotes("unofficial", ...challengeLines(summary));
  if (!search) {
    const lag = summary.failure
      ? []
      : createNotes("lag", ...lateLines(summary));
    return [...common, ...lag, ...unofficial];
  }
  const remarks = [...common, ...search.remarks ?? []];
  // After a failure, the search's own remarks compare it with the challenge.
  const hasFailed = isFailingGrade(summary.verdict);
  return hasFailed ? remarks : [...remarks, ...onlyIn("report", unofficial)];
}

/** Points out a stale build, and a substitute for the project's runner. */
function programNotes({ staleBuild, substitute }: TestOptions): Note[] {
  const notes: Note[] = [];
  if (staleBuild) {
    const text = `The build is older than its source. ${staleBuild.step}.`;
    notes.push({ kind: "old-build", text });
  }
  if (substitute) {
    const text =
      `Gyre used ${substitute.used} in place of ${substitute.wanted}.`;
    notes.push({ kind: "substitute", text });
  }
  return notes;
}

/** Returns the lines that only `--verbose` prints. */
function listExtras(run: Examination, { search, logs }: EndedRun): string[] {
  const { summary } = run;
  if (search) {
    return search.title ? ["The whole run:", ...wholeRunLines(run, logs)] : [];
  }
  const ranToEnd = !summary.failure;
  return ranToEnd && summary.verdict !== "valid" ? [describeCost(summary)] : [];
}
