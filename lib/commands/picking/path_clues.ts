/**
 * Guesses from a program's path which challenges it solves. A challenge has a number,
 * and may have parts: "3c" is a part of challenge 3. The patterns in this file apply
 * to a path that is split into words, such as "cmd / 3c fault tolerant broadcast".
 */
import { relative } from "node:path";
import { CHALLENGES } from "../../testing/maelstrom/challenges.ts";

/** For each challenge number, the words in a path that name its workload. */
const WORKLOADS = {
  1: /echo/,
  2: /uniq|\b[ug]?uids?\b|\bids?\b|(^|\/ )generate$/,
  3: /broadcast/,
  4: /counter|\bgcount\b|grow only/,
  5: /kafka|replicated log/,
  6: /\b(txn?|transaction)s?\b/,
};
/**
 * Maps words from the challenges' titles to the challenges that they can mean.
 * The first match wins.
 */
const TITLES: readonly (readonly [RegExp, readonly string[]])[] = [
  [/\bsingle/, ["3a", "5a", "6a"]],
  [/\beffic.* (1|i)\b/, ["3d"]],
  [/\beffic.* (2|ii)\b/, ["3e"]],
  [/\beffic/, ["3d", "3e", "5c"]],
  [/\bfault/, ["3c"]],
  [/uncommitted/, ["6b"]],
  [/committed/, ["6c"]],
  [/\bmulti/, ["3b", "5b", "6b", "6c"]],
];
/** Captures the digits and any letters at the start of a path segment, as in "3" or "challenge 3bc". */
const LEADING_NUMBER =
  /(?<=^|\/ )(?:(?:c|ch|chall?|challenge) ?)?(\d+)(?: ?([a-e]{1,5}))?\b/;
/** Captures the digit and the letters of "3c" anywhere. A digit alone could mean anything there. */
const INNER_NUMBER = /\b(\d)([a-e]{1,5})\b/;
const NUMBER = new RegExp(
  `${LEADING_NUMBER.source}|${INNER_NUMBER.source}`,
  "g",
);
/** Matches several challenges in a row, such as "3a 3c", "5b and c" or "1 to 4". */
const SERIES =
  /\b\d[a-e]+( (to |and )?(\d[a-e]+|[a-e])\b)+|\b\d[a-e]* (to|and) \d[a-e]*\b/;
/** Matches Maelstrom workloads that are not among the challenges. */
const OTHER_WORKLOAD = /\b(\d[f-z]|raft|datomic|pn\w*|g?set|lin|append)\b/;
/** Matches the words for tests, analyses and other helpers. */
const HELPER_WORD =
  /tests?|spec|bench\w*|plots?|analy[sz]\w*|visuali\w*|stats|report|client|check(er)?|run|lib|utils?|tools?|scripts?/;
/** Matches the words for discarded code. */
const DISCARDED_WORD = /old|archived?|backup/;
/**
 * Matches words that suggest a helper tool or discarded code, not a solution.
 */
const TOOL = new RegExp(
  String.raw`\b(${HELPER_WORD.source}|${DISCARDED_WORD.source})\b`,
);
/** Matches a challenge's number, its letters, or both, as in "3c". */
const NUMBER_WORD = /\d*[a-e]*/;
/** Matches the words that fit any challenge. */
const FILLER_WORD = /challenge|ch|part|maelstrom|node|to|and/;
/** Matches the words in the titles of the challenges, and their short forms. */
const TITLE_WORD =
  /echo|unique|[ug]?u?ids?|broadcast|g|grow|only|g?counter|kafka|style|log|txn?|transactions?|single|multi|fault|tolerant|efficient|read|(un)?committed/;
/**
 * Matches a word that is typical of a solution's name: a challenge number such
 * as "3c", a word from a challenge's title, or a filler such as "part".
 */
const USUAL_WORD = new RegExp(
  `^(${NUMBER_WORD.source}|${FILLER_WORD.source}|${TITLE_WORD.source})$`,
);
/** Matches the names that any program, source folder or language has. */
const GENERIC_NAME =
  /main|index|node|app|server|service|solution|program|src|go|rust|python|js/;
/** Matches a folder of commands, with the command's name if that ends the path. */
const COMMAND_FOLDER = /(cmd|bin)( \/ [^/]+$)?/;
/**
 * Matches trailing path segments that don't identify a challenge, such as
 * "main", "src / app" or "cmd / anything".
 */
const GENERIC_ENDING = new RegExp(
  `( / (maelstrom )?(${GENERIC_NAME.source}|${COMMAND_FOLDER.source}))+$`,
);

/** Matches a part's letter as the last word, as in "broadcast b". */
const LAST_LETTER = /(?:^| )([a-e])$/;
/** Matches the place before a capital in "kafkaLog". */
const CAMEL_CASE = /(?<=[a-z])(?=[A-Z])/g;
/**
 * Matches punctuation, and the places between letters and digits, as in "part3"
 * and "3echo". The letters of parts stay with their number, as in "3abc".
 */
const WORD_BREAK =
  /[^a-z\d/\\]+|(?<=[a-z])(?=\d)|(?<=\d)(?=[a-z]{3})(?![a-e]+(?![a-z]))/g;
/** A larger number is no position in a sequence, but for example a year. */
const MAX_POSITION = 99;

/** The clues that a program's path gives about the challenges it solves. */
export interface PathClues {
  /** The challenges' numbers, without letters. */
  numbers: string[];
  /**
   * The exact challenges, such as "3c". If this is empty, the program may solve
   * any part of `numbers`.
   */
  ids: string[];
  /**
   * The parent folder of the path segment that contains a number. The programs
   * in such a folder may simply be numbered in sequence.
   */
  numberedIn: string | undefined;
  /**
   * Whether the number looks like a position in a sequence rather than a
   * challenge number, as in 04-broadcast or 07-x.
   */
  isPositionOnly: boolean;
  /** Whether the path names a workload, such as "broadcast". */
  hasWorkload: boolean;
  /**
   * Whether the last path segment neither hints at a challenge nor is generic
   * like "main". For example, 3d/tree.py is probably a helper module.
   */
  lacksClue: boolean;
  /**
   * Whether the last path segment has only words that match `USUAL_WORD`. This
   * is true for broadcast.py, but not for broadcast_latency.py.
   */
  isPlain: boolean;
  /** Whether the path suggests a helper tool or discarded code. */
  isTool: boolean;
  /** Whether the clues are too weak or contradictory to pick this program. */
  isDoubtful: boolean;
}

/** Returns the number of a challenge, such as "3" for "3c". */
export function challengeNumber(id: string): string {
  return id.charAt(0);
}

/** Reads the part of a program's path that is below `folder`. */
export function readPathClues(path: string, folder: string): PathClues {
  const wholeText = splitIntoWords(relative(folder, path));
  const text = dropGenericEnding(wholeText);
  const matches = findMatches(text);
  const series = findSeries(lastSegmentWithDigit(text));
  const { numbers, ids, isPosition, isContradictory } = series
    ? readAsSeries(series, matches)
    : readAsOneChallenge(matches);
  const name = lastSegment(text);
  const lacksClue = !hasClue(name);
  const isTool = TOOL.test(wholeText);
  return {
    numbers,
    ids,
    numberedIn: matches.numberedIn,
    // A tool's number says nothing about the numbering of the solutions.
    isPositionOnly: isPosition && !isTool,
    hasWorkload: matches.workloads.length > 0,
    lacksClue,
    isPlain: name.split(" ").every((word) => USUAL_WORD.test(word)),
    isTool,
    isDoubtful: lacksClue || isTool || isContradictory ||
      OTHER_WORKLOAD.test(wholeText),
  };
}

/** Drops an ending such as "/ main", unless it names a challenge, as in "cmd / echo". */
function dropGenericEnding(text: string): string {
  return hasClue(lastSegment(text)) ? text : text.replace(GENERIC_ENDING, "");
}

/** The challenges that a path names. */
interface Reading extends Pick<PathClues, "numbers" | "ids"> {
  /** Whether the path's number may be a position, and is not that of its challenge. */
  isPosition: boolean;
  /** Whether the path also names another workload, or only parts that its challenge lacks. */
  isContradictory: boolean;
}

/** Reads a path that lists several challenges, such as "3a-3c". */
function readAsSeries(ids: string[], { workloads }: Matches): Reading {
  const numbers = ids.map(challengeNumber);
  const isContradictory = workloads.some((number) => !numbers.includes(number));
  return { numbers, ids, isPosition: false, isContradictory };
}

/** Reads a path that names at most one challenge, such as "3c" or "broadcast". */
function readAsOneChallenge(matches: Matches): Reading {
  const { digits, workloads } = matches;
  // A workload's name counts for more than a number, which may be a position, as in 04-broadcast.
  const number = workloads[0] ??
    Object.keys(WORKLOADS).find((known) => known === digits);
  const parts = namedParts(matches, number ?? "");
  // For a challenge without parts, the digits are the whole id.
  const possibleIds = [digits, ...parts ?? []].filter((id) => id !== undefined);
  const ids = keepIdsOfChallenge(number, possibleIds);
  const hasUnknownParts = parts !== undefined && ids.length === 0;
  return {
    numbers: number === undefined ? [] : [number, ...workloads],
    ids,
    isPosition: digits !== undefined && digits !== number &&
      Number(digits) <= MAX_POSITION,
    isContradictory: workloads.length > 1 || hasUnknownParts,
  };
}

/** Returns the parts of one challenge that a heading, a target or a path names. */
export function partsNamedIn(name: string, number: string): string[] {
  const text = splitIntoWords(name);
  const matches = findMatches(text);
  const parts = findSeries(text) ??
    namedParts(matches, matches.digits ?? number);
  return keepIdsOfChallenge(number, parts ?? []);
}

/** Returns the parts that the letters name, as in "3bc", or else those that fit a word of a title. */
function namedParts(
  { letters, titleIds }: Matches,
  number: string,
): readonly string[] | undefined {
  return letters ? [...letters].map((letter) => number + letter) : titleIds;
}

/** Keeps the ids that exist, and that belong to the challenge `number`. */
function keepIdsOfChallenge(
  number: string | undefined,
  ids: readonly string[],
): string[] {
  return ids
    .filter((id) => challengeNumber(id) === number && CHALLENGES.has(id));
}

/** Splits a path into words, such as "cmd / 3c fault tolerant broadcast". */
function splitIntoWords(path: string): string {
  const withoutExtension = path.replace(/\.[a-z]+$/, "");
  const words = withoutExtension.replace(CAMEL_CASE, " ").toLowerCase()
    .replace(WORD_BREAK, " ");
  const segments = words.replace(/ *[/\\] */g, " / ");
  const withoutLeadingZeros = segments.replace(/\b0+(?=\d)/g, "");
  return withoutLeadingZeros.trim();
}

function lastSegment(text: string): string {
  return text.split(" / ").at(-1) ?? text;
}

function lastSegmentWithDigit(text: string): string {
  return text.split(" / ").findLast((segment) => /\d/.test(segment)) ?? "";
}

/** Returns the segments before the one at `offset`, with their last slash. The first segment has the parent "". */
function parentAt(text: string, offset: number): string {
  const slash = text.lastIndexOf("/", offset);
  return slash === -1 ? "" : text.slice(0, slash + 1);
}

function hasClue(name: string): boolean {
  const { digits, letters, titleIds, workloads } = findMatches(name);
  if (digits || letters || titleIds) return true;
  return workloads.length > 0 || SERIES.test(name);
}

/** The matches of this file's patterns in one path. */
interface Matches {
  /** The last number that may name a challenge. */
  digits: string | undefined;
  /** The letters of that number's parts, or else a letter that ends the path. */
  letters: string | undefined;
  /** The parent of the segment that contains `digits`. */
  numberedIn: string | undefined;
  /** The numbers of the challenges whose workloads appear in the path. */
  workloads: string[];
  /** The challenges that match a title word in the path, such as "fault". */
  titleIds: readonly string[] | undefined;
}

function findMatches(text: string): Matches {
  const last = [...text.matchAll(NUMBER)].at(-1);
  const [, leadingDigits, leadingLetters, innerDigit, innerLetters] = last ??
    [];
  const [, titleIds] = TITLES.find(([words]) => words.test(text)) ?? [];
  return {
    digits: leadingDigits ?? innerDigit,
    letters: leadingLetters ?? innerLetters ?? LAST_LETTER.exec(text)?.[1],
    numberedIn: last ? parentAt(text, last.index) : undefined,
    workloads: Object.entries(WORKLOADS)
      .filter(([, words]) => words.test(text))
      .map(([number]) => number),
    titleIds,
  };
}

/**
 * Returns the challenges in a name that lists several. Exactly two, as in "3a
 * 3c", are read as a range, unless "and" joins them.
 */
function findSeries(name: string): string[] | undefined {
  const [series] = SERIES.exec(name) ?? [];
  if (series === undefined) return undefined;
  const listed = expandSeries(series);
  const [first = "", last = ""] = listed;
  const isRange = listed.length === 2 && !series.includes(" and ");
  const isListed = (id: string) => listed.some((start) => id.startsWith(start));
  const isBetween = (id: string) => isRange && first < id && id < last;
  const ids = [...CHALLENGES.keys()]
    .filter((id) => isListed(id) || isBetween(id));
  return ids.length > 0 ? ids : undefined;
}

/** Turns "3ab and c" into "3a", "3b" and "3c", and "1 to 4" into "1" and "4". */
function expandSeries(series: string): string[] {
  const ids: string[] = [];
  let number = "";
  for (const word of series.split(/ (?:to |and )?/)) {
    number = /^\d/.exec(word)?.[0] ?? number;
    const letters = word.match(/[a-e]/g);
    if (letters) ids.push(...letters.map((letter) => number + letter));
    else ids.push(number);
  }
  return ids;
}
