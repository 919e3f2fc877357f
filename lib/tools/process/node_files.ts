/** Reads the files that nodes have left in their working directory. */
import { lstatSync, readFileSync } from "node:fs";
import { relative } from "node:path";
import { filesIn } from "../languages/shared/folders.ts";
import { orElse } from "../../util/or_else.ts";

/** The most that one run keeps, for all of its nodes together. */
export const FILE_LIMITS = { bytes: 20e6, files: 1000 } as const;

/** The folder of the nodes' files in a stored run. */
export const FILES_FOLDER = "node-files";

/** The files of one run, as far as they fit the limits. */
export interface NodeFiles {
  /** The contents of each file, by its path in the working directory. */
  kept: Map<string, Uint8Array>;
  /** The number of files that exceed the limits, or can't be read. */
  dropped: number;
}

/** The numbers of the nodes' files that were stored or left out. */
export interface FileCounts extends Pick<NodeFiles, "dropped"> {
  kept: number;
  /**
   * The number of files that the store's file system has refused, for example
   * because of their names.
   */
  uncopied: number;
}

/**
 * Reads the regular files below a folder, if it has any. Small files come
 * first, so that one huge file displaces no others.
 */
export function readNodeFiles(folder: string): NodeFiles | undefined {
  const files = filesIn(folder, Infinity, () => false).flatMap((path) => {
    const stats = orElse(() => lstatSync(path), undefined);
    return stats?.isFile() ? { path, size: stats.size } : [];
  });
  if (files.length === 0) return undefined;
  const kept = new Map<string, Uint8Array>();
  let bytes = 0;
  for (const { path, size } of files.sort((a, b) => a.size - b.size)) {
    bytes += size;
    const fits = bytes <= FILE_LIMITS.bytes && kept.size < FILE_LIMITS.files;
    if (!fits) break;
    const contents = orElse(() => readFileSync(path), undefined);
    if (contents) kept.set(relative(folder, path), contents);
  }
  return { kept, dropped: files.length - kept.size };
}
