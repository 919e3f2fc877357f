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
import {
  appendDurably,
  copyDurably,
  replaceDurably,
  unlessMissing,
} from "./durable_files.ts";
import { lockJournal, type Unlock } from "./file_lock.ts";
import type { Journal } from "./journal.ts";
import { summarizeJournal } from "./journal_contents.ts";
import {
  describeLoss,
  type SplitJournal,
  splitJournal,
} from "./journal_end.ts";
import { checkRuntime } from "./journal_runtime.ts";
import { SyncNote } from "./sync_note.ts";

/**
 * Detects changes to a file: appending changes the size, and replacing changes the
 * inode.
 */
interface FileVersion {
  inode: number;
  size: number;
  /** Whether this process has moved the file away, and thus expects it to be missing. */
  isSetAside?: boolean;
  /** The file's note. Set only after a write, so the file has no unfinished end. */
  note?: SyncNote;
}

/**
 * A {@linkcode Journal} in a file, for a `Replica` that continues after its
 * process has ended, even after a power cut. Each line is on the disk before
 * `append` or `replace` returns. In Deno it needs `--allow-read` and
 * `--allow-write` for the file's directory.
 *
 * A file beside the journal notes how far it has been synced, so that `read`
 * notices a lost end. `replace` moves an unfinished write to a file with the
 * suffix `.dropped`, and logs that.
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
  #log: (text: string) => void = console.error;

  /**
   * Creates the journal without touching the disk. The first write creates the
   * file.
   *
   * @param path The file's path. Its directory must exist.
   * @throws {Error} The runtime is Bun on Windows or macOS.
   */
  constructor(path: string) {
    checkRuntime();
    this.#path = path;
  }

  /** Sends the messages about dropped bytes to `log` instead of stderr. */
  logTo(log: (text: string) => void): void {
    this.#log = log;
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

  /**
   * Returns the complete lines, oldest first. A missing file has none.
   *
   * @throws {Error} The file is empty, or lacks bytes that had been synced.
   */
  read(): readonly string[] {
    const version = this.#readVersion();
    this.#version = version;
    const contents = unlessMissing(() => this.#readContents());
    if (contents === undefined) return [];
    const loss = withPermissionHint(() => describeLoss(this.#path, contents));
    if (loss === undefined) return contents.lines;
    // A reader has no lock, so a writer may have raised the note in the meantime.
    if (!isSameVersion(version, this.#readVersion())) return this.read();
    throw new Error(loss);
  }

  append(line: string): void {
    this.lock();
    const before = this.#assertUnchanged();
    if (before === undefined) {
      // Appending would recreate the deleted file without its earlier lines.
      const shouldExist = this.#version && !this.#version.isSetAside;
      if (shouldExist) throw new Error(`${this.#path} has been removed`);
      return this.replace(line); // the first line must be written atomically
    }
    const note = this.#findNote();
    this.#version = undefined; // an error may leave a part of the line
    withPermissionHint(() => appendDurably(this.#path, `${line}\n`));
    const after = this.#readVersion();
    if (after?.inode === before.inode) {
      this.#version = { ...after, note };
      withPermissionHint(() => note.write(after.size));
    } else {
      // Another process replaced the file during the write, so the line may be
      // lost. Keeping the stale version makes this write and all later writes
      // throw.
      this.#version = before;
      this.#assertUnchanged();
    }
  }

  replace(line: string): void {
    this.#rewrite(line, () => {
      this.#keepUnfinishedEnd(this.#log);
      this.#findNote().remove();
    });
  }

  /**
   * Replaces the file with one line.
   *
   * @param leaveOldFile Called just before an existing file is replaced.
   */
  #rewrite(line: string, leaveOldFile: () => void): void {
    this.lock();
    this.#assertUnchanged();
    const note = new SyncNote(this.#path, line);
    withPermissionHint(() =>
      replaceDurably(this.#path, `${line}\n`, () => {
        const old = this.#assertUnchanged(); // again, because syncing takes time
        // An earlier journal may have had the same first line, and been longer.
        note.removeDurably();
        if (old !== undefined) leaveOldFile();
        this.#version = undefined; // an error may come after the rename
      })
    );
    const version = this.#readVersion();
    this.#version = version && { ...version, note };
  }

  /** Copies the bytes after the last complete line to a file, if there are any. */
  #keepUnfinishedEnd(log: (text: string) => void): void {
    if (this.#version?.note) return; // this object has written the last line
    const { length, unfinished } = this.#readContents();
    if (unfinished.length === 0) return;
    const keptPath = findUnusedPath(`${this.#path}.dropped`);
    replaceDurably(keptPath, unfinished);
    log(
      `the journal ${this.#path} ends in an unfinished write: its last ${unfinished.length} bytes, from offset ${length}, are dropped and kept in ${keptPath}`,
    );
  }

  #findNote(): SyncNote {
    return this.#version?.note ?? this.#readContents().note;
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
    const summary = summarizeJournal(new FileJournal(this.#path));
    // The note stays, so that it applies again if the backup is renamed back.
    if (line === undefined) {
      withPermissionHint(() => renameSync(this.#path, backupPath));
      if (this.#version) this.#version.isSetAside = true;
    } else {
      // Copy instead of renaming, so that the journal exists at every moment.
      withPermissionHint(() => copyDurably(this.#path, backupPath));
      this.#rewrite(line, () => this.#keepUnfinishedEnd(log));
    }
    const details = summary
      ? ` (cluster ${summary.cluster}, last entry ${summary.lastIndex})`
      : "";
    log(`the journal ${this.#path}${details} is set aside as ${backupPath}`);
  }

  #readContents(): SplitJournal {
    const bytes = withPermissionHint(() => readFileSync(this.#path));
    return splitJournal(this.#path, bytes);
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
    if (isSameVersion(known, current)) return current;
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
 * @throws {Error} The directory can't be created or read, or the runtime is Bun on
 * Windows or macOS.
 */
export function journalsIn(
  directory: string,
): (nodeId: string) => FileJournal {
  checkRuntime();
  const path = resolve(directory);
  withPermissionHint(() => {
    mkdirSync(path, { recursive: true });
    readdirSync(path); // fail early, instead of when the node gets its id
  });
  return (nodeId) => new FileJournal(join(path, encodeURIComponent(nodeId)));
}

function isSameVersion(a?: FileVersion, b?: FileVersion): boolean {
  return a?.inode === b?.inode && a?.size === b?.size;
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
