/** The directory of a test's files, in the place where Maelstrom has them. */
import { mkdirSync, symlinkSync, unlinkSync } from "node:fs";
import { join, resolve } from "node:path";

/** The directory can't be created. */
export class StoreError extends Error {}

/** The directory of a test. */
export interface Store {
  /** Its path. */
  directory: string;
  /** The path to tell the user: `store/latest`, or the directory if there can't be a link. */
  shown: string;
}

/**
 * Creates the directory `store/WORKLOAD/TIME`. The links `store/latest` and
 * `store/WORKLOAD/latest` lead there.
 *
 * @param parent The directory that contains `store`; by default the working directory.
 * @throws {StoreError} It can't be created.
 */
export function createStore(workload: string, parent = ""): Store {
  const time = new Date().toISOString().replaceAll(/[-:]/g, "");
  const store = join(parent, "store");
  const directory = join(store, workload, time);
  try {
    mkdirSync(join(directory, "node-logs"), { recursive: true });
  } catch (error) {
    const { message } = error as Error;
    throw new StoreError(
      `the results can't be written to ${
        resolve(store)
      }: ${message}. Start the test in a directory that you may write to`,
    );
  }
  link(join(store, workload, "latest"), time);
  const latest = join(store, "latest");
  const isLinked = link(latest, join(workload, time));
  return { directory, shown: isLinked ? latest : directory };
}

/** Makes a link, in place of an earlier one; returns whether that was possible. */
function link(path: string, target: string): boolean {
  try {
    unlinkSync(path);
  } catch {
    // There is none, or it can't be removed: then the next call fails.
  }
  try {
    symlinkSync(target, path, "dir");
    return true;
  } catch {
    return false; // Windows may not allow links
  }
}
