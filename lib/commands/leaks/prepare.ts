/** Checks a request of `gyre leaks`, and builds its program with a probe. */
import { createWorkload } from "../../testing/maelstrom/workloads.ts";
import type { ChosenChallenge } from "../../tools/diagnosis/analysis/summary.ts";
import { isWebAssembly } from "../../tools/process/program_file.ts";
import {
  type Invocation,
  startInvocation,
} from "../../tools/report/invocation.ts";
import type { TestOptions } from "../../tools/runner/options.ts";
import { givenValues, UsageError } from "../../util/command_line.ts";
import { describeRealTime } from "../program/build.ts";
import type { Request, Task, Workshop } from "../challenges/command.ts";
import { computer } from "../shared/computer.ts";
import { commandsAfterLeaks } from "../suggestions/other_commands.ts";
import {
  randomSeed,
  readTestCommand,
  type TestCommand,
} from "../test_options/options.ts";
import { type LEAKS, MAX_SECONDS } from "./flags.ts";

/**
 * The time between progress lines of a real-time run, when stderr is not a
 * terminal.
 */
const LOG_MS = 20_000;

/** The settings for one run of `gyre leaks`, with a program that is ready to start. */
export interface ExperimentSettings {
  test: TestOptions & { date: string };
  /** The path of the program's source, as the user has typed it. */
  source: string | undefined;
  /** Whether the user has chosen the number of nodes. */
  hasFixedNodeCount: boolean;
  /** The time limit, in real ms. */
  maxMs: number;
  /** The number of entries up to which a growing collection is watched for a cap. */
  tableLimit: number;
  /** Whether a leak fails even if it needs a service that answers late, twice or never. */
  strict: boolean;
  challenge: ChosenChallenge | undefined;
  /** The arguments that repeat this experiment. */
  args: readonly string[];
  invocation: Invocation;
}

/**
 * Reads the flags as `gyre test --virtual-time` does, and builds the program if it
 * is source code. Falls back to real time if this machine lacks virtual time.
 */
export async function prepareExperiment(
  request: Request<typeof LEAKS.flags>,
  workshop: Workshop,
): Promise<Task<ExperimentSettings>> {
  const { warn, gyre } = workshop;
  const { parsed, args } = request;
  const invocation = startInvocation(gyre, parsed.values.bin, parsed.values);
  const flags = { ...givenValues(parsed), "virtual-time": true };
  const command = readTestCommand(flags, request);
  const { source, challenge, options, warnings } = command;
  for (const line of warnings) warn(line);
  checkWorkload(command);
  const { bin, isRealTime } = await prepareProgram(command, workshop, {
    wantsRealTime: parsed.values["real-time"],
  });
  const seconds = parsed.values["max-seconds"] ??
    MAX_SECONDS[isRealTime ? "real" : "virtual"];
  const pace = isRealTime ? undefined : options.pace;
  return {
    options: {
      test: { ...options, bin, pace, seed: options.seed ?? randomSeed() },
      source: source?.typed,
      // A user's workload may assume the exercise's nodes.
      hasFixedNodeCount: parsed.given.includes("node-count") ||
        options.workloadFile !== undefined,
      maxMs: seconds * 1000,
      tableLimit: parsed.values["table-limit"],
      strict: parsed.values.strict,
      challenge,
      args,
      invocation: {
        ...invocation,
        otherCommands: commandsAfterLeaks(request, options),
      },
    },
    test: { ...options, bin },
    needs: isRealTime ? "machine" : "core",
    errorGrade: "unknown",
    logMs: isRealTime ? LOG_MS : undefined,
  };
}

/** Builds the program if it is source code, and decides whether it runs in real time. */
async function prepareProgram(
  { source, options }: TestCommand,
  { build, warn }: Workshop,
  { wantsRealTime }: { wantsRealTime: boolean },
): Promise<{ bin: string; isRealTime: boolean }> {
  const purpose = wantsRealTime ? "real-time" : "virtual-time";
  const bin = source
    ? await build(source, purpose, { isProbed: true })
    : options.bin;
  if (wantsRealTime) return { bin, isRealTime: true };
  // WebAssembly has virtual time on every machine.
  if (isWebAssembly(bin)) return { bin, isRealTime: false };
  const lack = await computer.lackOfNative();
  if (lack) warn(describeRealTime(lack));
  return { bin, isRealTime: Boolean(lack) };
}

/** Refuses a workload that the user has not chosen, or in which growth would prove nothing. */
function checkWorkload({ hasDefaultWorkload, options }: TestCommand): void {
  if (hasDefaultWorkload) {
    throw new UsageError(
      "name a challenge or a workload: gyre leaks 3c --bin …, or gyre leaks -w broadcast --bin …",
    );
  }
  const { workload, workloadFile } = options;
  if (createWorkload(workload, { ...options, seed: 0 }).leakLoad) return;
  const advice = workloadFile
    ? "list the requests that don't in its member 'leakLoad'"
    : "choose another workload";
  throw new UsageError(
    `every request of ${workload} may give a node something to remember, so growth would prove no leak: ${advice}`,
  );
}
