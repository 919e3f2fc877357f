/** Completes a command line with its defaults, and with `gyre.json`. */
import { existsSync } from "node:fs";
import { CHALLENGES } from "../../../testing/maelstrom/challenges.ts";
import { WORKLOAD_NAMES } from "../../../testing/maelstrom/workloads.ts";
import {
  type Arguments,
  type Flags,
  parseWithoutHelp,
  UsageError,
} from "../../../util/command_line.ts";
import { orElse } from "../../../util/or_else.ts";
import { quoted } from "../../../util/shell.ts";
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
  endOfOptions,
  isChallengeWord,
  leadingChallenges,
  singleRequest,
  takesValue,
  unknownChallenge,
  withArguments,
  withoutSwitch,
} from "./arguments.ts";
import type { ChallengeCommand } from "./command.ts";
import { commonValues } from "./common_values.ts";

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
  /** The challenges that must have a program, and "all" if Gyre looks for more. */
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
  const { parsed, args, hasBin } = readArguments(command, typed);
  const { bin = "", save } = commonValues(parsed);

  const named = leadingChallenges(parsed, args);
  const isTable = named.length > 1 || named[0] === "all";
  const { challenge } = singleRequest(parsed, args, command.passesNumbersOn);
  if (!isTable && challenge !== undefined && !CHALLENGES.has(challenge)) {
    throw unknownChallenge(challenge);
  }
  const hasChallenge = isTable || challenge !== undefined;
  if (save && !hasChallenge) {
    throw new UsageError(
      "--save needs a challenge, as in gyre test 3d --bin ./node --save",
    );
  }

  const location = bin && hasChallenge ? locateSaved(bin) : undefined;
  const saved = location ? readSaved(location.path) : NO_FILE;
  const folder = hasBin ? bin : defaultFolder(saved);
  const mayBeProgram = hasBin && !named.includes("all");
  const programs = savedPrograms(saved, folder, { mayBeProgram });
  const selection = {
    parsed,
    args,
    saved,
    ignored: location?.ignored,
    programs,
  };
  if (!isTable) return selection;

  // If a parent folder's gyre.json names no program in this folder, it must not limit "all".
  const isForOthers = programs.size === 0 && saved.path.startsWith("..");
  const known = command.ids ?? [...CHALLENGES.keys()];
  const table = planTable(named, known, isForOthers ? NO_FILE : saved, folder);
  return { ...selection, table };
}

/** Parses the arguments with their defaults. `hasBin` says whether the user has typed `--bin`. */
function readArguments<T extends Flags, Options>(
  command: ChallengeCommand<T, Options>,
  typed: readonly string[],
): Pick<Selection<T>, "parsed" | "args"> & { hasBin: boolean } {
  const asTyped = parseWithoutHelp(command.line, typed);
  const complete = withDefaults(command, asTyped, typed);
  return {
    parsed: parseWithoutHelp(command.line, complete),
    args: withoutSwitch(complete, "--save"),
    hasBin: asTyped.given.includes("bin"),
  };
}

/** Without `--bin`, the program is `.`. Without a challenge or workload either, the challenges are `all`. */
function withDefaults<T extends Flags, Options>(
  command: ChallengeCommand<T, Options>,
  parsed: Arguments<T>,
  args: readonly string[],
): readonly string[] {
  if (!hasDefaults(command, parsed, args)) return args;
  const { given, positionals } = parsed;
  const hasSamples = given.includes("samples");
  let complete = args;
  if (!given.includes("bin")) {
    const stray = positionals.find((word) => !isChallengeWord(word));
    if (stray !== undefined) throw strayWordError(stray, hasSamples);
    complete = withArguments(args, ["--bin", "."]);
  }
  if (given.includes("workload") || hasSamples) return complete;
  return withChallengesFirst(command.line.flags, complete);
}

/**
 * Whether Gyre's defaults apply. Without `--bin`, they do if the command needs a
 * program. A command line with `--bin` keeps the meaning that it has in Maelstrom,
 * unless it starts with no challenge, and has `--save` or `--watch`, which
 * Maelstrom lacks.
 */
function hasDefaults<T extends Flags, Options>(
  { needsBin = () => true }: ChallengeCommand<T, Options>,
  parsed: Arguments<T>,
  args: readonly string[],
): boolean {
  if (!parsed.given.includes("bin")) return needsBin(parsed);
  const { save, watch } = commonValues(parsed);
  if (!save && !watch) return false;
  return leadingChallenges(parsed, args).length === 0;
}

/** Moves the challenges in front of the options. If there are none, it adds "all". */
function withChallengesFirst(flags: Flags, args: readonly string[]): string[] {
  const end = endOfOptions(args);
  const isChallenge = (word: string, index: number) =>
    index < end && isChallengeWord(word) && !takesValue(flags, args[index - 1]);
  const challenges = args.filter(isChallenge);
  const others = args.filter((word, index) => !isChallenge(word, index));
  if (challenges.length === 0) return ["all", ...others];
  return [...challenges, ...others];
}

/**
 * Creates the error for a word that is no challenge, on a command line without `--bin`.
 * The user has probably left out a flag.
 */
function strayWordError(word: string, hasSamples: boolean): UsageError {
  const withAdvice = (advice: string) =>
    new UsageError(`'${word}' is no challenge: ${advice}`);
  if (WORKLOAD_NAMES.includes(word) && !hasSamples) {
    return withAdvice(`did you mean -w ${word}?`);
  }
  if (orElse(() => existsSync(word), false)) {
    return withAdvice(`did you mean --bin ${quoted(word)}?`);
  }
  return withAdvice(
    hasSamples
      ? "arguments for the program follow after --"
      : "write all, or a list such as 3a 3b. Arguments for the program follow after --",
  );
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
