/**
 * Decides what a node with `gyre up --recover` does next, from the
 * announcements of the running nodes.
 *
 * The value of `--recover` names a failed Raft cluster (the "old cluster") and
 * the node whose journal the cluster continues from (the "source"). The new
 * cluster is the "successor". A "stranger" is a node that runs in any cluster
 * but the old one. Each value is meant for one failure, and is "spent" once the
 * cluster has served clients again.
 */
import {
  clusterOf,
  examineClusters,
  type RaftCluster,
  recoverySourceOf,
} from "../../protocols/nats/election.ts";
import type { Presence, RecoveryWait } from "../../protocols/nats/presence.ts";
import {
  isSpent,
  type RecoverValue,
} from "../../protocols/nats/recover_value.ts";

/** Examines the old cluster as if the waiting nodes had started with their journals. */
export function examineOldCluster(
  { cluster }: RecoverValue,
  running: readonly Presence[],
): RaftCluster | undefined {
  const started = running.map(({ journal: raft, ...node }) =>
    raft ? { ...node, replica: { raft, pendingRpcs: 0, ageMs: 0 } } : node
  );
  return examineClusters(started).find(({ id }) => id === cluster);
}

/** The next step of a node with `--recover`. */
export type Step =
  /** The old cluster can elect a leader, so the node keeps its journal. */
  | "keep"
  /** The node joins a successor or, if it has no data, any other cluster. */
  | "join"
  /** The value was for an earlier failure. */
  | "spent"
  /** The source may found the successor. */
  | "recover"
  /** The source may found the successor once the absent nodes have had time to start. */
  | "soon"
  /** All nodes run, and neither the source's data nor a successor exists. */
  | "fail"
  /** More nodes must start first. */
  | RecoveryWait;

/**
 * Decides the next step of a node that has a journal of the old cluster, or of
 * a source that has no data.
 */
export function decideStep(
  own: Presence,
  value: RecoverValue,
  running: readonly Presence[],
): Step {
  if (examineOldCluster(value, running)?.canElect) return "keep";
  if (isSpent(value, [own])) return "spent";
  const hasSuccessor = running.some((node) =>
    recoverySourceOf(node)?.cluster === value.cluster
  );
  if (hasSuccessor) return "join";
  return own.journal
    ? decideWithJournal(own, value, running)
    : decideWithoutJournal(own, value, running);
}

/**
 * Decides the next step of a source that has no data. Such a source can only
 * join another cluster.
 */
function decideWithoutJournal(
  own: Presence,
  value: RecoverValue,
  running: readonly Presence[],
): Step {
  const strangers = findStrangers(own, value, running);
  if (strangers.length > 0) return "join";
  const awaited = findUnreported(own, running);
  const missing = awaited.length;
  return missing > 0 ? { missing, awaited, strangers } : "fail";
}

/** Decides for a node of the old cluster. A recovery needs the consent of the source and a majority. */
function decideWithJournal(
  own: Presence,
  value: RecoverValue,
  running: readonly Presence[],
): Step {
  const { nodeIds } = own;
  const strangers = findStrangers(own, value, running);
  const awaited = nodeIds.filter((id) =>
    !runsAs(running, id, (node) => consents(node, value))
  );
  if (awaited.includes(value.id)) {
    return { missing: 1, awaited: [value.id], strangers };
  }
  // A majority suffices, so a minority of the nodes may stay away.
  const minority = Math.floor((nodeIds.length - 1) / 2);
  const missing = awaited.length - minority;
  if (missing > 0) return { missing, awaited, strangers };
  return findUnreported(own, running).length > 0 ? "soon" : "recover";
}

/** Whether a node agrees to the recovery that `value` asks for. */
function consents(node: Presence, value: RecoverValue): boolean {
  if (node.journal) {
    // The node gives up its data, so it must name the same failure.
    const named = node.source;
    return named?.cluster === value.cluster && named.number === value.number;
  }
  // A node without data has nothing to lose, so it consents by waiting to join.
  // Only the source must have data.
  return node.id !== value.id && Boolean(node.replica?.waiting);
}

/** Returns the ids of the other nodes that have not yet announced their data. */
function findUnreported(own: Presence, running: readonly Presence[]): string[] {
  const hasReported = (node: Presence) =>
    node.id === own.id || Boolean(node.replica || node.journal);
  return own.nodeIds.filter((id) => !runsAs(running, id, hasReported));
}

/** Returns the ids of the nodes that run in a cluster other than the old one. */
function findStrangers(
  { nodeIds }: Presence,
  { cluster }: RecoverValue,
  running: readonly Presence[],
): string[] {
  // A node whose cluster is still unknown is no stranger.
  const isInOtherCluster = (node: Presence) => {
    const current = clusterOf(node);
    return current !== undefined && current !== cluster;
  };
  return nodeIds.filter((id) => runsAs(running, id, isInOtherCluster));
}

/** Whether a running node has this id and passes the test. */
function runsAs(
  running: readonly Presence[],
  id: string,
  test: (node: Presence) => boolean,
): boolean {
  return running.some((node) => node.id === id && test(node));
}
