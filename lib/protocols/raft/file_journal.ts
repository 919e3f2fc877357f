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

/** The state of a file: an append changes its size, and a replacement its inode. */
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
  /** The file's version after the last use; `undefined` if that is unknown. */
  #version: FileVersion | undefined;

  /**
   * Opens nothing yet: the first line creates the file.
   *
   * @param path The file. Its directory must exist, and only one process at a time may use the file. After another one has written to it, this one gets errors.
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
    const before = this.#checkVersion();
    // A new file would have this line without the earlier ones.
    if (!before && this.#version && !this.#version.isSetAside) {
      throw new Error(`${this.#path} has been removed`);
    }
    this.#version = undefined; // an error may leave a part of the line
    this.#write(this.#path, "a", line);
    const after = this.#readVersion();
    if (before && before.inode !== after?.inode) {
      // The file has just been replaced, and the new one may lack the line. The old
      // version makes this call and all later ones fail.
      this.#version = before;
      this.#checkVersion();
    } else {
      this.#version = after;
    }
  }

  replace(line: string): void {
    this.#checkVersion();
    const fresh = `${this.#path}.new`;
    this.#write(fresh, "w", line);
    this.#checkVersion();
    withPermissionHint(() => renameSync(fresh, this.#path));
    this.#version = this.#readVersion();
    // Without this, a power cut can restore the old file. Windows can't open a directory.
    if (platform !== "win32") syncToDisk(dirname(this.#path), "r");
  }

  /**
   * Empties the journal, and keeps its lines under the first unused name with the
   * suffix `.old`, `.old.2`, `.old.3` and so on.
   *
   * @param log Gets a line with that name, and with the cluster and length of a Raft log. The default prints it to stderr.
   * @param line A line that replaces the old ones. After a crash, the journal has either the old lines or this one, and is never empty.
   */
  setAside(log: (text: string) => void = console.error, line?: string): void {
    if (this.#readVersion() === undefined) {
      if (line !== undefined) this.replace(line);
      return;
    }
    const copy = findUnusedPath(`${this.#path}.old`);
    if (line === undefined) {
      withPermissionHint(() => renameSync(this.#path, copy));
      if (this.#version) this.#version.isSetAside = true;
    } else {
      withPermissionHint(() => copyFileSync(this.#path, copy));
      syncToDisk(copy, "r+");
      this.replace(line);
    }
    const raft = summarizeJournal(new FileJournal(copy));
    const about = raft
      ? ` (cluster ${raft.cluster}, last entry ${raft.entries})`
      : "";
    log(`the journal ${this.#path}${about} is set aside as ${copy}`);
  }

  /** Returns `undefined` if the file doesn't exist. */
  #readVersion(): FileVersion | undefined {
    const stats = withPermissionHint(() =>
      statSync(this.#path, { throwIfNoEntry: false })
    );
    return stats ? { inode: stats.ino, size: stats.size } : undefined;
  }

  /** Returns the file's version. Throws if another process has changed it: both would be the same member. */
  #checkVersion(): FileVersion | undefined {
    const now = this.#readVersion();
    const known = this.#version;
    if (now === undefined || known === undefined) return now;
    if (now.inode === known.inode && now.size === known.size) return now;
    throw new Error(
      `another process has written to ${this.#path}: stop one of the two`,
    );
  }

  #write(path: string, flags: string, line: string): void {
    syncToDisk(path, flags, (file) => writeFileSync(file, `${line}\n`));
  }
}

/**
 * The journals of a cluster's nodes in one directory, a file for each node id:
 * several nodes on one machine can share the directory.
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
 * @param directory The directory, which is created if it doesn't exist. Use an absolute path for Maelstrom, which starts nodes in the system's temporary directory.
 * @returns Opens a node's journal: the `journal` option of a `Replica`.
 * @throws {Error} The directory can't be created or read.
 */
export function journalsIn(
  directory: string,
): (nodeId: string) => FileJournal {
  const path = resolve(directory);
  withPermissionHint(() => {
    mkdirSync(path, { recursive: true });
    readdirSync(path); // fails now, instead of when the node gets its id
  });
  return (nodeId) => new FileJournal(join(path, encodeURIComponent(nodeId)));
}

/** Drops an unfinished last line, which a process has left when it ended. */
function splitIntoCompleteLines(text: string): string[] {
  // The first line is written atomically. If even that is unfinished, the file is
  // damaged, and must not pass for an empty one.
  if (text !== "" && !text.includes("\n")) return [text];
  return text.split("\n").slice(0, -1);
}

/** Returns the first of `path`, `path.2`, `path.3` and so on that doesn't exist. */
function findUnusedPath(path: string): string {
  let candidate = path;
  for (let n = 2; existsSync(candidate); n++) candidate = `${path}.${n}`;
  return candidate;
}

/** Opens a file or a directory, applies a change if there is one, and waits until it is on the disk. */
function syncToDisk(
  path: string,
  flags: string,
  change?: (file: number) => void,
): void {
  const file = withPermissionHint(() => openSync(path, flags));
  try {
    change?.(file);
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
}

/** Uses files; explains how to grant Deno's permissions if they are missing. */
function withPermissionHint<T>(use: () => T): T {
  try {
    return use();
  } catch (error) {
    if (!(error instanceof Error) || error.name !== "NotCapable") throw error;
    // Deno's own text names a flag of `deno run`, which a compiled binary doesn't take.
    const [needed] = error.message.split(",");
    throw new Error(
      `${needed}: run the program with --allow-read and --allow-write, or build it with deno task compile --allow read,write`,
      { cause: error },
    );
  }
}
