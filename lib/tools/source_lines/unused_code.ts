/** Adds the code that never ran to the places of a failure. */
import type { Repeat } from "./failed_repeat.ts";
import { findBlocksThatNeverRan } from "./never_ran.ts";
import { listObservableRuntimes } from "./observable.ts";
import type { Places } from "./places.ts";
import { quoter } from "./quoter.ts";
import type { FailedRun } from "./repeat.ts";
import type { SourceFiles } from "./source_files.ts";

/** Adds the blocks that no node ran. If a program has no counts for lack of its source, it says that instead. */
export function withUnusedCode(
  places: Places,
  { options, source }: Pick<FailedRun, "options" | "source">,
  run: Repeat,
  files: SourceFiles,
): Places {
  const { lines } = places;
  const within = run.symptoms.keepsCallback ? "reaper" : lines.functions ?? [];
  const blocks = findBlocksThatNeverRan(run, within, files);
  if (blocks) {
    const neverRan = blocks.map(quoter(run, files));
    return { ...places, lines: { ...lines, neverRan } };
  }
  const needsSource = !source && listObservableRuntimes(options.bin, source)
    .every(({ compiler }) => compiler !== undefined);
  if (!needsSource) return places;
  return { ...places, lines: { ...lines, lack: { kind: "source" } } };
}
