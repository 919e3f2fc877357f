/** Reads the flags that `gyre sim` shares with `gyre test`. */
import type { TestOptions } from "../../tools/runner/options.ts";
import type { SearchedChallenge } from "../../tools/search/beyond_challenge.ts";
import { flagsWithTrait, givenValues, oneOf } from "../../util/command_line.ts";
import { findExercise } from "../test_options/exercise_file.ts";
import { TEST, type TestValues } from "../test_options/flags.ts";
import {
  readTestCommand,
  type TestCommand,
  type TestWords,
} from "../test_options/options.ts";
import { listOrNone, type Parsed } from "./flags.ts";

/**
 * Returns the test that the runs are short variants of.
 *
 * @param program Replaces `--bin` and its arguments.
 * @throws {UsageError} An argument is wrong.
 */
export function readTestFlags(
  parsed: Parsed,
  words: TestWords,
  program?: Pick<TestOptions, "bin" | "args">,
): TestCommand {
  const { node: _file, workload, nodes, ...shared } = givenValues(parsed);
  const label = parsed.labels["workload"] ?? "--workload";
  const flags = {
    ...shared,
    ...readWorkload(workload, label),
    ...readNodes(nodes),
  };
  return readTestCommand(flags, words, program);
}

/** Parses `--workload`. The flag has no parser of its own, because Gyre's own nodes have further workloads. */
function readWorkload(
  text: string | undefined,
  label: string,
): Partial<TestValues> {
  if (text === undefined) return {};
  return { workload: TEST.flags.workload.parse(text, label) };
}

/** Maelstrom reads `--nodes 3` as one node with the id "3". In `gyre sim`, it means three nodes. */
function readNodes(text: string | undefined): Partial<TestValues> {
  if (text === undefined) return {};
  if (!/^\d+$/.test(text)) return { nodes: text };
  return { "node-count": TEST.flags["node-count"].parse(text, "--nodes") };
}

/**
 * Returns the kinds in `--faults` or in the exercise's settings, which must be among the `known` ones.
 *
 * @param all The kinds that "all" stands for.
 */
export function addedFaults<Kind extends string>(
  { values }: Parsed,
  known: readonly Kind[],
  all: readonly Kind[],
): readonly Kind[] | undefined {
  const faults = values.faults ?? findExercise(values.workload)?.faults;
  if (faults === undefined) return undefined;
  if (faults === "all") return all;
  const parseKinds = listOrNone(oneOf(known));
  return parseKinds(faults, "--faults");
}

/**
 * Returns the challenge that a command line names, as a search needs it.
 *
 * @param added The kinds in `--faults`.
 */
export function describeChallenge(
  { challenge, options: { concurrency, nodeIds, nemesis } }: TestCommand,
  added: readonly string[],
): SearchedChallenge | undefined {
  if (!challenge) return undefined;
  const ignored = flagsWithTrait(TEST.flags, "ignored-by-sim");
  const weakened = challenge.weakened?.filter((name) =>
    !ignored.includes(name)
  );
  return {
    ...challenge,
    weakened: weakened?.length ? weakened : undefined,
    clientsPerNode: Math.ceil(concurrency / nodeIds.length),
    addedFaults: added.filter((kind) => !nemesis.some((own) => own === kind)),
  };
}
