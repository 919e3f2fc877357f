/** The command line of `gyre ask`. */
import type { CommandLine } from "../../util/command_line.ts";
import { CLUSTER_FLAGS, ENVIRONMENT } from "../shared/cluster_flags.ts";
import { COMMANDS } from "../commands.ts";

/** The syntax and help of `gyre ask`. */
export const ASK: CommandLine<typeof CLUSTER_FLAGS> = {
  name: "gyre ask",
  does: COMMANDS.ask,
  usage: ["NODE TYPE FIELD=VALUE … [options]"],
  flags: CLUSTER_FLAGS,
  examples: {
    "write through one node": "n1 write key=x value=1",
    "read through another node": "n2 read key=x",
  },
  groups: {
    "Connection": Object.keys(CLUSTER_FLAGS),
  },
  positionals: true,
  notes: [
    ENVIRONMENT,
    "Exit code: 0 a reply, 1 an error or no reply, 2 wrong arguments.",
  ],
};
