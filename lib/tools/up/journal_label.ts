/** Records the workload of a journal, in a file beside it. A replica doesn't know its workload's name. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/**
 * Labels the journal of a node. Another workload would misread its commands.
 *
 * @param isNew Whether the journal is about to be set aside.
 * @throws {Error} The journal is that of another workload, or the directory can't be used.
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
