/** The command line of `gyre sim --bin`: that of `gyre test`, and flags for seeds and cuts. */
import { WORKLOADS } from "../../../maelstrom/workloads.ts";
import type { Cut } from "../../../search/programs/cut_run.ts";
import {
  drawRun,
  type RunSpace,
  type ScriptedRun,
} from "../../../search/programs/draw_run.ts";
import type { Demands } from "../../../search/judge.ts";
import { SCRIPT_FAULTS } from "../../../runner/script.ts";
import {
  type Arguments,
  type CommandLine,
  type Flag,
  type Flags,
  numberIn,
  oneOf,
  UsageError,
} from "../../../util/command_line.ts";
import { quoted } from "../../../util/shell.ts";
import { TEST, testCommandOf } from "../../test_options.ts";
import { listOrNone, NUMBERS, SIM } from "../options.ts";

const DEFAULT_SEEDS = 100;
const TIME = numberIn({ min: 0, whole: false });

/** The flags of `gyre test` that this command refuses, and those that it ignores. */
const REFUSED = /^(node|log-.*|test-count|json)$/;
const IGNORED = ["rate", "virtual-time"];

const FLAGS = {
  ...withoutHelp(TEST.flags),
  workload: {
    section: "What to run",
    short: "w",
    value: "NAME",
    help: TEST.flags.workload.help,
    parse: TEST.flags.workload.parse,
  },
  bin: TEST.flags.bin,
  faults: {
    value: "A,B,…",
    help: `more faults than the challenge has, or all: ${
      SCRIPT_FAULTS.join(", ")
    }`,
    parse: (text, name) =>
      text === "all"
        ? SCRIPT_FAULTS
        : listOrNone(oneOf(SCRIPT_FAULTS))(text, name),
  },
  ops: {
    value: "N",
    help: "number of requests in a run (default: 10 to 120)",
    parse: numberIn({ min: 1, max: 100_000 }),
  },
  seed: {
    ...SIM.flags.seed,
    section: "How long to search",
    help: "the first seed (default: 1)",
  },
  seeds: SIM.flags.seeds,
  minutes: SIM.flags.minutes,
  "shrink-seconds": {
    ...SIM.flags["shrink-seconds"],
    help: "how long to look for a smaller failing run; 0 to skip it",
    default: 45,
  },
  "stall-seconds": SIM.flags["stall-seconds"],
  "only-nodes": {
    section: "To repeat a smaller run, with --seed",
    value: "I,…",
    help: "only the nodes with these numbers, from 0",
    parse: NUMBERS,
  },
  "only-ops": SIM.flags["only-ops"],
  "only-faults": {
    value: "I,…",
    help: SIM.flags["only-faults"].help,
    parse: NUMBERS,
  },
  "max-gap": {
    value: "MS",
    help: "the longest wait for the next request or fault",
    parse: TIME,
  },
  "max-fault": {
    value: "MS",
    help: "the longest wait for the end of a fault",
    parse: TIME,
  },
  timing: {
    value: "N",
    help: "other latencies, thread switches and random numbers",
    parse: numberIn({ min: 0 }),
  },
  "must-succeed": {
    value: "TYPE",
    help: "fail if no request of this type succeeds",
  },
} as const satisfies Flags;

/** The flag of each field of a cut. */
const CUT_FLAGS = {
  nodes: "only-nodes",
  requests: "only-ops",
  faults: "only-faults",
  maxGapMs: "max-gap",
  maxFaultMs: "max-fault",
  timing: "timing",
} as const satisfies Record<keyof Cut, keyof typeof FLAGS>;

/** The flags that select runs. The command that repeats one run replaces them. */
const SELECTING: readonly string[] = [
  ...["seed", "seeds", "minutes", "date", "must-succeed"],
  ...Object.values(CUT_FLAGS),
];

function withoutHelp<T extends Flags>(flags: T): T {
  const entries = Object.entries<Flag>(flags)
    .filter(([name]) => name !== "seed")
    .map(([name, { help: _, ...flag }]) => [name, flag]);
  return Object.fromEntries(entries);
}

/** The syntax and help of `gyre sim --bin`. */
export const SIM_BIN: CommandLine<typeof FLAGS> = {
  name: "gyre sim",
  does: "finds bugs in a program in any language",
  about:
    "Tries many short, different runs in virtual time. Shrinks the first one that fails, explains it, and stores it in store/latest.",
  usage: TEST.usage!,
  flags: FLAGS,
  notes: [
    "The challenges and the other options are those of gyre test. The seed chooses --concurrency and --key-count, unless you do. --time-limit is an upper limit, and --rate has no effect.",
    "Exit code: 0 all seeds passed, 1 one failed, 2 wrong arguments, 3 no verdict, for example because the program can't be simulated, 130 interrupted.",
  ],
  positionals: true,
  repeats: true,
};

/** The search that a command line asks for. */
export interface Search {
  space: RunSpace;
  demands: Demands;
  firstSeed: number;
  /** The number of seeds; `Infinity` with a time limit. */
  seeds: number;
  /** The time after which no further seed starts; `Infinity` without a limit. */
  maxMs: number;
  /** The part of the only seed's run that is played. Such a run is not shrunk. */
  cut: Cut | undefined;
  shrinkMs: number;
  stallSeconds: number;
  /** Flags that were given and have no effect. */
  ignored: readonly string[];
}

type Parsed = Arguments<typeof FLAGS>;

/**
 * Checks the flags that depend on each other or on files.
 *
 * @throws {UsageError} An argument is wrong.
 */
export function searchOf(parsed: Parsed, args: readonly string[]): Search {
  const { values, given } = parsed;
  const { seed, minutes } = values;
  const { seeds = seed === undefined ? DEFAULT_SEEDS : 1 } = values;
  checkCombination(parsed, seed !== undefined && seeds === 1 && !minutes);
  const ofTest = given.filter((name) => name in TEST.flags);
  const command = testCommandOf(
    {
      ...parsed,
      values: {
        ...values,
        workload: values.workload ?? TEST.flags.workload.default,
      },
      given: ofTest as (keyof typeof TEST.flags)[],
    },
    args,
  );
  if (command.hasDefaultWorkload) {
    throw new UsageError(
      "name a challenge or a workload: gyre sim 3b --bin …, or gyre sim -w broadcast --bin …",
    );
  }
  const space = spaceOf(parsed, command.options);
  return {
    space,
    demands: { strict: values.strict, mustSucceed: values["must-succeed"] },
    firstSeed: seed ?? 1,
    seeds: minutes === undefined ? seeds : Infinity,
    maxMs: (minutes ?? Infinity) * 60_000,
    cut: cutOf(parsed, space),
    shrinkMs: values["shrink-seconds"] * 1000,
    stallSeconds: values["stall-seconds"],
    ignored: [
      ...command.ignored,
      ...given.filter((name) => IGNORED.includes(name)),
    ],
  };
}

function checkCombination({ given }: Parsed, isSingle: boolean): void {
  if (given.includes("minutes") && given.includes("seeds")) {
    throw new UsageError("use --minutes or --seeds, not both");
  }
  if (given.includes("node")) {
    throw new UsageError("use --bin or --node, not both");
  }
  for (const name of given) {
    if (REFUSED.test(name)) {
      throw new UsageError(`--${name} is only for gyre test`);
    }
    if (!isSingle && Object.values<string>(CUT_FLAGS).includes(name)) {
      throw new UsageError(`--${name} needs one seed: add --seed N`);
    }
  }
}

function spaceOf({ values, given }: Parsed, test: RunSpace["test"]): RunSpace {
  const { faults: added = [] } = values;
  const { refused = [] } = WORKLOADS[test.workload]!;
  if (added.length > 0 && refused.includes("nemesis")) {
    throw new UsageError(
      `-w ${test.workload} can't be checked with --faults: leave it out`,
    );
  }
  const own = test.nemesis.map((kind) => kind === "kill" ? "crash" : kind);
  return {
    test,
    faults: SCRIPT_FAULTS.filter((kind) => [...own, ...added].includes(kind)),
    fixed: {
      requests: values.ops,
      concurrency: given.includes("concurrency") ? test.concurrency : undefined,
      keyCount: given.includes("key-count") ? test.keyCount : undefined,
    },
  };
}

function cutOf({ values }: Parsed, space: RunSpace): Cut | undefined {
  const entries = Object.entries(CUT_FLAGS)
    .map(([field, flag]) => [field, values[flag]])
    .filter(([, value]) => value !== undefined);
  if (entries.length === 0) return undefined;
  const cut: Cut = Object.fromEntries(entries);
  if (cut.nodes?.length === 0) {
    throw new UsageError("--only-nodes must leave at least one node");
  }
  const { nodeIds, script } = drawRun(space, values.seed!);
  const lists = { nodes: nodeIds, ...script };
  for (const part of ["nodes", "requests", "faults"] as const) {
    const { length } = lists[part];
    const wrong = cut[part]?.find((number) => number >= length);
    if (wrong === undefined) continue;
    throw new UsageError(
      `--${
        CUT_FLAGS[part]
      } has the number ${wrong}, but the run has ${length} ${part}, counted from 0`,
    );
  }
  return cut;
}

/** Returns the arguments that play one run of a search again, for a shell. */
export function repeatArguments(
  args: readonly string[],
  { seed, date }: ScriptedRun,
  cut: Cut,
  { mustSucceed }: Demands,
): string {
  const end = args.includes("--") ? args.indexOf("--") : args.length;
  const isSelecting = (arg = "") =>
    SELECTING.some((name) => arg === `--${name}`);
  const kept = args.slice(0, end).filter((arg, i) =>
    !isSelecting(arg.split("=", 1)[0]) && !isSelecting(args[i - 1])
  );
  const ofCut = Object.entries(CUT_FLAGS).flatMap(([field, flag]) => {
    const value = cut[field as keyof Cut];
    return value === undefined ? [] : [`--${flag}`, String(value) || "none"];
  });
  return [
    ...kept,
    ...["--seed", String(seed), "--date", date!, ...ofCut],
    ...mustSucceed === undefined ? [] : ["--must-succeed", mustSucceed],
    ...args.slice(end),
  ].map(quoted).join(" ");
}
