/** Decides which of two running nodes gives way, if they contradict each other. */
import { differenceOf, type Settings } from "../raft/settings.ts";
import { listed } from "../../util/listed.ts";
import { clusterOf, clustersOf, serves, sourceOf } from "./election.ts";
import type { Presence, Standoff } from "./presence.ts";
import { nextValue } from "./recover_value.ts";

type Start = Pick<Presence, "startedAt" | "owner">;

/** Names the process to end in order to stop a node. Its launcher would restart the node's own. */
export function processText({ ownerPid, pid, host }: Presence): string {
  return `process ${ownerPid ?? pid} on ${host}`;
}

/** Whether the first launcher was started before the second. */
export function isOlder(one: Start, other: Start): boolean {
  return one.startedAt === other.startedAt
    ? one.owner < other.owner
    : one.startedAt < other.startedAt;
}

/** Describes how the settings of another node differ, if they do, and the fix. */
export function mismatchOf(own: Settings, other: Presence): string | undefined {
  const difference = differenceOf(own, other);
  if (difference === undefined) return undefined;
  const fix = difference.setting === "workload"
    ? "the same workload"
    : `--nodes ${other.nodeIds} and choose nodes with --only`;
  return `${other.id} ${difference.text}: use ${fix}, or another name with --cluster`;
}

/** Whether two nodes have different settings, or are processes of the same node. */
export function collides(own: Presence, other: Presence): boolean {
  return own.id === other.id || differenceOf(own, other) !== undefined;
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
 * 3. They share a node id, or their settings differ: the lower `rank` loses.
 * 4. Otherwise only a stray loses: a cluster without a quorum, beside one that
 *    serves with several nodes.
 *
 * The loser stops if it is a stray, or in case 3 if it has no data. Otherwise it
 * refuses. Both nodes compute the same order, so at most one of them stops.
 *
 * @param running All running nodes, including these two.
 */
export function verdictOf(
  own: Presence,
  other: Presence,
  running: readonly Presence[],
): "continue" | "refuse" | "stop" {
  const isAlike = differenceOf(own, other) === undefined;
  const isCollision = collides(own, other);
  if (isAlike && clusterOf(own) === clusterOf(other)) {
    // The cluster goes on either way. The newer one was started as a replacement.
    const lead = Number(followsLeader(other)) - Number(followsLeader(own));
    const yields = lead === 0 ? isOlder(own, other) : lead > 0;
    return isCollision && yields ? "stop" : "continue";
  }
  // A node with an empty log joins the other cluster by itself.
  const hasLog = own.replica?.raft?.log?.lastIndex;
  if (!isCollision && !(hasLog && clusterOf(other))) return "continue";
  const ours = sideOf(own, running, isAlike);
  const theirs = sideOf(other, running, isAlike);
  if (ours.isEstablished && theirs.isEstablished) return "refuse";
  if (succeeds(own, other)) return "continue";
  const isStray = !ours.hasQuorum && theirs.serves && theirs.size > 1;
  if (succeeds(other, own)) return isStray ? "stop" : "refuse";
  if (!isCollision) return isStray ? "stop" : "continue";
  const lead =
    theirs.rank.map((value, i) => +value - +ours.rank[i]!).find(Boolean) ?? 0;
  const yields = lead === 0 ? isOlder(own, other) === isAlike : lead > 0;
  if (!yields) return "continue";
  return isStray || !ours.hasData ? "stop" : "refuse";
}

/** Examines the nodes on one side of a conflict. Two sides with the same settings differ in their cluster. */
function sideOf(
  node: Presence,
  running: readonly Presence[],
  isAlike: boolean,
) {
  const side = running.filter((one) =>
    `${one.nodeIds}` === `${node.nodeIds}` && one.workload === node.workload &&
    (!one.replica || one.replica.raft) &&
    (!isAlike || clusterOf(one) === clusterOf(node))
  );
  const { size } = new Set(side.map(({ id }) => id));
  const hasData = side.some(({ hasClients, replica }) =>
    // Earlier versions report only the length. An election adds the first entry.
    replica?.raft?.hasData ??
      (hasClients || (replica?.raft?.log?.lastIndex ?? 0) > 1)
  );
  // A cluster between two leaders counts, as it may serve at any moment.
  const hasQuorum = side.some(clusterOf)
    ? clustersOf(side).some(({ canElect }) => canElect)
    : 2 * size > node.nodeIds.length;
  const isEstablished = hasData && size > 1 && hasQuorum;
  const rank = [isEstablished, size, hasData, hasData && hasQuorum];
  return {
    size,
    hasData,
    hasQuorum,
    isEstablished,
    rank,
    serves: serves(side),
  };
}

/** Whether `--recover` has made the first node's cluster from that of the second. */
export function succeeds(one: Presence, other: Presence): boolean {
  const cluster = sourceOf(one)?.cluster;
  return cluster !== undefined && cluster === clusterOf(other) &&
    differenceOf(one, other) === undefined;
}

function followsLeader({ replica }: Presence): boolean {
  return replica?.raft?.leader !== undefined && replica.raft.isMember;
}

/** Says why a node refuses clients, and what to do. */
export function describeStandoff({ rival, isReplaced }: Standoff): string {
  const what = isReplaced
    ? "a cluster that --recover has made from this one, without its later writes"
    : "another cluster of the same name";
  return `refuses clients during a conflict: ${rival} is in ${what}. Stop all nodes of the cluster that you give up, then start the missing ones with new directories`;
}

/** Says why a node stops for its rivals, and what to do. */
export function describeStop(own: Presence, rivals: Presence[]): string {
  const { id } = own;
  const rival = rivals.find((one) => collides(own, one)) ?? rivals[0]!;
  if (succeeds(rival, own)) {
    const source = sourceOf(rival)!;
    const value = nextValue(source, [own]); // only its own record keeps it from joining
    return `the cluster has continued from the journal of ${source.id}, without that of ${id}. The journal of ${id} may hold acknowledged writes that the cluster lacks. If you can do without them: add --recover ${value}, which sets it aside and joins`;
  }
  if (collides(own, rival)) {
    return mismatchOf(own, rival) ??
      `${id} has been started again as ${processText(rival)}: this one stops`;
  }
  const others = listed(rivals.map(({ id }) => id).sort());
  const fix = own.replica?.raft?.hasJournal
    ? `with another directory. To continue from its data instead of theirs, stop all nodes, give the others new directories, and start all with --recover ${
      nextValue({ id, cluster: clusterOf(own)! }, [own, ...rivals])
    }`
    : "again";
  return `${id} has the data of another cluster than ${others}: to join them, start it ${fix}`;
}
