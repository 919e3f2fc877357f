/**
 * Locks that the operating system holds for a process. They end with the process,
 * however it ends, so a lock's file means nothing by itself and is never removed.
 */
import { spawnSync } from "node:child_process";
import {
  closeSync,
  constants,
  openSync,
  readFileSync,
  realpathSync,
  writeFileSync,
} from "node:fs";
import { basename, dirname, join } from "node:path";
import { pid, platform } from "node:process";
import { orElse } from "../../util/or_else.ts";

/** Ends a lock. */
export type Unlock = () => void;

/** The flag of `open` that takes a lock: on macOS and BSD, and in libuv on Windows. */
const O_EXLOCK = platform === "win32" ? 0x1000_0000 : 0x20;
/** The exit code of `flock -n` if another process has the lock. */
const FLOCK_CONFLICT = 1;

/** The locks of this process, by path. It would otherwise conflict with itself. */
const heldLocks = new Map<string, { users: number; unlock: Unlock }>();

/**
 * Locks a journal against other processes, through a file beside it.
 *
 * @param extension The ending of the lock's file. Each ending is a separate lock.
 * @param holder Describes this process to those that are refused.
 * @throws {Error} Another process has the lock.
 */
export function lockJournal(
  journal: string,
  extension: string,
  holder: string,
): Unlock {
  const path = join(realpathSync(dirname(journal)), basename(journal)) +
    extension;
  let lock = heldLocks.get(path);
  if (lock === undefined) {
    lock = { users: 0, unlock: lockAsHolder(path, journal, holder) };
    heldLocks.set(path, lock);
  }
  lock.users++;
  return () => {
    lock.users--;
    if (lock.users > 0) return;
    heldLocks.delete(path);
    lock.unlock();
  };
}

function lockAsHolder(path: string, journal: string, holder: string): Unlock {
  // On Windows, no other process can read a locked file.
  const holderPath = platform === "win32" ? `${path}.txt` : path;
  const unlock = "Deno" in globalThis ? tryLockInDeno(path) : tryLock(path);
  if (unlock === undefined) {
    const name = orElse(() => readFileSync(holderPath, "utf8").trim(), "") ||
      "another process";
    throw new Error(
      `the journal ${journal} is in use by ${name}: stop that, or use another directory`,
    );
  }
  try {
    writeFileSync(holderPath, `${holder} (process ${pid})\n`);
  } catch (error) {
    unlock();
    throw error;
  }
  return unlock;
}

/** Returns `undefined` if another process has the lock. */
function tryLockInDeno(path: string): Unlock | undefined {
  const file = Deno.openSync(path, { create: true, write: true });
  let isLocked = false;
  try {
    isLocked = file.tryLockSync(true);
  } finally {
    if (!isLocked) file.close();
  }
  if (!isLocked) return undefined;
  return () => {
    // A child process that is just starting shares the file, so closing isn't enough.
    file.unlockSync();
    file.close();
  };
}

/** Takes the same kind of lock as Deno does, although `node:fs` has no function for it. */
function tryLock(path: string): Unlock | undefined {
  if (platform === "linux" || platform === "android") {
    return tryLockWithFlock(path);
  }
  try {
    const { O_CREAT, O_WRONLY, O_NONBLOCK = 0 } = constants;
    const fd = openSync(path, O_CREAT | O_WRONLY | O_NONBLOCK | O_EXLOCK);
    return () => closeSync(fd);
  } catch (error) {
    const { code } = error as { code?: unknown };
    if (code === "EAGAIN" || code === "EBUSY") return undefined;
    throw error;
  }
}

/**
 * Lets the program `flock` lock a file that this process has opened. The lock belongs
 * to the open file, so it outlives that program.
 */
function tryLockWithFlock(path: string): Unlock | undefined {
  const fd = openSync(path, "a");
  const { status, error, stderr } = spawnSync("flock", ["-n", "0"], {
    stdio: [fd, "ignore", "pipe"],
    encoding: "utf8",
  });
  if (status === 0) return () => closeSync(fd);
  closeSync(fd);
  if (status === FLOCK_CONFLICT && stderr === "") return undefined;
  const reason = error
    ? `${error.message}: install the program flock, which is part of util-linux`
    : stderr.trim();
  throw new Error(`${path} can't be locked: ${reason}`);
}
