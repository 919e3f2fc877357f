/**
 * Examines a finished run: grades it, blames a node, and selects the messages
 * and notes that show its first problem. Source lines are not part of the
 * examination. Gyre finds those later, in a repeat of the run.
 */
import type { HistoryEntry } from "../../testing/checkers/history.ts";
import type { Blame, Conditions, Mark } from "../../testing/causes/pointers.ts";
import type { TestOptions } from "../runner/options.ts";
import type { TestResult } from "../runner/result.ts";
import type { Stacks } from "../runner/threads/stacks.ts";
import {
  listBuildWarnings,
  listReservations,
  type Reservation,
} from "./analysis/reservations.ts";
import { findTellingStacks } from "./analysis/stuck.ts";
import type { Summary } from "./analysis/summary.ts";
import { type Grading, summarizeTest } from "./analysis/summarize.ts";
import { assignBlame } from "./blame.ts";
import { buildCase, type Case, isProven } from "./case.ts";
import { mistakeHints, replicationNotes, riskHints } from "./hints.ts";
import { markFailure, slowestMarks } from "./marks.ts";
import { failureNotes, raftHints } from "./notes.ts";
import { hasLeaders } from "./replication.ts";
import { type BlamedCase, maxOperationsOf } from "./selection.ts";
import { STACK_RULES } from "./stacks/rules.ts";
import type { RunProgram } from "./story/story.ts";
import { findSymptoms, type Symptoms } from "./symptoms.ts";
import { NO_TRAIL } from "./trail/trail.ts";
import type { LogLine } from "./words/log_lines.ts";
import type { Note, Statement } from "./words/note.ts";
import { describeRun, type ProblemWords } from "./words/problem_words.ts";

/**
 * A finished run, in real or virtual time, and the facts about the command that
 * started it.
 */
export interface EndedRun {
  result: TestResult;
  options: TestOptions;
  grading: Grading;
  durationMs: number;
  logs: Logs;
  invocation: Pick<RunProgram, "startedMs"> & { isVerbose?: boolean };
  /** The previous test of the same challenge. */
  last?: Summary | undefined;
  /** The kinds of bugs that virtual time, or a search, could not find. */
  blindSpots?: readonly string[] | undefined;
  search?: SearchWords | undefined;
}

/**
 * The texts that a search over many seeds adds to the verdict of one of its
 * runs.
 */
export interface SearchWords {
  /** The start of the headline, such as "Seed 1 fails". For a pass, it is the whole headline. */
  verdict: string;
  /** The statements directly below the headline. */
  opening?: readonly Statement[];
  /**
   * The heading of the timeline. A run that has passed or hung has no timeline.
   */
  title?: string | undefined;
  remarks?: readonly Note[];
  /**
   * The reservations of a search that has passed. They replace the reservations
   * of the single run.
   */
  reservations?: readonly Reservation[];
}

/** The nodes' log lines, and the number of those that were left out because they only repeat a message. */
export interface Logs {
  lines: readonly LogLine[];
  echoes: number;
}

/** The conclusions about a run that need no source lines. */
export interface Examination extends BlamedCase {
  summary: Summary;
  problems: ProblemWords;
  notes: readonly Note[];
  marks: readonly Mark[];
  /** The filter with which `gyre show` lists the failure's events. */
  filter: Conditions;
  /** The way in which the run fails, or `undefined` if it shows no mistake of a node. */
  symptoms: Symptoms | undefined;
  /** The stacks of the node that seems to be stuck. */
  stacks: Stacks | undefined;
  /** Whether a repeat could add lines of the user's code. */
  needsLines: boolean;
}

/** A run that shows a mistake of a node. */
export type Failed = Examination & { symptoms: Symptoms };

/** Grades a run, and decides which node, messages and notes show its first problem. */
export function examine(ended: EndedRun): Examination {
  const { result, options } = ended;
  const run = buildCase(result);
  const runNotes = writeNotes(run, ended);
  const summary = grade(ended, runNotes);
  const { blame, filter } = assignBlame(run, summary);
  const symptoms = findSymptoms(run, summary);
  const stuckRequest = findStuckRequest(run, summary);
  const blamed = toBlamedCase(run, blame, stuckRequest);
  const slowestRoute = symptoms?.isSlow ? summary.traffic?.slowest : undefined;
  const marks = slowestRoute
    ? slowestMarks(slowestRoute)
    : markFailure(focusOnStuckRequest(blamed, stuckRequest));
  const stacks = selectStacks(result, stuckRequest);
  const needsLines = symptoms !== undefined &&
    !STACK_RULES.some((rule) => rule.hasLines?.(run, symptoms));
  const problems = describeRun(result, summary, options);
  return {
    ...blamed,
    summary,
    problems,
    notes: runNotes.notes,
    marks,
    filter,
    symptoms,
    stacks,
    needsLines,
  };
}

/** Returns the first request that a stuck node left unanswered. */
function findStuckRequest(
  { history }: Case,
  { stuck }: Summary,
): HistoryEntry | undefined {
  return history.find(({ unanswered, node }) =>
    unanswered && stuck?.nodes.includes(node)
  );
}

/** Chooses the stacks to show. A valid run shows only those of a stuck node. */
function selectStacks(
  result: TestResult,
  stuckRequest: HistoryEntry | undefined,
): Stacks | undefined {
  if (result.outcome !== "valid") return findTellingStacks(result);
  return result.stacks?.find(({ node }) => node === stuckRequest?.node);
}

/** The notes of a run, and their effect on its grade. */
interface RunNotes {
  notes: Note[];
  /** The texts of the notes, if the run is valid. */
  hints: string[];
  /** Whether a hint shows a mistake of a node. */
  hasMistake: boolean;
}

/** Writes the hints of a valid run, or else the notes that explain its failure. */
function writeNotes(run: Case, { result, options }: EndedRun): RunNotes {
  if (result.outcome !== "valid") {
    return {
      notes: failureNotes(run, options),
      hints: [],
      hasMistake: false,
    };
  }
  const mistakes = mistakeHints(run);
  const notes = [
    ...mistakes,
    ...raftHints(result),
    ...riskHints(result),
    ...replicationNotes(result),
  ];
  const hints = notes.map(({ text, rows = [] }) => [text, ...rows].join("\n"));
  return { notes, hints, hasMistake: mistakes.length > 0 };
}

/** Grades a run. That needs its notes, because a hint can fail a strict test. */
function grade(
  { result, options, grading, durationMs, search }: EndedRun,
  { hints, hasMistake }: RunNotes,
): Summary {
  const graded = summarizeTest(result, options, grading, {
    durationMs,
    hasMistake,
  });
  const { staleBuild } = options;
  const ownReservations = graded.passed
    ? listReservations({
      ...graded,
      hints: hints.length,
      hasMistake,
      staleBuild,
    })
    : listBuildWarnings(options);
  const reservations = search?.reservations ?? ownReservations;
  return { ...graded, hints, reservations };
}

/**
 * Adds the main cause, the blame and the involved operations to a case.
 *
 * @param stuckRequest The first request that a stuck node left unanswered.
 */
function toBlamedCase(
  run: Case,
  blame: Blame | undefined,
  stuckRequest: HistoryEntry | undefined,
): BlamedCase {
  // After a crash or wrong output, an election run may also have lost a write at
  // quite another time. That problem would only confuse the timeline.
  const [other] = hasLeaders(run.result)
    ? run.causes.filter(isProven)
    : run.causes;
  const cause = run.main ?? other;
  const affected = cause?.operations ?? [];
  const operations = [stuckRequest, ...run.operations, ...affected]
    .filter((operation) => operation !== undefined);
  const involved = [...new Set(operations)].slice(0, maxOperationsOf(run));
  return { ...run, cause, blame, involved };
}

/**
 * Narrows a case down to the request that a stuck node left unanswered. The
 * verdict leads with that node, so the trail of an earlier wrong read would
 * only distract. A case without such a trail stays as it is.
 */
function focusOnStuckRequest(
  run: BlamedCase,
  stuckRequest: HistoryEntry | undefined,
): BlamedCase {
  const hasTrail = run.trail.marks.length > 0 || run.copies.length > 0;
  if (!stuckRequest || !hasTrail) return run;
  const involved = [stuckRequest];
  return {
    ...run,
    cause: undefined,
    trail: NO_TRAIL,
    copies: [],
    operations: [],
    involved,
  };
}
