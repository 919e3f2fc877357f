/** Checks of the nodes while a simulation runs. */
import type { AnyNode } from "../../core/node/node.ts";

/** A check of your own. It runs after every step of a node. */
export interface Check {
  /** The name of the check, used in violations. */
  name: string;
  /**
   * Checks the nodes.
   *
   * @param nodes The running nodes, by id.
   * @param nowMs The simulated time, in ms.
   * @param acted The id of the node that has just done something.
   * @returns The problem, or `undefined` if there is none.
   */
  check(
    nodes: ReadonlyMap<string, AnyNode>,
    nowMs: number,
    acted: string,
  ): string | undefined;
  /**
   * Checks the nodes at the end, when they have had time to recover from all faults.
   *
   * @param nodes The running nodes, by id.
   * @returns The problem, or `undefined` if there is none.
   */
  atEnd?(nodes: ReadonlyMap<string, AnyNode>): string | undefined;
}
