/** Finds the mutex that a goroutine holds at a line. The race detector doesn't say, so this reads the source. */
import type { Frame, HeldLock } from "../runtime.ts";
import { textOf } from "../shared/folders.ts";

const LOCK = /^([\w.[\]]+)\.(R?)Lock\(\)/;
const UNLOCK = /^([\w.[\]]+)\.R?Unlock\(\)/;
/** Matches a statement that leaves its block. An unlock just before it doesn't affect the code below. */
const LEAVES = /^(return|continue|break|panic)\b/;
const FUNCTION_START = /\bfunc\b.*\{$/;
/** Matches an empty line, a comment or a label, whose indentation says nothing about its block. */
const HAS_NO_DEPTH = /^$|^\/\/|^(?!default:)\w+:$/;
/** Captures the receiver of a method that gets a copy. */
const VALUE_RECEIVER = /^func \((\w+) \w/;
/** Matches a call that runs later, when the lock may be gone. */
const RUNS_LATER = /^(go |defer |\})/;

/** Looks in the function of an access, and then in its callers. */
export function lockAround(frames: readonly Frame[]): HeldLock | undefined {
  const released = new Set<string>();
  const own = frames.filter(({ isOwn }) => isOwn);
  for (const [i, { file, line }] of own.entries()) {
    if (!file || !line) return undefined;
    const source = textOf(file).split("\n");
    if (i > 0 && RUNS_LATER.test(source[line - 1]?.trim() ?? "")) {
      return undefined;
    }
    const lock = lockAbove(source, line, released);
    if (lock) return { ...lock, file };
  }
  return undefined;
}

/**
 * Searches upwards from a line to the start of its function, for a lock that is still held.
 *
 * @param released Collects the mutexes that may have been unlocked on the way to the access.
 */
function lockAbove(
  source: readonly string[],
  line: number,
  released: Set<string>,
): Omit<HeldLock, "file"> | undefined {
  const textAt = (at: number) => source[at - 1]?.trim() ?? "";
  const depthAt = (at: number) => source[at - 1]?.search(/\S/) ?? -1;
  let found: Omit<HeldLock, "file"> | undefined;
  // Only the lines of the blocks around the access have certainly run before it.
  let depth = depthAt(line);
  for (let at = line - 1; at > 0; at--) {
    const text = textAt(at);
    if (HAS_NO_DEPTH.test(text)) continue;
    const hasRun = depthAt(at) <= depth;
    if (depthAt(at) < depth && FUNCTION_START.test(text)) {
      const [, receiver] = VALUE_RECEIVER.exec(text) ?? [];
      const isCopied = receiver && found?.mutex.split(".")[0] === receiver;
      return found && { ...found, copiedAt: isCopied ? at : undefined };
    }
    depth = Math.min(depth, depthAt(at));
    const [, unlocked] = UNLOCK.exec(text) ?? [];
    if (unlocked && (hasRun || !LEAVES.test(textAt(at + 1)))) {
      released.add(unlocked);
    }
    const [, mutex, reading] = LOCK.exec(text) ?? [];
    if (mutex && hasRun && !released.has(mutex)) {
      found ??= { line: at, mutex, isShared: reading === "R" };
    }
  }
  return undefined;
}
