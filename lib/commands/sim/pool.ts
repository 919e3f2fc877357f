/** Runs simulations in one worker per core, and stops those that hang. */
import { availableParallelism } from "node:os";
import type { Fault, Finding, LogLevel } from "../../sim/mod.ts";
import { moduleUrl } from "../../util/installation.ts";
import type { Choices, SeedResult } from "./plan.ts";
import { startThread, type Thread } from "./threads.ts";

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

/** A message from a worker. */
export type Answer =
  /** It makes progress. For `follow`, this describes the next step. */
  | { alive: string | undefined }
  /** The progress of `shrink`. */
  | { runs: number; left: string }
  /** The task's result. */
  | { done: unknown }
  /** The library refuses the options. `usage` is set if a flag names something that the seed doesn't have. */
  | { refused: string; usage: string | undefined }
  /** The node does something that is impossible in a simulation. */
  | { forbidden: string }
  /** Another error. */
  | { error: string };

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

/** The error of a task that failed. */
export class WorkerError extends Error {
  readonly kind: "usage" | "refused" | "forbidden" | "error" | "stalled";

  constructor(kind: WorkerError["kind"], text: string) {
    super(text);
    this.kind = kind;
  }
}

/** The time after which a step counts as hanging when a stalled seed runs again, in s. */
const FOLLOW_SECONDS = 5;

/**
 * A worker that is terminated when it makes no progress. This is the only way to
 * notice and end an endless loop in a node's code.
 */
export class WatchedWorker {
  readonly #stallSeconds: number;
  #worker: Thread | undefined;
  /** Takes the answers to the running task. */
  #hear: ((answer: Answer) => void) | undefined;
  /** Whether the worker has been loaded, which takes a while on a busy machine. */
  #isUp = false;
  /** Terminates the worker if it makes no progress. */
  #timer: ReturnType<typeof setTimeout> | undefined;

  /** @param stallSeconds The time without progress after which it is terminated, in s. */
  constructor(stallSeconds: number) {
    this.#stallSeconds = stallSeconds;
  }

  /**
   * Runs a task.
   *
   * @param hear Called with each message before the result.
   * @param stallSeconds The time without progress after which the worker is terminated, in s.
   * @throws {WorkerError} The task failed or stalled.
   */
  ask<T>(
    ask: Ask,
    hear: (answer: Answer) => void = () => {},
    stallSeconds: number = this.#stallSeconds,
  ): Promise<T> {
    const worker = this.#worker ??= this.#start();
    return new Promise<T>((resolve, reject) => {
      const end = () => {
        clearTimeout(this.#timer);
        this.#hear = undefined; // a late sign of life would start the timer again
      };
      const fail = (kind: WorkerError["kind"], text: string) => {
        end();
        reject(new WorkerError(kind, text));
      };
      const stalled = () => {
        this.end();
        fail(
          "stalled",
          `nothing happened for ${stallSeconds} s, as in an endless loop (see --stall-seconds)`,
        );
      };
      // Count single seconds: if the whole process is stopped, as by Ctrl-Z, at most one of them passes.
      const wait = (seconds = stallSeconds) => {
        const next = () => seconds > 1 ? wait(seconds - 1) : stalled();
        this.#timer = setTimeout(next, Math.min(seconds, 1) * 1000);
      };
      if (this.#isUp) wait();
      this.#hear = (data) => {
        clearTimeout(this.#timer);
        if ("done" in data) {
          end();
          return resolve(data.done as T);
        }
        if ("refused" in data) {
          return fail(
            data.usage ? "usage" : "refused",
            data.usage ?? data.refused,
          );
        }
        if ("forbidden" in data) return fail("forbidden", data.forbidden);
        if ("error" in data) return fail("error", data.error);
        this.#isUp = true; // it reports this once it is loaded
        wait();
        hear(data);
      };
      worker.postMessage(ask);
    });
  }

  #start(): Thread {
    const worker = startThread<Answer>(
      moduleUrl("commands/sim/worker"),
      (answer) => this.#worker === worker && this.#hear?.(answer),
      (error) => {
        if (this.#worker !== worker) return;
        this.end();
        this.#hear?.({ error });
      },
    );
    return worker;
  }

  /** Runs a stalled seed again, and describes the step that hangs. */
  async follow(choices: Choices): Promise<string> {
    let last = "none: no node had started";
    const seconds = Math.min(this.#stallSeconds, FOLLOW_SECONDS);
    try {
      await this.ask({ task: "follow", choices }, (answer) => {
        if ("alive" in answer) last = answer.alive ?? last;
      }, seconds);
    } catch (error) {
      if ((error as WorkerError).kind === "stalled") return last;
      throw error;
    }
    return "unknown, as it did not hang again. Two runs of the seed differ: see --twice";
  }

  /** Terminates the worker. The next task starts another one. */
  end(): void {
    clearTimeout(this.#timer);
    this.#worker?.terminate();
    this.#worker = undefined;
    this.#isUp = false;
  }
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
  worker: WatchedWorker,
  ask: Ask & { task: "run" },
): Promise<Ran | Stalled> {
  try {
    return await worker.ask<Ran>(ask);
  } catch (error) {
    if ((error as WorkerError).kind !== "stalled") throw error;
    const { message } = error as Error;
    const last = await worker.follow(ask.choices);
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
    () => new WatchedWorker(stallSeconds),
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
