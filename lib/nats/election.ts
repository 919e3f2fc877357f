/** Finds out why the nodes of a cluster elect no leader. */
import { type Member, serverOf } from "../raft/messages.ts";
import type { RaftState, ReplicaStatus } from "../raft/status.ts";
import { nameOf } from "./recovery.ts";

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

/** The state of an election, according to the newest log. */
export interface Election {
  /** The number of votes that a leader needs. */
  needed: number;
  /** The members, by the id of their node. */
  votes: Record<string, Vote>;
  /** The value for `gyre up --recover` with the newest journal of a running node. */
  recover?: string | undefined;
}

/**
 * Examines the cluster that most running nodes are in.
 *
 * @param replicas The reports of the running nodes, by id.
 * @returns `undefined` if no node has a cluster.
 */
export function electionOf(
  replicas: ReadonlyMap<string, ReplicaStatus | undefined>,
): Election | undefined {
  const rafts = [...replicas.values()].flatMap((replica) =>
    replica?.raft?.log ? { ...replica.raft, ...replica.raft.log } : []
  );
  const sizeOf = ({ cluster }: RaftState) =>
    rafts.filter((one) => one.cluster === cluster).length;
  const [newest] = rafts.sort((a, b) =>
    sizeOf(b) - sizeOf(a) || b.lastTerm - a.lastTerm ||
    b.lastIndex - a.lastIndex
  );
  if (newest === undefined) return undefined;
  const { cluster, members } = newest;
  const voteOf = (member: Member): Vote => {
    const replica = replicas.get(serverOf(member));
    if (replica === undefined) return "absent";
    const { raft, journalError } = replica;
    if (raft === undefined) return journalError ? "journalError" : "blank";
    if (raft.member === member) return "able";
    return raft.cluster === cluster ? "otherMember" : "otherCluster";
  };
  const source = rafts.find((one) =>
    one.cluster === cluster && one.hasJournal && one.lastIndex > 0
  );
  return {
    needed: Math.floor(members.length / 2) + 1,
    votes: Object.fromEntries(
      members.toSorted().map((member) => [serverOf(member), voteOf(member)]),
    ),
    recover: source && `${serverOf(source.member)}@${nameOf(cluster)}`,
  };
}
