/** Runs the checks that a simulation's user has added. */
import type { AnyNode } from "../../../core/node/node.ts";
import { checkProblem } from "../check_options.ts";
import type { Check } from "../../checkers/check.ts";
import type { SharedParts } from "./parts.ts";

/** The user's checks. Each problem that they find is a violation. */
export class UserChecks {
  readonly #checks: readonly Check[];
  readonly #parts: SharedParts;
  /** The nodes that were running after the last turn. */
  #nodes: ReadonlyMap<string, AnyNode> = new Map();

  constructor(checks: readonly Check[], parts: SharedParts) {
    this.#checks = checks;
    this.#parts = parts;
  }

  /** The number of checks. */
  get size(): number {
    return this.#checks.length;
  }

  /**
   * Checks the running nodes after a turn.
   *
   * @param acted The node whose turn it was.
   */
  turnEnded(acted: string): void {
    if (this.#checks.length === 0) return;
    const nodes = this.#runningNodes();
    const { nowMs } = this.#parts.scheduler;
    for (const check of this.#checks) {
      this.#report(check, check.check(nodes, nowMs, acted));
    }
  }

  /** Checks the running nodes at the end of the simulation. */
  atEnd(): void {
    for (const check of this.#checks) {
      this.#report(check, check.atEnd?.(this.#runningNodes()));
    }
  }

  #report({ name }: Check, text: string | undefined): void {
    if (text === undefined) return;
    checkProblem(text, name);
    this.#parts.recorder.violated(name, text);
  }

  /** Returns the running nodes. It creates a new map only if they have changed. */
  #runningNodes(): ReadonlyMap<string, AnyNode> {
    let running = 0;
    let isSame = true;
    for (const { id, node } of this.#parts.processes.values()) {
      if (node === undefined) continue;
      running++;
      isSame &&= this.#nodes.get(id) === node;
    }
    if (isSame && running === this.#nodes.size) return this.#nodes;
    const nodes = new Map<string, AnyNode>();
    for (const { id, node } of this.#parts.processes.values()) {
      if (node) nodes.set(id, node);
    }
    return this.#nodes = nodes;
  }
}
