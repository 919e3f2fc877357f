/**
 * Finds the program that a folder stands for, whatever the names of its files are. The
 * "main program" is the folder's only program, or the one that its manifest names. The
 * "top program" is the folder itself, as with a Go package or a crate.
 */
import { programsIn } from "../../tools/languages/programs.ts";
import { isFile } from "../../tools/languages/shared/folders.ts";
import { sourceAt } from "../../tools/languages/source.ts";
import { narrowDown, onlyItem } from "./narrow_down.ts";
import {
  fits,
  listCandidateFiles,
  type NamedFile,
  type Picked,
  pickProgram,
  winsTies,
} from "./pick_program.ts";

/** Picks the program for a challenge that the user has named. That may be a folder's main program, whatever its name. */
export function pickNamed(id: string, files: readonly NamedFile[]): Picked {
  const picked = pickProgram(id, files);
  const main = findMainProgram(files);
  if (picked.program || !main) return picked;
  // If the main program isn't named after a challenge, it may import the files
  // that are, so those don't compete with it.
  const hasRival = hasChallengeInName(main) &&
    files.some((other) => other !== main && fits(other, id));
  if (hasRival) return picked;
  return { program: main.path, candidates: [main.path], isForAll: true };
}

/**
 * Returns a folder's only program, or the one that its manifest names. Returns
 * `undefined` if that is only a helper tool, or if another solution there is named
 * after a challenge.
 */
export function findMainProgram(
  files: readonly NamedFile[],
): NamedFile | undefined {
  const programs = files.filter(isProgram);
  const isInManifest = ({ isDeclared }: NamedFile) => isDeclared === true;
  const main = onlyItem(narrowDown(programs, [isInManifest, winsTies]));
  if (main === undefined || main.isTool) return undefined;
  const hasRival = programs.some((file) =>
    file !== main && hasChallengeInName(file) && !file.isTool
  );
  return hasRival ? undefined : main;
}

/** Whether a file's path points to a challenge, as "broadcast.py" points to 3. */
function hasChallengeInName({ numbers }: NamedFile): boolean {
  return numbers.length > 0;
}

/** Returns the program that the folder itself is, as a Go package or a crate can be. */
export function findTopProgram(
  files: readonly NamedFile[],
): NamedFile | undefined {
  const top = onlyItem(files.filter((file) => isProgram(file) && file.isAtTop));
  return top?.isTool ? undefined : top;
}

/** Whether a file is certainly the start of a program, for example because it has a function `main`. */
export function isProgram({ kind }: NamedFile): boolean {
  return kind === "program";
}

/** Whether a file is a program, or a script that may be one. */
export function isRunnable({ kind }: NamedFile): boolean {
  return kind === "program" || kind === "script";
}

/** Lists a folder's programs, and its other files that are named after a challenge. */
export function namedFilesIn(folder: string): NamedFile[] {
  return listCandidateFiles(programsIn(folder), folder);
}

/** Whether a path names a folder that is a program itself. */
export function isProgramFolder(bin: string): boolean {
  return findTopProgram(namedFilesIn(bin)) !== undefined;
}

/**
 * Resolves a module with a single program, such as `.`, to that program, such as
 * `cmd/echo`. The result stays right when the module gets a second program. Any other
 * path is returned unchanged.
 */
export function exactProgram(bin: string): string {
  const compiler = sourceAt(bin)?.compiler;
  if (!compiler) return bin;
  const files = namedFilesIn(bin);
  if (findTopProgram(files)) return bin;
  const compiled = files.filter((file) =>
    isProgram(file) && sourceAt(file.path)?.compiler === compiler
  );
  return onlyItem(compiled)?.path ?? bin;
}

/** Returns the script for a challenge in a folder that no build tool can turn into a program. */
export function scriptIn(folder: string, id: string): string | undefined {
  if (sourceAt(folder)) return undefined;
  const files = namedFilesIn(folder);
  // Only the output of a build has an alias.
  const hasBuildOutput = files.some(({ alias }) => alias);
  // A program that is a folder must be built.
  const needsBuild = files.some(({ path }) => !isFile(path));
  if (hasBuildOutput || needsBuild) return undefined;
  return pickNamed(id, files).program;
}
