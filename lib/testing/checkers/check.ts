/** The interface for invariant checks that run during a simulation. */
import type { AnyNode } from "../../core/node/node.ts";

/**
 * A custom invariant check. It runs each time a node takes a step. Its methods must
 * be synchronous: a simulation fails with a `TypeError` if one returns a promise.
 */
export interface Check {
  /** The name of the check, used in violations. */
  name: string;
  /**
   * Checks the nodes.
   *
   * @param nodes The running nodes, by id.
   * @param nowMs The simulated time, in ms.
   * @param steppedNodeId The id of the node that took the step.
   * @returns A description of the problem, or `undefined` if there is none.
   */
  check(
    nodes: ReadonlyMap<string, AnyNode>,
    nowMs: number,
    steppedNodeId: string,
  ): string | undefined;
  /**
   * Checks the nodes at the end, when they have had time to recover from all faults.
   *
   * @param nodes The running nodes, by id.
   * @returns A description of the problem, or `undefined` if there is none.
   */
  atEnd?(nodes: ReadonlyMap<string, AnyNode>): string | undefined;
}
