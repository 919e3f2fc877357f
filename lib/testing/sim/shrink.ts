/** Reduces a failing simulation to a smaller one. */
import type { SimulationOptions } from "./options.ts";
import type { SimulationResult, Violation } from "./result.ts";
import { Simulation } from "./simulation.ts";

/** The smallest simulation so far that fails in the same way. */
export interface ShrunkSoFar {
  /** Its options, with fewer nodes, faults and operations. */
  options: SimulationOptions;
  /** Its result. */
  result: SimulationResult;
  /** The number of simulations run so far. */
  runs: number;
}

/** The smallest simulation found that fails in the same way. */
export interface Shrunk extends ShrunkSoFar {
  /** The limit that ended the search, such as "300 runs"; `undefined` if the search is complete. */
  cutShort: string | undefined;
}

/** Options of {@linkcode shrink}. */
export interface ShrinkOptions {
  /**
   * The maximum number of simulations to run, from 1.
   *
   * @default {300}
   */
  maxRuns?: number;
  /**
   * The time in ms after which no further simulation starts.
   *
   * @default {Infinity}
   */
  maxMs?: number;
  /** Gets the options of each smaller simulation in which the same check fails. It is kept only if this resolves with `true`. */
  accepts?: (options: SimulationOptions) => Promise<boolean>;
  /** Called after each simulation with the smallest one so far. */
  onRun?: (best: ShrunkSoFar) => void;
}

/**
 * Finds a smaller simulation in which the same check fails. It first tries to
 * remove all faults, then nodes, operations and single faults. Lists are reduced
 * by halves, quarters, and so on, as in delta debugging (Zeller and Hildebrandt, 2002).
 *
 * @param options The options of a failing simulation.
 * @throws {Error} The simulation has no violation.
 * @throws {RangeError} A limit is out of range.
 */
export async function shrink(
  options: SimulationOptions,
  limits: ShrinkOptions = {},
): Promise<Shrunk> {
  checkLimits(limits);
  const startedAt = performance.now();
  const { onTrace: _, onLog: __, ...quiet } = options;
  const result = await new Simulation(quiet).run();
  const check = byImportance(result)[0]?.check;
  if (check === undefined) {
    throw new Error(
      `Cannot shrink: seed ${options.seed} has no violation with these options`,
    );
  }
  const shrinker = new Shrinker(check, limits, startedAt, {
    options: quiet,
    result,
  });
  await shrinker.noFaults();
  await shrinker.fewerNodes();
  await shrinker.fewerOperations(); // before faults, because it makes runs faster
  // Some operations may only have mattered because of the faults.
  if (await shrinker.fewerFaults()) await shrinker.fewerOperations();
  const { best, runs, cutShort } = shrinker;
  return { ...best, runs, cutShort };
}

/**
 * Returns the violations of a simulation, the most important first: those of the
 * workload's checks, which affect clients, and then all others.
 */
export function byImportance(
  { violations, findings }: SimulationResult,
): Violation[] {
  const byWorkload = new Set(findings.map(({ check }) => check));
  const rank = ({ check }: Violation) => byWorkload.has(check) ? 0 : 1;
  return violations.toSorted((a, b) => rank(a) - rank(b));
}

/**
 * Removes ever smaller parts of a list, as long as the rest fails. Returns whether it could.
 *
 * @param firstFailing Returns the index of the first list that fails, or -1.
 * @param width The number of lists that it gets at once, at most.
 */
export async function fewer(
  list: readonly number[],
  firstFailing: (lists: readonly number[][]) => Promise<number>,
  isOver: () => boolean,
  width = 1,
): Promise<boolean> {
  const { length } = list;
  let size = list.length;
  while (size >= 1 && list.length > 0) {
    for (let end = list.length; end > 0 && !isOver();) {
      const count = Math.min(width, Math.ceil(end / size));
      const rests = Array.from({ length: count }, (_, i) => [
        ...list.slice(0, Math.max(0, end - (i + 1) * size)),
        ...list.slice(end - i * size),
      ]);
      const i = await firstFailing(rests);
      if (i >= 0) list = rests[i]!;
      end -= size * (i >= 0 ? i + 1 : count);
    }
    size = size === 1 ? 0 : Math.ceil(size / 2);
  }
  return list.length < length;
}

function checkLimits({ maxRuns = 1, maxMs = 0 }: ShrinkOptions): void {
  if (!Number.isSafeInteger(maxRuns) || maxRuns < 1) {
    throw new RangeError(
      `'maxRuns' must be a whole number from 1, got ${maxRuns}`,
    );
  }
  if (!(maxMs >= 0)) {
    throw new RangeError(
      `'maxMs' must be a number from 0, got ${maxMs}`,
    );
  }
}

class Shrinker {
  best: { options: SimulationOptions; result: SimulationResult };
  runs = 1;
  cutShort: string | undefined;
  readonly #check: string;
  readonly #limits: ShrinkOptions;
  readonly #startedAt: number;

  constructor(
    check: string,
    limits: ShrinkOptions,
    startedAt: number,
    best: Shrinker["best"],
  ) {
    this.#check = check;
    this.#limits = limits;
    this.#startedAt = startedAt;
    this.best = best;
  }

  /** Most bugs don't need faults, and a run without them is easiest to read. */
  async noFaults(): Promise<void> {
    const { faults } = this.best.result;
    if (faults.length > 0) await this.#fails({ onlyFaults: [] });
  }

  async fewerNodes(): Promise<void> {
    const { nodes = 3, needs = 1, onlyFaults, onlyOperations } =
      this.best.options;
    // With fewer nodes, faults and operations have other numbers.
    if (onlyFaults?.length || onlyOperations) return;
    for (let count = needs; count < nodes; count++) {
      if (await this.#fails({ nodes: count })) return;
    }
  }

  /** Removes faults. Returns whether it could. */
  async fewerFaults(): Promise<boolean> {
    const all = this.best.result.faults.map((_, index) => index);
    return await this.#fewer(
      this.best.options.onlyFaults ?? all,
      (onlyFaults) => this.#fails({ onlyFaults }),
    );
  }

  async fewerOperations(): Promise<void> {
    const asked = this.best.result.history
      .filter(({ final, probe, follows }) =>
        !final && !probe && follows === undefined
      )
      .map(({ index }) => index)
      .sort((a, b) => a - b);
    await this.#fewer(
      asked,
      (onlyOperations) => this.#fails({ onlyOperations }),
    );
  }

  /** Reduces a list, if the simulation fails with all of it. Returns whether it could. */
  async #fewer(
    list: readonly number[],
    fails: (list: readonly number[]) => Promise<boolean>,
  ): Promise<boolean> {
    if (list.length === 0 || !await fails(list)) return false;
    return await fewer(
      list,
      async ([rest]) => await fails(rest!) ? 0 : -1,
      () => this.#isOver(),
    );
  }

  /** Runs the simulation with changed options, and keeps them if it still fails. */
  async #fails(change: Partial<SimulationOptions>): Promise<boolean> {
    if (this.#isOver()) return false;
    this.runs++;
    const options = { ...this.best.options, ...change };
    const result = await new Simulation(options).run();
    const isSmaller = byImportance(result)[0]?.check === this.#check &&
      (await this.#limits.accepts?.(options) ?? true);
    if (isSmaller) this.best = { options, result };
    this.#limits.onRun?.({ ...this.best, runs: this.runs });
    return isSmaller;
  }

  /** Whether a limit is reached. */
  #isOver(): boolean {
    const { maxRuns = 300, maxMs = Infinity } = this.#limits;
    if (this.runs >= maxRuns) this.cutShort = `${maxRuns} runs`;
    else if (performance.now() - this.#startedAt >= maxMs) {
      this.cutShort = `${maxMs / 1000} s`;
    }
    return this.cutShort !== undefined;
  }
}
