/** The command line of `gyre test`: Maelstrom's options, with the same defaults. */
import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { findProgram, problemWithProgram } from "../process/program_file.ts";
import {
  CONSISTENCY_MODELS,
  type ConsistencyModel,
} from "../checkers/consistency.ts";
import { DISTRIBUTIONS } from "../maelstrom/latency.ts";
import { TOPOLOGY_SHAPES } from "../maelstrom/topology.ts";
import {
  type OptionsConfig,
  type OptionValues,
  parseNumber,
  parseOptions,
  parseWord,
  UsageError,
} from "../util/command_line.ts";
import { didYouMean } from "../util/suggest.ts";
import { NEMESIS_FAULTS, type TestOptions } from "../runner/options.ts";
import { WORKLOAD_NAMES } from "../runner/workloads.ts";

const TEXT = { type: "string" } as const;
const FLAG = { type: "boolean" } as const;

function text(byDefault: string) {
  return { ...TEXT, default: byDefault } as const;
}

/** Maelstrom's default. */
const DEFAULT_WORKLOAD = "lin-kv";

/** Options of Maelstrom that have no meaning here. */
const IGNORED = {
  username: TEXT,
  password: TEXT,
  "strict-host-key-checking": FLAG,
  "no-ssh": FLAG,
  "ssh-private-key": TEXT,
  "leave-db-running": FLAG,
  "logging-json": FLAG,
} as const satisfies OptionsConfig;

const OPTIONS = {
  workload: { ...TEXT, short: "w" },
  bin: TEXT,
  "node-count": TEXT,
  node: { ...TEXT, short: "n", multiple: true },
  nodes: TEXT,
  "nodes-file": TEXT,
  "time-limit": text("60"),
  rate: text("5"),
  concurrency: text("1n"),
  latency: text("0"),
  "latency-dist": text("constant"),
  nemesis: text(""),
  "nemesis-interval": text("10"),
  topology: text("grid"),
  availability: TEXT,
  "consistency-models": text("strict-serializable"),
  "key-count": text("10"),
  "max-txn-length": text("4"),
  "max-writes-per-key": text("16"),
  "log-stderr": FLAG,
  "log-net-send": FLAG,
  "log-net-recv": FLAG,
  "test-count": text("1"),
  seed: TEXT,
  help: { ...FLAG, short: "h" },
  ...IGNORED,
} as const satisfies OptionsConfig;

type Values = OptionValues<typeof OPTIONS>;

/** The help of `gyre test`. */
export const HELP =
  `gyre test: runs Maelstrom's exercises for nodes in any language

Starts several processes of a program, sends them requests, and checks their
replies. The options and exit codes are those of maelstrom test.

Usage: gyre test -w WORKLOAD --bin PROGRAM [options] [-- ARGUMENTS]

  -w, --workload NAME   ${wrap(WORKLOAD_NAMES)}
                        (default ${DEFAULT_WORKLOAD})
  --bin PROGRAM         the program that runs a node; it gets ARGUMENTS
  --node-count N        number of nodes, n0, n1, … (default: n1 to n5)
  --nodes LIST          ids of the nodes instead, separated by commas
  --time-limit S        how long clients send requests, in seconds (default 60)
  --rate N              requests per second, all clients together (default 5)
  --concurrency N       number of clients; 2n for two per node (default 1n)
  --latency MS          mean latency between nodes (default 0)
  --latency-dist NAME   constant, uniform or exponential (default constant)
  --nemesis LIST        faults: ${NEMESIS_FAULTS.join(", ")}
  --nemesis-interval S  mean time between the start and the end of a fault, and
                        until the next one, in seconds (default 10)
  --topology NAME       ${TOPOLOGY_SHAPES.join(", ")} (default grid)
  --availability N      part of the requests that must succeed, from 0 to 1, or
                        total
  --consistency-models LIST
                        what transactions must keep to (default
                        strict-serializable)
  --key-count N         keys that transactions use at a time (default 10)
  --max-txn-length N    largest number of operations in a transaction (default 4)
  --max-writes-per-key N
                        writes after which a new key is used (default 16)
  --log-stderr          print what nodes write to stderr
  --log-net-send        print messages when they are sent
  --log-net-recv        print messages when they arrive
  --test-count N        repeat the test, until one is not valid (default 1)
  --seed N              repeat the requests and faults of an earlier test
  -h, --help            show this

Exit code: 0 valid, 1 invalid, 2 unknown, 254 wrong arguments, 255 the test could
not go on, for example because a node crashed.`;

function wrap(names: readonly string[]): string {
  const half = Math.ceil(names.length / 2);
  return `${names.slice(0, half).join(", ")},
                        ${names.slice(half).join(", ")}`;
}

/** What a command line asks for. */
export interface TestCommand {
  /** The test; its seed is missing if none was given. */
  options: Omit<TestOptions, "seed"> & { seed: number | undefined };
  /** How often it is repeated. */
  testCount: number;
  /** Options that were given and have no effect. */
  ignored: readonly string[];
}

/**
 * Reads the arguments of `gyre test`.
 *
 * @param args The arguments.
 * @returns What is asked for; "help" for `--help`.
 * @throws {UsageError} An argument is wrong.
 */
export function readArguments(args: readonly string[]): TestCommand | "help" {
  const names = Object.keys(OPTIONS);
  const { values, positionals } = parseOptions(args, OPTIONS, true, names);
  if (values.help) return "help";
  checkProgramArguments(values, positionals);
  const nodeIds = nodeIdsOf(values);
  const number = (name: keyof Values, min: number, whole = true) =>
    parseNumber(name, values[name] as string, { min, whole });
  return {
    testCount: number("test-count", 1),
    ignored: names.filter((name) => name in IGNORED && name in values),
    options: {
      workload: oneOf(
        "workload",
        values.workload ?? DEFAULT_WORKLOAD,
        WORKLOAD_NAMES,
      ),
      bin: programOf(values.bin),
      args: positionals,
      nodeIds,
      concurrency: concurrencyOf(values.concurrency, nodeIds.length),
      timeLimitMs: number("time-limit", 0.001, false) * 1000,
      rate: number("rate", 0, false),
      latency: {
        distribution: parseWord(
          "latency-dist",
          values["latency-dist"],
          DISTRIBUTIONS,
        ),
        meanMs: number("latency", 0, false),
      },
      nemesis: listOf("nemesis", values.nemesis, NEMESIS_FAULTS),
      nemesisIntervalMs: number("nemesis-interval", 0.001, false) * 1000,
      topology: oneOf("topology", values.topology, TOPOLOGY_SHAPES),
      availability: availabilityOf(values.availability),
      consistencyModels: listOf<ConsistencyModel>(
        "consistency-models",
        values["consistency-models"],
        CONSISTENCY_MODELS,
      ),
      keyCount: number("key-count", 1),
      maxTxnLength: number("max-txn-length", 1),
      maxWritesPerKey: number("max-writes-per-key", 1),
      logStderr: values["log-stderr"] ?? false,
      logNetSend: values["log-net-send"] ?? false,
      logNetRecv: values["log-net-recv"] ?? false,
      seed: values.seed === undefined ? undefined : number("seed", 0),
    },
  };
}

/** Refuses arguments that look like the value of an option, and would go to the program. */
function checkProgramArguments(
  { workload, nemesis }: Values,
  [first]: readonly string[],
): void {
  if (
    workload === undefined && first !== DEFAULT_WORKLOAD &&
    isOneOf(first, WORKLOAD_NAMES)
  ) {
    throw new UsageError(`-w is missing: did you mean -w ${first}?`);
  }
  if (nemesis !== "" && isOneOf(first, NEMESIS_FAULTS)) {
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
  if (problem === undefined) return resolve(bin);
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
  const { node = [], nodes, "nodes-file": file } = values;
  if (values["node-count"] !== undefined) {
    const length = parseNumber("node-count", values["node-count"], {
      min: 1,
      max: 1000,
    });
    return Array.from({ length }, (_, i) => `n${i}`);
  }
  const ids = [
    ...file === undefined ? [] : readLines(file),
    ...nodes?.split(",") ?? [],
    ...node,
  ].map((id) => id.trim()).filter((id) => id !== "");
  if (new Set(ids).size < ids.length) {
    throw new UsageError(`two nodes have the same id: ${ids.join(", ")}`);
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

function availabilityOf(text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  if (text === "total") return 1;
  const range = { min: 0, max: 1, whole: false };
  return parseNumber("availability", text, range, "total, or ");
}

function oneOf<T extends string>(
  name: string,
  word: string,
  words: readonly T[],
): T {
  return parseWord(name, word, words, didYouMean);
}

function listOf<T extends string>(
  name: string,
  text: string,
  words: readonly T[],
): T[] {
  const items = text.split(",").map((item) => item.trim())
    .filter((item) => item !== "");
  return items.map((item) => oneOf(name, item, words));
}
