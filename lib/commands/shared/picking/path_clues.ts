/** Guesses from a program's path which challenges it solves. */
import { relative } from "node:path";
import { CHALLENGES } from "../../../testing/maelstrom/challenges.ts";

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
const TITLES: readonly (readonly [RegExp, string])[] = [
  [/\bsingle/, "3a 5a 6a"],
  [/\beffic.* (1|i)\b/, "3d"],
  [/\beffic.* (2|ii)\b/, "3e"],
  [/\beffic/, "3d 3e 5c"],
  [/\bfault/, "3c"],
  [/uncommitted/, "6b"],
  [/committed/, "6c"],
  [/\bmulti/, "3b 5b 6b 6c"],
];
/**
 * Matches a challenge number. At the start of a path segment, the letters are
 * optional ("3", "challenge 3bc"). Anywhere else, they are required ("3c").
 */
const NUMBER =
  /(?<=^|\/ )(?:(?:c|ch|chall?|challenge) ?)?(\d+)(?: ?([a-e]{1,5}))?\b|\b(\d)([a-e]{1,5})\b/g;
/** Several challenges in a row, such as "3a 3c", "5b and c" or "1 to 4". */
const SERIES =
  /\b\d[a-e]+( (to |and )?(\d[a-e]+|[a-e])\b)+|\b\d[a-e]* (to|and) \d[a-e]*\b/;
/** Matches Maelstrom workloads that are not among the challenges. */
const OTHER_WORKLOAD = /\b(\d[f-z]|raft|datomic|pn\w*|g?set|lin|append)\b/;
/**
 * Matches words that suggest a helper tool or discarded code, not a solution.
 */
const TOOL =
  /\b(tests?|spec|bench\w*|plots?|analy[sz]\w*|visuali\w*|stats|report|client|check(er)?|run|lib|utils?|tools?|scripts?|old|archived?|backup)\b/;
/**
 * Matches a word that is typical of a solution's name: a challenge number such
 * as "3c", a word from a challenge's title, or a filler such as "part".
 */
const USUAL_WORD =
  /^(\d*[a-e]*|challenge|ch|part|maelstrom|node|to|and|echo|unique|[ug]?u?ids?|broadcast|g|grow|only|g?counter|kafka|style|log|txn?|transactions?|single|multi|fault|tolerant|efficient|read|(un)?committed)$/;
/**
 * Matches trailing path segments that don't identify a challenge, such as
 * "main", "src / app" or "cmd / anything".
 */
const GENERIC =
  /( \/ (maelstrom )?(main|index|node|app|server|service|solution|program|src|go|rust|python|js|(cmd|bin)( \/ [^/]+$)?))+$/;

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
  onlyCounts: boolean;
  hasWorkload: boolean;
  /**
   * Whether the last path segment neither hints at a challenge nor is generic
   * like "main". For example, 3d/tree.py is probably a helper module.
   */
  isSilent: boolean;
  /**
   * Whether the last path segment has only words that match `USUAL_WORD`. This
   * is true for broadcast.py, but not for broadcast_latency.py.
   */
  isPlain: boolean;
  isTool: boolean;
  /** Whether the clues are too weak or contradictory to pick this program. */
  isDoubtful: boolean;
}

export function pathCluesOf(path: string, folder: string): PathClues {
  const whole = wordsOf(relative(folder, path));
  // Drop a generic ending, unless it names a challenge, as in cmd/echo.
  const short = whole.replace(GENERIC, "");
  const hasOwnName = saysSomething(whole.split(" / ").at(-1)!);
  const text = hasOwnName ? whole : short;
  const { digits, numberedIn, letters, workloads, title } = matchesIn(text);
  const series = seriesIn(text.split(" / ").findLast((one) => /\d/.test(one)));
  const number = workloads[0] ?? (digits! in WORKLOADS ? digits : undefined);
  const parts = letters ? [...letters].map((one) => number + one) : title;
  const ids = series ?? [...digits ? [digits] : [], ...parts ?? []]
    .filter((id) => id[0] === number && CHALLENGES.has(id));
  const last = text.split(" / ").at(-1)!;
  const isSilent = !saysSomething(last);
  const isTool = TOOL.test(whole);
  const numbers = series?.map((id) => id[0]!) ??
    [number ?? [], workloads].flat();
  return {
    numbers,
    ids,
    numberedIn,
    onlyCounts: !series && !isTool && Number(digits) < 100 && digits !== number,
    hasWorkload: workloads.length > 0,
    isSilent,
    isPlain: last.split(" ").every((word) => USUAL_WORD.test(word)),
    isTool,
    isDoubtful: isSilent || isTool || OTHER_WORKLOAD.test(whole) ||
      workloads.some((one) =>
        series ? !numbers.includes(one) : one !== number
      ) ||
      parts !== undefined && ids.length === 0,
  };
}

/** Returns the parts of one challenge that a heading, a target or a path names. */
export function partsNamedIn(name: string, number: string): string[] {
  const text = wordsOf(name);
  const { digits = number, letters, title = [] } = matchesIn(text);
  const parts = letters ? [...letters].map((one) => digits + one) : title;
  return (seriesIn(text) ?? parts)
    .filter((id) => id[0] === number && CHALLENGES.has(id));
}

/** Splits a path into words, such as "cmd / 3c fault tolerant broadcast". */
function wordsOf(path: string): string {
  return path.replace(/\.[a-z]+$/, "")
    .replace(/(?<=[a-z])(?=[A-Z])/g, " ").toLowerCase()
    .replace(
      /[^a-z\d/\\]+|(?<=[a-z])(?=\d)|(?<=\d)(?=[a-z]{3})(?![a-e]+(?![a-z]))/g,
      " ",
    )
    .replace(/ *[/\\] */g, " / ").replace(/\b0+(?=\d)/g, "").trim();
}

function saysSomething(name: string): boolean {
  const { digits, letters, title, workloads } = matchesIn(name);
  return Boolean(
    digits || letters || title || workloads[0] || SERIES.test(name),
  );
}

interface Matches {
  digits: string | undefined;
  numberedIn: string | undefined;
  letters: string | undefined;
  /** The numbers of the challenges whose workloads appear in the path. */
  workloads: string[];
  /** The challenges that match a title word in the path, such as "fault". */
  title: string[] | undefined;
}

function matchesIn(text: string): Matches {
  const last = [...text.matchAll(NUMBER)].at(-1);
  const [, first, itsLetters, other, otherLetters] = last ?? [];
  return {
    digits: first ?? other,
    numberedIn: last && text.slice(0, last.index).replace(/[^/]*$/, ""),
    letters: itsLetters ?? otherLetters ?? /(?:^| )([a-e])$/.exec(text)?.[1],
    workloads: Object.entries(WORKLOADS)
      .flatMap(([number, word]) => word.test(text) ? number : []),
    title: TITLES.find(([words]) => words.test(text))?.[1].split(" "),
  };
}

/**
 * Returns the challenges in a name that lists several. Exactly two, as in "3a
 * 3c", are read as a range, unless "and" joins them.
 */
function seriesIn(name = ""): string[] | undefined {
  const [series] = SERIES.exec(name) ?? [];
  if (series === undefined) return undefined;
  let digit = "";
  const named = series.split(/ (?:to |and )?/).flatMap((word) => {
    digit = /^\d/.exec(word)?.[0] ?? digit;
    return word.match(/[a-e]/g)?.map((letter) => digit + letter) ?? digit;
  });
  const isRange = named.length === 2 && !series.includes(" and ");
  const ids = [...CHALLENGES.keys()].filter((id) =>
    named.some((start) => id.startsWith(start)) ||
    isRange && named[0]! < id && id < named[1]!
  );
  return ids.length > 0 ? ids : undefined;
}
