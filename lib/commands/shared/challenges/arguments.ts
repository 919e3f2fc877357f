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
  parseWithoutHelp,
  UsageError,
} from "../../../util/command_line.ts";
import { quoted } from "../../../util/shell.ts";
import type { Request } from "./command.ts";
import { commonValues } from "./common_values.ts";

/** Matches anything that looks like a challenge id, such as "3c". */
export const CHALLENGE = /^\d[a-z]?$/i;

/** Matches words such as "3a-3c", "1,2" and "ALL". */
const MISTYPED_CHALLENGES = /^(\d[a-z]?[-,.]+\d?[a-z]?\b|ALL$|All$)/;

/** Whether a word is "all", or looks like a challenge id. */
export function isChallengeWord(word: string): boolean {
  return word === "all" || CHALLENGE.test(word);
}

/** Whether a word is a challenge id without a letter, such as "1". */
function isBareNumber(word: string): boolean {
  return /^\d$/.test(word);
}

/**
 * Reads a command line with at most one challenge, which may come before or
 * after the options. With `-w`, an ambiguous word goes to the program, as it
 * would in Maelstrom.
 *
 * @param passesNumbersOn Whether a bare number after the options goes to the
 * program.
 */
export function singleRequest<T extends Flags>(
  parsed: Arguments<T>,
  args: readonly string[],
  passesNumbersOn = false,
): Request<T> {
  const [word = "", ...positionals] = parsed.positionals;
  const id = word.toLowerCase();
  const isFirst = args[0] === word;
  const goesToProgram = passesNumbersOn && isBareNumber(word) && !isFirst;
  const isChallenge = parsed.given.includes("workload")
    ? isFirst && isChallengeBesideWorkload(id, commonValues(parsed).workload)
    : CHALLENGE.test(word) && !goesToProgram;
  return isChallenge
    ? { parsed: { ...parsed, positionals }, challenge: id, args }
    : { parsed, challenge: undefined, args };
}

/**
 * Whether a word names a challenge on a command line with `-w`. It does in
 * "3c -w broadcast" and "1 -w echo", but not in "1 -w kafka".
 */
function isChallengeBesideWorkload(
  id: string,
  workload: string | undefined,
): boolean {
  if (!CHALLENGES.has(id)) return false;
  return !isBareNumber(id) || workloadOf(id) === workload;
}

/** Returns the challenges before the options, in lower case. "all" may be among them. */
export function leadingChallenges<T extends Flags>(
  parsed: Arguments<T>,
  args: readonly string[],
): string[] {
  const end = args.findIndex((word) => !selectsChallenges(parsed, word));
  const words = end === -1 ? args : args.slice(0, end);
  return words.map((word) => word.toLowerCase());
}

/** Returns a word after the options that the user probably meant as a challenge, although it goes to the program. */
export function misplacedChallenge<T extends Flags>(
  parsed: Arguments<T>,
  args: readonly string[],
): string | undefined {
  const leadingCount = leadingChallenges(parsed, args).length;
  return parsed.positionals.find((word, index) => {
    if (index < leadingCount || !selectsChallenges(parsed, word)) return false;
    if (word === "all") return true;
    // The first positional runs as a challenge, even after the options.
    if (index === 0) return false;
    // A bare number is probably meant for the program.
    return !isBareNumber(word) && CHALLENGES.has(word);
  });
}

/**
 * Returns the first argument if it is a mistyped list of challenges, such as
 * "3a-3c". With `-w`, such a word goes to the program instead.
 */
export function malformedChallenges<T extends Flags>(
  { given }: Arguments<T>,
  [first = ""]: readonly string[],
): string | undefined {
  const isMistyped = MISTYPED_CHALLENGES.test(first);
  return isMistyped && !given.includes("workload") ? first : undefined;
}

/**
 * Whether a word selects challenges. With `-w`, "all" and bare numbers don't,
 * because Maelstrom would pass them to the program.
 */
function selectsChallenges<T extends Flags>(
  { given }: Arguments<T>,
  word: string,
): boolean {
  const hasWorkload = given.includes("workload");
  if (word === "all" || isBareNumber(word)) return !hasWorkload;
  return CHALLENGE.test(word);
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

/**
 * Returns a request whose `--bin` names another program. The user's own arguments and
 * variables take precedence. A request without `--bin` stays as it is.
 */
export function withProgram<T extends Flags>(
  request: Request<T>,
  bin: string,
  { args: usualArgs = [], env: usualEnv = {} }: Start = {},
): Request<T> {
  const { parsed, args } = request;
  if (!parsed.given.includes("bin")) return request;
  const { env: ownEnv = [] } = commonValues(parsed);
  const ownNames = new Set(ownEnv.map(([name]) => name));
  const addedEnv = Object.entries(usualEnv)
    .filter(([name]) => !ownNames.has(name));
  const hasArguments = parsed.positionals.length + parsed.rest.length > 0;
  const rest = hasArguments ? parsed.rest : [...usualArgs];
  return {
    ...request,
    parsed: {
      ...parsed,
      rest,
      given: addedEnv.length > 0 ? [...parsed.given, "env"] : parsed.given,
      values: { ...parsed.values, bin, env: [...addedEnv, ...ownEnv] },
    },
    args: [
      ...replaceBin(args.slice(0, endOfOptions(args)), bin),
      ...envFlags(Object.fromEntries(addedEnv)),
      ...programArguments(rest),
    ],
  };
}

function replaceBin(options: readonly string[], bin: string): string[] {
  return options.map((arg, index) => {
    if (options[index - 1] === "--bin") return bin;
    return arg.startsWith("--bin=") ? `--bin=${bin}` : arg;
  });
}

/** Returns a request with further flags, which the user has not given. */
export function withFlags<T extends Flags>(
  line: CommandLine<T>,
  request: Request<T>,
  flags: readonly string[],
): Request<T> {
  const { parsed, args } = request;
  const added = parseWithoutHelp(line, flags);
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

/** Whether an argument is a flag whose value is the next argument. */
export function takesValue(flags: Flags, arg: string | undefined): boolean {
  return Object.entries(flags).some(([name, { value, short }]) => {
    const isShortForm = short !== undefined && arg === `-${short}`;
    return value !== undefined && (arg === `--${name}` || isShortForm);
  });
}

/** Returns the position of `--`, or else the number of arguments. */
export function endOfOptions(args: readonly string[]): number {
  const index = args.indexOf("--");
  return index === -1 ? args.length : index;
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

/** Joins arguments for a shell, and adds the seed and the date unless they are given. */
export function withSeed(
  args: readonly string[],
  { seed, date }: { seed: number; date?: string | undefined },
): string {
  const options = args.slice(0, endOfOptions(args));
  const given = options.map((word) => word.split("=")[0]);
  const added: string[] = [];
  if (!given.includes("--seed")) added.push("--seed", String(seed));
  if (date !== undefined && !given.includes("--date")) {
    added.push("--date", date);
  }
  return withArguments(args, added).map(quoted).join(" ");
}

/** Tells the user which flags repeat a run. Only a run in virtual time has a date. */
export function describeRepeat(seed: number, date: string | undefined): string {
  return date ? `add --seed ${seed} --date ${date}` : `add --seed ${seed}`;
}

/** Returns an `--env` flag for each variable. */
export function envFlags(env: NodeCommand["env"] = {}): string[] {
  return Object.entries(env).flatMap((pair) => ["--env", pair.join("=")]);
}

/** Returns the end of a command line that passes arguments to the program. */
export function programArguments(args: readonly string[]): string[] {
  return args.length > 0 ? ["--", ...args] : [];
}

/**
 * Creates the error for a challenge that doesn't exist, or that the command
 * can't run.
 *
 * @param known The challenges that the command can run.
 */
export function unknownChallenge(
  word: string,
  known: readonly string[] = [...CHALLENGES.keys()],
): UsageError {
  const problem = CHALLENGES.has(word)
    ? `challenge ${word} can't be checked in this way`
    : `there is no challenge '${word}'`;
  return new UsageError(`${problem}: choose one of ${known.join(", ")}`);
}
