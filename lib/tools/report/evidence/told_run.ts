/** Chooses the one run from which a failure's cause, messages and lines come. */
import type {
  Senders,
  SourceLines,
} from "../../diagnosis/analysis/source_lines.ts";
import type { Diagnosis } from "../../diagnosis/diagnose.ts";
import type { Note } from "../../diagnosis/words/note.ts";
import { threadErrorText } from "../../diagnosis/words/thread_lines.ts";
import type { TestOptions } from "../../runner/options.ts";
import type { TestResult } from "../../runner/result.ts";
import { capitalized } from "../text/verdict.ts";

/** The result of the search for lines. */
export interface FoundLines {
  lines: SourceLines;
  senders?: Senders;
  /** The repeat, if it differs from the failed run. The lines and senders are then its own. */
  other?: Omit<ToldRun, "found">;
}

export interface ToldRun {
  result: TestResult;
  diagnosis: Diagnosis;
  /** The lines of that run, if Gyre has looked for them. */
  found?: FoundLines | undefined;
}

/** Returns the repeat that has shown the lines, if it differs from the failed run. */
export function toldRun(failed: ToldRun): ToldRun {
  return { ...failed, ...failed.found?.other };
}

/** States the error of a task that only the repeat has shown. */
export function uncaughtNotes({ result, found }: ToldRun): Note[] {
  const error = found?.lines.uncaught;
  if (!error || result.threadError) return [];
  const text = threadErrorText({ ...error, atMs: 0 }, false);
  return [{ label: "Seen", kind: "thread-error", text }];
}

/** Says that the repeat is described, if it is. Its problem follows if that has other words. */
export function repeatSentences(
  failed: ToldRun,
  { nodeIds, pace }: TestOptions,
): string[] {
  if (!failed.found?.other) return [];
  const { headline } = toldRun(failed).diagnosis;
  const time = failed.found.lines.isRealTime ? "real" : "virtual";
  const start = pace
    ? "The rest describes a repeat that differed, but failed in the same way"
    : `The rest describes a repeat in ${time} time, which failed in the same way`;
  return headline === failed.diagnosis.headline
    ? [`${start}.`]
    : [`${start}:`, `${capitalized(headline, nodeIds)}.`];
}
