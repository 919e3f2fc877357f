/**
 * A journal in a file, in Deno, Node.js or Bun.
 *
 * @module
 */
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  statSync,
} from "node:fs";
import { basename, join, resolve } from "node:path";
import { argv } from "node:process";
import { isObject } from "../../util/is_object.ts";
import { orElse } from "../../util/or_else.ts";
import { appendDurably, copyDurably, replaceDurably } from "./durable_files.ts";
import { lockJournal, type Unlock } from "./file_lock.ts";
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
 * The first write locks the journal against other processes, until
 * {@linkcode FileJournal.unlock} or the end of the process.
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
  /** Set while this object has the lock. */
  #unlock: Unlock | undefined;

  /**
   * Creates the journal without touching the disk. The first write creates the
   * file.
   *
   * @param path The file's path. Its directory must exist.
   */
  constructor(path: string) {
    this.#path = path;
  }

  /**
   * Keeps other processes from writing to the journal.
   *
   * @throws {Error} Another process has locked it. The message names that process.
   */
  lock(): void {
    if (this.#unlock !== undefined) return;
    const program = argv[1] ?? "a program";
    const holder = `a node of ${basename(program)}`;
    this.#unlock = withPermissionHint(() =>
      lockJournal(this.#path, ".lock", holder)
    );
  }

  /** Lets other processes write to the journal. */
  unlock(): void {
    this.#unlock?.();
    this.#unlock = undefined;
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
    this.lock();
    const before = this.#assertUnchanged();
    const shouldExist = this.#version !== undefined &&
      !this.#version.isSetAside;
    if (shouldExist && before === undefined) {
      // Appending would recreate the deleted file without its earlier lines.
      throw new Error(`${this.#path} has been removed`);
    }
    this.#version = undefined; // an error may leave a part of the line
    withPermissionHint(() => appendDurably(this.#path, `${line}\n`));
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
    this.lock();
    this.#assertUnchanged();
    withPermissionHint(() =>
      replaceDurably(this.#path, `${line}\n`, () => {
        this.#assertUnchanged(); // again, because syncing to disk takes time
        this.#version = undefined; // an error may come after the rename
      })
    );
    this.#version = this.#readVersion();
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
    this.lock();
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
      withPermissionHint(() => copyDurably(this.#path, backupPath));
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
   * Returns the file's current version. Throws if something has changed the
   * file despite the lock, because two nodes must never act as the same Raft member.
   * A missing file passes the check, as does any file while `#version` is unknown.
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

/**
 * Splits text into lines, and drops an unfinished write at the end. A whole record is
 * never dropped, even if its line break is missing or damaged.
 */
function splitIntoCompleteLines(text: string): string[] {
  const lines = text.split("\n");
  const ending = lines.pop() ?? "";
  // The first line is written atomically, so it can only be damaged.
  const isUnfinished = lines.length > 0 && !isJsonObject(ending) &&
    !isJsonObject(ending.slice(0, -1));
  if (ending !== "" && !isUnfinished) lines.push(ending);
  return lines;
}

function isJsonObject(text: string): boolean {
  return isObject(orElse(() => JSON.parse(text), undefined));
}

/** Returns the first of `path`, `path.2`, `path.3` and so on that doesn't exist. */
function findUnusedPath(path: string): string {
  let candidate = path;
  for (let n = 2; existsSync(candidate); n++) candidate = `${path}.${n}`;
  return candidate;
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
