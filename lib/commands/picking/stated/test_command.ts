/** Recognises a `maelstrom test` command, and tells which challenges it means. */
import { parseArgs } from "node:util";
import {
  CHALLENGES,
  workloadOf,
} from "../../../testing/maelstrom/challenges.ts";
import { toOptionsConfig } from "../../../util/command_line.ts";
import { isNonEmpty, type NonEmpty } from "../../../util/non_empty.ts";
import { endOfOptions } from "../../challenges/raw_arguments.ts";
import { TEST } from "../../test_options/flags.ts";
import { challengeNumber, partsNamedIn } from "../path_clues.ts";
import { UNKNOWN } from "./line.ts";
import type { Step } from "./steps.ts";

/** Matches the end of the words that start Maelstrom. An unknown value may stand for Maelstrom too. */
const MAELSTROM = RegExp(`(maelstrom[\\w.-]*|lein run|${UNKNOWN})$`, "i");
const OPTIONS = toOptionsConfig(TEST.flags);
/** Matches one plain word, or nothing. */
const AT_MOST_ONE_WORD = /^([a-z][\w-]*)?$/i;
/** The number of nodes if a command names none. */
const DEFAULT_NODES = 5;
/** Only the efficient broadcasts have this many nodes. */
const MANY_NODES = 20;

/** The meaning of a `maelstrom test` command. */
export interface MaelstromTest {
  bin: string;
  /** The arguments for the program. */
  args: string[];
  /** The challenges that the command may mean. They all have the same workload. */
  ids: NonEmpty<string>;
}

/** Returns `undefined` if a command is not `maelstrom test` with the workload of a challenge. */
export function readMaelstromTest(
  { words, label, file }: Step,
): MaelstromTest | undefined {
  const testArgs = findTestArguments(words);
  if (!testArgs) return undefined;
  const end = endOfOptions(testArgs);
  const { values, positionals } = parseArgs({
    args: testArgs.slice(0, end),
    options: OPTIONS,
    strict: false,
  });
  // Maelstrom also passes on words without "--". Several of them are usually
  // prose or a mistyped option.
  if (!AT_MOST_ONE_WORD.test(positionals.join(" "))) return undefined;
  const { bin } = values;
  const possible = listPossibleChallenges(values);
  if (typeof bin !== "string" || !isNonEmpty(possible)) return undefined;

  const args = [...positionals, ...testArgs.slice(end + 1)];
  const ids = narrowByNames(possible, label, [file.name, args.join(" "), bin]);
  return { bin, args, ids };
}

/** Returns the words after `maelstrom test`. */
function findTestArguments(words: readonly string[]): string[] | undefined {
  const index = words.indexOf("test");
  const isOnlyPrinted = words[0] === "echo" || words[0] === "printf";
  if (index === -1 || isOnlyPrinted) return undefined;
  const startsMaelstrom = MAELSTROM.test(words.slice(0, index).join(" "));
  return startsMaelstrom ? words.slice(index + 1) : undefined;
}

/** Returns the challenges that fit the workload and the other options of a command. */
function listPossibleChallenges(values: Record<string, unknown>): string[] {
  const ids = [...CHALLENGES.keys()].filter((id) =>
    workloadOf(id) === values["workload"]
  );
  // The other options matter only if the workload has several parts.
  if (ids.length <= 1) return ids;
  const fitting = partsForOptions(values);
  return ids.filter((id) => fitting.includes(id));
}

/** Returns the number of nodes, from `--node-count 3` or `--nodes n1,n2,n3`. */
function countNodes(values: Record<string, unknown>): number {
  const listed = values["nodes"]?.toString().split(",").length;
  return Number(values["node-count"] ?? listed ?? DEFAULT_NODES);
}

/**
 * Returns the parts of challenges 3, 5 and 6 whose official commands resemble some
 * options. The options can't tell 3d from 3e, or 5b from 5c.
 */
function partsForOptions(values: Record<string, unknown>): string[] {
  const nodes = countNodes(values);
  if (nodes === 1) return ["3a", "5a", "6a"];
  const smallBroadcast = values["nemesis"] ? "3c" : "3b";
  const broadcasts = nodes >= MANY_NODES ? ["3d", "3e"] : [smallBroadcast];
  const isUncommitted = values["consistency-models"] === "read-uncommitted";
  return [...broadcasts, "5b", "5c", isUncommitted ? "6b" : "6c"];
}

/**
 * Narrows the possible parts down to those that a name mentions, as "test-3c" does. The
 * first name that mentions any of them decides.
 *
 * @param label The target or heading above the command. It is tried first. If it
 * spells out an id, as "3e" does, it even overrides `possible`.
 */
function narrowByNames(
  possible: NonEmpty<string>,
  label: string,
  otherNames: readonly string[],
): NonEmpty<string> {
  const number = challengeNumber(possible[0]);
  const inLabel = partsNamedIn(label, number);
  const spellsOutPart = inLabel.some((id) => label.includes(id));
  if (isNonEmpty(inLabel) && spellsOutPart) return inLabel;
  for (const name of [label, ...otherNames]) {
    const named = partsNamedIn(name, number);
    const both = possible.filter((id) => named.includes(id));
    if (isNonEmpty(both)) return both;
  }
  return possible;
}
