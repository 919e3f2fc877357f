/**
 * Finds the blocked threads in the stacks that Go, Java and Python print. A thread that
 * sleeps, or waits for input or for work, is no evidence: it does so in a healthy node, too.
 */
import { readFileSync } from "node:fs";
import { type Frame, goFrames, MAELSTROM } from "./frames.ts";

/** A thread that is blocked. */
export interface Wait {
  /** The innermost frame of the user's code. */
  frame: Frame;
  /** The operation, such as "sync.Mutex.Lock" or "chan send". */
  call: string;
  isLock: boolean;
}

/** The stacks of a node. */
export interface Stacks {
  node: string;
  unit: "goroutine" | "thread";
  waits: readonly Wait[];
  /** The frames of the user's code in each thread that has any, innermost first. */
  threads: readonly (readonly Frame[])[];
  /** Whether further threads are missing in the dump. */
  isPartial: boolean;
}

/** Go prints this and its stacks when it ends a program in which nothing can run. */
export const GO_DEADLOCK = "fatal error: all goroutines are asleep - deadlock!";
const GOROUTINE = /^goroutine (\d+) .*?\[([^,\]]+).*\]:$/;
/** The registers follow the last goroutine. */
const GO_END = /^(rip|pc) +0x/;
const GO_LOCK = /^sync\.(RW)?Mutex\.R?Lock$/;
const GO_BLOCKED = /^chan send|nil chan/;
const GO_WAITS = /^(chan |select|semacquire|sync\.)/;

const JAVA_STATE = /^\s+java\.lang\.Thread\.State: (\w+)/;
const JAVA_FRAME = /^\tat (\S+)\((?:.*\/)?([^:]*)(?::(\d+))?\)$/;
const JAVA_LIBRARY =
  /^(javax?|jdk|sun|com\.sun|kotlinx?|scala|clojure\.lang)\./;
const JAVA_LOCK = /^java\.util\.concurrent\.locks\.(.*\.(lock\w*|\w+Lock))$/;

const PYTHON_THREAD = /^(Current thread|Thread) 0x/;
/** Python prints this after 100 threads. */
const PYTHON_CUT = "...";
const PYTHON_FRAME = /^ {2}File "(.*)", line (\d+) in (.*)$/;
const PYTHON_LIBRARY = /\/lib(64)?\/python|site-packages|^<frozen/;
const PYTHON_LOCK = /^with [\w.[\], ]+:|[\w.[\]]+\.acquire\(\)/;

/** Reads a runtime's dump. Returns `undefined` if the lines have none. */
export function stacksIn(
  node: string,
  lines: readonly string[],
): Stacks | undefined {
  const hasEnded = lines.includes(GO_DEADLOCK);
  const readers = [
    [
      "goroutine",
      GOROUTINE,
      goFrames,
      (one: string[]) => goWait(one, hasEnded),
    ],
    ["thread", JAVA_STATE, javaFrames, javaWait],
    ["thread", PYTHON_THREAD, pythonFrames, pythonWait],
  ] as const;
  for (const [unit, heading, framesOf, waitOf] of readers) {
    const starts = lines.flatMap((line, i) => heading.test(line) ? i : []);
    if (starts.length === 0) continue;
    const parts = starts.map((start, i) => lines.slice(start, starts[i + 1]));
    const waits = parts.flatMap((part) => waitOf(part) ?? []);
    const threads = parts
      .map((part) => framesOf(part).filter(({ isOwn }) => isOwn))
      .filter(({ length }) => length > 0);
    const isPartial = unit === "goroutine"
      ? !hasEnded && !lines.some((line) => GO_END.test(line))
      : lines.includes(PYTHON_CUT);
    return { node, unit, waits, threads, isPartial };
  }
  return undefined;
}

/** Returns the user's innermost frame, and the frame that it has called. */
function borderOf(frames: readonly Frame[]): [own?: Frame, called?: Frame] {
  const at = frames.findIndex(({ isOwn }) => isOwn);
  return at === -1
    ? []
    : at === 0
    ? [frames[0]!]
    : [frames[at]!, frames[at - 1]!];
}

/** @param hasEnded Whether Go has found a deadlock, so that the main goroutine doesn't read input. */
function goWait(lines: string[], hasEnded: boolean): Wait | undefined {
  const [, id, state = ""] = GOROUTINE.exec(lines[0]!)!;
  const frames = goFrames(lines);
  const [frame, called] = borderOf(frames);
  if (frame === undefined || !GO_WAITS.test(state)) return undefined;
  const name = (called?.name ?? "runtime.").replace(MAELSTROM, "maelstrom.")
    .replace(/\(\*(\w+)\)/, "$1");
  const isLock = GO_LOCK.test(name);
  // A handler must end, and so must a call of the library, except for its main loop.
  const mustEnd = frames.some(({ name }) =>
    MAELSTROM.test(name) && !name.endsWith(".Run")
  );
  const isBlocked = isLock || GO_BLOCKED.test(state) || mustEnd ||
    hasEnded && id === "1";
  const call = name.startsWith("runtime.") ? state : name;
  return isBlocked ? { frame, call, isLock } : undefined;
}

function javaFrames(lines: string[]): Frame[] {
  // The stack ends before the next thread's name, and before the JVM's report of a deadlock.
  const end = lines.findIndex((line) => !/^\s/.test(line));
  return lines.slice(0, end === -1 ? undefined : end).flatMap((text) => {
    const [, name, file, line] = JAVA_FRAME.exec(text) ?? [];
    if (name === undefined) return [];
    const isOwn = !JAVA_LIBRARY.test(name);
    return { name, file, line: line ? Number(line) : undefined, isOwn };
  });
}

function javaWait(lines: string[]): Wait | undefined {
  const [frame, called] = borderOf(javaFrames(lines));
  const [, state] = JAVA_STATE.exec(lines[0]!)!;
  const call = state === "BLOCKED"
    ? "synchronized"
    : state === "WAITING" && JAVA_LOCK.exec(called?.name ?? "")?.[1];
  return frame && call ? { frame, call, isLock: true } : undefined;
}

function pythonFrames(lines: string[]): Frame[] {
  return lines.flatMap((text) => {
    const [, file, line, name] = PYTHON_FRAME.exec(text) ?? [];
    if (name === undefined) return [];
    const isOwn = !PYTHON_LIBRARY.test(file!);
    return { name, file, line: Number(line), isOwn };
  });
}

/** Python's locks have no frames, so only the source shows that a line takes one. */
function pythonWait(lines: string[]): Wait | undefined {
  const [frame] = borderOf(pythonFrames(lines));
  const [call] = frame && PYTHON_LOCK.exec(sourceOf(frame)) || [];
  return frame && call
    ? { frame, call: call.replace(/:$/, ""), isLock: true }
    : undefined;
}

function sourceOf({ file, line }: Frame): string {
  try {
    return readFileSync(file!, "utf8").split("\n")[line! - 1]!.trim();
  } catch {
    return ""; // as for python -c
  }
}
