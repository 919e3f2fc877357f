/** Gyre's support for Java and the other languages of the JVM. */
import type {
  Crash,
  Frame,
  Runtime,
  Variables,
  VirtualRun,
  Wait,
} from "../runtime.ts";
import { betweenThreads } from "../shared/blind_spots.ts";
import {
  findExceptions,
  findInnermostOwnFrame,
  placesOf,
} from "../shared/stacks.ts";
import { JAVA, probe } from "./probe.ts";
import { projects } from "./project.ts";

const STATE = /^\s+java\.lang\.Thread\.State: (\w+)/;
/**
 * Captures the method, the file and the line in a frame such as "\tat
 * java.base/java.lang.Thread.run(Thread.java:840)".
 */
const FRAME =
  /^\tat (?:[\w.@-]*\/)*?([^/\s]+|\S+\$\$Lambda\S+)\((?:.*\/)?([^:]*)(?::(\d+))?\)$/;
const LIBRARY = /^(javax?|jdk|sun|com\.sun|kotlinx?|scala|clojure\.lang)\./;
/**
 * Matches the error for a class from a newer Java. The launcher prints it
 * without a stack, below a line that gives no reason.
 */
const WRONG_VERSION = /^\tjava\.lang\.UnsupportedClassVersionError: /;
/** Captures a method that takes a lock, such as "ReentrantLock.lock". */
const LOCK = /^java\.util\.concurrent\.locks\.(.*\.(lock\w*|\w+Lock))$/;

/**
 * Without these options, the JVM would read the machine's load, and name a file
 * after its process id. Both would make runs differ.
 */
const REPEATABLE = "-XX:-UsePerfData -XX:-UseContainerSupport";

/** The runtime for the JVM. */
export const jvm: Runtime = {
  name: JAVA,
  recognizes: ({ name }) => name === "java",
  blindSpots: (search) => betweenThreads(search, "n++"),
  scripts: {
    files: /\.jar$/,
    interpreter: ["java", "-jar"],
    forMaelstrom: "a script that runs java -jar",
  },
  projects,
  variables,
  errors: {
    find: findErrors,
    stackLine: /^Caused by: /,
    inThread: /^Exception in thread "/,
  },
  advice: {
    fixFor: (crash) =>
      /NoClassDefFoundError: .*ClassNotFoundException/.test(crash)
        ? "that class is not on the class path. Build a jar with its dependencies, with Maven's shade plugin or Gradle's shadow plugin"
        : undefined,
  },
  stacks: {
    signal: "SIGQUIT",
    unit: "thread",
    heading: STATE,
    framesOf,
    waitOf,
  },
  probe,
};

/** Adds the options that the JVM needs in virtual time. */
function variables(env: Variables, virtual?: VirtualRun): Variables {
  if (virtual === undefined) return env;
  const { JAVA_TOOL_OPTIONS = REPEATABLE, TMPDIR } = env;
  const heap = virtual.collectsEarly ? "-Xms16m -Xmn4m " : "";
  // The JVM ignores TMPDIR.
  const folder = TMPDIR ? `"-Djava.io.tmpdir=${TMPDIR}" ` : "";
  return { ...env, JAVA_TOOL_OPTIONS: heap + folder + JAVA_TOOL_OPTIONS };
}

function findErrors(log: readonly string[]): Crash[] {
  // A message may have several lines, and other threads may log before the stack.
  const thrown = findExceptions(
    log,
    (_, below) => placesOf(framesOf(below.filter((line) => FRAME.test(line)))),
  );
  const refused = log.flatMap((line, at) =>
    WRONG_VERSION.test(line) ? { at, text: line.trim(), places: [] } : []
  );
  return [...thrown, ...refused];
}

function framesOf(lines: readonly string[]): Frame[] {
  // The stack ends before the next thread's name, and before the JVM's report of a deadlock.
  const end = lines.findIndex((line) => !/^\s/.test(line));
  return lines.slice(0, end === -1 ? undefined : end).flatMap((text) => {
    const [, name, file, line] = FRAME.exec(text) ?? [];
    if (name === undefined) return [];
    const isOwn = !LIBRARY.test(name);
    return { name, file, line: line ? Number(line) : undefined, isOwn };
  });
}

/** Describes the wait of a thread that is blocked on a monitor or a lock. */
function waitOf(lines: readonly string[]): Wait | undefined {
  const [frame, callee] = findInnermostOwnFrame(framesOf(lines));
  if (frame === undefined) return undefined;
  const [, state] = STATE.exec(lines[0] ?? "") ?? [];
  if (state === "BLOCKED") return { frame, call: "synchronized", isLock: true };
  if (state !== "WAITING" || callee === undefined) return undefined;
  const [, call] = LOCK.exec(callee.name) ?? [];
  return call === undefined ? undefined : { frame, call, isLock: true };
}
