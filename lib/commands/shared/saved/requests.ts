/** Moves settings between `gyre.json` and the request for a challenge. */
import {
  type Arguments,
  type CommandLine,
  type Flags,
  flagsWithTrait,
  givenValues,
} from "../../../util/command_line.ts";
import { joinWithAnd } from "../../../util/join_with_and.ts";
import type { Request } from "../challenges/command.ts";
import { exactProgram } from "../picking/programs.ts";
import type { Row } from "../table/table.ts";
import { TEST } from "../test_options/flags.ts";
import { type Entry, SAVED_FLAGS } from "./entry.ts";
import { type SavedFile, writeSaved } from "./file.ts";
import { findSecrets } from "../../../tools/report/pages/secrets.ts";

/** The saved options that `gyre sim` and `gyre leaks` use. A program may depend on them. */
const SHARED_OPTIONS: readonly string[] = ["topology", "node-count"];
const NODE_FLAGS: readonly string[] = flagsWithTrait(TEST.flags, "names-nodes");

/** Returns the flags for the options of an entry, except those that the user has given. */
export function savedFlags<T extends Flags>(
  line: CommandLine<T>,
  { given }: Arguments<T>,
  entry: Entry | undefined,
): string[] {
  const namesNodes = given.some((name) => NODE_FLAGS.includes(name));
  const isUsed = (name: string) =>
    !given.includes(name) && !(namesNodes && NODE_FLAGS.includes(name)) &&
    (line.name === TEST.name || SHARED_OPTIONS.includes(name));
  return Object.entries(entry?.options ?? {})
    .filter(([name, value]) => isUsed(name) && value !== false)
    .flatMap(([name, value]) =>
      value === true
        ? `--${name}`
        : String(value).startsWith("-")
        ? `--${name}=${value}`
        : [`--${name}`, String(value)]
    );
}

/**
 * Whether `--save` records a row. A program that doesn't start keeps its row, unless
 * only asking it would tell whether it solves the challenge.
 */
export function isWorthSaving({ verdict, mayBeUnsolved }: Row): boolean {
  return verdict === undefined || verdict === "not-started" && !mayBeUnsolved;
}

/**
 * Records the requests in the file, and returns the sentence that says so.
 *
 * @param warn Gets a warning before the file gets the value of a variable.
 */
export function save<T extends Flags>(
  { path, entries: before }: SavedFile,
  requests: readonly Request<T>[],
  warn: (text: string) => void,
): string {
  if (requests.length === 0) return `no challenge ran, so ${path} is unchanged`;
  const entries = new Map(
    requests.map((request) => [request.challenge!, entryOf(request)]),
  );
  const variables = findNewSecrets(entries, before);
  if (variables.length > 0) {
    const values = variables.length === 1 ? "value" : "values";
    const names = joinWithAnd(variables);
    warn(
      `${path} gets the ${values} of ${names} as plain text. To keep a secret out of it, export that in your shell instead of using --env`,
    );
  }
  writeSaved(path, entries);
  const ids = [...entries.keys()];
  const left = requests[0]!.parsed.given
    .filter((name) => ![...SAVED_FLAGS, "bin", "env", "save"].includes(name))
    .map((name) => `--${name}`);
  const noun = ids.length === 1 ? "challenge" : "challenges";
  const rest = left.length > 0 ? `, without ${joinWithAnd(left)}` : "";
  return `saved ${noun} ${joinWithAnd(ids)} in ${path}${rest}`;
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

function entryOf<T extends Flags>({ parsed }: Request<T>): Entry {
  const { bin, env = [], ...given }: Record<string, unknown> = givenValues(
    parsed,
  );
  const options = Object.entries(given)
    .filter(([name]) => SAVED_FLAGS.includes(name))
    .map(([name, value]) => [name, Array.isArray(value) ? `${value}` : value]);
  return {
    bin: exactProgram(String(bin)),
    options: Object.fromEntries(options),
    env: Object.fromEntries(env as [string, string][]),
    args: [...parsed.positionals, ...parsed.rest],
  };
}
