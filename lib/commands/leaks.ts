/** `gyre leaks`: finds leaked callbacks in any program. */
import { join } from "node:path";
import type { LeakOptions } from "../leaks/sample.ts";
import { findLeaks } from "../leaks/leak_run.ts";
import { saveLeaks } from "../leaks/report.ts";
import type { LeakResult, NoVerdict } from "../leaks/verdict.ts";
import { progressText, verdictLines } from "../leaks/words.ts";
import { CHALLENGES } from "../maelstrom/challenges.ts";
import { createWorkload, WORKLOAD_NAMES } from "../maelstrom/workloads.ts";
import { MachineError } from "../process/machine.ts";
import { lackOfNative } from "../process/native/open.ts";
import { isWebAssembly } from "../process/program_file.ts";
import { createStore, LEAK_GRADES, StoreError } from "../report/store.ts";
import { coloured } from "../report/terminal.ts";
import { StatusLine } from "../search/status_line.ts";
import {
  type Arguments,
  type CommandLine,
  type Flags,
  givenValues,
  numberIn,
  UsageError,
} from "../util/command_line.ts";
import { deferred } from "../util/deferred.ts";
import { quoted } from "../util/shell.ts";
import { COMMANDS } from "./commands.ts";
import { eachChallenge, type Output } from "./each_challenge.ts";
import { onInterrupt } from "./interrupt.ts";
import { build } from "./build.ts";
import {
  randomSeed,
  TEST,
  testCommandOf,
  withLateChallenge,
} from "./test_options.ts";

const EXIT_CODES = { "no-leak": 0, leak: 1, unknown: 3, interrupted: 130 };

/** The interval of progress lines in real time, if stderr is no terminal. */
const LOG_MS = 20_000;
const MAX_SECONDS = { virtual: 60, real: 240 };

/** The workloads with requests that give a node nothing to remember. */
const CHECKABLE = WORKLOAD_NAMES.filter((workload) => {
  const line = { flags: { workload }, positionals: [], rest: [] };
  const { options } = testCommandOf(line, [], { bin: "", args: [] });
  return createWorkload(workload, { ...options, seed: 0 }).leakLoad;
});

const { workload: { default: _, ...workload }, bin, topology, date } =
  TEST.flags;
const FLAGS = {
  workload: { ...workload, help: CHECKABLE.join(", ") },
  bin,
  "node-count": {
    ...TEST.flags["node-count"],
    help:
      "number of nodes (default: 3, unless the program needs those of its challenge)",
  },
  topology,
  "max-seconds": {
    value: "S",
    help:
      `the longest real time; then there is no verdict (default: ${MAX_SECONDS.virtual}, or ${MAX_SECONDS.real} in real time)`,
    parse: numberIn({ min: 0.001, max: 86_400, whole: false }),
  },
  "real-time": {
    help: "run in real time, as where virtual time can't run the program",
  },
  seed: { ...TEST.flags.seed, help: "repeat an earlier run" },
  date,
  json: TEST.flags.json,
} as const satisfies Flags;

const LEAKS: CommandLine<typeof FLAGS> = {
  name: "gyre leaks",
  does: COMMANDS.leaks,
  about:
    "Runs a cluster with lost messages, in good health, and in a long outage, and names the lines whose memory keeps growing. A program that can't take a probe, such as a built binary, is judged by the size of one node.",
  usage: TEST.usage!,
  flags: FLAGS,
  notes: [
    "CHALLENGE is a number such as 3c: gyre test --help lists them.",
    "Exit code: 0 no leak, 1 a leak, 2 wrong arguments, 3 no verdict, 130 interrupted.",
  ],
  positionals: true,
  repeats: true,
};

/** Runs `gyre leaks`, and returns its exit code. */
export function main(args: readonly string[]): Promise<number> {
  const codes = [EXIT_CODES["no-leak"], EXIT_CODES.unknown, EXIT_CODES.leak];
  const ids = [...CHALLENGES].flatMap(([id, { options }]) =>
    CHECKABLE.includes(options.split(" ")[1]!) ? id : []
  );
  return eachChallenge({ line: LEAKS, codes, ids, run: check }, args);
}

async function check(
  parsed: Arguments<typeof FLAGS>,
  args: readonly string[],
  { print }: Output,
): Promise<number> {
  const { options, challenge } = await planOf(parsed, args);
  const { json } = parsed.values;
  try {
    const result = await watch(options, parsed);
    const { directory, shown } = createStore(options.workload);
    const { verdict, samples, byLine } = result;
    const { workload, seed, date, nodeIds: [node] } = options;
    const stored = {
      kind: "leaks" as const,
      ...verdict,
      ...byLine,
      workload,
      challenge,
      seed,
      date: date!,
      command: ["gyre", "leaks", ...args].map(quoted).join(" "),
      text: verdictLines(result, node!, shown),
      last: samples.at(-1) &&
        { ...samples.at(-1), live: undefined, control: undefined },
    };
    const [headline, ...details] = stored.text;
    const first = coloured(headline!, LEAK_GRADES[verdict.verdict]);
    print(
      json ? JSON.stringify(stored) : [first, ...details].join("\n"),
    );
    saveLeaks(directory, stored, result, node!);
    const report = join(shown, "index.html");
    (json ? console.error : print)(
      `Details: ${report}    Repeat: add --seed ${seed}${
        options.pace ? ` --date ${date}` : ""
      }`,
    );
    const isInterrupted = "reason" in verdict &&
      verdict.reason === "interrupted";
    return EXIT_CODES[isInterrupted ? "interrupted" : verdict.verdict];
  } catch (error) {
    const isKnown = error instanceof StoreError ||
      error instanceof MachineError;
    console.error("gyre leaks:", isKnown ? error.message : error);
    return EXIT_CODES.unknown;
  }
}

/** Reads the flags as `gyre test --virtual-time` does, and builds a source. */
async function planOf(
  parsed: Arguments<typeof FLAGS>,
  args: readonly string[],
) {
  const flags = { ...givenValues(parsed), "virtual-time": true };
  const { source, challenge, hasDefaultWorkload, options, warnings } =
    testCommandOf({ ...parsed, flags }, withLateChallenge(parsed, args));
  for (const line of warnings) console.error(`gyre leaks: ${line}`);
  if (hasDefaultWorkload) {
    throw new UsageError(
      "name a challenge or a workload: gyre leaks 3c --bin …, or gyre leaks -w broadcast --bin …",
    );
  }
  const seed = options.seed ?? randomSeed();
  const { leakLoad, ...load } = createWorkload(options.workload, {
    ...options,
    seed,
  });
  if (leakLoad === undefined) {
    throw new UsageError(
      `every request of ${options.workload} may give a node something to remember, so growth would prove no leak: choose another workload`,
    );
  }
  const isAsked = parsed.values["real-time"];
  const bin = source
    ? await build(source, isAsked ? "real-time" : "virtual-time", true)
    : options.bin;
  const lack = isAsked || isWebAssembly(bin) ? undefined : await lackOfNative();
  if (lack) {
    console.error(`gyre leaks: running in real time, as ${lack.reason}.`);
  }
  return {
    challenge,
    options: {
      ...options,
      bin,
      source,
      seed,
      pace: isAsked || lack ? undefined : options.pace,
      load: { ...load, leakLoad },
    },
  };
}

/** Runs the node and shows its progress, until there is a verdict, a signal, or no more time. */
async function watch(
  options: LeakOptions,
  { values, given }: Arguments<typeof FLAGS>,
): Promise<LeakResult> {
  const seconds = values["max-seconds"] ??
    MAX_SECONDS[options.pace ? "virtual" : "real"];
  const status = new StatusLine(options.pace ? undefined : LOG_MS);
  const abandoned = deferred<NoVerdict>();
  const abandon = (reason: "out-of-time" | "interrupted") => () =>
    abandoned.resolve({ verdict: "unknown", reason });
  const timer = setTimeout(abandon("out-of-time"), seconds * 1000);
  const stopListening = onInterrupt(abandon("interrupted"));
  status.show("Starting the nodes");
  try {
    return await findLeaks(
      options,
      given.includes("node-count"),
      (sample) => status.show(progressText(sample)),
      abandoned,
    );
  } finally {
    status.end();
    clearTimeout(timer);
    stopListening();
  }
}
