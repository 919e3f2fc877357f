/** Updates a file that other processes may update at the same time. */
import {
  chmodSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { shownPath } from "../../tools/languages/shared/program_errors.ts";
import { UsageError } from "../../util/command_line.ts";
import { errorCode, errorMessage } from "../../util/describe_error.ts";
import { orElse } from "../../util/or_else.ts";

/** The longest wait for another process's lock, and the pause between two tries, in ms. */
const PATIENCE_MS = 5000;
const RETRY_MS = 10;

/**
 * Replaces a file's text, and keeps its mode. As in Git, the lock file gets the
 * new text, and is renamed. So a full disk can't cost the user the old text.
 *
 * @param newText Runs while this process has the lock.
 * @throws {UsageError} The file can't be written.
 */
export function updateFile(path: string, newText: () => string): void {
  const target = orElse(() => realpathSync(path), path);
  const lock = `${target}.lock`;
  let hasLock = false;
  try {
    acquire(lock);
    hasLock = true;
    writeFileSync(lock, newText());
    const old = statSync(target, { throwIfNoEntry: false });
    if (old) chmodSync(lock, old.mode & 0o777);
    renameSync(lock, target);
  } catch (error) {
    if (hasLock) rmSync(lock, { force: true });
    if (error instanceof UsageError) throw error;
    throw new UsageError(`${path} can't be written: ${errorMessage(error)}`);
  }
}

function acquire(lock: string): void {
  for (let waitedMs = 0; waitedMs < PATIENCE_MS; waitedMs += RETRY_MS) {
    try {
      return writeFileSync(lock, "", { flag: "wx" });
    } catch (error) {
      if (errorCode(error) !== "EEXIST") throw error;
    }
    sleepSync(RETRY_MS);
  }
  throw new Error(
    `it is locked. If no other --save is running, remove ${shownPath(lock)}`,
  );
}

function sleepSync(ms: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
}
