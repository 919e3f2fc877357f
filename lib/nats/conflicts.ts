/** Decides which of two running nodes stops, if they contradict each other. */
import { differenceOf, type Settings } from "../raft/settings.ts";
import { clusterOf } from "./election.ts";
import type { Presence } from "./presence.ts";
import { sourceOf } from "./recovery.ts";

type Start = Pick<Presence, "startedAt" | "owner">;

/** Names the process to end in order to stop a node. Its launcher would restart the node's own. */
export function placeOf({ ownerPid, pid, host }: Presence): string {
  return `process ${ownerPid ?? pid} on ${host}`;
}

/** Whether the first launcher was started before the second. */
export function isOlder(
  one: Start,
  other: Start,
): boolean {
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

/** Describes why two nodes can't both run, if that is so. */
export function conflictOf(own: Presence, other: Presence): string | undefined {
  return mismatchOf(own, other) ??
    (own.id === other.id
      ? `${own.id} has been started again as ${placeOf(other)}: this one stops`
      : undefined);
}

/**
 * Whether a node stops for its rival. Both compute the same order, so at most one
 * of them stops.
 *
 * @param running All running nodes, including these two.
 */
export function mustYield(
  own: Presence,
  rival: Presence,
  running: readonly Presence[],
): boolean {
  const isTwin = differenceOf(own, rival) === undefined;
  if (isTwin && clusterOf(own) === clusterOf(rival)) {
    // The cluster goes on either way. The newer one was started as a replacement.
    const lead = Number(followsLeader(rival)) - Number(followsLeader(own));
    return lead === 0 ? isOlder(own, rival) : lead > 0;
  }
  const ours = sideOf(own, running, isTwin);
  const theirs = sideOf(rival, running, isTwin);
  const isReplaced = isTwin && own.replica?.raft !== undefined &&
    sourceOf(rival)?.cluster === clusterOf(own);
  if (isReplaced && theirs.serves) return true; // by an operator's --recover
  if (ours.serves) return false;
  if (theirs.size <= 1 && (ours.size > 1 || ours.isUsed)) return false; // one peer's word
  const lead = Number(theirs.serves) || theirs.size - ours.size ||
    Number(theirs.isUsed) - Number(ours.isUsed);
  return lead === 0 ? isOlder(own, rival) === isTwin : lead > 0;
}

/** The nodes on one side of a conflict. */
interface Side {
  size: number;
  /** Whether they may have data. */
  isUsed: boolean;
  /** Whether they are used, and a majority of their cluster. */
  serves: boolean;
}

/** Finds the side of a node. Two processes with the same settings differ in their cluster. */
function sideOf(
  node: Presence,
  running: readonly Presence[],
  isTwin: boolean,
): Side {
  const side = running.filter((one) =>
    `${one.nodeIds}` === `${node.nodeIds}` && one.workload === node.workload &&
    (!one.replica || one.replica.raft) &&
    (!isTwin || clusterOf(one) === clusterOf(node))
  );
  const { size } = new Set(side.map(({ id }) => id));
  const isUsed = side.some(({ hasClients, replica }) =>
    // The first entry of a log is that of the first election.
    hasClients || (replica?.raft?.log?.lastIndex ?? 0) > 1
  );
  return { size, isUsed, serves: isUsed && 2 * size > node.nodeIds.length };
}

function followsLeader({ replica }: Presence): boolean {
  return replica?.raft?.leader !== undefined && replica.raft.isMember;
}
