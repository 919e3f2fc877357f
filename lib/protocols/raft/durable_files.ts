/** Writes files so that a power cut can't undo the write. */
import {
  closeSync,
  copyFileSync,
  fsyncSync,
  openSync,
  renameSync,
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
  text: string,
  beforeRename?: () => void,
): void {
  const tempPath = `${path}.new`;
  syncToDisk(tempPath, "w", text);
  beforeRename?.();
  renameSync(tempPath, path);
  syncDirectory(dirname(path));
}

export function copyDurably(from: string, to: string): void {
  copyFileSync(from, to);
  syncToDisk(to, "r+"); // on Windows, fsync needs write access
}

/** Saves the names in a directory. Windows can't open directories. */
function syncDirectory(path: string): void {
  if (platform !== "win32") syncToDisk(path, "r");
}

function syncToDisk(
  path: string,
  flags: "a" | "w" | "r" | "r+",
  text?: string,
): void {
  const fd = openSync(path, flags);
  try {
    if (text !== undefined) writeFileSync(fd, text);
    fsyncSync(fd);
  } finally {
    closeSync(fd);
  }
}
