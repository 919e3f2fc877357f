/** The command line of `gyre status`. */
import type { CommandLine } from "../../util/command_line.ts";
import { CLUSTER_FLAGS, ENVIRONMENT } from "../shared/cluster_flags.ts";

const FLAGS = { json: { help: "print the status as JSON" }, ...CLUSTER_FLAGS };

/** The syntax and help of `gyre status`. */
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
