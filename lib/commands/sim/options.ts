/** The command line of `gyre sim`. */
import { closeSync, openSync } from "node:fs";
import { LOG_LEVELS, type LogLevel } from "../../node/options.ts";
import {
  type DiagramOptions,
  FAULT_KINDS,
  TOPOLOGY_SHAPES,
} from "../../sim/mod.ts";
import { SCENARIOS } from "../../sim/scenarios/scenarios.ts";
import {
  type Arguments,
  type CommandLine,
  type Flags,
  numberIn,
  oneOf,
  type Parser,
  UsageError,
} from "../../util/command_line.ts";
import { COMMANDS } from "../commands.ts";
import { type Choices, replayed } from "../../search/nodes/plan.ts";

const WORKLOADS = Object.keys(SCENARIOS);
const NODE_COUNT = numberIn({ min: 1, max: 100 });
const TIME = numberIn({ min: 0, whole: false });

/** The faults that a seed may choose, and one that must be named. */
const FAULTS = [...FAULT_KINDS, "wipe"] as const;

/** Accepts a comma-separated list, or "none" for the empty one. */
export function listOrNone<T>(parse: Parser<T | T[]>): Parser<T[]> {
  return (text, name) =>
    text === "none"
      ? []
      : text.replace(/,$/, "").split(",").flatMap((item) => parse(item, name));
}

/** Accepts a number, or a range such as 4-7. */
function range(text: string, name: string): number[] {
  const [, from, to = from] = /^(\d{1,6})(?:-(\d{1,6}))?$/.exec(text) ?? [];
  const length = Number(to) - Number(from) + 1;
  if (length > 0) return Array.from({ length }, (_, i) => Number(from) + i);
  throw new UsageError(`--${name} must be like 1,4-7 or none, not '${text}'`);
}

/** Accepts a list of numbers and ranges, or "none". */
export const NUMBERS: Parser<number[]> = listOrNone<number>(range);

const FLAGS = {
  node: {
    section: "What to run",
    value: "FILE",
    help:
      'your own node: FILE exports a function "setUp". It may also export "workload": a name as below, or a workload of your own',
    repeat: "last", // a project's task has one already
  },
  workload: {
    value: "NAME",
    help: `the clients' requests (default: chosen by the seed): ${
      WORKLOADS.join(", ")
    }`,
    parse: oneOf(WORKLOADS),
  },
  seed: {
    value: "N",
    help: "the first seed (default: a random one, which is printed)",
    parse: numberIn({ min: 0, max: 2 ** 52 }),
  },
  seeds: {
    value: "N",
    help: "number of seeds (default: 1 with --seed, else 100)",
    parse: numberIn({ min: 1, max: 1e9 }),
  },
  minutes: {
    value: "N",
    help: "run seeds for N minutes, instead of --seeds",
    parse: numberIn({ min: 0.01, max: 10_000, whole: false }),
  },
  replay: {
    value: "LINK",
    help:
      "run a link of the playground or of a failed seed: the whole URL, or the part from # on",
  },
  nodes: {
    section: "What the seed chooses, unless you do",
    value: "N",
    help: "number of nodes, 1 to 100 (default: 1 to 7)",
    parse: NODE_COUNT,
  },
  ops: {
    value: "N",
    help: "number of operations (default: 20 to 3000)",
    parse: numberIn({ min: 0, max: 1_000_000 }),
  },
  faults: {
    value: "A,B,…",
    help: `the faults, or none: ${FAULTS.join(", ")}`,
    parse: listOrNone(oneOf(FAULTS)),
  },
  topology: {
    value: "NAME",
    help: `the topology of broadcast: ${TOPOLOGY_SHAPES.join(", ")}`,
    parse: oneOf(TOPOLOGY_SHAPES),
  },
  bytes: {
    value: "yes|no",
    help:
      "whether messages pass through the code that reads stdin and writes stdout",
    parse: (text, name) => oneOf(["yes", "no"])(text, name) === "yes",
  },
  needs: {
    value: "N",
    help:
      "number of healthy nodes that must make progress after the faults (default: a majority)",
    parse: NODE_COUNT,
  },
  "only-faults": {
    section: "To reproduce a failure, with one seed",
    value: "I,…",
    help: "only the faults with these numbers, like 1,4-7, or none",
    parse: NUMBERS,
  },
  "only-ops": {
    value: "I,…",
    help: "only the operations with these numbers",
    parse: NUMBERS,
  },
  "log-level": {
    value: "LEVEL",
    help: `print the nodes' log: ${LOG_LEVELS.join(", ")}`,
    parse: oneOf(LOG_LEVELS),
  },
  trace: {
    value: "FILE",
    help: "write everything that happens, as JSON lines",
  },
  diagram: { value: "FILE", help: "draw what happens, as SVG" },
  from: { value: "MS", help: "start the diagram at this time", parse: TIME },
  to: { value: "MS", help: "end the diagram at this time", parse: TIME },
  "only-nodes": {
    value: "A,…",
    help: "draw only these nodes, clients and services, like n0,c1",
    parse: listOrNone<string>((id) => id),
  },
  twice: {
    section: "How to check",
    help: "run each seed twice: both runs must be identical",
  },
  sometimes: { help: "count rare events, and fail if one never happened" },
  "shrink-seconds": {
    value: "N",
    help: "how long to look for a smaller failing run, per seed; 0 to skip it",
    default: 30,
    parse: numberIn({ min: 0, max: 1e6, whole: false }),
  },
  "stall-seconds": {
    value: "N",
    help:
      "stop a seed that makes no progress for N seconds, as in an endless loop",
    default: 30,
    parse: numberIn({ min: 0.1, max: 1e6, whole: false }),
  },
} as const satisfies Flags;

type Name = keyof typeof FLAGS;
type Parsed = Arguments<typeof FLAGS>;

/** Flags whose values a link defines. */
const IN_LINK: readonly Name[] = [
  ...[
    "workload",
    "seed",
    "seeds",
    "minutes",
    "nodes",
    "ops",
    "faults",
  ] as const,
  ...["topology", "bytes", "needs", "only-faults", "only-ops"] as const,
];
const NEED_ONE_SEED: readonly Name[] = [
  "trace",
  "diagram",
  "only-faults",
  "only-ops",
  "log-level",
];
const NEED_DIAGRAM: readonly Name[] = ["from", "to", "only-nodes"];

/** The syntax and help of `gyre sim`. */
export const SIM: CommandLine<typeof FLAGS> = {
  name: "gyre sim",
  does: COMMANDS.sim,
  flags: FLAGS,
  notes: [
    "For a program in any language, use gyre sim CHALLENGE --bin PROGRAM. Its options: gyre sim --bin --help.",
    "Exit code: 0 if everything passed, 1 if something failed or could not be decided, 2 for a wrong option.",
  ],
  positionals: true, // for better errors
};

/** The simulations that a command line asks for. */
export interface Settings {
  /** The choices for the first seed. */
  choices: Choices;
  seeds: number;
  /** A time limit that replaces `seeds`. */
  minutes: number | undefined;
  /** Whether only one seed runs, with a detailed report. */
  isSingle: boolean;
  logLevel: LogLevel | undefined;
  traceFile: string | undefined;
  diagramFile: string | undefined;
  diagram: DiagramOptions;
  countsRareEvents: boolean;
  shrinkSeconds: number;
  stallSeconds: number;
}

/**
 * Checks the flags that depend on each other or on files.
 *
 * @throws {UsageError} An argument is wrong.
 */
export async function settingsOf(
  parsed: Parsed,
  program: string,
): Promise<Settings> {
  const { values } = parsed;
  const { seed, minutes, replay, seeds = seed === undefined ? 100 : 1 } =
    values;
  const isSingle = replay !== undefined || seeds === 1 && minutes === undefined;
  checkCombination(parsed, isSingle);
  for (const name of ["trace", "diagram"] as const) {
    checkWritable(name, values[name]);
  }
  if (replay !== undefined) await checkReplay(replay, values.node);
  return {
    choices: {
      program,
      seed: seed ?? crypto.getRandomValues(new Uint32Array(1))[0]!,
      workload: values.workload,
      node: replay === undefined ? values.node : undefined,
      nodes: values.nodes,
      needs: values.needs,
      operations: values.ops,
      faults: values.faults,
      topology: values.topology,
      bytes: values.bytes,
      onlyFaults: values["only-faults"],
      onlyOperations: values["only-ops"],
      replay,
      twice: values.twice,
    },
    seeds,
    minutes,
    isSingle,
    logLevel: values["log-level"],
    traceFile: values.trace,
    diagramFile: values.diagram,
    diagram: {
      fromMs: values.from,
      toMs: values.to,
      lanes: values["only-nodes"],
    },
    countsRareEvents: values.sometimes,
    shrinkSeconds: values["shrink-seconds"],
    stallSeconds: values["stall-seconds"],
  };
}

function checkCombination(parsed: Parsed, isSingle: boolean): void {
  const { values: { from, to, needs, nodes }, given } = parsed;
  const [extra] = [...parsed.positionals, ...parsed.rest];
  if (extra !== undefined) {
    throw new UsageError(`Unexpected argument '${extra}'${hintFor(extra)}`);
  }
  if (given.includes("minutes") && given.includes("seeds")) {
    throw new UsageError("use --minutes or --seeds, not both");
  }
  for (const name of given) {
    if (given.includes("replay") && IN_LINK.includes(name)) {
      throw new UsageError(
        `--replay can't be combined with --${name}: the link defines the run`,
      );
    }
    if (!isSingle && NEED_ONE_SEED.includes(name)) {
      throw new UsageError(`--${name} needs one seed: add --seed N`);
    }
    if (!given.includes("diagram") && NEED_DIAGRAM.includes(name)) {
      throw new UsageError(`--${name} needs --diagram FILE`);
    }
  }
  if (from! > to!) {
    throw new UsageError(
      `--from must not be after --to: ${from} is after ${to}`,
    );
  }
  if (needs! > nodes!) {
    throw new UsageError(
      `--needs must be at most --nodes (${nodes}), not ${needs}`,
    );
  }
}

/** Suggests the flag that an argument belongs to. */
function hintFor(argument: string): string {
  if (WORKLOADS.includes(argument)) {
    return `: did you mean --workload ${argument}?`;
  }
  if (/\.m?[jt]sx?$/.test(argument)) {
    return `: did you mean --node ${argument}?`;
  }
  const isFault = FAULTS.some((kind) => kind === argument);
  return isFault ? ": separate faults by commas, without spaces" : "";
}

/** Fails before a long run instead of after it. */
function checkWritable(name: string, file: string | undefined): void {
  try {
    if (file !== undefined) closeSync(openSync(file, "a"));
  } catch (error) {
    const { message } = error as Error;
    throw new UsageError(`--${name} can't be written to '${file}': ${message}`);
  }
}

async function checkReplay(
  link: string,
  node: string | undefined,
): Promise<void> {
  if (node !== undefined) { // no error, because a project's task always has it
    console.error(
      "gyre sim: --node is ignored: --replay runs the link's nodes",
    );
  }
  try {
    await replayed(link);
  } catch (error) {
    throw new UsageError(`--replay: ${(error as Error).message}`);
  }
}
