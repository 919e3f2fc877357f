/** Adds the code that never ran to the places of a failure. */
import type { Lack } from "../diagnosis/analysis/source_lines.ts";
import type { FoundLines } from "../diagnosis/story/create_story.ts";
import { inFailedRun } from "./in_failed_run.ts";
import { findBlocksThatNeverRan } from "./never_ran.ts";
import { listObservableRuntimes } from "./observable.ts";
import type { Repeat } from "./failed_repeat.ts";
import { findPlaces } from "./places.ts";
import { quoter } from "./quoter.ts";
import { type FailedRun, NoLines } from "./repeat.ts";
import type { SourceFiles } from "./source_files.ts";

/**
 * Returns the source lines of a run together with the blocks that never ran, or
 * `undefined` if there are no such blocks. All lines come from `run`, which has
 * counted its lines, because another build may have run differently.
 *
 * @throws {NoLines} The run could not count its lines.
 */
export function withUnusedCode(
  failed: FailedRun,
  run: Repeat,
  files: SourceFiles,
): FoundLines | undefined {
  const places = findPlaces(run, files);
  const { functions = [] } = places.lines;
  const within = run.symptoms.keepsCallback ? "reaper" : functions;
  const blocks = findBlocksThatNeverRan(run, within, files);
  if (blocks === undefined) {
    const lack = explainMissingCounts(failed, run);
    if (lack) throw new NoLines(lack);
    return undefined;
  }
  if (blocks.length === 0) return undefined;
  const lines = { ...places.lines, neverRan: blocks.map(quoter(run, files)) };
  return inFailedRun(failed.first, run, { ...places, lines });
}

/** Returns the reason why a run has not counted its lines, if the user can change that. */
function explainMissingCounts(
  { options, source }: FailedRun,
  { processes }: Repeat,
): Lack | undefined {
  const reason = processes[0]?.report?.needsTool;
  if (reason) return { kind: "tool", reason };
  if (source) return undefined;
  const needsSource = listObservableRuntimes(options.bin, source)
    .every(({ compiler }) => compiler !== undefined);
  return needsSource ? { kind: "source" } : undefined;
}
