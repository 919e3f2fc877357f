/**
 * Translates a request for one of `gyre test`, `gyre sim` and `gyre leaks` into the
 * arguments of the others. They always name the workload and the program, because the
 * defaults of the three commands differ: `gyre sim -w echo` tests Gyre's own node.
 */
import { findWorkload } from "../../testing/maelstrom/workloads.ts";
import type { OtherCommands } from "../../tools/report/invocation.ts";
import type { TestOptions } from "../../tools/runner/options.ts";
import {
  type Flags,
  flagsWithTrait,
  givenValues,
} from "../../util/command_line.ts";
import type { Request } from "../challenges/command.ts";
import { envFlags, programArguments } from "../challenges/raw_arguments.ts";
import { TEST } from "../test_options/flags.ts";

type Test = Omit<TestOptions, "seed">;

const NODE_FLAGS = flagsWithTrait(TEST.flags, "names-nodes");
/** The neutral flags that can still change a verdict. The others, such as `--seed` and `--json`, suit only one command. */
const VERDICT_FLAGS = ["date", "strict"];
/** The flags of `gyre test` that `gyre sim` doesn't get, or gets in another form. */
const NOT_FOR_SIM: readonly string[] = [
  "workload",
  ...NODE_FLAGS,
  ...flagsWithTrait(TEST.flags, "ignored-by-sim"),
  ...flagsWithTrait(TEST.flags, "neutral")
    .filter((name) => !VERDICT_FLAGS.includes(name)),
];

/** Returns the commands that can follow a test. */
export function commandsAfterTest<T extends Flags>(
  request: Request<T>,
  test: Test,
): OtherCommands & { sim: readonly string[] } {
  const copied = copyFlags(request, (name) => !NOT_FOR_SIM.includes(name));
  const sim = toArguments(request, test, [
    ...nodesForSim(request, test),
    ...copied,
  ]);
  return { sim, ...commandsAfterSearch(request, test) };
}

/** Returns the commands that can follow the search of a program. Only some workloads can reveal a leak. */
export function commandsAfterSearch<T extends Flags>(
  request: Request<T>,
  test: Test,
): OtherCommands {
  const workload = findWorkload(test.workload)?.create({ ...test, seed: 0 });
  if (workload?.leakLoad === undefined) return {};
  const flags = clusterFlags(request, test);
  const date = copyFlags(request, (name) => name === "date");
  return { leaks: toArguments(request, test, [...flags, ...date]) };
}

/** Returns the commands that can follow `gyre leaks`. */
export function commandsAfterLeaks<T extends Flags>(
  request: Request<T>,
  test: Test,
): OtherCommands {
  return { test: toArguments(request, test, clusterFlags(request, test)) };
}

/** Puts the workload and the program, with its variables and arguments, around some flags. */
function toArguments<T extends Flags>(
  { challenge }: Request<T>,
  test: Test,
  flags: readonly string[],
): string[] {
  const { bin, args, env } = test.named ?? test;
  return [
    ...challenge
      ? [challenge]
      : ["-w", test.workloadFile?.path ?? test.workload],
    ...["--bin", bin, ...envFlags(env)],
    ...flags,
    ...programArguments(args),
  ];
}

/** The `--nodes` of `gyre sim` takes either a count or a list of ids. */
function nodesForSim<T extends Flags>(
  { parsed: { given } }: Request<T>,
  { nodeIds }: Test,
): string[] {
  if (given.includes("node-count")) return ["--nodes", String(nodeIds.length)];
  return namesNodes(given) ? ["--nodes", nodeIds.join(",")] : [];
}

/** Returns the flags for the size and the shape of the cluster, which all three commands have. */
function clusterFlags<T extends Flags>(
  request: Request<T>,
  { nodeIds }: Test,
): string[] {
  const count = namesNodes(request.parsed.given)
    ? ["--node-count", String(nodeIds.length)]
    : [];
  return [...count, ...copyFlags(request, (name) => name === "topology")];
}

function namesNodes(given: readonly string[]): boolean {
  return given.some((name) => NODE_FLAGS.includes(name));
}

/** Writes some of the user's flags again. */
function copyFlags<T extends Flags>(
  { parsed }: Request<T>,
  isCopied: (name: string) => boolean,
): string[] {
  return Object.entries(givenValues(parsed))
    .filter(([name]) => isCopied(name))
    .flatMap(([name, value]) =>
      value === true ? [`--${name}`] : [`--${name}`, String(value)]
    );
}
