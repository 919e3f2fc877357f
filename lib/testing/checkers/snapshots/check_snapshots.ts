/** The check that ends a simulation of nodes with a `Replica`. */
import { parseJson } from "../../../util/json.ts";
import type { Finding, Hint } from "../history.ts";
import { isReordering } from "../replicas/results.ts";
import { Experiment } from "./experiment.ts";
import { describeDoubt, describeFlaw } from "./flaw_words.ts";
import type { MachineRecord } from "./machine_record.ts";
import type { OrderJudge } from "./order_judge.ts";
import {
  type CreateSpareNode,
  MethodFailure,
  NoMachine,
  SpareMachine,
} from "./spare_machine.ts";
import { type Flaw, SnapshotTrial } from "./trial.ts";

/** The name of the check that a wrong `save` or `restore` fails. */
export const SNAPSHOTS_CHECK = "snapshots";

/** A log of this many entries doesn't fit into memory, so its node takes no snapshots. */
const UNREACHABLE_ENTRIES = 1e9;

/** The number of calls that reveal a machine's initial state. */
const FIRST_CALLS = 100;

/** The facts and tools that the check needs besides the record. */
export interface SnapshotContext {
  createNode: CreateSpareNode;
  orderJudge: OrderJudge;
  /** Whether another check has failed. */
  hasFailed: boolean;
}

/** The outcome of the check. A plain pass has neither field. */
export interface SnapshotVerdict {
  /** A failure, or a pass that says why `restore` never ran. */
  finding?: Finding;
  hint?: Hint;
}

/**
 * Tests `save` and `restore`.
 *
 * Promise: A machine that has restored a snapshot gives the same results as one
 * that has applied every command.
 * Source: docs/reference/simulation.md#save-and-restore
 */
export function checkSnapshots(
  record: MachineRecord,
  { createNode, orderJudge, hasFailed }: SnapshotContext,
): SnapshotVerdict {
  if (record.compactAfter === undefined) return {};
  const check = SNAPSHOTS_CHECK;
  const createMachine = () => new SpareMachine(createNode);
  const obstacle = findObstacle(record, createMachine, orderJudge);
  if (obstacle !== undefined) {
    if (record.hasRestored || hasFailed) return {};
    const text = `'restore' never ran, as ${obstacle}`;
    return { finding: { check, outcome: "pass", text } };
  }
  const trial = new SnapshotTrial(record, createMachine, orderJudge);
  const flaw = trial.findFlaw();
  if (flaw === undefined) {
    const { doubt } = trial;
    return doubt ? { hint: { check, text: describeDoubt(doubt) } } : {};
  }
  // A flaw that the run never met must not pass for the cause of its failure.
  if (hasFailed && !hasAffectedRun(flaw, record)) return {};
  return { finding: { check, outcome: "fail", text: describeFlaw(flaw) } };
}

/** Every run calls `save`, to compare the replicas. */
function hasAffectedRun({ kind }: Flaw, record: MachineRecord): boolean {
  return record.hasRestored || kind === "save-changes";
}

/** Returns the reason why a trial would prove nothing, if there is one. */
function findObstacle(
  record: MachineRecord,
  createMachine: () => SpareMachine,
  orderJudge: OrderJudge,
): string | undefined {
  const { compactAfter = 0, hasCommands } = record;
  if (compactAfter >= UNREACHABLE_ENTRIES) {
    return `'compactAfter' is ${compactAfter}`;
  }
  if (!hasCommands) return "no command was applied";
  try {
    if (startsAlike(record, createMachine, orderJudge)) return undefined;
    return "'setUp' and 'init' alone don't give a new machine its initial state";
  } catch (error) {
    if (!(error instanceof NoMachine)) throw error;
    return error.message;
  }
}

/**
 * Whether a spare machine starts as those of the run did. If it saves another state,
 * that may be due to a label, and the results of the first calls decide.
 *
 * @throws {NoMachine} A spare node has no replica.
 */
function startsAlike(
  { initialState, calls }: MachineRecord,
  createMachine: () => SpareMachine,
  orderJudge: OrderJudge,
): boolean {
  const spareState = createMachine().readState();
  if (initialState === undefined) return true;
  if (!("value" in spareState)) return false;
  if (isReordering(spareState, { value: parseJson(initialState) })) {
    return true;
  }
  const firstCalls = calls.slice(0, FIRST_CALLS);
  const experiment = new Experiment(firstCalls, createMachine, orderJudge);
  try {
    return experiment.findDifference(() => {
      const machine = createMachine();
      machine.restore(`{"state":${initialState}}`);
      return machine;
    }) === undefined;
  } catch (error) {
    if (!(error instanceof MethodFailure)) throw error;
    return false;
  }
}
