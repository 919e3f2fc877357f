/** Reads the gallery's entries. The README describes their comments. */
import { assert } from "@std/assert";
import { fileURLToPath } from "node:url";
import { hasPermissions } from "../support/permissions.ts";
import { type Folder, pickNamesIn, readNames, WANTED } from "./selection.ts";

export interface Entry {
  /** The name of its file. */
  name: string;
  path: string;
  source: string;
  /** The arguments of each of its commands. */
  commands: string[][];
  bug: Bug | undefined;
  /** Whether it stands for a build that is older than its source. */
  isOldBuild: boolean;
}

export interface Bug {
  /** The number of the faulty line. */
  line: number;
  /** Whether the output is expected to name that line. */
  isNamed: boolean;
  /** Whether it is expected to name that line, or at least to quote it. */
  isShown: boolean;
  /** The source after the repair, if the entry has one. */
  repaired: string | undefined;
}

/**
 * Returns the entries of a folder that `GYRE_ENTRY` picks.
 *
 * @throws {Error} It picks none.
 */
export function entriesIn(folder: Folder): Entry[] {
  if (!hasPermissions) return [];
  const names = pickNamesIn(folder, readNames(), WANTED);
  return names.map((name) => readEntry(folder, name));
}

export function readEntry(folder: Folder, name: string): Entry {
  const path = fileURLToPath(new URL(`${folder}/${name}`, import.meta.url));
  const source = Deno.readTextFileSync(path);
  const commands = [...source.matchAll(/^(?:\/\/|#) \$ gyre (.*)/gm)]
    .map(([, line]) => argumentsOf(line!, name));
  assert(commands.length > 0, `${name} has no command`);
  const bug = bugIn(source);
  assert(bug || name.startsWith("correct_"), `${name} marks no bug`);
  const isOldBuild = name.includes("old_build");
  return { name, path, source, commands, bug, isOldBuild };
}

export function withSeed(entry: Entry, seed: number): Entry {
  const commands = entry.commands.map((args) =>
    args.map((arg, i) => args[i - 1] === "--seed" ? String(seed) : arg)
  );
  return { ...entry, commands };
}

/** Adds the options that all entries share. */
function argumentsOf(line: string, name: string): string[] {
  const args = line.split(" ");
  if (args[0] === "show") return args;
  const isModule = args.includes("--node");
  return [
    ...args,
    ...isModule ? [] : ["--bin", name],
    ...args[0] === "test" ? ["--virtual-time"] : [],
    ...args.includes("--seed") ? [] : ["--seed", "1"],
    ...args[0] === "sim" && !args.includes("--seeds") ? ["--seeds", "30"] : [],
    ...isModule ? [] : ["--date", "2026-01-01"],
  ];
}

function bugIn(source: string): Bug | undefined {
  const lines = source.split("\n");
  const at = lines.findIndex((line) =>
    /(\/\/|#) Bug( \((quoted|not named)\))?: /.test(line)
  );
  if (at === -1) return undefined;
  const repair = /^(\s*)(?:\/\/|#) Repair: (.*)/.exec(lines[at + 1]!);
  return {
    line: at + (repair ? 3 : 2),
    isNamed: lines[at]!.includes("Bug: "),
    isShown: !lines[at]!.includes("(not named)"),
    repaired: repair
      ? lines.with(at + 2, repair[1]! + repair[2]).join("\n")
      : undefined,
  };
}
