/** Builds the commands that repeat the user's `gyre sim` with other flags. */
import type { FlagChanges } from "../../tools/search/engine.ts";
import { quoted } from "../../util/shell.ts";
import {
  endOfOptions,
  takesValue,
} from "../shared/challenges/raw_arguments.ts";
import { SIM } from "./flags.ts";

/**
 * Returns a shell command with the user's arguments, and some flags changed.
 *
 * @param start The words before the arguments, such as `gyre sim`. They are not quoted.
 */
export function formatRepeatCommand(
  start: string,
  args: readonly string[],
  changes: FlagChanges,
): string {
  const words = changeFlags(args, changes).map(quoted);
  return `${start} ${words.join(" ")}`;
}

/** Returns the arguments with some flags changed. Those after `--` stay as they are. */
export function changeFlags(
  args: readonly string[],
  changes: FlagChanges,
): string[] {
  const end = endOfOptions(args);
  const words = removeFlags(args.slice(0, end), Object.keys(changes));
  for (const [name, value] of Object.entries(changes)) {
    if (value === undefined) continue;
    words.push(`--${name}`);
    if (typeof value === "string") words.push(value);
  }
  return [...keepLastNode(words), ...args.slice(end)];
}

/** Removes the named flags with their values, as in `--seed 1` and `--seed=1`. */
function removeFlags(
  words: readonly string[],
  names: readonly string[],
): string[] {
  const removed = names.map((name) => `--${name}`);
  return words.filter((word, index) => {
    const previous = words[index - 1] ?? "";
    const isFlag = removed.includes(word.replace(/=.*/s, ""));
    const isValue = removed.includes(previous) &&
      takesValue(SIM.flags, previous);
    return !isFlag && !isValue;
  });
}

/** Removes each `--node` that a later one overrides, such as that of a project's sim task. */
function keepLastNode(words: readonly string[]): string[] {
  const isNodeFlag = (word: string) => /^--node(=|$)/.test(word);
  const last = words.findLastIndex(isNodeFlag);
  return words.filter((word, index) => {
    const namesNode = isNodeFlag(word) || words[index - 1] === "--node";
    return !namesNode || index >= last;
  });
}
