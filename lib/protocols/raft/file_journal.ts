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
import { contentsOf } from "./journal_contents.ts";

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
  #version: string | undefined;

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
      this.#version = this.#versionNow();
      const text = permitted(() => readFileSync(this.#path, "utf8"));
      // The last line has no end if the process ended while it wrote that line.
      // The first is written atomically: the file is damaged then, not empty.
      const lines = text.split("\n");
      return lines.length === 1 && text !== "" ? lines : lines.slice(0, -1);
    } catch (error) {
      if ((error as { code?: unknown }).code === "ENOENT") return [];
      throw error; // the file may exist: returning [] would discard its lines
    }
  }

  append(line: string): void {
    const before = this.#checkVersion();
    this.#version = undefined; // an error may leave a part of the line
    this.#write(this.#path, "a", line);
    const after = this.#versionNow();
    // If the file has just been replaced, the new one may lack the line.
    const isReplaced = before && before.split(" ")[0] !== after?.split(" ")[0];
    this.#version = isReplaced ? before : after;
    if (isReplaced) this.#checkVersion();
  }

  replace(line: string): void {
    this.#checkVersion();
    const fresh = `${this.#path}.new`;
    this.#write(fresh, "w", line);
    this.#checkVersion();
    permitted(() => renameSync(fresh, this.#path));
    this.#version = this.#versionNow();
    // Without this, a power cut can restore the old file. Windows can't open a directory.
    if (platform !== "win32") keep(dirname(this.#path), "r");
  }

  /**
   * Empties the journal, and keeps its lines under the first unused name with the
   * suffix `.old`, `.old.2`, `.old.3` and so on.
   *
   * @param log Gets a line with that name, and with the cluster and length of a Raft log. The default prints it to stderr.
   * @param line A line that replaces the old ones. After a crash, the journal has either the old lines or this one, and is never empty.
   */
  setAside(log: (text: string) => void = console.error, line?: string): void {
    if (this.#versionNow() === undefined) {
      return line === undefined ? undefined : this.replace(line);
    }
    const first = `${this.#path}.old`;
    let copy = first;
    for (let n = 2; existsSync(copy); n++) copy = `${first}.${n}`;
    if (line === undefined) permitted(() => renameSync(this.#path, copy));
    else {
      permitted(() => copyFileSync(this.#path, copy));
      keep(copy, "r+");
      this.replace(line);
    }
    const raft = contentsOf(new FileJournal(copy));
    const about = raft
      ? ` (cluster ${raft.cluster}, last entry ${raft.entries})`
      : "";
    log(`the journal ${this.#path}${about} is set aside as ${copy}`);
  }

  /** Returns the file's inode and size; `undefined` if it doesn't exist. */
  #versionNow(): string | undefined {
    const stats = permitted(() =>
      statSync(this.#path, { throwIfNoEntry: false })
    );
    return stats && `${stats.ino} ${stats.size}`;
  }

  /** Returns the file's version. Throws if another process has changed it: both would be the same member. */
  #checkVersion(): string | undefined {
    const now = this.#versionNow();
    if (!now || !this.#version || now === this.#version) return now;
    throw new Error(
      `another process has written to ${this.#path}: stop one of the two`,
    );
  }

  #write(path: string, flags: string, line: string): void {
    keep(path, flags, (file) => writeFileSync(file, `${line}\n`));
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
  permitted(() => {
    mkdirSync(path, { recursive: true });
    readdirSync(path); // fails now, instead of when the node gets its id
  });
  return (nodeId) => new FileJournal(join(path, encodeURIComponent(nodeId)));
}

/** Changes a file, and returns once the change is on the disk. */
function keep(path: string, flags: string, change = (_file: number) => {}) {
  const file = permitted(() => openSync(path, flags));
  try {
    change(file);
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
}

/** Uses files; explains how to grant Deno's permissions if they are missing. */
function permitted<T>(use: () => T): T {
  try {
    return use();
  } catch (error) {
    if ((error as Error).name !== "NotCapable") throw error;
    // Deno's own text names a flag of `deno run`, which a compiled binary doesn't take.
    const [needed] = (error as Error).message.split(",");
    throw new Error(
      `${needed}: run the program with --allow-read and --allow-write, or build it with deno task compile --allow read,write`,
      { cause: error },
    );
  }
}
