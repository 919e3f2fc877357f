/**
 * Resolves conflicts between running nodes: duplicate ids, mismatched settings, or
 * separate Raft clusters under one name.
 */
import { isSameList } from "../../util/is_same_list.ts";
import { findDifference } from "../raft/settings.ts";
import {
  canServeClients,
  clusterOf,
  examineClusters,
  recoverySourceOf,
} from "./election.ts";
import type { Presence } from "./presence.ts";

/** The outcome for a node: keep working, stay up but refuse clients, or stop. */
export type Verdict = "continue" | "refuse" | "stop";

type LauncherStart = Pick<Presence, "startedAt" | "owner">;

/** The running nodes on one side of a conflict. */
interface Side {
  /** The number of distinct node ids. */
  nodeCount: number;
  hasData: boolean;
  hasQuorum: boolean;
  /** Whether the side has data, several nodes and a quorum. */
  isEstablished: boolean;
  /** Whether the side currently answers clients. */
  isServing: boolean;
}

/** Whether the first launcher was started before the second. Their ids break a tie. */
export function isOlder(first: LauncherStart, second: LauncherStart): boolean {
  if (first.startedAt === second.startedAt) return first.owner < second.owner;
  return first.startedAt < second.startedAt;
}

/** Whether two nodes have different settings, or are processes of the same node. */
export function collides(own: Presence, other: Presence): boolean {
  return own.id === other.id || !haveSameSettings(own, other);
}

/**
 * Decides whether a node continues, refuses clients or stops, given another node.
 * The rule is that at most one of two clusters answers clients, and that Gyre
 * leaves the choice to the operator if both are established.
 *
 * If a node runs twice in one cluster, one of its processes stops. Unless the two
 * nodes {@linkcode collides | collide}, a node continues if its log is empty or the
 * other node has no cluster. Otherwise, between two clusters, the first match applies:
 *
 * 1. Both are established (they have data, several nodes and a quorum): both refuse.
 * 2. `--recover` created one cluster from the other: the old cluster loses.
 * 3. They have the same settings and different ids: only a stray loses. A stray is a
 *    cluster without a quorum whose rival is serving with several nodes.
 * 4. They share a node id, or their settings differ: the lower rank loses.
 *
 * The loser stops if it is a stray, or in case 4 if it has no data. Otherwise it
 * refuses. Both nodes compute the same order, so at most one of them stops.
 *
 * @param running All running nodes, including these two.
 */
export function judgeConflict(
  own: Presence,
  other: Presence,
  running: readonly Presence[],
): Verdict {
  if (haveSameSettings(own, other) && clusterOf(own) === clusterOf(other)) {
    // `other` may be `own` itself. It then continues, as it isn't older than itself.
    const isTwin = own.id === other.id;
    return isTwin && yieldsToTwin(own, other) ? "stop" : "continue";
  }
  const isCollision = collides(own, other);
  // A node with an empty log is no rival: it joins the other cluster
  // automatically.
  const isInRivalCluster = logLengthOf(own) > 0 &&
    clusterOf(other) !== undefined;
  if (!isCollision && !isInRivalCluster) return "continue";
  return judgeRivalClusters(own, other, running);
}

/** Applies the four cases that {@linkcode judgeConflict} lists. */
function judgeRivalClusters(
  own: Presence,
  other: Presence,
  running: readonly Presence[],
): Verdict {
  const ours = examineSide(own, other, running);
  const theirs = examineSide(other, own, running);
  // Case 1: the operator must choose.
  if (ours.isEstablished && theirs.isEstablished) return "refuse";
  const isStray = !ours.hasQuorum && theirs.isServing && theirs.nodeCount > 1;
  // Case 2: a recovered cluster replaces its predecessor.
  if (isRecoveredFrom(own, other)) return "continue";
  if (isRecoveredFrom(other, own)) return isStray ? "stop" : "refuse";
  // Case 3: the same settings, and different ids.
  if (!collides(own, other)) return isStray ? "stop" : "continue";
  // Case 4: a shared id, or different settings.
  const order = compareRanks(ours, theirs);
  const loses = order === 0 ? losesTie(own, other) : order < 0;
  if (!loses) return "continue";
  const mustStop = isStray || !ours.hasData;
  return mustStop ? "stop" : "refuse";
}

/**
 * Whether a process must stop in favour of its twin: another process with the same
 * node id. The process that follows a leader wins. On a tie the newer process
 * wins, because it was started as a replacement.
 */
function yieldsToTwin(own: Presence, twin: Presence): boolean {
  if (followsLeader(own) === followsLeader(twin)) return isOlder(own, twin);
  return followsLeader(twin);
}

/**
 * Ranks sides by being established, then by size, then by having data. A quorum
 * counts last, and only if both have data. Returns a negative number if the first
 * side ranks lower, and 0 for a tie.
 */
function compareRanks(a: Side, b: Side): number {
  if (a.isEstablished !== b.isEstablished) return a.isEstablished ? 1 : -1;
  if (a.nodeCount !== b.nodeCount) return a.nodeCount - b.nodeCount;
  if (a.hasData !== b.hasData) return a.hasData ? 1 : -1;
  if (a.hasData && a.hasQuorum !== b.hasQuorum) return a.hasQuorum ? 1 : -1;
  return 0;
}

/**
 * Breaks a tie by start time. If the settings match, the newer process is a
 * replacement and wins. If they differ, the newer process loses, as it would have
 * at startup.
 */
function losesTie(own: Presence, other: Presence): boolean {
  const isOwnOlder = isOlder(own, other);
  return haveSameSettings(own, other) ? isOwnOlder : !isOwnOlder;
}

function examineSide(
  node: Presence,
  rival: Presence,
  running: readonly Presence[],
): Side {
  const allies = findAllies(node, rival, running);
  const nodeCount = new Set(allies.map(({ id }) => id)).size;
  const hasData = allies.some(holdsData);
  const isMajority = 2 * nodeCount > node.nodeIds.length;
  const usesRaft = allies.some((ally) => clusterOf(ally) !== undefined);
  // A cluster that is still electing a leader has a quorum too: it may serve at
  // any moment.
  const hasQuorum = usesRaft
    ? examineClusters(allies).some(({ canElect }) => canElect)
    : isMajority;
  const isEstablished = hasData && nodeCount > 1 && hasQuorum;
  return {
    nodeCount,
    hasData,
    hasQuorum,
    isEstablished,
    isServing: canServeClients(allies),
  };
}

/**
 * Returns the nodes on `node`'s side of a conflict: the nodes that share its
 * settings. If the rival shares the settings too, allies must also be in the same
 * Raft cluster. A node that still waits for a cluster is on neither side.
 */
function findAllies(
  node: Presence,
  rival: Presence,
  running: readonly Presence[],
): Presence[] {
  // Stricter than `haveSameSettings`, for which an unknown setting matches any.
  const withSameSettings = running.filter((candidate) =>
    !isWaitingForCluster(candidate) && candidate.workload === node.workload &&
    isSameList(candidate.nodeIds, node.nodeIds)
  );
  if (!haveSameSettings(node, rival)) return withSameSettings;
  return withSameSettings.filter((ally) => clusterOf(ally) === clusterOf(node));
}

function isWaitingForCluster({ replica }: Presence): boolean {
  if (!replica) return false; // the node doesn't use Raft
  return !replica.raft;
}

function holdsData({ replica, hasClients }: Presence): boolean {
  // A node without Raft is assumed to hold data once it has had clients.
  return replica?.raft?.hasData ?? hasClients === true;
}

/**
 * Whether `--recover` created the cluster of `successor` from the cluster of
 * `predecessor`.
 */
export function isRecoveredFrom(
  successor: Presence,
  predecessor: Presence,
): boolean {
  const source = recoverySourceOf(successor);
  return source !== undefined && source.cluster === clusterOf(predecessor) &&
    haveSameSettings(successor, predecessor);
}

function haveSameSettings(own: Presence, other: Presence): boolean {
  return findDifference(own, other) === undefined;
}

function logLengthOf({ replica }: Presence): number {
  return replica?.raft?.log.lastIndex ?? 0;
}

function followsLeader({ replica }: Presence): boolean {
  return replica?.raft?.leader !== undefined && replica.raft.isMember;
}
