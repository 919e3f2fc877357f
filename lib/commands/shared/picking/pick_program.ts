/**
 * Picks the program for a challenge by its file name, or none if the choice is
 * unclear.
 */
import { basename, extname } from "node:path";
import type { Found } from "../../../tools/languages/programs.ts";
import type { NodeCommand } from "../../../tools/languages/runtime.ts";
import { type PathClues, pathCluesOf } from "./path_clues.ts";

export type NamedFile = Found & PathClues;

/**
 * The chosen program, if there is a clear one, and the files that the user
 * might mean.
 */
export interface Picked {
  program: string | undefined;
  candidates: string[];
  stated?: Stated | undefined;
  /** Whether nothing ties the program to this challenge, so that it may not solve it. */
  isForAll?: boolean;
  /** Whether it may not even be a node. It runs only if it knows the workload. */
  isGuess?: boolean;
}

/** The way in which one of the repository's own commands starts a program. */
export interface Stated extends Pick<NodeCommand, "args" | "env"> {
  /** The place of that command. */
  origin: { file: string; line: number };
}

/** Returns a folder's programs, and its other files that are named after a challenge. */
export function withNames(
  found: readonly Found[],
  folder: string,
): NamedFile[] {
  // Cargo's build script has a function `main`, but is no node.
  return found.filter(({ path }) => basename(path) !== "build.rs").map(
    (file) => {
      const name = pathCluesOf(file.alias ?? file.path, folder);
      // A script with extra words in its name may be a helper, so trust the name
      // only if the script reads its input, as a node does.
      const mayBeHelper = !name.isPlain && file.ignoresInput === true;
      return { ...file, ...name, isDoubtful: name.isDoubtful || mayBeHelper };
    },
  )
    .filter(({ kind, numbers, isSilent }) =>
      kind === "program" || numbers.length > 0 && !isSilent
    );
}

/** Whether a file's name fits a challenge. */
export function fits({ numbers, ids }: PathClues, id: string): boolean {
  return ids.length > 0 ? ids.includes(id) : numbers.includes(id[0]!);
}

export function pickProgram(id: string, files: readonly NamedFile[]): Picked {
  const programs = files.filter(({ kind, alias }) =>
    kind === "program" && !alias
  );
  // If a program in another language fits the challenge, a script next to it is
  // more likely a helper tool than a solution.
  const rivals = programs.filter((one) => fits(one, id) && !one.isDoubtful);
  const scripts = files.filter(({ kind, path, isTool }) =>
    kind === "script" && !isTool &&
    rivals.every((one) => extname(one.path) === extname(path))
  );
  const picked = pickAmong(id, [...programs, ...scripts]);
  // A build may be old, so source that Gyre can start comes first.
  const built = pickAmong(id, files.filter(({ alias }) => alias));
  if (built.program && !picked.program && rivals.length === 0) return built;
  if (picked.candidates.length > 0) return picked;
  if (built.candidates.length > 0) return built;
  const pathsOf = (wanted: Found["kind"]) =>
    files.filter((one) => one.kind === wanted && !one.isTool && fits(one, id))
      .map(({ path }) => path);
  // A module is no candidate if it serves the programs of the challenge's other parts.
  const hasParts = programs.some(({ numbers }) => numbers.includes(id[0]!));
  const modules = hasParts ? [] : pathsOf("module");
  const foreign = pathsOf("foreign");
  return modules.length > 0 || foreign.length === 0
    ? { program: undefined, candidates: modules }
    : { program: foreign[0], candidates: foreign };
}

function pickAmong(id: string, files: readonly NamedFile[]): Picked {
  // In a folder that also contains 04-broadcast or 07-x, the programs are
  // numbered in sequence, so a bare 04 doesn't mean challenge 4.
  const isCounted = ({ numberedIn }: PathClues) =>
    files.some((one) => one.onlyCounts && one.numberedIn === numberedIn);
  const fitting = files.filter((one) => fits(one, id));
  const sure = fitting.filter((one) =>
    !one.isDoubtful && (one.hasWorkload || !isCounted(one))
  );
  const isExact = ({ ids }: PathClues) => ids.includes(id);
  // "counter-alt" is a variant of "counter". But "kafka-v2" may solve a later
  // part than "kafka".
  const isOriginal = (one: NamedFile) =>
    (id.length === 1 || isExact(one)) &&
    sure.filter((other) => id.length === 1 || isExact(other))
      .every(({ path }) => path.startsWith(one.path.replace(/\.\w+$/, "")));
  const best = [
    isExact,
    ({ kind }: Found) => kind === "program",
    ({ path }: Found) => !/^generate(\.|$)/.test(basename(path)),
    winsTies,
    isOriginal,
  ].reduce(preferring<NamedFile>, sure);
  // Next to kafka-5b, a plain "kafka" could solve 5a or 5c, but hardly both.
  // Use it for the earlier part, and report the later one as unclear.
  const [taken] = files.flatMap(({ ids, isDoubtful }) => isDoubtful ? [] : ids)
    .filter((other) => other[0] === id[0]).sort();
  const isUnclear = !sure.some(isExact) && taken! < id && taken !== `${id[0]}a`;
  const earlier = files.filter(({ ids }) =>
    isUnclear && best.length > 0 && ids.includes(taken!)
  );
  return {
    program: best.length === 1 && !isUnclear ? best[0]!.path : undefined,
    candidates: (best.length > 0 ? [...best, ...earlier] : fitting).map((
      { path },
    ) => path),
  };
}

/**
 * Whether a file is preferred when several fit equally well. TypeScript files
 * and JVM projects lose such ties, for example to JavaScript compiled from
 * them.
 */
export function winsTies({ path, isDeclared, alias }: Found): boolean {
  if (alias) return false;
  return isDeclared ? /\.[cm]?js$/.test(path) : !/\.[cm]?ts$/.test(path);
}

/** Returns the files that pass a test, or all if none does. */
export function preferring<T>(files: T[], test: (file: T) => boolean): T[] {
  return files.some(test) ? files.filter(test) : files;
}
