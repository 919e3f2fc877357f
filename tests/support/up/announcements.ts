/** Announcements of made-up nodes, for tests without a server. */
import { assert } from "@std/assert";
import { isNonEmpty, type NonEmpty } from "../../../lib/util/non_empty.ts";
import type { Presence } from "../../../lib/protocols/nats/presence.ts";
import type { RaftState } from "../../../lib/protocols/raft/status.ts";

export const THREE = "n1,n2,n3";
export const FIVE = "n1,n2,n3,n4,n5";

/** The nodes of one launcher. */
export interface Group {
  /** The running nodes, with commas. */
  ids: string;
  /** The value of `--nodes`; three nodes by default. */
  all?: string;
  workload?: string;
  /** The id of their Raft cluster; absent for nodes without Raft. */
  cluster?: string;
  /** The cluster's configuration; all nodes by default. */
  members?: string;
  /** The cluster from which `--recover` has made this one. */
  from?: string;
  /** Whether they follow the first of them. */
  hasLeader?: boolean;
  hasData?: boolean;
}

/** Returns the announcements of a group. */
export function announced(group: Group, startedAt = 0): NonEmpty<Presence> {
  const { all = THREE, members = all, workload, cluster, from } = group;
  const { hasLeader = false, hasData = false } = group;
  const ids = group.ids.split(",");
  const memberOf = (id: string) => `${id}/${cluster}`;
  const raftOf = (id: string): RaftState => ({
    ...{ member: memberOf(id), cluster, hasData, hasJournal: true },
    founders: [from ? `${ids[0]}/x@${from}` : memberOf("n1")],
    // Elections have made the log long, even without data.
    log: {
      members: members.split(",").map(memberOf),
      lastTerm: 3,
      lastIndex: 9,
    },
    role: hasLeader && id === ids[0] ? "leader" : "follower",
    leader: hasLeader ? memberOf(ids[0]!) : undefined,
    ...{ isMember: true, term: 3, commitIndex: 0 },
  });
  const nodes = ids.map((id) => ({
    ...{ id, workload, nodeIds: all.split(","), startedAt },
    ...{ owner: `${startedAt}`, ownerPid: 1, host: "h", pid: 1, heard: [] },
    ...{ isStarting: false, isNew: false, hasClients: hasData },
    replica: cluster
      ? { raft: raftOf(id), pendingRpcs: 0, ageMs: 0 }
      : undefined,
  }));
  assert(isNonEmpty(nodes));
  return nodes;
}
