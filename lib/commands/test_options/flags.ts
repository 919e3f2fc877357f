/** The command line of `gyre test`: Maelstrom's options, with the same defaults. */
import {
  CHALLENGES,
  type Limits,
  RECOVERY_SECONDS,
} from "../../testing/maelstrom/challenges.ts";
import { MODEL_NAMES } from "../../testing/maelstrom/consistency_names.ts";
import { DISTRIBUTIONS } from "../../testing/maelstrom/latency.ts";
import { TOPOLOGY_SHAPES } from "../../testing/maelstrom/topology.ts";
import {
  WORKLOAD_NAMES,
  WORKLOADS,
} from "../../testing/maelstrom/workloads.ts";
import { compiledLanguages } from "../../tools/languages/runtimes.ts";
import { firstOfMonth } from "../../tools/process/node_clock.ts";
import { NEMESIS_FAULTS } from "../../tools/runner/options.ts";
import {
  type CommandLine,
  type Flags,
  flagsWithTrait,
  type FlagValues,
  listOf,
  numberIn,
  oneOf,
  UsageError,
} from "../../util/command_line.ts";
import { formatHelpEntry } from "../../util/help.ts";
import { HIDDEN } from "../../testing/util/secrets.ts";
import { COMMANDS } from "../commands.ts";

const parseCount = numberIn({ min: 1 });
const parseAmount = numberIn({ min: 0, whole: false });
const parseSeconds = numberIn({ min: 0.001, whole: false });

/**
 * Tags that say how commands treat a flag. "only-test" and the tags after it
 * matter only for `gyre sim`.
 */
export type TestTrait =
  | "neutral" // doesn't make a run differ from the official challenge
  | "ignored" // Maelstrom has it, but it has no meaning here
  | "names-nodes" // replaces the default number of nodes
  | "only-test" // gyre sim refuses it
  | "ignored-by-sim" // gyre sim accepts it, and says that it has no effect
  | "needs-bin" // applies only to a program, not to nodes in the simulator
  | "needs-challenge" // needs a challenge or --bin
  | "in-link"; // conflicts with --replay, whose link sets this value

const IGNORED = { traits: ["ignored", "neutral", "needs-bin"] } as const;

const TOPOLOGIES = TOPOLOGY_SHAPES.join(", ");

/** An environment variable, as `--env` gives it. */
export type Variable = readonly [name: string, value: string];

function parseVariable(text: string): Variable {
  const [, name, value] = /^([a-z_]\w*)=(.*)$/is.exec(text) ?? [];
  if (name === undefined || value === undefined) {
    throw new UsageError(`--env must have the form NAME=VALUE, got '${text}'`);
  }
  if (value === HIDDEN) {
    throw new UsageError(
      `--env ${name}: replace ${HIDDEN} with the value, which reports hide`,
    );
  }
  return [name, value];
}

function parsePastDate(text: string, label: string): string {
  const date = new Date(text);
  const isSince1970 = date.getTime() >= 0; // false for an invalid date, too
  if (!isSince1970 || date.toISOString().split("T")[0] !== text) {
    throw new UsageError(
      `${label} must be a day since 1970, such as ${firstOfMonth()}, not '${text}'`,
    );
  }
  if (date.getTime() <= Date.now()) return text;
  throw new UsageError(
    `${label} ${text} is in the future, where programs that clean their caches would delete your files: choose an earlier day`,
  );
}

/** Whether a value of `-w` is the path of a module, and not the name of a built-in workload. */
export function isWorkloadFile(text: string = ""): boolean {
  return /\.m?[jt]s$/.test(text);
}

function parseWorkload(text: string, label: string): string {
  if (isWorkloadFile(text)) return text;
  if (!/[./\\]/.test(text)) return oneOf(WORKLOAD_NAMES)(text, label);
  throw new UsageError(
    `${label} must be a name, or a file that ends with .ts or .js, not '${text}'`,
  );
}

/** Returns the help of `-w`, for a command that has these built-in workloads. */
export function describeWorkloadFlag(names: readonly string[]): string {
  return `the workload, instead of a challenge: a TypeScript or JavaScript file that exports "workload", or one of ${
    names.join(", ")
  }`;
}

const FLAGS = {
  workload: {
    short: "w",
    value: "NAME|FILE",
    help: describeWorkloadFlag(WORKLOAD_NAMES),
    default: "lin-kv",
    parse: parseWorkload,
  },
  bin: {
    value: "PROGRAM",
    help:
      `the program that runs a node, its source in ${compiledLanguages()}, or the folder of a project or of several solutions (default: the program in gyre.json, or else this folder)`,
    traits: ["neutral"],
  },
  samples: {
    value: "PATH",
    help:
      "pipe an exercise's samples into the program, and compare its output. PATH is the exercise's page as text, or a folder with pairs such as input-1.jsonl and expected-1.txt",
    traits: ["neutral", "only-test"],
  },
  env: {
    value: "NAME=VALUE",
    help: "an environment variable for the program; can be repeated",
    parse: parseVariable,
    repeat: "all",
    traits: ["neutral", "needs-bin"],
  },
  save: {
    help:
      "record each challenge's program, options, variables and arguments in gyre.json",
    traits: ["neutral", "only-test"],
  },
  watch: {
    help:
      "after each change of the source, search briefly for a failure and test again, in virtual time where that works, and else in real time",
    traits: ["neutral", "only-test"],
  },
  "node-count": {
    value: "N",
    help:
      "number of nodes, named n0, n1 and so on. Without this option, there are five nodes, named n1 to n5",
    parse: numberIn({ min: 1, max: 1000 }),
    traits: ["names-nodes", "in-link"],
  },
  nodes: {
    value: "LIST",
    help: "ids of the nodes, separated by commas",
    traits: ["names-nodes"],
  },
  node: {
    short: "n",
    value: "FILE|ID",
    help:
      'a module that exports "setUp", in place of --bin; or the id of one node, as in Maelstrom',
    repeat: "all",
    traits: ["names-nodes"],
  },
  "nodes-file": {
    value: "FILE",
    help: "a file with one node id per line",
    traits: ["names-nodes", "needs-bin"],
  },
  "time-limit": {
    value: "S",
    help: "how long clients send requests, in seconds",
    default: 60,
    parse: parseSeconds,
    traits: ["needs-bin"],
  },
  "recovery-time": {
    value: "S",
    help: "how long to wait before the final reads, in seconds",
    default: RECOVERY_SECONDS,
    parse: parseAmount,
    traits: ["needs-challenge"],
  },
  rate: {
    value: "N",
    help: "requests per second, all clients together",
    default: 5,
    parse: parseAmount,
    traits: ["needs-bin", "ignored-by-sim"],
  },
  concurrency: {
    value: "N",
    help: "number of clients; 2n for two per node",
    default: "1n",
    traits: ["needs-challenge"],
  },
  latency: {
    value: "MS",
    help: "mean latency between nodes",
    default: 0,
    parse: parseAmount,
    traits: ["needs-challenge"],
  },
  "latency-dist": {
    value: "NAME",
    help: `distribution of the latency: ${DISTRIBUTIONS.join(", ")}`,
    default: "constant",
    parse: oneOf(DISTRIBUTIONS),
    traits: ["needs-challenge"],
  },
  nemesis: {
    value: "LIST",
    help: `faults to inject: ${NEMESIS_FAULTS.join(", ")}`,
    default: "",
    parse: listOf(oneOf(NEMESIS_FAULTS)),
    traits: ["needs-challenge"],
  },
  "nemesis-interval": {
    value: "S",
    help: "mean length of a fault, and of the gap between faults, in seconds",
    default: 10,
    parse: parseSeconds,
    traits: ["needs-challenge"],
  },
  topology: {
    value: "NAME",
    help: `the neighbours that broadcast nodes are given: ${TOPOLOGIES}`,
    default: "grid",
    parse: oneOf(TOPOLOGY_SHAPES),
    traits: ["in-link"],
  },
  availability: {
    value: "N",
    help: "fraction of the requests that must succeed, from 0 to 1, or total",
    parse: numberIn({ min: 0, max: 1, whole: false }, { total: 1 }),
    traits: ["needs-challenge"],
  },
  "consistency-models": {
    value: "LIST",
    help: "the models that transactions must satisfy",
    default: "strict-serializable",
    parse: listOf(oneOf(MODEL_NAMES)),
    traits: ["needs-challenge"],
  },
  "key-count": {
    value: "N",
    help: "keys that transactions and kafka use at a time",
    default: 10,
    parse: parseCount,
    traits: ["needs-bin"],
  },
  "max-txn-length": {
    value: "N",
    help: "largest number of operations in a transaction",
    default: 4,
    parse: parseCount,
    traits: ["needs-bin"],
  },
  "max-writes-per-key": {
    value: "N",
    help: "writes after which a new key is used",
    default: 16,
    parse: parseCount,
    traits: ["needs-bin"],
  },
  "log-stderr": {
    help: "print what nodes write to stderr",
    traits: ["neutral", "only-test"],
  },
  "log-net-send": {
    help: "print messages when they are sent",
    traits: ["neutral", "only-test"],
  },
  "log-net-recv": {
    help: "print messages when they arrive",
    traits: ["neutral", "only-test"],
  },
  "test-count": {
    value: "N",
    help: "run the test N times, or until it doesn't pass",
    default: 1,
    parse: parseCount,
    traits: ["neutral", "only-test"],
  },
  seed: {
    value: "N",
    help: "repeat the requests and faults of an earlier test",
    parse: numberIn({ min: 0 }),
    traits: ["neutral"],
  },
  "virtual-time": {
    help:
      "simulate time, so that the test skips idle waits and a seed repeats it exactly",
    traits: ["neutral", "needs-bin", "ignored-by-sim"],
  },
  "real-time": {
    help: "with --watch, don't use virtual time, and skip the short search",
    traits: ["neutral"],
  },
  date: {
    value: "YYYY-MM-DD",
    help:
      "the day on which virtual time starts, not in the future (default: the first of this month)",
    parse: parsePastDate,
    traits: ["neutral", "needs-bin"],
  },
  strict: {
    help:
      "let stuck nodes and hints about mistakes fail the test, although Maelstrom accepts them. A challenge also fails if an option can make it easier, even one from gyre.json",
    traits: ["neutral", "needs-challenge"],
  },
  "fail-fast": {
    help:
      "stop soon after a failure is certain (default for a challenge, except with -w or --json)",
    traits: ["neutral", "only-test"],
  },
  "no-fail-fast": {
    help: "run to the end, even if a failure is certain",
    traits: ["neutral", "only-test"],
  },
  json: {
    help: "print results.json on one line, instead of the verdict",
    traits: ["neutral"],
  },
  jobs: {
    value: "N",
    help:
      "maximum number of challenges that run at once (default: as many as the machine can take)",
    parse: parseCount,
    traits: ["neutral"],
  },
  verbose: {
    help: "print more details of a failure, and the details of every challenge",
    traits: ["neutral"],
  },
  username: { ...IGNORED, value: "NAME" },
  password: { ...IGNORED, value: "TEXT" },
  "strict-host-key-checking": IGNORED,
  "no-ssh": IGNORED,
  "ssh-private-key": { ...IGNORED, value: "FILE" },
  "leave-db-running": IGNORED,
  "logging-json": IGNORED,
} as const satisfies Flags<TestTrait>;

export type TestValues = FlagValues<typeof FLAGS>;

const NEUTRAL_FLAGS: readonly string[] = flagsWithTrait(FLAGS, "neutral");

/**
 * The flags that `gyre.json` and the settings of an exercise may have. They say what is
 * tested. The "neutral" flags, such as `--seed` and `--virtual-time`, concern only one
 * run or one machine. The exception is `--strict`, which decides what passes.
 */
export const SAVED_FLAGS: readonly string[] = Object.keys(FLAGS)
  .filter((name) => name === "strict" || !NEUTRAL_FLAGS.includes(name))
  // The challenge or the file decides the workload, and the other two may name files.
  .filter((name) => !["workload", "node", "nodes-file"].includes(name));

/** Lists flags that the help names without describing them. */
export function flagList(names: readonly string[]): string {
  return names.map((name) => `--${name}`).join(", ");
}

/** Lists the challenges for the help. */
function challengesHelp(): string {
  const lines = [
    "Challenges of Gossip Glomers; further options override theirs:",
  ];
  for (const [id, { title, options, limits }] of CHALLENGES) {
    const description = [title, options];
    if (limits) description.push(describeLimits(limits));
    lines.push(formatHelpEntry(id, description.join("\n")));
  }
  return lines.join("\n");
}

function describeLimits(
  { messagesPerOperation, medianLatencyMs, maximumLatencyMs }: Limits,
): string {
  return `limits: ${messagesPerOperation} messages per operation, median stable latency ${medianLatencyMs} ms, maximum ${maximumLatencyMs} ms`;
}

const CALLBACKS_DEFAULTS = WORKLOADS["callbacks"]?.defaults?.join(" ");
const IGNORED_FLAGS = flagList(flagsWithTrait(FLAGS, "ignored"));

/** The forms that all commands with challenges have. */
export const CHALLENGE_USAGE: readonly string[] = [
  "CHALLENGE… [--bin PROGRAM] [options] [-- ARGUMENTS]",
  "[all] [options]",
  "all --bin FOLDER [options]",
  "-w WORKLOAD [--bin PROGRAM] [options] [-- ARGUMENTS]",
];

/** The syntax and help of `gyre test`. */
export const TEST: CommandLine<typeof FLAGS> = {
  name: "gyre test",
  does: COMMANDS.test,
  about:
    "Starts several processes of a program, sends them requests, and checks their replies. The options and exit codes are those of maelstrom test.",
  usage: [
    ...CHALLENGE_USAGE,
    "--samples PATH [--bin PROGRAM] [options] [-- ARGUMENTS]",
  ],
  flags: FLAGS,
  examples: {
    "test all solutions in this folder": "",
    "test one program with challenge 3c": "3c --bin node.py",
    "test again after each change": "3c --watch",
  },
  groups: {
    "What to test": ["bin", "workload", "samples", "env", "save"],
    "How to run": [
      "watch",
      "virtual-time",
      "real-time",
      "seed",
      "date",
      "test-count",
      "fail-fast",
      "no-fail-fast",
      "jobs",
    ],
    "The cluster": ["node-count", "nodes", "nodes-file", "node", "topology"],
    "Requests": [
      "time-limit",
      "rate",
      "concurrency",
      "key-count",
      "max-txn-length",
      "max-writes-per-key",
    ],
    "Network and faults": [
      "latency",
      "latency-dist",
      "nemesis",
      "nemesis-interval",
      "recovery-time",
    ],
    "Checks": ["availability", "consistency-models", "strict"],
    "Output": ["verbose", "json", "log-stderr", "log-net-send", "log-net-recv"],
  },
  common: ["bin", "watch", "virtual-time", "seed", "verbose"],
  notes: [
    `The default workload applies only with --bin and without a challenge. A challenge has its own defaults, and so does the workload callbacks: ${CALLBACKS_DEFAULTS}. ARGUMENTS go to the program.`,
    `These options of Maelstrom have no effect: ${IGNORED_FLAGS}.`,
    challengesHelp(),
    "Without --bin and without a challenge, Gyre tests all challenges of gyre.json, or else all that it finds in this folder. The command line overrides that file. A single program that answers pending_count gets the callback exercise.",
    "Several challenges, or all, run side by side, and the worst result counts. Exit code: 0 valid, 1 invalid or over a challenge's limit, 2 no verdict, 254 wrong arguments or samples, 255 the test could not go on, for example because a node crashed.",
  ],
  positionals: true,
  allowsRepeats: true,
  usageExitCode: 254,
};
