/** Finds the clusters that running nodes are in, whether they serve, and why they elect no leader. */
import { groupBy } from "../../util/group_by.ts";
import type { NonEmpty } from "../../util/non_empty.ts";
import { clusterNameOf } from "../raft/identity.ts";
import { type Member, serverOf } from "../raft/messages.ts";
import { findRecoverySource, type Source } from "../raft/successor.ts";
import type { RaftState } from "../raft/status.ts";
import type { Presence } from "./presence.ts";
import { suggestRecoverValue } from "./recover_value.ts";

/**
 * Whether a member can vote. If not, its node is not running, can't use its journal,
 * has no data, is in another cluster, or is another member of this one.
 */
export type Vote =
  | "able"
  | "absent"
  | "journalError"
  | "blank"
  | "otherCluster"
  | "otherMember";

/** A Raft cluster, according to the newest log of its running nodes. */
export interface RaftCluster {
  id: string;
  /** Its running nodes. */
  nodes: string[];
  /** The length of the log, including the entries in a snapshot. */
  entries: number;
  /** Whether a majority of all nodes follows a running leader and accepts clients. */
  serves: boolean;
  /** The number of votes that a leader needs. */
  needed: number;
  /** The members, by the id of their node. */
  votes: Record<string, Vote>;
  canElect: boolean;
  /** If it can't elect: the value for `gyre up --recover` with its newest journal. */
  recover?: string | undefined;
}

/** A running node that is in a Raft cluster. */
interface RaftNode {
  presence: Presence;
  raft: RaftState;
  log: NonNullable<RaftState["log"]>;
}

/** Stands for the log of an earlier version, which doesn't announce it. */
const UNKNOWN_LOG: RaftNode["log"] = { members: [], lastTerm: 0, lastIndex: 0 };

/** Returns the id of a node's cluster; `undefined` without Raft, or before it has a cluster. */
export function clusterOf({ replica }: Presence): string | undefined {
  return replica?.raft ? clusterNameOf(replica.raft.cluster) : undefined;
}

/** Returns the journal that a node's cluster continues from, if `--recover` has made it. */
export function sourceOf({ replica }: Presence): Source | undefined {
  return findRecoverySource(replica?.raft?.founders);
}

/** Whether nodes serve clients. With Raft, exactly one of their clusters must. Without it, all nodes must run and accept clients. */
export function serves(running: readonly Presence[]): boolean {
  if (running.some(({ replica }) => replica)) {
    return examineClusters(running).filter((cluster) => cluster.serves)
      .length === 1;
  }
  const accepting = running.filter((node) => !node.standoff).map(({ id }) =>
    id
  );
  const expected = running.flatMap(({ nodeIds }) => nodeIds);
  return accepting.length > 0 && expected.every((id) => accepting.includes(id));
}

/** Examines each cluster by itself: the terms and logs of two can't be compared. */
export function examineClusters(running: readonly Presence[]): RaftCluster[] {
  const nodes: RaftNode[] = [];
  for (const presence of running) {
    const raft = presence.replica?.raft;
    if (raft) nodes.push({ presence, raft, log: raft.log ?? UNKNOWN_LOG });
  }
  const clusters = groupBy(nodes, ({ raft }) => clusterNameOf(raft.cluster));
  return [...clusters].map(([id, own]) => examineCluster(id, own, running));
}

function examineCluster(
  id: string,
  own: NonEmpty<RaftNode>,
  running: readonly Presence[],
): RaftCluster {
  const nodes = own.map(({ presence }) => presence.id);
  const newestFirst: NonEmpty<RaftNode> = [...own];
  newestFirst.sort(byNewestLog);
  const { members, lastIndex: entries } = newestFirst[0].log;
  const votes = Object.fromEntries(
    members.toSorted().map((
      member,
    ) => [serverOf(member), classifyVote(member, own, running)]),
  );
  const needed = Math.floor(members.length / 2) + 1;
  const able = Object.values(votes).filter((vote) => vote === "able");
  const serves = own.some((node) => leadsMajority(node, own));
  const canElect = serves || able.length >= needed;
  const recover = canElect
    ? undefined
    : suggestRecovery(id, newestFirst, running);
  return { id, nodes, entries, serves, needed, votes, canElect, recover };
}

function byNewestLog({ log: a }: RaftNode, { log: b }: RaftNode): number {
  return b.lastTerm - a.lastTerm || b.lastIndex - a.lastIndex;
}

/** Whether a node leads, and a majority of all nodes follows it and accepts clients. */
function leadsMajority(
  leader: RaftNode,
  cluster: readonly RaftNode[],
): boolean {
  const { role, member, term } = leader.raft;
  if (role !== "leader") return false;
  const followers = new Set<string>();
  for (const { raft, presence } of cluster) {
    const follows = raft.leader === member && raft.term === term;
    const takesPart = raft.isMember || raft.role === "leader";
    if (follows && takesPart && !presence.standoff) {
      followers.add(serverOf(raft.member));
    }
  }
  return 2 * followers.size > leader.presence.nodeIds.length;
}

function classifyVote(
  member: Member,
  cluster: readonly RaftNode[],
  running: readonly Presence[],
): Vote {
  const id = serverOf(member);
  const insider = cluster.find(({ presence }) => presence.id === id);
  if (insider) return insider.raft.member === member ? "able" : "otherMember";
  const replica = running.find((node) => node.id === id)?.replica;
  if (replica === undefined) return "absent";
  if (replica.raft) return "otherCluster";
  return replica.journalError ? "journalError" : "blank";
}

/** Returns the value of `--recover` for the newest journal that isn't empty. */
function suggestRecovery(
  cluster: string,
  newestFirst: readonly RaftNode[],
  running: readonly Presence[],
): string | undefined {
  const source = newestFirst.find(({ raft, log }) =>
    raft.hasJournal && log.lastIndex > 0
  );
  if (source === undefined) return undefined;
  return suggestRecoverValue(
    { id: serverOf(source.raft.member), cluster },
    running,
  );
}
