/**
 * Creates, lists and removes the directories of runs in `store/`, which has the
 * same layout as Maelstrom's.
 */
import {
  existsSync,
  mkdirSync,
  readdirSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { errorCode, errorMessage } from "../../../util/describe_error.ts";
import { orElse } from "../../../util/or_else.ts";
import type { Variables } from "../../languages/runtime.ts";
import { isInside } from "../../languages/shared/folders.ts";
import { storeVariables } from "../secrets/env_file.ts";
import { leadsTo, removeLink, setLink } from "./links.ts";
import { markRunning } from "./running.ts";

/** Matches the start of a run's name, such as "20261226T043953". */
const RUN_NAME = /^\d{8}T\d{6}/;
const CHOOSE_WRITABLE = "Start the test in a directory that you may write to";

/** The links in `store/` to the latest run. */
const STORE_LINKS: readonly string[] = ["latest", "current"];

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
 * @param env The variables of `--env`. If there are any, other users can't
 * enter the directory.
 * @throws {StoreError} The directory can't be created.
 */
export function createStore(
  workload: string,
  parent = "",
  env: Variables = {},
): Store {
  const store = join(parent, "store");
  let time: string;
  try {
    createStoreFolder(store);
    time = createRunFolder(join(store, workload));
    storeVariables(join(store, workload, time), env);
    markRunning(join(store, workload, time));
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
