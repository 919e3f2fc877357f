/**
 * The registry of the workloads that `gyre test` runs. Each built-in one has a file in
 * `workloads/`.
 */
import { ErrorCode } from "../../util/errors.ts";
import type { KeyOperations, WorkloadOptions } from "./built_in.ts";
import type { Workload } from "./workload.ts";
import { broadcastTest } from "./workloads/broadcast.ts";
import { CALLBACKS_FLAGS, callbacksTest } from "./workloads/callbacks.ts";
import { echoTest } from "./workloads/echo.ts";
import { gCounterTest } from "./workloads/g_counter.ts";
import { gSetTest } from "./workloads/g_set.ts";
import { kafkaTest } from "./workloads/kafka.ts";
import { linKvTest, REGISTER_OPERATIONS } from "./workloads/lin_kv.ts";
import { pnCounterTest } from "./workloads/pn_counter.ts";
import {
  LIST_OPERATIONS,
  txnListAppendTest,
} from "./workloads/txn_list_append.ts";
import { txnRwRegisterTest } from "./workloads/txn_rw_register.ts";
import { uniqueIdsTest } from "./workloads/unique_ids.ts";

/** A workload's factory and its settings for `gyre test`. */
export interface WorkloadEntry {
  /** Creates the workload of one test. */
  create(options: WorkloadOptions): Workload;
  /**
   * Whether the workload exists in Gyre but not in Maelstrom. Tests of such a
   * workload don't imitate Maelstrom's leniency, and their reports don't mention
   * Maelstrom.
   */
  isGyreOnly?: boolean;
  /** Command-line arguments that override the defaults of `gyre test`. */
  defaults?: readonly string[];
  /**
   * The names, without `--`, of the flags that `gyre test` rejects because they would
   * make the workload's checker unsound.
   */
  refused?: readonly string[];
  /** The error codes that a correct node may return in normal operation. */
  expectedErrors?: readonly number[];
  /** The operations of election runs, if nodes may use consensus for this workload. */
  keyOperations?: KeyOperations;
}

/** The built-in workloads, by name. */
export const WORKLOADS: Readonly<Record<string, WorkloadEntry>> = {
  "broadcast": { create: broadcastTest },
  "callbacks": { create: callbacksTest, isGyreOnly: true, ...CALLBACKS_FLAGS },
  "echo": { create: echoTest },
  "g-counter": { create: gCounterTest },
  "g-set": { create: gSetTest },
  "kafka": { create: kafkaTest },
  "lin-kv": {
    create: linKvTest,
    expectedErrors: [ErrorCode.keyDoesNotExist, ErrorCode.preconditionFailed],
    keyOperations: REGISTER_OPERATIONS,
  },
  "pn-counter": { create: pnCounterTest },
  "txn-list-append": {
    create: txnListAppendTest,
    keyOperations: LIST_OPERATIONS,
  },
  "txn-rw-register": { create: txnRwRegisterTest },
  "unique-ids": { create: uniqueIdsTest },
};

/** The names of the built-in workloads. */
export const WORKLOAD_NAMES: readonly string[] = Object.keys(WORKLOADS);

/** The workloads that this thread has loaded from files, by name. */
const loadedWorkloads = new Map<string, WorkloadEntry>();

/** Registers the workload of a user's file. */
export function addWorkload(name: string, entry: WorkloadEntry): void {
  loadedWorkloads.set(name, entry);
}

/** Returns a built-in or a loaded workload. Only the simulator has further ones. */
export function findWorkload(name: string): WorkloadEntry | undefined {
  return loadedWorkloads.get(name) ?? WORKLOADS[name];
}

/**
 * Creates the workload of one test.
 *
 * @throws {RangeError} If the workload is unknown.
 */
export function createWorkload(
  name: string,
  options: WorkloadOptions,
): Workload {
  const workload = findWorkload(name)?.create(options);
  if (!workload) throw new RangeError(`Unknown workload "${name}"`);
  const endsLikeMaelstrom = Object.hasOwn(WORKLOADS, name);
  // A spread would lose the workload's getters.
  return Object.assign(workload, { endsLikeMaelstrom });
}

/** Whether the named workload exists in Gyre but not in Maelstrom. */
export function isGyreOnlyWorkload(name: string): boolean {
  return findWorkload(name)?.isGyreOnly ?? false;
}
