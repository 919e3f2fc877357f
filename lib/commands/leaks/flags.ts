/** The command line of `gyre leaks`. */
import {
  createWorkload,
  WORKLOAD_NAMES,
} from "../../testing/maelstrom/workloads.ts";
import { THRESHOLDS } from "../../tools/leaks/by_line/thresholds.ts";
import {
  type CommandLine,
  type Flags,
  numberIn,
} from "../../util/command_line.ts";
import { COMMANDS } from "../commands.ts";
import {
  CHALLENGE_USAGE,
  describeWorkloadFlag,
  TEST,
} from "../test_options/flags.ts";
import { NO_WORDS, readTestCommand } from "../test_options/options.ts";

/** The defaults of `--max-seconds`, in virtual time and in real time. */
export const MAX_SECONDS = { virtual: 120, real: 300 };

/**
 * The workloads that can be checked for leaks. They need a request that adds no
 * data, so that growing memory proves a leak.
 */
export const CHECKABLE = WORKLOAD_NAMES.filter(hasLeakLoad);

/** Creates a workload with the default options of `gyre test`, only to look at it. */
function hasLeakLoad(workload: string): boolean {
  const noProgram = { bin: "", args: [] };
  const { options } = readTestCommand({ workload }, NO_WORDS, noProgram);
  const { leakLoad } = createWorkload(workload, { ...options, seed: 0 });
  return leakLoad !== undefined;
}

const { bin, topology, date } = TEST.flags;
// This command has no default workload.
const { default: _, ...workloadFlag } = TEST.flags.workload;

const FLAGS = {
  workload: {
    ...workloadFlag,
    help: describeWorkloadFlag(CHECKABLE),
  },
  bin,
  env: TEST.flags.env,
  "node-count": {
    ...TEST.flags["node-count"],
    help:
      "number of nodes. By default, Gyre starts at most 3. If they leak, it runs again with as many nodes as the challenge has, to confirm the leak",
  },
  topology,
  "max-seconds": {
    value: "S",
    help:
      `stop after S real seconds, even if there is no verdict yet (default: ${MAX_SECONDS.virtual}, or ${MAX_SECONDS.real} in real time)`,
    parse: numberIn({ min: 0.001, max: 86_400, whole: false }),
  },
  "table-limit": {
    value: "N",
    help:
      "if time allows, run until a growing collection has N entries, in case its size is capped",
    default: THRESHOLDS.tableLimit,
    parse: numberIn({ min: 1 }),
  },
  "real-time": {
    help: "use real time instead of virtual time",
  },
  strict: {
    help:
      "also fail if memory leaks only when a service answers late, twice or never",
  },
  seed: { ...TEST.flags.seed, help: "repeat an earlier run" },
  date,
  json: TEST.flags.json,
  jobs: TEST.flags.jobs,
  verbose: TEST.flags.verbose,
} as const satisfies Flags;

/** The syntax and help of `gyre leaks`. */
export const LEAKS: CommandLine<typeof FLAGS> = {
  name: "gyre leaks",
  does: COMMANDS.leaks,
  about:
    "Runs a cluster with lost messages, in good health, in a long outage, with late and repeated replies, and with services that don't answer, and names the source lines whose memory keeps growing. If Gyre can't instrument the program, as with a built binary, it measures the total memory of one node.",
  usage: CHALLENGE_USAGE,
  flags: FLAGS,
  examples: {
    "check all solutions in this folder": "",
    "check one program with challenge 3c": "3c --bin node.py",
    "check the callback exercise": "-w callbacks --bin node.py",
  },
  groups: {
    "What to check": [
      "bin",
      "workload",
      "env",
      "node-count",
      "topology",
      "strict",
    ],
    "How to run": [
      "max-seconds",
      "table-limit",
      "real-time",
      "seed",
      "date",
      "jobs",
    ],
    "Output": ["verbose", "json"],
  },
  common: ["bin", "max-seconds", "strict", "seed", "verbose"],
  notes: [
    "CHALLENGE is a number such as 3c: gyre test --help lists them.",
    "Exit code: 0 no leak, or one that only --strict counts, 1 a leak, 2 wrong arguments, 3 no verdict, 130 interrupted.",
  ],
  positionals: true,
  allowsRepeats: true,
};
