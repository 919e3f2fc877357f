/** The command line of `gyre test`: Maelstrom's options, with the same defaults. */
import { readFileSync, realpathSync } from "node:fs";
import { resolve } from "node:path";
import {
  commandOf,
  findProgram,
  problemWithProgram,
} from "../process/program_file.ts";
import { CONSISTENCY_MODELS } from "../checkers/consistency.ts";
import { DISTRIBUTIONS } from "../maelstrom/latency.ts";
import { TOPOLOGY_SHAPES } from "../maelstrom/topology.ts";
import {
  type Arguments,
  type CommandLine,
  type Flags,
  type FlagValues,
  listOf,
  numberIn,
  oneOf,
  parseFlags,
  UsageError,
} from "../util/command_line.ts";
import { isClient } from "../explain/traffic.ts";
import { COMMANDS } from "./commands.ts";
import { NEMESIS_FAULTS, type TestOptions } from "../runner/options.ts";
import { WORKLOAD_NAMES, WORKLOADS } from "../maelstrom/workloads.ts";

const COUNT = numberIn({ min: 1 });
const AMOUNT = numberIn({ min: 0, whole: false });
const SECONDS = numberIn({ min: 0.001, whole: false });

/** Maelstrom's flags that have no meaning here. */
const IGNORED = {
  username: { value: "NAME" },
  password: { value: "TEXT" },
  "strict-host-key-checking": {},
  "no-ssh": {},
  "ssh-private-key": { value: "FILE" },
  "leave-db-running": {},
  "logging-json": {},
} as const satisfies Flags;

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
    help: "the program that runs a node; it gets ARGUMENTS",
  },
  "node-count": {
    value: "N",
    help: "number of nodes, n0, n1, … (default: n1 to n5)",
    parse: numberIn({ min: 1, max: 1000 }),
  },
  nodes: {
    value: "LIST",
    help: "ids of the nodes instead, separated by commas",
  },
  node: { short: "n", value: "ID", repeat: "all" },
  "nodes-file": { value: "FILE" },
  "time-limit": {
    value: "S",
    help: "how long clients send requests, in seconds",
    default: 60,
    parse: SECONDS,
  },
  "recovery-time": {
    value: "S",
    help:
      "wait before the final reads, in seconds; Maelstrom always waits for 10",
    default: 10,
    parse: AMOUNT,
  },
  rate: {
    value: "N",
    help: "requests per second, all clients together",
    default: 5,
    parse: AMOUNT,
  },
  concurrency: {
    value: "N",
    help: "number of clients; 2n for two per node",
    default: "1n",
  },
  latency: {
    value: "MS",
    help: "mean latency between nodes",
    default: 0,
    parse: AMOUNT,
  },
  "latency-dist": {
    value: "NAME",
    help: DISTRIBUTIONS.join(", "),
    default: "constant",
    parse: oneOf(DISTRIBUTIONS),
  },
  nemesis: {
    value: "LIST",
    help: `faults: ${NEMESIS_FAULTS.join(", ")}`,
    default: "",
    parse: listOf(oneOf(NEMESIS_FAULTS)),
  },
  "nemesis-interval": {
    value: "S",
    help:
      "mean time between the start and the end of a fault, and until the next one, in seconds",
    default: 10,
    parse: SECONDS,
  },
  topology: {
    value: "NAME",
    help: TOPOLOGY_SHAPES.join(", "),
    default: "grid",
    parse: oneOf(TOPOLOGY_SHAPES),
  },
  availability: {
    value: "N",
    help: "fraction of the requests that must succeed, from 0 to 1, or total",
    parse: numberIn({ min: 0, max: 1, whole: false }, { total: 1 }),
  },
  "consistency-models": {
    value: "LIST",
    help: "the models that transactions must satisfy",
    default: "strict-serializable",
    parse: listOf(oneOf(CONSISTENCY_MODELS)),
  },
  "key-count": {
    value: "N",
    help: "keys that transactions use at a time",
    default: 10,
    parse: COUNT,
  },
  "max-txn-length": {
    value: "N",
    help: "largest number of operations in a transaction",
    default: 4,
    parse: COUNT,
  },
  "max-writes-per-key": {
    value: "N",
    help: "writes after which a new key is used",
    default: 16,
    parse: COUNT,
  },
  "log-stderr": { help: "print what nodes write to stderr" },
  "log-net-send": { help: "print messages when they are sent" },
  "log-net-recv": { help: "print messages when they arrive" },
  "test-count": {
    value: "N",
    help: "repeat the test, until one is not valid",
    default: 1,
    parse: COUNT,
  },
  seed: {
    value: "N",
    help: "repeat the requests and faults of an earlier test",
    parse: numberIn({ min: 0 }),
  },
  ...IGNORED,
} as const satisfies Flags;

type Values = FlagValues<typeof FLAGS>;

/** The syntax and help of `gyre test`. */
export const TEST: CommandLine<typeof FLAGS> = {
  name: "gyre test",
  does: COMMANDS.test,
  about:
    "Starts several processes of a program, sends them requests, and checks their replies. The options and exit codes are those of maelstrom test.",
  usage: ["-w WORKLOAD --bin PROGRAM [options] [-- ARGUMENTS]"],
  flags: FLAGS,
  notes: [
    "Exit code: 0 valid, 1 invalid, 2 unknown, 254 wrong arguments, 255 the test could not go on, for example because a node crashed.",
  ],
  positionals: true,
  repeats: true,
  usageExitCode: 254,
};

/** The tests that a command line asks for. */
export interface TestCommand {
  /** The test; its seed is missing if none was given. */
  options: Omit<TestOptions, "seed"> & { seed: number | undefined };
  testCount: number;
  /** Flags that were given and have no effect. */
  ignored: readonly string[];
}

/**
 * Reads the arguments of `gyre test`.
 *
 * @throws {UsageError} An argument is wrong.
 */
export function readArguments(args: readonly string[]): TestCommand | "help" {
  const parsed = parseFlags(TEST, args);
  return parsed === "help" ? parsed : testCommandOf(parsed);
}

/**
 * Checks the flags that depend on each other or on files.
 *
 * @throws {UsageError} An argument is wrong.
 */
export function testCommandOf(parsed: Arguments<typeof FLAGS>): TestCommand {
  const { given, positionals, rest } = parsed;
  checkProgramArguments(parsed);
  const values = forWorkload(parsed);
  const nodeIds = nodeIdsOf(values);
  return {
    testCount: values["test-count"],
    ignored: given.filter((name) => name in IGNORED),
    options: {
      workload: values.workload,
      ...commandOf(programOf(values.bin), [...positionals, ...rest]),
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
      consistencyModels: values["consistency-models"],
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

/** Applies the workload's own defaults, and refuses flags that it can't be checked with. */
function forWorkload({ values, given }: Arguments<typeof FLAGS>): Values {
  const { defaults = [], refused = [] } = WORKLOADS[values.workload]!;
  const wrong = given.find((name) => refused.includes(name));
  if (wrong !== undefined) {
    throw new UsageError(
      `-w ${values.workload} can't be checked with --${wrong}: leave it out`,
    );
  }
  const own = parseFlags(TEST, defaults) as Arguments<typeof FLAGS>;
  const chosen = given.map((name) => [name, values[name]]);
  return { ...own.values, ...Object.fromEntries(chosen) };
}

/** Refuses arguments that look like the value of an option, and would go to the program. */
function checkProgramArguments(
  { values: { workload, nemesis }, given, positionals, rest }: Arguments<
    typeof FLAGS
  >,
): void {
  const [first] = [...positionals, ...rest];
  if (
    !given.includes("workload") && first !== workload &&
    isOneOf(first, WORKLOAD_NAMES)
  ) {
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

function programOf(bin: string | undefined): string {
  if (bin === undefined || bin === "") {
    throw new UsageError(
      "--bin is missing: name the program that runs a node, such as --bin ./node",
    );
  }
  const problem = problemWithProgram(resolve(bin));
  // Maelstrom resolves links, so a wrapper finds the files beside it.
  if (problem === undefined) return realpathSync(bin);
  const [, program, script = "SCRIPT"] = /^(\w[\w.-]*)(?: +(?:\.\/)?(\S+))?$/
    .exec(bin) ?? [];
  if (program !== undefined && findProgram(program) !== undefined) {
    throw new UsageError(
      `--bin: ${problem}. To test a script, name it instead of ${program}: --bin ./${script}`,
    );
  }
  throw new UsageError(`--bin: ${problem}`);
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
  const reserved = ids.find((id) =>
    isClient(id) || /^(lin|seq|lww)-kv$|^lin-tso$/.test(id)
  );
  if (reserved !== undefined) {
    throw new UsageError(
      `a node can't have the id '${reserved}': ids that start with c are those of clients, and services have their own names. Use n1, n2, …`,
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

function concurrencyOf(text: string, nodes: number): number {
  const [, count, perNode] = /^(\d+)(n?)$/.exec(text) ?? [];
  const clients = Number(count) * (perNode === "n" ? nodes : 1);
  if (clients >= 1 && clients <= 100_000) return clients;
  throw new UsageError(
    `--concurrency must be a number of clients, such as 10, or 2n for two per node, not '${text}'`,
  );
}
