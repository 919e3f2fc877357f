/** Turns a finished run of either engine into one value, which all outputs only render. */
import type {
  Blame,
  Conditions,
  StoredMark,
} from "../../testing/explain/pointers.ts";
import type { TestResult } from "../runner/result.ts";
import { type NodeError, ownErrorOf } from "./analysis/node_error.ts";
import { gradeOf, type Summary } from "./analysis/summary.ts";
import { type EndedRun, type Examination, examine } from "./examine.ts";
import { storedMark } from "./marks.ts";
import { splitMarksByLine } from "./marks_by_line.ts";
import { focusOn } from "./story/brief_body.ts";
import { withoutHuge } from "./story/huge_values.ts";
import type { Story } from "./story/story.ts";
import { createStory, type FoundLines } from "./story/story_of.ts";
import type { Note } from "./words/note.ts";

/** A run's summary with its diagnosis, as `results.json` stores them. */
export interface Diagnosed extends Summary {
  diagnosis: Diagnosis;
}

/** Users' scripts rely on the fields up to `marks`. All but `story` describe the first run. */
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
  blame: Blame | undefined;
  filter: Conditions;
  /** The crash or uncaught error in a run that did not pass. */
  nodeError: NodeError | undefined;
  /** Whether a repeat could add lines of the user's code. */
  needsLines: boolean;
  story: Story;
}

/** The `kind` of a strict check's hint is the name of that check. */
type StoredNote = Pick<Note, "label" | "text" | "rows" | "evidence"> & {
  kind: string;
};

/**
 * Diagnoses a finished run.
 *
 * @param found The lines that a repeat has shown, if Gyre has looked for them.
 * @param examined The examination of `ended`, if the caller has it. It takes long for many messages.
 */
export function diagnose(
  ended: EndedRun,
  found?: FoundLines,
  examined: Examination = examine(ended),
): Diagnosed {
  // If the repeat differed, its senders belong to other messages.
  const senders = found?.other ? undefined : found?.senders;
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
      notes: notes.map(toStoredNote),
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
      nodeError: summary.passed ? undefined : ownErrorOf(result),
      needsLines: run.needsLines,
      story: createStory(ended, run, found),
    },
  };
  return withoutHuge(diagnosed);
}

function findLabelled(
  notes: readonly Note[],
  label: Note["label"],
): Diagnosis["cause"] {
  const note = notes.find((note) => note.label === label);
  return note && { kind: note.kind, text: note.text };
}

function toStoredNote(
  { check, intro: _, isOptional: __, ...note }: Note,
): StoredNote {
  return { ...note, kind: check ?? note.kind };
}
