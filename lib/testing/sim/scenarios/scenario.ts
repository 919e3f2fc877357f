/** A workload with nodes that implement it. */
import type { AnyNode } from "../../../core/node/node.ts";
import type { Check, FaultKind, SimulatedProcess, Workload } from "../mod.ts";

/** Sets up a node of a simulation. */
export type SetUp = (node: AnyNode, process: SimulatedProcess) => void;

/** A workload, nodes that implement it, and the faults that they tolerate. */
export interface Scenario {
  /** Sets up a node. */
  setUp: SetUp;
  /** Generates the operations and checks the history. */
  workload: Workload;
  /** The kinds of faults that the nodes tolerate. */
  faults: readonly FaultKind[];
  /**
   * The nodes that may crash.
   *
   * @default {"all"}
   */
  crashes?: "all" | "minority";
  /** Creates checks to run in addition to the workload's checker. */
  checks?: () => Check[];
}
