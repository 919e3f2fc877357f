/** Reads the flags that `gyre sim` shares with `gyre test`. */
import type { TestOptions } from "../../tools/runner/options.ts";
import type { SearchedChallenge } from "../../tools/search/beyond_challenge.ts";
import { givenValues, oneOf } from "../../util/command_line.ts";
import {
  type TestCommand,
  testCommandOf,
  type TestWords,
} from "../shared/test_options/options.ts";
import { listOrNone, type Parsed } from "./flags.ts";
import { TEST } from "../shared/test_options/flags.ts";

/**
 * Returns the test that the runs are short variants of.
 *
 * @param program Replaces `--bin` and its arguments.
 * @throws {UsageError} An argument is wrong.
 */
export function testOf(
  parsed: Parsed,
  words: TestWords,
  program?: Pick<TestOptions, "bin" | "args">,
): TestCommand {
  const { node: _file, workload, nodes, ...shared } = givenValues(parsed);
  const { workload: name, "node-count": count } = TEST.flags;
  const flags = {
    ...shared,
    ...workload !== undefined &&
      { workload: name.parse(workload, parsed.labels["workload"]!) },
    // Maelstrom reads `--nodes 3` as one node with the id "3". In gyre sim, it
    // means three nodes.
    ...nodes && /^\d+$/.test(nodes)
      ? { "node-count": count.parse(nodes, "--nodes") }
      : nodes !== undefined && { nodes },
  };
  return testCommandOf(flags, words, program);
}

/** Returns the kinds in `--faults`, which must be among the `known` ones. */
export function addedFaults<Kind extends string>(
  { values: { faults } }: Parsed,
  known: readonly Kind[],
  all: readonly Kind[],
): readonly Kind[] | undefined {
  if (faults === undefined) return undefined;
  return faults === "all" ? all : listOrNone(oneOf(known))(faults, "--faults");
}

/** Returns the challenge that a command line names. */
export function challengeOf(
  { challenge, options: { concurrency, nodeIds, nemesis } }: TestCommand,
  added: readonly string[],
): SearchedChallenge | undefined {
  return challenge && {
    ...challenge,
    clientsPerNode: Math.ceil(concurrency / nodeIds.length),
    addedFaults: added.filter((kind) => !nemesis.some((own) => own === kind)),
  };
}
