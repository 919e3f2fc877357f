/** Looks around in the user's project. Missing and unreadable files count as empty. */
import { orElse } from "../../../util/or_else.ts";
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

/** The longest first line of a script that is read. */
const MAX_FIRST_LINE = 256;

/** Returns a folder and those that contain it, the nearest first. */
export function ancestorsOf(folder: string): string[] {
  const path = resolve(folder);
  return dirname(path) === path
    ? [path]
    : [path, ...ancestorsOf(dirname(path))];
}

/** Whether a path is a folder itself, or is below it. */
export function isInside(folder: string, path: string): boolean {
  const way = relative(folder, path);
  // On Windows, there is no relative path to another drive.
  return way.split(sep)[0] !== ".." && !isAbsolute(way);
}

export function hasAny(folder: string, names: readonly string[]): boolean {
  return names.some((name) => existsSync(join(folder, name)));
}

/** Returns the text of a file, without a byte order mark. */
export function textOf(path: string): string {
  return orElse(() => new TextDecoder().decode(readFileSync(path)), "");
}

/** Returns the first bytes of a program, which tell its format. */
export function startOf(path: string): Buffer {
  if (!isFile(path)) return Buffer.alloc(0);
  const file = orElse(() => openSync(path, "r"), undefined);
  if (file === undefined) return Buffer.from("#!"); // it may be executable, but not readable
  const bytes = Buffer.alloc(MAX_FIRST_LINE);
  const length = readSync(file, bytes, 0, bytes.length, 0);
  closeSync(file);
  return bytes.subarray(0, length);
}

export function isFile(path: string): boolean {
  return orElse(() => statSync(path).isFile(), false);
}

export function pathsIn(folder: string, recursive = false): string[] {
  return orElse(() => readdirSync(folder, { recursive, encoding: "utf8" }), [])
    .sort().map((name) => join(folder, name));
}

/** Returns the files below a folder. It follows no links to folders. */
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

export function changedMs(path: string): number {
  return orElse(() => statSync(path).mtimeMs, 0);
}
