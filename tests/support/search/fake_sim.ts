/** Runs `gyre sim --bin` with nodes that are functions. */
import { existsSync } from "node:fs";
import { relative } from "node:path";
import { assert } from "@std/assert";
import { singleRequest } from "../../../lib/commands/challenges/arguments.ts";
import { EXIT_CODES } from "../../../lib/commands/challenges/command.ts";
import { SIM } from "../../../lib/commands/sim/flags.ts";
import { changeFlags } from "../../../lib/commands/suggestions/same_command.ts";
import { shellCommand } from "../../../lib/commands/suggestions/typed_command.ts";
import { readProgramSearch } from "../../../lib/commands/sim/program_options.ts";
import type { Capacity } from "../../../lib/tools/process/capacity.ts";
import type { Lack } from "../../../lib/tools/process/native/open.ts";
import { detailsLines } from "../../../lib/tools/report/terminal/details.ts";
import type { TestResult } from "../../../lib/tools/runner/result.ts";
import { ProgramEngine } from "../../../lib/tools/search/programs/engine.ts";
import { playRun } from "../../../lib/tools/search/programs/play_run.ts";
import { RealTimeEngine } from "../../../lib/tools/search/real_time/engine.ts";
import { Runs } from "../../../lib/tools/search/real_time/runs.ts";
import { type FoundRun, Search } from "../../../lib/tools/search/search.ts";
import { parseFlags } from "../../../lib/util/command_line.ts";
import { stringifyExact } from "../../../lib/util/exact_json.ts";
import { quoted } from "../../../lib/tools/util/shell.ts";
import { fakeMachine, type FakeProgram } from "../runner/fake_machine.ts";
import { fixFirstSeed } from "../form.ts";
import { latestRun } from "../latest_run.ts";
import { conclude } from "../../../lib/commands/shared/conclude.ts";
import { toShownRun } from "../../../lib/commands/sim/shown_run.ts";
import {
  resultJson,
  resultText,
} from "../../../lib/tools/report/terminal/result_text.ts";

const STORED = [
  "index.html",
  "history.jsonl",
  "results.json",
  "node-logs/n0.log",
];

/** A machine that always has room. */
export const ROOMY: Capacity = {
  processes: Infinity,
  load: () => new Promise((resolve) => setTimeout(resolve, 0, "free")),
};

/** Makes a program report a data race at its start, in a line that depends on its node. */
export const racing = (program: FakeProgram): FakeProgram => (node) => {
  const access = (verb: string) => [
    `${verb} at 0x1 by goroutine 9:`,
    "main.f()",
    `\t/a.go:${node.options.node === "n0" ? 7 : 8} +0x1`,
  ];
  [
    "WARNING: DATA RACE",
    ...access("Read"),
    ...access("Previous write"),
    "=".repeat(18),
  ]
    .forEach((line) => node.options.onLog!(line));
  return program(node);
};

export function assertMatch(text: string, pattern: RegExp): void {
  assert(pattern.test(text), `${pattern} does not match:\n${text}`);
}

/** Reads a command line, in which BIN stands for a program. */
export function read(line: string, lack?: Lack) {
  const args = line.split(" ").map((arg) =>
    arg === "BIN" ? Deno.execPath() : arg
  );
  const parsed = parseFlags(SIM, args);
  assert(parsed !== "help");
  const undo = fixFirstSeed();
  try {
    return { args, ...readProgramSearch(singleRequest(parsed, args), lack) };
  } finally {
    undo();
  }
}

/** Runs the command. It is interrupted before the run with the number `interruptAt`. */
export async function sim(
  line: string,
  program: FakeProgram,
  interruptAt = Infinity,
) {
  const { args, plan, space, isRealTime } = read(line);
  const controller = new AbortController();
  const { signal } = controller;
  let runs = 0;
  /** The runs that did not pass, in order. */
  const failed: TestResult[] = [];
  const open = () => {
    if (++runs === interruptAt) controller.abort();
    return fakeMachine(program);
  };
  const real = new RealTimeEngine(space, new Runs(ROOMY, open, signal));
  const engine = isRealTime
    ? real
    : new ProgramEngine(space, async (run, demands) => {
      if (++runs === interruptAt) controller.abort();
      signal.throwIfAborted();
      const played = await playRun(run, demands, fakeMachine(program));
      if (played.result.outcome !== "valid") failed.push(played.result);
      return played;
    });
  const directory = Deno.makeTempDirSync();
  try {
    const argsWith = (flags: FoundRun["flags"]) =>
      changeFlags(SIM.flags, args, { seeds: undefined, ...flags });
    const searched = await new Search(plan, {
      engine,
      width: 2,
      signal,
      commandWith: (flags) => shellCommand("sim", argsWith(flags)),
      searchWith: (flags) =>
        shellCommand("sim", changeFlags(SIM.flags, args, flags)),
      progress() {},
      announce() {},
    }).run();
    const isVerbose = args.includes("--verbose");
    const invocation = {
      gyre: "gyre",
      program: undefined,
      startedMs: 0,
      isVerbose,
    };
    const again = "flags" in searched ? argsWith(searched.flags) : [];
    const command = {
      challenge: plan.challenge,
      simWords: "sim",
      args: again,
      shortArgs: again,
      directory,
      invocation,
    };
    const context = {
      signal,
      isRow: false,
      note() {},
      progress() {},
      started() {},
    };
    const result = "played" in searched
      ? await conclude(toShownRun(searched, command), context)
      : searched;
    if (result.kind === "run" && result.stored) {
      result.stored.directory = relative(directory, result.stored.directory);
    }
    const code = EXIT_CODES[result.ending.grade];
    const lines = plan.json
      ? [stringifyExact(resultJson(result))]
      : [...resultText(result), ...detailsLines(result)];
    const files = STORED.map((name) => `${latestRun(directory)}/${name}`)
      .filter(existsSync).map((path) => Deno.readTextFileSync(path));
    // Commands for Windows have more quotes, which no shell removes here.
    const text = lines.join("\n").replaceAll(quoted(Deno.execPath()), "BIN")
      .replace(/^Details: .*/m, (command) => command.replaceAll('"', ""));
    return { code, text, files, failed };
  } finally {
    Deno.removeSync(directory, { recursive: true });
  }
}
