/** The command line of `gyre serve`. */
import {
  type CommandLine,
  type Flags,
  numberIn,
} from "../../util/command_line.ts";
import { COMMANDS } from "../commands.ts";

const FLAGS = {
  port: {
    short: "p",
    value: "N",
    help: "the port on 127.0.0.1; 0 picks a free one",
    default: 8080,
    parse: numberIn({ min: 0, max: 65_535 }),
  },
} as const satisfies Flags;

/** The syntax and help of `gyre serve`. */
export const SERVE: CommandLine<typeof FLAGS> = {
  name: "gyre serve",
  does: COMMANDS.serve,
  about:
    "Start it in the directory that contains store/. A report also opens without a server: store/latest/index.html.",
  flags: FLAGS,
  examples: {
    "serve the reports in store/": "",
    "use any free port": "--port 0",
  },
  notes: [
    "Exit code: 1 if there are no runs or the port is taken, 2 for a wrong option.",
  ],
};
