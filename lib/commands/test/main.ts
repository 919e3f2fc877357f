/** `gyre test`: runs Maelstrom's exercises for nodes in any language. */
import { parse } from "node:path";
import process from "node:process";
import { CHALLENGES } from "../../testing/maelstrom/challenges.ts";
import { lackOfNative } from "../../tools/process/native/open.ts";
import { isWebAssembly } from "../../tools/process/program_file.ts";
import { system } from "../../tools/system/system.ts";
import { invocationOf } from "../../tools/report/pages/first_screen.ts";
import { maelstromLines } from "../../tools/report/terminal/maelstrom_lines.ts";
import { sourceAt } from "../../tools/languages/source.ts";
import {
  type Flags,
  givenValues,
  UsageError,
} from "../../util/command_line.ts";
import { quoted } from "../../util/shell.ts";
import { withFlags } from "../shared/challenges/arguments.ts";
import type {
  ChallengeCommand,
  Request,
  Task,
  Workshop,
} from "../shared/challenges/command.ts";
import type { Self } from "../shared/commands.ts";
import { eachChallenge } from "../shared/challenges/each_challenge.ts";
import { runSamples, samplesOf } from "./samples/command.ts";
import { TEST } from "../shared/test_options/flags.ts";
import {
  type TestCommand,
  testCommandOf,
} from "../shared/test_options/options.ts";
import { type GradedTest, runTest } from "./run.ts";
import { simArguments } from "./to_sim.ts";
import { typedCommand } from "../shared/typed_command.ts";
import { joinRound } from "./watch/join.ts";
import { record, type Round, ROUND_VARIABLE } from "../shared/round/round.ts";
import { wrapConsole } from "../shared/round/screen.ts";
import { programsAmong } from "./watch/sources.ts";
import { watch } from "./watch/watch.ts";
import { limitsOf } from "../../tools/diagnosis/analysis/summary_of.ts";

export const TEST_COMMAND: ChallengeCommand<Flags, GradedTest> = {
  line: TEST,
  // As in Maelstrom.
  exitCodes: {
    valid: 0,
    invalid: 1,
    unknown: 2,
    interrupted: 2,
    refused: 254,
    failed: 255,
  },
  passesNumbersOn: true,
  prepare,
  run: (test, context) =>
    test.samples
      ? runSamples(test.samples, test, context)
      : runTest(test, context),
};

/** Runs `gyre test`, and returns its exit code. */
export async function main(
  args: readonly string[],
  self: Self,
): Promise<number> {
  if (process.env[ROUND_VARIABLE] === undefined) return testEach(args, self);
  // Loading the search would slow the start of every other test.
  const { searchBriefly } = await import("./watch/search.ts");
  const round = await joinRound();
  return round
    ? testEach(round.args, self, { round, search: searchBriefly })
    : 0;
}

function testEach(
  args: readonly string[],
  self: Self,
  { round, search }: Pick<typeof TEST_COMMAND, "round" | "search"> = {},
): Promise<number> {
  const gyre = typedCommand(self.typed, process);
  const closingLines = isNamedMaelstrom() ? maelstromLines : undefined;
  if (round && !args.includes("--json")) wrapConsole(gyre);
  return eachChallenge<typeof TEST.flags, GradedTest>({
    ...TEST_COMMAND,
    line: TEST,
    gyre,
    closingLines,
    round,
    search,
    findsExercise: !isNamedMaelstrom(),
    prepare: (request, workshop) => prepare(request, workshop, round),
    watch: ({ values }, typed) => watch(self, values, typed),
  }, args);
}

/**
 * Whether Gyre was started under the name `maelstrom`. The launcher script
 * passes its name in `GYRE_NAME`, the binary has it in `argv0`, and the npm
 * package in `argv[1]`.
 */
function isNamedMaelstrom(): boolean {
  return [process.env["GYRE_NAME"], process.argv0, process.argv[1]]
    .some((path = "") => parse(path).name.toLowerCase() === "maelstrom");
}

async function prepare(
  typed: Request<typeof TEST.flags>,
  { warn, build, gyre }: Workshop,
  round?: Round,
): Promise<Task<GradedTest>> {
  const { values } = typed.parsed;
  if (values["real-time"] && values["virtual-time"]) {
    throw new UsageError("use --real-time or --virtual-time, not both");
  }
  const samples = samplesOf(typed);
  const triesVirtualTime = round !== undefined && !values["real-time"] &&
    !values["virtual-time"] && await hasVirtualTime(values.bin!, warn);
  const request = triesVirtualTime
    ? withFlags(TEST, typed, ["--virtual-time"])
    : typed;
  record(round, { kind: "program", path: values.bin! });
  const { parsed, args } = request;
  const invocation = invocationOf(gyre, parsed.values.bin, parsed.values);
  if (parsed.values.date !== undefined && !parsed.values["virtual-time"]) {
    throw new UsageError("--date needs --virtual-time");
  }
  const command = testCommandOf(givenValues(parsed), request);
  const { source, options: test, challenge, strict } = command;
  for (const text of warningsOf(command, args)) warn(text);
  for (const path of programsAmong(test.args)) {
    record(round, { kind: "program", path });
  }
  if (source) {
    test.bin = await build(source, test.pace ? "virtual-time" : "real-time");
    const lack = test.pace && source.compiler.wasmCommand &&
      !isWebAssembly(test.bin) && await lackOfNative();
    if (lack) {
      warn(`running in real time, as ${lack.reason}.`);
      test.pace = undefined;
    }
  }
  const canPause = system.hasSignals || test.pace || isWebAssembly(test.bin);
  if (test.nemesis.includes("pause") && !canPause) {
    throw new UsageError(
      "Windows can't pause a process: leave out the fault pause",
    );
  }
  test.failFast = failsFast(request);
  test.stopsIfMalformed = round !== undefined;
  const hasLimits = limitsOf(challenge, test) !== undefined;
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
    name: samples ? "samples" : challenge?.id ?? test.workload,
    needs: test.pace ? "core" : hasLimits ? "machine" : "cpu-time",
    processes: test.nodeIds.length,
    count: command.testCount,
    errorGrade: "failed",
  };
}

/** Says whether virtual time can run a program on this system. */
async function hasVirtualTime(
  bin: string,
  warn: Workshop["warn"],
): Promise<boolean> {
  const isPortable = sourceAt(bin)?.compiler.wasmCommand || isWebAssembly(bin);
  const lack = isPortable ? undefined : await lackOfNative();
  warn(
    lack
      ? `running in real time, as ${lack.reason}.`
      : "running in virtual time. For real time, add --real-time",
  );
  return lack === undefined;
}

/** Scripts expect a whole run. They use `-w`, `--json` or the name `maelstrom`. */
function failsFast(
  { challenge, parsed: { given, values } }: Request<typeof TEST.flags>,
): boolean {
  const asked = given.findLast((name) => name.endsWith("fail-fast"));
  if (asked !== undefined) return asked === "fail-fast";
  return challenge !== undefined && !given.includes("workload") &&
    !values.json && !isNamedMaelstrom();
}

function warningsOf(command: TestCommand, args: readonly string[]): string[] {
  const [first, second] = command.options.nodeIds;
  return [
    ...command.warnings,
    ...second === undefined && /^\d+$/.test(first!)
      ? [
        `there is one node, with the id "${first}", as in Maelstrom. For a number of nodes, use --node-count ${first}`,
      ]
      : [],
    ...command.hasDefaultWorkload ? [defaultWorkloadText(command, args)] : [],
  ];
}

/**
 * Returns the warning for a test that uses the default workload, which users
 * rarely intend.
 */
function defaultWorkloadText(
  { options }: TestCommand,
  args: readonly string[],
): string {
  const id = options.args.find((word) => CHALLENGES.has(word));
  const at = id === undefined ? -1 : args.lastIndexOf(id);
  if (at === -1 || args.slice(0, at).includes("--")) {
    return `the workload is ${options.workload}. For another, use -w, or start with a challenge: gyre test 3b --bin …`;
  }
  const meant = [id!, ...args.toSpliced(at, 1)].map(quoted).join(" ");
  return `as in Maelstrom, ${id} is an argument for the program, and the workload is ${options.workload}. For challenge ${id}, run: gyre test ${meant}`;
}
