/** Describes the directory of a stored run, and explains why it lacks files. */
import { existsSync, realpathSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { plainText } from "../util/plain_text.ts";
import { MESSAGES_FILE } from "../report/store/messages_file.ts";
import { readResults } from "../report/store/results.ts";

/** Returns the real path of a directory, relative to the working directory. */
export function withoutLinks(directory: string): string {
  return relative(realpathSync("."), realpathSync(directory)) || ".";
}

function readResultsIn(directory: string): ReturnType<typeof readResults> {
  const path = realpathSync(directory);
  // The directory may be anywhere, so its parent stands in for the store.
  return readResults(dirname(path), { workload: "", time: basename(path) });
}

/** States a run's outcome and command. Returns `undefined` unless the directory has the results of a test. */
export function describeRun(directory: string): string | undefined {
  const results = readResultsIn(directory);
  if (results === undefined || results.kind === "leaks") return undefined;
  const path = withoutLinks(directory);
  const outcome = results.passed ? "passed" : "did not pass";
  return plainText(`The run ${path} ${outcome}: ${results.command}`);
}

/**
 * Whether storing a run was cut short. Gyre writes `results.json` first and
 * `index.html` last. Results without `traffic` don't count, because they come
 * from a version that didn't store messages.
 */
export function isIncomplete(directory: string): boolean {
  const has = (name: string) => existsSync(join(directory, name));
  if (!has("results.json") || has("index.html")) return false;
  const results = readResultsIn(directory);
  return results === undefined || "traffic" in results;
}

/** Says that a run was not stored completely, and what to do about that. */
export function incompleteText(directory: string): string {
  return `${directory} was not stored completely, as happens if the disk is full or Gyre is killed. Check the free space, and repeat the run`;
}

/** Says why a directory has no file of messages. */
export function explainMissingMessages(directory: string): string {
  const results = readResultsIn(directory);
  if (isIncomplete(directory)) return incompleteText(directory);
  if (results === undefined) {
    return `${directory} is not a finished run of gyre test or gyre sim: it has no ${MESSAGES_FILE}`;
  }
  if (results.kind === "leaks") {
    return `${directory} is a run of gyre leaks, which stores no messages`;
  }
  const { command, seed } = results;
  // The spaces keep seed 1 from matching "--seed 12".
  const hasSeed = `${command} `.includes(` --seed ${seed} `);
  const flag = hasSeed ? "" : ` with --seed ${seed}`;
  return plainText(
    `an earlier version of Gyre stored ${directory}, without ${MESSAGES_FILE} and the times of log lines. Its index.html still plays the messages. To store them, repeat the run${flag}: ${command}`,
  );
}
