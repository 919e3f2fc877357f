/**
 * Separates the challenges on a command line from the arguments for the user's
 * program.
 */
import {
  CHALLENGES,
  workloadOf,
} from "../../../testing/maelstrom/challenges.ts";
import type { NodeCommand } from "../../../tools/languages/runtime.ts";
import {
  type Arguments,
  type CommandLine,
  type Flags,
  givenValues,
  parseFlags,
  UsageError,
} from "../../../util/command_line.ts";
import { quoted } from "../../../util/shell.ts";
import type { Request } from "./command.ts";

/** Matches anything that looks like a challenge id, such as "3c". */
export const CHALLENGE = /^\d[a-z]?$/i;

/** Whether a word is "all", or looks like a challenge id. */
export function isChallengeWord(word: string): boolean {
  return word === "all" || CHALLENGE.test(word);
}

/**
 * Reads a command line with at most one challenge, which may come before or
 * after the options. With `-w`, an ambiguous word goes to the program, as it
 * would in Maelstrom.
 *
 * @param passesNumbersOn Whether a bare number after the options goes to the
 * program.
 */
export function requestOf<T extends Flags>(
  parsed: Arguments<T>,
  args: readonly string[],
  passesNumbersOn = false,
): Request<T> {
  const [word = "", ...positionals] = parsed.positionals;
  const id = word.toLowerCase();
  const workload = parsed.given.includes("workload") &&
    parsed.values["workload"];
  const [isFirst, isBare] = [args[0] === word, word.length === 1];
  const isChallenge = workload
    ? isFirst && CHALLENGES.has(id) && (!isBare || workloadOf(id) === workload)
    : CHALLENGE.test(word) && (isFirst || !isBare || !passesNumbersOn);
  return isChallenge
    ? { parsed: { ...parsed, positionals }, challenge: id, args }
    : { parsed, challenge: undefined, args };
}

/** Returns the challenges before the options, in lower case. "all" may be among them. */
export function leadingChallenges<T extends Flags>(
  parsed: Arguments<T>,
  args: readonly string[],
): string[] {
  const end = [...args, ""].findIndex((word) => !isChallenge(parsed, word));
  return args.slice(0, end).map((word) => word.toLowerCase());
}

/** Returns a word after the options that the user probably meant as a challenge, although it goes to the program. */
export function misplacedChallenge<T extends Flags>(
  parsed: Arguments<T>,
  args: readonly string[],
): string | undefined {
  const { length } = leadingChallenges(parsed, args);
  return parsed.positionals.find((word, i) =>
    i >= length && isChallenge(parsed, word) &&
    (word === "all" || i > 0 && word.length > 1 && CHALLENGES.has(word))
  );
}

/**
 * Returns the first argument if it is a mistyped list of challenges, such as
 * "3a-3c".
 */
export function malformedChallenges<T extends Flags>(
  { given }: Arguments<T>,
  [first = ""]: readonly string[],
): string | undefined {
  const isSimilar = /^(\d[a-z]?[-,.]+\d?[a-z]?\b|ALL$|All$)/.test(first);
  return isSimilar && !given.includes("workload") ? first : undefined;
}

/**
 * Whether a word selects challenges. With `-w`, "all" and bare numbers don't,
 * because Maelstrom would pass them to the program.
 */
function isChallenge<T extends Flags>(
  { given }: Arguments<T>,
  word: string,
): boolean {
  const hasWorkload = given.includes("workload");
  return word === "all"
    ? !hasWorkload
    : CHALLENGE.test(word) && (word.length > 1 || !hasWorkload);
}

/** Returns the request for one of several challenges before the options. */
export function requestFor<T extends Flags>(
  challenge: string,
  parsed: Arguments<T>,
  args: readonly string[],
): Request<T> {
  const { length } = leadingChallenges(parsed, args);
  return {
    parsed: { ...parsed, positionals: parsed.positionals.slice(length) },
    challenge,
    args: [challenge, ...args.slice(length)],
  };
}

/** The arguments and variables of a program. */
export type Start = Partial<Pick<NodeCommand, "args" | "env">>;

/** Returns a request whose `--bin` names another program. The user's own arguments and variables take precedence. */
export function withProgram<T extends Flags>(
  request: Request<T>,
  bin: string,
  stated: Start = {},
): Request<T> {
  const { parsed, args } = request;
  if (!parsed.given.includes("bin")) return request;
  const end = endOfOptions(args);
  const options = args.slice(0, end).map((arg, i) => {
    if (args[i - 1] === "--bin") return bin;
    return arg.startsWith("--bin=") ? `--bin=${bin}` : arg;
  });
  const own = (parsed.values["env"] ?? []) as [string, string][];
  const added = Object.entries(stated.env ?? {}).filter(([name]) =>
    !own.some(([other]) => other === name)
  );
  const hasArguments = parsed.positionals.length + parsed.rest.length > 0;
  const rest = hasArguments ? parsed.rest : [...stated.args ?? []];
  return {
    ...request,
    parsed: {
      ...parsed,
      rest,
      given: added.length > 0 ? [...parsed.given, "env"] : parsed.given,
      values: { ...parsed.values, bin, env: [...added, ...own] },
    },
    args: [
      ...options,
      ...envFlags(Object.fromEntries(added)),
      ...rest.length > 0 ? ["--", ...rest] : [],
    ],
  };
}

/** Returns a request with further flags, which the user has not given. */
export function withFlags<T extends Flags>(
  line: CommandLine<T>,
  request: Request<T>,
  flags: readonly string[],
): Request<T> {
  const { parsed, args } = request;
  const added = parseFlags(line, flags) as Arguments<T>;
  return {
    ...request,
    parsed: {
      ...parsed,
      given: [...parsed.given, ...added.given],
      values: { ...parsed.values, ...givenValues(added) },
    },
    args: withArguments(args, flags),
  };
}

/** Returns the position of `--`, or else the number of arguments. */
export function endOfOptions(args: readonly string[]): number {
  return [...args, "--"].indexOf("--");
}

/** Adds arguments before those for the program. */
export function withArguments(
  args: readonly string[],
  added: readonly string[],
): string[] {
  return args.toSpliced(endOfOptions(args), 0, ...added);
}

/** Removes a flag without a value, unless it is for the program. */
export function withoutSwitch(args: readonly string[], flag: string): string[] {
  const end = endOfOptions(args);
  return args.filter((arg, i) => i >= end || arg !== flag);
}

/** Returns arguments for a shell. It adds a seed and a date that they lack, before the program's arguments. */
export function withSeed(
  args: readonly string[],
  { seed, date }: { seed: number; date?: string | undefined },
): string {
  const end = endOfOptions(args);
  const given = args.slice(0, end).map((word) => word.split("=")[0]);
  const added = Object.entries({ "--seed": seed, "--date": date })
    .filter(([flag, value]) => value !== undefined && !given.includes(flag));
  return withArguments(args, added.flat().map(String)).map(quoted).join(" ");
}

export function envFlags(env: NodeCommand["env"] = {}): string[] {
  return Object.entries(env).flatMap((pair) => ["--env", pair.join("=")]);
}

/** @param known The challenges that the command can run. */
export function unknownChallenge(
  word: string,
  known: readonly string[] = [...CHALLENGES.keys()],
): UsageError {
  const problem = CHALLENGES.has(word)
    ? `challenge ${word} can't be checked in this way`
    : `there is no challenge '${word}'`;
  return new UsageError(`${problem}: choose one of ${known.join(", ")}`);
}
