/**
 * Gyre's support for Python: starting scripts, and reading tracebacks and the
 * stacks of threads.
 */
import process from "node:process";
import { anyOf } from "../../util/any_of.ts";
import type {
  BlindSpot,
  Coverage,
  Crash,
  Frame,
  PauseGap,
  Runtime,
  Variables,
  VirtualRun,
  Wait,
} from "../runtime.ts";
import { betweenThreads } from "../shared/blind_spots.ts";
import { textOf } from "../shared/folders.ts";
import { ANY_NEWLINE } from "../shared/line_breaks.ts";
import {
  findExceptions,
  findInnermostOwnFrame,
  placesOf,
} from "../shared/stacks.ts";
import { removeStaleCaches } from "./bytecode.ts";
import { interpreterOf } from "./environment.ts";
import { findOwnHold, FUNCTION_START } from "./held_lock.ts";
import { importRootOf } from "./imports.ts";
import { isLibrary } from "./libraries.ts";
import { probe } from "./probe.ts";
import { INTERPRETER, questionFor } from "./question.ts";
import { changedCollectionFix } from "../shared/changed_collection.ts";

/** A frame of a traceback, or of `faulthandler`. */
const FRAME = /^ *File "(.*)", line (\d+)(?:,? in (.*))?$/;
/** The last line of a traceback. The name of an exception need not end with "Error". */
const EXCEPTION = /^[\w.<>]+(:|$)/;
/** Matches the usual names of exceptions, such as "KeyError". */
const USUAL_NAME = /^\S*(Error|Exception)\b/;
/** Matches the summary of a group of exceptions. Its members follow it. */
const GROUP = /^\w*ExceptionGroup:/;
/** The margin of the tracebacks in a group of exceptions. */
const MARGIN = /^ +\| /;
/** Matches the line after an exception that a later exception has replaced. */
const CHAINED = /^(During handling of the above|The above exception was)/;
/** A line that may take a lock, such as "with self.lock:". */
const LOCK = /^with [\w.[\], ]+:|[\w.[\]]+\.acquire\(\)/;
/** A line that mentions stdin, such as "for line in sys.stdin:". */
const USES_STDIN = /\bstdin\b/;
/** A call that sleeps, reads, or waits for a lock or a descriptor. */
const BLOCKING_CALL = /\b(sleep|input|readline|acquire|select|poll|control)\(/;
/** A `get` or `join` of a queue or a thread. Those of a dict or a string take other arguments. */
const QUEUE_OR_THREAD_WAIT = /\.(get|join)\((\)|block|timeout)/;
/** A line that sleeps, or waits for input or work. Such built-in calls have no frames. */
const IDLE = anyOf([USES_STDIN, BLOCKING_CALL, QUEUE_OR_THREAD_WAIT]);
/** The heading of an exception that has ended a thread. */
const THREAD_ERROR = /^Exception (in|ignored in) thread /;
/** The heading of an exception in a callback, task or future of `asyncio`. */
const ASYNCIO_ERROR =
  /^(\S*asyncio\S*)?(Exception in callback |(Task|Future) exception was never retrieved)/;

/** The races that stay hidden where pauses were left out. */
const GAP_SPOTS: Readonly<Record<PauseGap, BlindSpot>> = {
  "signal-handlers": {
    bugs: "races inside signal handlers",
    step: "Gyre doesn't pause them",
  },
  "locals": {
    bugs: "races in functions that use locals() or vars()",
    step: "search with Python 3.11 or later",
  },
};

/** The runtime for CPython and PyPy. */
export const python: Runtime = {
  name: "Python",
  sources: { endings: ["py"], isCompiled: false, lineBreak: ANY_NEWLINE },
  recognizes: ({ name }) => INTERPRETER.test(name),
  blindSpots,
  scripts: {
    files: /\.py$/,
    // A guard of the main file, a loop, or a call such as `node.run()`, all without indentation.
    main:
      /^(if __name__|for .*stdin|while |([\w.()]+\.)?(main|run|serve|start|loop)\w*\()/m,
    interpreter: ["python3"],
    importRootOf,
    interpreterOf,
    removeStaleCaches,
    // "python" comes first, as it respects a virtual environment. Python's
    // installer for Windows puts only "py" on the PATH.
    aliases: ["python", "py", "python3"],
    // The line break separates the path from any earlier output.
    printsPath:
      "import os, sys; os.write(1, b'\\n' + os.fsencode(sys.executable))",
  },
  questionFor,
  variables,
  prelude: true,
  errors: {
    find: findErrors,
    endsThread: THREAD_ERROR,
    inThread: anyOf([THREAD_ERROR, ASYNCIO_ERROR]),
  },
  stacks: {
    signal: "SIGABRT",
    unit: "thread",
    heading: /^(Current thread|Thread) 0x/,
    framesOf,
    waitOf,
    running: (threads) => threads.filter(isRunning),
    // `faulthandler` prints "..." after 100 threads.
    isPartial: (dump) => dump.includes("..."),
  },
  probe,
  observer: {
    // The probe's files also contain the observer.
    install: probe.install,
    signal: "SIGQUIT",
    isPortable: true,
    functionStart: FUNCTION_START,
  },
  advice: {
    knownErrors: [{
      error: /\[WinError 10038\]/,
      fix:
        "on Windows, select() takes only sockets: read stdin in a thread, and pass on its lines through a queue.Queue",
    }, {
      error: /RuntimeError: (dictionary|OrderedDict) .* during iteration/,
      fix: changedCollectionFix("list(d.items())"),
    }, {
      error: /RuntimeError: (Set|deque) .* during iteration/,
      fix: changedCollectionFix("list(items)"),
    }],
  },
};

/** Returns a node's environment. The user's variables override Gyre's defaults. */
function variables(env: Variables, virtual?: VirtualRun): Variables {
  // A stuck node prints its stacks on SIGABRT.
  const defaults: Record<string, string> = { PYTHONFAULTHANDLER: "1" };
  // On Windows, the paths in a traceback would be in a local code page.
  if (process.platform === "win32") defaults["PYTHONIOENCODING"] = "utf-8";
  // With a bytecode cache, the first run would differ from the later ones.
  if (virtual) defaults["PYTHONDONTWRITEBYTECODE"] = "1";
  return { ...defaults, ...env };
}

/** Lists the races that a search can't find. They depend on where it could pause threads. */
function blindSpots(search: Coverage): BlindSpot[] {
  const { hasThreads, pauses, pauseGaps = [] } = search;
  const racyExample = "n += 1";
  if (pauses === "none") return betweenThreads(search, racyExample);
  if (!hasThreads) return [];
  const bugs = pauses === "anywhere"
    ? "races inside libraries or without the GIL"
    : "races inside libraries, before Python 3.10, or without the GIL";
  return [
    { bugs, step: "look for shared data without a lock" },
    ...pauseGaps.map((gap) => GAP_SPOTS[gap]),
  ];
}

/**
 * Finds the exceptions in a log. It leaves out exception groups, and exceptions
 * that a later exception has replaced.
 */
function findErrors(lines: readonly string[]): Crash[] {
  const log = lines.map((line) => line.replace(MARGIN, ""));
  const isException = (line: string, at: number) => {
    const followsFrame = log[at - 1]?.startsWith(" ") ?? false;
    // Another thread may log between the last frame and the exception.
    const hasUsualName = USUAL_NAME.test(line);
    return EXCEPTION.test(line) && (followsFrame || hasUsualName);
  };
  const placesAbove = (above: string[]) => placesOf(framesOf(above));
  const isReplaced = (at: number) => CHAINED.test(log[at + 1] ?? "");
  return findExceptions(log, placesAbove, isException)
    .filter(({ at, text }) => !isReplaced(at) && !GROUP.test(text));
}

function framesOf(lines: readonly string[]): Frame[] {
  return lines.flatMap((text) => {
    const [, file, line, name = "<module>"] = FRAME.exec(text) ?? [];
    if (file === undefined) return [];
    return { name, file, line: Number(line), isOwn: !isLibrary(file) };
  });
}

/**
 * Describes the wait of a thread that is blocked on a lock. Locks have no
 * frames, so only the source line shows that a thread is taking one.
 */
function waitOf(lines: readonly string[]): Wait | undefined {
  const frames = framesOf(lines);
  const [frame, called] = findInnermostOwnFrame(frames);
  if (frame === undefined) return undefined;
  // Only a semaphore has a frame called "acquire", and idle workers wait for
  // semaphores.
  if (called?.name === "acquire") return undefined;
  const [call] = LOCK.exec(readSourceLine(frame)) ?? [];
  if (call === undefined) return undefined;
  const wait = { frame, call: call.replace(/:$/, ""), isLock: true };
  const takenAt = findOwnHold(frames.filter(({ isOwn }) => isOwn));
  return takenAt ? { ...wait, takenAt } : wait;
}

/** Whether a thread computes: it neither waits for a lock, nor is idle. */
function isRunning(lines: readonly string[]): boolean {
  const [innermost] = framesOf(lines);
  return innermost !== undefined && !waitOf(lines) &&
    !IDLE.test(readSourceLine(innermost));
}

/**
 * Reads the source line of a frame. Returns "" if there is no such file, as
 * with `python -c`.
 */
function readSourceLine({ file, line }: Frame): string {
  if (file === undefined || line === undefined) return "";
  return textOf(file).split(ANY_NEWLINE)[line - 1]?.trim() ?? "";
}
