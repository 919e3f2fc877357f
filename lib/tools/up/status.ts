/** Finds out which nodes of a cluster run, and whether it can serve requests. */
import { setTimeout as delay } from "node:timers/promises";
import { describeStandoff } from "../../protocols/nats/conflict_texts.ts";
import type { Connection } from "../../protocols/nats/connection.ts";
import {
  canServeClients,
  clusterOf,
  examineClusters,
  type RaftCluster,
} from "../../protocols/nats/election.ts";
import {
  ANNOUNCE_INTERVAL_MS,
  callRoll,
  listen,
  type Presence,
} from "../../protocols/nats/presence.ts";
import type { Subjects } from "../../protocols/nats/subjects.ts";
import { serverOf } from "../../protocols/raft/messages.ts";
import type { Role } from "../../protocols/raft/raft.ts";
import { describeWait } from "./recovery.ts";

/** The time to wait for silent nodes, in ms. */
const SILENCE_MS = 1.5 * ANNOUNCE_INTERVAL_MS;
/**
 * The extra time to wait for the answer of a node that runs twice, in ms.
 */
const RIVALS_MS = 250;
/** A replica counts as frozen if its last report is older than this, in ms. */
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
  /** The id of the node's Raft cluster. */
  cluster?: string | undefined;
  role?: Role | "joining" | "waiting" | undefined;
  term?: number | undefined;
  /** The id of the node's leader. */
  leader?: string | undefined;
  /**
   * The number of entries by which the node's commit index trails the highest
   * one in its cluster.
   */
  lag?: number | undefined;
  /** The reason why the node takes no part in the cluster. */
  problem?: string | undefined;
}

/** The status of a cluster. */
export interface ClusterStatus {
  canServe: boolean;
  nodes: NodeStatus[];
  /** The Raft clusters of the running nodes, if there are any. More than one is a mistake. */
  clusters?: RaftCluster[];
  /** Present while a node waits for others to start with `--recover`. */
  isRecovering?: true;
}

/**
 * Asks the nodes of a cluster for their status.
 *
 * @throws {Error} The NATS user lacks the permission to watch nodes.
 */
export async function fetchStatus(
  connection: Connection,
  subjects: Subjects,
): Promise<ClusterStatus> {
  const announcements = new Map<string, Presence>();
  const { promise: waiting, resolve: stopWaiting } = Promise.withResolvers<
    void
  >();
  const isAllowed = await listen(connection, subjects, "*", {
    onAnnouncement(presence) {
      // A launcher that is still checking for conflicts runs no node yet.
      if (presence.isStarting) return;
      announcements.set(`${presence.owner} ${presence.id}`, presence);
      const all = [...announcements.values()];
      const hasAnswered = (id: string) => all.some((node) => node.id === id);
      if (listNodeIds(all).every(hasAnswered)) stopWaiting();
    },
  });
  if (!isAllowed) {
    throw new Error(
      "the NATS server doesn't let this user watch nodes: log in as another one",
    );
  }
  callRoll(connection, subjects);
  const timer = setTimeout(stopWaiting, SILENCE_MS);
  await waiting;
  clearTimeout(timer);
  await delay(RIVALS_MS);
  return summarize([...announcements.values()]);
}

/**
 * Returns the ids of the nodes that have announced themselves, or that any
 * announcement lists as members.
 */
function listNodeIds(announcements: readonly Presence[]): string[] {
  const listed = announcements.flatMap(({ nodeIds }) => nodeIds);
  return [...new Set([...listed, ...announcements.map(({ id }) => id)])];
}

/** Makes the status of a cluster from the announcements of its nodes. A node that runs twice is listed twice. */
export function summarize(announcements: readonly Presence[]): ClusterStatus {
  const ids = listNodeIds(announcements);
  const processesOf = (id: string) =>
    announcements.filter((node) => node.id === id);
  const nodes = ids.flatMap((id): NodeStatus[] => {
    const processes = processesOf(id);
    if (processes.length === 0) return [{ id, state: "not running" }];
    return processes.map((node) => toNodeStatus(node, announcements));
  });
  const running = ids.flatMap(processesOf)
    .filter((node) => stateOf(node) === "running");
  const clusters = examineClusters(running);
  const status: ClusterStatus = { canServe: canServeClients(running), nodes };
  if (clusters.length > 0) status.clusters = clusters;
  if (announcements.some(({ recovery }) => recovery)) {
    status.isRecovering = true;
  }
  return status;
}

function stateOf({ uptimeMs, replica }: Presence): NodeStatus["state"] {
  if (uptimeMs === undefined) return "starting";
  return (replica?.ageMs ?? 0) > FROZEN_MS ? "frozen" : "running";
}

function describeStartProblem(
  { recovery, standoff }: Presence,
): string | undefined {
  if (standoff) return describeStandoff(standoff);
  return recovery ? describeWait(recovery) : undefined;
}

function toNodeStatus(
  presence: Presence,
  all: readonly Presence[],
): NodeStatus {
  const { id, host, pid, uptimeMs, pendingRpcs, dropped, replica } = presence;
  const state = stateOf(presence);
  const status: NodeStatus = {
    id,
    state,
    host,
    pid,
    uptimeMs,
    pendingRpcs,
    dropped,
    problem: describeStartProblem(presence),
  };
  if (replica === undefined || state !== "running") return status;
  const { raft, journalError, refusal, waiting } = replica;
  const problem = journalError ?? status.problem ?? refusal ?? waiting;
  if (raft === undefined) return { ...status, role: "waiting", problem };
  const { role, isMember, term, leader, commitIndex } = raft;
  // A leader that has removed itself from the cluster is no member either.
  const isJoining = !isMember && role !== "leader";
  const cluster = clusterOf(presence);
  return {
    ...status,
    cluster,
    role: isJoining ? "joining" : role,
    term,
    leader: leader && serverOf(leader),
    lag: highestCommitIndex(cluster, all) - commitIndex,
    problem,
  };
}

function highestCommitIndex(
  cluster: string | undefined,
  all: readonly Presence[],
): number {
  const indices = all.filter((node) => clusterOf(node) === cluster)
    .flatMap((node) => node.replica?.raft?.commitIndex ?? []);
  return Math.max(...indices);
}
