/**
 * Writes the results of a run into its directory in `store/`, and reads them
 * back. The main file is `results.json`.
 */
import { closeSync, openSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { HistoryEntry } from "../../../testing/checkers/history.ts";
import { CHALLENGES } from "../../../testing/maelstrom/challenges.ts";
import { stringifyExact } from "../../../util/exact_json.ts";
import type { Ending } from "../../diagnosis/analysis/ending.ts";
import type { Reservation } from "../../diagnosis/analysis/reservations.ts";
import type { SourceLines } from "../../diagnosis/analysis/source_lines.ts";
import type { Summary } from "../../diagnosis/analysis/summary.ts";
import { isComplete } from "../../runner/load.ts";
import { jepsenLog } from "../terminal/maelstrom_lines.ts";
import { resultsEdn } from "./results_edn.ts";
import { type StoredRun, storedRuns } from "./store.ts";

/**
 * The number of operations per write. A whole history may exceed the maximum
 * length of a string.
 */
const BATCH_SIZE = 200;

/** The contents of `results.json`. */
export interface StoredResults extends Summary {
  /**
   * The command that made the run. Runs of earlier versions lack `kind` and
   * `program`.
   */
  kind?: "test" | "sim";
  /** The value of `--bin` or `--node`. */
  program?: string | undefined;
  /** The lines of the verdict, for people. */
  text: readonly string[];
  /** The lines of the user's code behind a failure, if Gyre has looked for them. */
  lines?: SourceLines;
}

/**
 * Maps each verdict of `gyre leaks` to the grade that sets its colour and exit
 * code.
 */
export const LEAK_GRADES = {
  "leak": "invalid",
  "no-leak": "valid",
  "unknown": "unknown",
} as const;

/** The terminal's words for the verdicts of `gyre leaks`. */
export const LEAK_WORDS = {
  "leak": "leak",
  "no-leak": "no leak",
  "unknown": "no verdict",
} as const;

/** The fields in `results.json` of `gyre leaks` that pages show. */
export interface StoredLeaks
  extends
    Pick<StoredResults, "challenge" | "command" | "program" | "seed" | "text"> {
  kind: "leaks";
  verdict: keyof typeof LEAK_GRADES;
  passed?: boolean;
  reservations?: readonly Reservation[];
  needsSilentService?: true;
  question?: string;
  date: string;
}

/**
 * Returns the ending of a stored run of `gyre leaks`. Runs of earlier versions
 * lack `reservations`, and some lack `passed`.
 */
export function leakEnding(
  { verdict, passed, reservations = [] }: StoredLeaks,
): Ending {
  return { grade: passed ? "valid" : LEAK_GRADES[verdict], reservations };
}

/** Writes `results.json`, `results.edn`, `jepsen.log` and `history.jsonl`. */
export function writeResults(
  directory: string,
  results: StoredResults,
  history: readonly HistoryEntry[],
): void {
  writeFileSync(join(directory, "results.json"), resultsJson(results));
  const edn = resultsEdn(results);
  writeFileSync(join(directory, "results.edn"), edn);
  writeFileSync(join(directory, "jepsen.log"), jepsenLog(edn, results.verdict));
  writeHistory(join(directory, "history.jsonl"), history);
}

/** Formats results as JSON with one field on each line. */
function resultsJson(results: StoredResults): string {
  const fields = Object.entries(results)
    .filter(([, value]) => value !== undefined)
    .map(([key, value]) => `  "${key}": ${stringifyExact(value)}`);
  return `{\n${fields.join(",\n")}\n}\n`;
}

function writeHistory(path: string, history: readonly HistoryEntry[]): void {
  const file = openSync(path, "w");
  try {
    for (let i = 0; i < history.length; i += BATCH_SIZE) {
      const lines = history.slice(i, i + BATCH_SIZE).map(historyLine);
      writeFileSync(file, `${lines.join("\n")}\n`);
    }
  } finally {
    closeSync(file);
  }
}

/**
 * Formats an operation. A result that was too large to keep is left out, because
 * its placeholder would look like an empty result.
 */
function historyLine(entry: HistoryEntry): string {
  const hasResult = isComplete([entry]);
  return stringifyExact(hasResult ? entry : { ...entry, result: undefined });
}

/** Reads a run's `results.json`; `undefined` if it is missing or damaged. */
export function readResults(
  store: string,
  { workload, time }: StoredRun,
): StoredResults | StoredLeaks | undefined {
  const file = join(store, workload, time, "results.json");
  try {
    const results = JSON.parse(readFileSync(file, "utf8"));
    return hasRequiredFields(results) ? results : undefined;
  } catch {
    // Any error in reading, parsing or checking means that the file is unusable.
    return undefined;
  }
}

/**
 * Checks the fields that readers rely on. It may throw if `figures` or `limits`
 * is missing.
 */
function hasRequiredFields(results: StoredResults | StoredLeaks): boolean {
  if (!Array.isArray(results.text)) return false;
  if (results.kind === "leaks") return true;
  const { figures, limits, traffic } = results;
  if (typeof figures.messagesPerOperation !== "number") return false;
  const hasNamedTypes =
    traffic?.types.every(({ type }) => typeof type === "string") ?? true;
  const hasNumericLimits = limits.every(({ value }) =>
    value === undefined || typeof value === "number"
  );
  return hasNamedTypes && hasNumericLimits;
}

/**
 * Returns the latest stored test of the same challenge whose figures are fit
 * for comparison.
 *
 * @param hasLimits Whether the present run has limits, such as for latency.
 * Without them, only a challenge that counts requests to services has figures to
 * compare.
 */
export function findComparableRun(
  { workload, challenge }: Pick<Summary, "workload" | "challenge">,
  hasLimits: boolean,
  store = "store",
): Summary | undefined {
  const official = challenge ? CHALLENGES.get(challenge.id) : undefined;
  const comparesRequests = official?.showsServiceRequestCount ?? false;
  if (!hasLimits && !comparesRequests) return undefined;
  for (const run of storedRuns(store)) {
    if (run.workload !== workload) continue;
    const last = readResults(store, run);
    if (!last || last.kind === "leaks") continue;
    if (last.challenge?.id !== challenge?.id) continue;
    // If Gyre lagged behind in a run, its figures are distorted.
    if (last.late) continue;
    const hasFigures = comparesRequests
      ? hasRequestCounts(last)
      : last.limits.length > 0;
    if (hasFigures) return last;
  }
  return undefined;
}

function hasRequestCounts({ verdict, traffic }: Summary): boolean {
  return verdict === "valid" && Boolean(traffic?.operations);
}
