/**
 * Searches the possible orderings of a system's actions for one that leads to a
 * problem. An ordering is called a schedule.
 */
import { requireSync } from "../../util/require_sync.ts";
import { warnIfAsync } from "../../util/warn_if_async.ts";
import { hashState } from "./hash_state.ts";

/**
 * A system in which several actions may be possible at a time. It is created anew
 * for each schedule, and the same actions must lead to the same state.
 *
 * The methods, and the function that creates the system, must be synchronous. A promise
 * from `act` causes a warning, and any other causes a `TypeError`.
 */
export interface Explorable {
  /**
   * Returns the names of the currently possible actions. Names must not contain
   * commas.
   */
  actions(): readonly string[];
  /**
   * Executes an action. An exception counts as a problem.
   *
   * @param action One of {@linkcode Explorable.actions}.
   */
  act(action: string): void;
  /**
   * Returns the state in a canonical form. Equal states must have the same future.
   * Omit irrelevant data, such as the time, and sort data without an order, such
   * as messages in flight.
   */
  state(): string;
  /**
   * Describes what is wrong with the current state, or returns `undefined` if
   * it is valid.
   */
  problem(): string | undefined;
}

/** Options of {@linkcode explore}. */
export interface ExploreOptions {
  /** Creates the system, always in the same state. */
  start: () => Explorable;
  /**
   * The maximum number of actions in a schedule.
   *
   * @default {Infinity}
   */
  maxDepth?: number;
  /**
   * The maximum number of states. Each takes about 100 bytes.
   *
   * @default {2_000_000}
   */
  maxStates?: number;
  /**
   * The time limit, in ms.
   *
   * @default {Infinity}
   */
  maxMs?: number;
  /** Called with the progress so far after each completed depth that has new states. */
  onDepth?: (soFar: Exploration) => void;
}

/** The result of {@linkcode explore}. */
export interface Exploration {
  /** The number of distinct states reached, including the initial state. */
  states: number;
  /** The number of actions that led to a known state. */
  seenAgain: number;
  /**
   * The schedule length up to which the search is exhaustive. Schedules are not
   * extended from states that have already been visited.
   */
  depth: number;
  /** Whether all reachable states have been explored. */
  complete: boolean;
  /** A shortest schedule that leads to a problem, if one was found. */
  counterexample: Counterexample | undefined;
}

/** A schedule that leads to a problem. {@linkcode replay} repeats it. */
export interface Counterexample {
  /** The actions, in order. */
  schedule: string[];
  /** The problem after the last action. */
  problem: string;
}

/**
 * A schedule as a linked list, so that schedules share common prefixes.
 * `undefined` is the empty schedule.
 */
type Path = { lastAction: string; prefix: Path } | undefined;

const EMPTY_PATH: Path = undefined;

/**
 * Tries all schedules of one action, then of two, and so on, until one leads to a
 * problem or a limit is reached. States are compared by a hash of 53 bits. With a
 * million states, the probability of a collision is about 0.00006. A
 * counterexample is always a shortest one. A lost message needs no action of its
 * own: it is a message that is never delivered.
 *
 * @example Find an order of two actions that leads to a problem
 * ```ts
 * import { explore } from "@gyre/node/sim";
 * import { assertEquals } from "@std/assert";
 *
 * const start = () => {
 *   const said: string[] = [];
 *   return {
 *     actions: () => ["ping", "pong"].filter((word) => !said.includes(word)),
 *     act: (word: string) => said.push(word),
 *     state: () => said.toSorted().join(),
 *     problem: () => said[0] === "pong" ? "it begins with pong" : undefined,
 *   };
 * };
 * assertEquals(explore({ start }).counterexample, {
 *   schedule: ["pong"],
 *   problem: "it begins with pong",
 * });
 * ```
 *
 * @param options The system, and the limits.
 * @throws {RangeError} A limit is negative or not a number.
 */
export function explore(options: ExploreOptions): Exploration {
  const {
    start,
    maxDepth = Infinity,
    maxStates = 2_000_000,
    maxMs = Infinity,
    onDepth = () => {},
  } = options;
  checkLimit(maxDepth, "maxDepth");
  checkLimit(maxStates, "maxStates");
  checkLimit(maxMs, "maxMs");
  const search = new BreadthFirstSearch(start, maxStates, maxMs);
  const { result } = search;
  while (result.counterexample === undefined && result.depth < maxDepth) {
    if (search.deepen() === "stop") break;
    onDepth({ ...result });
  }
  return result;
}

function checkLimit(value: number, name: string): void {
  if (value >= 0) return; // false for NaN
  throw new RangeError(`'${name}' must be a number from 0, got ${value}`);
}

/** The search stops at a counterexample, at a limit, or when no new states remain. */
type NextStep = "continue" | "stop";

/** The state of one call of {@linkcode explore}. */
class BreadthFirstSearch {
  readonly result: Exploration = {
    states: 1,
    seenAgain: 0,
    depth: 0,
    complete: false,
    counterexample: undefined,
  };
  readonly #start: () => Explorable;
  readonly #maxStates: number;
  readonly #deadlineMs: number;
  /** The hashes of all states that have been reached. */
  readonly #seenHashes = new Set<number>();
  /** The paths to the states whose actions have yet to be tried. */
  #frontier: Path[] = [EMPTY_PATH];

  constructor(start: () => Explorable, maxStates: number, maxMs: number) {
    this.#start = start;
    this.#maxStates = maxStates;
    this.#deadlineMs = performance.now() + maxMs;
    const system = create(start);
    const problem = system.problem();
    if (problem !== undefined) {
      this.result.counterexample = { schedule: [], problem };
    }
    this.#seenHashes.add(hashState(system.state()));
  }

  /** Tries all schedules that are one action longer than the longest so far. */
  deepen(): NextStep {
    const paths = this.#frontier;
    this.#frontier = [];
    for (const path of paths) {
      if (performance.now() >= this.#deadlineMs) return "stop";
      if (this.#expand(path) === "stop") return "stop";
    }
    this.result.complete = this.#frontier.length === 0;
    if (this.result.complete) return "stop";
    this.result.depth++;
    return "continue";
  }

  /** Tries each action at the end of a path, and adds new states to the frontier. */
  #expand(path: Path): NextStep {
    const { result } = this;
    const schedule = toSchedule(path);
    let system = this.#recreate(schedule);
    for (const [i, action] of system.actions().entries()) {
      // An action can't be undone, so each needs a system of its own.
      if (i > 0) system = this.#recreate(schedule);
      // Check before skipping known states: the action itself may throw.
      const problem = actAndCheck(system, action);
      if (problem !== undefined) {
        result.counterexample = { schedule: [...schedule, action], problem };
        return "stop";
      }
      const hash = hashState(system.state());
      if (this.#seenHashes.has(hash)) {
        result.seenAgain++;
        continue;
      }
      if (result.states >= this.#maxStates) return "stop";
      this.#seenHashes.add(hash);
      result.states++;
      this.#frontier.push({ lastAction: action, prefix: path });
    }
    return "continue";
  }

  /** Creates a system in the state that a schedule leads to. */
  #recreate(schedule: readonly string[]): Explorable {
    const system = create(this.#start);
    for (const action of schedule) system.act(action);
    return system;
  }
}

/**
 * Repeats a schedule until a problem occurs.
 *
 * @param start Creates the system.
 * @param schedule The actions, in order.
 * @param onAction Called before each action.
 * @returns The problem, if one occurred.
 * @throws {Error} An action is not possible.
 */
export function replay(
  start: () => Explorable,
  schedule: readonly string[],
  onAction: (action: string) => void = () => {},
): string | undefined {
  const system = create(start);
  for (const [i, action] of schedule.entries()) {
    const problem = system.problem();
    if (problem !== undefined) return problem;
    const possible = system.actions();
    if (!possible.includes(action)) {
      const actionNumber = i + 1;
      const choices = possible.join(", ") || "none";
      throw new Error(
        `Action ${actionNumber}, '${action}', is not possible. Possible actions: ${choices}`,
      );
    }
    onAction(action);
    const newProblem = actAndCheck(system, action);
    if (newProblem !== undefined) return newProblem;
  }
  return system.problem();
}

/** Creates a system, and wraps it so that no async method goes unnoticed. */
function create(start: () => Explorable): Explorable {
  const system = requireSync(start(), "start");
  return {
    // The system may return its own list, which the next action changes.
    actions: () => [...requireSync(system.actions(), "actions")],
    act: (action) => warnIfAsync(system.act(action), "act"),
    state: () => requireSync(system.state(), "state"),
    problem: () => requireSync(system.problem(), "problem"),
  };
}

/**
 * Executes an action, and returns the resulting problem, if any. An exception
 * counts as a problem.
 */
function actAndCheck(system: Explorable, action: string): string | undefined {
  try {
    system.act(action);
    return system.problem();
  } catch (error) {
    return `'${action}' throws ${error}`;
  }
}

function toSchedule(path: Path): string[] {
  const schedule: string[] = [];
  for (let rest = path; rest !== undefined; rest = rest.prefix) {
    schedule.push(rest.lastAction);
  }
  return schedule.reverse();
}
