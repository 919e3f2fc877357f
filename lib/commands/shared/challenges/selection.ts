/** Completes a command line with its defaults, and with `gyre.json`. */
import { existsSync } from "node:fs";
import { CHALLENGES } from "../../../testing/maelstrom/challenges.ts";
import { WORKLOAD_NAMES } from "../../../testing/maelstrom/workloads.ts";
import {
  type Arguments,
  type Flags,
  parseFlags,
  UsageError,
} from "../../../util/command_line.ts";
import { orElse } from "../../../util/or_else.ts";
import { quoted } from "../../../util/shell.ts";
import type { Entry } from "../saved/entry.ts";
import { readSaved, type SavedFile } from "../saved/file.ts";
import {
  defaultFolder,
  savedPrograms,
  unsavedPrograms,
} from "../saved/programs.ts";
import {
  endOfOptions,
  isChallengeWord,
  leadingChallenges,
  requestOf,
  unknownChallenge,
  withArguments,
  withoutSwitch,
} from "./arguments.ts";
import type { ChallengeCommand } from "./command.ts";
import type { NamedFile } from "../picking/pick_program.ts";
import { type IgnoredFile, locateSaved } from "../saved/location.ts";

/** The challenges and programs that a command line asks for. */
export interface Selection<T extends Flags> {
  parsed: Arguments<T>;
  /** The complete arguments. They lack `--save`, so that no printed command has it. */
  args: readonly string[];
  /** The rows, if the command prints a table. */
  table?: Table | undefined;
  saved: SavedFile;
  /** A file that is ignored, although the user probably means it as `gyre.json`. */
  ignored: IgnoredFile | undefined;
  /** The entries of `gyre.json` whose programs the command line doesn't override. */
  programs: ReadonlyMap<string, Entry>;
}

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

/** @throws {UsageError} A challenge is unknown, or `gyre.json` has a mistake. */
export function selectionOf<T extends Flags, Options>(
  command: ChallengeCommand<T, Options>,
  typed: readonly string[],
): Selection<T> {
  const given = parseFlags(command.line, typed) as Arguments<T>;
  const complete = withDefaults(command, given, typed);
  const parsed = parseFlags(command.line, complete) as Arguments<T>;
  const args = withoutSwitch(complete, "--save");
  const named = leadingChallenges(parsed, args);
  const isTable = named.length > 1 || named[0] === "all";
  const { challenge } = requestOf(parsed, args, command.passesNumbersOn);
  if (!isTable && challenge !== undefined && !CHALLENGES.has(challenge)) {
    throw unknownChallenge(challenge);
  }
  const hasChallenge = isTable || challenge !== undefined;
  if (parsed.values["save"] && !hasChallenge) {
    throw new UsageError(
      "--save needs a challenge, as in gyre test 3d --bin ./node --save",
    );
  }
  const bin = parsed.values["bin"] as string | undefined;
  const readsFile = bin && hasChallenge;
  const location = readsFile ? locateSaved(bin) : undefined;
  const saved = location ? readSaved(location.path) : NO_FILE;
  const hasBin = given.given.includes("bin");
  const folder = hasBin ? bin! : defaultFolder(saved);
  const programs = savedPrograms(
    saved,
    folder,
    hasBin && !named.includes("all"),
  );
  // A parent's file doesn't list the challenges of a subfolder's own programs.
  const isForOthers = programs.size === 0 && saved.path.startsWith("..");
  const known = command.ids ?? [...CHALLENGES.keys()];
  const table = isTable
    ? tableOf(named, known, isForOthers ? NO_FILE : saved, folder)
    : undefined;
  return { parsed, args, table, saved, ignored: location?.ignored, programs };
}

/** Without `--bin`, the program is `.`. Without a challenge or workload either, the challenges are `all`. */
function withDefaults<T extends Flags, Options>(
  { line, needsBin = () => true }: ChallengeCommand<T, Options>,
  parsed: Arguments<T>,
  args: readonly string[],
): readonly string[] {
  const { given, positionals, values } = parsed;
  const bin = given.includes("bin") ? [] : ["--bin", "."];
  // Maelstrom lacks these flags, so its rules for a command line don't apply.
  const isOwn = (values["save"] || values["watch"]) &&
    leadingChallenges(parsed, args).length === 0;
  if (bin.length > 0 ? !needsBin(parsed) : !isOwn) return args;
  const stray = positionals.find((word) => !isChallengeWord(word));
  const hasSamples = given.includes("samples");
  if (stray !== undefined && bin.length > 0) throw strayWord(stray, hasSamples);
  if (given.includes("workload") || hasSamples) return withArguments(args, bin);
  const end = endOfOptions(args);
  const takesValue = (arg = "") =>
    Object.entries(line.flags).some(([name, { value, short }]) =>
      value !== undefined && (arg === `--${name}` || arg === `-${short}`)
    );
  const isNamed = (word: string, i: number) =>
    i < end && isChallengeWord(word) && !takesValue(args[i - 1]);
  const named = args.filter(isNamed);
  return [
    ...named.length > 0 ? named : ["all"],
    ...withArguments(args.filter((word, i) => !isNamed(word, i)), bin),
  ];
}

/** With `--bin`, such a word goes to the program. Without it, the user has probably left out a flag. */
function strayWord(word: string, hasSamples: boolean): UsageError {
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

function tableOf(
  named: readonly string[],
  known: readonly string[],
  saved: SavedFile,
  folder: string,
): Table {
  const { path, entries } = saved;
  const wrong = named.find((id) => id !== "all" && !known.includes(id));
  if (wrong !== undefined) throw unknownChallenge(wrong, known);
  const all = known.filter((id) => entries.size === 0 || entries.has(id));
  const ids = [...new Set(named.flatMap((id) => id === "all" ? all : id))];
  if (ids.length === 0) {
    throw new UsageError(`${path} has no challenge that this command checks`);
  }
  if (entries.size === 0 || !named.includes("all")) {
    return { ids, named, unlisted: [], unsaved: [] };
  }
  return {
    ids,
    named: ids,
    unlisted: known.filter((id) => !ids.includes(id)),
    unsaved: unsavedPrograms(saved, folder),
  };
}
