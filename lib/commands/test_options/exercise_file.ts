/** Reads the file that `-w` names: its workload, and the settings of its exercise. */
import { basename } from "node:path";
import process from "node:process";
import { pathToFileURL } from "node:url";
import { isFile } from "../../tools/languages/shared/folders.ts";
import { toLoadableUrl } from "../../tools/modules/loadable_url.ts";
import { WorkloadError } from "../../tools/modules/workload_error.ts";
import type { WorkloadFile } from "../../tools/modules/workload_file.ts";
import { UsageError } from "../../util/command_line.ts";
import { errorMessage } from "../../util/describe_error.ts";
import { closestName } from "../../util/suggest.ts";
import { readSettings, type Settings } from "./settings.ts";

/** The files that this process has read, by their paths as typed. */
const exercises = new Map<string, Exercise>();

/** A workload's file, with the settings that it exports. */
export interface Exercise extends Settings {
  file: WorkloadFile;
}

/**
 * Loads a workload's file, so that {@linkcode findExercise} knows it.
 *
 * @throws {UsageError} The file doesn't exist.
 * @throws {WorkloadError} The file has a mistake.
 */
export async function loadExercise(path: string): Promise<void> {
  if (!isFile(path)) {
    throw new UsageError(`the workload ${path} does not exist`);
  }
  const url = await toLoadableUrl(
    pathToFileURL(path).href,
    (remove) => process.once("exit", remove),
  ).catch((error) => {
    throw new WorkloadError(`it can't be loaded: ${errorMessage(error)}`);
  });
  const file = { path, url, name: basename(path) };
  const { loadWorkloadFile } = await import(
    "../../tools/modules/workload_file.ts"
  );
  const { settings, ...others } = await loadWorkloadFile(file);
  const misspelt = Object.keys(others).find((name) =>
    closestName(name, ["settings"])
  );
  if (settings === undefined && misspelt !== undefined) {
    throw new WorkloadError(
      `the export '${misspelt}' is unknown: did you mean settings?`,
    );
  }
  exercises.set(path, { file, ...readSettings(settings) });
}

/** Returns the exercise for a value of `-w`, or `undefined` for a built-in workload. */
export function findExercise(
  workload: string | undefined,
): Exercise | undefined {
  return workload === undefined ? undefined : exercises.get(workload);
}
