/** A worker thread with a copy of a growing history. */
import type { HistoryEntry } from "../../checkers/history.ts";
import { startThread, type Thread } from "../../process/worker_thread.ts";
import { deferred } from "../../util/deferred.ts";
import { stringifyExact } from "../../util/exact_json.ts";
import { moduleUrl } from "../../util/installation.ts";
import { isOpen } from "../load.ts";
import type { TestOptions } from "../options.ts";

/** A new or changed operation. Its result is text, as a structured clone would lose numbers such as `1.0`. */
export interface Change {
  position: number;
  entry: HistoryEntry;
  result: string | undefined;
}

export interface Question {
  options: TestOptions;
  changes: Change[];
}

export interface Answer {
  isCertain: boolean;
  /** The duration of the check. */
  ms: number;
}

export class CheckerThread {
  readonly #options: TestOptions;
  readonly #history: readonly HistoryEntry[];
  readonly #thread: Thread;
  #answer = deferred<Answer>();
  /** The number of operations in the copy. */
  #copied = 0;
  /** The positions of those that had not ended when they were copied. */
  #open: number[] = [];

  constructor(options: TestOptions, history: readonly HistoryEntry[]) {
    this.#options = options;
    this.#history = history;
    this.#thread = startThread<Answer>(
      moduleUrl("runner/fail_fast/worker"),
      (answer) => this.#answer.resolve(answer),
      () => {}, // the test then runs to its end, where the same checks follow
    );
  }

  /** Updates the copy, and checks it. Calls must not overlap. */
  check(): Promise<Answer> {
    const history = this.#history;
    const positions = this.#open;
    while (this.#copied < history.length) positions.push(this.#copied++);
    this.#open = positions.filter((position) => isOpen(history[position]!));
    const changes = positions.map((position): Change => {
      const { result, ...entry } = history[position]!;
      const text = result === undefined ? undefined : stringifyExact(result);
      return { position, entry, result: text };
    });
    const question: Question = { options: this.#options, changes };
    this.#answer = deferred();
    this.#thread.postMessage(question);
    return this.#answer.promise;
  }

  end(): void {
    this.#thread.terminate();
  }
}
