/** Reads the flags that `gyre sim` shares with `gyre test`. */
import type { TestOptions } from "../../runner/options.ts";
import type { SearchedChallenge } from "../../search/beyond_challenge.ts";
import { oneOf } from "../../util/command_line.ts";
import { TEST, type TestCommand, testCommandOf } from "../test_options.ts";
import { listOrNone, type Parsed, refuse } from "./flags.ts";

const ONLY_TEST = ["log-stderr", "log-net-send", "log-net-recv", "test-count"];

/**
 * Returns the test that the runs are short variants of.
 *
 * @param program Replaces `--bin` and its arguments.
 * @throws {UsageError} An argument is wrong.
 */
export function testOf(
  parsed: Parsed,
  args: readonly string[],
  program?: Pick<TestOptions, "bin" | "args">,
): TestCommand {
  refuse(parsed, ONLY_TEST, "is only for gyre test");
  const { workload: flag, "node-count": count } = TEST.flags;
  const { workload = flag.default, nodes = "" } = parsed.values;
  // Maelstrom takes a single number for an id, but nobody means that here.
  const isCount = /^\d+$/.test(nodes);
  const given = parsed.given.filter((name) => name in TEST.flags)
    .map((name) => name === "nodes" && isCount ? "node-count" : name)
    .filter((name) => name !== "node") as (keyof typeof TEST.flags)[];
  const values = {
    ...parsed.values,
    node: [],
    workload: flag.parse(workload, "workload"),
    ...isCount && { "node-count": count.parse(nodes, "nodes") },
  };
  return testCommandOf({ ...parsed, values, given }, args, program);
}

/** Returns the kinds in `--faults`, which must be among the `known` ones. */
export function addedFaults<Kind extends string>(
  { values: { faults } }: Parsed,
  known: readonly Kind[],
  all: readonly Kind[],
): readonly Kind[] | undefined {
  if (faults === undefined) return undefined;
  return faults === "all" ? all : listOrNone(oneOf(known))(faults, "faults");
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
