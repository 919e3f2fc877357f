/** Finds the clusters that running nodes are in, whether they serve, and why they elect no leader. */
import { clusterNameOf } from "../raft/journal_contents.ts";
import { type Member, serverOf } from "../raft/messages.ts";
import { type Source, sourceIn } from "../raft/successor.ts";
import type { Presence } from "./presence.ts";
import { nextValue } from "./recover_value.ts";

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

/** Returns the id of a node's cluster; `undefined` without Raft, or before it has a cluster. */
export function clusterOf({ replica }: Presence): string | undefined {
  return replica?.raft && clusterNameOf(replica.raft.cluster);
}

/** Returns the journal that a node's cluster continues from, if `--recover` has made it. */
export function sourceOf({ replica }: Presence): Source | undefined {
  return sourceIn(replica?.raft?.founders);
}

/** Whether nodes serve clients. With Raft, exactly one of their clusters must. Without it, all nodes must run and accept clients. */
export function serves(running: readonly Presence[]): boolean {
  if (running.some(({ replica }) => replica)) {
    return clustersOf(running).filter((one) => one.serves).length === 1;
  }
  const ids = running.flatMap(({ id, standoff }) => standoff ? [] : id);
  return ids.length > 0 &&
    running.every(({ nodeIds }) => nodeIds.every((id) => ids.includes(id)));
}

/** Examines each cluster by itself: the terms and logs of two can't be compared. */
export function clustersOf(running: readonly Presence[]): RaftCluster[] {
  const ids = new Set(running.flatMap((one) => clusterOf(one) ?? []));
  return [...ids].map((id) => examine(id, running));
}

function examine(id: string, running: readonly Presence[]): RaftCluster {
  const own = running.filter((one) => clusterOf(one) === id);
  const rafts = own.map(({ nodeIds, replica, standoff }) => {
    const raft = replica!.raft!;
    const unknown = { members: [], lastTerm: 0, lastIndex: 0 }; // an earlier version
    return { ...raft, ...raft.log ?? unknown, nodeIds, standoff };
  }).sort((a, b) => b.lastTerm - a.lastTerm || b.lastIndex - a.lastIndex);
  const serves = rafts.some(({ role, member, term, nodeIds }) => {
    const followers = rafts.filter((one) =>
      one.leader === member && one.term === term && !one.standoff &&
      (one.isMember || one.role === "leader")
    );
    const { size } = new Set(followers.map((one) => serverOf(one.member)));
    return role === "leader" && 2 * size > nodeIds.length;
  });
  const voteOf = (member: Member): Vote => {
    const node = [...own, ...running].find(({ id }) => id === serverOf(member));
    if (node?.replica === undefined) return "absent";
    const { raft, journalError } = node.replica;
    if (raft === undefined) return journalError ? "journalError" : "blank";
    if (clusterOf(node) !== id) return "otherCluster";
    return raft.member === member ? "able" : "otherMember";
  };
  const { members, lastIndex: entries } = rafts[0]!;
  const votes = Object.fromEntries(
    members.toSorted().map((member) => [serverOf(member), voteOf(member)]),
  );
  const needed = Math.floor(members.length / 2) + 1;
  const canElect = serves ||
    Object.values(votes).filter((vote) => vote === "able").length >= needed;
  const source = rafts.find((one) =>
    !canElect && one.hasJournal && one.lastIndex > 0
  );
  const nodes = own.map(({ id }) => id);
  const recover = source &&
    nextValue({ id: serverOf(source.member), cluster: id }, running);
  return { id, nodes, entries, serves, needed, votes, canElect, recover };
}
