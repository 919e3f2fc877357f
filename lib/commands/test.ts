/** `gyre test`: runs Maelstrom's exercises for nodes in any language. */
import { join, parse } from "node:path";
import process from "node:process";
import {
  type Grading,
  limitsOf,
  shadeOf,
} from "../diagnosis/analysis/summary.ts";
import { diagnose } from "../diagnosis/diagnose.ts";
import { leadOf } from "../inspect/lead.ts";
import { CHALLENGES } from "../maelstrom/challenges.ts";
import { staysFree } from "../process/capacity.ts";
import type { Machine } from "../process/machine.ts";
import { lackOfNative } from "../process/native/open.ts";
import { openMachine } from "../process/open_machine.ts";
import { isWebAssembly } from "../process/program_file.ts";
import { system } from "../process/system/system.ts";
import { type Invocation, invocationOf } from "../report/pages/first_screen.ts";
import { saveTest } from "../report/store/save.ts";
import { createStore, isDiskFull, lastRun } from "../report/store/store.ts";
import { countFrom, TimedLogs } from "../report/store/timed_logs.ts";
import { withStore } from "../report/terminal/command_result.ts";
import { maelstromLines } from "../report/terminal/maelstrom_lines.ts";
import { progressText } from "../report/terminal/progress.ts";
import {
  shortVerdict,
  uncheckedLines,
  verdictLines,
} from "../report/text/verdict.ts";
import type { TestOptions } from "../runner/options.ts";
import type { TestResult } from "../runner/result.ts";
import { TestRun } from "../runner/run.ts";
import { mayBeDelay } from "../search/delays.ts";
import { type Flags, givenValues, UsageError } from "../util/command_line.ts";
import { onAbort } from "../util/on_abort.ts";
import { quoted } from "../util/shell.ts";
import { withSeed } from "./challenges/arguments.ts";
import type {
  ChallengeCommand,
  Request,
  RunContext,
  Task,
  TaskResult,
  Workshop,
} from "./challenges/command.ts";
import type { Self } from "./commands.ts";
import { eachChallenge } from "./each_challenge.ts";
import { linesStep } from "./lines_step.ts";
import { TEST } from "./test_flags.ts";
import { randomSeed, type TestCommand, testCommandOf } from "./test_options.ts";
import { canShrink, simArguments } from "./test_to_sim.ts";
import { typedCommand } from "./typed_command.ts";

/** The time between updates of the progress line, in ms. */
const PROGRESS_MS = 200;
/**
 * With more messages than this, explaining and storing a run can take over a
 * second.
 */
const MANY_MESSAGES = 50_000;

/** A test whose program is built. */
interface GradedTest {
  test: TestCommand["options"];
  grading: Grading;
  /** The arguments of `gyre sim` for the same test. */
  sim: readonly string[];
  invocation: Invocation;
}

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
  run,
};

/** Runs `gyre test`, and returns its exit code. */
export function main(args: readonly string[], self: Self): Promise<number> {
  const gyre = typedCommand(self.typed, process);
  const closingLines = isNamedMaelstrom() ? maelstromLines : undefined;
  return eachChallenge({ ...TEST_COMMAND, gyre, closingLines }, args);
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
  request: Request<typeof TEST.flags>,
  { warn, build, gyre }: Workshop,
): Promise<Task<GradedTest>> {
  const { parsed, args } = request;
  const invocation = invocationOf(gyre, parsed.values.bin, parsed.values.env);
  if (parsed.values.date !== undefined && !parsed.values["virtual-time"]) {
    throw new UsageError("--date needs --virtual-time");
  }
  const command = testCommandOf(givenValues(parsed), request);
  const { source, options: test, challenge, strict } = command;
  for (const text of warningsOf(command, args)) warn(text);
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
      "Windows can't pause a process: remove pause from --nemesis",
    );
  }
  test.failFast = failsFast(request);
  const hasLimits = limitsOf(challenge, test) !== undefined;
  return {
    options: {
      test,
      grading: { args, challenge, strict },
      sim: simArguments(request, test),
      invocation,
    },
    test,
    needs: test.pace ? "core" : hasLimits ? "machine" : "cpu-time",
    processes: test.nodeIds.length,
    count: command.testCount,
    errorGrade: "failed",
  };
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

async function run(
  { test, grading, sim, invocation }: GradedTest,
  context: RunContext,
): Promise<TaskResult<GradedTest>> {
  const start = performance.now();
  const options = { ...test, seed: test.seed ?? randomSeed() };
  const hasLimits = limitsOf(grading.challenge, options) !== undefined;
  const isFree = async () => hasLimits && !options.pace && await staysFree();
  const wasFreeBefore = await isFree();
  const machine = await openMachine({ ...options, core: context.core });
  const { directory, shown } = createStore(options.workload);
  const logs = new TimedLogs();
  const result = await play(options, machine, directory, logs, context);
  if (result.messages.length > MANY_MESSAGES) context.blocks?.();
  countFrom(result, logs.lines);
  const ms = performance.now() - start;
  const wasFree = wasFreeBefore && await isFree();
  const summary = diagnose(result, options, { ...grading, wasFree }, ms);
  const lines = verdictLines(summary, options.nodeIds, lastRun(summary));
  const { program, gyre } = invocation;
  const stored = { kind: "test" as const, program, ...summary, text: lines };
  const date = summary.date === undefined ? "" : ` --date ${summary.date}`;
  const grade = context.signal.aborted
    ? "interrupted"
    : summary.diagnosis.grade;
  const lead = summary.passed || grade === "interrupted" ? undefined : {
    ...leadOf(result, options, summary, logs),
    // Name the run's own directory, because running the suggested search
    // would replace store/latest.
    ...canShrink(result, options) && { sim, run: directory },
  };
  const repeat = `${gyre} test ${withSeed(grading.args, summary)}`;
  const ended = { stored, result, options, logs, invocation, repeat, lead };
  const verdict = await withStore({
    grade,
    shade: shadeOf(summary),
    summary: shortVerdict(summary),
    unchecked: uncheckedLines(summary)[0],
    lines,
    json: stored,
    repeat: `add --seed ${options.seed}${date}`,
    nodeError: summary.diagnosis.nodeError,
    lead,
  }, async () => {
    await saveTest(directory, ended);
    return context.isRow ? directory : shown();
  });
  const isDoubtful = !options.pace && grade !== "interrupted" &&
    (summary.passed
      ? result.history.some(({ unanswered }) => unanswered)
      : mayBeDelay(result, options));
  const step = await linesStep(directory, ended, {
    args: `test ${withSeed(grading.args, summary)}`,
    play(options, machine, watch) {
      const failFast = result.stoppedEarly ?? false;
      const repeat = new TestRun({ ...options, failFast }, machine, {
        print() {},
      });
      watch(repeat);
      return repeat.run();
    },
    grade: (repeat) => diagnose(repeat, options, grading, 0),
    jsonWith: (stored) => stored,
  }, context);
  return {
    ...verdict,
    ...step,
    ...isDoubtful && { retry: { test: options, grading, sim, invocation } },
  };
}

/** Runs a test and shows its progress, until it ends or the user interrupts. */
async function play(
  options: TestOptions,
  machine: Machine,
  directory: string,
  logs: TimedLogs,
  { note, progress, started, signal }: RunContext,
): Promise<TestResult> {
  const test = new TestRun(options, machine, {
    logDirectory: join(process.cwd(), directory, "node-logs"),
    print: note,
    onLogError(node, error) {
      const reason = isDiskFull(error) ? "the disk is full" : error.message;
      note(
        `${TEST.name}: the rest of the log of ${node} is not stored: ${reason}`,
      );
    },
    onLog(node, text) {
      logs.add({ atMs: machine.time.nowUs() / 1000, node, text });
      if (options.logStderr) note(`${node}: ${text}`);
    },
  });
  const timer = setInterval(() => {
    if (test.progress.nowMs > 0) started();
    progress(progressText(test.progress, options.timeLimitMs));
  }, PROGRESS_MS);
  const stopListening = onAbort(signal, () => test.cutShort("interrupted"));
  try {
    const result = await test.run();
    // After Ctrl-C, keep only the first messages, so that the run is stored
    // quickly.
    return signal.aborted
      ? { ...result, messages: result.messages.slice(0, MANY_MESSAGES) }
      : result;
  } finally {
    clearInterval(timer);
    stopListening();
  }
}
