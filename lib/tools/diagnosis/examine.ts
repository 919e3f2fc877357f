/** Draws the conclusions about one run that need no source lines. */
import { type BlamedCase, MAX_OPERATIONS } from "./selection.ts";
import type { Summary } from "./analysis/summary.ts";
import type { Note, Statement } from "./words/note.ts";
import type {
  Blame,
  Conditions,
  Mark,
} from "../../testing/explain/pointers.ts";
import { type Symptoms, symptomsOf } from "./symptoms.ts";
import type { Stacks } from "../runner/threads/stacks.ts";
import { type Case, caseOf } from "./case.ts";
import { cautionsOf, hintsOf, replicationNotes } from "./hints.ts";
import { failureNotes } from "./notes.ts";
import { type Grading, summaryOf } from "./analysis/summary_of.ts";
import {
  type Reservation,
  reservationsOf,
  warningsOf,
} from "./analysis/reservations.ts";
import { blameOf } from "./blame.ts";
import { marksOf, slowestMarks } from "./marks.ts";
import { firstStuck } from "./analysis/stuck.ts";
import { STACK_RULES } from "./stacks/rules.ts";
import type { TestResult } from "../runner/result.ts";
import type { HistoryEntry } from "../../testing/checkers/history.ts";
import { NO_TRAIL } from "./trail/trail.ts";
import { problemsIn, type ProblemWords } from "./words/problem_words.ts";
import type { TestOptions } from "../runner/options.ts";
import type { RunProgram } from "./story/story.ts";
import type { LogLine } from "./words/event_words.ts";

/** A run of either engine, and the facts of its command. */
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

/** The facts that come from the other runs of a search. */
export interface SearchWords {
  /** The start of the headline, such as "Seed 1 fails". For a pass, it is the whole headline. */
  verdict: string;
  /** The statements directly below the headline. */
  opening?: readonly Statement[];
  /** The heading of the timeline. A run that has passed or hung has none. */
  title?: string | undefined;
  remarks?: readonly Note[];
  /** The reservations of a search that has passed. They replace those of its run. */
  reservations?: readonly Reservation[];
}

/** The nodes' log lines, and the number of those that were left out because they only repeat a message. */
export interface Logs {
  lines: readonly LogLine[];
  echoes: number;
}

export interface Examination extends BlamedCase {
  summary: Summary;
  problems: ProblemWords;
  notes: readonly Note[];
  marks: readonly Mark[];
  /** The events that show the failure. */
  filter: Conditions;
  /** It is missing if the run shows no mistake of a node. */
  symptoms: Symptoms | undefined;
  /** The stacks of the node that seems to be stuck. */
  stacks: Stacks | undefined;
  /** Whether a repeat could add lines of the user's code. */
  needsLines: boolean;
}

/** A run that shows a mistake of a node. */
export type Failed = Examination & { symptoms: Symptoms };

export function examine(ended: EndedRun): Examination {
  const { result, options, grading, durationMs } = ended;
  const isValid = result.outcome === "valid";
  const run = caseOf(result);
  const mistakes = isValid ? hintsOf(run) : [];
  const hasMistake = mistakes.length > 0;
  const notes = isValid
    ? [...mistakes, ...cautionsOf(result), ...replicationNotes(result)]
    : failureNotes(run, options.bin);
  const graded = summaryOf(result, options, grading, durationMs, hasMistake);
  const hints = isValid
    ? notes.map(({ text, rows = [] }) => [text, ...rows].join("\n"))
    : [];
  const { staleBuild } = options;
  const ownReservations = graded.passed
    ? reservationsOf({ ...graded, hints: hints.length, hasMistake, staleBuild })
    : warningsOf(options);
  const reservations = ended.search?.reservations ?? ownReservations;
  const summary = { ...graded, hints, reservations };
  const { blame, filter } = blameOf(run, summary);
  const symptoms = symptomsOf(run, summary);
  // The first request that a stuck node has left unanswered.
  const unanswered = run.history.find((one) =>
    one.unanswered && summary.stuck?.nodes.includes(one.node)
  );
  const blamed = blamedCase(run, blame, unanswered);
  const slowest = symptoms?.isSlow && summary.traffic?.slowest;
  return {
    ...blamed,
    summary,
    problems: problemsIn(result, summary, options),
    notes,
    marks: slowest
      ? slowestMarks(slowest)
      : marksOf(withoutEarlierReads(blamed, unanswered)),
    filter,
    symptoms,
    stacks: isValid
      ? result.stacks?.find(({ node }) => node === unanswered?.node)
      : firstStuck(result),
    needsLines: symptoms !== undefined &&
      !STACK_RULES.some((rule) => rule.hasLines?.(run, symptoms)),
  };
}

function blamedCase(
  run: Case,
  blame: Blame | undefined,
  unanswered: HistoryEntry | undefined,
): BlamedCase {
  const cause = run.main ?? run.causes[0];
  const all = [unanswered ?? [], run.operations, cause?.operations ?? []]
    .flat();
  const involved = [...new Set(all)].slice(0, MAX_OPERATIONS);
  return { ...run, cause, blame, involved };
}

/** If the verdict leads with a stuck node, the trail of a wrong read from before that doesn't matter. */
function withoutEarlierReads(
  run: BlamedCase,
  unanswered: HistoryEntry | undefined,
): BlamedCase {
  if (!unanswered || run.trail.marks.length === 0) return run;
  const involved = [unanswered];
  return {
    ...run,
    cause: undefined,
    trail: NO_TRAIL,
    operations: [],
    involved,
  };
}
