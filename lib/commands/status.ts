/** `gyre status`: shows the nodes of `gyre up`. */
import type { Election, Vote } from "../nats/election.ts";
import {
  type ClusterStatus,
  type NodeStatus,
  statusOf,
} from "../nats/status.ts";
import { runCommand } from "../util/command_line.ts";
import { listed } from "../util/listed.ts";
import { CLUSTER_FLAGS, ENVIRONMENT, withCluster } from "./cluster_flags.ts";

const LINE = {
  name: "gyre status",
  does: "shows the nodes of gyre up, and whether they can serve requests",
  flags: { json: { help: "print the same as JSON" }, ...CLUSTER_FLAGS },
  notes: [
    ENVIRONMENT,
    "Exit code: 0 the cluster can serve requests, 1 it can't, 2 wrong arguments. With Raft, a majority must follow a leader. Otherwise all nodes must run.",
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
  role: ({ role }) => role,
  term: ({ term }) => term,
  lag: ({ lag }) => lag,
  problem: ({ problem }) => problem,
};

/** The reasons why a node can't vote. */
const OBSTACLES: Record<Exclude<Vote, "able">, string> = {
  absent: "is not running, or doesn't answer",
  journalError: "can't use its journal",
  blank: "has lost its data, or runs without its journal",
  otherCluster: "has the journal of another cluster",
  otherMember:
    "is not the member that the others know: it has run with another journal, or with none",
};

/** Runs `gyre status`, and returns the exit code. */
export function main(args: readonly string[]): Promise<number> {
  return runCommand(
    LINE,
    args,
    ({ values }) =>
      withCluster(LINE.name, values, async (connection, subjects) => {
        const status = await statusOf(connection, subjects);
        const { json, cluster } = values;
        console.log(json ? JSON.stringify(status) : show(status, cluster));
        return status.canServe;
      }),
  );
}

function show(
  { canServe, nodes, election }: ClusterStatus,
  cluster: string,
): string {
  if (nodes.length === 0) {
    return `no node of the cluster ${cluster} is running: gyre up starts them`;
  }
  const columns = Object.entries(COLUMNS).flatMap(([heading, cellOf]) => {
    const cells = nodes.map(cellOf);
    if (cells.every((cell) => cell === undefined)) return [];
    const texts = [heading, ...cells].map((cell) => `${cell ?? "-"}`);
    const width = Math.max(...texts.map(({ length }) => length));
    return [texts.map((text) => text.padEnd(width))];
  });
  const rows = columns[0]!.map((_, row) =>
    columns.map((column) => column[row]).join("  ").trimEnd()
  );
  const verdict = canServe ? "can" : "can't";
  return [
    ...rows,
    ...election ? explain(election) : [],
    `the cluster ${verdict} serve requests`,
  ].map((line) => line.replace(/\p{Cc}/gu, " ")).join("\n"); // other machines wrote parts
}

/** Says why there is no leader, and what to do. */
function explain({ needed, votes, recover }: Election): string[] {
  const ids = Object.keys(votes);
  const obstacles = Object.entries(votes).flatMap(([id, vote]) =>
    vote === "able" ? [] : `  ${id} ${OBSTACLES[vote]}`
  );
  const able = ids.length - obstacles.length;
  if (able >= needed) {
    return [
      "enough members can vote: an election is in progress, or too few nodes reach each other",
    ];
  }
  return [
    `no leader can be elected: it needs ${needed} votes of ${
      listed(ids)
    }, and can get ${able}`,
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
