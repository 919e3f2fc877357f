/** Checks a request of `gyre test`, and builds its program. */
import { findApplicableLimits } from "../../tools/diagnosis/analysis/summarize.ts";
import { sourceAt } from "../../tools/languages/source.ts";
import type { Lack } from "../../tools/process/native/open.ts";
import { isWebAssembly } from "../../tools/process/program_file.ts";
import { startInvocation } from "../../tools/report/invocation.ts";
import { findSplittingSeed } from "../../tools/runner/splitting_seed.ts";
import { system } from "../../tools/system/system.ts";
import { givenValues, UsageError } from "../../util/command_line.ts";
import { describeRealTime } from "../program/build.ts";
import type { Needs, Request, Task, Workshop } from "../challenges/command.ts";
import { withFlags } from "../challenges/edit_request.ts";
import { computer } from "../shared/computer.ts";
import { record, type Round } from "../shared/round/round.ts";
import { commandsAfterTest } from "../suggestions/other_commands.ts";
import { changeFlags } from "../suggestions/same_command.ts";
import { TEST } from "../test_options/flags.ts";
import { readTestCommand, type TestCommand } from "../test_options/options.ts";
import { isNamedMaelstrom } from "./maelstrom_name.ts";
import type { GradedTest } from "./run.ts";
import { readRequestedSamples } from "./samples/command.ts";
import { collectWarnings } from "./warnings.ts";
import { programsAmong } from "./watch/source_files.ts";

type TestRequest = Request<typeof TEST.flags>;
type Time = "real-time" | "virtual-time";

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
  const { bin = "" } = typed.parsed.values;
  const isWatched = round !== undefined;
  const chosenTime = readChosenTime(typed);
  const samples = readRequestedSamples(typed);
  const triesVirtualTime = isWatched && chosenTime === undefined &&
    await chooseTimeForWatch(bin, workshop) === "virtual-time";
  const request = triesVirtualTime
    ? withFlags(TEST, typed, ["--virtual-time"])
    : typed;
  // Do this before the program is checked or built, so that the watch notices the user's fix.
  record(round, { kind: "program", path: bin });

  const { values } = request.parsed;
  const invocation = startInvocation(workshop.gyre, values.bin, values);
  const command = readCommand(request, workshop, round);
  const test = {
    ...await withBuiltProgram(command, workshop),
    failFast: failsFast(request),
    stopsIfMalformed: isWatched,
  };
  checkPauseIsPossible(test);
  const otherCommands = commandsAfterTest(request, test);
  const graded: GradedTest = {
    test,
    samples,
    args: request.args,
    grading: { challenge: command.challenge, strict: command.strict },
    sim: otherCommands.sim,
    invocation: { ...invocation, otherCommands },
    round,
    triesVirtualTime,
    skipsSearch: chosenTime === "real-time",
  };
  return createTask(
    round?.isSeedDrawn ? withSplittingSeed(graded) : graded,
    command,
  );
}

/** A watch draws one seed for all challenges, so each test must move on to a seed that suits its partitions. */
function withSplittingSeed(graded: GradedTest): GradedTest {
  const { test, args } = graded;
  const seed = findSplittingSeed(test, test.seed ?? 0);
  return {
    ...graded,
    test: { ...test, seed },
    args: changeFlags(TEST.flags, args, { seed: String(seed) }),
  };
}

function createTask(
  graded: GradedTest,
  { challenge, testCount }: TestCommand,
): Task<GradedTest> {
  const { test, samples } = graded;
  const testName = challenge?.id ?? test.workload;
  return {
    options: graded,
    test,
    name: samples ? "samples" : testName,
    needs: shareOfMachine(test, challenge),
    processes: test.nodeIds.length,
    count: testCount,
    errorGrade: "failed",
  };
}

/**
 * Returns the kind of time that the user has asked for, if any.
 *
 * @throws {UsageError} The user has asked for both.
 */
function readChosenTime({ parsed: { values } }: TestRequest): Time | undefined {
  if (values["real-time"] && values["virtual-time"]) {
    throw new UsageError("use --real-time or --virtual-time, not both");
  }
  if (values["real-time"]) return "real-time";
  return values["virtual-time"] ? "virtual-time" : undefined;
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
  for (const text of collectWarnings(command, args, workshop.gyre)) {
    workshop.warn(text);
  }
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

/** Chooses virtual time if it can run the program, and tells the user about the choice. */
async function chooseTimeForWatch(
  bin: string,
  workshop: Workshop,
): Promise<Time> {
  const lack = await findLackOfVirtualTime(bin);
  if (lack) {
    workshop.warn(describeRealTime(lack));
    return "real-time";
  }
  workshop.warn("running in virtual time. For real time, add --real-time");
  return "virtual-time";
}

/** Builds the source, if there is one. If virtual time can't run the result, the test uses real time. */
async function withBuiltProgram(
  { source, options }: TestCommand,
  { build, warn }: Workshop,
): Promise<TestCommand["options"]> {
  if (!source) return options;
  const isVirtual = Boolean(options.pace);
  const bin = await build(source, isVirtual ? "virtual-time" : "real-time");
  // Virtual time can always run WebAssembly, but the build may have fallen back to native code.
  const expectsWasm = isVirtual && source.compiler.wasmCommand !== undefined;
  const isUnexpectedlyNative = expectsWasm && !isWebAssembly(bin);
  const lack = isUnexpectedlyNative ? await computer.lackOfNative() : undefined;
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
  // The last of `--fail-fast` and `--no-fail-fast` wins.
  const asked = given.findLast((name) => name.endsWith("fail-fast"));
  if (asked !== undefined) return asked === "fail-fast";
  return challenge !== undefined && !given.includes("workload") &&
    !values.json && !isNamedMaelstrom();
}
