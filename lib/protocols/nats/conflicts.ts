/** Decides which of two running nodes gives way, if they contradict each other. */
import { isSameList } from "../../util/is_same_list.ts";
import { findDifference } from "../raft/settings.ts";
import { clusterOf, examineClusters, serves, sourceOf } from "./election.ts";
import type { Presence } from "./presence.ts";

/** A node goes on, stays up but refuses clients, or stops. */
export type Verdict = "continue" | "refuse" | "stop";

type Start = Pick<Presence, "startedAt" | "owner">;

/** The running nodes on one side of a conflict. */
interface Side {
  /** The number of different node ids. */
  size: number;
  hasData: boolean;
  hasQuorum: boolean;
  /** Whether it has data, several nodes and a quorum. */
  isEstablished: boolean;
  /** Whether it answers clients now. */
  serves: boolean;
}

/** Whether the first launcher was started before the second. */
export function isOlder(first: Start, second: Start): boolean {
  if (first.startedAt === second.startedAt) return first.owner < second.owner;
  return first.startedAt < second.startedAt;
}

/** Whether two nodes have different settings, or are processes of the same node. */
export function collides(own: Presence, other: Presence): boolean {
  return own.id === other.id || !haveSameSettings(own, other);
}

/**
 * Decides whether a node goes on beside another one, refuses clients, or stops.
 * The rule is that at most one of two clusters answers clients, and that Gyre
 * leaves the choice to the operator if both are established.
 *
 * If a node runs twice in one cluster, one of its processes stops. Between two
 * clusters, the first match applies:
 *
 * 1. Both are established (they have data, several nodes and a quorum): both refuse.
 * 2. `--recover` has made one from the other: the old one loses.
 * 3. They have the same settings and different ids: only a stray loses. That is a
 *    cluster without a quorum, beside one that serves with several nodes.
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
    const isTwin = own.id === other.id;
    return isTwin && yieldsToTwin(own, other) ? "stop" : "continue";
  }
  const isCollision = collides(own, other);
  // A node with an empty log joins the other cluster by itself.
  const isInRivalCluster = logLengthOf(own) > 0 &&
    clusterOf(other) !== undefined;
  if (!isCollision && !isInRivalCluster) return "continue";

  const ours = examineSide(own, other, running);
  const theirs = examineSide(other, own, running);
  // Case 1
  if (ours.isEstablished && theirs.isEstablished) return "refuse";
  const isStray = !ours.hasQuorum && theirs.serves && theirs.size > 1;
  // Case 2
  if (isRecoveredFrom(own, other)) return "continue";
  if (isRecoveredFrom(other, own)) return isStray ? "stop" : "refuse";
  // Case 3
  if (!isCollision) return isStray ? "stop" : "continue";
  // Case 4
  const order = compareRanks(ours, theirs);
  const loses = order === 0 ? losesTie(own, other) : order < 0;
  if (!loses) return "continue";
  return isStray || !ours.hasData ? "stop" : "refuse";
}

/**
 * Of two processes of one node, the one that follows a leader stays. If both do, or
 * neither, the newer one stays, because it was started as a replacement.
 */
function yieldsToTwin(own: Presence, twin: Presence): boolean {
  if (followsLeader(own) === followsLeader(twin)) return isOlder(own, twin);
  return followsLeader(twin);
}

/** Returns a negative number if the first side ranks lower, and 0 for a tie. */
function compareRanks(a: Side, b: Side): number {
  if (a.isEstablished !== b.isEstablished) return a.isEstablished ? 1 : -1;
  if (a.size !== b.size) return a.size - b.size;
  if (a.hasData !== b.hasData) return a.hasData ? 1 : -1;
  if (a.hasData && a.hasQuorum !== b.hasQuorum) return a.hasQuorum ? 1 : -1;
  return 0;
}

/**
 * With the same settings, the newer process is a replacement, and wins. With other
 * settings it loses, just as its start would have been refused.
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
  const { size } = new Set(allies.map(({ id }) => id));
  const hasData = allies.some(holdsData);
  const usesRaft = allies.some((ally) => clusterOf(ally) !== undefined);
  // A cluster between two leaders counts, as it may serve at any moment.
  const hasQuorum = usesRaft
    ? examineClusters(allies).some(({ canElect }) => canElect)
    : 2 * size > node.nodeIds.length;
  const isEstablished = hasData && size > 1 && hasQuorum;
  return { size, hasData, hasQuorum, isEstablished, serves: serves(allies) };
}

/** Returns the nodes on a node's side. If the rival has the same settings, only their cluster tells the sides apart. */
function findAllies(
  node: Presence,
  rival: Presence,
  running: readonly Presence[],
): Presence[] {
  const alike = running.filter(({ nodeIds, workload, replica }) => {
    if (replica && !replica.raft) return false; // it has no cluster yet
    return workload === node.workload &&
      isSameList(nodeIds, node.nodeIds);
  });
  if (!haveSameSettings(node, rival)) return alike;
  return alike.filter((ally) => clusterOf(ally) === clusterOf(node));
}

function holdsData(node: Presence): boolean {
  const reported = node.replica?.raft?.hasData;
  if (reported !== undefined) return reported;
  // Earlier versions report only the log's length. An election adds the first entry.
  return node.hasClients === true || logLengthOf(node) > 1;
}

/** Whether `--recover` has made the first node's cluster from that of the second. */
export function isRecoveredFrom(
  successor: Presence,
  predecessor: Presence,
): boolean {
  const source = sourceOf(successor);
  return source !== undefined && source.cluster === clusterOf(predecessor) &&
    haveSameSettings(successor, predecessor);
}

function haveSameSettings(own: Presence, other: Presence): boolean {
  return findDifference(own, other) === undefined;
}

function logLengthOf({ replica }: Presence): number {
  return replica?.raft?.log?.lastIndex ?? 0;
}

function followsLeader({ replica }: Presence): boolean {
  return replica?.raft?.leader !== undefined && replica.raft.isMember;
}
