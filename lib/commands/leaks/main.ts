/** `gyre leaks`: finds leaked callbacks in any program. */
import process from "node:process";
import { checkEnding } from "../../tools/diagnosis/analysis/ending.ts";
import { nodeErrorOf } from "../../tools/diagnosis/analysis/node_error.ts";
import type { ChosenChallenge } from "../../tools/diagnosis/analysis/summary.ts";
import { THRESHOLDS } from "../../tools/leaks/by_line/thresholds.ts";
import { findLeaks } from "../../tools/leaks/find_leaks.ts";
import { saveLeaks } from "../../tools/leaks/report.ts";
import type { LeakOptions } from "../../tools/leaks/sample.ts";
import type { LeakResult, NoVerdict } from "../../tools/leaks/verdict.ts";
import { progressText, verdictLines } from "../../tools/leaks/words.ts";
import { CHALLENGES, workloadOf } from "../../testing/maelstrom/challenges.ts";
import {
  createWorkload,
  WORKLOAD_NAMES,
} from "../../testing/maelstrom/workloads.ts";
import { lackOfNative } from "../../tools/process/native/open.ts";
import { openMachine } from "../../tools/process/open_machine.ts";
import { isWebAssembly } from "../../tools/process/program_file.ts";
import {
  type Invocation,
  invocationOf,
} from "../../tools/report/pages/first_screen.ts";
import { createStore, LEAK_GRADES } from "../../tools/report/store/store.ts";
import {
  type CheckResult,
  withStore,
} from "../../tools/report/terminal/command_result.ts";
import type { TestOptions } from "../../tools/runner/options.ts";
import { sourceAt } from "../../tools/languages/source.ts";
import {
  type CommandLine,
  type Flags,
  givenValues,
  numberIn,
  UsageError,
} from "../../util/command_line.ts";
import { deferred } from "../../util/deferred.ts";
import { onAbort } from "../../util/on_abort.ts";
import { quoted } from "../../util/shell.ts";
import { withSeed } from "../shared/challenges/arguments.ts";
import type {
  ChallengeCommand,
  Request,
  RunContext,
  Task,
  TaskResult,
  Workshop,
} from "../shared/challenges/command.ts";
import { COMMANDS, type Self } from "../shared/commands.ts";
import { eachChallenge } from "../shared/challenges/each_challenge.ts";
import { CHALLENGE_USAGE, TEST } from "../shared/test_options/flags.ts";
import {
  NO_WORDS,
  randomSeed,
  testCommandOf,
} from "../shared/test_options/options.ts";
import { typedCommand } from "../shared/typed_command.ts";
import { statementLines } from "../../tools/diagnosis/words/note.ts";

/**
 * The time between progress lines of a real-time run, when stderr is not a
 * terminal.
 */
const LOG_MS = 20_000;
const MAX_SECONDS = { virtual: 120, real: 300 };

/**
 * The workloads that can be checked for leaks. They need a request that adds no
 * data, so that growing memory proves a leak.
 */
const CHECKABLE = WORKLOAD_NAMES.filter((workload) => {
  const program = { bin: "", args: [] };
  const { options } = testCommandOf({ workload }, NO_WORDS, program);
  return createWorkload(workload, { ...options, seed: 0 }).leakLoad;
});

const { workload: { default: _, ...workload }, bin, topology, date } =
  TEST.flags;
const FLAGS = {
  workload: {
    ...workload,
    help: `the workload, instead of a challenge: ${CHECKABLE.join(", ")}`,
  },
  bin,
  env: TEST.flags.env,
  "node-count": {
    ...TEST.flags["node-count"],
    help:
      "number of nodes. By default, Gyre starts at most 3. If they leak, it runs again with as many nodes as the challenge has, to confirm the leak",
  },
  topology,
  "max-seconds": {
    value: "S",
    help:
      `stop after S real seconds, even if there is no verdict yet (default: ${MAX_SECONDS.virtual}, or ${MAX_SECONDS.real} in real time)`,
    parse: numberIn({ min: 0.001, max: 86_400, whole: false }),
  },
  "table-limit": {
    value: "N",
    help:
      "if time allows, run until a growing collection has N entries, in case its size is capped",
    default: THRESHOLDS.tableLimit,
    parse: numberIn({ min: 1 }),
  },
  "real-time": {
    help: "use real time instead of virtual time",
  },
  strict: {
    help:
      "also fail if memory leaks only when a service answers late, twice or never",
  },
  seed: { ...TEST.flags.seed, help: "repeat an earlier run" },
  date,
  json: TEST.flags.json,
  jobs: TEST.flags.jobs,
  verbose: TEST.flags.verbose,
} as const satisfies Flags;

const LEAKS: CommandLine<typeof FLAGS> = {
  name: "gyre leaks",
  does: COMMANDS.leaks,
  about:
    "Runs a cluster with lost messages, in good health, in a long outage, with late and repeated replies, and with services that don't answer, and names the source lines whose memory keeps growing. If Gyre can't instrument the program, as with a built binary, it measures the total memory of one node.",
  usage: CHALLENGE_USAGE,
  flags: FLAGS,
  examples: {
    "check all solutions in this folder": "",
    "check one program with challenge 3c": "3c --bin node.py",
    "check the callback exercise": "-w callbacks --bin node.py",
  },
  groups: {
    "What to check": [
      "bin",
      "workload",
      "env",
      "node-count",
      "topology",
      "strict",
    ],
    "How to run": [
      "max-seconds",
      "table-limit",
      "real-time",
      "seed",
      "date",
      "jobs",
    ],
    "Output": ["verbose", "json"],
  },
  common: ["bin", "max-seconds", "strict", "seed", "verbose"],
  notes: [
    "CHALLENGE is a number such as 3c: gyre test --help lists them.",
    "Exit code: 0 no leak, or one that only --strict counts, 1 a leak, 2 wrong arguments, 3 no verdict, 130 interrupted.",
  ],
  positionals: true,
  allowsRepeats: true,
};

/** For the reference of options. An entry point can't export inferred types. */
export const HELP: CommandLine = LEAKS;

/** An experiment whose program is built. */
interface Experiment {
  test: TestOptions;
  /** The path of the program's source, as the user has typed it. */
  source: string | undefined;
  /** Whether the user has chosen the number of nodes. */
  hasFixedSize: boolean;
  maxMs: number;
  tableLimit: number;
  strict: boolean;
  challenge: ChosenChallenge | undefined;
  args: readonly string[];
  invocation: Invocation;
}

export const LEAKS_COMMAND: ChallengeCommand<Flags, Experiment> = {
  line: LEAKS,
  ids: [...CHALLENGES.keys()]
    .filter((id) => CHECKABLE.includes(workloadOf(id)!)),
  prepare,
  run,
};

/** Runs `gyre leaks`, and returns its exit code. */
export function main(args: readonly string[], self: Self): Promise<number> {
  const gyre = typedCommand(self.typed, process);
  return eachChallenge({ ...LEAKS_COMMAND, gyre, findsExercise: true }, args);
}

/** Reads the flags as `gyre test --virtual-time` does, and builds a source. */
async function prepare(
  request: Request<typeof FLAGS>,
  { warn, build, gyre }: Workshop,
): Promise<Task<Experiment>> {
  const { parsed, args } = request;
  const invocation = invocationOf(gyre, parsed.values.bin, parsed.values);
  const flags = { ...givenValues(parsed), "virtual-time": true };
  const { source, challenge, hasDefaultWorkload, options, warnings } =
    testCommandOf(flags, request);
  for (const line of warnings) warn(line);
  if (hasDefaultWorkload) {
    throw new UsageError(
      "name a challenge or a workload: gyre leaks 3c --bin …, or gyre leaks -w broadcast --bin …",
    );
  }
  if (!CHECKABLE.includes(options.workload)) {
    throw new UsageError(
      `every request of ${options.workload} may give a node something to remember, so growth would prove no leak: choose another workload`,
    );
  }
  const isAsked = parsed.values["real-time"];
  const bin = source
    ? await build(source, isAsked ? "real-time" : "virtual-time", true)
    : options.bin;
  const lack = isAsked || isWebAssembly(bin) ? undefined : await lackOfNative();
  if (lack) warn(`running in real time, as ${lack.reason}.`);
  const pace = isAsked || lack ? undefined : options.pace;
  const seconds = parsed.values["max-seconds"] ??
    MAX_SECONDS[pace ? "virtual" : "real"];
  return {
    options: {
      test: { ...options, bin, pace, seed: options.seed ?? randomSeed() },
      source: source?.typed,
      hasFixedSize: parsed.given.includes("node-count"),
      maxMs: seconds * 1000,
      tableLimit: parsed.values["table-limit"],
      strict: parsed.values.strict,
      challenge,
      args,
      invocation,
    },
    test: { ...options, bin },
    needs: pace ? "core" : "machine",
    errorGrade: "unknown",
    logMs: pace ? undefined : LOG_MS,
  };
}

async function run(
  experiment: Experiment,
  context: RunContext,
): Promise<TaskResult<Experiment>> {
  const { test, challenge, args, strict, invocation } = experiment;
  const { workload, seed, date, pace } = test;
  const load = createWorkload(workload, test) as LeakOptions["load"];
  const result = await watch(experiment, load, context);
  const store = createStore(workload);
  const shown = context.isRow ? store.directory : store.shown();
  const { verdict, samples, byLine, errors } = result;
  const isExcused = "needsSilentService" in verdict && !strict;
  const grade = isExcused ? "valid" : LEAK_GRADES[verdict.verdict];
  const own = isExcused ? [{ kind: "service-leak" } as const] : [];
  const ending = checkEnding(grade, test, own);
  const lines = verdictLines(result, { ...test, load }, shown);
  const stored = {
    kind: "leaks" as const,
    program: invocation.program,
    ...verdict,
    ...byLine,
    passed: grade === "valid",
    reservations: ending.reservations,
    workload,
    challenge,
    seed,
    date: date!,
    command: ["gyre", "leaks", ...args].map(quoted).join(" "),
    text: statementLines(lines),
    last: samples.at(-1) &&
      { ...samples.at(-1), live: undefined, control: undefined },
  };
  const reason = "reason" in verdict && verdict.reason;
  // A leak that was found before the interruption is still reported.
  const isInterrupted = context.signal.aborted && verdict.verdict !== "leak";
  const outcome = await withStore<CheckResult>({
    kind: "check",
    ending: isInterrupted ? checkEnding("interrupted", test) : ending,
    stored: undefined,
    nodeError: grade === "valid" ? undefined : errors && nodeErrorOf(errors),
    summary: stored.text[0]!,
    lines,
    json: stored,
    repeat: `add --seed ${seed}${pace ? ` --date ${date}` : ""}`,
  }, async () => {
    const again = withSeed(args, { seed, date: pace && date });
    const repeat = `${invocation.gyre} leaks ${again}`;
    const options = { ...test, load };
    const run = { stored, result, options, invocation, shown, repeat };
    await saveLeaks(store.directory, run);
    return {
      directory: shown,
      path: store.directory,
      files: undefined,
      nextSteps: undefined,
    };
  });
  return { ...outcome, ...reason === "out-of-time" && { retry: experiment } };
}

/** Runs the node and shows its progress, until there is a verdict, a signal, or no more time. */
async function watch(
  { test, source, hasFixedSize, maxMs, tableLimit }: Experiment,
  load: LeakOptions["load"],
  { signal, progress, core }: RunContext,
): Promise<LeakResult> {
  const startMs = performance.now();
  const options: LeakOptions = {
    ...test,
    core,
    tableLimit,
    spent: () => (performance.now() - startMs) / maxMs,
    openMachine,
    onSample: (sample) => progress(progressText(sample)),
    source: source === undefined ? undefined : sourceAt(source),
    load,
  };
  const abandoned = deferred<NoVerdict>();
  const abandon = (reason: "out-of-time" | "interrupted") => () =>
    abandoned.resolve({ verdict: "unknown", reason });
  const timer = setTimeout(abandon("out-of-time"), maxMs);
  const stopListening = onAbort(signal, abandon("interrupted"));
  progress("Starting the nodes");
  try {
    return await findLeaks(options, hasFixedSize, abandoned);
  } finally {
    clearTimeout(timer);
    stopListening();
  }
}
