/**
 * Diagnoses a finished run, whether it ran in real or in virtual time. The
 * result is plain data, which the terminal and the report only render.
 */
import type {
  Blame,
  Conditions,
  StoredMark,
} from "../../testing/causes/pointers.ts";
import type { TestResult } from "../runner/result.ts";
import { findOwnError, type NodeError } from "./analysis/node_error.ts";
import { gradeOf, type Summary } from "./analysis/summary.ts";
import { type EndedRun, type Examination, examine } from "./examine.ts";
import { storedMark } from "./marks.ts";
import { splitMarksByLine } from "./marks_by_line.ts";
import { focusOn } from "./story/brief_body.ts";
import { withoutHuge } from "./story/huge_values.ts";
import type { Story } from "./story/story.ts";
import { createStory, type FoundLines } from "./story/create_story.ts";
import { type Note, withList } from "./words/note.ts";

/** A run's summary with its diagnosis, as `results.json` stores them. */
export interface Diagnosed extends Summary {
  diagnosis: Diagnosis;
}

/**
 * Gyre's conclusions about a run. Users' scripts rely on the fields from
 * `grade` to `marks`. `story` may describe a repeat, in which Gyre looked for
 * source lines. All other fields describe the original run.
 */
export interface Diagnosis {
  /** The outcome that the exit code shows. */
  grade: TestResult["outcome"];
  /** The first problem, or else what the run has shown. It has no full stop. */
  headline: string;
  /** The further lines about the problems. */
  problems: readonly string[];
  /** The first note that proves a cause. */
  cause: Pick<Note, "kind" | "text"> | undefined;
  /** The first note that gives a fix. */
  fix: Diagnosis["cause"];
  notes: readonly StoredNote[];
  /** The numbers of requests and messages, including the set-up. `internal` messages have no client, and `stored` ones are in `messages.jsonl`. */
  counts: Record<"requests" | "messages" | "internal" | "stored", number>;
  /** The operations and the messages that show the first problem or hint, by importance. */
  operations: readonly number[];
  marks: readonly StoredMark[];
  /** The keys and values that the first problem concerns. */
  values: readonly unknown[];
  /** The node and the moment at which to start debugging. */
  blame: Blame | undefined;
  /** The filter with which `gyre show` lists the failure's events. */
  filter: Conditions;
  /** The crash or uncaught error in a run that did not pass. */
  nodeError: NodeError | undefined;
  /** Whether a repeat could add lines of the user's code. */
  needsLines: boolean;
  story: Story;
}

/**
 * A note as `results.json` stores it. For a hint from a strict check, `kind` is
 * the name of the check.
 */
type StoredNote = Pick<Note, "label" | "text" | "rows" | "evidence"> & {
  kind: string;
};

/**
 * Diagnoses a finished run.
 *
 * @param repeatLines The lines that a repeat has shown, if Gyre has looked for
 * them.
 * @param examined The examination of `ended`, if the caller has it. Examining a
 * run with many messages is slow.
 */
export function diagnose(
  ended: EndedRun,
  repeatLines?: FoundLines,
  examined: Examination = examine(ended),
): Diagnosed {
  // If the repeat differed, its senders belong to other messages.
  const senders = repeatLines?.other ? undefined : repeatLines?.senders;
  const run = senders ? splitMarksByLine(examined, senders) : examined;
  const { result, summary, notes } = run;
  const { headline, details, others } = run.problems;
  const setUpCount = result.setUp?.length ?? 0;
  const diagnosed: Diagnosed = {
    ...summary,
    diagnosis: {
      grade: gradeOf(summary),
      headline,
      problems: [...details, ...others],
      cause: findLabelled(notes, "Cause"),
      fix: findLabelled(notes, "Fix"),
      notes: notes.map(withList).map(toStoredNote),
      counts: {
        requests: summary.figures.operations,
        messages: setUpCount + result.messageCount,
        internal: result.messagesBetweenNodes,
        stored: setUpCount + result.messages.length,
      },
      operations: run.involved.map(({ index }) => index),
      marks: run.marks.map(storedMark),
      values: focusOn(run).values,
      blame: run.blame,
      filter: run.filter,
      nodeError: summary.passed ? undefined : findOwnError(result),
      needsLines: run.needsLines,
      story: createStory(ended, run, repeatLines),
    },
  };
  return withoutHuge(diagnosed);
}

function findLabelled(
  notes: readonly Note[],
  label: Note["label"],
): Diagnosis["cause"] {
  const first = notes.find((note) => note.label === label);
  return first ? { kind: first.kind, text: first.text } : undefined;
}

function toStoredNote(
  { check, intro: _, isOptional: __, ...note }: Note,
): StoredNote {
  return { ...note, kind: check ?? note.kind };
}
