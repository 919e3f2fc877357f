/** The advice on a data race. It is more specific if the source shows the locks of the two accesses. */
import type { Race } from "../../runner/threads/races.ts";
import { fileAndLine } from "./place_words.ts";

const ONE_MUTEX = "hold the same mutex at both accesses";

/** Returns the text after "Fix:", without a full stop. */
export function raceFixText({ accesses }: Race): string {
  // A race has two accesses, and each may hold a lock.
  const locks = accesses.flatMap(({ lock }) => lock ?? []);
  const [first, second] = locks;
  if (first === undefined) return ONE_MUTEX;
  if (second === undefined) {
    const place = fileAndLine(first);
    return `${ONE_MUTEX}, such as ${first.mutex}, which ${place} takes`;
  }
  // "s.mu" and "server.mu" are probably the same mutex.
  const fields = new Set(locks.map(({ mutex }) => mutex.split(".").at(-1)));
  if (fields.size > 1) return ONE_MUTEX;
  const write = accesses.find(({ isWrite, lock }) => isWrite && lock?.isShared);
  if (write?.lock) {
    const place = fileAndLine(write.lock);
    return `a write needs Lock, but ${place} takes only RLock, which lets other readers in`;
  }
  const copy = locks.find(({ copiedAt }) => copiedAt !== undefined);
  if (copy === undefined) {
    return `${ONE_MUTEX}. Both lock ${first.mutex}, but not the same one: create it once, and share a pointer to it`;
  }
  const method = fileAndLine({ file: copy.file, line: copy.copiedAt });
  return `the method at ${method} gets a copy of its receiver, and so of a mutex in it: give it a pointer receiver`;
}
