/** Picks the program for a challenge by its name. In doubt, it picks none. */
import { extname } from "node:path";
import type { Found } from "../../runtimes/programs.ts";
import { type Name, nameOf } from "./names.ts";

export type NamedFile = Found & Name;

/** A program, or else the files that may be meant. */
export interface Picked {
  program: string | undefined;
  candidates: string[];
  /** Whether the candidates are source that Gyre can't start. */
  isForeign?: boolean;
}

/** Returns a folder's programs, and its other files that are named after a challenge. */
export function withNames(
  found: readonly Found[],
  folder: string,
): NamedFile[] {
  return found.map((file) => {
    const name = nameOf(file.path, folder);
    // A name with further words may be that of a helper, so the script must look like a node.
    const mayBeHelper = !name.isPlain && file.ignoresInput === true;
    return { ...file, ...name, isDoubtful: name.isDoubtful || mayBeHelper };
  })
    .filter(({ kind, numbers, isSilent }) =>
      kind === "program" || numbers.length > 0 && !isSilent
    );
}

/** Whether a file's name fits a challenge. */
export function fits({ numbers, ids }: Name, id: string): boolean {
  return ids.length > 0 ? ids.includes(id) : numbers.includes(id[0]!);
}

export function pickProgram(id: string, files: readonly NamedFile[]): Picked {
  const programs = files.filter(({ kind }) => kind === "program");
  // Beside a program in another language, a script is more likely its tool than a later part.
  const rivals = programs.filter((one) => fits(one, id) && !one.isDoubtful);
  const scripts = files.filter(({ kind, path, isTool }) =>
    kind === "script" && !isTool &&
    rivals.every((one) => extname(one.path) === extname(path))
  );
  const picked = pickAmong(id, [...programs, ...scripts]);
  if (picked.candidates.length > 0) return picked;
  const pathsOf = (wanted: Found["kind"]) =>
    files.filter((one) => one.kind === wanted && !one.isTool && fits(one, id))
      .map(({ path }) => path);
  const [modules, foreign] = [pathsOf("module"), pathsOf("foreign")];
  return modules.length > 0 || foreign.length === 0
    ? { program: undefined, candidates: modules }
    : { program: undefined, candidates: foreign, isForeign: true };
}

function pickAmong(id: string, files: readonly NamedFile[]): Picked {
  // With 04-broadcast or 07-x beside it, 04 alone doesn't mean challenge 4.
  const isCounted = ({ numberedIn }: Name) =>
    files.some((one) => one.onlyCounts && one.numberedIn === numberedIn);
  const fitting = files.filter((one) => fits(one, id));
  const sure = fitting.filter((one) =>
    !one.isDoubtful && (one.hasWorkload || !isCounted(one))
  );
  const isExact = ({ ids }: Name) => ids.includes(id);
  const best = [
    isExact,
    ({ kind }: Found) => kind === "program",
    winsTies,
  ].reduce(preferring, sure);
  // Beside kafka-5b, kafka is the earlier part or the later one, but not both.
  const [taken] = files.flatMap(({ ids, isDoubtful }) => isDoubtful ? [] : ids)
    .filter((other) => other[0] === id[0]).sort();
  const isUnclear = !sure.some(isExact) && taken! < id && taken !== `${id[0]}a`;
  return {
    program: best.length === 1 && !isUnclear ? best[0]!.path : undefined,
    candidates: (best.length > 0 ? best : fitting).map(({ path }) => path),
  };
}

/** TypeScript and projects for the JVM give way to an equal rival, such as the JavaScript that was compiled from them. */
export function winsTies({ path, isDeclared }: Found): boolean {
  return isDeclared ? /\.[cm]?js$/.test(path) : !/\.[cm]?ts$/.test(path);
}

/** Returns the files that pass a test, or all if none does. */
export function preferring(
  files: NamedFile[],
  test: (file: NamedFile) => boolean,
): NamedFile[] {
  return files.some(test) ? files.filter(test) : files;
}
