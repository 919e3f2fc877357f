/** The facts that a watch keeps from one round to the next. */
import type { Ending } from "../../../tools/diagnosis/analysis/ending.ts";
import { findReservation } from "../../../tools/diagnosis/analysis/reservations.ts";
import { removeStored } from "../../../tools/report/store/store.ts";
import {
  isFinding,
  type Round,
  type RoundEvent,
  type StepResult,
} from "../../shared/round/round.ts";

/** Learns from the events of each round, and removes the runs that later ones supersede. */
export class Memory {
  /** By challenge: whether its latest test passed. */
  readonly #tests = new Map<string, boolean>();
  /** The challenges whose latest search found a failure. */
  readonly #findings = new Set<string>();
  /** By name: the path of the latest complete run that this watch has stored. */
  readonly #kept = new Map<string, string>();
  /** The files that have changed since the last complete round. */
  readonly #changed = new Set<string>();
  /** The notes that complete rounds have printed. */
  readonly #said = new Set<string>();

  /** The facts that the next round gets. */
  get facts(): Omit<Round, "args" | "isSeedDrawn" | "journal"> {
    const names = [...new Set([...this.#tests.keys(), ...this.#findings])];
    const passed = names.filter((name) =>
      this.#tests.get(name) && !this.#findings.has(name)
    );
    return {
      passed,
      failed: names.filter((name) => !passed.includes(name)),
      changed: [...this.#changed],
      said: [...this.#said],
    };
  }

  addChanges(files: readonly string[]): void {
    for (const file of files) this.#changed.add(file);
  }

  /**
   * Notes a round's events, and removes the runs that are cancelled or superseded.
   *
   * @param isWhole Whether the round ran to its end. Otherwise, the user may not have read its notes.
   */
  learn(events: readonly RoundEvent[], isWhole: boolean): void {
    if (isWhole) this.#changed.clear();
    // Collect the paths of all runs, and then remove those that are no longer kept.
    const stored = new Set(this.#kept.values());
    for (const event of events) {
      switch (event.kind) {
        case "began":
          stored.add(event.path);
          break;
        case "stored":
          this.#kept.delete(event.name);
          if (event.path === undefined) break;
          stored.add(event.path);
          this.#kept.set(event.name, event.path);
          break;
        case "said":
          if (isWhole) this.#said.add(event.text);
          break;
        case "result":
          this.#noteResult(event);
      }
    }
    for (const path of this.#kept.values()) stored.delete(path);
    for (const path of stored) removeStored(path);
  }

  #noteResult({ step, name, ending }: StepResult): void {
    if (ending === undefined) return;
    if (step === "test") this.#tests.set(name, isSettled(ending));
    else if (isFinding(ending)) this.#findings.add(name);
    else this.#findings.delete(name);
  }
}

/**
 * Whether a test counts as passed, so that the next round may use a new seed. A pass with
 * a stuck node doesn't. Other reservations are often permanent, and would keep a seed forever.
 */
function isSettled({ grade, reservations }: Ending): boolean {
  return grade === "valid" && !findReservation(reservations, "stuck");
}
