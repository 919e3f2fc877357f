/**
 * Groups running nodes by Raft cluster, and diagnoses whether each cluster serves
 * clients and can elect a leader.
 */
import { groupBy } from "../../util/group_by.ts";
import type { NonEmpty } from "../../util/non_empty.ts";
import { clusterNameOf } from "../raft/identity.ts";
import { type Member, serverOf } from "../raft/messages.ts";
import { findRecoverySource, type RecoverySource } from "../raft/successor.ts";
import type { RaftState } from "../raft/status.ts";
import type { Presence } from "./presence.ts";
import { suggestRecoverValue } from "./recover_value.ts";

/**
 * A member's ability to vote, according to the state of its node:
 * - `able`: the node runs as this member.
 * - `absent`: the node is not running, or reports no replica.
 * - `journalError`: the node can't use its journal.
 * - `blank`: the node has no data.
 * - `otherCluster`: the node belongs to a different cluster.
 * - `otherMember`: the node runs in this cluster under a different member id.
 */
export type VoterStatus =
  | "able"
  | "absent"
  | "journalError"
  | "blank"
  | "otherCluster"
  | "otherMember";

/** A Raft cluster, according to the newest log of its running nodes. */
export interface RaftCluster {
  id: string;
  /** The ids of the cluster's running nodes. */
  nodes: string[];
  /** The length of the log, including the entries in a snapshot. */
  entries: number;
  /** Whether a majority of all nodes follows a running leader and accepts clients. */
  serves: boolean;
  /** The number of votes that a leader needs. */
  needed: number;
  /** Each member's ability to vote, by node id. */
  votes: Record<string, VoterStatus>;
  /** Whether the cluster is serving, or enough members are able to vote. */
  canElect: boolean;
  /** The suggested `gyre up --recover` value, if the cluster can't elect a leader. */
  recover?: string | undefined;
}

/** A running node that is in a Raft cluster. */
interface RaftNode {
  presence: Presence;
  raft: RaftState;
}

/**
 * Returns the id of a node's cluster; `undefined` if the node doesn't use Raft or
 * has not joined a cluster.
 */
export function clusterOf({ replica }: Presence): string | undefined {
  return replica?.raft ? clusterNameOf(replica.raft.cluster) : undefined;
}

/** Returns the journal from which `--recover` created a node's cluster, if any. */
export function recoverySourceOf(
  { replica }: Presence,
): RecoverySource | undefined {
  return findRecoverySource(replica?.raft?.founders);
}

/**
 * Whether the running nodes can serve clients. With Raft, exactly one cluster must
 * be serving. Without Raft, every node must be running and accepting clients.
 */
export function canServeClients(running: readonly Presence[]): boolean {
  const usesRaft = running.some((node) => node.replica);
  if (usesRaft) {
    const serving = examineClusters(running).filter(({ serves }) => serves);
    return serving.length === 1;
  }
  const acceptingNodes = running.filter((node) => !node.standoff);
  const acceptingIds = acceptingNodes.map((node) => node.id);
  const expectedIds = running.flatMap(({ nodeIds }) => nodeIds);
  return acceptingIds.length > 0 &&
    expectedIds.every((id) => acceptingIds.includes(id));
}

/**
 * Examines each cluster separately, because terms and logs are not comparable
 * across clusters.
 */
export function examineClusters(running: readonly Presence[]): RaftCluster[] {
  const nodes: RaftNode[] = [];
  for (const presence of running) {
    const raft = presence.replica?.raft;
    if (raft) nodes.push({ presence, raft });
  }
  const clusters = groupBy(nodes, ({ raft }) => clusterNameOf(raft.cluster));
  return [...clusters].map(([id, clusterNodes]) =>
    examineCluster(id, clusterNodes, running)
  );
}

function examineCluster(
  id: string,
  clusterNodes: NonEmpty<RaftNode>,
  running: readonly Presence[],
): RaftCluster {
  const nodes = clusterNodes.map(({ presence }) => presence.id);
  const newestFirst: NonEmpty<RaftNode> = [...clusterNodes];
  newestFirst.sort(byNewestLog);
  const { members, lastIndex: entries } = newestFirst[0].raft.log;
  const votes = Object.fromEntries(
    members.toSorted().map((member) => {
      const status = classifyVoter(member, clusterNodes, running);
      return [serverOf(member), status];
    }),
  );
  const quorum = Math.floor(members.length / 2) + 1;
  const ableVoters = Object.values(votes).filter((status) => status === "able");
  // An election needs a majority of the log's members, whereas serving is measured
  // against all configured nodes.
  const isServing = clusterNodes.some((node) =>
    leadsMajority(node, clusterNodes)
  );
  // Serving proves that an election succeeded, even if the members are unknown.
  const canElect = isServing || ableVoters.length >= quorum;
  const recover = canElect
    ? undefined
    : suggestRecovery(id, newestFirst, running);
  return {
    id,
    nodes,
    entries,
    serves: isServing,
    needed: quorum,
    votes,
    canElect,
    recover,
  };
}

function byNewestLog({ raft: a }: RaftNode, { raft: b }: RaftNode): number {
  return b.log.lastTerm - a.log.lastTerm || b.log.lastIndex - a.log.lastIndex;
}

/** Whether a node leads, and a majority of all nodes follows it and accepts clients. */
function leadsMajority(
  leader: RaftNode,
  clusterNodes: readonly RaftNode[],
): boolean {
  if (leader.raft.role !== "leader") return false;
  const supporterIds = new Set<string>();
  for (const { raft, presence } of clusterNodes) {
    const follows = raft.leader === leader.raft.member &&
      raft.term === leader.raft.term;
    // The leader counts itself, even if it is not a member.
    const takesPart = raft.isMember || raft.role === "leader";
    const acceptsClients = !presence.standoff;
    if (follows && takesPart && acceptsClients) {
      supporterIds.add(serverOf(raft.member));
    }
  }
  return 2 * supporterIds.size > leader.presence.nodeIds.length;
}

function classifyVoter(
  member: Member,
  clusterNodes: readonly RaftNode[],
  running: readonly Presence[],
): VoterStatus {
  const id = serverOf(member);
  const clusterNode = clusterNodes.find(({ presence }) => presence.id === id);
  if (clusterNode) {
    return clusterNode.raft.member === member ? "able" : "otherMember";
  }
  const replica = running.find((node) => node.id === id)?.replica;
  if (replica === undefined) return "absent";
  if (replica.raft) return "otherCluster";
  return replica.journalError ? "journalError" : "blank";
}

/** Returns the value of `--recover` for the newest journal that isn't empty. */
function suggestRecovery(
  clusterId: string,
  newestFirst: readonly RaftNode[],
  running: readonly Presence[],
): string | undefined {
  const source = newestFirst.find(({ raft }) =>
    raft.hasJournal && raft.log.lastIndex > 0
  );
  if (source === undefined) return undefined;
  return suggestRecoverValue(
    { id: serverOf(source.raft.member), cluster: clusterId },
    running,
  );
}
