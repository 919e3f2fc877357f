/** Turns the arguments of `gyre test` into the options of a test. */
import { resolveModels } from "../../testing/maelstrom/consistency_names.ts";
import { isGyreOnlyWorkload } from "../../testing/maelstrom/workloads.ts";
import type { ChosenChallenge } from "../../tools/diagnosis/analysis/summary.ts";
import type { NodeCommand, Source } from "../../tools/languages/runtime.ts";
import type { Pace } from "../../tools/process/machine.ts";
import { firstOfMonth } from "../../tools/process/node_clock.ts";
import type { TestOptions } from "../../tools/runner/options.ts";
import {
  type Arguments,
  type Flags,
  flagsWithTrait,
} from "../../util/command_line.ts";
import type { Request } from "../challenges/command.ts";
import { type Program, resolveSourceOrProgram } from "../program/program.ts";
import { parseConcurrency, readNodeIds } from "./cluster.ts";
import { changedFlags, defaultsOf, withDefaults } from "./defaults.ts";
import { findExercise } from "./exercise_file.ts";
import { isWorkloadFile, TEST, type TestValues } from "./flags.ts";
import {
  checkChallenge,
  checkProgramArguments,
  refuseCountAsIds,
} from "./typos.ts";
import { weakenedFlags } from "./weakened.ts";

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
  /** The options of the test. The seed is missing if the user gave none. */
  options: Omit<TestOptions, "seed"> & {
    seed: number | undefined;
    date: string;
  };
  /** The source that `--bin` names. The caller builds it, and replaces `options.bin`. */
  source: Source | undefined;
  /** The value of `--test-count`. */
  testCount: number;
  challenge: ChosenChallenge | undefined;
  /** Whether the command names no challenge, workload or samples. */
  hasDefaultWorkload: boolean;
  /** The value of `--strict`. */
  strict: boolean;
  /** The flags that were given, but have no meaning here. */
  ignored: readonly string[];
  /** Warnings for stderr, for example about flags that have no effect. */
  warnings: readonly string[];
}

/**
 * Reads a command line of `gyre test`: fills in the defaults, checks the flags that
 * depend on each other or on files, and resolves the program.
 *
 * @param flags The flags that the user gave. Those of other commands are ignored.
 * @param program Replaces `--bin` and its arguments.
 * @throws {UsageError} An argument is wrong.
 */
export function readTestCommand(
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
  const nodeIds = readNodeIds(values);
  if (id !== undefined) refuseCountAsIds(values);

  const named = namedProgram(values, args);
  const resolved: Program = program ??
    resolveSourceOrProgram(named.bin, args, named.env);
  const { source, warning, forMaelstrom, ...command } = resolved;
  const ignored = flagsWithTrait(TEST.flags, "ignored", given);
  const warnings = [
    ...ignored.map(describeIgnoredFlag),
    ...programWarnings({ warning, forMaelstrom }, values),
  ];
  const challenge = id === undefined
    ? undefined
    : compareWithOfficial(id, given, values, nodeIds);
  const workloadFile = findExercise(values.workload)?.file;
  const namesTest = id !== undefined || given.includes("workload") ||
    given.includes("samples");
  return {
    source,
    testCount: values["test-count"],
    challenge,
    hasDefaultWorkload: !namesTest,
    strict: values.strict,
    ignored,
    warnings,
    options: {
      workload: workloadFile?.name ?? values.workload,
      workloadFile,
      ...command,
      named: program ? undefined : named,
      ...runOptions(values, nodeIds),
    },
  };
}

/** Finds the ways in which the given flags change a challenge. */
function compareWithOfficial(
  id: string,
  given: readonly string[],
  values: TestValues,
  nodeIds: readonly string[],
): ChosenChallenge {
  const { workload } = values;
  const official = defaultsOf({}, id);
  const changed = changedFlags(given, values, official);
  const weakened = weakenedFlags(
    id,
    changed,
    { workload, ...runOptions(values, nodeIds) },
    { workload, ...runOptions(official, readNodeIds(official)) },
  );
  return weakened.length > 0 ? { id, changed, weakened } : { id, changed };
}

/** Returns the program as the user has typed it, before Gyre resolves it. */
function namedProgram(
  { bin = "", env }: TestValues,
  args: readonly string[],
): NodeCommand {
  if (env.length === 0) return { bin, args };
  return { bin, args, env: Object.fromEntries(env) };
}

/** Returns the warning about a program, if any. It mentions Maelstrom only if Maelstrom could run the test. */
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

function canMaelstromRun({ workload, samples }: TestValues): boolean {
  return !isGyreOnlyWorkload(workload) && !isWorkloadFile(workload) && !samples;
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
    concurrency: parseConcurrency(values.concurrency, nodeIds.length),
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

/** Returns the warning for a flag that Gyre accepts only because Maelstrom has it. */
export function describeIgnoredFlag(flag: string): string {
  return `--${flag} has no effect`;
}
