/** Refuses command lines of `gyre test` that would run another test than the user means. */
import { workloadOf } from "../../testing/maelstrom/challenges.ts";
import { WORKLOAD_NAMES } from "../../testing/maelstrom/workloads.ts";
import { NEMESIS_FAULTS } from "../../tools/runner/options.ts";
import { UsageError } from "../../util/command_line.ts";
import { unknownChallenge } from "../challenges/arguments.ts";
import { TEST, type TestValues } from "./flags.ts";

/** Refuses `--nodes 3`. Maelstrom reads that as one node with the id "3", which no challenge needs. */
export function refuseCountAsIds({ nodes = "" }: TestValues): void {
  if (!/^\d+$/.test(nodes)) return;
  throw new UsageError(
    `'${nodes}' is not a list of node ids: did you mean --node-count ${nodes}?`,
  );
}

/** Refuses an unknown challenge, and a given workload that is not the challenge's own. */
export function checkChallenge(id: string, given: string | undefined): void {
  const workload = workloadOf(id);
  if (workload === undefined) throw unknownChallenge(id);
  if (given === undefined || given === workload) return;
  throw new UsageError(
    `challenge ${id} has the workload ${workload}, not ${given}: leave out the challenge or the workload`,
  );
}

/**
 * Catches two typos that would silently become arguments for the program: a
 * workload without `-w`, and faults separated by spaces.
 */
export function checkProgramArguments(
  { workload, samples, nemesis = [] }: Partial<TestValues>,
  [first = ""]: readonly string[],
  id: string | undefined,
): void {
  const usesDefault = !id && !workload && !samples;
  const isOtherWorkload = WORKLOAD_NAMES.includes(first) &&
    first !== TEST.flags.workload.default;
  if (usesDefault && isOtherWorkload) {
    throw new UsageError(
      `'${first}' would be an argument for the program: did you mean -w ${first}?`,
    );
  }
  if (nemesis.length > 0 && NEMESIS_FAULTS.some((kind) => kind === first)) {
    throw new UsageError(
      `separate faults by commas, without spaces: --nemesis ${nemesis},${first}`,
    );
  }
}
