/**
 * Creates and reads the directories of runs in `store/`, which has the same
 * layout as Maelstrom's.
 */
import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import type { HistoryEntry } from "../../../testing/checkers/history.ts";
import { CHALLENGES } from "../../../testing/maelstrom/challenges.ts";
import { errorCode, errorMessage } from "../../../util/describe_error.ts";
import { stringifyExact } from "../../../util/exact_json.ts";
import { orElse } from "../../../util/or_else.ts";
import type { Ending } from "../../diagnosis/analysis/ending.ts";
import type { Reservation } from "../../diagnosis/analysis/reservations.ts";
import type { SourceLines } from "../../diagnosis/analysis/source_lines.ts";
import type { Summary } from "../../diagnosis/analysis/summary.ts";
import { isInside } from "../../languages/shared/folders.ts";
import { isComplete } from "../../runner/load.ts";
import { jepsenLog } from "../terminal/maelstrom_lines.ts";
import { leadsTo, removeLink, setLink } from "./links.ts";
import { resultsEdn } from "./results_edn.ts";

/** Matches the start of a run's name, such as "20261226T043953". */
const RUN_NAME = /^\d{8}T\d{6}/;
/**
 * The number of operations per write. A whole history may exceed the maximum
 * length of a string.
 */
const BATCH_SIZE = 200;

const CHOOSE_WRITABLE = "Start the test in a directory that you may write to";

/** The links in `store/` to the latest run. */
const STORE_LINKS: readonly string[] = ["latest", "current"];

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

/**
 * The directory `store/WORKLOAD/TIME` of an earlier test. Maelstrom names its
 * directories in the same way.
 */
export interface StoredRun {
  workload: string;
  /** The start, such as "20261226T043953.123Z". */
  time: string;
}

/** A run can't be stored. */
export class StoreError extends Error {}

/** Whether an error of the file system means that there is no space left. */
export function isDiskFull(error: unknown): boolean {
  const { code } = Object(error);
  return code === "ENOSPC" || code === "EDQUOT";
}

/** The directory of a test. */
export interface Store {
  /** The path of the directory. */
  directory: string;
  /** Returns the path to tell the user: `store/latest` if that still leads here, or else the directory. */
  shown(): string;
}

/**
 * Creates the directory `store/WORKLOAD/TIME`. The links `store/latest`,
 * `store/current` and `store/WORKLOAD/latest` lead there.
 *
 * @param parent The directory that contains `store`; by default the working
 * directory.
 * @throws {StoreError} The directory can't be created.
 */
export function createStore(workload: string, parent = ""): Store {
  const store = join(parent, "store");
  let time: string;
  try {
    createStoreFolder(store);
    time = createRunFolder(join(store, workload));
  } catch (error) {
    const problem = isDiskFull(error)
      ? "the disk is full. Free some space"
      : `${errorMessage(error)}. ${CHOOSE_WRITABLE}`;
    throw new StoreError(
      `the results can't be written to ${resolve(store)}: ${problem}`,
    );
  }
  const directory = join(store, workload, time);
  setLink(join(store, workload, "latest"), time);
  const latest = join(store, "latest");
  for (const name of STORE_LINKS) {
    setLink(join(store, name), join(workload, time));
  }
  return {
    directory,
    shown: () => leadsTo(latest, directory) ? latest : directory,
  };
}

/** Removes a run or a table. The links that led to the run then lead to the latest one that is left. */
export function removeStored(path: string): void {
  const parent = dirname(path);
  const store = dirname(parent);
  const links = [
    join(parent, "latest"),
    ...STORE_LINKS.map((name) => join(store, name)),
  ];
  const affected = links.filter((link) => leadsTo(link, path));
  // Nothing depends on the removal. On Windows, an open file prevents it.
  orElse(() => rmSync(path, { recursive: true, maxRetries: 3 }), undefined);
  for (const link of affected) {
    const next = storedRuns(store)
      .map(({ workload, time }) => join(store, workload, time))
      .find((run) => isInside(dirname(link), run));
    if (next === undefined) removeLink(link);
    else setLink(link, relative(dirname(link), next));
  }
}

/** Creates `store/` if it is missing, and tells Git to ignore it. */
export function createStoreFolder(store: string): void {
  if (existsSync(store)) return;
  mkdirSync(store, { recursive: true });
  writeFileSync(join(store, ".gitignore"), "*\n");
}

/** Returns a name such as "20261226T043953.123Z". Such names sort by time. */
export function nameAfterTime(ms: number): string {
  return new Date(ms).toISOString().replaceAll(/[-:]/g, "");
}

/**
 * Creates a folder named after the current time, and returns its name. If
 * another run has taken that name, it tries the next millisecond.
 */
function createRunFolder(parent: string): string {
  mkdirSync(parent, { recursive: true });
  for (let ms = Date.now();; ms++) {
    const time = nameAfterTime(ms);
    try {
      mkdirSync(join(parent, time));
    } catch (error) {
      if (errorCode(error) === "EEXIST") continue;
      throw error;
    }
    mkdirSync(join(parent, time, "node-logs"));
    return time;
  }
}

/** Writes `results.json`, `results.edn`, `jepsen.log` and `history.jsonl`. */
export function writeResults(
  directory: string,
  results: StoredResults,
  history: readonly HistoryEntry[],
): void {
  const fields = Object.entries(results)
    .filter(([, value]) => value !== undefined)
    .map(([key, value]) => `  "${key}": ${stringifyExact(value)}`);
  writeFileSync(
    join(directory, "results.json"),
    `{\n${fields.join(",\n")}\n}\n`,
  );
  const edn = resultsEdn(results);
  writeFileSync(join(directory, "results.edn"), edn);
  writeFileSync(join(directory, "jepsen.log"), jepsenLog(edn, results.verdict));
  writeHistory(join(directory, "history.jsonl"), history);
}

function writeHistory(path: string, history: readonly HistoryEntry[]): void {
  const file = openSync(path, "w");
  try {
    for (let i = 0; i < history.length; i += BATCH_SIZE) {
      const lines = history.slice(i, i + BATCH_SIZE).map((entry) =>
        stringifyExact(
          isComplete([entry]) ? entry : { ...entry, result: undefined },
        )
      );
      writeFileSync(file, `${lines.join("\n")}\n`);
    }
  } finally {
    closeSync(file);
  }
}

/** Lists the runs in a store, the latest first. */
export function storedRuns(store: string): StoredRun[] {
  return foldersIn(store)
    .flatMap((workload) =>
      foldersIn(join(store, workload)).map((time) => ({ workload, time }))
    )
    .filter(({ time }) => RUN_NAME.test(time))
    .sort((a, b) => a.time < b.time ? 1 : -1);
}

/** Lists folders, without links such as `latest`. */
function foldersIn(directory: string): string[] {
  return orElse(() => readdirSync(directory, { withFileTypes: true }), [])
    .filter((entry) => entry.isDirectory()).map(({ name }) => name);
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
    // Reading, parsing and `hasRequiredFields` can each throw, and all mean that the file
    // is unusable.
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
  return typeof figures.messagesPerOperation === "number" &&
    (traffic?.types.every(({ type }) => typeof type === "string") ?? true) &&
    limits.every(({ value = 0 }) => typeof value === "number");
}

/**
 * Returns the latest stored test of the same challenge whose figures are fit
 * for comparison: it was valid, and Gyre didn't lag.
 */
export function lastRun(
  { workload, challenge }: Pick<Summary, "workload" | "challenge">,
  hasLimits: boolean,
  store = "store",
): Summary | undefined {
  const comparesRequests = CHALLENGES.get(challenge?.id ?? "")
    ?.showsServiceRequestCount;
  if (!hasLimits && !comparesRequests) return undefined;
  for (const run of storedRuns(store)) {
    const last = run.workload === workload && readResults(store, run);
    if (!last || last.kind === "leaks") continue;
    if (last.challenge?.id !== challenge?.id) continue;
    const hasFigures = comparesRequests
      ? last.verdict === "valid" && last.traffic?.operations
      : last.limits.length > 0;
    if (hasFigures && !last.late) return last;
  }
  return undefined;
}
