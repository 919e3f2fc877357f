/** `gyre status`: shows the nodes of `gyre up`. */
import {
  type ClusterStatus,
  type NodeStatus,
  statusOf,
} from "../nats/status.ts";
import { runCommand } from "../util/command_line.ts";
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

function show({ canServe, nodes }: ClusterStatus, cluster: string): string {
  if (nodes.length === 0) {
    return `no node of the cluster ${cluster} is running: gyre up starts them`;
  }
  const columns = Object.entries(COLUMNS).flatMap(([heading, cellOf]) => {
    const cells = nodes.map(cellOf);
    if (cells.every((cell) => cell === undefined)) return [];
    // Other machines wrote these texts.
    const texts = [heading, ...cells].map((cell) =>
      `${cell ?? "-"}`.replace(/\p{Cc}/gu, " ")
    );
    const width = Math.max(...texts.map(({ length }) => length));
    return [texts.map((text) => text.padEnd(width))];
  });
  const rows = columns[0]!.map((_, row) =>
    columns.map((column) => column[row]).join("  ").trimEnd()
  );
  const verdict = canServe ? "can" : "can't";
  return [...rows, `the cluster ${verdict} serve requests`].join("\n");
}

function showDuration(ms: number): string {
  const units = [["d", 86_400_000], ["h", 3_600_000], ["min", 60_000]] as const;
  const [unit, unitMs] = units.find(([, size]) => ms >= 2 * size) ??
    ["s", 1000];
  return `${Math.floor(ms / unitMs)} ${unit}`;
}
