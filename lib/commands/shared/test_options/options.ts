/** Turns the arguments of `gyre test` into the options of a test. */
import { readFileSync } from "node:fs";
import { SERVICES } from "../../../core/node/services.ts";
import { isClient } from "../../../testing/explain/messages/message.ts";
import { workloadOf } from "../../../testing/maelstrom/challenges.ts";
import { resolveModels } from "../../../testing/maelstrom/consistency_names.ts";
import {
  isGyreOnlyWorkload,
  WORKLOAD_NAMES,
} from "../../../testing/maelstrom/workloads.ts";
import type { ChosenChallenge } from "../../../tools/diagnosis/analysis/summary.ts";
import type { NodeCommand, Source } from "../../../tools/languages/runtime.ts";
import type { Pace } from "../../../tools/process/machine.ts";
import { firstOfMonth } from "../../../tools/process/node_clock.ts";
import {
  NEMESIS_FAULTS,
  type TestOptions,
} from "../../../tools/runner/options.ts";
import {
  type Arguments,
  type Flags,
  flagsWithTrait,
  UsageError,
} from "../../../util/command_line.ts";
import { errorMessage } from "../../../util/describe_error.ts";
import { unknownChallenge } from "../challenges/arguments.ts";
import type { Request } from "../challenges/command.ts";
import { type Program, sourceOrProgramOf } from "../program.ts";
import { changedFlags, defaultsOf, withDefaults } from "./defaults.ts";
import { TEST, type TestValues } from "./flags.ts";

const MAX_CLIENTS = 100_000;

/** The challenge of a command line, and the arguments for its program. */
export type TestWords = Pick<Request<Flags>, "challenge"> & {
  parsed: Pick<Arguments<Flags>, "positionals" | "rest">;
};

/** The words of a command line that has only flags. */
export const NO_WORDS: TestWords = {
  challenge: undefined,
  parsed: { positionals: [], rest: [] },
};

/**
 * The timing that `--virtual-time` simulates, which resembles an idle machine.
 */
export const USUAL_PACE: Pace = { busyMs: 0.1, interleaves: false };

/** Picks a seed for a command line without `--seed`. */
export function randomSeed(): number {
  return Math.floor(Math.random() * 1e6);
}

/** The tests that a command line asks for. */
export interface TestCommand {
  /** The test; its seed is missing if none was given. */
  options: Omit<TestOptions, "seed"> & {
    seed: number | undefined;
    date: string;
  };
  /** The source that `--bin` names. The caller builds it, and replaces `options.bin`. */
  source: Source | undefined;
  testCount: number;
  challenge: ChosenChallenge | undefined;
  /** Whether the command names no challenge, workload or samples. */
  hasDefaultWorkload: boolean;
  strict: boolean;
  /** The flags that were given, but have no meaning here. */
  ignored: readonly string[];
  /** Lines for stderr, such as on flags that have no effect. */
  warnings: readonly string[];
}

/** Returns the warning about a program, if any. It mentions Maelstrom only if that could run the test. */
function programWarnings(
  { warning, forMaelstrom }: Record<
    "warning" | "forMaelstrom",
    string | undefined
  >,
  values: TestValues,
): string[] {
  if (!warning) return [];
  const mentionsMaelstrom = forMaelstrom && canMaelstromRun(values);
  return [mentionsMaelstrom ? `${warning}. ${forMaelstrom}` : warning];
}

/**
 * Checks the flags that depend on each other or on files.
 *
 * @param flags The flags that the user gave. Those of other commands are ignored.
 * @param program Replaces `--bin` and its arguments.
 * @throws {UsageError} An argument is wrong.
 */
export function testCommandOf(
  flags: Partial<TestValues>,
  { challenge: id, parsed: { positionals, rest } }: TestWords,
  program?: Pick<TestOptions, "bin" | "args">,
): TestCommand {
  const given = Object.keys(flags).filter((name) => name in TEST.flags);
  if (id !== undefined) checkChallenge(id, flags.workload);
  const args = [...positionals, ...rest];
  const defaults = defaultsOf(flags, id);
  const values = withDefaults(flags, defaults);
  checkProgramArguments(flags, args, id);
  const nodeIds = nodeIdsOf(values);
  if (id !== undefined) refuseCountAsIds(values);

  const named = namedProgram(values, args);
  const { source, warning, forMaelstrom, ...command }: Program = program ??
    sourceOrProgramOf(named.bin, args, named.env);
  const ignored = flagsWithTrait(TEST.flags, "ignored", given);
  const warnings = [
    ...ignored.map(hasNoEffect),
    ...programWarnings({ warning, forMaelstrom }, values),
  ];
  return {
    source,
    testCount: values["test-count"],
    challenge: id === undefined
      ? undefined
      : { id, changed: changedFlags(given, values, defaults) },
    hasDefaultWorkload: id === undefined && !given.includes("workload") &&
      !given.includes("samples"),
    strict: values.strict,
    ignored,
    warnings,
    options: {
      workload: values.workload,
      ...command,
      named: program ? undefined : named,
      ...runOptions(values, nodeIds),
    },
  };
}

function namedProgram(
  { bin = "", env }: TestValues,
  args: readonly string[],
): NodeCommand {
  if (env.length === 0) return { bin, args };
  return { bin, args, env: Object.fromEntries(env) };
}

function canMaelstromRun({ workload, samples }: TestValues): boolean {
  return !isGyreOnlyWorkload(workload) && !samples;
}

/** Returns the options that don't depend on the program. */
function runOptions(
  values: TestValues,
  nodeIds: readonly string[],
): Omit<TestCommand["options"], "workload" | "bin" | "args"> {
  return {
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
    consistencyModels: resolveModels(values["consistency-models"]),
    keyCount: values["key-count"],
    maxTxnLength: values["max-txn-length"],
    maxWritesPerKey: values["max-writes-per-key"],
    logStderr: values["log-stderr"],
    logNetSend: values["log-net-send"],
    logNetRecv: values["log-net-recv"],
    seed: values.seed,
  };
}

/** Maelstrom reads `--nodes 3` as one node with the id "3", which no challenge needs. */
function refuseCountAsIds({ nodes = "" }: TestValues): void {
  if (!/^\d+$/.test(nodes)) return;
  throw new UsageError(
    `'${nodes}' is not a list of node ids: did you mean --node-count ${nodes}?`,
  );
}

function checkChallenge(id: string, given: string | undefined): void {
  const workload = workloadOf(id);
  if (workload === undefined) throw unknownChallenge(id);
  if (given === undefined || given === workload) return;
  throw new UsageError(
    `challenge ${id} has the workload ${workload}, not ${given}: leave out the challenge or the workload`,
  );
}

/**
 * Catches two typos that would silently become arguments for the program: a
 * workload without `-w`, and faults separated by spaces.
 */
function checkProgramArguments(
  { workload, samples, nemesis = [] }: Partial<TestValues>,
  [first = ""]: readonly string[],
  id: string | undefined,
): void {
  const usesDefault = !id && !workload && !samples;
  const isOtherWorkload = WORKLOAD_NAMES.includes(first) &&
    first !== TEST.flags.workload.default;
  if (usesDefault && isOtherWorkload) {
    throw new UsageError(
      `'${first}' would be an argument for the program: did you mean -w ${first}?`,
    );
  }
  if (nemesis.length > 0 && NEMESIS_FAULTS.some((kind) => kind === first)) {
    throw new UsageError(
      `separate faults by commas, without spaces: --nemesis ${nemesis},${first}`,
    );
  }
}

export function hasNoEffect(flag: string): string {
  return `--${flag} has no effect`;
}

function nodeIdsOf(values: TestValues): string[] {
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
  const reserved = ids.find((id) => isClient(id) || SERVICES.has(id));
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
    throw new UsageError(`--nodes-file can't be read: ${errorMessage(error)}`);
  }
}

/**
 * Reads a number of clients, such as "10" or "2n".
 *
 * @throws {UsageError} The text is no value of `--concurrency`.
 */
export function concurrencyOf(
  text: string,
  nodes: number,
  label = "--concurrency",
): number {
  const [, count, perNode] = /^(\d+)(n?)$/.exec(text) ?? [];
  const clients = Number(count) * (perNode === "n" ? nodes : 1);
  if (clients >= 1 && clients <= MAX_CLIENTS) return clients;
  throw new UsageError(
    `${label} must be a number of clients, such as 10, or 2n for two per node, not '${text}'`,
  );
}
