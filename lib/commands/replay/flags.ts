/** The command line of `gyre replay`. */
import {
  type Arguments,
  type CommandLine,
  type Flags,
  nonEmpty,
  numberIn,
} from "../../util/command_line.ts";
import { COMMANDS } from "../commands.ts";

const FLAGS = {
  bin: {
    value: "PROGRAM",
    help:
      "the program or its source (default: the run's program, if the run is in store/)",
    parse: nonEmpty,
  },
  wait: {
    help:
      "build without optimisation, print the process id, and wait for Enter, so that you can attach a debugger",
  },
  all: { help: "print everything, not only the events near the failure" },
  timeout: {
    value: "SECONDS",
    help:
      "give up after waiting this long for a message that the node is expected to send (default: 3 to 30, to allow for its timers; no limit with --wait)",
    parse: numberIn({ min: 0, whole: false }),
  },
} as const satisfies Flags;

/** The syntax and help of `gyre replay`. */
export const REPLAY: CommandLine<typeof FLAGS> = {
  name: "gyre replay",
  does: COMMANDS.replay,
  about:
    "Starts one process, and marks the failing operation, and each reply to a client that differs from the stored one. Each input waits for the messages that the node had sent before it, and the replay ends if one of them never comes. Use --wait for breakpoints. RUN is a directory, or a challenge such as 3c for its latest run. The default is store/latest.",
  usage: ["NODE [RUN] [options] [-- ARGUMENTS]"],
  flags: FLAGS,
  examples: {
    "replay n1's input from the latest run": "n1",
    "wait for a debugger first": "n1 --wait",
    "replay n0 from the latest run of 3c": "n0 3c",
  },
  groups: {
    "The program": ["bin", "wait", "timeout"],
    "Output": ["all"],
  },
  positionals: true,
  notes: [
    "Exit code: 0 the same replies as in the run; 1 a reply differs, or the node has ended or left the run; 2 a wrong option, or a run that can't be read; 130 Ctrl-C.",
  ],
};

export type ReplayArguments = Arguments<typeof FLAGS>;
