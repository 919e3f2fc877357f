/** Reads the state of Gyre's Raft replicas from snapshots. */
import type { NodeSnapshot } from "../../lib/testing/sim/mod.ts";
import type { ReplicaSnapshot } from "../../lib/testing/sim/scenarios/replica_snapshot.ts";

/** The names of Raft's roles in the page. */
export const ROLE_NAMES: Readonly<Record<ReplicaSnapshot["role"], string>> = {
  leader: "leader",
  follower: "follower",
  preCandidate: "pre-candidate",
  candidate: "candidate",
};

/**
 * Returns the Raft state of a node that the caller knows to be one of Gyre's
 * replicas, or `undefined` while the node is down or has not read its journal.
 */
export function replicaOf(
  node: { shown?: unknown } | undefined,
): ReplicaSnapshot | undefined {
  return node?.shown as ReplicaSnapshot | undefined;
}

/**
 * Returns the state to show for a replica that isn't ready. Without a disk, a
 * restarted replica has to join the cluster again.
 */
export function unreadyState(
  { incarnation }: NodeSnapshot,
  { hasDisks }: { hasDisks?: boolean },
): "starting" | "joining" {
  return incarnation > 1 && !hasDisks ? "joining" : "starting";
}

/** Returns the term of a replica's last entry; `undefined` if its log is empty. */
export function lastTermOf({ entries }: ReplicaSnapshot): number | undefined {
  return entries.at(-1)?.entry.term;
}
