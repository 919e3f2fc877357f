/** Combines the flags of `gyre test` with the defaults of a challenge or workload. */
import { CHALLENGES } from "../../testing/maelstrom/challenges.ts";
import { findWorkload } from "../../testing/maelstrom/workloads.ts";
import {
  flagsWithTrait,
  parseWithoutHelp,
  UsageError,
} from "../../util/command_line.ts";
import { findExercise } from "./exercise_file.ts";
import { TEST, type TestValues } from "./flags.ts";

/**
 * Returns the default flag values of the challenge, or those of the workload if
 * there is no challenge.
 */
export function defaultsOf(
  { workload = TEST.flags.workload.default }: Partial<TestValues>,
  id: string | undefined,
): TestValues {
  const args = id === undefined
    ? (findExercise(workload) ?? findWorkload(workload))?.defaults
    : CHALLENGES.get(id)?.options.split(" ");
  return parseWithoutHelp(TEST, args ?? []).values;
}

/** Fills in the defaults, and refuses flags that the workload can't be checked with. */
export function withDefaults(
  flags: Partial<TestValues>,
  defaults: TestValues,
): TestValues {
  const given = Object.keys(flags);
  const namesNodes =
    flagsWithTrait(TEST.flags, "names-nodes", given).length > 0;
  // A default number of nodes would override the ids that the user has given.
  const nodeCount = namesNodes ? undefined : defaults["node-count"];
  const values: TestValues = { ...defaults, "node-count": nodeCount, ...flags };
  const refused = findWorkload(values.workload)?.refused ?? [];
  const wrong = given.find((name) => refused.includes(name));
  if (wrong === undefined) return values;
  throw new UsageError(
    `the workload ${values.workload} can't be checked with --${wrong}: leave it out`,
  );
}

/** Returns the given flags that make a test differ from the official challenge. */
export function changedFlags(
  given: readonly string[],
  values: Record<string, unknown>,
  official: Record<string, unknown>,
): string[] {
  const neutral = flagsWithTrait(TEST.flags, "neutral");
  return given.filter((name) =>
    !neutral.includes(name) && String(values[name]) !== String(official[name])
  );
}
