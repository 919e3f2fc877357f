/** Selects the challenges and programs to run, from a command line and `gyre.json`. */
import { CHALLENGES } from "../../testing/maelstrom/challenges.ts";
import {
  type Arguments,
  type Flags,
  UsageError,
} from "../../util/command_line.ts";
import type { NamedFile } from "../picking/pick_program.ts";
import type { Entry } from "../saved/entry.ts";
import { readSaved, type SavedFile } from "../saved/file.ts";
import { type IgnoredFile, locateSaved } from "../saved/location.ts";
import {
  defaultFolder,
  savedPrograms,
  unsavedPrograms,
} from "../saved/programs.ts";
import {
  leadingChallenges,
  singleRequest,
  unknownChallenge,
} from "./arguments.ts";
import type { ChallengeCommand } from "./command.ts";
import { commonValues } from "./common_values.ts";
import { parseWithDefaults } from "./defaults.ts";

/** The challenges and programs that a command line asks for. */
export interface Selection<T extends Flags> {
  parsed: Arguments<T>;
  /** The complete arguments. They lack `--save`, which must not appear in the commands that Gyre suggests. */
  args: readonly string[];
  /** The rows, if the command prints a table. */
  table?: Table | undefined;
  /** The contents of `gyre.json`. There are no entries if the file is missing. */
  saved: SavedFile;
  /** A file that Gyre ignores, such as another user's `gyre.json`. The user gets a warning. */
  ignored: IgnoredFile | undefined;
  /** The entries of `gyre.json` whose programs the command line doesn't override. */
  programs: ReadonlyMap<string, Entry>;
}

/** The challenges of a table. */
export interface Table {
  ids: readonly string[];
  /** The challenges that must have a program. The list also has "all" if Gyre should look for the programs of the others. */
  named: readonly string[];
  /** The challenges that `all` leaves out, because `gyre.json` lacks them. */
  unlisted: readonly string[];
  /** The programs that `all` leaves out for the same reason. */
  unsaved: readonly NamedFile[];
}

const NO_FILE: SavedFile = { path: "", entries: new Map() };

/**
 * Works out the challenges and programs to run, from the arguments and
 * `gyre.json`.
 *
 * @throws {UsageError} A challenge is unknown, or `gyre.json` has a mistake.
 */
export function readSelection<T extends Flags, Options>(
  command: ChallengeCommand<T, Options>,
  typed: readonly string[],
): Selection<T> {
  const { parsed, args, hasTypedBin } = parseWithDefaults(command, typed);
  const { bin = "", save } = commonValues(parsed);

  const named = leadingChallenges(parsed, args);
  const isTable = named.length > 1 || named[0] === "all";
  const hasChallenge = isTable ||
    readSingleChallenge(command, parsed, args) !== undefined;
  if (save && !hasChallenge) {
    throw new UsageError(
      "--save needs a challenge, as in gyre test 3d --bin ./node --save",
    );
  }

  const location = bin && hasChallenge ? locateSaved(bin) : undefined;
  const saved = location ? readSaved(location.path) : NO_FILE;
  const folder = hasTypedBin ? bin : defaultFolder(saved);
  const programs = savedPrograms(saved, folder, {
    // With "all", the folder is a collection of solutions.
    mayBeProgram: hasTypedBin && !named.includes("all"),
  });
  const ignored = location?.ignored;
  const selection = { parsed, args, saved, ignored, programs };
  if (!isTable) return selection;

  const known = command.ids ?? [...CHALLENGES.keys()];
  const table = planTable(named, known, fileForTable(selection), folder);
  return { ...selection, table };
}

/**
 * Returns the challenge of a command line that asks for no table.
 *
 * @throws {UsageError} The challenge doesn't exist.
 */
function readSingleChallenge<T extends Flags, Options>(
  { passesNumbersOn }: ChallengeCommand<T, Options>,
  parsed: Arguments<T>,
  args: readonly string[],
): string | undefined {
  const { challenge } = singleRequest(parsed, args, passesNumbersOn);
  if (challenge === undefined || CHALLENGES.has(challenge)) return challenge;
  throw unknownChallenge(challenge);
}

/**
 * Returns the file whose entries "all" stands for. A parent folder's `gyre.json` doesn't
 * count if it names no program in the tested folder.
 */
function fileForTable(
  { saved, programs }: Pick<Selection<Flags>, "saved" | "programs">,
): SavedFile {
  const isInParentFolder = saved.path.startsWith("..");
  return isInParentFolder && programs.size === 0 ? NO_FILE : saved;
}

/**
 * Expands the named challenges, including "all", into the rows of a table.
 *
 * @param known The challenges that the command can run.
 */
function planTable(
  named: readonly string[],
  known: readonly string[],
  saved: SavedFile,
  folder: string,
): Table {
  const { path, entries } = saved;
  const wrong = named.find((id) => id !== "all" && !known.includes(id));
  if (wrong !== undefined) throw unknownChallenge(wrong, known);
  const hasEntries = entries.size > 0;
  const all = hasEntries ? known.filter((id) => entries.has(id)) : known;
  const ids = [...new Set(named.flatMap((id) => id === "all" ? all : id))];
  if (ids.length === 0) {
    throw new UsageError(`${path} has no challenge that this command checks`);
  }
  const runsAllSaved = hasEntries && named.includes("all");
  if (!runsAllSaved) return { ids, named, unlisted: [], unsaved: [] };
  // With gyre.json, "all" means the saved challenges, and each of them must have a program.
  return {
    ids,
    named: ids,
    unlisted: known.filter((id) => !ids.includes(id)),
    unsaved: unsavedPrograms(saved, folder),
  };
}
