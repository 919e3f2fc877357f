/** Combines the flags of `gyre test` with the defaults of a challenge or workload. */
import { CHALLENGES } from "../../../testing/maelstrom/challenges.ts";
import {
  type Arguments,
  flagsWithTrait,
  parseFlags,
  UsageError,
} from "../../../util/command_line.ts";
import { WORKLOADS } from "../../../testing/maelstrom/workloads.ts";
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
    ? WORKLOADS[workload]!.defaults ?? []
    : CHALLENGES.get(id)!.options.split(" ");
  return (parseFlags(TEST, args) as Arguments<typeof TEST.flags>).values;
}

/** Fills in the defaults, and refuses flags that the workload can't be checked with. */
export function withDefaults(
  flags: Partial<TestValues>,
  defaults: TestValues,
): TestValues {
  const given = Object.keys(flags);
  const namesNodes =
    flagsWithTrait(TEST.flags, "names-nodes", given).length > 0;
  const all: TestValues = {
    ...defaults,
    ...namesNodes && { "node-count": undefined },
    ...flags,
  };
  const { refused = [] } = WORKLOADS[all.workload]!;
  const wrong = given.find((name) => refused.includes(name));
  if (wrong === undefined) return all;
  throw new UsageError(
    `the workload ${all.workload} can't be checked with --${wrong}: leave it out`,
  );
}

/** Returns the flags whose values differ from those of a challenge. */
export function changedFlags(
  given: string[],
  values: Record<string, unknown>,
  official: Record<string, unknown>,
): string[] {
  const neutral = flagsWithTrait(TEST.flags, "neutral");
  return given.filter((name) =>
    !neutral.includes(name) && String(values[name]) !== String(official[name])
  );
}
