/** Reads the challenges that a program's path stands for. */
import { relative } from "node:path";
import { CHALLENGES } from "../../maelstrom/challenges.ts";

/** The words for the workload of each challenge. */
const WORKLOADS = {
  1: /echo/,
  2: /uniq|\b[ug]?uids?\b|\bids?\b/,
  3: /broadcast/,
  4: /counter|\bgcount\b|grow only/,
  5: /kafka|replicated log/,
  6: /\b(txn?|transaction)s?\b/,
};
/** Words of the challenges' titles, and the parts that they may mean. The first match counts. */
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
/** A number at the start of a name, with the letters of its parts; or one with letters anywhere. */
const NUMBER =
  /(?<=^|\/ )(?:(?:c|ch|chall?|challenge) ?)?(\d+)(?: ?([a-e]{1,5}))?\b|\b(\d)([a-e]{1,5})\b/g;
/** Several challenges in a row, such as "3a 3c", "5b and c" or "1 to 4". */
const SERIES =
  /\b\d[a-e]+( (to |and )?(\d[a-e]+|[a-e])\b)+|\b\d[a-e]* (to|and) \d[a-e]*\b/;
/** Words for other workloads of Maelstrom. */
const OTHER_WORKLOAD = /\b(\d[f-z]|raft|datomic|pn\w*|g?set|lin|append)\b/;
/** Words for tools, and for discarded code. */
const TOOL =
  /\b(tests?|spec|bench\w*|plots?|analy[sz]\w*|visuali\w*|stats|report|client|check(er)?|run|lib|utils?|tools?|scripts?|old|archived?|backup)\b/;
/** The words of the challenges' own names, and of their numbers. */
const USUAL_WORD =
  /^(\d*[a-e]*|challenge|ch|part|maelstrom|node|to|and|echo|unique|[ug]?u?ids?|broadcast|g|grow|only|g?counter|kafka|style|log|txn?|transactions?|single|multi|fault|tolerant|efficient|read|(un)?committed)$/;
/** The end of a path that any node could have, such as "main", "src / app" or "cmd / anything". */
const GENERIC =
  /( \/ (maelstrom )?(main|index|node|app|server|service|solution|program|src|go|rust|python|js|(cmd|bin)( \/ [^/]+$)?))+$/;

/** The meaning of a path. */
export interface Name {
  /** The challenges' numbers, without letters. */
  numbers: string[];
  /** The ids of their parts, such as "3c". Without any, it may solve all parts. */
  ids: string[];
  /** The folder of a name with a number, which may also just count the programs there. */
  numberedIn: string | undefined;
  /** Whether that number is small, but not that of its challenge, as in 04-broadcast or 07-x. */
  onlyCounts: boolean;
  hasWorkload: boolean;
  /** Whether its last part says nothing, and is not generic either: 3d/tree.py is no node. */
  isSilent: boolean;
  /** Whether its last part has no words but those of challenges, unlike broadcast_latency.py. */
  isPlain: boolean;
  isTool: boolean;
  /** Whether it may also mean something else than these challenges. */
  isDoubtful: boolean;
}

export function nameOf(path: string, folder: string): Name {
  const whole = wordsOf(relative(folder, path));
  // In cmd/echo, the last part is not generic.
  const short = whole.replace(GENERIC, "");
  const hasOwnName = saysSomething(whole.split(" / ").at(-1)!);
  const text = hasOwnName ? whole : short;
  const { digits, numberedIn, letters, workloads, title } = cluesIn(text);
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
  const { digits, letters, title, workloads } = cluesIn(name);
  return Boolean(
    digits || letters || title || workloads[0] || SERIES.test(name),
  );
}

interface Clues {
  digits: string | undefined;
  numberedIn: string | undefined;
  letters: string | undefined;
  /** The numbers of the challenges whose workloads it names. */
  workloads: string[];
  /** The ids that its words from a title may mean. */
  title: string[] | undefined;
}

function cluesIn(text: string): Clues {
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

/** Returns the challenges of a name with several. Two of them are a range, unless "and" joins them. */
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
