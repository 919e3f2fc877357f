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
import { ANY_NEWLINE } from "../shared/line_breaks.ts";
import {
  findExceptions,
  findInnermostOwnFrame,
  placesOf,
} from "../shared/stacks.ts";
import { JAVA, probe } from "./probe.ts";
import { projects } from "./project.ts";
import { startQuickly } from "./quick_start.ts";
import { changedCollectionFix } from "../shared/changed_collection.ts";

/** Captures a thread's state, such as "BLOCKED", in a dump of the stacks. */
const STATE = /^\s+java\.lang\.Thread\.State: (\w+)/;
/**
 * Captures the method, the file and the line in a frame such as
 * "\tat java.base/java.lang.Thread.run(Thread.java:840)". A slash ends the name
 * of a module, except in a lambda's name, such as "Main$$Lambda$1/0x08.run".
 */
const FRAME =
  /^\tat (?:[\w.@-]*\/)*?([^/\s]+|\S+\$\$Lambda\S+)\((?:.*\/)?([^:]*)(?::(\d+))?\)$/;
/** Matches the methods in the standard libraries of the JVM's languages. */
const LIBRARY = /^(javax?|jdk|sun|com\.sun|kotlinx?|scala|clojure\.lang)\./;
/** Matches the methods in the usual libraries for JSON. A jar doesn't show which of its classes are the user's. */
const JSON_LIBRARY =
  /^(com\.(fasterxml|google\.gson|eclipsesource\.json)|tools\.jackson|org\.json)\./;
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
/** A small initial heap makes the JVM collect its garbage often. */
const COLLECT_EARLY = "-Xms16m -Xmn4m";

/** The runtime for the JVM. */
export const jvm: Runtime = {
  name: JAVA,
  sources: {
    endings: ["java", "kt", "scala", "groovy"],
    isCompiled: true,
    lineBreak: ANY_NEWLINE,
  },
  recognizes: ({ name }) => name === "java",
  blindSpots: (search) => betweenThreads(search, "n++"),
  scripts: {
    files: /\.jar$/,
    interpreter: ["java", "-jar"],
    forMaelstrom: "a script that runs java -jar",
  },
  projects,
  variables,
  startQuickly,
  errors: {
    find: findErrors,
    stackLine: /^Caused by: /,
    inThread: /^Exception in thread "/,
  },
  advice: {
    knownErrors: [{
      error: /NoClassDefFoundError: .*ClassNotFoundException/,
      fix:
        "that class is not on the class path. Build a jar with its dependencies, with Maven's shade plugin or Gradle's shadow plugin",
    }, {
      error: /\bConcurrentModificationException\b/,
      fix: changedCollectionFix("new ArrayList<>(map.keySet())"),
    }],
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

/**
 * Adds the options that the JVM needs in virtual time. If the user has set
 * `JAVA_TOOL_OPTIONS`, those options replace `REPEATABLE`.
 */
function variables(env: Variables, virtual?: VirtualRun): Variables {
  if (virtual === undefined) return env;
  const { JAVA_TOOL_OPTIONS = REPEATABLE, TMPDIR } = env;
  const options: string[] = [];
  if (virtual.collectsEarly) options.push(COLLECT_EARLY);
  // The JVM ignores TMPDIR.
  if (TMPDIR) options.push(`"-Djava.io.tmpdir=${TMPDIR}"`);
  options.push(JAVA_TOOL_OPTIONS);
  return { ...env, JAVA_TOOL_OPTIONS: options.join(" ") };
}

function findErrors(log: readonly string[]): Crash[] {
  const thrown = findExceptions(log, (_above, below) => {
    // Skip the further lines of the message, and those that other threads log.
    const stack = below.filter((line) => FRAME.test(line));
    return placesOf(framesOf(stack));
  });
  const refused = log.flatMap((line, at) =>
    WRONG_VERSION.test(line) ? { at, text: line.trim(), places: [] } : []
  );
  return [...thrown, ...refused];
}

function framesOf(lines: readonly string[]): Frame[] {
  // The stack ends before the next thread's name, and before the JVM's report of a deadlock.
  const end = lines.findIndex((line) => !/^\s/.test(line));
  const stack = end === -1 ? lines : lines.slice(0, end);
  return stack.flatMap((text) => {
    const [, name, file, line] = FRAME.exec(text) ?? [];
    if (name === undefined) return [];
    const isOwn = !LIBRARY.test(name) && !JSON_LIBRARY.test(name);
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
