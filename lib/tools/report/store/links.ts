/** The links to the latest run, such as `store/latest`. They are optional, because some file systems have no links. */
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
  if (!isLinked) succeeds(() => rmdirSync(link));
}

export function removeLink(link: string): void {
  succeeds(() => unlinkSync(link));
}

/** With a rename, other processes never find the link missing. */
function replaceAtomically(link: string, target: string): boolean {
  const temporary = `${link}.${crypto.randomUUID()}`;
  const isReplaced = succeeds(() => {
    symlinkSync(target, temporary);
    renameSync(temporary, link);
  });
  if (!isReplaced) removeLink(temporary);
  return isReplaced;
}

function createLink(
  link: string,
  target: string,
  type: "dir" | "junction",
): boolean {
  return succeeds(() => {
    symlinkSync(target, link, type);
    readlinkSync(link);
  });
}

function succeeds(call: () => void): boolean {
  try {
    call();
    return true;
  } catch {
    // Links are only a convenience, and systems refuse them with many different
    // errors.
    return false;
  }
}
