/** Sets up the simulated nodes that replicate their state with Raft. */
import type { AnyNode } from "../../../core/node/node.ts";
import {
  REPLICA_DEFAULTS,
  type ReplicaOptions,
} from "../../../protocols/raft/options.ts";
import { linKv } from "../../../protocols/solutions/lin_kv.ts";
import { replicatedKafka } from "../../../protocols/solutions/replicated_kafka.ts";
import {
  replicatedTxnRwRegister,
  txnListAppend,
} from "../../../protocols/solutions/transactions.ts";
import { Random } from "../../../util/random.ts";
import { addMiddleware } from "../cluster/middleware.ts";
import { DEFAULT_LATENCY } from "../cluster/network.ts";
import type { LinkedOptions } from "../link.ts";
import { SIMULATION_DEFAULTS } from "../options.ts";
import { withElections, withLateMessages } from "./disturbances.ts";
import type { Scenario, SetUp } from "./scenario.ts";
import { showReplica } from "./show_replica.ts";

/** The function that sets up a replica, by the name of its workload. */
const REPLICAS: Readonly<
  Record<string, (node: AnyNode, options: ReplicaOptions) => void>
> = {
  "lin-kv": linKv,
  "txn-list-append": txnListAppend,
  "kafka-raft": replicatedKafka,
  "txn-rw-register-raft": replicatedTxnRwRegister,
};

/** The workloads whose nodes replicate by Raft. */
export const REPLICATED: ReadonlySet<string> = new Set(Object.keys(REPLICAS));

/** The values from which each replica draws its `compactAfter`, in log entries. */
const COMPACTION_THRESHOLDS = [4, 40, 1000];
/** The values from which each replica draws its `maxMessageSize`. */
const MESSAGE_SIZES = [1000, 16_384];
/** A `maxMessageSize` with room for only one log entry. */
const SINGLE_ENTRY_SIZE = 100;
/** From this many operations on, a snapshot would need too many messages of that size. */
const MANY_OPERATIONS = 1000;
/** Timeouts that cause many elections. They need a fast network. */
const SHORT_TIMEOUTS = { electionTimeoutMs: 100, heartbeatMs: 25 };
/** The highest mean latency of a fast network. */
const FAST_LATENCY_MS = 5;
/** The usual interval at which a node may cause an extra election. */
const ELECTION_INTERVAL_MS = 100;

/** Options of a simulated replica. */
export interface SimulatedReplicaOptions extends ReplicaOptions {
  /**
   * Whether the replica's term, vote and log survive a crash.
   *
   * @default {false}
   */
  hasDisk?: boolean | undefined;
}

/**
 * Returns the function that sets up a workload's replicas. Unless the options
 * say otherwise, the seed chooses `compactAfter` and `maxMessageSize`.
 *
 * @param workload The workload's name, one of {@linkcode REPLICATED}.
 */
export function createReplicaSetUp(
  workload: string,
  { hasDisk, ...options }: SimulatedReplicaOptions = {},
): SetUp {
  const setUpReplica = REPLICAS[workload];
  if (setUpReplica === undefined) {
    throw new RangeError(`the workload '${workload}' has no Raft replicas`);
  }
  const { heartbeatMs = REPLICA_DEFAULTS.heartbeatMs } = options;
  return (node, process) => {
    ignoreDuplicateRequests(node);
    showReplica(node, process, heartbeatMs);
    setUpReplica(node, {
      compactAfter: process.random.pick(COMPACTION_THRESHOLDS),
      maxMessageSize: process.random.pick(MESSAGE_SIZES),
      ...options,
      journal: hasDisk ? () => process.journal : undefined,
    });
  };
}

/** Makes a node handle each client request once, even if the network duplicates it. */
function ignoreDuplicateRequests(node: AnyNode): void {
  const seen = new Set<string>();
  addMiddleware(node, (_type, handler) => (request, limits) => {
    const id = `${request.src} ${request.body.msg_id}`;
    const isFromClient = !node.nodeIds.includes(request.src);
    if (isFromClient && seen.has(id)) return;
    seen.add(id);
    return handler(request, limits);
  });
}

/**
 * Returns replicas that vary with the seed. They may have short timeouts, extra
 * elections, or a "storm" of frequent elections and small, late messages. They
 * may also have disks, in which case all of them may crash.
 *
 * @param workload The workload's name, one of {@linkcode REPLICATED}.
 */
export function seededReplicas(
  workload: string,
  run: LinkedOptions,
): Pick<Scenario, "setUp" | "crashes"> {
  const { seed, network, operations = SIMULATION_DEFAULTS.operations } = run;
  const { meanMs } = network?.latency ?? DEFAULT_LATENCY;
  // Each choice has its own stream of random numbers, so none affects another.
  const chance = (stream: string, probability: number) =>
    new Random(seed, stream).chance(probability);
  const hasShortTimeouts = meanMs <= FAST_LATENCY_MS &&
    chance("impatient", 0.5);
  const hasDisk = chance("disk", 0.25);
  const hasElections = chance("restless", 0.5);
  const hasStorm = hasElections && operations < MANY_OPERATIONS &&
    chance("storm", 0.5);

  const timeouts = hasShortTimeouts ? SHORT_TIMEOUTS : {};
  const options: SimulatedReplicaOptions = { ...timeouts, hasDisk };
  if (hasStorm) options.maxMessageSize = SINGLE_ENTRY_SIZE;
  const latencyMs = Math.max(FAST_LATENCY_MS, meanMs);

  let setUp = createReplicaSetUp(workload, options);
  if (hasStorm) setUp = withLateMessages(setUp, latencyMs);
  if (hasElections) {
    setUp = withElections(setUp, {
      intervalMs: hasStorm ? latencyMs : ELECTION_INTERVAL_MS,
      lastTransferAtMs: middleOfQuietPeriod(run),
    });
  }
  return { setUp, crashes: hasDisk ? "all" : "minority" };
}

/** Returns the time halfway between the end of all faults and the final reads, in ms. */
function middleOfQuietPeriod(run: LinkedOptions): number {
  const {
    durationMs = SIMULATION_DEFAULTS.durationMs,
    recoveryMs = SIMULATION_DEFAULTS.recoveryMs,
    quietMs = SIMULATION_DEFAULTS.quietMs,
  } = run;
  return durationMs + recoveryMs + quietMs / 2;
}
