/** Runs simulations in one worker per core, and stops those that hang. */
import { availableParallelism } from "node:os";
import type { Fault, Finding, LogLevel } from "../../sim/mod.ts";
import type { Choices, SeedResult } from "./plan.ts";
import { WatchedWorker, WorkerError } from "../watched_worker.ts";

/** A task for a worker. */
export type Ask =
  /** Loads the node's module, and plans the seed's run. */
  | { task: "load"; choices: Choices }
  /** Runs a seed. */
  | { task: "run"; choices: Choices; logLevel?: LogLevel; keepsTrace?: boolean }
  /** Runs a seed, and describes each step before it starts. */
  | { task: "follow"; choices: Choices }
  /** Looks for a smaller failing run. */
  | { task: "shrink"; choices: Choices; seconds: number; showsErrors: boolean };

/** The result of `run`. */
export interface Ran {
  result: SeedResult;
  nodes: number;
  operations: number;
  faults: Fault[];
  findings: Finding[];
  /** Errors in the nodes' code. */
  errors: string[];
  trace: string[];
}

/** The time after which a step counts as hanging when a stalled seed runs again, in s. */
const FOLLOW_SECONDS = 5;

/** Creates a worker for simulations. */
export function simWorker(stallSeconds: number): WatchedWorker<Ask> {
  return new WatchedWorker("search/nodes/worker", stallSeconds);
}

/** Runs a stalled seed again, and describes the step that hangs. */
async function follow(
  worker: WatchedWorker<Ask>,
  choices: Choices,
): Promise<string> {
  let last = "none: no node had started";
  const seconds = Math.min(worker.stallSeconds, FOLLOW_SECONDS);
  try {
    await worker.ask({ task: "follow", choices }, (answer) => {
      if ("alive" in answer) last = answer.alive ?? last;
    }, seconds);
  } catch (error) {
    if ((error as WorkerError).kind === "stalled") return last;
    throw error;
  }
  return "unknown, as it did not hang again. Two runs of the seed differ: see --twice";
}

/** A seed that did not end. */
export interface Stalled {
  seed: number;
  /** Describes the step that hangs. */
  stalled: string;
}

/**
 * Runs a seed.
 *
 * @throws {WorkerError} The task failed.
 */
export async function runSeed(
  worker: WatchedWorker<Ask>,
  ask: Ask & { task: "run" },
): Promise<Ran | Stalled> {
  try {
    return await worker.ask<Ran>(ask);
  } catch (error) {
    if ((error as WorkerError).kind !== "stalled") throw error;
    const { message } = error as Error;
    const last = await follow(worker, ask.choices);
    return {
      seed: ask.choices.seed,
      stalled: `${message}. Last step: ${last}`,
    };
  }
}

/**
 * Runs several seeds in parallel.
 *
 * @param stallSeconds The time without progress after which a seed is stopped, in s.
 * @param next Returns the next seed's choices; `undefined` if there are no more.
 * @param done Called with each result, in the order in which the seeds end.
 * @throws {WorkerError} A seed could not run. The message names it.
 */
export async function runAll(
  stallSeconds: number,
  next: () => Choices | undefined,
  done: (result: SeedResult | Stalled) => void,
): Promise<void> {
  const workers = Array.from(
    { length: availableParallelism() },
    () => simWorker(stallSeconds),
  );
  try {
    await Promise.all(workers.map(async (worker) => {
      for (let choices = next(); choices; choices = next()) {
        const ran = await runSeed(worker, { task: "run", choices })
          .catch(({ kind, message }: WorkerError) => {
            const what = kind === "forbidden" ? `the node ${message}` : message;
            throw new WorkerError(kind, `seed ${choices!.seed}: ${what}`);
          });
        done("stalled" in ran ? ran : ran.result);
      }
    }));
  } finally {
    for (const worker of workers) worker.end(); // after an error, others still run
  }
}
