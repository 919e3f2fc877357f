/** Runs the checks that a simulation's user has added. */
import type { AnyNode } from "../../../core/node/node.ts";
import { show } from "../../../core/rpc/message.ts";
import { requireSync } from "../../../util/require_sync.ts";
import type { Check } from "../../checkers/check.ts";
import type { SharedParts } from "./parts.ts";

/**
 * The user's checks. Each problem that they find is a violation.
 *
 * Promise: The user's own checks find no problem.
 * Source: docs/reference/simulation.md#your-own-checks
 */
export class UserChecks {
  readonly #checks: readonly Check[];
  readonly #parts: SharedParts;
  /** The cached result of `#runningNodes`. */
  #cachedNodes: ReadonlyMap<string, AnyNode> = new Map();

  constructor(parts: SharedParts) {
    this.#checks = parts.checks;
    this.#parts = parts;
  }

  /**
   * Checks the running nodes after one of them has handled a message or a timer.
   *
   * @param actingNode The id of the node that has just run.
   */
  runAfterTurn(actingNode: string): void {
    const { nowMs } = this.#parts.scheduler;
    for (const check of this.#checks) {
      this.#report(check, check.check(this.#runningNodes(), nowMs, actingNode));
    }
  }

  /** Checks the running nodes at the end of the simulation. */
  runAtEnd(): void {
    // An election run ends before the nodes have had time to agree.
    if (this.#parts.options.elections) return;
    for (const check of this.#checks) {
      this.#report(check, check.atEnd?.(this.#runningNodes()));
    }
  }

  /**
   * Records a check's problem, if there is one, as a violation.
   *
   * @throws {TypeError} The check returned neither a string nor `undefined`.
   */
  #report({ name }: Check, problem: unknown): void {
    if (problem === undefined) return;
    requireSync(problem, name);
    if (typeof problem !== "string") {
      const actual = show(problem);
      throw new TypeError(
        `the check '${name}' must return a string that describes the problem, or undefined if there is none, got ${actual}`,
      );
    }
    this.#parts.recorder.recordViolation(name, problem);
  }

  /**
   * Returns the running nodes. The map is cached until a node starts or stops, or a
   * check changes it.
   */
  #runningNodes(): ReadonlyMap<string, AnyNode> {
    if (!this.#haveNodesChanged()) return this.#cachedNodes;
    const nodes = new Map<string, AnyNode>();
    for (const { id, node } of this.#parts.processes.values()) {
      if (node) nodes.set(id, node);
    }
    this.#cachedNodes = nodes;
    return nodes;
  }

  #haveNodesChanged(): boolean {
    let runningCount = 0;
    for (const { id, node } of this.#parts.processes.values()) {
      if (this.#cachedNodes.get(id) !== node) return true;
      if (node) runningCount++;
    }
    return this.#cachedNodes.size !== runningCount;
  }
}
