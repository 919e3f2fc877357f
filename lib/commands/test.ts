/** `gyre test`: runs Maelstrom's exercises for nodes in any language. */
import { join } from "node:path";
import process from "node:process";
import { CHALLENGES } from "../maelstrom/challenges.ts";
import { type Machine, MachineError } from "../process/machine.ts";
import { openMachine } from "../process/open_machine.ts";
import { showProgress } from "../report/progress.ts";
import { saveTest } from "../report/save.ts";
import { createStore, lastLimits, StoreError } from "../report/store.ts";
import { gradeOf, type Summary, summaryOf } from "../report/summary.ts";
import { coloured } from "../report/terminal.ts";
import { shortVerdict, verdictLines } from "../report/verdict.ts";
import type { TestOptions } from "../runner/options.ts";
import type { TestResult } from "../runner/result.ts";
import { TestRun } from "../runner/run.ts";
import { givenValues, UsageError } from "../util/command_line.ts";
import { stringifyExact } from "../util/exact_json.ts";
import { quoted } from "../util/shell.ts";
import { eachChallenge, type Output } from "./each_challenge.ts";
import { onInterrupt } from "./interrupt.ts";
import { build } from "./build.ts";
import {
  randomSeed,
  TEST,
  type TestCommand,
  testCommandOf,
} from "./test_options.ts";

/** Exit codes, as in Maelstrom. */
const EXIT_CODES: Readonly<Record<TestResult["outcome"], number>> = {
  valid: 0,
  invalid: 1,
  unknown: 2,
  failed: 255,
};
/** Runs `gyre test`, and returns its exit code. */
export function main(args: readonly string[]): Promise<number> {
  const { valid, unknown, invalid, failed } = EXIT_CODES;
  return eachChallenge({
    line: TEST,
    codes: [valid, unknown, invalid, failed],
    run(parsed, args, output) {
      const { date, "virtual-time": isVirtual } = parsed.values;
      if (date !== undefined && !isVirtual) {
        throw new UsageError("--date needs --virtual-time");
      }
      const line = { ...parsed, flags: givenValues(parsed) };
      return test(testCommandOf(line, args), args, output);
    },
  }, args);
}

async function test(
  command: TestCommand,
  args: readonly string[],
  output: Output,
): Promise<number> {
  for (const line of command.warnings) console.error(`gyre test: ${line}`);
  const [first, second] = command.options.nodeIds;
  if (second === undefined && /^\d+$/.test(first!)) {
    console.error(
      `gyre test: there is one node, with the id "${first}", as in Maelstrom. For a number of nodes, use --node-count ${first}`,
    );
  }
  if (command.hasDefaultWorkload) {
    console.error(`gyre test: ${defaultWorkloadText(command, args)}`);
  }
  const { source, options } = command;
  if (source) {
    options.bin = await build(
      source,
      options.pace ? "virtual-time" : "real-time",
    );
  }
  try {
    for (let i = 0; i < command.testCount; i++) {
      const outcome = gradeOf(await testOnce(command, args, output));
      if (outcome !== "valid") return EXIT_CODES[outcome];
    }
    return EXIT_CODES.valid;
  } catch (error) {
    const isKnown = error instanceof StoreError ||
      error instanceof MachineError;
    console.error("gyre test:", isKnown ? error.message : error);
    return EXIT_CODES.failed;
  }
}

/** Warns of the default workload, which is rarely meant. */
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

async function testOnce(
  { options: { seed, ...chosen }, challenge, strict, json }: TestCommand,
  args: readonly string[],
  { print, summarize }: Output,
): Promise<Summary> {
  const start = performance.now();
  const options = {
    ...chosen,
    seed: seed ?? randomSeed(),
  };
  const machine = await openMachine(options);
  const { directory, shown } = createStore(options.workload);
  const result = await runTest(options, machine, directory);
  const grading = { args, challenge, strict };
  const summary = summaryOf(
    result,
    options,
    grading,
    performance.now() - start,
  );
  const verdict = verdictLines(result, options, summary, lastLimits(summary));
  const stored = { ...summary, text: verdict };
  const [headline, ...details] = verdict;
  summarize?.(shortVerdict(result, summary));
  print(
    json
      ? stringifyExact(stored)
      : [coloured(headline!, gradeOf(summary)), ...details].join("\n"),
  );
  saveTest(directory, stored, result, options.nodeIds);
  const date = summary.date === undefined ? "" : ` --date ${summary.date}`;
  (json ? console.error : print)(
    `Details: ${
      join(shown, "index.html")
    }    Repeat: add --seed ${options.seed}${date}`,
  );
  return summary;
}

/** Runs a test and shows its progress. A signal ends it. */
async function runTest(
  options: TestOptions,
  machine: Machine,
  directory: string,
): Promise<TestResult> {
  const run = new TestRun(options, machine, {
    logDirectory: join(process.cwd(), directory, "node-logs"),
    print: (line) => console.error(line),
    onLog: options.logStderr
      ? (node, line) => console.error(`${node}: ${line}`)
      : undefined,
  });
  const removeProgress = showProgress(options.timeLimitMs, () => run.progress);
  const stopListening = onInterrupt(() => run.abandon("interrupted"));
  try {
    return await run.run();
  } finally {
    removeProgress();
    stopListening();
  }
}
