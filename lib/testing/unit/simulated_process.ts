/** The environment of a node in a simulation or test. */
import type { Journal } from "../../protocols/raft/journal.ts";
import type { Random } from "../../util/random.ts";

/**
 * Deterministic replacements for random numbers, the wall clock and the disk. A
 * simulation and a {@linkcode TestNode} pass them to the node's `setUp`
 * function.
 */
export interface SimulatedProcess {
  /** Random numbers that depend on the seed and the node. */
  readonly random: Random;
  /**
   * Returns the time of the wall clock in ms, like `Date.now()`. The time may
   * jump forwards or backwards.
   */
  wallNow(): number;
  /** The node's disk. It keeps its contents when the node restarts. */
  readonly journal: Journal;
  /**
   * Adds data to the node's part of a simulation's snapshot, such as its role.
   *
   * @param fn Returns plain data, without changing the node. Called for each
   *   snapshot.
   */
  show(fn: () => unknown): void;
}

/**
 * The second argument of `setUp` functions. All members except `journal` are
 * getters on the prototype. Users can therefore pass this object as the options
 * of a function such as `linKv`, which rejects unknown keys.
 */
export class SetUpProcess implements SimulatedProcess {
  /** The node's disk. */
  readonly journal: Journal;
  readonly #process: SimulatedProcess;

  /**
   * @param process The implementation. Its functions are handed out unbound, so
   *   they must not use `this`.
   */
  constructor(process: SimulatedProcess) {
    this.journal = process.journal;
    this.#process = process;
  }

  /** Random numbers that depend on the seed and the node. */
  get random(): Random {
    return this.#process.random;
  }

  /** Returns the time of the wall clock in ms. */
  get wallNow(): () => number {
    return this.#process.wallNow;
  }

  /** Adds data to the node's part of a simulation's snapshot. */
  get show(): (fn: () => unknown) => void {
    return this.#process.show;
  }
}
