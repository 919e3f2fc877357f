/** Reduces a failing run of a program to a smaller one. */
import { fewer } from "../sim/shrink.ts";
import { type Cut, cutRun, partsOf } from "./cut_run.ts";
import type { ScriptedRun } from "./draw_run.ts";

/** The limits for waits, in ms. The first one with which the run fails is kept. */
const MAX_GAPS_MS = [0, 10, 1000];
const MAX_FAULTS_MS = [100, 1000, 6000];
/** A race may need many timings to show again. They are tried while more requests than this are left. */
const FEW_REQUESTS = 3;
/** The number of rounds in a row that may fail to remove a request then. */
const MAX_IDLE_ROUNDS = 3;

/** A cut, and the failure that it leads to. */
export interface Failing<T> {
  cut: Cut;
  failure: T;
}

/** The environment of {@linkcode shrinkRun}. */
export interface ShrinkContext<T> {
  /** Runs a cut. Returns its failure if that is of the original kind. Two calls may overlap. */
  run(cut: Cut): Promise<T | undefined>;
  /** Whether the time for shrinking is over. */
  isOver(): boolean;
  /** Called after each attempt, with the smallest cut so far. */
  onAttempt(cut: Cut): void;
}

/** Finds a smaller cut of a run that fails in the same way. */
export async function shrinkRun<T>(
  run: ScriptedRun,
  first: Failing<T>,
  context: ShrinkContext<T>,
): Promise<Failing<T>> {
  const shrinker = new RunShrinker(run, first, context);
  // Most bugs don't need faults, and a run without them is easiest to read.
  if (shrinker.left("faults").length > 0) await shrinker.fails({ faults: [] });
  await shrinker.fewer("nodes"); // first, because it makes runs faster
  for (let idle = 0; idle < MAX_IDLE_ROUNDS && !context.isOver();) {
    idle = await shrinker.fewer("requests") ? 0 : idle + 1;
    await shrinker.fewer("faults");
    await shrinker.shorter("maxGapMs", MAX_GAPS_MS);
    await shrinker.fewer("nodes");
    if (shrinker.left("requests").length <= FEW_REQUESTS) break;
  }
  await shrinker.shorter("maxFaultMs", MAX_FAULTS_MS);
  return shrinker.best;
}

type Part = "nodes" | "requests" | "faults";

class RunShrinker<T> {
  best: Failing<T>;
  readonly #run: ScriptedRun;
  readonly #context: ShrinkContext<T>;
  #timings = 0;

  constructor(run: ScriptedRun, first: Failing<T>, context: ShrinkContext<T>) {
    this.best = first;
    this.#run = run;
    this.#context = context;
  }

  left(part: Part): number[] {
    return partsOf(this.#run, this.best.cut)[part];
  }

  /** Removes nodes, requests or faults. Returns whether it could. */
  fewer(part: Part): Promise<boolean> {
    return fewer(
      this.left(part),
      async (rest) =>
        (rest.length > 0 || part !== "nodes") &&
        await this.fails({ [part]: rest }),
      this.#context.isOver,
    );
  }

  /** Lowers a limit for waits, as far as that shortens the run. */
  async shorter(
    limit: "maxGapMs" | "maxFaultMs",
    choices: readonly number[],
  ): Promise<void> {
    const endOf = (cut: Cut) => cutRun(this.#run, cut).timeLimitMs;
    for (const ms of choices) {
      const { cut } = this.best;
      if (endOf({ ...cut, [limit]: ms }) >= endOf(cut)) return;
      if (await this.fails({ [limit]: ms })) return;
    }
  }

  /** Keeps a change if the run still fails. Any change upsets a race, so it also tries a new timing. */
  async fails(change: Cut): Promise<boolean> {
    if (this.#context.isOver()) return false;
    const same = { ...this.best.cut, ...change };
    const cuts = [same, { ...same, timing: ++this.#timings }];
    const failures = await Promise.all(cuts.map(this.#context.run));
    const i = failures.findIndex((failure) => failure !== undefined);
    if (i >= 0) this.best = { cut: cuts[i]!, failure: failures[i]! };
    this.#context.onAttempt(this.best.cut);
    return i >= 0;
  }
}
