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
import {
  type ElectionOptions,
  withElections,
  withLateMessages,
} from "./disturbances.ts";
import type { Scenario, SetUp } from "./scenario.ts";
import { showReplica } from "./show_replica.ts";

/** The function that sets up a replica, by the name of its workload. */
const REPLICA_SET_UPS: Readonly<
  Record<string, (node: AnyNode, options: ReplicaOptions) => void>
> = {
  "lin-kv": linKv,
  "txn-list-append": txnListAppend,
  "kafka-raft": replicatedKafka,
  "txn-rw-register-raft": replicatedTxnRwRegister,
};

/** The names of the workloads whose nodes replicate their state with Raft. */
export const RAFT_WORKLOADS: ReadonlySet<string> = new Set(
  Object.keys(REPLICA_SET_UPS),
);

/** The values from which each replica draws its `compactAfter`, in log entries. */
const COMPACTION_THRESHOLDS = [4, 40, 1000];
/** The values from which each replica draws its `maxMessageSize`, in characters. */
const MESSAGE_SIZES = [1000, 16_384];
/** A `maxMessageSize` with room for only one log entry. */
const SINGLE_ENTRY_SIZE = 100;
/**
 * Runs with at least this many operations never get a storm (see
 * {@linkcode seededReplicas}). A storm uses `SINGLE_ENTRY_SIZE`, with which
 * sending a snapshot would take too many messages.
 */
const STORM_OPERATION_LIMIT = 1000;
/** Timeouts that cause many elections. They need a fast network. */
const SHORT_TIMEOUTS = { electionTimeoutMs: 100, heartbeatMs: 25 };
/** A network counts as fast if its mean latency is at most this value. */
const FAST_LATENCY_MS = 5;
/** The interval at which a node may cause an extra election, except in a storm. */
const ELECTION_INTERVAL_MS = 100;

/** The probability of each feature, in the runs that are eligible for it. */
const PROBABILITIES = {
  shortTimeouts: 0.5,
  disk: 0.25,
  extraElections: 0.5,
  storm: 0.5,
};

/** Options of a simulated replica. */
export interface SimulatedReplicaOptions
  extends Omit<ReplicaOptions, "journal"> {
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
 * @param workload The name of a workload that uses Raft, such as "lin-kv".
 * @throws {RangeError} The workload doesn't use Raft.
 */
export function createReplicaSetUp(
  workload: string,
  { hasDisk, ...options }: SimulatedReplicaOptions = {},
): SetUp {
  const setUpReplica = REPLICA_SET_UPS[workload];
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
  const seenRequestIds = new Set<string>();
  addMiddleware(node, (_type, handler) => (request, limits) => {
    const requestId = `${request.src} ${request.body.msg_id}`;
    const isFromClient = !node.nodeIds.includes(request.src);
    if (isFromClient && seenRequestIds.has(requestId)) return;
    seenRequestIds.add(requestId);
    return handler(request, limits);
  });
}

/**
 * Chooses a replica configuration from the seed. Replicas may get short
 * timeouts, extra elections, or a "storm" of frequent elections and small, late
 * messages. If the replicas get disks, all of them may crash; otherwise only a
 * minority may.
 *
 * @param workload The name of a workload that uses Raft, such as "lin-kv".
 * @throws {RangeError} The workload doesn't use Raft.
 */
export function seededReplicas(
  workload: string,
  run: LinkedOptions,
): Pick<Scenario, "setUp" | "crashes"> {
  const { seed, network, operations = SIMULATION_DEFAULTS.operations } = run;
  const { meanMs } = network?.latency ?? DEFAULT_LATENCY;
  // Each choice has its own stream of random numbers, so none affects another.
  // The names seed the streams, so changing a name would change the runs.
  const chance = (stream: string, probability: number) =>
    new Random(seed, stream).chance(probability);
  const hasShortTimeouts = meanMs <= FAST_LATENCY_MS &&
    chance("impatient", PROBABILITIES.shortTimeouts);
  const hasDisk = chance("disk", PROBABILITIES.disk);
  const hasExtraElections = chance("restless", PROBABILITIES.extraElections);
  const hasStorm = hasExtraElections && operations < STORM_OPERATION_LIMIT &&
    chance("storm", PROBABILITIES.storm);

  const timeouts = hasShortTimeouts ? SHORT_TIMEOUTS : {};
  const options: SimulatedReplicaOptions = { ...timeouts, hasDisk };
  const crashes = hasDisk ? "all" : "minority";
  const lastTransferAtMs = middleOfQuietPeriod(run);
  if (hasStorm) {
    // The mean may be 0, but a storm's interval and delays must be positive.
    const intervalMs = Math.max(FAST_LATENCY_MS, meanMs);
    const elections = { intervalMs, lastTransferAtMs };
    return { setUp: createStormSetUp(workload, options, elections), crashes };
  }
  const setUp = createReplicaSetUp(workload, options);
  if (!hasExtraElections) return { setUp, crashes };
  const elections = { intervalMs: ELECTION_INTERVAL_MS, lastTransferAtMs };
  return { setUp: withElections(setUp, elections), crashes };
}

/** Sets up a storm: extra elections, with small messages that may arrive late. */
function createStormSetUp(
  workload: string,
  options: SimulatedReplicaOptions,
  elections: ElectionOptions,
): SetUp {
  const stormOptions = { ...options, maxMessageSize: SINGLE_ENTRY_SIZE };
  const setUp = createReplicaSetUp(workload, stormOptions);
  const delayedSetUp = withLateMessages(setUp, elections.intervalMs);
  return withElections(delayedSetUp, elections);
}

/** Returns the time halfway between the end of all faults and the final reads, in ms. */
function middleOfQuietPeriod(run: LinkedOptions): number {
  const {
    durationMs = SIMULATION_DEFAULTS.durationMs,
    recoveryMs = SIMULATION_DEFAULTS.recoveryMs,
    quietMs = SIMULATION_DEFAULTS.quietMs,
  } = run;
  // Some nodes may stay faulty throughout the recovery period.
  const faultsOverAtMs = durationMs + recoveryMs;
  return faultsOverAtMs + quietMs / 2;
}
