/** Changes the user's own arguments, for the commands that repeat or vary a run. */
import type { TestOptions } from "../../tools/runner/options.ts";
import type { FlagChanges } from "../../tools/search/engine.ts";
import type { Flags } from "../../util/command_line.ts";
import {
  endOfOptions,
  takesValue,
  withArguments,
} from "../challenges/raw_arguments.ts";

/** Adds a run's seed and date to its arguments, unless they are given. */
export function withSeed(
  args: readonly string[],
  { seed, date }: { seed: number; date?: string | undefined },
): string[] {
  const options = args.slice(0, endOfOptions(args));
  const given = options.map((word) => word.split("=")[0]);
  const added: string[] = [];
  if (!given.includes("--seed")) added.push("--seed", String(seed));
  if (date !== undefined && !given.includes("--date")) {
    added.push("--date", date);
  }
  return withArguments(args, added);
}

/** Tells the user how to repeat a run soon. That needs no date, because the default changes only once a month. */
export function describeRepeat(
  { seed, named }: Pick<TestOptions, "seed" | "named">,
): string {
  // At the end of such a command line, the flags would go to the program.
  const place = named?.args.length ? ", before any --" : "";
  return `add --seed ${seed}${place}`;
}

/** Returns the arguments with some flags changed. Those after `--` stay as they are. */
export function changeFlags(
  flags: Flags,
  args: readonly string[],
  changes: FlagChanges,
): string[] {
  const end = endOfOptions(args);
  const words = removeFlags(flags, args.slice(0, end), Object.keys(changes));
  for (const [name, value] of Object.entries(changes)) {
    if (value === undefined) continue;
    words.push(`--${name}`);
    if (typeof value === "string") words.push(value);
  }
  return [...words, ...args.slice(end)];
}

/** Removes the named flags with their values, as in `--seed 1` and `--seed=1`. */
function removeFlags(
  flags: Flags,
  words: readonly string[],
  names: readonly string[],
): string[] {
  const removed = names.map((name) => `--${name}`);
  return words.filter((word, index) => {
    const previous = words[index - 1] ?? "";
    const isFlag = removed.includes(word.replace(/=.*/s, ""));
    const isValue = removed.includes(previous) &&
      takesValue(flags, previous);
    return !isFlag && !isValue;
  });
}
