/** Nodes that replicate by Raft, and disturbances that make rare states common. */
import type { Handler } from "../../../core/node/handler.ts";
import type { AnyNode } from "../../../core/node/node.ts";
import { MESSAGE_TYPES, serverOf } from "../../../protocols/raft/messages.ts";
import {
  REPLICA_DEFAULTS,
  type ReplicaOptions,
} from "../../../protocols/raft/options.ts";
import type { Raft } from "../../../protocols/raft/raft.ts";
import { clusterOf, raftOf } from "../../../protocols/raft/replica.ts";
import { linKv } from "../../../protocols/solutions/lin_kv.ts";
import { replicatedKafka } from "../../../protocols/solutions/replicated_kafka.ts";
import {
  replicatedTxnRwRegister,
  txnListAppend,
} from "../../../protocols/solutions/transactions.ts";
import { type LinkedOptions, Random, type SimulatedProcess } from "../mod.ts";
import {
  MAX_SNAPSHOT_ENTRIES,
  type ReplicaSnapshot,
} from "./replica_snapshot.ts";
import type { Scenario, SetUp } from "./scenario.ts";

/** Nodes by the name of their workload. */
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

/**
 * Returns the state of a replica.
 *
 * @param tickMs The time between two ticks of the Raft, in ms.
 * @param sinceTickMs The time since the last tick, in ms.
 */
function snapshotOf(
  raft: Raft,
  tickMs: number,
  sinceTickMs: number,
): ReplicaSnapshot {
  const { role, currentTerm, commitIndex, log, votedFor } = raft;
  const { firstIndex, lastIndex, snapshot } = log;
  const from = Math.max(firstIndex, lastIndex - MAX_SNAPSHOT_ENTRIES + 1);
  return {
    role,
    term: currentTerm,
    commitIndex,
    lastIndex,
    snapshotIndex: snapshot.index,
    entries: log.slice(from).map((entry, i) => ({ index: from + i, entry })),
    ...votedFor !== undefined && { votedFor: serverOf(votedFor) },
    ...role !== "leader" && {
      election: {
        leftMs: Math.max(0, raft.electionTicksLeft * tickMs - sinceTickMs),
        ofMs: raft.electionTimeoutTicks * tickMs,
      },
    },
    ...role === "leader" && {
      followers: [...raft.progress].map((
        [member, { nextIndex, matchIndex }],
      ) => ({ node: serverOf(member), nextIndex, matchIndex })),
    },
    ...(role === "candidate" || role === "preCandidate") && {
      votes: [...raft.votes.values()].filter((isGranted) => isGranted).length,
    },
  };
}

/** Wraps each handler that is registered from now on. */
function intercept(
  node: AnyNode,
  wrap: <B>(type: string, handler: Handler<B>) => Handler<B>,
): void {
  const on: <B>(type: string, handler: Handler<B>) => void = node.on
    .bind(node);
  node.on = <B>(type: string, handler: Handler<B>) =>
    on<B>(type, wrap(type, handler));
}

/** Ignores duplicates of client requests: the network may deliver them twice. */
function withoutDuplicates(setUp: SetUp): SetUp {
  return (node, process) => {
    const seen = new Set<string>();
    intercept(node, (_, handler) => (request, limits) => {
      const { src, body: { msg_id } } = request;
      const name = `${src} ${msg_id}`;
      if (!node.nodeIds.includes(src) && seen.has(name)) return;
      seen.add(name);
      return handler(request, limits);
    });
    setUp(node, process);
  };
}

/**
 * Sets up replicas. The seed chooses how soon a snapshot replaces the log, and
 * the size of messages.
 *
 * @param workload The workload's name, one of {@linkcode REPLICATED}.
 * @param options Options of the replica; they take precedence.
 * @param hasDisk Whether the persistent state survives a crash.
 */
export function replica(
  workload: string,
  options: ReplicaOptions = {},
  hasDisk = false,
): SetUp {
  const { heartbeatMs = REPLICA_DEFAULTS.heartbeatMs } = options;
  return withoutDuplicates((node, { random, show, journal }) => {
    let tickedMs = node.now();
    const every = node.every.bind(node);
    node.every = (ms, fn) =>
      every(ms, () => {
        if (ms === heartbeatMs) tickedMs = node.now();
        return fn();
      });
    show(() => {
      const raft = raftOf(node);
      return raft && snapshotOf(raft, heartbeatMs, node.now() - tickedMs);
    });
    const sizes = {
      compactAfter: random.pick([4, 40, 1000]),
      maxMessageSize: random.pick([1000, 16_384]),
    };
    REPLICAS[workload]!(node, {
      ...{ ...sizes, ...options },
      journal: hasDisk ? () => journal : undefined,
    });
  });
}

/** Disturbances end after this time: the cluster must then make progress. */
const DISTURBED_MS = 6000;

/** The node of the first process with each disk. */
const firstNodes = new WeakMap<SimulatedProcess["journal"], AnyNode>();

/** Returns a function that tells whether a node has restarted. After a wipe, the node doesn't know. */
function restart(node: AnyNode, { journal }: SimulatedProcess): () => boolean {
  if (!firstNodes.has(journal)) firstNodes.set(journal, node);
  const isFirst = firstNodes.get(journal) === node;
  return () => node.startsIndependently ? !isFirst : node.isRestarted;
}

/** Returns a function that tells whether disturbances of this node are over. */
function disturbance(node: AnyNode, process: SimulatedProcess): () => boolean {
  const until = node.now() + DISTURBED_MS;
  const isRestarted = restart(node, process);
  return () => isRestarted() || node.now() > until;
}

/**
 * Starts elections and transfers leadership at random, without any fault. When
 * the faults are over, the leader transfers its leadership once more, so that a
 * new leader must commit everything.
 *
 * @param quietAtMs The time of the last transfer.
 * @param everyMs The interval; one time in ten, something happens.
 */
function addElections(
  node: AnyNode,
  process: SimulatedProcess,
  quietAtMs: number,
  everyMs = 100,
): void {
  const { random } = process;
  const isOver = disturbance(node, process);
  const isRestarted = restart(node, process);
  const stop = node.every(everyMs, () => {
    if (isOver()) return stop();
    const raft = raftOf(node);
    if (raft === undefined || !random.chance(0.1)) return;
    const { id, currentTerm: term, role, log: { members } } = raft;
    if (role === "leader") raft.transferLeadership(random.pick(members));
    else {
      // As if the leader had sent it: followers vote although they hear a leader.
      const cluster = clusterOf(node);
      const body = { type: "timeoutNow", from: id, to: id, term, cluster };
      const { nodeId } = node;
      node.receive(JSON.stringify({ src: nodeId, dest: nodeId, body }));
    }
  });
  node.after(quietAtMs, () => {
    if (isRestarted()) return; // its clock started later
    const raft = raftOf(node);
    const other = raft?.log.members.find((member) => member !== raft.id);
    if (other !== undefined) raft!.transferLeadership(other);
  });
}

/**
 * Adds frequent elections, and delays or repeats Raft's messages: logs diverge,
 * and outdated messages arrive.
 */
function withStorm(setUp: SetUp, latencyMs: number, quietAtMs: number): SetUp {
  return (node, process) => {
    const { random } = process;
    const isOver = disturbance(node, process);
    intercept(node, (type, handler) => (...request) => {
      if (!RAFT_TYPES.has(type) || isOver()) return handler(...request);
      const laterMs = 1 + random.int(10 * latencyMs);
      node.after(laterMs, () => void handler(...request));
      if (type === "appendEntries" && random.chance(0.4)) return;
      return handler(...request);
    });
    setUp(node, process);
    addElections(node, process, quietAtMs, latencyMs);
  };
}

const RAFT_TYPES: ReadonlySet<string> = new Set(MESSAGE_TYPES);

/** Short timeouts, for many elections at latencies of a few ms. */
const SHORT_TIMEOUTS = { electionTimeoutMs: 100, heartbeatMs: 25 };

/** A size that only one entry fits into. */
const ONE_ENTRY = { maxMessageSize: 100 };

/**
 * Replicas with what the seed chooses: short timeouts, extra elections, a storm
 * of late messages, and a disk. With a disk, all nodes may crash.
 *
 * @param workload The workload's name, one of {@linkcode REPLICATED}.
 */
export function seededReplicas(
  workload: string,
  {
    seed,
    network,
    operations = 100,
    durationMs = 10_000,
    recoveryMs = 10_000,
    quietMs = 10_000,
  }: LinkedOptions,
): Pick<Scenario, "setUp" | "crashes"> {
  const chance = (label: string, probability: number) =>
    new Random(seed, label).chance(probability);
  const { meanMs = 5 } = network?.latency ?? {};
  const timeouts = chance("impatient", 0.5) && meanMs <= 5
    ? SHORT_TIMEOUTS
    : {};
  const hasDisk = chance("disk", 0.25);
  const crashes = hasDisk ? "all" : "minority";
  const quietAtMs = durationMs + recoveryMs + quietMs / 2;
  const hasElections = chance("restless", 0.5);
  // With more operations, a snapshot would have too many pieces.
  if (hasElections && operations < 1000 && chance("storm", 0.5)) {
    const setUp = replica(workload, { ...timeouts, ...ONE_ENTRY }, hasDisk);
    return { setUp: withStorm(setUp, Math.max(5, meanMs), quietAtMs), crashes };
  }
  const setUp = replica(workload, timeouts, hasDisk);
  return {
    setUp(node, process) {
      setUp(node, process);
      if (hasElections) addElections(node, process, quietAtMs);
    },
    crashes,
  };
}
