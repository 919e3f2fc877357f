/** Passes runs of programs to the workers, and their results back. */
import { memoized } from "../../../util/memoized.ts";
import { analyse, type Analysis } from "../../process/native/executable.ts";
import { idPoolOf } from "../../process/process_ids.ts";
import { createRunFolder, removeRunFolder } from "../../process/run_folder.ts";
import { parseExact, stringifyExact } from "../../../util/exact_json.ts";
import type { Demands } from "../judge.ts";
import type { Workers } from "../workers.ts";
import type { ScriptedRun } from "./draw_run.ts";
import type { Play, PlayedRun } from "./play_run.ts";

/** A task for a worker. */
export interface Task {
  run: ScriptedRun;
  demands: Demands;
  /** The worker's number, from 0. */
  core: number;
  folder: string;
  /** The analysis of the program's code, so that no worker has to make it. */
  analysis: Analysis | undefined;
  /** The time without progress after which the run is ended. */
  stallMs: number;
}

/**
 * Returns a function that plays runs in workers. It throws a `WorkerError` if a
 * run can't start, or stalls.
 */
export function playIn(workers: Workers<Task>): Play {
  /** Each worker's runs use the same path, because its checkpoints contain that path. */
  const pathsByCore = new Map<number, string>();
  const analyseOnce = memoized(analyse);
  const play: Play = (run, demands) => {
    const analysis = analyseOnce(run.bin);
    // A worker that is terminated can't remove its run's folder.
    let folder: string | undefined;
    const removeFolder = () => {
      if (folder) removeRunFolder(folder);
      folder = undefined; // the worker's next run may create it again
    };
    return workers.use(async (worker, core) => {
      folder = createRunFolder(
        run.startsAnew ? undefined : pathsByCore.get(core),
      );
      if (!run.startsAnew) pathsByCore.set(core, folder);
      const stallMs = worker.stallSeconds * 1000;
      const task = { run, demands, core, folder, stallMs, analysis };
      const played = await worker.ask<PlayedRun>(task).finally(removeFolder);
      return convertValuesInPlace(played, (text) => parseExact(String(text)));
    }).finally(removeFolder);
  };
  return withSeparateIds(play);
}

/** Returns the pool of a run's process ids. */
export function poolOf({ seed, script, experiment }: ScriptedRun): number {
  return idPoolOf(seed, script, experiment);
}

/** Makes runs with the same process ids take turns, so that living nodes never share an id. */
export function withSeparateIds(play: Play): Play {
  /** For each pool of ids, the end of its last run. */
  const ends = new Map<number, Promise<void>>();
  return async (run, demands) => {
    const pool = poolOf(run);
    const earlierEnd = ends.get(pool);
    const end = Promise.withResolvers<void>();
    ends.set(pool, end.promise);
    await earlierEnd;
    return await play(run, demands).finally(end.resolve);
  };
}

/**
 * Prepares a run for the parent thread, by replacing its values with their JSON
 * text in place. A structured clone would lose the spelling of numbers such as
 * `1.0`.
 */
export function packForParent(played: PlayedRun): PlayedRun {
  return convertValuesInPlace(played, stringifyExact);
}

/** Converts the values that nodes have returned, in place. */
function convertValuesInPlace(
  played: PlayedRun,
  convert: (value: unknown) => unknown,
): PlayedRun {
  const { history, findings, hints } = played.result;
  for (const entry of history) {
    if (entry.result !== undefined) entry.result = convert(entry.result);
  }
  for (const finding of new Set([...findings, ...hints])) {
    if (finding.values) finding.values = convert(finding.values) as unknown[];
  }
  return played;
}
