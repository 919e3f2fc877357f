/** Turns a finished run of either engine into plain data. All outputs only render that. */
import { WORKLOADS } from "../../testing/maelstrom/workloads.ts";
import { Exercised } from "../runner/exercised.ts";
import type { TestOptions } from "../runner/options.ts";
import type { TestResult } from "../runner/result.ts";
import { type NodeError, ownErrorOf } from "./analysis/node_error.ts";
import type {
  Blame,
  Conditions,
  Mark,
} from "../../testing/explain/pointers.ts";
import { firstStuck } from "./analysis/stuck.ts";
import {
  gradeOf,
  type Grading,
  type Summary,
  summaryOf,
} from "./analysis/summary.ts";
import { blameOf } from "./blame.ts";
import { type Case, caseOf } from "./case.ts";
import { cautionsOf, hint, hintsOf, replicationHints } from "./hints.ts";
import { marksOf, slowestMarks } from "./marks.ts";
import { wrongValuesOf } from "../../testing/explain/messages/focus.ts";
import { failureNotes } from "./notes.ts";
import { MAX_OPERATIONS } from "./selection.ts";
import { hasLines, type Symptoms, symptomsOf } from "./symptoms.ts";
import { NO_TRAIL } from "./trail/trail.ts";
import { missedCases, shortfallText, shownText } from "./words/gap_words.ts";
import type { Note } from "./words/note.ts";
import { problemWords } from "./words/problem_words.ts";

export interface Diagnosis extends Clues {
  /** The outcome that the exit code shows. */
  grade: TestResult["outcome"];
  /** The first problem, or else what the run has shown. It has no full stop. */
  headline: string;
  /** The claim that a valid run supports, even if it misses a limit. */
  shown: string | undefined;
  /** The further lines about the problems. */
  problems: readonly string[];
  /** The first of those lines, which belong to the headline's problem. */
  details: readonly string[];
  /** The number of other problems. */
  otherProblems: number;
  /** The first of the notes that proves a cause, and the first that gives a fix. */
  cause: Pick<Note, "kind" | "text"> | undefined;
  fix: Diagnosis["cause"];
  notes: readonly Note[];
  /** The crash or uncaught error in a run that did not pass. */
  nodeError: NodeError | undefined;
  /** The requirements of the workload that a valid run has not checked. */
  unchecked: readonly string[];
  /** These include the set-up. `internal` messages have no client, and `stored` ones are in `messages.jsonl`. */
  counts: Record<"requests" | "messages" | "internal" | "stored", number>;
}

/** The parts of a run that show its first problem or hint. */
interface Clues {
  /** The operations and the messages, by importance. */
  operations: readonly number[];
  marks: readonly Mark[];
  /** The keys and values that it concerns. */
  values: readonly unknown[];
  /** The only key whose data matters in a long message. A value that nobody sent may stem from any key. */
  key: unknown;
  /** The node whose stacks show it. */
  stacksOf: string | undefined;
  blame: Blame | undefined;
  filter: Conditions;
  symptoms: Symptoms | undefined;
  /** Whether a repeat could add lines of the user's code. */
  needsLines: boolean;
}

export interface Diagnosed extends Summary {
  diagnosis: Diagnosis;
}

export function diagnose(
  result: TestResult,
  options: TestOptions,
  grading: Grading,
  durationMs: number,
): Diagnosed {
  const isValid = result.outcome === "valid";
  const run = caseOf(result);
  const mistakes = isValid ? hintsOf(run) : [];
  const hasMistake = mistakes.length > 0;
  const summary = summaryOf(result, options, grading, durationMs, hasMistake);
  const notes = isValid
    ? [
      ...mistakes,
      ...cautionsOf(result),
      ...hint("replication", replicationHints(new Exercised().add(result))),
    ]
    : failureNotes(run, options.bin);
  // The simulator has workloads that programs don't have.
  const workload = WORKLOADS[options.workload]?.create(options);
  const claim = isValid && workload?.summary(result.history);
  const shown = isValid
    ? shownText(summary.gap, claim || "no check has failed")
    : undefined;
  const { first: [headline = "", ...details], others = [], count = 0 } = isValid
    ? { first: [summary.passed ? shown! : shortfallText(summary)] }
    : problemWords(result);
  const [cause, fix] = ["Cause", "Fix"].map((wanted) => {
    const note = notes.find(({ label }) => label === wanted);
    return note && { kind: note.kind!, text: note.text };
  });
  const { length: inSetUp } = result.setUp ?? [];
  return {
    ...summary,
    hints: isValid
      ? notes.map(({ text, rows = [] }) => [text, ...rows].join("\n"))
      : [],
    diagnosis: {
      grade: gradeOf(summary),
      headline,
      problems: [...details, ...others],
      details,
      otherProblems: count,
      cause,
      fix,
      notes,
      shown,
      nodeError: summary.passed ? undefined : ownErrorOf(result),
      unchecked: isValid
        ? missedCases(result).concat(workload?.unchecked ?? [])
        : [],
      counts: {
        requests: summary.figures.operations,
        messages: inSetUp + result.messageCount,
        internal: result.messagesBetweenNodes,
        stored: inSetUp + result.messages.length,
      },
      ...cluesOf(run, summary),
    },
  };
}

function cluesOf(run: Case, summary: Summary): Clues {
  const { result, history, main: cause = run.causes[0] } = run;
  const { blame, filter } = blameOf(run, summary);
  const symptoms = symptomsOf(run, summary);
  const unanswered = history.find((one) =>
    one.unanswered && summary.stuck?.nodes.includes(one.node)
  );
  const all = [unanswered ?? [], run.operations, cause?.operations ?? []]
    .flat();
  const involved = [...new Set(all)].slice(0, MAX_OPERATIONS);
  // If the verdict leads with a stuck node, the reads from before that don't matter.
  const story = unanswered && run.trail.marks.length > 0
    ? {
      cause: undefined,
      trail: NO_TRAIL,
      operations: [],
      involved: [unanswered],
    }
    : { cause, involved };
  const slowest = symptoms?.isSlow && summary.traffic?.slowest;
  const { values = [], keys = [] } = run.problem;
  const wrong = values.some(Array.isArray) ? wrongValuesOf(run) : values;
  return {
    operations: involved.map(({ index }) => index),
    marks: slowest
      ? slowestMarks(slowest)
      : marksOf({ ...run, ...story, blame }),
    values: [...wrong.slice(0, 3), ...keys.slice(0, 1)],
    key: run.problem.kind === "unsent-value" ? undefined : keys[0],
    stacksOf: (result.outcome === "valid" ? unanswered : firstStuck(result))
      ?.node,
    ...{ blame, filter, symptoms },
    needsLines: !!symptoms && !hasLines(run, symptoms),
  };
}
