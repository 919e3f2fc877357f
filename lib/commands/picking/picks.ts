/**
 * Picks programs by the names of their files. It then corrects those picks with the
 * `maelstrom test` commands in the repository's scripts, Makefiles and READMEs.
 */
import type { Found } from "../../tools/languages/found.ts";
import { sourceAt } from "../../tools/languages/source.ts";
import { findMainProgram, findTopProgram, pickNamed } from "./main_program.ts";
import { challengeNumber } from "./path_clues.ts";
import {
  type NamedFile,
  namesPart,
  type Picked,
  pickProgram,
} from "./pick_program.ts";
import { pickStated, type StatedCommand } from "./stated/pick.ts";
import { readStatedCommands } from "./stated/statements.ts";

/** The folder of `--bin`, and its files. */
export interface Folder {
  bin: string;
  /** All programs, scripts and modules in the folder. */
  found: readonly Found[];
  /** The programs, and the other files that are named after a challenge. */
  files: readonly NamedFile[];
}

/**
 * Returns the pick for each challenge, in their order.
 *
 * @param requested The challenges as the user has typed them, possibly with "all".
 */
export async function pickAll(
  ids: readonly string[],
  requested: readonly string[],
  folder: Folder,
  warn: (text: string) => void,
): Promise<Map<string, Picked>> {
  const { files } = folder;
  const filenamePicks = ids.map((id) => pickProgram(id, files));
  const mayUseBin = !filenamePicks.some(hasCandidates) &&
    mayBeOneProgram(folder, requested);
  const commands = await readCommands(folder, mayUseBin, warn);
  const context = { folder, requested, filenamePicks, mayUseBin, commands };

  const picks = new Map<string, Picked>();
  for (const id of ids) {
    const initialPick = chooseInitialPick(id, context);
    picks.set(id, correctPick(id, initialPick, files, commands));
  }
  warnOfSkippedCommand(picks, commands, warn);
  if (!mayUseBin && requested.includes("all")) {
    addTopProgramAsGuess(picks, requested, files, commands.usable);
  }
  return picks;
}

/** The repository's `maelstrom test` commands. */
interface Commands {
  usable: StatedCommand[];
  /** Gyre can't follow these, because a script computes their arguments or variables. */
  skipped: StatedCommand[];
}

/** The facts that the picks of all challenges share. */
interface PickContext {
  folder: Folder;
  /** The challenges as the user has typed them, possibly with "all". */
  requested: readonly string[];
  /** The pick for each challenge, judging only by the names of the files. */
  filenamePicks: readonly Picked[];
  /** Whether no file fits a challenge, and `--bin` itself may be the program. */
  mayUseBin: boolean;
  commands: Commands;
}

/** Picks `--bin` itself, the main program, or a file that fits the challenge. */
function chooseInitialPick(id: string, context: PickContext): Picked {
  const { folder, requested, filenamePicks, mayUseBin, commands } = context;
  const { bin, files } = folder;
  // Without a file that fits, `--bin` is the best choice. The exception is a
  // folder whose programs Gyre knows only from the commands.
  const hasOnlyCommands = files.length === 0 && commands.usable.length > 0;
  if (mayUseBin && !hasOnlyCommands) {
    return { program: bin, candidates: [bin], isForAll: true };
  }
  // The main program may stand in if the user expects a solution to this
  // challenge, or if the folder has no other solution.
  if (requested.includes(id) || isMainForAll(files, filenamePicks)) {
    return pickNamed(id, files);
  }
  // The challenge may be unsolved, so only a file with a fitting name counts.
  return pickProgram(id, files);
}

function hasCandidates({ candidates }: Picked): boolean {
  return candidates.length > 0;
}

/** Corrects the pick for one challenge with the repository's own commands. */
function correctPick(
  id: string,
  initialPick: Picked,
  files: readonly NamedFile[],
  { usable, skipped }: Commands,
): Picked {
  const namesExactPart = files
    .some((file) => file.path === initialPick.program && namesPart(file, id));
  const picked = pickStated(id, usable, { ...initialPick, namesExactPart });
  // A skipped command shows that the challenge has a solution. Keep the initial
  // candidates, so that Gyre offers them instead of calling it unsolved.
  const hasSkippedCommand = skipped.some(({ ids }) => ids.includes(id));
  if (hasSkippedCommand && !hasCandidates(picked)) {
    return { program: undefined, candidates: initialPick.candidates };
  }
  return picked;
}

/** Whether `--bin` is a program, or a folder whose compiler can choose one. */
function mayBeOneProgram(
  { bin, files }: Folder,
  requested: readonly string[],
): boolean {
  if (files.length === 0 || findTopProgram(files)) return true;
  return sourceAt(bin) !== undefined && !requested.includes("all");
}

/**
 * Reads the repository's commands.
 *
 * @param mayUseBin Whether `--bin` itself may be the program. The commands that start this
 * program then get the path of `--bin`, so that both spellings compare as equal.
 */
async function readCommands(
  { bin, found, files }: Folder,
  mayUseBin: boolean,
  warn: (text: string) => void,
): Promise<Commands> {
  const top = mayUseBin ? findTopProgram(files) : undefined;
  const asWritten = await readStatedCommands(bin, found, warn);
  const commands = asWritten.map((command) =>
    command.program === top?.path ? { ...command, program: bin } : command
  );
  return {
    usable: commands.filter(({ hasDynamicSettings }) => !hasDynamicSettings),
    skipped: commands.filter(({ hasDynamicSettings }) => hasDynamicSettings),
  };
}

/**
 * Whether the main program is the only solution. It must not be named after a
 * challenge: a first solution such as echo.py often answers any request, so Gyre
 * can't ask it which challenges it solves.
 */
function isMainForAll(
  files: readonly NamedFile[],
  filenamePicks: readonly Picked[],
): boolean {
  const main = findMainProgram(files);
  if (!main || main.ignoresInput || main.numbers.length > 0) return false;
  return filenamePicks
    .every(({ program }) => program === undefined || program === main.path);
}

/** Warns of the first skipped command whose challenge has no usable one. */
function warnOfSkippedCommand(
  picks: ReadonlyMap<string, Picked>,
  { skipped }: Commands,
  warn: (text: string) => void,
): void {
  for (const [id, { stated }] of picks) {
    if (stated) continue;
    const command = skipped.find(({ ids }) => ids.includes(id));
    if (!command) continue;
    const { file, line } = command.stated.origin;
    warn(
      `skipping the command in ${file}:${line}, because only running it would tell its arguments and variables. If your program needs some, add --env NAME=VALUE or -- ARGUMENTS`,
    );
    return;
  }
}

/**
 * Learners often solve the first challenges in the folder's own program, and add
 * other programs later. This function changes `picks`, so that the folder's own program
 * is a guess for each challenge that has no candidate in any of its parts.
 */
function addTopProgramAsGuess(
  picks: Map<string, Picked>,
  requested: readonly string[],
  files: readonly NamedFile[],
  usableCommands: readonly StatedCommand[],
): void {
  const top = findTopProgram(files);
  if (!top || top.numbers.length > 0) return;
  if (usableCommands.some(({ program }) => program === top.path)) return;
  const solved = [...picks]
    .filter(([, pick]) => hasCandidates(pick))
    .map(([id]) => challengeNumber(id));
  for (const id of picks.keys()) {
    if (solved.includes(challengeNumber(id)) || requested.includes(id)) {
      continue;
    }
    picks.set(id, {
      program: top.path,
      candidates: [],
      isForAll: true,
      isGuess: true,
    });
  }
}
