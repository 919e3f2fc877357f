/** Explores the possible orders of events: all short ones, or random long ones. */
import { Random } from "../../util/random.ts";

/**
 * A system in which several actions may be possible at a time. It is created anew
 * for each schedule, and the same actions must lead to the same state.
 */
export interface Explorable {
  /** Returns the names of the possible actions, without commas. */
  actions(): readonly string[];
  /**
   * Executes an action.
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
  /** Returns the problem; `undefined` if there is none. */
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
  /** Called whenever all schedules of some length have been tried. */
  onDepth?: (soFar: Exploration) => void;
}

/** The result of {@linkcode explore}. */
export interface Exploration {
  /** The number of different states, including the first. */
  states: number;
  /** The number of actions that led to a known state. */
  seenAgain: number;
  /** The length up to which all schedules have been tried, except those that continue from a state that a shorter one reaches. */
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

/** The last action before a state, and the state before it. */
interface Reached {
  by: string;
  from: Reached | undefined;
}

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
 * @throws {RangeError} A limit is not a number from 0.
 */
export function explore(options: ExploreOptions): Exploration {
  const {
    start,
    maxDepth = Infinity,
    maxStates = 2_000_000,
    maxMs = Infinity,
    onDepth = () => {},
  } = options;
  for (const [name, value] of Object.entries({ maxDepth, maxStates, maxMs })) {
    if (value >= 0) continue;
    throw new RangeError(
      `'${name}' must be a number from 0, got ${value}`,
    );
  }
  const startedAt = performance.now();
  const first = start();
  const problem = first.problem();
  const seen = new Set([hash(first.state())]);
  const soFar: Exploration = {
    states: 1,
    seenAgain: 0,
    depth: 0,
    complete: false,
    counterexample: problem === undefined
      ? undefined
      : { schedule: [], problem },
  };
  /** The new states that the longest schedules have reached. */
  let frontier: (Reached | undefined)[] = [undefined];
  while (soFar.counterexample === undefined && soFar.depth < maxDepth) {
    const next: Reached[] = [];
    for (const from of frontier) {
      if (performance.now() - startedAt >= maxMs) return soFar;
      const schedule = scheduleOf(from);
      let world: Explorable | undefined = follow(start, schedule);
      for (const by of world.actions()) {
        world ??= follow(start, schedule);
        soFar.counterexample = tryOut(world, by, schedule);
        if (soFar.counterexample !== undefined) return soFar;
        const state = hash(world.state());
        world = undefined;
        if (seen.has(state)) {
          soFar.seenAgain++;
          continue;
        }
        if (soFar.states >= maxStates) return soFar;
        seen.add(state);
        soFar.states++;
        next.push({ by, from });
      }
    }
    if (next.length === 0) {
      soFar.complete = true;
      break;
    }
    frontier = next;
    soFar.depth++;
    onDepth({ ...soFar });
  }
  return soFar;
}

/** Options of {@linkcode walk}. */
export interface WalkOptions {
  /** Creates the system, always in the same state. */
  start: () => Explorable;
  /** The seed of the first walk. Each further walk has the next number. */
  seed: number;
  /**
   * The maximum number of walks.
   *
   * @default {1000}
   */
  walks?: number;
  /**
   * The number of actions per walk.
   *
   * @default {500}
   */
  length?: number;
  /**
   * The time limit, in ms.
   *
   * @default {Infinity}
   */
  maxMs?: number;
}

/**
 * Tries long random schedules. Unlike {@linkcode explore}, it reaches distant
 * states, but not all of them.
 *
 * @param options The system, and the limits.
 * @returns The number of walks, and the first schedule that leads to a problem, if one was found.
 */
export function walk(
  { start, seed, walks = 1000, length = 500, maxMs = Infinity }: WalkOptions,
): { walks: number; counterexample: Counterexample | undefined } {
  const startedAt = performance.now();
  for (let taken = 0; taken < walks; taken++) {
    if (performance.now() - startedAt >= maxMs) {
      return { walks: taken, counterexample: undefined };
    }
    const random = new Random(seed + taken, "walk");
    const world = start();
    const schedule: string[] = [];
    while (schedule.length < length) {
      const actions = world.actions();
      if (actions.length === 0) break;
      const action = random.pick(actions);
      const counterexample = tryOut(world, action, schedule);
      if (counterexample) return { walks: taken + 1, counterexample };
      schedule.push(action);
    }
  }
  return { walks, counterexample: undefined };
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
  const world = start();
  for (const [i, action] of schedule.entries()) {
    const problem = world.problem();
    if (problem !== undefined) return problem;
    const possible = world.actions();
    if (!possible.includes(action)) {
      throw new Error(
        `Action ${i + 1}, '${action}', is not possible. Possible actions: ${
          possible.join(", ") || "none"
        }`,
      );
    }
    onAction(action);
    const thrown = tryOut(world, action, []);
    if (thrown !== undefined) return thrown.problem;
  }
  return world.problem();
}

/** Executes an action. Returns the schedule if it leads to a problem. */
function tryOut(
  world: Explorable,
  action: string,
  before: readonly string[],
): Counterexample | undefined {
  let problem;
  try {
    world.act(action);
    problem = world.problem();
  } catch (error) {
    problem = `'${action}' throws ${error}`;
  }
  return problem === undefined
    ? undefined
    : { schedule: [...before, action], problem };
}

function follow(start: () => Explorable, schedule: readonly string[]) {
  const world = start();
  for (const action of schedule) world.act(action);
  return world;
}

function scheduleOf(reached: Reached | undefined): string[] {
  const schedule: string[] = [];
  for (let at = reached; at !== undefined; at = at.from) schedule.push(at.by);
  return schedule.reverse();
}

/** Combines two multiplicative hashes of 32 bits over UTF-16 code units to 53 bits. Not cryptographic. */
function hash(text: string): number {
  let low = 0x811c9dc5;
  let high = 0x9747b28c;
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    low = Math.imul(low ^ unit, 0x01000193);
    low ^= low >>> 15;
    high = Math.imul(high ^ unit, 0x5bd1e995);
    high ^= high >>> 13;
  }
  return (high >>> 11) * 2 ** 32 + (low >>> 0);
}
