/** Storage that outlives a process. */
import { requireSync } from "../../util/require_sync.ts";
import { type CallbackOwner, warnIfAsync } from "../../util/warn_if_async.ts";

/**
 * Lines of text that outlive the process that writes them. `FileJournal` of
 * `@gyre/node/journal` keeps them in a file.
 *
 * All methods must be synchronous. A replica can't use a journal whose `read` or `lock` returns
 * a promise. If another method returns one, the replica logs a warning: it may then
 * acknowledge a command that a crash loses.
 */
export interface Journal {
  /** Returns all lines, oldest first. */
  read(): readonly string[];
  /**
   * Adds a line, and returns once it is stored durably. Call
   * {@linkcode Journal.replace} first in each process, and again after an error:
   * the last line may be incomplete.
   *
   * @param line The line, without a line break.
   */
  append(line: string): void;
  /**
   * Replaces all lines with one, atomically, and returns once it is stored
   * durably.
   *
   * @param line The line, without a line break.
   */
  replace(line: string): void;
  /**
   * Backs up the lines. Called before an outdated journal, or that of an earlier
   * test, is overwritten.
   */
  setAside?(): void;
  /**
   * Keeps other processes from writing to the journal, or throws if one is using
   * it. A replica calls this before it reads the journal.
   */
  lock?(): void;
  /** Ends the lock. Called when the node has closed. */
  unlock?(): void;
  /**
   * Gives the journal a way to write to the node's log, such as when it drops an
   * unfinished write. A replica calls this before any other method.
   *
   * @param log Writes a message to the log.
   */
  logTo?(log: (text: string) => void): void;
}

/**
 * Opens a user's journal, and wraps it so that no async method goes unnoticed.
 *
 * @param open The `journal` option, as a function.
 * @param node The node that owns the journal. Its log gets the warnings.
 * @throws {TypeError} `open` has returned a promise.
 */
export function openJournal(
  open: (nodeId: string) => Journal,
  node: CallbackOwner & { readonly nodeId: string },
): Required<Journal> {
  const journal = requireSync(open(node.nodeId), "journal");
  return {
    read: () => requireSync(journal.read(), "journal.read"),
    append: (line) => warnIfAsync(journal.append(line), "journal.append", node),
    replace: (line) =>
      warnIfAsync(journal.replace(line), "journal.replace", node),
    setAside: () => warnIfAsync(journal.setAside?.(), "journal.setAside", node),
    lock: () => requireSync(journal.lock?.(), "journal.lock"),
    unlock: () => warnIfAsync(journal.unlock?.(), "journal.unlock", node),
    logTo: (log) => warnIfAsync(journal.logTo?.(log), "journal.logTo", node),
  };
}

/** A journal in memory, for simulated processes. */
export class MemoryJournal implements Journal {
  #lines: string[] = [];

  read(): readonly string[] {
    return [...this.#lines];
  }

  append(line: string): void {
    this.#lines.push(line);
  }

  replace(line: string): void {
    this.#lines = [line];
  }

  /** Deletes all lines, to simulate the loss of a disk. */
  wipe(): void {
    this.#lines = [];
  }
}
