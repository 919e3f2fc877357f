/** Adds a reaper's code that never ran to the places of a kept callback. */
import type { Repeat } from "./failed_repeat.ts";
import { findUnusedReaperBlocks } from "./never_ran.ts";
import { listObservableRuntimes } from "./observable.ts";
import type { Places } from "./places.ts";
import { quoter } from "./quoter.ts";
import type { FailedRun } from "./repeat.ts";
import type { SourceFiles } from "./source_files.ts";

/**
 * Adds the reaper's blocks that no node ran. If a program has no counts for lack
 * of its source, it says that instead.
 */
export function withUnusedReaper(
  places: Places,
  { options, source }: Pick<FailedRun, "options" | "source">,
  run: Repeat,
  files: SourceFiles,
): Places {
  const { lines } = places;
  const blocks = findUnusedReaperBlocks(run, files);
  if (blocks) {
    const neverRan = blocks.map(quoter(run, files));
    return { ...places, lines: { ...lines, neverRan } };
  }
  const needsSource = !source && listObservableRuntimes(options.bin, source)
    .every(({ compiler }) => compiler !== undefined);
  if (!needsSource) return places;
  return { ...places, lines: { ...lines, lack: { kind: "source" } } };
}
