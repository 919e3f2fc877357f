/**
 * Validates the flags of `gyre sim` when it runs without `--bin`. It rejects a
 * flag that would have no effect, or that would make the search fail later.
 */
import { appendFileSync, statSync } from "node:fs";
import { planReplay } from "../../tools/search/nodes/plan.ts";
import { flagsWithTrait, UsageError } from "../../util/command_line.ts";
import { errorMessage } from "../../util/describe_error.ts";
import { isWorkloadFile } from "../test_options/flags.ts";
import { refuse } from "./arguments.ts";
import { type Parsed, SIM } from "./flags.ts";

/** The facts about a search that decide which flags it allows. */
interface SearchScope {
  /** Whether the search has a challenge, or the exercise of a workload's file. */
  hasExercise: boolean;
  /** Whether the search has only one seed. */
  isSingle: boolean;
  nodeCount: number | undefined;
}

/** Throws if a flag doesn't suit the search, or another flag. */
export function checkCombination(
  parsed: Parsed,
  { hasExercise, isSingle, nodeCount }: SearchScope,
): void {
  const { values, given, labels } = parsed;
  const { from, to, needs, replay, diagram } = values;
  refuse(parsed, "only-test", "is only for gyre test");
  refuse(parsed, "needs-bin", "needs --bin");
  if (hasExercise) {
    const other = isWorkloadFile(values.workload) ? "-w FILE" : "a challenge";
    refuse(parsed, "not-with-challenge", `can't be used with ${other}`);
  } else {
    refuse(parsed, "needs-challenge", "needs a challenge or --bin");
  }
  const [conflictingFlag] = flagsWithTrait(SIM.flags, "in-link", given);
  if (replay !== undefined && conflictingFlag !== undefined) {
    const label = labels[conflictingFlag];
    throw new UsageError(
      `--replay can't be combined with ${label}: the link defines the run`,
    );
  }
  if (!isSingle) {
    refuse(parsed, "needs-one-seed", "needs one seed: add --seed N");
  }
  if (diagram === undefined) {
    refuse(parsed, "needs-diagram", "needs --diagram FILE");
  }
  if (from !== undefined && to !== undefined && from > to) {
    throw new UsageError(
      `--from must not be after --to: ${from} is after ${to}`,
    );
  }
  if (needs !== undefined && nodeCount !== undefined && needs > nodeCount) {
    throw new UsageError(
      `--needs must be at most the number of nodes (${nodeCount}), not ${needs}`,
    );
  }
}

/**
 * Throws if an output file isn't writable, or if the `--replay` link is
 * invalid. As a side effect, it creates output files that don't exist yet.
 */
export async function checkFilesAndLink({ values }: Parsed): Promise<void> {
  checkWritable("trace", values.trace);
  checkWritable("diagram", values.diagram);
  if (values.replay !== undefined) {
    await checkReplay(values.replay, values.node);
  }
}

/**
 * Checks that an output file is writable, so that the user learns of a problem
 * before a long run rather than after it.
 */
function checkWritable(name: string, file: string | undefined): void {
  if (file === undefined) return;
  try {
    // Windows lets a program open a directory for appending.
    if (statSync(file, { throwIfNoEntry: false })?.isDirectory()) {
      throw new Error("EISDIR: it is a directory");
    }
    appendFileSync(file, "");
  } catch (error) {
    const message = errorMessage(error);
    throw new UsageError(`--${name} can't be written to '${file}': ${message}`);
  }
}

async function checkReplay(
  link: string,
  node: string | undefined,
): Promise<void> {
  // Only warn, because a project's sim task always passes --node.
  if (node !== undefined) {
    console.error(
      "gyre sim: --node is ignored: --replay runs the link's nodes",
    );
  }
  try {
    await planReplay(link);
  } catch (error) {
    throw new UsageError(`--replay: ${errorMessage(error)}`);
  }
}
