/** The lines below a verdict: the stored files, and the way to repeat the run. */
import { join } from "node:path";
import { plural } from "../../../util/plural.ts";
import { FILE_LIMITS, FILES_FOLDER } from "../../process/node_files.ts";
import { type CommandResult, runOf, type StoredRun } from "./command_result.ts";

/** Returns the lines that name the nodes' files, the report and the way to repeat the run, if there is a run. */
export function detailsLines(result: CommandResult): string[] {
  const run = runOf(result);
  return run ? placeLines(run.stored, run.repeat) : [];
}

/** Like {@linkcode detailsLines}, but takes a run's directory and command. */
export function placeLines(
  stored: Pick<StoredRun, "directory" | "files"> | undefined,
  repeat: string | undefined,
): string[] {
  const parts: string[] = [];
  if (stored) parts.push(`Details: ${join(stored.directory, "index.html")}`);
  if (repeat) parts.push(`Repeat: ${repeat}`);
  return parts.length > 0 ? [...filesLines(stored), parts.join("    ")] : [];
}

/** Says what has become of the files that the nodes wrote. */
export function filesLines(
  stored: Pick<StoredRun, "directory" | "files"> | undefined,
): string[] {
  if (!stored?.files) return [];
  const { kept, dropped, uncopied } = stored.files;
  const folder = join(stored.directory, FILES_FOLDER);
  const megabytes = FILE_LIMITS.bytes / 1e6;
  const limits = `${FILE_LIMITS.files} readable files and ${megabytes} MB`;
  const files = (count: number) => `${plural(count, "file")} of the nodes`;
  const lines: string[] = [];
  if (kept > 0) lines.push(`Kept ${files(kept)} in ${folder}`);
  if (dropped > 0) {
    lines.push(`Deleted ${files(dropped)}: a run keeps up to ${limits}.`);
  }
  if (uncopied > 0) {
    lines.push(`Deleted ${files(uncopied)} that can't be copied to ${folder}`);
  }
  return lines;
}
