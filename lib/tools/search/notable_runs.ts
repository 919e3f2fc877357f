/** Chooses the run that a search shows, among the runs of all its seeds. */
import type { Played } from "./engine.ts";
import { breaksCheck } from "./judge.ts";
import type { SeedPlan } from "./seed_queue.ts";

/** Keeps the best candidates for the run to show. */
export class NotableRuns {
  readonly #playsAll: boolean;
  /** The best run to show among those that failed a check or had no verdict. */
  #broken: Played | undefined;
  /** The run of the lowest seed that had only a data race. */
  #raced: Played | undefined;
  /** The run of the highest seed. */
  #last: Played | undefined;

  /** @param plan.playsAll Whether the search goes on after a seed has not passed. */
  constructor({ playsAll }: Pick<SeedPlan, "playsAll">) {
    this.#playsAll = playsAll;
  }

  add(run: Played): void {
    if (!this.#last || run.seed > this.#last.seed) this.#last = run;
    if (breaksCheck(run.result)) {
      if (!this.#broken || this.#compare(run, this.#broken) <= 0) {
        this.#broken = run;
      }
    } else if (run.result.outcome !== "valid") {
      if (!this.#raced || run.seed < this.#raced.seed) this.#raced = run;
    }
  }

  /**
   * Returns a failure, or else a data race, or else a run without a verdict, or
   * else the last run.
   */
  choose(): Played | undefined {
    if (this.#broken && hasVerdict(this.#broken)) return this.#broken;
    return this.#raced ?? this.#broken ?? this.#last;
  }

  /** Orders two broken runs. The one that should be shown comes first. */
  #compare(a: Played, b: Played): number {
    // A search that stops early shows the seed at which it stopped. Among all
    // seeds, a failure matters more than a missing verdict.
    if (this.#playsAll && hasVerdict(a) !== hasVerdict(b)) {
      return hasVerdict(a) ? -1 : 1;
    }
    return a.seed - b.seed;
  }
}

function hasVerdict({ result }: Played): boolean {
  return result.outcome !== "unknown";
}
