/** Moves settings between `gyre.json` and the request for a challenge. */
import { findSecrets } from "../../tools/report/secrets/hider.ts";
import {
  type Arguments,
  type CommandLine,
  type Flags,
  flagsWithTrait,
  givenValues,
} from "../../util/command_line.ts";
import { joinWithAnd } from "../../util/join_with_and.ts";
import { isNonEmpty } from "../../util/non_empty.ts";
import type { Request } from "../challenges/command.ts";
import { commonValues } from "../challenges/common_values.ts";
import { exactProgram } from "../picking/main_program.ts";
import type { Row } from "../table/row.ts";
import { SAVED_FLAGS, TEST } from "../test_options/flags.ts";
import type { Entry } from "./entry.ts";
import { type SavedFile, writeSaved } from "./file.ts";

/** The saved options that `gyre sim` and `gyre leaks` use. A program may depend on them. */
const SHARED_OPTIONS: readonly string[] = ["topology", "node-count"];
/** The flags that choose the nodes. If the user gives one of them, it overrides them all. */
const NODE_FLAGS: readonly string[] = flagsWithTrait(TEST.flags, "names-nodes");

/**
 * Returns the flags for the options of an entry, except those that the user has
 * overridden, and those that the command doesn't use.
 */
export function savedFlags<T extends Flags>(
  line: CommandLine<T>,
  { given }: Arguments<T>,
  entry: Entry | undefined,
): string[] {
  const namesNodes = given.some((name) => NODE_FLAGS.includes(name));
  const isOverridden = (name: string) =>
    given.includes(name) || (namesNodes && NODE_FLAGS.includes(name));
  const isUsed = (name: string) =>
    line.name === TEST.name || SHARED_OPTIONS.includes(name);
  return Object.entries(entry?.options ?? {})
    .filter(([name]) => isUsed(name) && !isOverridden(name))
    .flatMap(([name, value]) => formatFlag(name, value));
}

function formatFlag(name: string, value: string | number | boolean): string[] {
  if (typeof value === "boolean") return value ? [`--${name}`] : [];
  const text = String(value);
  // As a word of its own, such a value would look like the next flag.
  return text.startsWith("-") ? [`--${name}=${text}`] : [`--${name}`, text];
}

/**
 * Whether `--save` records a row of a table. A program that doesn't start is saved
 * too, unless it may not be a solution of that challenge at all.
 */
export function isWorthSaving({ untestedReason, mayBeUnsolved }: Row): boolean {
  if (untestedReason === "not-started") return !mayBeUnsolved;
  return untestedReason === undefined;
}

/**
 * Records the requests in the file, and returns the sentence that says so.
 *
 * @param warn Is called before a value that may be a secret is written to the file.
 */
export function save<T extends Flags>(
  { path, entries: before }: SavedFile,
  requests: readonly Request<T>[],
  warn: (text: string) => void,
): string {
  if (!isNonEmpty(requests)) return `no challenge ran, so ${path} is unchanged`;
  const entries = new Map<string, Entry>();
  for (const { challenge, parsed } of requests) {
    if (challenge !== undefined) entries.set(challenge, createEntry(parsed));
  }
  const variables = findNewSecrets(entries, before);
  if (variables.length > 0) warn(describeSecrets(variables, path));
  writeSaved(path, entries);
  return describeSaved([...entries.keys()], requests[0].parsed.given, path);
}

/** Says which challenges were saved, and which of the given flags were not. */
function describeSaved(
  ids: readonly string[],
  givenFlags: readonly string[],
  path: string,
): string {
  // An entry has fields of its own for --bin and --env.
  const handled = [...SAVED_FLAGS, "bin", "env", "save"];
  const unsaved = givenFlags
    .filter((name) => !handled.includes(name))
    .map((name) => `--${name}`);
  const noun = ids.length === 1 ? "challenge" : "challenges";
  const rest = unsaved.length > 0 ? `, without ${joinWithAnd(unsaved)}` : "";
  return `saved ${noun} ${joinWithAnd(ids)} in ${path}${rest}`;
}

function describeSecrets(variables: readonly string[], path: string): string {
  const values = variables.length === 1 ? "value" : "values";
  const names = joinWithAnd(variables);
  return `${path} gets the ${values} of ${names} as plain text. To keep a secret out of it, export that in your shell instead of using --env`;
}

/** Names the variables whose values a report would hide, unless the file has them already. */
function findNewSecrets(
  added: SavedFile["entries"],
  before: SavedFile["entries"],
): string[] {
  const names = [...added].flatMap(([id, { env, bin }]) =>
    findSecrets({ env, program: bin })
      .filter(({ name, value }) => before.get(id)?.env?.[name] !== value)
      .map(({ name }) => name)
  );
  return [...new Set(names)];
}

/** Turns a list into the text that the user would type, such as "n1,n2". Other values stay as they are. */
function toSavedValue(value: unknown): unknown {
  return Array.isArray(value) ? value.join() : value;
}

function createEntry<T extends Flags>(parsed: Arguments<T>): Entry {
  const { bin = "", env = [] } = commonValues(parsed);
  const options = Object.entries(givenValues(parsed))
    .filter(([name]) => SAVED_FLAGS.includes(name))
    .map(([name, value]) => [name, toSavedValue(value)]);
  return {
    bin: exactProgram(bin),
    options: Object.fromEntries(options),
    env: Object.fromEntries(env),
    args: [...parsed.positionals, ...parsed.rest],
  };
}
