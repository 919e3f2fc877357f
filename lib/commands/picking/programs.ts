/** Chooses the program for each challenge from the folder of `--bin`. */
import { CHALLENGES } from "../../testing/maelstrom/challenges.ts";
import { programsIn } from "../../tools/languages/programs.ts";
import {
  NotOneProgram,
  ProgramError,
} from "../../tools/languages/shared/program_errors.ts";
import { sourceAt } from "../../tools/languages/source.ts";
import { memoized } from "../../util/memoized.ts";
import { isNonEmpty } from "../../util/non_empty.ts";
import { quoted } from "../../tools/util/shell.ts";
import {
  findMainProgram,
  findTopProgram,
  isProgram,
  isRunnable,
  namedFilesIn,
  pickNamed,
} from "./main_program.ts";
import { onlyItem } from "./narrow_down.ts";
import { preferNewerSource } from "./newer_source.ts";
import {
  fits,
  listCandidateFiles,
  type NamedFile,
  type Picked,
  type Stated,
} from "./pick_program.ts";
import { type Folder, pickAll } from "./picks.ts";
import {
  adviceOn,
  describeProgram,
  noProgramError,
  unclearProgramError,
} from "./words.ts";

/**
 * Finds the program for a single challenge, and passes it to `prepare`. The
 * repository's own commands come first, then the default program of the
 * folder's build tool, then the names of the files.
 *
 * @param prepare Throws {@linkcode NotOneProgram} if the source contains
 * several programs.
 * @throws {UsageError} It is unclear which program the user means.
 */
export async function withProgramFor<Task>(
  id: string | undefined,
  bin: string,
  prepare: (program: string, stated?: Stated) => Promise<Task>,
  warn: (text: string) => void,
): Promise<Task> {
  if (id === undefined || !CHALLENGES.has(id)) {
    return await prepare(pickWithoutChallenge(bin, warn));
  }
  const folder = readFolder(bin);
  const picked = (await pickAll([id], [id], folder, warn)).get(id);
  if (picked?.program && picked.stated) {
    warn(`the program for challenge ${id} is ${describeProgram(picked)}`);
    return await prepare(
      preferNewerSource(picked.program, bin, warn),
      picked.stated,
    );
  }
  // Without files to choose from, `--bin` itself must be the program.
  if (folder.files.length === 0) return await prepare(bin);
  return await withDefaultOrNamed(id, folder, prepare, warn);
}

/** Prepares the folder's default program if it has one, and otherwise the one that is named after the challenge. */
async function withDefaultOrNamed<Task>(
  id: string,
  folder: Folder,
  prepare: (program: string) => Promise<Task>,
  warn: (text: string) => void,
): Promise<Task> {
  const { bin, files } = folder;
  const { program, candidates } = pickNamed(id, files);
  const programCount = files.filter(isProgram).length;
  const hasAlternatives = candidates.length > 0 || programCount > 0;
  if (mayHaveDefaultProgram(folder, candidates)) {
    try {
      const task = await prepare(bin);
      if (programCount > 1 && candidates.length > 0) {
        const others = candidates.map(quoted).join(" or ");
        warn(
          `this is the default program of ${bin}. For one that is named after challenge ${id}, use --bin ${others}`,
        );
      }
      return task;
    } catch (error) {
      // If the folder has no default program, the files' names decide below.
      if (!(error instanceof NotOneProgram && hasAlternatives)) throw error;
    }
  }
  if (program === undefined) {
    if (isNonEmpty(candidates)) throw unclearProgramError(id, candidates);
    throw noProgramError(bin, [id], files);
  }
  if (program !== bin) warn(`the program for challenge ${id} is ${program}`);
  return await prepare(preferNewerSource(program, bin, warn));
}

function readFolder(bin: string): Folder {
  const found = programsIn(bin);
  return { bin, found, files: listCandidateFiles(found, bin) };
}

/** Whether building the folder itself is worth a try. */
function mayHaveDefaultProgram(
  { bin, files }: Folder,
  candidates: readonly string[],
): boolean {
  if (!sourceAt(bin)) return false;
  // If the matching files are in a language that Gyre doesn't compile, building
  // the folder would ignore them.
  const overlooksCandidates = candidates.length > 0 &&
    !candidates.some((path) => sourceAt(path));
  if (!overlooksCandidates) return true;
  // A folder that is a program itself takes precedence over such files.
  return findTopProgram(files) !== undefined;
}

/**
 * Returns the folder's main program, or its only script. Without a challenge,
 * Gyre can't pick a program by its name. It returns `bin` itself if Gyre can
 * build that, or if it contains no program.
 *
 * @throws {ProgramError} The folder has several programs.
 */
function pickWithoutChallenge(
  bin: string,
  warn: (text: string) => void,
): string {
  if (sourceAt(bin)) return bin;
  const files = namedFilesIn(bin);
  const runnable = files.filter(isRunnable);
  if (runnable.length === 0) return bin;
  const only = onlyItem(runnable);
  const isTrusted = only !== undefined && !only.isTool && !only.isDoubtful;
  const program = isTrusted ? only : findMainProgram(files);
  if (!program) {
    const paths = runnable.map(({ path }) => path);
    throw new ProgramError(
      `the program in ${bin} is unclear: ${adviceOn(paths)}`,
      paths,
    );
  }
  if (program.path !== bin) warn(`the program is ${program.path}`);
  return preferNewerSource(program.path, bin, warn);
}

/** The programs chosen for several challenges. */
export interface Programs {
  /** The program for each challenge, in their order. */
  picks: Picked[];
  /**
   * The files to list as "Not run": programs that no challenge uses, and files
   * named after a challenge that has no program.
   */
  others: string[];
}

/**
 * Chooses the programs for several challenges.
 *
 * @param named The challenges as the user has typed them, possibly with "all".
 * @param command The name of the command, for its warnings.
 * @param hasKnownRows Whether the table has further rows, whose programs are known.
 * @throws {UsageError} No row has a program.
 */
export async function programsFor(
  ids: readonly string[],
  named: readonly string[],
  bin: string,
  command?: string,
  hasKnownRows = false,
): Promise<Programs> {
  if (ids.length === 0) return { picks: [], others: [] };
  const folder = readFolder(bin);
  const warn = (text: string) => console.error(`${command ?? "gyre"}: ${text}`);
  const picks = await pickAll(ids, named, folder, warn);
  const hasCandidate = [...picks.values()]
    .some(({ candidates }) => candidates.length > 0);
  if (!hasCandidate && !hasKnownRows) {
    throw noProgramError(bin, ids, folder.files);
  }
  // Several challenges may share a program, which gets only one warning.
  const preferSource = memoized((program: string) =>
    preferNewerSource(program, bin, warn)
  );
  return {
    picks: [...picks.values()].map(({ program, ...picked }) => ({
      ...picked,
      program: program ? preferSource(program) : program,
    })),
    others: findUnused(picks, named, folder),
  };
}

/** Returns the files for {@linkcode Programs.others}. */
function findUnused(
  picks: ReadonlyMap<string, Picked>,
  named: readonly string[],
  { bin, files }: Folder,
): string[] {
  const offered = [...picks.values()].flatMap(({ candidates }) => candidates);
  const unsolved = [...picks]
    .filter(([, { candidates }]) => candidates.length === 0)
    .map(([id]) => id);
  // If `--bin` itself is the program, the files in it are only its pieces.
  const listsAllPrograms = named.includes("all") && !offered.includes(bin);
  const isWorthListing = (file: NamedFile) =>
    (listsAllPrograms && isRunnable(file)) ||
    unsolved.some((id) => fits(file, id));
  return files.filter(isWorthListing)
    .map(({ path }) => path)
    .filter((path) => !offered.includes(path));
}
