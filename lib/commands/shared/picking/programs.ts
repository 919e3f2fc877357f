/** Chooses the program for each challenge from the folder of `--bin`. */
import { join, relative, resolve } from "node:path";
import { CHALLENGES } from "../../../testing/maelstrom/challenges.ts";
import { type Found, programsIn } from "../../../tools/languages/programs.ts";
import { isFile } from "../../../tools/languages/shared/folders.ts";
import {
  NotOneProgram,
  ProgramError,
} from "../../../tools/languages/shared/toolchain.ts";
import { sourceAt } from "../../../tools/languages/source.ts";
import { groupBy } from "../../../util/group_by.ts";
import { quoted } from "../../../util/shell.ts";
import { programOf, staleBuildOf } from "../program.ts";
import {
  fits,
  type NamedFile,
  type Picked,
  pickProgram,
  preferring,
  type Stated,
  winsTies,
  withNames,
} from "./pick_program.ts";
import { pickStated } from "./stated/pick.ts";
import { statementsIn } from "./stated/statements.ts";
import { programText } from "../table/table.ts";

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
  const isChallenge = id !== undefined && CHALLENGES.has(id);
  const found = isChallenge || !sourceAt(bin) ? programsIn(bin) : [];
  const files = withNames(found, bin);
  const newest = (program: string) => newestFor(program, bin, warn);
  if (isChallenge) {
    const [own] = await picksFor([id], [id], bin, found, warn);
    if (own?.program && own.stated) {
      warn(`the program for challenge ${id} is ${programText(own)}`);
      return await prepare(newest(own.program), own.stated);
    }
  }
  if (files.length === 0) return await prepare(bin);
  if (!isChallenge) {
    return await prepare(newest(withoutChallenge(bin, files, warn)));
  }
  const { program, candidates } = pickNamed(id, files);
  // If the matching files are in a language that Gyre doesn't compile, building
  // the folder would ignore them.
  const isOverlooked = candidates.length > 0 && !candidates.some(sourceAt);
  if (sourceAt(bin) && (!isOverlooked || isProgram(files))) {
    try {
      const task = await prepare(bin);
      if (programsOf(files).length > 1 && candidates.length > 0) {
        warn(
          `this is the default program of ${bin}. For one that is named after challenge ${id}, use --bin ${
            candidates.map(quoted).join(" or ")
          }`,
        );
      }
      return task;
    } catch (error) {
      const hasChoice = candidates.length + programsOf(files).length > 0;
      if (!(error instanceof NotOneProgram && hasChoice)) throw error;
    }
  }
  if (program === undefined) {
    if (candidates.length === 0) throw noneNamed(bin, [id], files);
    throw new ProgramError(
      `the program for challenge ${id} is unclear: ${
        adviceOn(candidates)
      }. To record your choice:\n  gyre test ${id} --bin ${
        quoted(candidates[0]!)
      } --save`,
    );
  }
  if (program !== bin) warn(`the program for challenge ${id} is ${program}`);
  return await prepare(newest(program));
}

/** Replaces an old build that Gyre has picked with its source, if Gyre can start that. */
function newestFor(
  program: string,
  bin: string,
  warn: (text: string) => void,
): string {
  const found = program !== bin && staleBuildOf(resolve(program))?.source;
  if (!found) return program;
  const source = join(bin, relative(bin, found));
  try {
    programOf(source, []);
  } catch (error) {
    if (error instanceof ProgramError) return program;
    throw error;
  }
  warn(`${program} is out of date, so Gyre tests ${source}`);
  return source;
}

/**
 * Returns the folder's main program, or its only script. Without a challenge, Gyre can't pick one
 * by its name.
 */
function withoutChallenge(
  bin: string,
  files: readonly NamedFile[],
  warn: (text: string) => void,
): string {
  const runnable = files.filter(isRunnable);
  const [only, second] = runnable;
  const isAlone = only && !second && !only.isTool && !only.isDoubtful;
  const { path } = isAlone ? only : mainProgramOf(files) ?? {};
  if (path !== undefined && path !== bin) warn(`the program is ${path}`);
  const candidates = runnable.map(({ path }) => path);
  if (path !== undefined || candidates.length === 0) return path ?? bin;
  throw new ProgramError(
    `the program in ${bin} is unclear: ${adviceOn(candidates)}`,
  );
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
 * @param command The command as the user types it, for an example in an error.
 * @param hasOthers Whether the table has further rows, whose programs are known.
 * @throws {UsageError} No row has a program.
 */
export async function programsFor(
  ids: readonly string[],
  named: readonly string[],
  bin: string,
  command?: string,
  hasOthers = false,
): Promise<Programs> {
  if (ids.length === 0) return { picks: [], others: [] };
  const found = programsIn(bin);
  const files = withNames(found, bin);
  const warn = (text: string) => console.error(`${command ?? "gyre"}: ${text}`);
  const picks = await picksFor(ids, named, bin, found, warn);
  const offered = picks.flatMap(({ candidates }) => candidates);
  if (offered.length === 0 && !hasOthers) {
    throw noneNamed(bin, ids, files, command);
  }
  const unsolved = ids.filter((_, i) => picks[i]!.candidates.length === 0);
  const others = files.filter((file) =>
    !offered.includes(file.path) &&
    (named.includes("all") && !offered.includes(bin) && isRunnable(file) ||
      unsolved.some((id) => fits(file, id)))
  );
  for (const [program, same] of groupBy(picks, (one) => one.program)) {
    const newest = program && newestFor(program, bin, warn);
    for (const picked of same) picked.program = newest;
  }
  return { picks, others: others.map(({ path }) => path) };
}

/** Picks by the names of the files, and corrects that with the repository's own commands. */
async function picksFor(
  ids: readonly string[],
  named: readonly string[],
  bin: string,
  found: readonly Found[],
  warn: (text: string) => void,
): Promise<Picked[]> {
  const files = withNames(found, bin);
  const byName = ids.map((id) => pickProgram(id, files));
  // Use --bin as it is if no file is named after these challenges, and it is
  // either a program or a folder whose compiler can choose one.
  const isBin = byName.every(({ candidates }) => candidates.length === 0) &&
    (files.length === 0 || isProgram(files) ||
      sourceAt(bin) && !named.includes("all"));
  const top = isBin && isProgram(files) &&
    programsOf(files).find(({ isAtTop }) => isAtTop)!.path;
  const commands = (await statementsIn(bin, found, warn))
    .map((one) => one.program === top ? { ...one, program: bin } : one);
  const statements = commands.filter(({ isSkipped }) => !isSkipped);
  const skippedFor = (id: string) =>
    commands.find((one) => one.isSkipped && one.ids.includes(id));
  const main = mainProgramOf(files);
  // A first solution such as echo.py often answers any request, so it is not asked about others.
  const isAlone = main && !main.ignoresInput && main.numbers.length === 0 &&
    byName.every(({ program = main.path }) => program === main.path);
  const picks = ids.map((id, i) => {
    let picked = byName[i]!;
    if (isBin && (files.length > 0 || statements.length === 0)) {
      picked = { program: bin, candidates: [bin], isForAll: true };
    } else if (named.includes(id) || isAlone) picked = pickNamed(id, files);
    const isExact = files.some(({ path, ids }) =>
      path === picked.program && (id.length === 1 || ids.includes(id))
    );
    const stated = pickStated(id, statements, picked, isExact);
    // A skipped command still shows that the challenge has a solution.
    return stated.candidates.length === 0 && skippedFor(id)
      ? { program: undefined, candidates: picked.candidates }
      : stated;
  });
  const skipped = ids.filter((_, i) => !picks[i]!.stated).map(skippedFor).find(
    Boolean,
  )?.stated.origin;
  if (skipped) {
    warn(
      `skipping the command in ${skipped.file}:${skipped.line}, because only running it would tell its arguments and variables. If your program needs some, add --env NAME=VALUE or -- ARGUMENTS`,
    );
  }
  // Learners often solve the first challenges in the folder's own program, and add others later.
  const own = programsOf(files).find(({ isAtTop, numbers }) =>
    isAtTop && numbers.length === 0
  );
  if (
    !own || isBin || !isProgram(files) || !named.includes("all") ||
    statements.some(({ program }) => program === own.path)
  ) return picks;
  const isOpen = (id: string) =>
    ids.every((other, i) =>
      other[0] !== id[0] || picks[i]!.candidates.length === 0
    );
  return picks.map((picked, i) =>
    isOpen(ids[i]!) && !named.includes(ids[i]!)
      ? { program: own.path, candidates: [], isForAll: true, isGuess: true }
      : picked
  );
}

/** Picks the program for a challenge that the user has named. That may be a folder's main program, whatever its name. */
function pickNamed(id: string, files: readonly NamedFile[]): Picked {
  const picked = pickProgram(id, files);
  const only = mainProgramOf(files);
  if (picked.program || !only) return picked;
  // If the main program isn't named after a challenge, it may import the files
  // that are, so those don't compete with it.
  const hasRival = only.numbers.length > 0 &&
    files.some((other) => other !== only && fits(other, id));
  return hasRival
    ? picked
    : { program: only.path, candidates: [only.path], isForAll: true };
}

/**
 * Returns a folder's only program, or the one that its manifest names. Returns
 * `undefined` if another program there is named after a challenge.
 */
function mainProgramOf(files: readonly NamedFile[]): NamedFile | undefined {
  const programs = programsOf(files);
  const [main, second] = [
    (one: NamedFile) => one.isDeclared === true,
    winsTies,
  ].reduce(preferring<NamedFile>, programs);
  const hasRival = programs.some((one) =>
    one !== main && one.numbers.length > 0 && !one.isTool
  );
  return main && !second && !main.isTool && !hasRival ? main : undefined;
}

function programsOf(files: readonly NamedFile[]): NamedFile[] {
  return files.filter(({ kind }) => kind === "program");
}

export function isRunnable({ kind }: NamedFile): boolean {
  return kind === "program" || kind === "script";
}

/**
 * Returns the path of the only program of a module, which its compiler would pick.
 * Unlike the module's own path, that stays right when the module gets a second one.
 */
export function exactProgram(bin: string): string {
  const { compiler } = sourceAt(bin) ?? {};
  const files = compiler ? withNames(programsIn(bin), bin) : [];
  const [only, second] = programsOf(files).filter(({ path }) =>
    sourceAt(path)?.compiler === compiler
  );
  return only && !second && !isProgram(files) ? only.path : bin;
}

/** Returns the script for a challenge in a folder that no build tool can turn into a program. */
export function scriptIn(folder: string, id: string): string | undefined {
  if (sourceAt(folder)) return undefined;
  const files = withNames(programsIn(folder), folder);
  const isBuilt = files.some(({ path, alias }) => alias || !isFile(path));
  return isBuilt ? undefined : pickNamed(id, files).program;
}

/** Whether a path names a folder that is a program itself. */
export function isProgramFolder(bin: string): boolean {
  return isProgram(withNames(programsIn(bin), bin));
}

/** Whether a folder is a program itself, as a Go package or a crate can be. */
function isProgram(files: readonly NamedFile[]): boolean {
  const [own, second] = programsOf(files).filter(({ isAtTop }) => isAtTop);
  return own !== undefined && !own.isTool && second === undefined;
}

function noneNamed(
  bin: string,
  ids: readonly string[],
  files: readonly NamedFile[],
  command?: string,
): ProgramError {
  const which = ids.length === 1 ? `challenge ${ids[0]}` : "these challenges";
  const candidates = files.filter((file) =>
    isRunnable(file) || ids.some((id) => fits(file, id))
  ).map(({ path }) => path);
  const advice = candidates.length > 0
    ? adviceOn(candidates)
    : "name the program itself";
  const likely = programsOf(files).find((one) =>
    !one.isTool && !one.ignoresInput && one.numbers.length === 0
  );
  const example = command && likely
    ? `. For example:\n  ${command} ${ids[0]} --bin ${quoted(likely.path)}${
      command === "gyre test" ? " --save" : ""
    }`
    : "";
  return new ProgramError(
    `no program in ${bin} is named after ${which}: ${advice}${example}`,
  );
}

/** Tells the user how to run one of the candidates. */
export function adviceOn(candidates: readonly string[]): string {
  const paths = candidates.map(quoted).join(", ");
  return candidates.length > 1
    ? `name one of ${paths}`
    : `name ${paths} if you mean it`;
}
