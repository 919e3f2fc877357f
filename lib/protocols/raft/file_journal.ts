/**
 * A journal in a file, in Deno, Node.js or Bun.
 *
 * @module
 */
import {
  closeSync,
  copyFileSync,
  existsSync,
  fsyncSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { dirname, join, resolve } from "node:path";
import { platform } from "node:process";
import type { Journal } from "./journal.ts";
import { summarizeJournal } from "./journal_contents.ts";

/**
 * Detects changes to a file: appending changes the size, and replacing changes the
 * inode.
 */
interface FileVersion {
  inode: number;
  size: number;
  /** Whether this process has moved the file away, and thus expects it to be missing. */
  isSetAside?: boolean;
}

/**
 * A {@linkcode Journal} in a file, for a `Replica` that continues after its
 * process has ended, even after a power cut. Each line is on the disk before
 * `append` or `replace` returns. In Deno it needs `--allow-read` and
 * `--allow-write` for the file's directory.
 *
 * @example
 * ```ts
 * import { FileJournal } from "@gyre/node/journal";
 * import { assertEquals } from "@std/assert";
 *
 * const path = `${Deno.makeTempDirSync()}/n1`;
 * new FileJournal(path).replace("a");
 * new FileJournal(path).append("b");
 * assertEquals(new FileJournal(path).read(), ["a", "b"]);
 * ```
 */
export class FileJournal implements Journal {
  readonly #path: string;
  /** The file's version after this object's last read or write, if known. */
  #version: FileVersion | undefined;

  /**
   * Creates the journal without touching the disk. The first write creates the
   * file.
   *
   * @param path The file's path. Its directory must exist. Only one process at
   * a time may use the file: writes throw once another process has changed it.
   */
  constructor(path: string) {
    this.#path = path;
  }

  read(): readonly string[] {
    try {
      this.#version = this.#readVersion();
      const text = withPermissionHint(() => readFileSync(this.#path, "utf8"));
      return splitIntoCompleteLines(text);
    } catch (error) {
      if ((error as { code?: unknown }).code === "ENOENT") return [];
      throw error; // the file may exist: returning [] would discard its lines
    }
  }

  append(line: string): void {
    const before = this.#assertUnchanged();
    const shouldExist = this.#version !== undefined &&
      !this.#version.isSetAside;
    if (shouldExist && before === undefined) {
      // Appending would recreate the deleted file without its earlier lines.
      throw new Error(`${this.#path} has been removed`);
    }
    this.#version = undefined; // an error may leave a part of the line
    this.#writeLine(this.#path, "a", line);
    const after = this.#readVersion();
    const wasReplaced = before !== undefined && before.inode !== after?.inode;
    if (wasReplaced) {
      // Another process replaced the file during the write, so the line may be
      // lost. Keeping the stale version makes this write and all later writes
      // throw.
      this.#version = before;
      this.#assertUnchanged();
    } else {
      this.#version = after;
    }
  }

  replace(line: string): void {
    this.#assertUnchanged();
    const tempPath = `${this.#path}.new`;
    this.#writeLine(tempPath, "w", line);
    this.#assertUnchanged(); // again, because syncing to disk takes time
    withPermissionHint(() => renameSync(tempPath, this.#path));
    this.#version = this.#readVersion();
    // Sync the directory, or a power cut could undo the rename. Windows can't open
    // directories.
    if (platform !== "win32") syncToDisk(dirname(this.#path), "r");
  }

  /**
   * Empties the journal, and keeps its lines under the first unused name with the
   * suffix `.old`, `.old.2`, `.old.3` and so on.
   *
   * @param log Receives a message with the backup's path and, for a Raft log,
   * its cluster and length. The default prints to stderr.
   * @param line A line that replaces the old ones. After a crash, the journal
   * has either the old lines or this one, and is never empty.
   */
  setAside(log: (text: string) => void = console.error, line?: string): void {
    if (this.#readVersion() === undefined) {
      if (line !== undefined) this.replace(line);
      return;
    }
    const backupPath = findUnusedPath(`${this.#path}.old`);
    if (line === undefined) {
      withPermissionHint(() => renameSync(this.#path, backupPath));
      if (this.#version) this.#version.isSetAside = true;
    } else {
      // Copy instead of renaming, so that the journal exists at every moment.
      withPermissionHint(() => copyFileSync(this.#path, backupPath));
      syncToDisk(backupPath, "r+"); // on Windows, fsync needs write access
      this.replace(line);
    }
    const summary = summarizeJournal(new FileJournal(backupPath));
    const details = summary
      ? ` (cluster ${summary.cluster}, last entry ${summary.lastIndex})`
      : "";
    log(`the journal ${this.#path}${details} is set aside as ${backupPath}`);
  }

  /** Returns `undefined` if the file doesn't exist. */
  #readVersion(): FileVersion | undefined {
    const stats = withPermissionHint(() =>
      statSync(this.#path, { throwIfNoEntry: false })
    );
    return stats ? { inode: stats.ino, size: stats.size } : undefined;
  }

  /**
   * Returns the file's current version. Throws if another process has changed the
   * file, because two processes must never act as the same Raft member. A
   * missing file passes the check, as does any file while `#version` is unknown.
   */
  #assertUnchanged(): FileVersion | undefined {
    const current = this.#readVersion();
    const known = this.#version;
    if (current === undefined || known === undefined) return current;
    if (current.inode === known.inode && current.size === known.size) {
      return current;
    }
    throw new Error(
      `another process has written to ${this.#path}: stop one of the two`,
    );
  }

  #writeLine(path: string, flags: "a" | "w", line: string): void {
    syncToDisk(path, flags, (fd) => writeFileSync(fd, `${line}\n`));
  }
}

/**
 * Keeps the journals of a cluster's nodes in one directory, with a file per node id.
 * Several nodes on one machine can share the directory.
 *
 * @example
 * ```ts
 * import { linKv, Node } from "@gyre/node";
 * import { journalsIn } from "@gyre/node/journal";
 *
 * const directory = `${Deno.makeTempDirSync()}/journals`;
 * const node = new Node();
 * linKv(node, { journal: journalsIn(directory) });
 * ```
 *
 * @param directory The directory, which is created if it doesn't exist. Use an
 * absolute path for Maelstrom, which starts nodes in the system's temporary
 * directory.
 * @returns A function that opens a node's journal, for the `journal` option of
 * a `Replica`.
 * @throws {Error} The directory can't be created or read.
 */
export function journalsIn(
  directory: string,
): (nodeId: string) => FileJournal {
  const path = resolve(directory);
  withPermissionHint(() => {
    mkdirSync(path, { recursive: true });
    readdirSync(path); // fail early, instead of when the node gets its id
  });
  return (nodeId) => new FileJournal(join(path, encodeURIComponent(nodeId)));
}

/** Splits text into lines, dropping a partial last line left by a crash. */
function splitIntoCompleteLines(text: string): string[] {
  // The first line is written atomically, so a partial first line means
  // corruption. Return it, so that the journal is not mistaken for an empty one.
  const isFirstLinePartial = text !== "" && !text.includes("\n");
  if (isFirstLinePartial) return [text];
  return text.split("\n").slice(0, -1);
}

/** Returns the first of `path`, `path.2`, `path.3` and so on that doesn't exist. */
function findUnusedPath(path: string): string {
  let candidate = path;
  for (let n = 2; existsSync(candidate); n++) candidate = `${path}.${n}`;
  return candidate;
}

/** Opens a file or directory, runs `change` if given, and calls fsync. */
function syncToDisk(
  path: string,
  flags: "a" | "w" | "r" | "r+",
  change?: (fd: number) => void,
): void {
  const fd = withPermissionHint(() => openSync(path, flags));
  try {
    change?.(fd);
    fsyncSync(fd);
  } finally {
    closeSync(fd);
  }
}

/** Runs a file operation, and adds instructions to Deno's permission errors. */
function withPermissionHint<T>(operation: () => T): T {
  try {
    return operation();
  } catch (error) {
    if (!(error instanceof Error) || error.name !== "NotCapable") throw error;
    // Deno's message suggests a `deno run` flag, which a compiled binary doesn't
    // accept.
    const [requirement] = error.message.split(",");
    throw new Error(
      `${requirement}: run the program with --allow-read and --allow-write, or build it with deno task compile --allow read,write`,
      { cause: error },
    );
  }
}
