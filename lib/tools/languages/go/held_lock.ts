/**
 * Finds the mutex that a goroutine holds at a source line. Go's race detector
 * doesn't report that, so this module reads the source, and relies on the
 * indentation of gofmt.
 */
import type { Frame, HeldLock } from "../runtime.ts";
import { textOf } from "../shared/folders.ts";

/**
 * Captures the mutex in a call such as "s.mu.RLock()", and the "R" of a read
 * lock.
 */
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

/**
 * Returns the lock that is held at the innermost of the user's frames. It
 * searches that frame's function, and then the callers.
 */
export function lockAround(frames: readonly Frame[]): HeldLock | undefined {
  const released = new Set<string>();
  const own = frames.filter(({ isOwn }) => isOwn);
  for (const [i, { file, line }] of own.entries()) {
    if (!file || !line) return undefined;
    const source = textOf(file).split("\n");
    const isCaller = i > 0;
    const statement = source[line - 1]?.trim() ?? "";
    if (isCaller && RUNS_LATER.test(statement)) return undefined;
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
  const textAt = (lineNumber: number) => source[lineNumber - 1]?.trim() ?? "";
  const depthAt = (lineNumber: number) =>
    source[lineNumber - 1]?.search(/\S/) ?? -1;
  let held: Omit<HeldLock, "file"> | undefined;
  // `depth` is the smallest indentation so far. A line with a deeper one is in
  // a block that doesn't surround the access, so it may not have run.
  let depth = depthAt(line);
  for (let lineNumber = line - 1; lineNumber > 0; lineNumber--) {
    const text = textAt(lineNumber);
    if (HAS_NO_DEPTH.test(text)) continue;
    const hasRun = depthAt(lineNumber) <= depth;
    const opensBlock = depthAt(lineNumber) < depth;
    if (opensBlock && FUNCTION_START.test(text)) {
      if (held === undefined) return undefined;
      const isCopied = copiesMutex(text, held.mutex);
      return { ...held, copiedAt: isCopied ? lineNumber : undefined };
    }
    depth = Math.min(depth, depthAt(lineNumber));
    const [, unlocked] = UNLOCK.exec(text) ?? [];
    const mayAffectAccess = hasRun || !LEAVES.test(textAt(lineNumber + 1));
    if (unlocked && mayAffectAccess) released.add(unlocked);
    const [, mutex, readPrefix] = LOCK.exec(text) ?? [];
    if (mutex && hasRun && !released.has(mutex)) {
      held ??= { line: lineNumber, mutex, isShared: readPrefix === "R" };
    }
  }
  return undefined;
}

/** Whether a method's first line declares a value receiver that contains a mutex, such as `s` for "s.mu". */
function copiesMutex(signature: string, mutex: string): boolean {
  const [, receiver] = VALUE_RECEIVER.exec(signature) ?? [];
  const [owner] = mutex.split(".");
  return receiver !== undefined && owner === receiver;
}
