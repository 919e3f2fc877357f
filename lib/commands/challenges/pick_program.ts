/** Picks the program for a challenge by its name. In doubt, it picks none. */
import { relative } from "node:path";
import { CHALLENGES } from "../../maelstrom/challenges.ts";

/** The words for the workload of each challenge. */
const WORKLOADS = {
  1: /echo/,
  2: /uniq|\b[ug]?uids?\b|\bids?\b/,
  3: /broadcast/,
  4: /counter|\bgcount\b/,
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
  /(?<=^|\/ )(?:(?:c|ch|chall?|challenge) ?)?0?(\d+)(?: ?([a-e]{1,3}))?\b|\b0?(\d)([a-e]{1,3})\b/g;
/** Words for other workloads of Maelstrom, for tools, and for discarded code. */
const OTHER =
  /\b(\d[f-z]|raft|datomic|pn\w*|g?set|lin|append|tests?|spec|bench\w*|plot|client|check|run|lib|utils?|tools?|scripts?|old|archived?|backup)\b/;

/** The challenges that a program's path stands for. */
interface Name {
  path: string;
  /** Their number, without letters. */
  number: string | undefined;
  /** The ids of their parts, such as "3c". Without any, it may solve all parts. */
  ids: string[];
  /** The number in the path, which may also just count the programs. */
  digits: string | undefined;
  hasWorkload: boolean;
  isDoubtful: boolean;
}

/** A program, or else those that may be meant. */
export interface Picked {
  program: string | undefined;
  candidates: string[];
}

/** Returns the program for a challenge, among those in a folder. */
export function pickProgram(
  id: string,
  folder: string,
  programs: readonly string[],
): Picked {
  const names = programs.map((path) => nameOf(path, folder));
  // With 04-broadcast or 07-x beside it, 04 alone doesn't mean challenge 4.
  const counts = names.some(({ digits, number }) =>
    digits && digits !== number
  );
  const own = names.filter(({ number }) => number === id[0]);
  const fitting = own.filter(({ ids }) => ids.length === 0 || ids.includes(id));
  const sure = fitting.filter(({ isDoubtful, hasWorkload }) =>
    !isDoubtful && (hasWorkload || !counts)
  );
  const exact = sure.filter(({ ids }) => ids.includes(id));
  const best = exact.length > 0 ? exact : sure;
  // Beside kafka-5b, kafka is the earlier part or the later one, but not both.
  const taken = own.flatMap(({ ids }) => ids).sort();
  const isUnclear = exact.length === 0 && taken[0]! < id &&
    taken[0] !== `${id[0]}a`;
  return {
    program: best.length === 1 && !isUnclear ? best[0]!.path : undefined,
    candidates: (best.length > 0 ? best : fitting).map(({ path }) => path),
  };
}

function nameOf(path: string, folder: string): Name {
  // Such as "cmd / 3c fault tolerant broadcast".
  const text = relative(folder, path).replace(/\.[a-z]+$/, "")
    .replace(/(?<=[a-z])(?=[A-Z])/g, " ").toLowerCase()
    .replace(/[^a-z\d/\\]+|(?<=[a-z])(?=\d)|(?<=\d)(?=[a-z]{3})/g, " ")
    .replace(/[/\\]/g, " / ").replace(/ \/ (src \/ )?(main|index|node)$/, "");
  const { digits, letters, workloads, title } = cluesIn(text);
  const number = workloads[0] ?? (digits! in WORKLOADS ? digits : undefined);
  const parts = letters ? [...letters].map((one) => number + one) : title;
  const ids = [...digits ? [digits] : [], ...parts ?? []]
    .filter((id) => id[0] === number && CHALLENGES.has(id));
  // The last name must say something, too: 3d/tree.py is no node.
  const last = cluesIn(text.split(" / ").at(-1)!);
  const isSilent = !(last.digits || last.letters || last.title) &&
    last.workloads.length === 0;
  const isDoubtful = isSilent || workloads.length > 1 || OTHER.test(text) ||
    parts !== undefined && ids.length === 0;
  const hasWorkload = workloads.length > 0;
  return { path, number, ids, digits, hasWorkload, isDoubtful };
}

function cluesIn(text: string) {
  const [, first, itsLetters, other, otherLetters] =
    [...text.matchAll(NUMBER)].at(-1) ?? [];
  return {
    digits: first ?? other,
    letters: itsLetters ?? otherLetters ?? /(?:^| )([a-e])$/.exec(text)?.[1],
    workloads: Object.entries(WORKLOADS)
      .flatMap(([number, word]) => word.test(text) ? number : []),
    title: TITLES.find(([words]) => words.test(text))?.[1].split(" "),
  };
}
