/** Checks a request of `gyre test`, and builds its program. */
import { CHALLENGES } from "../../testing/maelstrom/challenges.ts";
import { findApplicableLimits } from "../../tools/diagnosis/analysis/summarize.ts";
import { sourceAt } from "../../tools/languages/source.ts";
import type { Lack } from "../../tools/process/native/open.ts";
import { isWebAssembly } from "../../tools/process/program_file.ts";
import { startInvocation } from "../../tools/report/invocation.ts";
import { system } from "../../tools/system/system.ts";
import { givenValues, UsageError } from "../../util/command_line.ts";
import { quoted } from "../../util/shell.ts";
import { describeRealTime } from "../shared/build.ts";
import { endOfOptions, withFlags } from "../shared/challenges/arguments.ts";
import type {
  Needs,
  Request,
  Task,
  Workshop,
} from "../shared/challenges/command.ts";
import { computer } from "../shared/computer.ts";
import { record, type Round } from "../shared/round/round.ts";
import { TEST } from "../shared/test_options/flags.ts";
import {
  readTestCommand,
  type TestCommand,
} from "../shared/test_options/options.ts";
import { isNamedMaelstrom } from "./maelstrom_name.ts";
import type { GradedTest } from "./run.ts";
import { readRequestedSamples } from "./samples/command.ts";
import { simArguments } from "./to_sim.ts";
import { programsAmong } from "./watch/source_files.ts";

type TestRequest = Request<typeof TEST.flags>;

/**
 * Turns a request into a test that is ready to run, with its program built.
 *
 * @param round The round of a watch that runs the test.
 * @throws {UsageError} An argument is wrong, or the program can't be built.
 */
export async function prepareTest(
  typed: TestRequest,
  workshop: Workshop,
  round?: Round,
): Promise<Task<GradedTest>> {
  const { values } = typed.parsed;
  const { bin = "" } = values;
  if (values["real-time"] && values["virtual-time"]) {
    throw new UsageError("use --real-time or --virtual-time, not both");
  }
  const samples = readRequestedSamples(typed);
  const hasChosenTime = values["real-time"] || values["virtual-time"];
  const isTimeOpen = round !== undefined && !hasChosenTime;
  const triesVirtualTime = isTimeOpen &&
    await watchesInVirtualTime(bin, workshop);
  const request = triesVirtualTime
    ? withFlags(TEST, typed, ["--virtual-time"])
    : typed;
  // Do this before anything can fail, so that the watch notices the user's fix.
  record(round, { kind: "program", path: bin });

  const { parsed, args } = request;
  const invocation = startInvocation(
    workshop.gyre,
    parsed.values.bin,
    parsed.values,
  );
  const command = readCommand(request, workshop, round);
  const { challenge, strict } = command;
  const test = {
    ...await withBuiltProgram(command, workshop),
    failFast: failsFast(request),
    stopsIfMalformed: round !== undefined,
  };
  checkPauseIsPossible(test);
  const testName = challenge?.id ?? test.workload;
  return {
    options: {
      test,
      samples,
      args,
      grading: { challenge, strict },
      sim: simArguments(request, test),
      invocation,
      round,
      triesVirtualTime,
    },
    test,
    name: samples ? "samples" : testName,
    needs: shareOfMachine(test, challenge),
    processes: test.nodeIds.length,
    count: command.testCount,
    errorGrade: "failed",
  };
}

/** Checks the flags and prints their warnings. It also tells a watch about the programs among the arguments. */
function readCommand(
  request: TestRequest,
  workshop: Workshop,
  round: Round | undefined,
): TestCommand {
  const { parsed, args } = request;
  if (parsed.values.date !== undefined && !parsed.values["virtual-time"]) {
    throw new UsageError("--date needs --virtual-time");
  }
  const command = readTestCommand(givenValues(parsed), request);
  for (const text of collectWarnings(command, args)) workshop.warn(text);
  for (const path of programsAmong(command.options.args)) {
    record(round, { kind: "program", path });
  }
  return command;
}

/** Returns the reason why virtual time can't run a program on this system, if there is one. */
async function findLackOfVirtualTime(bin: string): Promise<Lack | undefined> {
  const compilesToWasm = sourceAt(bin)?.compiler.wasmCommand !== undefined;
  if (compilesToWasm || isWebAssembly(bin)) return undefined;
  return await computer.lackOfNative();
}

/** Decides whether a watch uses virtual time, which it prefers, and tells the user. */
async function watchesInVirtualTime(
  bin: string,
  workshop: Workshop,
): Promise<boolean> {
  const lack = await findLackOfVirtualTime(bin);
  workshop.warn(
    lack
      ? describeRealTime(lack)
      : "running in virtual time. For real time, add --real-time",
  );
  return lack === undefined;
}

/** Builds the source, if there is one. If virtual time can't run the result, the test uses real time. */
async function withBuiltProgram(
  { source, options }: TestCommand,
  { build, warn }: Workshop,
): Promise<TestCommand["options"]> {
  if (!source) return options;
  const bin = await build(source, options.pace ? "virtual-time" : "real-time");
  const mayHaveFallenBack = options.pace && source.compiler.wasmCommand &&
    !isWebAssembly(bin);
  const lack = mayHaveFallenBack ? await computer.lackOfNative() : undefined;
  if (!lack) return { ...options, bin };
  warn(describeRealTime(lack));
  return { ...options, bin, pace: undefined };
}

function checkPauseIsPossible(
  { nemesis, pace, bin }: TestCommand["options"],
): void {
  if (!nemesis.includes("pause")) return;
  const needsSignals = !pace && !isWebAssembly(bin);
  if (!needsSignals || system.hasSignals) return;
  throw new UsageError(
    "Windows can't pause a process: leave out the fault pause",
  );
}

/** A challenge with limits needs the whole machine in real time, because other tests would raise its latencies. */
function shareOfMachine(
  test: TestCommand["options"],
  challenge: TestCommand["challenge"],
): Needs {
  if (test.pace) return "core";
  return findApplicableLimits(challenge, test) ? "machine" : "cpu-time";
}

/**
 * Whether a test stops once its failure is certain. By default, it doesn't if a script
 * has probably started it: without a challenge, or with `-w`, `--json` or the name
 * `maelstrom`.
 */
function failsFast(
  { challenge, parsed: { given, values } }: TestRequest,
): boolean {
  const asked = given.findLast((name) => name.endsWith("fail-fast"));
  if (asked !== undefined) return asked === "fail-fast";
  return challenge !== undefined && !given.includes("workload") &&
    !values.json && !isNamedMaelstrom();
}

function collectWarnings(
  command: TestCommand,
  args: readonly string[],
): string[] {
  const warnings = [...command.warnings];
  const [id = "", ...otherIds] = command.options.nodeIds;
  if (otherIds.length === 0 && /^\d+$/.test(id)) {
    warnings.push(
      `there is one node, with the id "${id}", as in Maelstrom. For a number of nodes, use --node-count ${id}`,
    );
  }
  if (command.hasDefaultWorkload) {
    warnings.push(describeDefaultWorkload(command, args));
  }
  return warnings;
}

/** Users rarely intend the default workload. They may have put their challenge after the options. */
function describeDefaultWorkload(
  { options: { workload, args: programArgs } }: TestCommand,
  args: readonly string[],
): string {
  const usualAdvice =
    `the workload is ${workload}. For another, use -w, or start with a challenge: gyre test 3b --bin …`;
  const id = programArgs.find((word) => CHALLENGES.has(word));
  if (id === undefined) return usualAdvice;
  const index = args.lastIndexOf(id);
  const isBeforeDashes = index !== -1 && index < endOfOptions(args);
  if (!isBeforeDashes) return usualAdvice;
  const meant = [id, ...args.toSpliced(index, 1)].map(quoted).join(" ");
  return `as in Maelstrom, ${id} is an argument for the program, and the workload is ${workload}. For challenge ${id}, run: gyre test ${meant}`;
}
