/**
 * Records the workload of a Raft journal in a file beside it, so that a node
 * never starts on the data of another workload, whose commands it would
 * misread. The journal itself doesn't contain the workload's name.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/**
 * Checks that a node's journal belongs to `workload`, and writes that name to
 * the journal's label file.
 *
 * @param isNew Whether the user starts an empty cluster, so that the old
 * journal won't be read.
 * @throws {Error} The journal belongs to another workload, or the directory
 * can't be used.
 */
export function labelJournal(
  directory: string,
  id: string,
  workload: string,
  isNew: boolean,
): void {
  const journal = join(directory, id);
  const file = `${journal}.workload`;
  const label = existsSync(file) ? readFileSync(file, "utf8").trim() : "";
  if (label === workload) return;
  if (label !== "" && !isNew && existsSync(journal)) {
    throw new Error(
      `the journal ${journal} has the data of ${label}, not of ${workload}: use that workload, or another directory`,
    );
  }
  mkdirSync(directory, { recursive: true });
  writeFileSync(file, `${workload}\n`);
}
