/**
 * Suggests a `gyre sim` command that may reproduce a failed test in a short
 * run.
 */
import { problemsOf } from "../../tools/diagnosis/analysis/problems.ts";
import type { TestOptions } from "../../tools/runner/options.ts";
import type { TestResult } from "../../tools/runner/result.ts";
import { SAMPLES_CHECK } from "../../tools/runner/samples/workload_samples.ts";
import { failureKind, judged } from "../../tools/search/judge.ts";
import { flagsWithTrait, givenValues } from "../../util/command_line.ts";
import { envFlags } from "../shared/challenges/arguments.ts";
import type { Request } from "../shared/challenges/command.ts";
import { TEST } from "../shared/test_options/flags.ts";

/** A test that fails within this many requests needs no shorter run. */
const FEW_REQUESTS = 3;
/** The flags that `gyre sim` refuses, ignores, or reads differently. */
const NOT_COPIED: readonly string[] = [
  "workload",
  ...flagsWithTrait(TEST.flags, "neutral"),
  ...flagsWithTrait(TEST.flags, "names-nodes"),
  ...flagsWithTrait(TEST.flags, "ignored-by-sim"),
];

/** Returns the arguments of `gyre sim` for the same program, nodes and faults. */
export function simArguments(
  { challenge, parsed }: Request<typeof TEST.flags>,
  { workload, nodeIds, named }: Omit<TestOptions, "seed">,
): string[] {
  const { bin, args, env } = named!;
  const [nodesFlag] = flagsWithTrait(TEST.flags, "names-nodes", parsed.given);
  const nodes = parsed.given.includes("node-count") ? nodeIds.length : nodeIds;
  return [
    ...challenge ? [challenge] : ["-w", workload],
    ...["--bin", bin, ...envFlags(env)],
    ...nodesFlag ? ["--nodes", String(nodes)] : [],
    ...Object.entries(givenValues(parsed))
      .filter(([name]) => !NOT_COPIED.includes(name))
      .flatMap(([name, value]) => [`--${name}`, String(value)]),
    ...args.length > 0 ? ["--", ...args] : [],
  ];
}

/**
 * Whether a short run could reproduce a test's failure. It can't for a missed
 * limit or a success rate that is too low, because measuring those takes many
 * requests.
 */
export function canShrink(
  result: TestResult,
  { availability }: TestOptions,
): boolean {
  const [{ check, kind, type } = {}] = problemsOf(result);
  if (result.outcome === "valid" || result.history.length <= FEW_REQUESTS) {
    return false;
  }
  if (check === SAMPLES_CHECK) return false;
  if (kind === "unavailable" && availability !== 1) return false;
  return failureKind(judged(result, { strict: false, mustSucceed: type })) !==
    undefined;
}
