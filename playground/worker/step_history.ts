/**
 * Keeps snapshots of a simulation's recent steps, so that going back to them is
 * immediate.
 */
import type { Snapshot } from "../../lib/testing/sim/mod.ts";

/** The maximum number of states. */
const MAX_STATES = 2000;

/** A bounded cache of snapshots, by step number. */
export class StepHistory {
  /** The states in insertion order, so that the oldest is evicted first. */
  readonly #states = new Map<number, Snapshot>();

  /** Adds the state after a step. */
  add(state: Snapshot): void {
    if (this.#states.has(state.steps)) return;
    this.#states.set(state.steps, state);
    if (this.#states.size <= MAX_STATES) return;
    const [oldest] = this.#states.keys();
    if (oldest !== undefined) this.#states.delete(oldest);
  }

  /** Returns the state after a step, if it is known. */
  at(step: number): Snapshot | undefined {
    return this.#states.get(step);
  }

  /** Discards the states after a step, because the run has changed there. */
  forgetAfter(step: number): void {
    for (const keptStep of this.#states.keys()) {
      if (keptStep > step) this.#states.delete(keptStep);
    }
  }
}
