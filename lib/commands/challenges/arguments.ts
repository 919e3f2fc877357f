/**
 * Separates the challenges on a command line from the arguments for the user's
 * program.
 */
import { CHALLENGES, workloadOf } from "../../testing/maelstrom/challenges.ts";
import {
  type Arguments,
  type Flags,
  UsageError,
} from "../../util/command_line.ts";
import type { Request } from "./command.ts";
import { commonValues } from "./common_values.ts";

/** Matches anything that looks like a challenge id, such as "3c". */
export const CHALLENGE = /^\d[a-z]?$/i;

/** Matches words such as "3a-3c", "1,2" and "ALL". */
const MALFORMED_CHALLENGES = /^(\d[a-z]?[-,.]+\d?[a-z]?\b|ALL$|All$)/;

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
  const isBeforeOptions = args[0] === word;

  function isChallenge(): boolean {
    if (parsed.given.includes("workload")) {
      const { workload } = commonValues(parsed);
      return isBeforeOptions && isChallengeBesideWorkload(id, workload);
    }
    if (passesNumbersOn && isBareNumber(word)) return isBeforeOptions;
    return CHALLENGE.test(word);
  }

  if (!isChallenge()) return { parsed, challenge: undefined, args };
  return { parsed: { ...parsed, positionals }, challenge: id, args };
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
 * Returns the first argument if it is a malformed list of challenges, such as
 * "3a-3c". With `-w`, such a word goes to the program instead.
 */
export function malformedChallenges<T extends Flags>(
  { given }: Arguments<T>,
  [first = ""]: readonly string[],
): string | undefined {
  const isMalformed = MALFORMED_CHALLENGES.test(first);
  return isMalformed && !given.includes("workload") ? first : undefined;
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
