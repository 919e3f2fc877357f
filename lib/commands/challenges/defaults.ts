/** Completes a command line that lacks a program or a challenge. */
import { existsSync } from "node:fs";
import { WORKLOAD_NAMES } from "../../testing/maelstrom/workloads.ts";
import {
  type Arguments,
  type Flags,
  parseWithoutHelp,
  UsageError,
} from "../../util/command_line.ts";
import { orElse } from "../../util/or_else.ts";
import { quoted } from "../../tools/util/shell.ts";
import { isChallengeWord, leadingChallenges } from "./arguments.ts";
import type { ChallengeCommand } from "./command.ts";
import { commonValues } from "./common_values.ts";
import {
  endOfOptions,
  takesValue,
  withArguments,
  withoutSwitch,
} from "./raw_arguments.ts";

/** A command line with its defaults filled in. */
interface CompleteLine<T extends Flags> {
  parsed: Arguments<T>;
  /** The arguments without `--save`, which must not appear in the commands that Gyre suggests. */
  args: readonly string[];
  /** Whether `--bin` comes from the user, and not from a default. */
  hasTypedBin: boolean;
}

/**
 * Adds the defaults to the user's arguments, and parses the result.
 *
 * @throws {UsageError} An argument is wrong.
 */
export function parseWithDefaults<T extends Flags, Options>(
  command: ChallengeCommand<T, Options>,
  typed: readonly string[],
): CompleteLine<T> {
  const asTyped = parseWithoutHelp(command.line, typed);
  const complete = withDefaults(command, asTyped, typed);
  return {
    parsed: parseWithoutHelp(command.line, complete),
    args: withoutSwitch(complete, "--save"),
    hasTypedBin: asTyped.given.includes("bin"),
  };
}

/** Without `--bin`, the program is `.`. Without a challenge or workload either, the challenges are `all`. */
function withDefaults<T extends Flags, Options>(
  command: ChallengeCommand<T, Options>,
  parsed: Arguments<T>,
  args: readonly string[],
): readonly string[] {
  if (!usesDefaults(command, parsed, args)) return args;
  const { given, positionals } = parsed;
  const hasSamples = given.includes("samples");
  let complete = args;
  if (!given.includes("bin")) {
    const stray = positionals.find((word) => !isChallengeWord(word));
    if (stray !== undefined) throw strayWordError(stray, hasSamples);
    complete = withArguments(args, ["--bin", "."]);
  }
  if (given.includes("workload") || hasSamples) return complete;
  return withChallengesFirst(command.line.flags, complete);
}

/**
 * Whether Gyre's defaults apply. They must not change the meaning of a command line
 * that Maelstrom accepts. Such a line has `--bin`, and neither `--save` nor `--watch`.
 */
function usesDefaults<T extends Flags, Options>(
  { needsBin = () => true }: ChallengeCommand<T, Options>,
  parsed: Arguments<T>,
  args: readonly string[],
): boolean {
  if (!parsed.given.includes("bin")) return needsBin(parsed);
  const { save, watch } = commonValues(parsed);
  if (!save && !watch) return false;
  // With a program and a challenge, nothing is missing.
  return leadingChallenges(parsed, args).length === 0;
}

/** Moves the challenges in front of the options. If there are none, it adds "all". */
function withChallengesFirst(flags: Flags, args: readonly string[]): string[] {
  const end = endOfOptions(args);
  const isChallenge = (word: string, index: number) =>
    index < end && isChallengeWord(word) && !takesValue(flags, args[index - 1]);
  const challenges = args.filter(isChallenge);
  const others = args.filter((word, index) => !isChallenge(word, index));
  if (challenges.length === 0) return ["all", ...others];
  return [...challenges, ...others];
}

/**
 * Creates the error for a word that is no challenge, on a command line without `--bin`.
 * The user has probably left out a flag.
 */
function strayWordError(word: string, hasSamples: boolean): UsageError {
  const withAdvice = (advice: string) =>
    new UsageError(`'${word}' is no challenge: ${advice}`);
  if (WORKLOAD_NAMES.includes(word) && !hasSamples) {
    return withAdvice(`did you mean -w ${word}?`);
  }
  if (orElse(() => existsSync(word), false)) {
    return withAdvice(`did you mean --bin ${quoted(word)}?`);
  }
  return withAdvice(
    hasSamples
      ? "arguments for the program follow after --"
      : "write all, or a list such as 3a 3b. Arguments for the program follow after --",
  );
}
