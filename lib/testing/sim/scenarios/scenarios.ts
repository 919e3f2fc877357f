/** The scenarios of `deno task sim` and the playground. */
import type { AnyNode } from "../../../core/node/node.ts";
import { serveBroadcast } from "../../../protocols/solutions/broadcast.ts";
import { callbacks } from "../../../protocols/solutions/callbacks.ts";
import { echo } from "../../../protocols/solutions/echo.ts";
import {
  type GossipedSet,
  serveGSet,
} from "../../../protocols/solutions/g_set.ts";
import { kafka } from "../../../protocols/solutions/kafka.ts";
import { serveCounter } from "../../../protocols/solutions/pn_counter.ts";
import { txnRwRegister } from "../../../protocols/solutions/txn_rw_register.ts";
import { uniqueIds } from "../../../protocols/solutions/unique_ids.ts";
import { plural } from "../../../util/plural.ts";
import {
  broadcastWorkload,
  callbacksWorkload,
  checkCounter,
  checkSet,
  checkTransactions,
  echoWorkload,
  FAULT_KINDS,
  type FaultKind,
  gCounterWorkload,
  gSetWorkload,
  kafkaWorkload,
  linKvWorkload,
  pnCounterWorkload,
  raftChecks,
  txnListAppendWorkload,
  txnRwRegisterWorkload,
  uniqueIdsWorkload,
  type Workload,
} from "../mod.ts";
import {
  callbacksWithPromises,
  linKvProxy,
  txnListAppendProxy,
} from "./nodes.ts";
import { createReplicaSetUp } from "./replicas.ts";
import type { Scenario, SetUp } from "./scenario.ts";

/**
 * All faults except duplication, for nodes that would execute a duplicated
 * request twice.
 */
export const WITHOUT_DUPLICATION: readonly FaultKind[] = FAULT_KINDS
  .filter((kind) => kind !== "duplication");

/**
 * All faults except duplication and crashes, for nodes that also can't afford
 * to lose their in-memory state.
 */
const WITHOUT_DUPLICATION_OR_CRASHES = WITHOUT_DUPLICATION.filter((kind) =>
  kind !== "crash"
);

/**
 * The probability that a node of the "callbacks" scenario uses callbacks rather
 * than promises.
 */
const CALLBACK_STYLE_PROBABILITY = 0.5;

/**
 * Allows a crash to lose values that only the crashed node knew. If the nodes
 * use a service or journals, the workload's original check applies, as `checkStored`.
 */
function allowLossInCrashes(
  workload: Workload,
  checkReads: typeof checkSet | typeof checkCounter,
): Workload {
  return {
    ...workload,
    check: (history) => checkReads(history, { inMemory: true }),
    checkStored: (history) => workload.check(history),
  };
}

/** Returns a set-up function whose nodes show the size of their set in snapshots. */
function showSetSize(serve: (node: AnyNode) => GossipedSet): SetUp {
  return (node, { show }) => {
    const set = serve(node);
    show(() => plural(set.elements().length, "value"));
  };
}

function counterScenario(
  workload: Workload,
  { minDelta }: { minDelta?: number } = {},
): Scenario {
  return {
    setUp: (node, { show }) => {
      const readCounter = serveCounter(node, minDelta);
      show(() => `counter ${readCounter()}`);
    },
    workload: allowLossInCrashes(workload, checkCounter),
    faults: WITHOUT_DUPLICATION,
  };
}

function raftScenario(name: string, workload: Workload): Scenario {
  return {
    setUp: createReplicaSetUp(name),
    workload,
    faults: FAULT_KINDS,
    crashes: "minority", // without a disk, a crashed replica loses its log
    checks: raftChecks,
  };
}

/** The scenarios by name. Most have the name of their workload. */
export const SCENARIOS: Readonly<Record<string, Scenario>> = {
  callbacks: {
    setUp: (node, { random }) =>
      random.chance(CALLBACK_STYLE_PROBABILITY)
        ? callbacks(node)
        : callbacksWithPromises(node),
    workload: callbacksWorkload,
    faults: FAULT_KINDS,
  },
  echo: {
    setUp: echo,
    workload: echoWorkload,
    faults: FAULT_KINDS,
  },
  "unique-ids": {
    setUp: uniqueIds,
    workload: uniqueIdsWorkload,
    faults: FAULT_KINDS,
  },
  "lin-kv": raftScenario("lin-kv", linKvWorkload),
  "kafka-raft": raftScenario("kafka-raft", kafkaWorkload),
  "txn-list-append": raftScenario("txn-list-append", txnListAppendWorkload),
  "txn-rw-register-raft": raftScenario("txn-rw-register-raft", {
    ...txnRwRegisterWorkload,
    check: (history) =>
      checkTransactions(history, { strictSerializable: true }),
  }),
  "lin-kv-proxy": {
    setUp: linKvProxy,
    workload: linKvWorkload,
    faults: WITHOUT_DUPLICATION,
  },
  "g-set": {
    setUp: showSetSize(serveGSet),
    workload: allowLossInCrashes(gSetWorkload, checkSet),
    faults: FAULT_KINDS,
  },
  broadcast: {
    setUp: showSetSize(serveBroadcast),
    workload: allowLossInCrashes(broadcastWorkload, checkSet),
    faults: FAULT_KINDS,
  },
  "g-counter": counterScenario(gCounterWorkload, { minDelta: 0 }),
  "pn-counter": counterScenario(pnCounterWorkload),
  "txn-rw-register": {
    setUp: txnRwRegister,
    workload: txnRwRegisterWorkload,
    faults: WITHOUT_DUPLICATION_OR_CRASHES,
  },
  "txn-list-append-proxy": {
    setUp: txnListAppendProxy,
    workload: txnListAppendWorkload,
    faults: WITHOUT_DUPLICATION,
  },
  kafka: {
    setUp: kafka,
    workload: kafkaWorkload,
    faults: WITHOUT_DUPLICATION_OR_CRASHES,
  },
};
