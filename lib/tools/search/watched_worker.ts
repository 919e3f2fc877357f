/** A worker that runs tasks, and is stopped if one hangs. */
import { moduleUrl } from "../util/installation.ts";
import { RunningMethod } from "../modules/running_method.ts";
import { stoppedError, WorkloadError } from "../modules/workload_error.ts";
import { startThread, type Thread } from "../process/worker_thread.ts";

/** A message from a worker. */
export type Answer =
  /** The first message, with the memory of a `RunningMethod`. */
  | { loaded: SharedArrayBuffer }
  /** A heartbeat. In the task "follow", it describes the next step. */
  | { alive: string | undefined }
  /** The size of the smallest run, during `shrink`. */
  | { left: string }
  /** The task's result. */
  | { done: unknown }
  /** The reason why the task has no result. */
  | { failed: WorkerError["kind"] | "workload"; text: string };

/** The error of a task that failed. */
export class WorkerError extends Error {
  /**
   * "usage" means that a flag names something that the seed doesn't have, and
   * "forbidden" that the node does something that is impossible in a
   * simulation.
   */
  readonly kind: "usage" | "forbidden" | "error" | "stalled";

  constructor(kind: WorkerError["kind"], text: string) {
    super(text);
    this.kind = kind;
  }
}

/**
 * Turns the error of a task into the worker's answer.
 *
 * @param describe Returns the text of an error that Gyre has not foreseen.
 */
export function toFailedAnswer(
  error: unknown,
  describe: (error: unknown) => string,
): Answer {
  if (error instanceof WorkloadError) {
    return { failed: "workload", text: error.message };
  }
  if (error instanceof WorkerError) {
    return { failed: error.kind, text: error.message };
  }
  return { failed: "error", text: describe(error) };
}

/** Reverses `toFailedAnswer`. */
function toError({ failed, text }: Extract<Answer, { failed: string }>): Error {
  return failed === "workload"
    ? new WorkloadError(text)
    : new WorkerError(failed, text);
}

/** Returns the error of a stall. It is the workload's if one of its methods was running. */
function toStallError(seconds: number, method: string | undefined): Error {
  if (method) return stoppedError(method, seconds);
  return new WorkerError(
    "stalled",
    `nothing happened for ${seconds} s, as in an endless loop (see --stall-seconds)`,
  );
}

/** Whether an error says that a worker has made no progress. */
export function isStall(error: unknown): boolean {
  return error instanceof WorkerError && error.kind === "stalled";
}

/**
 * A worker that is terminated when it makes no progress. This is the only way
 * to notice and end an endless loop in a node's code.
 */
export class WatchedWorker<Task> {
  /** The time without progress after which the worker is terminated, in s. */
  readonly stallSeconds: number;
  readonly #module: string;
  #worker: Thread | undefined;
  /** Receives the worker's messages about the running task. */
  #onAnswer: ((answer: Answer) => void) | undefined;
  /**
   * Whether the worker has been loaded, which takes a while on a busy machine.
   */
  #isLoaded = false;
  /** The method of a user's workload that the worker is running. */
  #runningMethod: RunningMethod | undefined;
  /** Terminates the worker if it makes no progress. */
  #timer: ReturnType<typeof setTimeout> | undefined;

  /** @param module The worker's path in `lib/`, without extension. */
  constructor(module: string, stallSeconds: number) {
    this.#module = module;
    this.stallSeconds = stallSeconds;
  }

  /**
   * Runs a task.
   *
   * @param onProgress Called with each message before the result.
   * @param stallSeconds The time without progress after which the worker is
   * terminated, in s.
   * @throws {WorkerError} The task failed or stalled.
   * @throws {WorkloadError} The user's workload has a mistake.
   */
  ask<T>(
    task: Task,
    onProgress: (answer: Answer) => void = () => {},
    stallSeconds: number = this.stallSeconds,
  ): Promise<T> {
    this.#worker ??= this.#start();
    const worker = this.#worker;
    return new Promise<T>((resolve, reject) => {
      const finish = () => {
        clearTimeout(this.#timer);
        this.#onAnswer = undefined; // a late sign of life would start the timer again
      };
      const fail = (error: Error) => {
        finish();
        reject(error);
      };
      const stalled = () => {
        const error = toStallError(stallSeconds, this.#runningMethod?.name);
        this.end();
        fail(error);
      };
      if (this.#isLoaded) this.#countDown(stallSeconds, stalled);
      this.#onAnswer = (data) => {
        clearTimeout(this.#timer);
        if ("done" in data) {
          finish();
          return resolve(data.done as T);
        }
        if ("failed" in data) return fail(toError(data));
        if ("loaded" in data) {
          this.#runningMethod = new RunningMethod(data.loaded);
        }
        this.#isLoaded = true; // a worker sends its first message once it is loaded
        this.#countDown(stallSeconds, stalled);
        onProgress(data);
      };
      worker.postMessage(task);
    });
  }

  /**
   * Starts the timer. It counts single seconds: if the whole process is
   * stopped, as by Ctrl-Z, at most one of them passes.
   */
  #countDown(seconds: number, onZero: () => void): void {
    const next = () =>
      seconds > 1 ? this.#countDown(seconds - 1, onZero) : onZero();
    this.#timer = setTimeout(next, Math.min(seconds, 1) * 1000);
  }

  #start(): Thread {
    const worker = startThread<Answer>(
      moduleUrl(this.#module),
      (answer) => {
        // A worker that has been terminated may still have messages on their way.
        if (this.#worker === worker) this.#onAnswer?.(answer);
      },
      (text) => {
        if (this.#worker !== worker) return;
        this.end();
        this.#onAnswer?.({ failed: "error", text });
      },
    );
    return worker;
  }

  /** Terminates the worker. The next task starts another one. */
  end(): void {
    clearTimeout(this.#timer);
    this.#worker?.terminate();
    this.#worker = undefined;
    this.#isLoaded = false;
    this.#runningMethod = undefined;
  }
}
