/** The command line of `gyre show`. */
import {
  type Arguments,
  type CommandLine,
  type Flags,
  listOf,
  nonEmpty,
  numberIn,
} from "../../util/command_line.ts";
import { COMMANDS } from "../commands.ts";

const parseSeconds = numberIn({ min: -1e6, max: 1e6, whole: false });

const FLAGS = {
  node: {
    value: "ID",
    help:
      "only what a node, a client or a service sent, got and logged; separate several by commas",
    parse: listOf(nonEmpty),
    repeat: "all",
  },
  operation: {
    value: "N",
    help:
      "only client request N, and everything that happened on the receiving node until it replied; separate several by commas",
    parse: listOf(numberIn({ min: 0 })),
  },
  type: {
    value: "TYPE",
    help: "only the messages of a type; separate several by commas",
    parse: listOf(nonEmpty),
    repeat: "all",
  },
  value: {
    value: "VALUE",
    help: "only the messages and log lines that contain a value",
    parse: nonEmpty,
  },
  key: {
    value: "KEY",
    help: "only the requests for a key, their replies, and its log lines",
    parse: nonEmpty,
  },
  from: {
    value: "SECONDS",
    help: "only from this time on; the first request is at 0",
    parse: parseSeconds,
  },
  to: { value: "SECONDS", help: "only up to this time", parse: parseSeconds },
  json: { help: "print each event in full, as one line of JSON" },
} as const satisfies Flags;

/** The syntax and help of `gyre show`. */
export const SHOW: CommandLine<typeof FLAGS> = {
  name: "gyre show",
  does: COMMANDS.show,
  about:
    "RUN is the directory of a run of gyre test or gyre sim, a copy of its messages.jsonl, or a challenge such as 3d for its latest run. The default is store/latest. For a file in store/tables, it prints that table with all its details.",
  usage: ["[RUN] [options]"],
  flags: FLAGS,
  examples: {
    "print the latest run": "",
    "print half a second of one node": "--node n1 --from 2.5 --to 3",
    "follow a value through a run of 3c": "3c --value 17",
  },
  groups: {
    "Filters": ["node", "operation", "type", "value", "key", "from", "to"],
    "Output": ["json"],
  },
  positionals: true,
  notes: [
    "Exit code: 1 if nothing matches, 2 for a wrong option or a run that can't be read.",
  ],
};

export type ShowArguments = Arguments<typeof FLAGS>;
