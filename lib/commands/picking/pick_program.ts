/**
 * Picks the program for a challenge by its file name, or none if the choice is
 * unclear. A "part" is a challenge with a letter, such as 3c. A file with an `alias`
 * is the output of a build, and the alias is the path that carries its clues.
 */
import { basename, extname } from "node:path";
import type { Found } from "../../tools/languages/found.ts";
import type { NodeCommand } from "../../tools/languages/runtime.ts";
import { narrowDown, onlyItem } from "./narrow_down.ts";
import {
  challengeNumber,
  type PathClues,
  readPathClues,
} from "./path_clues.ts";

/** A file of the user, with the clues in its path. */
export type NamedFile = Found & PathClues;

/**
 * The chosen program, if there is a clear one, and the files that the user
 * might mean.
 */
export interface Picked {
  program: string | undefined;
  candidates: string[];
  /** Is set if a command in the repository, for example in a Makefile, names the program. */
  stated?: Stated | undefined;
  /** Whether the program would be picked for any challenge, and so may not solve this one. */
  isForAll?: boolean;
  /** Whether the program may not even be a node. Gyre first asks it whether it knows the workload. */
  isGuess?: boolean;
}

/** The way in which one of the repository's own commands starts a program. */
export interface Stated extends Pick<NodeCommand, "args" | "env"> {
  /** The place of that command. */
  origin: { file: string; line: number };
}

/** Returns a folder's programs, and its other files that are named after a challenge. */
export function listCandidateFiles(
  found: readonly Found[],
  folder: string,
): NamedFile[] {
  // Cargo's build script has a function `main`, but is no node.
  return found.filter(({ path }) => basename(path) !== "build.rs")
    .map((file) => addClues(file, folder))
    .filter((file) => file.kind === "program" || isNamedAfterChallenge(file));
}

function addClues(file: Found, folder: string): NamedFile {
  const clues = readPathClues(file.alias ?? file.path, folder);
  // A script with extra words in its name may be a helper, so trust the name
  // only if the script reads its input, as a node does.
  const mayBeHelper = !clues.isPlain && file.ignoresInput === true;
  return { ...file, ...clues, isDoubtful: clues.isDoubtful || mayBeHelper };
}

function isNamedAfterChallenge({ numbers, lacksClue }: PathClues): boolean {
  return numbers.length > 0 && !lacksClue;
}

/** Whether a file's name fits a challenge. */
export function fits({ numbers, ids }: PathClues, id: string): boolean {
  if (ids.length > 0) return ids.includes(id);
  return numbers.includes(challengeNumber(id));
}

/** Whether a name identifies this exact part, such as 3c. It is always true for a challenge without parts. */
export function namesPart({ ids }: PathClues, id: string): boolean {
  const hasParts = id !== challengeNumber(id);
  return !hasParts || ids.includes(id);
}

/**
 * Picks a source that Gyre can start, because a build may be old. Without a credible
 * source, it picks a build. If there is neither, it offers files that Gyre can't start.
 */
export function pickProgram(id: string, files: readonly NamedFile[]): Picked {
  const credible = findCrediblePrograms(id, files);
  const source = pickAmong(id, listStartableSources(files, credible));
  const hasCredibleSource = source.program !== undefined || credible.length > 0;
  if (hasCredibleSource) return source;

  const build = pickAmong(id, files.filter(({ alias }) => alias));
  if (build.program !== undefined) return build;
  // Neither choice is clear, so the user gets a list of candidates.
  if (source.candidates.length > 0) return source;
  if (build.candidates.length > 0) return build;
  return pickUnstartable(id, files);
}

function isSourceProgram({ kind, alias }: Found): boolean {
  return kind === "program" && !alias;
}

/** Returns the source programs whose names fit a challenge beyond doubt. */
function findCrediblePrograms(
  id: string,
  files: readonly NamedFile[],
): NamedFile[] {
  return files.filter(isSourceProgram)
    .filter((file) => fits(file, id) && !file.isDoubtful);
}

/**
 * Returns the programs and scripts that Gyre can build or start by itself.
 *
 * @param credible The programs whose names fit the challenge beyond doubt.
 */
function listStartableSources(
  files: readonly NamedFile[],
  credible: readonly NamedFile[],
): NamedFile[] {
  // If a program in another language fits the challenge, a script next to it is
  // more likely a helper tool than a solution.
  const isInSameLanguage = ({ path }: Found) =>
    credible.every((program) => extname(program.path) === extname(path));
  const scripts = files
    .filter(({ kind, isTool }) => kind === "script" && !isTool)
    .filter(isInSameLanguage);
  return [...files.filter(isSourceProgram), ...scripts];
}

/** Offers the modules that fit a challenge, or else the source that the user must build. */
function pickUnstartable(id: string, files: readonly NamedFile[]): Picked {
  const fittingPaths = (kind: Found["kind"]) =>
    files.filter((file) => file.kind === kind && !file.isTool && fits(file, id))
      .map(({ path }) => path);
  // A module is no candidate if it serves the programs of the challenge's other parts.
  const hasOtherParts = files.filter(isSourceProgram)
    .some(({ numbers }) => numbers.includes(challengeNumber(id)));
  const modules = hasOtherParts ? [] : fittingPaths("module");
  if (modules.length > 0) return { program: undefined, candidates: modules };
  const foreign = fittingPaths("foreign");
  return { program: foreign[0], candidates: foreign };
}

/** Picks the one trusted file that fits best. Otherwise, it returns only candidates. */
function pickAmong(id: string, files: readonly NamedFile[]): Picked {
  const fitting = files.filter((file) => fits(file, id));
  const trusted = fitting.filter((file) => isTrusted(file, files));
  if (trusted.length === 0) return undecided(fitting);

  const best = keepBestFits(id, trusted);
  const rivals = trusted.some(({ ids }) => ids.includes(id))
    ? []
    : findFilesOfEarlierPart(id, files);
  if (rivals.length > 0) return undecided([...best, ...rivals]);
  const candidates = best.map(({ path }) => path);
  return { program: onlyItem(candidates), candidates };
}

/** Whether a file's name is reason enough to pick it. A number alone is not, if it may be a position. */
function isTrusted(file: NamedFile, files: readonly NamedFile[]): boolean {
  if (file.isDoubtful) return false;
  return file.hasWorkload || !isInSequence(file, files);
}

/** Narrows down the files that fit a challenge. The most important preference comes first. */
function keepBestFits(
  id: string,
  files: readonly NamedFile[],
): readonly NamedFile[] {
  const ofThisPart = files.filter((file) => namesPart(file, id));
  return narrowDown(files, [
    ({ ids }) => ids.includes(id),
    ({ kind }) => kind === "program",
    // "generate" more likely means a generator of code than the request of challenge 2.
    ({ path }) => !/^generate(\.|$)/.test(basename(path)),
    winsTies,
    (file) => isOriginal(file, ofThisPart),
  ]);
}

function undecided(files: readonly NamedFile[]): Picked {
  return { program: undefined, candidates: files.map(({ path }) => path) };
}

/**
 * Whether the programs in a file's folder are numbered in sequence. Next to
 * 04-broadcast or 07-x, a bare 02 doesn't mean challenge 2.
 */
function isInSequence(file: PathClues, files: readonly PathClues[]): boolean {
  return files.some(({ isPositionOnly, numberedIn }) =>
    isPositionOnly && numberedIn === file.numberedIn
  );
}

/**
 * Whether the other files for a part are variants of this one, as "counter-alt"
 * is of "counter". All files must name the part, because "kafka-v2" may solve a later
 * part than "kafka".
 */
function isOriginal(file: NamedFile, ofPart: readonly NamedFile[]): boolean {
  const stem = file.path.replace(/\.\w+$/, "");
  return ofPart.includes(file) &&
    ofPart.every(({ path }) => path.startsWith(stem));
}

/**
 * Returns the files that make a name without a letter unclear for a later part.
 * Next to "kafka-5b", a plain "kafka" could solve 5a or 5c, but hardly both. Gyre
 * uses it for 5a. For 5c, this returns "kafka-5b", and the user must choose.
 */
function findFilesOfEarlierPart(
  id: string,
  files: readonly NamedFile[],
): NamedFile[] {
  const number = challengeNumber(id);
  const [firstNamedPart] = files.filter(({ isDoubtful }) => !isDoubtful)
    .flatMap(({ ids }) => ids)
    .filter((other) => challengeNumber(other) === number)
    .sort();
  if (firstNamedPart === undefined || firstNamedPart >= id) return [];
  // If 5a has a program of its own, the plain name is free for the later parts.
  if (firstNamedPart === `${number}a`) return [];
  return files.filter(({ ids }) => ids.includes(firstNamedPart));
}

/** Whether a file is preferred when several fit equally well. Ties go to the file that needs the least to start. */
export function winsTies({ path, isDeclared, alias }: Found): boolean {
  // A build may be old.
  if (alias) return false;
  // A program from a manifest starts as it is only if it is JavaScript. Any other needs a runner or a build.
  if (isDeclared) return /\.[cm]?js$/.test(path);
  // TypeScript needs a runner, unlike the JavaScript that is compiled from it.
  return !/\.[cm]?ts$/.test(path);
}
