/** Runs tasks in threads of their own, so that one task's checks don't delay another's messages. */
import { startThread, type Thread } from "../../tools/process/worker_thread.ts";
import { runOf } from "../../tools/report/terminal/command_result.ts";
import { parseExact, stringifyExact } from "../../util/exact_json.ts";
import { moduleUrl } from "../../tools/util/installation.ts";
import { onAbort } from "../../util/on_abort.ts";
import { resultOfError } from "../challenges/attempt.ts";
import type { RunContext, Task, TaskResult } from "../challenges/command.ts";

/** A message to a thread. */
export type Order =
  | { command: string; task: Task<unknown>; core: number | undefined }
  | "interrupt";

/** A message from a thread. */
export type Report =
  | { note: string }
  | { progress: string }
  | { started: true }
  | PackedResult;

/** A result whose run's JSON is text, because a structured clone would lose numbers such as `1.0`. */
interface PackedResult {
  result: TaskResult<unknown>;
  json: string | undefined;
}

/** Prepares a result for the way to the main thread. It changes the result, by moving its run's JSON into text. */
export function packResult(result: TaskResult<unknown>): PackedResult {
  const run = runOf(result);
  if (!run) return { result, json: undefined };
  const json = stringifyExact(run.json);
  run.json = {};
  return { result, json };
}

/** Reverses {@linkcode packResult}. Types don't cross threads, so the caller states the type of the options. */
export function unpackResult<Options>(
  { result, json }: PackedResult,
): TaskResult<Options> {
  const run = runOf(result);
  if (run && json) run.json = parseExact(json) as object;
  return result as TaskResult<Options>;
}

/**
 * Keeps one worker thread per slot, and starts it when the slot gets its first
 * task.
 */
export class RowThreads<Options> {
  readonly #command: string;
  readonly #threads = new Map<number, Thread>();
  readonly #listeners = new Map<number, (report: Report | Error) => void>();

  /**
   * Prepares to run the rows of a command in threads.
   *
   * @param command The command's name, such as "gyre test".
   */
  constructor(command: string) {
    this.#command = command;
  }

  /**
   * Runs a task beside others.
   *
   * @param slot A number that no other running task has.
   */
  run(
    slot: number,
    task: Task<Options>,
    context: RunContext,
  ): Promise<TaskResult<Options>> {
    const { signal, core } = context;
    const thread = this.#threads.get(slot) ?? this.#start(slot);
    const send = (order: Order) => thread.postMessage(order);
    send({ command: this.#command, task, core });
    const stopListening = onAbort(signal, () => send("interrupt"));
    return new Promise<TaskResult<Options>>((resolve) =>
      this.#listeners.set(slot, (report) => {
        if (report instanceof Error) resolve(resultOfError(task, report));
        else if ("note" in report) context.note(report.note);
        else if ("progress" in report) context.progress(report.progress);
        else if ("started" in report) context.started();
        else resolve(unpackResult(report));
      })
    ).finally(stopListening);
  }

  #start(slot: number): Thread {
    const tell = (report: Report | Error) =>
      this.#listeners.get(slot)?.(report);
    const url = moduleUrl("commands/table/worker");
    const thread = startThread<Report>(url, tell, (text) => {
      this.#threads.delete(slot);
      tell(new Error(text));
    });
    this.#threads.set(slot, thread);
    return thread;
  }

  /** Ends all threads. */
  end(): void {
    for (const thread of this.#threads.values()) thread.terminate();
    this.#threads.clear();
  }
}
