/** The command line of `gyre test`: Maelstrom's options, with the same defaults. */
import { readFileSync } from "node:fs";
import type { Pace } from "../process/machine.ts";
import { firstOfMonth } from "../process/node_clock.ts";
import { MODEL_NAMES, modelsNamed } from "../maelstrom/consistency_names.ts";
import { CHALLENGES, workloadOf } from "../maelstrom/challenges.ts";
import { DISTRIBUTIONS } from "../maelstrom/latency.ts";
import { TOPOLOGY_SHAPES } from "../maelstrom/topology.ts";
import {
  type Arguments,
  type CommandLine,
  type Flags,
  type FlagValues,
  givenValues,
  helpEntry,
  listOf,
  numberIn,
  oneOf,
  parseFlags,
  UsageError,
  withTrait,
} from "../util/command_line.ts";
import { SERVICES } from "../node/reply_limits.ts";
import type { ChosenChallenge } from "../report/analysis/summary.ts";
import type { Request } from "./challenges/command.ts";
import { requestOf, unknownChallenge } from "./challenges/words.ts";
import { COMMANDS } from "./commands.ts";
import { type Program, programOf } from "./program.ts";
import type { Source } from "../runtimes/runtime.ts";
import { compiledLanguages } from "../runtimes/runtimes.ts";
import { sourceAt } from "../runtimes/source.ts";
import { NEMESIS_FAULTS, type TestOptions } from "../runner/options.ts";
import { WORKLOAD_NAMES, WORKLOADS } from "../maelstrom/workloads.ts";

const COUNT = numberIn({ min: 1 });
const AMOUNT = numberIn({ min: 0, whole: false });
const SECONDS = numberIn({ min: 0.001, whole: false });

/** The traits of the flags. Those from "only-test" on are for `gyre sim`. */
export type TestTrait =
  | "neutral" // leaves a challenge as it is
  | "ignored" // Maelstrom has it, but it has no meaning here
  | "names-nodes" // replaces the default number of nodes
  | "only-test"
  | "ignored-by-sim"
  | "needs-bin"
  | "needs-challenge" // or --bin
  | "in-link"; // --replay defines its value

const IGNORED = { traits: ["ignored", "neutral", "needs-bin"] } as const;

const FLAGS = {
  workload: {
    short: "w",
    value: "NAME",
    help: WORKLOAD_NAMES.join(", "),
    default: "lin-kv",
    parse: oneOf(WORKLOAD_NAMES),
  },
  bin: {
    value: "PROGRAM",
    help:
      `the program that runs a node, its source in ${compiledLanguages()}, or the folder of a project or of several solutions; it gets ARGUMENTS`,
    traits: ["neutral"],
  },
  "node-count": {
    value: "N",
    help: "number of nodes, n0, n1, … (default: n1 to n5)",
    parse: numberIn({ min: 1, max: 1000 }),
    traits: ["names-nodes", "in-link"],
  },
  nodes: {
    value: "LIST",
    help: "ids of the nodes instead, separated by commas",
    traits: ["names-nodes"],
  },
  node: { short: "n", value: "ID", repeat: "all", traits: ["names-nodes"] },
  "nodes-file": { value: "FILE", traits: ["names-nodes", "needs-bin"] },
  "time-limit": {
    value: "S",
    help: "how long clients send requests, in seconds",
    default: 60,
    parse: SECONDS,
    traits: ["needs-bin"],
  },
  "recovery-time": {
    value: "S",
    help:
      "wait before the final reads, in seconds; Maelstrom always waits for 10",
    default: 10,
    parse: AMOUNT,
    traits: ["needs-challenge"],
  },
  rate: {
    value: "N",
    help: "requests per second, all clients together",
    default: 5,
    parse: AMOUNT,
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
    parse: AMOUNT,
    traits: ["needs-challenge"],
  },
  "latency-dist": {
    value: "NAME",
    help: DISTRIBUTIONS.join(", "),
    default: "constant",
    parse: oneOf(DISTRIBUTIONS),
    traits: ["needs-challenge"],
  },
  nemesis: {
    value: "LIST",
    help: `faults: ${NEMESIS_FAULTS.join(", ")}`,
    default: "",
    parse: listOf(oneOf(NEMESIS_FAULTS)),
    traits: ["needs-challenge"],
  },
  "nemesis-interval": {
    value: "S",
    help:
      "mean time between the start and the end of a fault, and until the next one, in seconds",
    default: 10,
    parse: SECONDS,
    traits: ["needs-challenge"],
  },
  topology: {
    value: "NAME",
    help: TOPOLOGY_SHAPES.join(", "),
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
    parse: COUNT,
    traits: ["needs-bin"],
  },
  "max-txn-length": {
    value: "N",
    help: "largest number of operations in a transaction",
    default: 4,
    parse: COUNT,
    traits: ["needs-bin"],
  },
  "max-writes-per-key": {
    value: "N",
    help: "writes after which a new key is used",
    default: 16,
    parse: COUNT,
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
    help: "repeat the test, until one is not valid",
    default: 1,
    parse: COUNT,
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
      "run the same test in simulated time: it is faster, and a seed repeats it exactly",
    traits: ["neutral", "needs-bin", "ignored-by-sim"],
  },
  date: {
    value: "YYYY-MM-DD",
    help:
      "the day on which virtual time starts, not in the future (default: the first of this month)",
    parse: pastDate,
    traits: ["neutral", "needs-bin"],
  },
  strict: {
    help: "let hints fail the test, although Maelstrom accepts them",
    traits: ["neutral", "needs-challenge"],
  },
  json: {
    help: "print results.json in one line, instead of the verdict",
    traits: ["neutral"],
  },
  jobs: {
    value: "N",
    help:
      "the most challenges that run at once; 1 runs them in turn (default: as many as the machine can take)",
    parse: COUNT,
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

type Values = FlagValues<typeof FLAGS>;

/** The challenge of a command line, and the arguments for its program. */
export type TestWords = Pick<Request<Flags>, "challenge"> & {
  parsed: Pick<Arguments<Flags>, "positionals" | "rest">;
};

/** The words of a command line that has only flags. */
export const NO_WORDS: TestWords = {
  challenge: undefined,
  parsed: { positionals: [], rest: [] },
};

/** The timing of --virtual-time: that of an idle machine. */
const USUAL_PACE: Pace = { busyMs: 0.1, interleaves: false };

/** Returns a seed for a command that names none. */
export function randomSeed(): number {
  return Math.floor(Math.random() * 1e6);
}

/** Lists the challenges for the help. */
function challengesHelp(): string {
  const entries = [...CHALLENGES].map(([id, { title, options, limits }]) => {
    const below = limits === undefined
      ? ""
      : `\nlimits: ${limits.messagesPerOperation} messages per operation, median latency ${limits.medianLatencyMs} ms, maximum ${limits.maximumLatencyMs} ms`;
    return helpEntry(id, `${title}\n${options}${below}`);
  });
  return `Challenges of Gossip Glomers; further options override theirs:\n${
    entries.join("\n")
  }`;
}

/** The syntax and help of `gyre test`. */
export const TEST: CommandLine<typeof FLAGS> = {
  name: "gyre test",
  does: COMMANDS.test,
  about:
    "Starts several processes of a program, sends them requests, and checks their replies. The options and exit codes are those of maelstrom test.",
  usage: [
    "CHALLENGE… --bin PROGRAM [options] [-- ARGUMENTS]",
    "all --bin FOLDER [options]",
    "-w WORKLOAD --bin PROGRAM [options] [-- ARGUMENTS]",
  ],
  flags: FLAGS,
  notes: [
    challengesHelp(),
    "Several challenges, or all, run side by side, and the worst result counts. Exit code: 0 valid, 1 invalid or over a challenge's limit, 2 unknown, 254 wrong arguments, 255 the test could not go on, for example because a node crashed.",
  ],
  positionals: true,
  repeats: true,
  usageExitCode: 254,
};

/** The tests that a command line asks for. */
export interface TestCommand {
  /** The test; its seed is missing if none was given. */
  options: Omit<TestOptions, "seed"> & { seed: number | undefined };
  /** The source that `--bin` names. The caller builds it, and replaces `options.bin`. */
  source: Source | undefined;
  testCount: number;
  challenge: ChosenChallenge | undefined;
  /** Whether the command names neither a challenge nor a workload. */
  hasDefaultWorkload: boolean;
  strict: boolean;
  json: boolean;
  /** The flags that were given, but have no meaning here. */
  ignored: readonly string[];
  /** Lines for stderr, such as on flags that have no effect. */
  warnings: readonly string[];
}

/**
 * Reads the arguments of `gyre test`.
 *
 * @throws {UsageError} An argument is wrong.
 */
export function readArguments(args: readonly string[]): TestCommand | "help" {
  const parsed = parseFlags(TEST, args);
  return parsed === "help"
    ? parsed
    : testCommandOf(givenValues(parsed), requestOf(parsed, args, true));
}

/**
 * Checks the flags that depend on each other or on files.
 *
 * @param flags The flags that the user gave. Those of other commands are ignored.
 * @param program Replaces `--bin` and its arguments.
 * @throws {UsageError} An argument is wrong.
 */
export function testCommandOf(
  flags: Partial<Values>,
  { challenge: id, parsed: { positionals, rest } }: TestWords,
  program?: Pick<TestOptions, "bin" | "args">,
): TestCommand {
  const given = Object.keys(flags).filter((name) => name in FLAGS);
  if (id !== undefined) checkChallenge(id, flags.workload);
  const programArgs = [...positionals, ...rest];
  const defaults = defaultsOf(flags, id);
  const values = withDefaults(flags, defaults);
  checkProgramArguments(flags, programArgs, id);
  const nodeIds = nodeIdsOf(values);
  if (id !== undefined && /^\d+$/.test(values.nodes ?? "")) {
    throw new UsageError(
      `--nodes takes ids: did you mean --node-count ${values.nodes}?`,
    );
  }
  const named = program ? undefined : { bin: values.bin!, args: programArgs };
  const source = program || !values.bin ? undefined : sourceAt(values.bin);
  if (source) program = { bin: source.folder, args: programArgs };
  const { warning, ...command }: Program = program ??
    programOf(values.bin, programArgs);
  const ignored = withTrait(FLAGS, "ignored", given);
  return {
    source,
    testCount: values["test-count"],
    challenge: id === undefined
      ? undefined
      : { id, changed: changedFlags(given, values, defaults) },
    hasDefaultWorkload: id === undefined && !given.includes("workload"),
    strict: values.strict,
    json: values.json,
    ignored,
    warnings: [...ignored.map(hasNoEffect), ...warning ? [warning] : []],
    options: {
      workload: values.workload,
      ...command,
      named,
      pace: values["virtual-time"] ? USUAL_PACE : undefined,
      date: values.date ?? firstOfMonth(),
      nodeIds,
      concurrency: concurrencyOf(values.concurrency, nodeIds.length),
      timeLimitMs: values["time-limit"] * 1000,
      recoveryMs: values["recovery-time"] * 1000,
      rate: values.rate,
      latency: { distribution: values["latency-dist"], meanMs: values.latency },
      nemesis: values.nemesis,
      nemesisIntervalMs: values["nemesis-interval"] * 1000,
      topology: values.topology,
      availability: values.availability,
      consistencyModels: modelsNamed(values["consistency-models"]),
      keyCount: values["key-count"],
      maxTxnLength: values["max-txn-length"],
      maxWritesPerKey: values["max-writes-per-key"],
      logStderr: values["log-stderr"],
      logNetSend: values["log-net-send"],
      logNetRecv: values["log-net-recv"],
      seed: values.seed,
    },
  };
}

function checkChallenge(id: string, given: string | undefined): void {
  const workload = workloadOf(id);
  if (workload === undefined) throw unknownChallenge(id);
  if (given === undefined || given === workload) return;
  throw new UsageError(
    `challenge ${id} has the workload ${workload}: leave out -w ${given}`,
  );
}

/** Returns the values of the challenge, or else the workload's own defaults. */
function defaultsOf(
  { workload = FLAGS.workload.default }: Partial<Values>,
  id: string | undefined,
): Values {
  const args = id === undefined
    ? WORKLOADS[workload]!.defaults ?? []
    : CHALLENGES.get(id)!.options.split(" ");
  return (parseFlags(TEST, args) as Arguments<typeof FLAGS>).values;
}

/** Fills in the defaults, and refuses flags that the workload can't be checked with. */
function withDefaults(flags: Partial<Values>, defaults: Values): Values {
  const given = Object.keys(flags);
  const namesNodes = withTrait(FLAGS, "names-nodes", given).length > 0;
  const all: Values = {
    ...defaults,
    ...namesNodes && { "node-count": undefined },
    ...flags,
  };
  const { refused = [] } = WORKLOADS[all.workload]!;
  const wrong = given.find((name) => refused.includes(name));
  if (wrong === undefined) return all;
  throw new UsageError(
    `-w ${all.workload} can't be checked with --${wrong}: leave it out`,
  );
}

/** Returns the flags whose values differ from those of a challenge. */
function changedFlags(
  given: string[],
  values: Record<string, unknown>,
  official: Record<string, unknown>,
): string[] {
  const neutral = withTrait(FLAGS, "neutral");
  return given.filter((name) =>
    !neutral.includes(name) && String(values[name]) !== String(official[name])
  );
}

/** Refuses the name of a workload or a fault that would go to the program. */
function checkProgramArguments(
  { workload, nemesis = [] }: Partial<Values>,
  [first]: readonly string[],
  id: string | undefined,
): void {
  const isOther = first !== FLAGS.workload.default;
  if (!id && !workload && isOther && isOneOf(first, WORKLOAD_NAMES)) {
    throw new UsageError(`-w is missing: did you mean -w ${first}?`);
  }
  if (nemesis.length > 0 && isOneOf(first, NEMESIS_FAULTS)) {
    throw new UsageError(
      `separate faults by commas, without spaces: --nemesis ${nemesis},${first}`,
    );
  }
}

function isOneOf(word: string | undefined, words: readonly string[]): boolean {
  return word !== undefined && words.includes(word);
}

export function hasNoEffect(flag: string): string {
  return `--${flag} has no effect`;
}

function nodeIdsOf(values: Values): string[] {
  const { node, nodes, "nodes-file": file, "node-count": length } = values;
  if (length !== undefined) return Array.from({ length }, (_, i) => `n${i}`);
  const ids = [
    ...file === undefined ? [] : readLines(file),
    ...nodes?.split(",") ?? [],
    ...node,
  ].map((id) => id.trim()).filter((id) => id !== "");
  if (new Set(ids).size < ids.length) {
    throw new UsageError(`two nodes have the same id: ${ids.join(", ")}`);
  }
  const reserved = ids.find((id) => /^c\d+$/.test(id) || SERVICES.has(id));
  if (reserved !== undefined) {
    throw new UsageError(
      `a node can't have the id '${reserved}': c1, c2, … are clients, and services have their own names. Use n1, n2, …`,
    );
  }
  return ids.length > 0 ? ids : ["n1", "n2", "n3", "n4", "n5"];
}

function readLines(file: string): string[] {
  try {
    return readFileSync(file, "utf8").split("\n");
  } catch (error) {
    throw new UsageError(
      `--nodes-file can't be read: ${(error as Error).message}`,
    );
  }
}

function pastDate(text: string, name: string): string {
  const date = new Date(text);
  if (!(date.getTime() >= 0) || date.toISOString().split("T")[0] !== text) {
    throw new UsageError(
      `--${name} must be a day since 1970, such as ${firstOfMonth()}, not '${text}'`,
    );
  }
  if (date.getTime() <= Date.now()) return text;
  throw new UsageError(
    `--${name} ${text} is in the future, where programs that clean their caches would delete your files: choose an earlier day`,
  );
}

function concurrencyOf(text: string, nodes: number): number {
  const [, count, perNode] = /^(\d+)(n?)$/.exec(text) ?? [];
  const clients = Number(count) * (perNode === "n" ? nodes : 1);
  if (clients >= 1 && clients <= 100_000) return clients;
  throw new UsageError(
    `--concurrency must be a number of clients, such as 10, or 2n for two per node, not '${text}'`,
  );
}
