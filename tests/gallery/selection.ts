/** Decides which entries `GYRE_ENTRY` picks. */
import { readdirSync } from "node:fs";
import { parse } from "node:path";
import { closestName } from "../../lib/util/suggest.ts";
import { variable } from "../support/permissions.ts";

export type Folder = "entries" | "programs";

/** The names of the entries' files, by folder. */
export type Names = Readonly<Record<Folder, readonly string[]>>;

/** The value of `GYRE_ENTRY`. Tests of the whole gallery run only without one. */
export const WANTED: string | undefined = variable("GYRE_ENTRY") || undefined;

/** The files of `deno task test tests/gallery` that test single entries. */
export const ENTRY_TESTS: readonly string[] = [
  "tests/gallery/gallery.slow.ts",
  "tests/gallery/spelling.slow.ts",
];

const COMMANDS: Readonly<Record<Folder, string>> = {
  entries: "deno task test tests/gallery",
  programs: "deno task verify gallery",
};

export function readNames(): Names {
  const namesIn = (folder: Folder) =>
    readdirSync(new URL(folder, import.meta.url))
      .filter((name) => !/^(node|exercise)\.|\.out$/.test(name))
      .sort();
  return { entries: namesIn("entries"), programs: namesIn("programs") };
}

/**
 * Returns the entry whose name is `wanted`, with or without its extension. If there
 * is none, `wanted` is a regular expression.
 *
 * @throws {Error} No entry matches.
 */
export function pickNames(names: Names, wanted: string | undefined): Names {
  if (wanted === undefined) return names;
  const all = [...names.entries, ...names.programs];
  const named = all.filter((name) => [name, stemOf(name)].includes(wanted));
  const picked = named.length > 0 ? named : matchPattern(all, wanted);
  if (picked.length === 0) throw unknownEntry(all, wanted);
  return {
    entries: names.entries.filter((name) => picked.includes(name)),
    programs: names.programs.filter((name) => picked.includes(name)),
  };
}

/**
 * Returns the picked entries of the folder that a command tests.
 *
 * @throws {Error} No entry of that folder matches.
 */
export function pickNamesIn(
  folder: Folder,
  names: Names,
  wanted: string | undefined,
): readonly string[] {
  const picked = pickNames(names, wanted);
  if (picked[folder].length > 0) return picked[folder];
  const other = folder === "entries" ? "programs" : "entries";
  const paths = picked[other].map((name) => `${other}/${name}`).join(", ");
  throw new Error(
    `GYRE_ENTRY=${wanted} picks only ${paths}. ` +
      `Run \`${COMMANDS[other]}\` for the folder ${other}/.`,
  );
}

function stemOf(name: string): string {
  return parse(name).name;
}

function matchPattern(names: readonly string[], source: string): string[] {
  try {
    const pattern = RegExp(source);
    return names.filter((name) => pattern.test(name));
  } catch {
    throw new Error(
      `GYRE_ENTRY must be an entry's name or a regular expression, got ${source}`,
    );
  }
}

function unknownEntry(names: readonly string[], wanted: string): Error {
  const similar = closestName(stemOf(wanted), names.map(stemOf));
  const advice = similar
    ? `Did you mean ${similar}?`
    : "Name a file in tests/gallery/entries/ or tests/gallery/programs/.";
  return new Error(`GYRE_ENTRY=${wanted} matches no entry. ${advice}`);
}
