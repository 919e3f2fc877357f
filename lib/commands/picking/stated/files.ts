/** Reads the files of a repository that may contain commands. */
import { lstatSync, realpathSync, type Stats } from "node:fs";
import { basename, join, relative, sep } from "node:path";
import {
  isInside,
  pathsIn,
  textOf,
} from "../../../tools/languages/shared/folders.ts";
import { orElse } from "../../../util/or_else.ts";

/** Matches folders with output, other people's code or discarded work. */
const SKIPPED_FOLDER =
  /^(\..*|node_modules|vendor|venv|target|dist|store|demo|gyre|old|archived?)$/;
// These limits keep the search short in any repository.
const MAX_PATHS = 5000;
const MAX_FILES = 100;
const MAX_BYTES = 100_000;

/** The kind of file: targets with commands, a README, or a script. */
export type Format = "recipes" | "prose" | "shell";

/** The format for each kind of file name. A script may lack an extension, as "run-tests" does. */
const FORMATS: readonly (readonly [names: RegExp, format: Format])[] = [
  [/^((gnu)?makefile|\.?justfile|taskfile\.ya?ml|package\.json)$/i, "recipes"],
  [/^readme(\.\w+)?$/i, "prose"],
  [/\.(ba|z)?sh$|^(run|test)[^.]*$/, "shell"],
];

/** Matches `-w` and `--workload`. */
const WORKLOAD_FLAG = /-w(orkload)?\b/;

/** A file that may contain `maelstrom test` commands. */
export interface CommandFile {
  /** The path below the repository, with forward slashes. */
  name: string;
  format: Format;
  text: string;
}

/** Returns the files that mention `--bin` and a workload, the topmost first. The search follows no symbolic links. */
export function commandFilesIn(folder: string): CommandFile[] {
  const files: CommandFile[] = [];
  const paths = pathsIn(folder).slice(0, MAX_PATHS);
  // The loop also visits the paths that it adds.
  for (const path of paths) {
    if (statsOf(path)?.isDirectory() && !SKIPPED_FOLDER.test(basename(path))) {
      paths.push(...pathsIn(path).slice(0, MAX_PATHS - paths.length));
    }
    const file = readCommandFile(folder, path);
    if (file) files.push(file);
    if (files.length === MAX_FILES) break;
  }
  return files;
}

function readCommandFile(
  folder: string,
  path: string,
): CommandFile | undefined {
  const format = formatOf(basename(path));
  if (format === undefined) return undefined;
  const name = nameIn(folder, path);
  const text = readSmallFile(folder, name);
  const mentionsTest = text.includes("--bin") && WORKLOAD_FLAG.test(text);
  return mentionsTest ? { name, format, text } : undefined;
}

function formatOf(fileName: string): Format | undefined {
  for (const [names, format] of FORMATS) {
    if (names.test(fileName)) return format;
  }
  return undefined;
}

/** Returns the text of a small, regular file inside the repository, or else "". */
export function readSmallFile(folder: string, name: string): string {
  const path = join(folder, name);
  const stats = statsOf(path);
  const isSmall = stats?.isFile() && stats.size <= MAX_BYTES;
  return isSmall && isReallyInside(folder, path) ? textOf(path) : "";
}

/** Returns the path below a repository, with forward slashes. */
export function nameIn(folder: string, path: string): string {
  return relative(folder, path).replaceAll(sep, "/");
}

/** Whether an existing path is inside a folder, even after following links. */
export function isReallyInside(folder: string, path: string): boolean {
  return isInside(realpathSync(folder), realpathSync(path));
}

function statsOf(path: string): Stats | undefined {
  return orElse(() => lstatSync(path), undefined);
}
