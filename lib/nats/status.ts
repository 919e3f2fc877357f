/** Finds out which nodes of a cluster run, and whether it can serve requests. */
import { serverOf } from "../raft/messages.ts";
import type { Role } from "../raft/raft.ts";
import { deferred } from "../util/deferred.ts";
import { type Election, electionOf } from "./election.ts";
import type { Connection } from "./connection.ts";
import { ANNOUNCE_MS, callRoll, listen, type Presence } from "./presence.ts";
import type { Subjects } from "./subjects.ts";

/** How long to wait for silent nodes, in ms. */
const SILENCE_MS = 1.5 * ANNOUNCE_MS;
/** A replica whose last report is older has frozen. In ms. */
const FROZEN_MS = 2000;

/** The status of a node. Unknown fields are absent. */
export interface NodeStatus {
  id: string;
  /** "starting" includes the pause before a restart. A "frozen" process has stopped reporting. */
  state: "running" | "starting" | "frozen" | "not running";
  host?: string | undefined;
  pid?: number | undefined;
  uptimeMs?: number | undefined;
  pendingRpcs?: number | undefined;
  /** The number of messages that were dropped because the node didn't read them. */
  dropped?: number | undefined;
  role?: Role | "joining" | "waiting" | undefined;
  term?: number | undefined;
  /** The id of its leader. */
  leader?: string | undefined;
  /** The number of committed entries that it doesn't know to be committed. */
  lag?: number | undefined;
  /** The reason why it takes no part. */
  problem?: string | undefined;
}

/** The status of a cluster. */
export interface ClusterStatus {
  /** With Raft: whether a majority follows a running leader. Otherwise: whether all nodes run. */
  canServe: boolean;
  nodes: NodeStatus[];
  /** With Raft, if it can't serve: the members that can vote, and those that can't. */
  election?: Election | undefined;
}

/**
 * Asks the nodes of a cluster for their status.
 *
 * @throws {Error} This user may not ask.
 */
export async function statusOf(
  connection: Connection,
  subjects: Subjects,
): Promise<ClusterStatus> {
  const found = new Map<string, Presence>();
  const { promise: complete, resolve } = deferred<void>();
  const isAllowed = await listen(connection, subjects, "*", (presence) => {
    if (presence === undefined || presence.isStarting) return;
    found.set(presence.id, presence);
    if (idsOf(found).length === found.size) resolve();
  });
  if (!isAllowed) {
    throw new Error(
      "the NATS server doesn't let this user watch nodes: log in as another one",
    );
  }
  callRoll(connection, subjects);
  const timer = setTimeout(resolve, SILENCE_MS);
  await complete;
  clearTimeout(timer);
  return summarize(found);
}

function idsOf(found: ReadonlyMap<string, Presence>): string[] {
  const listed = [...found.values()].flatMap(({ nodeIds }) => nodeIds);
  return [...new Set([...listed, ...found.keys()])];
}

/** Makes the status of a cluster from the announcements of its nodes, by id. */
function summarize(found: ReadonlyMap<string, Presence>): ClusterStatus {
  const replicas = [...found.values()].flatMap(({ replica }) => replica ?? []);
  const committed = Math.max(
    ...replicas.map(({ raft }) => raft?.commitIndex ?? 0),
  );
  const nodes = idsOf(found).map((id): NodeStatus => {
    const presence = found.get(id);
    if (presence === undefined) return { id, state: "not running" };
    return nodeStatusOf(presence, committed);
  });
  const running = nodes.filter(({ state }) => state === "running");
  const hasMajority = ({ id, term }: NodeStatus) =>
    2 *
        running.filter((one) =>
          one.leader === id && one.term === term && one.role !== "joining"
        ).length > nodes.length;
  const canServe = replicas.length > 0
    ? running.some((one) => one.role === "leader" && hasMajority(one))
    : nodes.length > 0 && running.length === nodes.length;
  if (canServe) return { canServe, nodes };
  const replicaOf = ({ id }: NodeStatus) =>
    [id, found.get(id)!.replica] as const;
  const election = electionOf(new Map(running.map(replicaOf)));
  return { canServe, nodes, election };
}

function nodeStatusOf(presence: Presence, committed: number): NodeStatus {
  const { id, host, pid, uptimeMs, pendingRpcs, dropped, replica } = presence;
  const state = uptimeMs === undefined
    ? "starting"
    : (replica?.ageMs ?? 0) > FROZEN_MS
    ? "frozen"
    : "running";
  const status: NodeStatus = {
    id,
    state,
    host,
    pid,
    uptimeMs,
    pendingRpcs,
    dropped,
  };
  if (replica === undefined || state !== "running") return status;
  const { raft, journalError, refusal, waiting } = replica;
  const problem = journalError ?? refusal ?? waiting;
  if (raft === undefined) return { ...status, role: "waiting", problem };
  const { role, isMember, term, leader, commitIndex } = raft;
  return {
    ...status,
    role: isMember || role === "leader" ? role : "joining",
    term,
    leader: leader && serverOf(leader),
    lag: committed - commitIndex,
    problem,
  };
}
