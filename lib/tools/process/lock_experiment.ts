/**
 * An experiment is a run that tests whether a failure needs a thread switch.
 * Each thread runs until it blocks, so another thread can overtake it only at
 * the locks that the experiment names. A lock site is an instruction that takes
 * a lock.
 */
import type { Random } from "../../util/random.ts";
import type { Place } from "../languages/shared/place.ts";
import { HOLD_AT_LOCK_ONE_IN, Holds } from "./holds.ts";

/**
 * A lock in a program, and the calls that have led to it. In Python, it is any
 * line at which threads can switch.
 */
export interface LockPlace {
  /** The path of the executable. WebAssembly has none. */
  file: string;
  /**
   * The position of the lock among the program's lock sites. WebAssembly has
   * only site 0.
   */
  site: number;
  /**
   * The addresses in the file, innermost first. WebAssembly has only a hash of
   * them.
   */
  stack: readonly number[];
  /** Only in Python: the place in the source. */
  frame?: Place;
  /** Only in Python: whether the run's seed pauses threads at this place. */
  isChosen?: boolean;
}

/**
 * The action when a thread reaches a lock:
 *
 * - "hold": the thread waits, and the others go on.
 * - "stall": the whole node waits, so the thread is delayed but not overtaken.
 * - "print": the runtime prints the thread's stack, which may end the node.
 */
export type LockAction = "hold" | "stall" | "print";

/** The locks at which an experiment acts, and its action there. */
export interface ExperimentPlan {
  /** The lock sites at which threads stop. Each needs a hardware breakpoint. */
  sites: readonly number[];
  /** Without an action, the places are only recorded. */
  action?: LockAction | undefined;
  /** The mean length of a wait. */
  meanMs: number;
  /** The only place at which the action applies. The default is all places. */
  place?: LockPlace | undefined;
  /** The only node in which the action applies. The default is all nodes. */
  node?: string | undefined;
}

/** A period in which a thread was made to wait at a lock. */
export interface LockWait {
  node: string;
  fromMs: number;
  untilMs: number;
}

/** The observations of one experiment. */
export interface ExperimentRecord {
  /** The number of lock sites in the program. */
  siteCount: number;
  /** The name of the runtime whose threads have stopped at locks. */
  runtime?: string | undefined;
  /**
   * The places by their keys, in the order in which threads first reached them.
   */
  places: Map<string, LockPlace>;
  waits: LockWait[];
}

/** The part of an experiment that one node's process sees. */
export interface NodeExperiment {
  readonly sites: readonly number[];
  /** Notes the number of lock sites in a program that the node runs. */
  recordSiteCount(count: number): void;
  /**
   * Decides on a thread that is about to take a lock. `undefined` lets it go
   * on.
   */
  atLock(
    place: LockPlace,
    runtime: string | undefined,
  ): { action: LockAction; ns: number } | undefined;
}

/** Returns a key that is equal for equal places. */
export function keyOfPlace({ file, stack }: LockPlace): string {
  return `${stack.join()} ${file}`;
}

/** Applies a plan to the nodes of one run, and records their stops at locks. */
export class LockExperiment {
  readonly record: ExperimentRecord = {
    siteCount: 0,
    places: new Map(),
    waits: [],
  };
  readonly #plan: ExperimentPlan;

  constructor(plan: ExperimentPlan) {
    this.#plan = plan;
  }

  /**
   * Creates one node's part of the experiment.
   *
   * @param nowMs Returns the test's time.
   */
  forNode(node: string, random: Random, nowMs: () => number): NodeExperiment {
    const { record } = this;
    const { sites, action, meanMs, place: onlyPlace, node: onlyNode } =
      this.#plan;
    const onlyKey = onlyPlace ? keyOfPlace(onlyPlace) : undefined;
    // With a single place, every visit is a chance that must not be missed.
    const oneIn = onlyPlace ? 1 : HOLD_AT_LOCK_ONE_IN;
    const holds = new Holds(random, meanMs, oneIn);
    return {
      sites,
      recordSiteCount(count) {
        record.siteCount = Math.max(record.siteCount, count);
      },
      atLock(place, runtime) {
        const key = keyOfPlace(place);
        record.places.set(key, place);
        record.runtime = runtime;
        const applies = (!onlyKey || key === onlyKey) &&
          (!onlyNode || node === onlyNode);
        if (!action || !applies) return undefined;
        const fromMs = nowMs();
        const ns = holds.draw(fromMs * 1e6);
        if (ns === undefined) return undefined;
        record.waits.push({ node, fromMs, untilMs: fromMs + ns / 1e6 });
        return { action, ns };
      },
    };
  }
}
