/**
 * The flags of `gyre sim`. It has two engines: one runs the user's program (`--bin`),
 * and the other runs nodes of Gyre's library inside the simulator.
 */
import { LOG_LEVELS } from "../../core/node/options.ts";
import { FAULT_KINDS } from "../../testing/sim/mod.ts";
import { SCENARIOS } from "../../testing/sim/scenarios/scenarios.ts";
import { SCRIPT_FAULTS } from "../../tools/runner/script.ts";
import {
  type Arguments,
  type CommandLine,
  type Flag,
  type Flags,
  flagsWithTrait,
  numberIn,
  oneOf,
  type Parser,
  UsageError,
} from "../../util/command_line.ts";
import type { Request } from "../challenges/command.ts";
import { COMMANDS } from "../commands.ts";
import { flagList, TEST, type TestTrait } from "../test_options/flags.ts";

/** The limits of a search, unless the user sets one. */
export const DEFAULT_SEEDS = 500;
export const DEFAULT_SECONDS = 30;

const parseMs = numberIn({ min: 0, whole: false });
/** Accepts a number of nodes for the simulator. */
export const parseNodeCount: Parser<number> = numberIn({ min: 1, max: 100 });

/** Accepts a comma-separated list, or "none" for the empty one. */
export function listOrNone<T>(parse: Parser<T | T[]>): Parser<T[]> {
  return (text, label) => {
    if (text === "none") return [];
    const withoutTrailingComma = text.replace(/,$/, "");
    return withoutTrailingComma.split(",").flatMap((item) =>
      parse(item, label)
    );
  };
}

/** Accepts a number, or a range such as 4-7. */
function parseRange(text: string, label: string): number[] {
  const [, from, to = from] = /^(\d{1,6})(?:-(\d{1,6}))?$/.exec(text) ?? [];
  if (from === undefined || Number(to) < Number(from)) {
    throw new UsageError(`${label} must be like 1,4-7 or none, not '${text}'`);
  }
  const length = Number(to) - Number(from) + 1;
  return Array.from({ length }, (_, i) => Number(from) + i);
}

/** Accepts a list of numbers and ranges, or "none". */
export const parseNumbers: Parser<number[]> = listOrNone<number>(parseRange);

/** Tags that say when `gyre sim` accepts a flag. */
export type Trait =
  | TestTrait
  | "not-with-bin"
  | "not-with-challenge"
  | "needs-one-seed"
  | "needs-diagram"
  | "not-repeated"; // the command for a single run leaves it out

/** The traits of a flag that shows one run of the simulator. */
const SHOWS_RUN = ["not-with-bin", "needs-one-seed", "not-repeated"] as const;
/** The traits of a flag that adjusts the diagram. */
const IN_DIAGRAM = ["not-with-bin", "needs-diagram", "not-repeated"] as const;

/** The scenarios that run a workload against another of Gyre's nodes. */
export const NODE_VARIANTS: readonly string[] = Object.keys(SCENARIOS)
  .filter((name) => /-(raft|proxy)$/.test(name));

/** The values of `--faults` without `--bin`. A user's node gets the last two only if they are named. */
export const SIMULATOR_FAULTS = [
  ...FAULT_KINDS,
  "wipe",
  "max-pending",
] as const;
const COMMON_FAULTS: readonly string[] = SCRIPT_FAULTS;
const FAULT_LISTS = {
  common: COMMON_FAULTS.join(", "),
  simulator: SIMULATOR_FAULTS.filter((kind) => !COMMON_FAULTS.includes(kind))
    .join(", "),
};

/**
 * The flags that `gyre sim` adds to those of `gyre test`, or redefines. A flag
 * whose meaning depends on the engine is parsed later, so it has no parser
 * here.
 */
const OWN_FLAGS = {
  bin: TEST.flags.bin,
  env: TEST.flags.env,
  node: {
    value: "FILE",
    help:
      'a node of Gyre\'s library: FILE exports a function "setUp", and may export "workload". In a folder without a program, Gyre tests its own nodes unless you name a challenge, --bin or --node',
    // Lets the user override the --node that a project's sim task passes.
    repeat: "last",
  },
  workload: {
    short: "w",
    value: TEST.flags.workload.value,
    help:
      `${TEST.flags.workload.help}. Without --bin, these names select Gyre's nodes that use Raft, or that keep their data in the lin-kv service: ${
        NODE_VARIANTS.join(", ")
      }`,
    traits: ["in-link"],
  },
  nodes: {
    value: "N",
    help: "number of nodes. With --bin also a list of ids",
    traits: ["in-link"],
  },
  ops: {
    value: "N",
    help: "number of requests in a run (default: chosen by the seed)",
    parse: numberIn({ min: 0, max: 1_000_000 }),
    traits: ["in-link"],
  },
  faults: {
    value: "A,B,…",
    help:
      `all, none, or some of ${FAULT_LISTS.common}; without --bin also ${FAULT_LISTS.simulator}. They are added to those of a challenge or of --nemesis`,
    traits: ["in-link"],
  },
  seed: {
    value: "N",
    help:
      "the first seed (default: 1 for a challenge or a program, otherwise random)",
    parse: numberIn({ min: 0, max: 2 ** 52 }),
    traits: ["in-link"],
  },
  seeds: {
    value: "N",
    help:
      `number of seeds (default: as many as fit into ${DEFAULT_SECONDS} s, up to ${DEFAULT_SEEDS}; 1 with --seed; 100 without a challenge or a program)`,
    parse: numberIn({ min: 1, max: 1e9 }),
    traits: ["in-link", "not-repeated"],
  },
  minutes: {
    value: "N",
    help: "run seeds for N minutes, instead of --seeds",
    parse: numberIn({ min: 0.01, max: 10_000, whole: false }),
    traits: ["in-link", "not-repeated"],
  },
  "shrink-seconds": {
    value: "N",
    help:
      "how long to look for a smaller failing run; 0 to skip it (default: 45 with --bin, else 30)",
    parse: numberIn({ min: 0, max: 1e6, whole: false }),
  },
  "stall-seconds": {
    value: "N",
    help:
      "stop a seed that makes no progress for N seconds, as in an endless loop",
    default: 30,
    parse: numberIn({ min: 0.1, max: 1e6, whole: false }),
  },
  "real-time": {
    help: "with --bin, use real time instead of virtual time",
    traits: ["needs-bin"],
  },
  date: { ...TEST.flags.date, help: `with --bin, ${TEST.flags.date.help}` },
  verbose: { ...TEST.flags.verbose, traits: ["not-repeated"] },
  json: {
    help: "print the result as one line of JSON",
    traits: ["not-repeated"],
  },
  "only-ops": {
    value: "I,…",
    help: "only the requests with these numbers, like 1,4-7, or none",
    parse: parseNumbers,
    traits: ["in-link", "needs-one-seed"],
  },
  "only-faults": {
    value: "I,…",
    help: "only the faults with these numbers",
    parse: parseNumbers,
    traits: ["in-link", "needs-one-seed"],
  },
  "only-nodes": {
    value: "I,…",
    help:
      "with --bin, run only the nodes with these numbers, like 0,2. With --diagram, run all nodes, but draw only these nodes and clients, like n0,c1",
    traits: ["needs-diagram"],
  },
  wait: {
    value: "MS",
    help:
      "with --bin, how long to wait for an election before the first request",
    parse: parseMs,
    traits: ["needs-bin"],
  },
  "max-gap": {
    value: "MS",
    help:
      "with --bin, shorten each pause before a request or a fault to at most MS ms",
    parse: parseMs,
    traits: ["needs-bin"],
  },
  "max-fault": {
    value: "MS",
    help:
      "with --bin, shorten each pause before the end of a fault to at most MS ms",
    parse: parseMs,
    traits: ["needs-bin"],
  },
  timing: {
    value: "N",
    help:
      "with --bin, a separate seed for latencies, thread switches and random numbers",
    parse: numberIn({ min: 0 }),
    traits: ["needs-bin"],
  },
  "must-succeed": {
    value: "TYPE",
    help: "fail if no request of this type succeeds",
    traits: ["needs-challenge"],
  },
  replay: {
    value: "LINK",
    help:
      "repeat the run in a link that the playground created, or that Gyre printed for a failed seed. Give the whole URL, or the part from # on",
    traits: ["not-with-bin", "not-with-challenge"],
  },
  bytes: {
    value: "yes|no",
    help:
      "yes: send messages as bytes through simulated pipes, which also tests the library's code for stdin and stdout. no: hand them to the nodes directly (default: chosen by the seed)",
    parse: (text, label) => oneOf(["yes", "no"])(text, label) === "yes",
    traits: ["not-with-bin", "in-link"],
  },
  needs: {
    value: "N",
    help:
      "number of healthy nodes that must make progress after the faults (default: a majority)",
    parse: parseNodeCount,
    traits: ["not-with-bin", "not-with-challenge", "in-link"],
  },
  twice: {
    help: "run each seed twice: both runs must be identical",
    traits: ["not-with-bin"],
  },
  sometimes: {
    help:
      "count how often the runs reach rare situations, such as a reply that arrives after its timeout. Fail if some situation never occurs, because the runs then haven't tested it",
    traits: ["not-with-bin", "not-repeated"],
  },
  "log-level": {
    value: "LEVEL",
    help: `print the nodes' log: ${LOG_LEVELS.join(", ")}`,
    parse: oneOf(LOG_LEVELS),
    traits: SHOWS_RUN,
  },
  trace: {
    value: "FILE",
    help: "write everything that happens, as JSON lines",
    traits: SHOWS_RUN,
  },
  diagram: {
    value: "FILE",
    help: "draw what happens, as SVG",
    traits: SHOWS_RUN,
  },
  from: {
    value: "MS",
    help: "start the diagram at this time",
    parse: parseMs,
    traits: IN_DIAGRAM,
  },
  to: {
    value: "MS",
    help: "end the diagram at this time",
    parse: parseMs,
    traits: IN_DIAGRAM,
  },
} as const satisfies Flags<Trait>;

/**
 * The flags inherited from `gyre test`. Their help is removed, because
 * `gyre test --help` describes them.
 */
const TEST_FLAGS = Object.fromEntries(
  Object.entries<Flag>(TEST.flags).filter(([name]) => !(name in OWN_FLAGS))
    .map(([name, { help: _, ...flag }]) => [name, flag]),
) as Omit<typeof TEST.flags, keyof typeof OWN_FLAGS>;

const FLAGS = { ...TEST_FLAGS, ...OWN_FLAGS } as const;

/** The inherited flags that the help names. */
const USABLE_TEST_FLAGS = flagList(
  Object.keys(TEST_FLAGS)
    .filter((name) => !flagsWithTrait(FLAGS, "only-test").includes(name)),
);

/** The parsed command line of `gyre sim`. */
export type Parsed = Arguments<typeof FLAGS>;
export type SimRequest = Request<typeof FLAGS>;

/** The syntax and help of `gyre sim`. */
export const SIM: CommandLine<typeof FLAGS> = {
  name: "gyre sim",
  does: COMMANDS.sim,
  about:
    "Tries many short, different runs, in virtual time where that works. Shrinks the first one that fails, shows it, and stores it in store/latest.",
  usage: [
    "CHALLENGE… [--bin PROGRAM] [options] [-- ARGUMENTS]",
    "all [--bin FOLDER] [options]",
    "CHALLENGE… --node FILE [options]",
    "[options]",
  ],
  flags: FLAGS,
  examples: {
    "search for a failure in challenge 3c": "3c --bin node.py",
    "search longer, with more faults": "3c --faults all --minutes 5",
    "repeat one run": "3c --seed 7",
  },
  groups: {
    "What to run": [
      "bin",
      "env",
      "node",
      "workload",
      "nodes",
      "ops",
      "faults",
      "real-time",
      "date",
    ],
    "How long to search": [
      "seed",
      "seeds",
      "minutes",
      "shrink-seconds",
      "stall-seconds",
    ],
    "Output": ["verbose", "json"],
    "To repeat a smaller run, with --seed": [
      "only-ops",
      "only-faults",
      "only-nodes",
      "wait",
      "max-gap",
      "max-fault",
      "timing",
      "must-succeed",
    ],
    "Only for --node and Gyre's own nodes": [
      "replay",
      "bytes",
      "needs",
      "twice",
      "sometimes",
      "log-level",
      "trace",
      "diagram",
      "from",
      "to",
    ],
  },
  common: ["bin", "seed", "seeds", "minutes", "verbose"],
  notes: [
    `gyre test --help describes the challenges, and these further options: ${USABLE_TEST_FLAGS}.`,
    "The seed chooses --concurrency, unless you do. Only with --bin, you can also set --key-count, and --time-limit as an upper limit; --rate has no effect.",
    "For your own Raft or Paxos in lin-kv and txn-list-append, even seeds force elections with partitions and late messages, unless you give --faults none. The cluster must then serve again. --faults crash also restarts nodes just after they have voted or confirmed an entry.",
    "Without --bin and without a challenge, the seed also chooses the nodes, the latencies and faults of all kinds, and --faults replaces its choice. Then 100 seeds run, from a random one, and a failure doesn't stop them.",
    "Exit code: 0 all seeds passed, 1 one failed, 2 wrong arguments, 3 no verdict, 130 interrupted.",
  ],
  positionals: true,
  allowsRepeats: true,
};
