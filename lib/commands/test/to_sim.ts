/**
 * Suggests a `gyre sim` command that may reproduce a failed test in a short
 * run.
 */
import { listProblems } from "../../tools/diagnosis/analysis/problems.ts";
import type { TestOptions } from "../../tools/runner/options.ts";
import type { TestResult } from "../../tools/runner/result.ts";
import { SAMPLES_CHECK } from "../../tools/runner/samples/workload_samples.ts";
import { failureKind, judged } from "../../tools/search/judge.ts";
import { flagsWithTrait, givenValues } from "../../util/command_line.ts";
import type { Request } from "../shared/challenges/command.ts";
import {
  envFlags,
  programArguments,
} from "../shared/challenges/raw_arguments.ts";
import { TEST } from "../shared/test_options/flags.ts";

/** A test that fails within this many requests needs no shorter run. */
const FEW_REQUESTS = 3;
/** The flags that `simArguments` doesn't copy from the test's command line. */
const NOT_COPIED: readonly string[] = [
  // It writes these itself, in the form that `gyre sim` takes.
  "workload",
  ...flagsWithTrait(TEST.flags, "names-nodes"),
  // It also writes `--bin` and `--env`. The other neutral flags, such as `--seed`,
  // `--date` and `--strict`, don't define the challenge, so the search uses its
  // own defaults.
  ...flagsWithTrait(TEST.flags, "neutral"),
  // These would have no effect.
  ...flagsWithTrait(TEST.flags, "ignored-by-sim"),
];

/** Returns the arguments of `gyre sim` for the same program, nodes and faults. */
export function simArguments(
  { challenge, parsed }: Request<typeof TEST.flags>,
  test: Omit<TestOptions, "seed">,
): string[] {
  const { bin, args, env } = test.named ?? test;
  const words = challenge ? [challenge] : ["-w", test.workload];
  words.push("--bin", bin, ...envFlags(env));
  // The `--nodes` of `gyre sim` takes either a count or a list of ids.
  const nodeFlags = flagsWithTrait(TEST.flags, "names-nodes", parsed.given);
  if (nodeFlags.includes("node-count")) {
    words.push("--nodes", String(test.nodeIds.length));
  } else if (nodeFlags.length > 0) {
    words.push("--nodes", test.nodeIds.join(","));
  }
  for (const [name, value] of Object.entries(givenValues(parsed))) {
    if (!NOT_COPIED.includes(name)) words.push(`--${name}`, String(value));
  }
  return [...words, ...programArguments(args)];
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
  if (result.outcome === "valid" || result.history.length <= FEW_REQUESTS) {
    return false;
  }
  const [problem] = listProblems(result);
  // A search doesn't play samples.
  if (problem?.check === SAMPLES_CHECK) return false;
  // If every request must succeed, a single one can show the failure.
  const isRateTooLow = problem?.kind === "unavailable" && availability !== 1;
  if (isRateTooLow) return false;
  const demands = { strict: false, mustSucceed: problem?.type };
  return failureKind(judged(result, demands)) !== undefined;
}
