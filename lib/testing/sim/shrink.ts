/** Reduces a failing simulation to a smaller one. */
import { copyData } from "../../util/copy_data.ts";
import { isNonEmpty, type NonEmpty } from "../../util/non_empty.ts";
import { identifyProblem, isSameProblem } from "../checkers/same_problem.ts";
import { MIN_ELECTION_NODES } from "../elections/draw_plan.ts";
import type { InterventionAction } from "./cluster/intervention.ts";
import {
  copyOptions,
  SIMULATION_DEFAULTS,
  type SimulationOptions,
} from "./options.ts";
import type { SimulationResult, Violation } from "./result.ts";
import { Simulation } from "./simulation.ts";

const DEFAULT_MAX_RUNS = 300;
/** The result of `findFirstFailing` if no candidate fails. */
const NONE_FAILING = -1;

/** The smallest simulation so far that fails in the same way. */
export interface ShrunkSoFar {
  /** The reduced options, with fewer nodes, faults and operations. */
  options: SimulationOptions;
  /** The result of running with these options. */
  result: SimulationResult;
  /** The number of simulations run so far. */
  runs: number;
}

/** The smallest simulation found that fails in the same way. */
export interface Shrunk extends ShrunkSoFar {
  /**
   * The limit that ended the search, such as "300 runs"; `undefined` if the
   * search is complete.
   */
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
  /**
   * Called with the options of each smaller simulation that fails in the same
   * way. Resolve with `true` to keep that simulation, or `false` to discard
   * it.
   */
  accepts?: (options: SimulationOptions) => Promise<boolean>;
  /**
   * Called after each simulation but the original, with a copy of the smallest one so
   * far. If it is async, the search waits for it.
   */
  onRun?: (best: ShrunkSoFar) => void;
}

/**
 * Finds a smaller simulation that fails in the same way. It first tries to
 * remove all faults, then nodes, operations and single faults. Lists are reduced
 * by halves, quarters, and so on, as in delta debugging (Zeller and Hildebrandt, 2002).
 *
 * A run fails in the same way if the same check fails, and its violation has the same
 * `kind`, `mistake`, `proof` and `type`. If several checks fail, only the most important
 * violation is compared: the first of the workload's checks, or else the first of all.
 *
 * @param options The options of a failing simulation. `onTrace` and `onLog` are dropped.
 * @param limits The limits and callbacks of the search.
 * @throws {Error} The simulation has no violation.
 * @throws {RangeError} `maxRuns` is not a positive integer, or `maxMs` is
 *   negative or `NaN`.
 */
export async function shrink(
  options: SimulationOptions,
  limits: ShrinkOptions = {},
): Promise<Shrunk> {
  const budget = startBudget(limits);
  const callbacks: Callbacks = {
    accepts: limits.accepts?.bind(limits),
    onRun: limits.onRun?.bind(limits),
  };
  const { onTrace: _onTrace, onLog: _onLog, ...silentOptions } = copyOptions(
    options,
  );
  const result = await new Simulation(silentOptions).run();
  const [violation] = rankViolations(result);
  if (violation === undefined) {
    throw new Error(
      `Cannot shrink: seed ${result.seed} has no violation with these options`,
    );
  }
  const shrinker = new Shrinker(violation, budget, callbacks, {
    options: silentOptions,
    result,
  });
  await shrinker.removeAllFaults();
  await shrinker.removeNodes();
  await shrinker.removeOperations(); // before faults, because it makes runs faster
  const hasRemovedFaults = await shrinker.removeFaults();
  // Some operations may only have mattered because of the faults.
  if (hasRemovedFaults) await shrinker.removeOperations();
  const { best, runs, cutShort } = shrinker;
  return { ...best, runs, cutShort };
}

/**
 * Returns a simulation's violations, the most important first. Violations of
 * the workload's checks come first, because they affect clients.
 */
export function rankViolations(
  { violations, findings }: SimulationResult,
): Violation[] {
  const workloadChecks = new Set(findings.map(({ check }) => check));
  const rank = ({ check }: Violation) => workloadChecks.has(check) ? 0 : 1;
  return violations.toSorted((a, b) => rank(a) - rank(b));
}

/** Returns the number of indexes from which `onlyFaults` can select. */
export function countFaults({ faults, elections }: SimulationResult): number {
  return elections?.faultCount ?? faults.length;
}

/** Returns the number of indexes from which `onlyOperations` can select. */
export function countOperations(
  { operations = SIMULATION_DEFAULTS.operations }: SimulationOptions,
  { elections }: SimulationResult,
): number {
  return elections?.operationCount ?? operations;
}

/**
 * Removes ever smaller chunks from a list, as long as a run with the rest still
 * fails. It works from the end: for `[1, 2, 3, 4]`, it tries `[]`, then `[1, 2]`
 * and `[3, 4]`, then `[1, 2, 3]`, and so on.
 *
 * @param findFirstFailing Returns the index of the first candidate that still
 * fails, or -1.
 * @param shouldStop Returns `true` to end the search.
 * @param parallelism The maximum number of candidates per call of `findFirstFailing`.
 * @returns Whether anything was removed. The reduced list is not returned, so
 * `findFirstFailing` must save it.
 */
export async function reduceList(
  list: readonly number[],
  findFirstFailing: (
    candidates: Readonly<NonEmpty<number[]>>,
  ) => Promise<number>,
  shouldStop: () => boolean,
  parallelism = 1,
): Promise<boolean> {
  let kept = list;
  for (const size of chunkSizes(list.length)) {
    // The chunks from this index on have been tried. Removing a chunk doesn't
    // shift the untried items, because they all come before it.
    let end = kept.length;
    while (true) {
      const candidates = omitEachChunk(kept, {
        end,
        size,
        maxCount: parallelism,
      });
      if (!isNonEmpty(candidates) || shouldStop()) break;
      const index = await findFirstFailing(candidates);
      const failing = candidates[index]; // `undefined` for `NONE_FAILING`
      if (failing === undefined) {
        end -= candidates.length * size;
      } else {
        kept = failing;
        // Move past the `index` chunks that must stay, and the removed one. The
        // later candidates still contain the removed chunk, so they are redone.
        end -= (index + 1) * size;
      }
    }
  }
  return kept.length < list.length;
}

/** Halves a length down to 1. For 5, it returns 5, 3, 2 and 1. */
function chunkSizes(length: number): number[] {
  if (length <= 1) return [1];
  return [length, ...chunkSizes(Math.ceil(length / 2))];
}

/**
 * Returns copies of a list that each lack one chunk, going backwards from the
 * index `end`.
 */
function omitEachChunk(
  list: readonly number[],
  { end, size, maxCount }: { end: number; size: number; maxCount: number },
): number[][] {
  const copies: number[][] = [];
  for (let to = end; to > 0 && copies.length < maxCount; to -= size) {
    const from = Math.max(0, to - size);
    copies.push([...list.slice(0, from), ...list.slice(to)]);
  }
  return copies;
}

/** The validated limits of a search, and the time from which `maxMs` counts. */
interface Budget {
  readonly maxRuns: number;
  readonly maxMs: number;
  readonly startedAtMs: number;
}

function startBudget(
  { maxRuns = DEFAULT_MAX_RUNS, maxMs = Infinity }: ShrinkOptions,
): Budget {
  if (!Number.isSafeInteger(maxRuns) || maxRuns < 1) {
    throw new RangeError(
      `'maxRuns' must be a whole number from 1, got ${maxRuns}`,
    );
  }
  const isValidTime = maxMs >= 0; // false for NaN
  if (!isValidTime) {
    throw new RangeError(
      `'maxMs' must be a number from 0, got ${maxMs}`,
    );
  }
  return { maxRuns, maxMs, startedAtMs: performance.now() };
}

/**
 * Returns the smallest cluster size that satisfies `needs` and `elections`, and
 * includes every node that an intervention names.
 */
function minNodeCount(options: SimulationOptions): number {
  const { nodes = SIMULATION_DEFAULTS.nodes, needs = 1, interventions = [] } =
    options;
  const namedIds = new Set(interventions.flatMap(listNamedIds));
  const least = Math.max(needs, options.elections ? MIN_ELECTION_NODES : 1);
  let count = nodes;
  while (count > least && !namedIds.has(`n${count - 1}`)) count--;
  return count;
}

function listNamedIds(action: InterventionAction): string[] {
  if ("groups" in action) return action.groups.flat();
  if ("dest" in action) return [action.src, action.dest];
  return "node" in action ? [action.node] : [];
}

interface Callbacks {
  accepts: ShrinkOptions["accepts"];
  onRun: ShrinkOptions["onRun"];
}

type FailingRun = Pick<ShrunkSoFar, "options" | "result">;

/** Tries smaller simulations, and keeps the smallest that still has one violation. */
class Shrinker {
  best: FailingRun;
  /** The number of simulations run, including the original one. */
  runs = 1;
  /** The limit that has ended the search, if any. */
  cutShort: string | undefined;
  readonly #violation: Violation;
  readonly #budget: Budget;
  readonly #callbacks: Callbacks;

  constructor(
    violation: Violation,
    budget: Budget,
    callbacks: Callbacks,
    best: FailingRun,
  ) {
    this.#violation = violation;
    this.#budget = budget;
    this.#callbacks = callbacks;
    this.best = best;
  }

  /**
   * Tries the run without any faults. Most bugs need none, and such a run is
   * easiest to read.
   */
  async removeAllFaults(): Promise<void> {
    const hasFaults = countFaults(this.best.result) > 0;
    if (hasFaults) await this.#tryChange({ onlyFaults: [] });
  }

  /** Tries cluster sizes in ascending order, and keeps the first that fails. */
  async removeNodes(): Promise<void> {
    const { options } = this.best;
    const { nodes = SIMULATION_DEFAULTS.nodes } = options;
    const { onlyFaults = [], onlyOperations } = options;
    // With fewer nodes, the selected indexes would refer to different faults
    // and operations.
    if (onlyFaults.length > 0 || onlyOperations !== undefined) return;
    for (let count = minNodeCount(options); count < nodes; count++) {
      if (await this.#tryChange({ nodes: count })) return;
    }
  }

  /** Removes faults. Returns whether it removed any. */
  async removeFaults(): Promise<boolean> {
    const length = countFaults(this.best.result);
    const allIndexes = Array.from({ length }, (_, index) => index);
    return await this.#reduce(
      this.best.options.onlyFaults ?? allIndexes,
      (onlyFaults) => this.#tryChange({ onlyFaults }),
    );
  }

  /** Removes planned operations. */
  async removeOperations(): Promise<void> {
    const operations = countOperations(this.best.options, this.best.result);
    // `onlyOperations` can't select final operations, probes, follow-ups or the
    // operations of interventions. Their indexes come after the planned ones.
    const planned = this.best.result.history
      .map(({ index }) => index)
      .filter((index) => index < operations)
      .sort((a, b) => a - b);
    await this.#reduce(
      planned,
      (onlyOperations) => this.#tryChange({ onlyOperations }),
    );
  }

  /**
   * Removes items from a list as long as the run still fails. Returns whether
   * any were removed.
   */
  async #reduce(
    list: readonly number[],
    fails: (list: readonly number[]) => Promise<boolean>,
  ): Promise<boolean> {
    if (list.length === 0) return false;
    // Selecting the whole list may change the run, because the history lacks the
    // operations that never started.
    const failsWithWholeList = await fails(list);
    if (!failsWithWholeList) return false;
    return await reduceList(
      list,
      // Without parallelism, there is only one candidate, at index 0.
      async ([candidate]) => await fails(candidate) ? 0 : NONE_FAILING,
      () => this.#stopIfLimitReached(),
    );
  }

  /**
   * Runs the simulation with changed options, and keeps them if it fails in the
   * same way and `accepts` doesn't reject them. Returns whether it kept them.
   */
  async #tryChange(change: Partial<SimulationOptions>): Promise<boolean> {
    if (this.#stopIfLimitReached()) return false;
    this.runs++;
    const options = { ...this.best.options, ...change };
    const result = await new Simulation(options).run();
    const problem = identifyProblem(rankViolations(result)[0]);
    const isKept = isSameProblem(identifyProblem(this.#violation), problem) &&
      (await this.#callbacks.accepts?.(copyOptions(options)) ?? true);
    if (isKept) this.best = { options, result };
    // The next simulation would blame its nodes for a rejection that isn't awaited.
    await this.#callbacks.onRun?.({
      options: copyOptions(this.best.options),
      result: copyData(this.best.result),
      runs: this.runs,
    });
    return isKept;
  }

  /** Returns whether a limit is reached. If so, records that limit in `cutShort`. */
  #stopIfLimitReached(): boolean {
    const { maxRuns, maxMs, startedAtMs } = this.#budget;
    if (this.runs >= maxRuns) this.cutShort = `${maxRuns} runs`;
    else if (performance.now() - startedAtMs >= maxMs) {
      this.cutShort = `${maxMs / 1000} s`;
    }
    return this.cutShort !== undefined;
  }
}
