/** `gyre status`: shows the nodes of `gyre up`. */
import type {
  RaftCluster,
  VoterStatus,
} from "../../protocols/nats/election.ts";
import {
  type ClusterStatus,
  type NodeStatus,
  statusOf,
} from "../../tools/up/status.ts";
import { type CommandLine, runCommand } from "../../util/command_line.ts";
import { joinWithAnd } from "../../util/join_with_and.ts";
import {
  CLUSTER_FLAGS,
  ENVIRONMENT,
  withCluster,
} from "../shared/cluster_flags.ts";
import { alignColumns } from "../../util/columns.ts";

const FLAGS = { json: { help: "print the status as JSON" }, ...CLUSTER_FLAGS };

export const STATUS: CommandLine<typeof FLAGS> = {
  name: "gyre status",
  does: "shows the nodes of gyre up, and whether they can serve requests",
  flags: FLAGS,
  examples: {
    "show the default cluster": "",
    "show another cluster, as JSON": "--cluster shop --json",
  },
  groups: {
    "Connection": Object.keys(CLUSTER_FLAGS),
    "Output": ["json"],
  },
  notes: [
    ENVIRONMENT,
    "Exit code: 0 the cluster can serve requests, 1 it can't, 2 wrong arguments. With Raft, a majority must follow a leader and accept clients. Otherwise all nodes must run.",
  ],
};

/** The table's columns, by heading. */
const COLUMNS: Record<
  string,
  (node: NodeStatus) => string | number | undefined
> = {
  node: ({ id }) => id,
  state: ({ state }) => state,
  host: ({ host }) => host,
  uptime: ({ uptimeMs }) =>
    uptimeMs === undefined ? undefined : showDuration(uptimeMs),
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

/** Runs `gyre status`, and returns the exit code. */
export function main(args: readonly string[]): Promise<number> {
  return runCommand(
    STATUS,
    args,
    ({ values }) =>
      withCluster(STATUS.name, values, async (connection, subjects) => {
        const status = await statusOf(connection, subjects);
        const { json, cluster } = values;
        console.log(json ? JSON.stringify(status) : show(status, cluster));
        return status.canServe;
      }),
  );
}

function show(
  status: ClusterStatus,
  cluster: string,
): string {
  const { canServe, nodes, clusters = [] } = status;
  if (nodes.length === 0) {
    return `no node of the cluster ${cluster} is running: gyre up starts them`;
  }
  const columns = Object.entries(COLUMNS).flatMap(([heading, cellOf]) => {
    if (heading === "cluster" && clusters.length < 2) return [];
    const cells = nodes.map(cellOf);
    if (cells.every((cell) => cell === undefined)) return [];
    return [[heading, ...cells].map((cell) => `${cell ?? "-"}`)];
  });
  const rows = alignColumns(
    columns[0]!.map((_, row) => columns.map((column) => column[row]!)),
  );
  const verdict = clusters.filter(({ serves }) => serves).length > 1
    ? "several clusters serve requests under one name: stop all but one"
    : `the cluster ${canServe ? "can" : "can't"} serve requests`;
  return [...rows, ...explain(status), verdict]
    // Remove control characters, since some text comes from other machines.
    .map((line) => line.replace(/\p{Cc}/gu, " ")).join("\n");
}

/** Lists the clusters unless all is well, and says why there is no leader. */
function explain(
  { canServe, nodes, clusters = [], isRecovering }: ClusterStatus,
): string[] {
  const [first, second] = clusters;
  if (!first || (canServe && !second && !isRecovering)) return [];
  // During a recovery, don't suggest a value for --recover: the column
  // "problem" already says how to finish, and the nodes would refuse a
  // different value.
  if (isRecovering) return clusters.map(showCluster);
  if (!second && !first.serves) {
    const { size } = new Set(nodes.map(({ id }) => id));
    return [showCluster(first), ...explainElection(first, size)];
  }
  const lines = clusters.map((one) =>
    `${showCluster(one)}${one.recover ? `, --recover ${one.recover}` : ""}`
  );
  const isStuck = clusters.every(({ canElect }) => !canElect);
  if (!isStuck || !clusters.some(({ recover }) => recover)) return lines;
  return [
    ...lines,
    "no leader can be elected: the nodes are in different clusters, and Gyre can't tell which is yours",
    ...nodes.flatMap(({ id, state }) =>
      state === "running" ? [] : `  ${id} ${OBSTACLES.absent}`
    ),
    "if nodes still have the data of your cluster, start them with it, and nothing is lost",
    "otherwise stop all nodes, give those of other clusters new directories, and start all with your cluster's --recover: it loses writes that this journal lacks",
  ];
}

function showCluster({ id, nodes, entries, serves }: RaftCluster): string {
  return `cluster ${id} ${serves ? "serves" : "is"} on ${
    joinWithAnd(nodes)
  }: last entry ${entries}`;
}

/** Says why the only cluster, of `size` nodes, doesn't serve, and what to do. */
function explainElection(
  { needed, votes, canElect, recover }: RaftCluster,
  size: number,
): string[] {
  const ids = Object.keys(votes);
  if (ids.length === 0) return []; // earlier versions don't report their members
  if (canElect) {
    const able = ids.filter((id) => votes[id] === "able");
    return [
      2 * able.length > size
        ? "enough members can vote: an election is in progress, or too few nodes reach each other"
        : `requests need a majority of the ${size} nodes, but the only running members are on ${
          joinWithAnd(able)
        }: start the other nodes`,
    ];
  }
  const obstacles = Object.entries(votes).flatMap(([id, vote]) =>
    vote === "able" ? [] : `  ${id} ${OBSTACLES[vote]}`
  );
  return [
    `no leader can be elected: it needs ${needed} votes of ${
      joinWithAnd(ids)
    }, and can get ${ids.length - obstacles.length}`,
    ...obstacles,
    "if these nodes still have their data, start them with it, and nothing is lost",
    recover
      ? `otherwise restart all nodes with gyre up --recover ${recover}: it continues from the newest journal of the running nodes, and loses writes that only others had`
      : "otherwise restart all nodes with gyre up --new, for an empty cluster: no running node has a journal to continue from",
  ];
}

function showDuration(ms: number): string {
  const units = [["d", 86_400_000], ["h", 3_600_000], ["min", 60_000]] as const;
  const [unit, unitMs] = units.find(([, size]) => ms >= 2 * size) ??
    ["s", 1000];
  return `${Math.floor(ms / unitMs)} ${unit}`;
}
