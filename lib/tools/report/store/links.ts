/**
 * Maintains the links to the latest run, such as `store/latest`. All failures
 * are ignored, because some file systems have no links.
 */
import {
  readlinkSync,
  realpathSync,
  renameSync,
  rmdirSync,
  symlinkSync,
  unlinkSync,
} from "node:fs";
import { dirname, resolve } from "node:path";
import { orElse } from "../../../util/or_else.ts";
import { isWindows } from "../../system/system.ts";

/** Whether a link exists, and leads to a directory. */
export function leadsTo(link: string, directory: string): boolean {
  return orElse(() => realpathSync(link) === realpathSync(directory), false);
}

/**
 * Creates or replaces a link to a directory, and ignores any failure.
 *
 * @param target A path from the link's folder.
 */
export function setLink(link: string, target: string): void {
  // Windows can't rename over a link to a folder.
  if (!isWindows && replaceAtomically(link, target)) return;
  removeLink(link);
  // Windows allows symbolic links only in developer mode, but junctions always.
  const isLinked = createLink(link, target, "dir") ||
    createLink(link, resolve(dirname(link), target), "junction");
  // On a file system without junctions, the attempt leaves an empty folder.
  if (!isLinked) attempt(() => rmdirSync(link));
}

/** Removes a link, and ignores any failure. */
export function removeLink(link: string): void {
  attempt(() => unlinkSync(link));
}

/**
 * Replaces a link by a rename, so that other processes never find it missing.
 * Returns whether that worked.
 */
function replaceAtomically(link: string, target: string): boolean {
  const temporary = `${link}.${crypto.randomUUID()}`;
  const isReplaced = attempt(() => {
    symlinkSync(target, temporary);
    renameSync(temporary, link);
  });
  if (!isReplaced) removeLink(temporary);
  return isReplaced;
}

/** Creates a link, and returns whether it can be read back. */
function createLink(
  link: string,
  target: string,
  type: "dir" | "junction",
): boolean {
  return attempt(() => {
    symlinkSync(target, link, type);
    readlinkSync(link);
  });
}

/** Calls a function, and returns whether it finished without an error. */
function attempt(call: () => void): boolean {
  try {
    call();
    return true;
  } catch {
    // Links are only a convenience, and systems refuse them with many different
    // errors.
    return false;
  }
}
