/** The advice on a data race. It is more specific if the source shows the locks of the two accesses. */
import { fileAndLine } from "./thread_lines.ts";
import type { Race } from "../../runner/threads/races.ts";

const ONE_MUTEX = "hold the same mutex at both accesses";

/** Returns the text after "Fix:", without a full stop. */
export function raceFixText({ accesses }: Race): string {
  const locks = accesses.flatMap(({ lock }) => lock ?? []);
  const readLock = accesses.find(({ isWrite, lock }) =>
    isWrite && lock?.isShared
  )?.lock;
  const copy = locks.find(({ copiedAt }) => copiedAt !== undefined);
  if (readLock) {
    return `a write needs Lock, but ${
      fileAndLine(readLock)
    } takes only RLock, which lets other readers in`;
  }
  // If only one side takes a lock, that may just as well be the mistake.
  if (copy && locks.length === 2) {
    const method = fileAndLine({ file: copy.file, line: copy.copiedAt });
    return `the method at ${method} gets a copy of its receiver, and so of a mutex in it: give it a pointer receiver`;
  }
  if (locks.length === 2) {
    return `${ONE_MUTEX}. Each holds one, but not the same`;
  }
  const [lock] = locks;
  return lock
    ? `${ONE_MUTEX}, such as ${lock.mutex}, which ${fileAndLine(lock)} takes`
    : ONE_MUTEX;
}
