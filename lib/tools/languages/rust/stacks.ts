/** Tells from a thread's frames whether it sends, computes, is blocked or is idle. */
import type { Frame } from "../runtime.ts";
import { textOf } from "../shared/folders.ts";
import type { Stack } from "../shared/observer.ts";

/** Matches the first line of a function, a closure or an async block. */
export const FUNCTION_START = /\bfn \w|(\|( -> .*)?|\basync( move)?) \{$/;
/** Matches the files of copied crates, and those that build scripts have generated. */
export const FOREIGN = /\/vendor\/[^/]+\/src\/|\/build\/[^/]+\/out\//;
/**
 * Matches the files of Tokio's executor. The frames above it have only started
 * Tokio.
 */
const EXECUTOR = /\/tokio[^/]*\/src\/runtime\/(task\/|park|runtime)/;

// These match the names of the calls inside libraries.
const LOCK = /mutex|rwlock/i;
const SEND = /Sender\b.*::send\b/;
const RECEIVE = /Receiver\b.*::recv\b/;
const WAIT_FOR_WORK = /condvar|stdin/i;
const IDLE = /sleep|futex_wait|\bpark|Stdin|::join\b/;

/** Matches the method of a `BufWriter` that runs when its buffer is full. */
const OVERFLOW = /\bwrite(_all)?_cold\b/;

/** Matches the first line of a loop, which may have a label such as `'outer: `. */
const LOOP = /^('\w+: )?(loop|while|for)\b|\bloop \{/;
/** Matches a call that probably returns a new channel, such as `channel::<T>(` or `rpc(`. */
const NEW_CHANNEL = /(channel|bounded|rpc|call|request|send)\w*(::<.*>)?\(/;

/** The number of lines that a chain of calls such as `.lock().unwrap().recv()` may take. */
const STATEMENT_LINES = 3;

/** A thread at the end of a run. */
export interface Thread {
  /** The thread's frames, innermost first. */
  frames: readonly Frame[];
  /** Whether the thread waits for another thread, without a timeout. */
  isBlocked: boolean;
  /** Whether the thread was the last to read stdin. */
  readsInput: boolean;
}

/** A call in the user's source. */
interface OwnCall {
  file: string;
  line: number | undefined;
  name: string;
}

/**
 * Returns the user's calls at a write. There are none if the user's `BufWriter`
 * has overflowed, because it then writes earlier messages.
 */
export function findSendingStack(frames: readonly Frame[]): Stack {
  // Stdout has a buffer of its own, so only an overflow further out is the user's.
  const overflowAt = frames.findLastIndex(({ name }) => OVERFLOW.test(name));
  const stdoutAt = frames.findLastIndex(({ file }) =>
    file?.includes("/linewriter")
  );
  return overflowAt > stdoutAt ? [] : ownCalls(frames);
}

/** Returns the user's calls in each thread that is stuck. */
export function findWaitingStacks(threads: readonly Thread[]): Stack[] {
  return threads.filter(isStuck).map(({ frames }) => ownCalls(frames));
}

/**
 * Returns the stack of the thread that is computing. If threads are computing
 * in several functions, any of them may be the one that loops, so it returns
 * `undefined`.
 */
export function findRunningStack(
  threads: readonly Thread[],
): Stack | undefined {
  const stacks = threads
    .filter(({ frames, isBlocked }) =>
      !isBlocked && !IDLE.test(libraryCalls(frames))
    )
    .map(({ frames }) => ownCalls(frames))
    .filter((calls) => calls.length > 0);
  const functions = new Set(stacks.map(([innermost]) => innermost?.name));
  return functions.size === 1 ? stacks[0] : undefined;
}

/**
 * Whether a thread is blocked in a way that a healthy node's threads are not.
 */
function isStuck({ frames, isBlocked, readsInput }: Thread): boolean {
  const [innermost, caller] = ownCalls(frames);
  if (!isBlocked || !innermost) return false;
  // The node can't read its next message.
  if (readsInput) return true;
  const callees = libraryCalls(frames);
  // A channel is full, so its receiver has stopped.
  if (SEND.test(callees)) return true;
  if (RECEIVE.test(callees)) {
    // The function `main` may wait for the program's end.
    const isMain = !caller && innermost.name.endsWith("::main");
    if (isMain) return false;
    const linesUpToCall = readCode(innermost.file).slice(0, innermost.line);
    return awaitsReply(linesUpToCall);
  }
  const waitsForLock = LOCK.test(callees) && !WAIT_FOR_WORK.test(callees);
  return waitsForLock && !locksSourceOfWork(innermost);
}

/**
 * Whether a call takes the lock around a channel or stdin. The idle workers of
 * a pool wait for such a lock.
 */
function locksSourceOfWork({ file, line }: OwnCall): boolean {
  if (line === undefined) return false;
  const statement = readCode(file).slice(line - 1).slice(0, STATEMENT_LINES);
  return /\.recv|stdin/.test(statement.join());
}

/** Returns the lines of a file, without comments and indentation. */
function readCode(file: string): string[] {
  return textOf(file).split("\n").map((text) =>
    text.replace(/\/\/.*/, "").trim()
  );
}

/**
 * Whether the last line receives from a channel that was made for a single
 * reply. Such a channel is created in the same loop or function. A channel for
 * work is created before the loop that reads it.
 */
function awaitsReply(lines: readonly string[]): boolean {
  const start = lines.findLastIndex((text) =>
    LOOP.test(text) || FUNCTION_START.test(text)
  );
  const statements = lines.slice(start + 1).join("").split(";");
  const receive = statements.findLast((text) => text.includes(".recv("));
  if (receive === undefined) return false;
  // In `let reply = rx.recv()`, the receiver is "rx".
  const [untilCall = "", receiver] = /.*?(\w*)\.recv\(/.exec(receive) ?? [];
  // Without a variable, the channel comes from a call, as in `rpc(body).recv()`.
  if (!receiver) return NEW_CHANNEL.test(untilCall);
  const declarationPattern = RegExp(`\\blet [^=]*\\b${receiver}\\b`);
  const declaration = statements.findLast((text) =>
    declarationPattern.test(text)
  );
  return declaration !== undefined && NEW_CHANNEL.test(declaration);
}

function isOwn(frame: Frame): frame is Frame & { file: string } {
  const { file = "" } = frame;
  return frame.isOwn && file.endsWith(".rs") && !FOREIGN.test(file);
}

/** Returns the user's calls, innermost first, up to Tokio's executor. */
export function ownCalls(frames: readonly Frame[]): OwnCall[] {
  const end = frames.findIndex(({ file = "" }) => EXECUTOR.test(file));
  return frames.slice(0, end === -1 ? undefined : end).filter(isOwn)
    .map(({ file, line, name }) => ({
      file: file.replaceAll("/./", "/"),
      line,
      name,
    }));
}

/**
 * Returns the names of the library calls that the user's innermost frame has
 * made, one on each line.
 */
function libraryCalls(frames: readonly Frame[]): string {
  const ownAt = frames.findIndex(isOwn);
  if (ownAt === -1) return "";
  return frames.slice(0, ownAt).map(({ name }) => name).join("\n");
}
