/** Reads the files and folders of the user's project. Missing and unreadable files count as empty. */
import { Buffer } from "node:buffer";
import {
  closeSync,
  existsSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  statSync,
} from "node:fs";
import { dirname, isAbsolute, join, relative, resolve, sep } from "node:path";
import { orElse } from "../../../util/or_else.ts";

/** Gyre reads at most this many bytes of a script's first line. */
const MAX_FIRST_LINE = 256;

/** Returns a folder and its ancestors, the nearest first. */
export function ancestorsOf(folder: string): string[] {
  const path = resolve(folder);
  return dirname(path) === path
    ? [path]
    : [path, ...ancestorsOf(dirname(path))];
}

/** Whether a path is a folder itself, or is below it. */
export function isInside(folder: string, path: string): boolean {
  const relativePath = relative(folder, path);
  // On Windows, there is no relative path to another drive.
  return relativePath.split(sep)[0] !== ".." && !isAbsolute(relativePath);
}

/** Whether a folder has an entry with one of the names. */
export function hasAny(folder: string, names: readonly string[]): boolean {
  return names.some((name) => existsSync(join(folder, name)));
}

/** Returns the nearest folder that has one of the files, starting with `folder` itself. */
export function nearestWith(
  folder: string,
  names: readonly string[],
): string | undefined {
  return ancestorsOf(folder).find((ancestor) => hasAny(ancestor, names));
}

/** Returns the text of a file, without a byte order mark. */
export function textOf(path: string): string {
  return orElse(() => new TextDecoder().decode(readFileSync(path)), "");
}

/** Returns the first bytes of a program, which tell its format. */
export function readFileStart(path: string): Buffer {
  if (!isFile(path)) return Buffer.alloc(0);
  const file = orElse(() => openSync(path, "r"), undefined);
  // An unreadable file may still be executable, so let it pass as a script.
  if (file === undefined) return Buffer.from("#!");
  const bytes = Buffer.alloc(MAX_FIRST_LINE);
  const length = readSync(file, bytes, 0, bytes.length, 0);
  closeSync(file);
  return bytes.subarray(0, length);
}

/** Whether a path is a regular file, or a link to one. */
export function isFile(path: string): boolean {
  return orElse(() => statSync(path).isFile(), false);
}

/** Returns the sorted paths of a folder's files and subfolders. */
export function pathsIn(
  folder: string,
  { recursive = false }: { recursive?: boolean } = {},
): string[] {
  return orElse(() => readdirSync(folder, { recursive, encoding: "utf8" }), [])
    .sort().map((name) => join(folder, name));
}

/**
 * Returns the files below a folder. It follows no links to folders.
 *
 * @param depth The number of levels of subfolders to enter.
 * @param skips Whether to leave out a subfolder.
 */
export function filesIn(
  folder: string,
  depth: number,
  skips: (folder: string) => boolean,
): string[] {
  return orElse(() => readdirSync(folder, { withFileTypes: true }), [])
    .flatMap((entry) => {
      const path = join(folder, entry.name);
      if (!entry.isDirectory()) return path;
      return depth > 0 && !skips(path) ? filesIn(path, depth - 1, skips) : [];
    });
}

/** Returns the time of a file's last change, or 0 if the file is missing. */
export function changedMs(path: string): number {
  return orElse(() => statSync(path).mtimeMs, 0);
}

/** Returns the time of the last change to any of the files, or 0 if there are none. */
export function lastChangedMs(paths: readonly string[]): number {
  return paths.reduce((latest, path) => Math.max(latest, changedMs(path)), 0);
}
