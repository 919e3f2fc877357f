/** The text of `gyre status`: a table of the nodes, and the steps that restore a cluster. */
import type {
  RaftCluster,
  VoterStatus,
} from "../../protocols/nats/election.ts";
import type { ClusterStatus, NodeStatus } from "../../tools/up/status.ts";
import { alignColumns } from "../../tools/util/columns.ts";
import { joinWithAnd } from "../../util/join_with_and.ts";
import { isNonEmpty } from "../../util/non_empty.ts";

/** The table's columns, by heading. */
const COLUMNS: Record<
  string,
  (node: NodeStatus) => string | number | undefined
> = {
  node: ({ id }) => id,
  state: ({ state }) => state,
  host: ({ host }) => host,
  uptime: ({ uptimeMs }) =>
    uptimeMs === undefined ? undefined : formatDuration(uptimeMs),
  pending: ({ pendingRpcs }) => pendingRpcs,
  dropped: ({ dropped }) => dropped || undefined,
  cluster: ({ cluster }) => cluster,
  role: ({ role }) => role,
  term: ({ term }) => term,
  lag: ({ lag }) => lag,
  problem: ({ problem }) => problem,
};

/** The reasons why a node can't vote. */
const OBSTACLES: Record<Exclude<VoterStatus, "able">, string> = {
  absent:
    "is not running, or doesn't answer: its journal may be the one to keep",
  journalError: "can't use its journal",
  blank: "has lost its data, or runs without its journal",
  otherCluster: "is in another cluster",
  otherMember:
    "is not the member that the others know: it has run with another journal, or with none",
};

/** The units above a second and their lengths in ms, from the largest to the smallest. */
const TIME_UNITS = [
  ["d", 86_400_000],
  ["h", 3_600_000],
  ["min", 60_000],
] as const;

/**
 * Describes the state of a cluster for the terminal.
 *
 * @param name The name of the cluster.
 */
export function describeStatus(status: ClusterStatus, name: string): string {
  if (status.nodes.length === 0) {
    return `no node of the cluster ${name} is running: gyre up starts them`;
  }
  return [...tableRows(status), ...explainClusters(status), verdictLine(status)]
    // Remove control characters, since some text comes from other machines.
    .map((line) => line.replace(/\p{Cc}/gu, " "))
    .join("\n");
}

/** The table leaves out empty columns, and the clusters' ids unless they differ. */
function tableRows({ nodes, clusters = [] }: ClusterStatus): string[] {
  const columns = Object.entries(COLUMNS).filter(([heading, cellOf]) => {
    if (heading === "cluster" && clusters.length < 2) return false;
    return nodes.some((node) => cellOf(node) !== undefined);
  });
  const headings = columns.map(([heading]) => heading);
  const rows = nodes.map((node) =>
    columns.map(([, cellOf]) => String(cellOf(node) ?? "-"))
  );
  return alignColumns([headings, ...rows]);
}

function verdictLine({ canServe, clusters = [] }: ClusterStatus): string {
  if (clusters.filter(({ serves }) => serves).length > 1) {
    return "several clusters serve requests under one name: stop all but one";
  }
  return `the cluster ${canServe ? "can" : "can't"} serve requests`;
}

/**
 * Lists the Raft clusters unless all is well, and says why there is no leader. Nodes can
 * belong to different Raft clusters under one name, if they were started with `--new`
 * at different times.
 */
function explainClusters(
  { canServe, nodes, clusters = [], isRecovering }: ClusterStatus,
): string[] {
  if (!isNonEmpty(clusters)) return [];
  // During a recovery, don't suggest a value for --recover: the column
  // "problem" already says how to finish, and the nodes would refuse a
  // different value.
  if (isRecovering) return clusters.map(describeCluster);
  const [first] = clusters;
  const isSplit = clusters.length > 1;
  if (isSplit) return describeWithRecovery(clusters, nodes);
  if (canServe) return [];
  // The Raft cluster has a leader, so there is no election to explain.
  if (first.serves) return describeWithRecovery(clusters, nodes);
  const nodeCount = new Set(nodes.map(({ id }) => id)).size;
  return [describeCluster(first), ...explainElection(first, nodeCount)];
}

/** Lists clusters with their values for `--recover`, and says what to do if none can elect a leader. */
function describeWithRecovery(
  clusters: readonly RaftCluster[],
  nodes: readonly NodeStatus[],
): string[] {
  const lines = clusters.map((cluster) => {
    const text = describeCluster(cluster);
    return cluster.recover ? `${text}, --recover ${cluster.recover}` : text;
  });
  const isStuck = clusters.every(({ canElect }) => !canElect);
  const canRecover = clusters.some(({ recover }) => recover);
  return isStuck && canRecover ? [...lines, ...explainSplit(nodes)] : lines;
}

/** Says what to do if none of several clusters has enough members. */
function explainSplit(nodes: readonly NodeStatus[]): string[] {
  const absent = nodes.filter(({ state }) => state !== "running");
  return [
    "no leader can be elected: the nodes are in different clusters, and Gyre can't tell which is yours",
    ...absent.map(({ id }) => `  ${id} ${OBSTACLES.absent}`),
    "if nodes still have the data of your cluster, start them with it, and nothing is lost",
    "otherwise stop all nodes, give those of other clusters new directories, and start all with your cluster's --recover: it loses writes that this journal lacks",
  ];
}

function describeCluster({ id, nodes, entries, serves }: RaftCluster): string {
  const verb = serves ? "serves" : "is";
  const members = joinWithAnd(nodes);
  return `cluster ${id} ${verb} on ${members}: last entry ${entries}`;
}

/** Says why the only cluster, of `nodeCount` nodes, doesn't serve, and what to do. */
function explainElection(
  { needed, votes, canElect, recover }: RaftCluster,
  nodeCount: number,
): string[] {
  const ids = Object.keys(votes);
  const able = ids.filter((id) => votes[id] === "able");
  if (canElect) return [explainMissingLeader(able, nodeCount)];
  const obstacles = Object.entries(votes).flatMap(([id, vote]) =>
    vote === "able" ? [] : `  ${id} ${OBSTACLES[vote]}`
  );
  const members = joinWithAnd(ids);
  return [
    `no leader can be elected: it needs ${needed} votes of ${members}, and can get ${able.length}`,
    ...obstacles,
    "if these nodes still have their data, start them with it, and nothing is lost",
    recover
      ? `otherwise restart all nodes with gyre up --recover ${recover}: it continues from the newest journal of the running nodes, and loses writes that only others had`
      : "otherwise restart all nodes with gyre up --new, for an empty cluster: no running node has a journal to continue from",
  ];
}

/**
 * Explains why a cluster has no leader at the moment.
 *
 * @param able The members that can vote. They are a majority of the Raft cluster's
 * members, but not all nodes need to be members.
 */
function explainMissingLeader(
  able: readonly string[],
  nodeCount: number,
): string {
  if (able.length > nodeCount / 2) {
    return "enough members can vote: an election is in progress, or too few nodes reach each other";
  }
  const running = joinWithAnd(able);
  return `requests need a majority of the ${nodeCount} nodes, but the only running members are on ${running}: start the other nodes`;
}

/** Uses the largest unit that gives at least 2, as in "90 min". */
function formatDuration(ms: number): string {
  const [unit, unitMs] = TIME_UNITS.find(([, size]) => ms >= 2 * size) ??
    ["s", 1000];
  return `${Math.floor(ms / unitMs)} ${unit}`;
}
