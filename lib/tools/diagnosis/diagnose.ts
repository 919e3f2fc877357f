/** Turns a finished run of either engine into one value, which all outputs only render. */
import { gradeOf, type Summary } from "./analysis/summary.ts";
import type { TestResult } from "../runner/result.ts";
import type { Note } from "./words/note.ts";
import type {
  Blame,
  Conditions,
  StoredMark,
} from "../../testing/explain/pointers.ts";
import { type NodeError, ownErrorOf } from "./analysis/node_error.ts";
import type { Story } from "./story/story.ts";
import { type FoundLines, storyOf } from "./story/story_of.ts";
import { type EndedRun, type Examination, examine } from "./examine.ts";
import { storedMark } from "./marks.ts";
import { splitMarksByLine } from "./marks_by_line.ts";
import { focusOn, withoutHuge } from "./story/brief_body.ts";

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
  /** The first of the notes that proves a cause, and the first that gives a fix. */
  cause: Pick<Note, "kind" | "text"> | undefined;
  fix: Diagnosis["cause"];
  notes: readonly StoredNote[];
  /** These include the set-up. `internal` messages have no client, and `stored` ones are in `messages.jsonl`. */
  counts: Record<"requests" | "messages" | "internal" | "stored", number>;
  /** The operations and the messages that show the first problem or hint, by importance. */
  operations: readonly number[];
  marks: readonly StoredMark[];
  /** The keys and values that it concerns. */
  values: readonly unknown[];
  blame: Blame | undefined;
  filter: Conditions;
  /** The crash or uncaught error in a run that did not pass. */
  nodeError: NodeError | undefined;
  needsLines: boolean;
  story: Story;
}

/** The `kind` of a strict check's hint is the name of that check. */
type StoredNote = Pick<Note, "label" | "text" | "rows" | "evidence"> & {
  kind: string;
};

/**
 * @param found The lines that a repeat has shown, if Gyre has looked for them.
 * @param examined The examination of `ended`, which takes long for many messages.
 */
export function diagnose(
  ended: EndedRun,
  found?: FoundLines,
  examined: Examination = examine(ended),
): Diagnosed {
  const senders = found?.other ? undefined : found?.senders;
  const run = senders ? splitMarksByLine(examined, senders) : examined;
  const { result, summary, notes } = run;
  const { headline, details, others } = run.problems;
  const inSetUp = result.setUp?.length ?? 0;
  const diagnosed: Diagnosed = {
    ...summary,
    diagnosis: {
      grade: gradeOf(summary),
      headline,
      problems: [...details, ...others],
      cause: firstLabelled(notes, "Cause"),
      fix: firstLabelled(notes, "Fix"),
      notes: notes.map(storedNote),
      counts: {
        requests: summary.figures.operations,
        messages: inSetUp + result.messageCount,
        internal: result.messagesBetweenNodes,
        stored: inSetUp + result.messages.length,
      },
      operations: run.involved.map(({ index }) => index),
      marks: run.marks.map(storedMark),
      values: focusOn(run).values,
      blame: run.blame,
      filter: run.filter,
      nodeError: summary.passed ? undefined : ownErrorOf(result),
      needsLines: run.needsLines,
      story: storyOf(ended, run, found),
    },
  };
  return withoutHuge(diagnosed) as Diagnosed;
}

function firstLabelled(
  notes: readonly Note[],
  label: Note["label"],
): Diagnosis["cause"] {
  const note = notes.find((one) => one.label === label);
  return note && { kind: note.kind, text: note.text };
}

function storedNote(
  { check, intro: _, isOptional: __, ...note }: Note,
): StoredNote {
  return { ...note, kind: check ?? note.kind };
}
