/**
 * Finds the mutex that a goroutine holds at a source line. Go's race detector
 * doesn't report that, so this module reads the source, and relies on the
 * indentation of gofmt.
 */
import type { Frame, HeldLock } from "../runtime.ts";
import { textOf } from "../shared/folders.ts";
import { containsMutex } from "./struct_fields.ts";

/**
 * Captures the mutex in a call such as "s.mu.RLock()", and the "R" of a read
 * lock.
 */
const LOCK = /^([\w.[\]]+)\.(R?)Lock\(\)/;
const UNLOCK = /^([\w.[\]]+)\.R?Unlock\(\)/;
/** Matches a statement that leaves its block. An unlock just before it doesn't affect the code below. */
const LEAVES = /^(return|continue|break|panic)\b/;
const FUNCTION_START = /\bfunc\b.*\{$/;
/**
 * Matches an empty line, a comment or a label, whose indentation says nothing
 * about its block. "default:" looks like a label, but opens a block.
 */
const HAS_NO_DEPTH = /^$|^\/\/|^(?!default:)\w+:$/;
/**
 * Captures the receiver of a method that gets a copy, and its type: "func (s
 * Server)", but not "func (s *Server)".
 */
const VALUE_RECEIVER = /^func \((\w+) (\w+)/;
/** Captures the variable and the selector in a mutex's name, such as "s" and ".mu". */
const MUTEX_NAME = /^(\w+)(.*)/;
/**
 * Matches a call that runs later, when the lock may be gone. Go may place the
 * call of a function literal at its closing "}()".
 */
const RUNS_LATER = /^(go |defer |\})/;

type LockCall = Pick<HeldLock, "line" | "mutex" | "isShared">;

/** A line of source above an access, in the same function. */
interface EarlierLine {
  line: number;
  /** The text without its indentation. */
  text: string;
  /** Whether the line's block surrounds the access. Any other line may not have run. */
  hasRun: boolean;
  /** Whether the next line leaves the block. */
  precedesExit: boolean;
}

/** The part of a function above an access. */
interface FunctionTop {
  /** The function's first line, unless the source has none above the access. */
  signature: { line: number; text: string } | undefined;
  /** The lines between the signature and the access, the nearest first. */
  body: EarlierLine[];
}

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
    const lock = lockAbove(file, source, line, released);
    if (lock) return lock;
  }
  return undefined;
}

/**
 * Searches upwards from a line to the start of its function, for a lock that is still held.
 *
 * @param released Collects the mutexes that may have been unlocked on the way to the access.
 */
function lockAbove(
  file: string,
  source: readonly string[],
  line: number,
  released: Set<string>,
): HeldLock | undefined {
  const { signature, body } = readUpwards(source, line);
  const held = findNearestLock(body, released);
  if (held === undefined || signature === undefined) return undefined;
  const isCopied = copiesMutex(file, signature.text, held.mutex);
  return { ...held, file, copiedAt: isCopied ? signature.line : undefined };
}

/** Reads the lines above an access, up to the start of its function. */
function readUpwards(
  source: readonly string[],
  accessLine: number,
): FunctionTop {
  const textAt = (line: number) => source[line - 1]?.trim() ?? "";
  const depthAt = (line: number) => source[line - 1]?.search(/\S/) ?? -1;
  const body: EarlierLine[] = [];
  let leastDepth = depthAt(accessLine);
  for (let line = accessLine - 1; line > 0; line--) {
    const text = textAt(line);
    if (HAS_NO_DEPTH.test(text)) continue;
    const depth = depthAt(line);
    const opensBlock = depth < leastDepth;
    if (opensBlock && FUNCTION_START.test(text)) {
      return { signature: { line, text }, body };
    }
    const hasRun = depth <= leastDepth;
    const precedesExit = LEAVES.test(textAt(line + 1));
    body.push({ line, text, hasRun, precedesExit });
    leastDepth = Math.min(leastDepth, depth);
  }
  return { signature: undefined, body };
}

/** Returns the nearest lock that was certainly taken and not released. Adds the unlocked mutexes to `released`. */
function findNearestLock(
  body: readonly EarlierLine[],
  released: Set<string>,
): LockCall | undefined {
  let held: LockCall | undefined;
  // The loop goes on after a lock is found, to collect all unlocks.
  for (const { line, text, hasRun, precedesExit } of body) {
    const [, unlocked] = UNLOCK.exec(text) ?? [];
    const mayAffectAccess = hasRun || !precedesExit;
    if (unlocked && mayAffectAccess) released.add(unlocked);
    const [, mutex, readPrefix] = LOCK.exec(text) ?? [];
    if (mutex && hasRun && !released.has(mutex)) {
      held ??= { line, mutex, isShared: readPrefix === "R" };
    }
  }
  return held;
}

/** Whether a method's first line declares a value receiver that contains a mutex, such as `s` for "s.mu". */
function copiesMutex(file: string, signature: string, mutex: string): boolean {
  const [, receiver, type] = VALUE_RECEIVER.exec(signature) ?? [];
  const [, owner, selector = ""] = MUTEX_NAME.exec(mutex) ?? [];
  if (type === undefined || owner !== receiver) return false;
  return containsMutex(file, type, selector);
}
