/**
 * Decides which files Gyre trusts when it searches parent folders. A file such
 * as `.venv/bin/python` or `package.json` can start any program, and anyone may
 * write to a parent such as `/tmp`. So such a file counts only if the user owns
 * it.
 *
 * Every upward search for something that Gyre runs, passes to a tool, or tells
 * the user to run must use this module.
 */
import {
  existsSync,
  lstatSync,
  readlinkSync,
  realpathSync,
  statSync,
} from "node:fs";
import { dirname, join, resolve } from "node:path";
import process from "node:process";
import { orElse } from "../../../util/or_else.ts";
import { ancestorsOf } from "./folders.ts";
import { shownPath } from "./program_errors.ts";

const ROOT_ID = 0;
/** The bit of a file's mode that lets all users write. */
const WRITABLE_BY_ALL = 0o002;

/**
 * Gets the warnings. This is module state, because the searches happen in many
 * places that have no access to a command's output.
 */
let warn: (warning: string) => void = () => {};

/** Passes a warning to `listener` whenever a search passes over a file from now on. */
export function warnOfForeignFiles(listener: typeof warn): void {
  warn = listener;
}

/**
 * Returns the ids that count as the user's. As in Git, root also trusts the user
 * who has run `sudo`. On Windows, the result is `undefined`.
 */
export function listUserIds(
  userId: number | undefined = process.geteuid?.(),
): number[] | undefined {
  if (userId === undefined) return undefined;
  const sudoId = userId === ROOT_ID ? process.env["SUDO_UID"] ?? "" : "";
  return /^\d+$/.test(sudoId) ? [userId, Number(sudoId)] : [userId];
}

/**
 * Whether the user owns each part of a path below a folder.
 *
 * @param name A relative path with slashes, such as ".venv/bin/python".
 */
export function isOwned(
  folder: string,
  name: string,
  userIds: readonly number[] | undefined = listUserIds(),
): boolean {
  if (userIds === undefined) return true;
  const parts = name.split("/");
  const ownsAllParts = () =>
    parts.every((_, index) =>
      isEntryOwned(join(folder, ...parts.slice(0, index + 1)), userIds)
    );
  return existsSync(join(folder, name)) && orElse(ownsAllParts, false);
}

/**
 * Checks an entry, and all that it leads to if it is a symbolic link. A link may
 * lead to a file of root, as that of a `.venv` to the system's Python does.
 */
function isEntryOwned(path: string, userIds: readonly number[]): boolean {
  const stats = lstatSync(path);
  if (!userIds.includes(stats.uid)) return false;
  if (!stats.isSymbolicLink()) return true;
  const target = resolve(realpathSync(dirname(path)), readlinkSync(path));
  return isEntryOwned(target, [...userIds, ROOT_ID]);
}

/**
 * Whether Gyre may use a file that a search has found in a folder. The user has
 * chosen the search's first folder and the working directory. So their files may
 * belong to anyone, unless anyone may write there.
 *
 * @param start The folder in which the search has started.
 */
export function mayUse(start: string, folder: string, name: string): boolean {
  if (isOwned(folder, name)) return true;
  const isChosen = [start, "."].some((path) =>
    resolve(path) === resolve(folder)
  );
  return isChosen && !isWritableByAll(folder);
}

/** Whether a folder has a file that Gyre {@linkcode mayUse}. It warns of any other file with that name. */
export function hasTrusted(
  start: string,
  folder: string,
  name: string,
): boolean {
  const path = join(folder, name);
  if (!existsSync(path)) return false;
  if (mayUse(start, folder, name)) return true;
  warn(describeForeign(shownPath(path), folder));
  return false;
}

/** Returns the path of the nearest trusted file with a name, from `start` upwards. */
export function findTrusted(start: string, name: string): string | undefined {
  const folder = nearestTrusted(start, [name]);
  return folder === undefined ? undefined : join(folder, name);
}

/** Returns the nearest folder that has some of the files, all of them trusted. */
export function nearestTrusted(
  start: string,
  names: readonly string[],
): string | undefined {
  return ancestorsOf(start).find((folder) => {
    const found = names.filter((name) => existsSync(join(folder, name)));
    return found.length > 0 &&
      found.every((name) => hasTrusted(start, folder, name));
  });
}

/** Returns the warning about a file that a search has passed over in a folder. */
export function describeForeign(path: string, folder: string): string {
  return `${path} is ignored, because another user owns it. ${
    adviseOnForeign(folder)
  }`;
}

/** Says how to make Gyre use another user's file in a folder. */
export function adviseOnForeign(folder: string): string {
  return isWritableByAll(folder)
    ? "If you trust it, make yourself its owner"
    : `If you trust it, run Gyre in ${resolve(folder)}`;
}

function isWritableByAll(folder: string): boolean {
  return orElse(() => (statSync(folder).mode & WRITABLE_BY_ALL) !== 0, false);
}
