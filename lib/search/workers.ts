/** Plays runs in one worker per core. */
import { availableParallelism } from "node:os";
import type { ScriptedRun } from "./programs/draw_run.ts";
import type { Demands } from "./judge.ts";
import type { PlayedRun } from "./programs/play_run.ts";
import { parseExact, stringifyExact } from "../util/exact_json.ts";
import { WatchedWorker } from "./watched_worker.ts";

/** A task for a worker. */
export interface Task {
  run: ScriptedRun;
  demands: Demands;
  /** The worker's number, from 0. */
  core: number;
}

/** Plays runs, several at a time. */
export interface Player {
  /** The number of runs that it plays at once. Further ones wait. */
  readonly size: number;
  play(run: ScriptedRun, demands: Demands): Promise<PlayedRun>;
}

/** The workers. Each starts with its first run. */
export class Workers implements Player {
  readonly size: number = availableParallelism();
  readonly #workers: WatchedWorker<Task>[];
  /** The numbers of the idle workers. */
  readonly #idle: number[];
  readonly #waiting: ((core: number) => void)[] = [];
  /** The functions that reject the runs in progress. */
  readonly #rejects = new Set<(error: Error) => void>();

  /** @param stallSeconds The time without progress after which a run is stopped, in s. */
  constructor(stallSeconds: number) {
    this.#workers = Array.from(
      { length: this.size },
      () => new WatchedWorker("search/programs/worker", stallSeconds),
    );
    this.#idle = [...this.#workers.keys()].reverse();
  }

  /** @throws {WorkerError} The program can't be run, or the run stalled. */
  play(run: ScriptedRun, demands: Demands): Promise<PlayedRun> {
    return new Promise((resolve, reject) => {
      this.#rejects.add(reject);
      this.#play(run, demands).then(resolve, reject)
        .finally(() => this.#rejects.delete(reject));
    });
  }

  async #play(run: ScriptedRun, demands: Demands): Promise<PlayedRun> {
    const core = this.#idle.pop() ??
      await new Promise<number>((resolve) => this.#waiting.push(resolve));
    try {
      const task = { run, demands, core };
      return unpacked(await this.#workers[core]!.ask<PlayedRun>(task));
    } finally {
      const next = this.#waiting.shift();
      if (next) next(core);
      else this.#idle.push(core);
    }
  }

  /** Terminates the workers, and rejects the runs in progress. */
  end(): void {
    for (const reject of this.#rejects) reject(new Error("interrupted"));
    this.#waiting.length = 0;
    for (const worker of this.#workers) worker.end();
  }
}

/** Prepares a run for another thread. A structured clone would lose numbers such as `1.0`. */
export function packed(played: PlayedRun): PlayedRun {
  return withValues(played, stringifyExact);
}

function unpacked(played: PlayedRun): PlayedRun {
  return withValues(played, (text) => parseExact(text as string));
}

/** Converts the values that nodes have returned, in place. */
function withValues(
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
