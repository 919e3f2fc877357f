/** File operations for data that must not be lost, even in a power cut. */
import {
  closeSync,
  copyFileSync,
  fsyncSync,
  openSync,
  renameSync,
  unlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname } from "node:path";
import { platform } from "node:process";

/** Adds text to a file. A power cut during the call may leave a part of the text. */
export function appendDurably(path: string, text: string): void {
  syncToDisk(path, "a", text);
}

/**
 * Replaces a file's contents. After a power cut, the file has either the old or the
 * new ones.
 *
 * @param beforeRename May throw, to leave the file as it is.
 */
export function replaceDurably(
  path: string,
  contents: string | Uint8Array,
  beforeRename?: () => void,
): void {
  const tempPath = `${path}.new`;
  syncToDisk(tempPath, "w", contents);
  beforeRename?.();
  renameSync(tempPath, path);
  syncDirectory(dirname(path));
}

export function copyDurably(from: string, to: string): void {
  copyFileSync(from, to);
  syncToDisk(to, "r+"); // on Windows, fsync needs write access
}

export function removeDurably(path: string): void {
  unlinkSync(path);
  syncDirectory(dirname(path));
}

/**
 * Reads a file, or returns `undefined` if it doesn't exist. Any other error is thrown,
 * because taking an unreadable file for a missing one would discard its contents.
 */
export function unlessMissing<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if ((error as { code?: unknown }).code === "ENOENT") return undefined;
    throw error;
  }
}

/** Saves the names in a directory. Windows can't open directories. */
function syncDirectory(path: string): void {
  if (platform !== "win32") syncToDisk(path, "r");
}

function syncToDisk(
  path: string,
  flags: "a" | "w" | "r" | "r+",
  contents?: string | Uint8Array,
): void {
  const fd = openSync(path, flags);
  try {
    if (contents !== undefined) writeFileSync(fd, contents);
    fsyncSync(fd);
  } finally {
    closeSync(fd);
  }
}
