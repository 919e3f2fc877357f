/** `gyre test`: runs Maelstrom's exercises for nodes in any language. */
import {
  closeSync,
  fstatSync,
  openSync,
  readdirSync,
  readSync,
  writeFileSync,
} from "node:fs";
import { basename, join } from "node:path";
import process from "node:process";
import { runCommand } from "../util/command_line.ts";
import { TEST, type TestCommand, testCommandOf } from "./test_options.ts";
import { reportPage } from "../report/report.ts";
import { showProgress } from "../report/progress.ts";
import type { TestResult } from "../runner/result.ts";
import { TestRun } from "../runner/run.ts";
import { createStore, StoreError } from "../report/store.ts";
import { verdictLines } from "../report/verdict.ts";

/** Exit codes, as in Maelstrom. */
const EXIT_CODES: Readonly<Record<TestResult["outcome"], number>> = {
  valid: 0,
  invalid: 1,
  unknown: 2,
  failed: 255,
};
/** Signals that end a test, and its nodes. */
const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;
const MAX_SEED = 1e6;
/** Maximum length of a node's log in the report, in bytes. */
const MAX_LOG = 100_000;

/** Runs `gyre test`, and returns its exit code. */
export function main(args: readonly string[]): Promise<number> {
  return runCommand(TEST, args, (parsed) => test(testCommandOf(parsed), args));
}

async function test(
  command: TestCommand,
  args: readonly string[],
): Promise<number> {
  for (const name of command.ignored) {
    console.error(`gyre test: --${name} has no effect`);
  }
  try {
    for (let i = 0; i < command.testCount; i++) {
      const outcome = await testOnce(command, args);
      if (outcome !== "valid") return EXIT_CODES[outcome];
    }
    return EXIT_CODES.valid;
  } catch (error) {
    const isKnown = error instanceof StoreError;
    console.error("gyre test:", isKnown ? error.message : error);
    return EXIT_CODES.failed;
  }
}

async function testOnce(
  { options }: TestCommand,
  args: readonly string[],
): Promise<TestResult["outcome"]> {
  const start = performance.now();
  const all = {
    ...options,
    seed: options.seed ?? Math.floor(Math.random() * MAX_SEED),
  };
  const { directory, shown } = createStore(options.workload);
  const run = new TestRun(all, {
    logDirectory: join(process.cwd(), directory, "node-logs"),
    print: (line) => console.error(line),
  });
  const removeProgress = showProgress(all.timeLimitMs, () => run.progress);
  const interrupt = () => run.cancel("interrupted");
  for (const signal of SIGNALS) process.once(signal, interrupt);
  try {
    const result = await run.run();
    removeProgress();
    const totalMs = performance.now() - start;
    const verdict = verdictLines(result, all, totalMs);
    for (const line of verdict) console.log(line);
    const report = join(directory, "index.html");
    writeFileSync(
      report,
      reportPage(result, {
        args,
        nodeIds: options.nodeIds,
        verdict,
        logs: logsOf(directory),
      }),
    );
    console.log(
      `Details: ${join(shown, "index.html")}    Repeat: add --seed ${all.seed}`,
    );
    return result.outcome;
  } finally {
    removeProgress();
    for (const signal of SIGNALS) process.off(signal, interrupt);
  }
}

/** The end of each node's log. */
function logsOf(directory: string): Record<string, string> {
  const logs = join(directory, "node-logs");
  return Object.fromEntries(
    readdirSync(logs).map((
      file,
    ) => [basename(file, ".log"), endOf(join(logs, file))]),
  );
}

function endOf(path: string): string {
  const file = openSync(path, "r");
  const bytes = new Uint8Array(MAX_LOG);
  const position = Math.max(0, fstatSync(file).size - MAX_LOG);
  const length = readSync(file, bytes, 0, MAX_LOG, position);
  closeSync(file);
  return new TextDecoder().decode(bytes.subarray(0, length));
}
