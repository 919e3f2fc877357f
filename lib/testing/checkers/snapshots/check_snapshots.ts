/** The check that ends a simulation of nodes with a `Replica`. */
import { isEqualInAnyOrder } from "../../../util/json_difference.ts";
import type { Finding } from "../history.ts";
import { describeFlaw } from "./flaw_words.ts";
import type { MachineRecord } from "./machine_record.ts";
import type { OrderJudge } from "./order_judge.ts";
import {
  type CreateSpareNode,
  NoMachine,
  SpareMachine,
} from "./spare_machine.ts";
import { type Flaw, SnapshotTrial } from "./trial.ts";

/** The name of the check that a wrong `save` or `restore` fails. */
export const SNAPSHOTS_CHECK = "snapshots";

/** A log of this many entries doesn't fit into memory, so its node takes no snapshots. */
const UNREACHABLE_ENTRIES = 1e9;

/** The facts and tools that the check needs besides the record. */
export interface SnapshotContext {
  createNode: CreateSpareNode;
  orderJudge: OrderJudge;
  /** Whether another check has failed. */
  hasFailed: boolean;
}

/**
 * Tests `save` and `restore`. Returns a failure, or a pass that says why `restore`
 * never ran, or else nothing.
 */
export function checkSnapshots(
  record: MachineRecord,
  { createNode, orderJudge, hasFailed }: SnapshotContext,
): Finding[] {
  if (record.compactAfter === undefined) return [];
  const createMachine = () => new SpareMachine(createNode);
  const obstacle = findObstacle(record, createMachine);
  if (obstacle !== undefined) {
    if (record.hasRestored || hasFailed) return [];
    const text = `'restore' never ran, as ${obstacle}`;
    return [{ check: SNAPSHOTS_CHECK, outcome: "pass", text }];
  }
  const trial = new SnapshotTrial(record.calls, createMachine, orderJudge);
  const flaw = trial.findFlaw();
  if (flaw === undefined) return [];
  // A flaw that the run never met must not pass for the cause of its failure.
  if (hasFailed && !hasAffectedRun(flaw, record)) return [];
  const text = describeFlaw(flaw);
  return [{ check: SNAPSHOTS_CHECK, outcome: "fail", text }];
}

/** Every run calls `save`, to compare the replicas. */
function hasAffectedRun({ kind }: Flaw, record: MachineRecord): boolean {
  return record.hasRestored || kind === "save-changes";
}

/** Returns the reason why a trial would prove nothing, if there is one. */
function findObstacle(
  { compactAfter = 0, hasCommands, initialState }: MachineRecord,
  createMachine: () => SpareMachine,
): string | undefined {
  if (compactAfter >= UNREACHABLE_ENTRIES) {
    return `'compactAfter' is ${compactAfter}`;
  }
  if (!hasCommands) return "no command was applied";
  try {
    const spareState = createMachine().readState();
    const isAlike = initialState === undefined ||
      "value" in spareState &&
        isEqualInAnyOrder(spareState.value ?? null, JSON.parse(initialState));
    if (isAlike) return undefined;
    return "'setUp' and 'init' alone don't give a new machine its initial state";
  } catch (error) {
    if (!(error instanceof NoMachine)) throw error;
    return error.message;
  }
}
