/**
 * Keeps snapshots of a simulation's recent steps, so that going back to them is
 * immediate.
 */
import type { Snapshot } from "../../lib/testing/sim/mod.ts";

/** The maximum number of states. */
const MAX_STATES = 2000;
/**
 * The maximum number of pending RPCs in all states together. Each state has a
 * copy of them, and a node that leaks has thousands.
 */
const MAX_PENDING = 200_000;

/** A bounded cache of snapshots, by step number. */
export class StepHistory {
  /** The states in insertion order, so that the oldest is evicted first. */
  readonly #states = new Map<number, Snapshot>();
  #pendingCount = 0;

  /** Adds the state after a step. */
  add(state: Snapshot): void {
    if (this.#states.has(state.steps)) return;
    this.#states.set(state.steps, state);
    this.#pendingCount += countPending(state);
    for (const oldest of this.#states.values()) {
      const isWithinLimits = this.#states.size <= MAX_STATES &&
        this.#pendingCount <= MAX_PENDING;
      if (isWithinLimits) return;
      this.#remove(oldest);
    }
  }

  /** Returns the state after a step, if it is known. */
  at(step: number): Snapshot | undefined {
    return this.#states.get(step);
  }

  /** Discards the states after a step, because the run has changed there. */
  forgetAfter(step: number): void {
    for (const state of this.#states.values()) {
      if (state.steps > step) this.#remove(state);
    }
  }

  #remove(state: Snapshot): void {
    this.#states.delete(state.steps);
    this.#pendingCount -= countPending(state);
  }
}

/** Counts the pending RPCs of all nodes. */
export function countPending({ nodes }: Snapshot): number {
  return nodes.reduce((sum, { pending }) => sum + pending.length, 0);
}
