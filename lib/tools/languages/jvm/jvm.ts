/** Java, and the other languages of its virtual machine. */
import { isWindows } from "../../system/system.ts";
import type { Frame, ProbeLine, Runtime, Wait } from "../runtime.ts";
import { betweenThreads } from "../shared/blind_spots.ts";
import { borderOf, findExceptions, placesOf } from "../shared/stacks.ts";
import { AGENT_HEADING, agentFor } from "./agent.ts";
import { projects } from "./project.ts";

const STATE = /^\s+java\.lang\.Thread\.State: (\w+)/;
const FRAME =
  /^\tat (?:[\w.@-]*\/)*?([^/\s]+|\S+\$\$Lambda\S+)\((?:.*\/)?([^:]*)(?::(\d+))?\)$/;
const LIBRARY = /^(javax?|jdk|sun|com\.sun|kotlinx?|scala|clojure\.lang)\./;
/** The launcher prints this without a stack, below a line that gives no reason. */
const WRONG_VERSION = /^\tjava\.lang\.UnsupportedClassVersionError: /;
const LOCK = /^java\.util\.concurrent\.locks\.(.*\.(lock\w*|\w+Lock))$/;

/** With these, SIGQUIT also collects garbage and counts the objects of each class. After `-Xrs`, it would end the node. */
const HISTOGRAM =
  "-XX:+PrintClassHistogram -XX:-ReduceSignalUsage -XX:+UnlockDiagnosticVMOptions -XX:+DisplayVMOutputToStderr";
const CLASS = /^ *\d+: +(\d+) +(\d+) +(\S+)/;
/** The lines before and after such a report. */
const REPORT_START = /^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d$/;
const REPORT_END = /^Total +\d+ +\d+$/;
/** The garbage collector fills gaps with these. */
const FILLER = /Filler|^\[I$/;
/** The types of an array's elements, by their letter in the name of its class. */
const PRIMITIVES: Readonly<Record<string, string>> = {
  B: "byte",
  C: "char",
  D: "double",
  F: "float",
  I: "int",
  J: "long",
  S: "short",
  Z: "boolean",
};

export const jvm: Runtime = {
  name: "Java",
  recognizes: ({ name }) => name === "java",
  blindSpots: (search) => betweenThreads(search, "n++"),
  scripts: {
    files: /\.jar$/,
    interpreter: ["java", "-jar"],
    forMaelstrom: "a script that runs java -jar",
  },
  projects,
  variables(env, virtual) {
    if (virtual === undefined) return env;
    // It would read the machine's load, and name a file after its process id.
    const { JAVA_TOOL_OPTIONS = "-XX:-UsePerfData -XX:-UseContainerSupport" } =
      env;
    const heap = virtual.collectsEarly ? "-Xms16m -Xmn4m " : "";
    // The JVM ignores TMPDIR.
    const folder = env["TMPDIR"] ? `"-Djava.io.tmpdir=${env["TMPDIR"]}" ` : "";
    return { ...env, JAVA_TOOL_OPTIONS: heap + folder + JAVA_TOOL_OPTIONS };
  },
  errors: {
    // A message may have several lines, and other threads may log before the stack.
    find: (log) => [
      ...findExceptions(
        log,
        (_, below) =>
          placesOf(framesOf(below.filter((line) => FRAME.test(line)))),
      ),
      ...log.flatMap((line, at) =>
        WRONG_VERSION.test(line) ? { at, text: line.trim(), places: [] } : []
      ),
    ],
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
  probe: {
    install(folder, { bin, source }) {
      const agent = isWindows && !source && agentFor(folder, bin);
      const options = agent ? `${HISTOGRAM} "-javaagent:${agent}"` : HISTOGRAM;
      return (env) => ({
        ...env,
        // Unlike JAVA_TOOL_OPTIONS, this variable overrides the command line.
        _JAVA_OPTIONS: `${env["_JAVA_OPTIONS"] ?? ""} ${options}`.trim(),
      });
    },
    signal: "SIGQUIT",
    reader: histogramReader,
    ...isWindows && { condition: "with a JDK, whose javac is in the PATH" },
  },
};

function histogramReader(): (line: string) => ProbeLine | undefined {
  let isInReport = false;
  return (line) => {
    isInReport ||= line.startsWith("Full thread dump ") ||
      line.endsWith(AGENT_HEADING);
    if (!isInReport) {
      return REPORT_START.test(line) ? { ignored: true } : undefined;
    }
    const [, objects, bytes, name] = CLASS.exec(line) ?? [];
    if (name && !FILLER.test(name)) {
      const site = { name: asInSource(name) };
      return { site, objects: Number(objects), bytes: Number(bytes) };
    }
    isInReport = !REPORT_END.test(line);
    return isInReport ? { ignored: true } : { end: jvm.name };
  };
}

/** Turns the JVM's name of a class, such as "[Ljava.util.HashMap$Node;", into "HashMap.Node[]". */
function asInSource(name: string): string {
  if (name.startsWith("[")) {
    const element = name.slice(1);
    return `${
      PRIMITIVES[element] ?? asInSource(element.replace(/^L|;$/g, ""))
    }[]`;
  }
  const [, outer, inner] = /^(.+?)(\$\$Lambda.*|(?:\$\d+)+)$/.exec(name) ?? [];
  if (outer && inner) {
    const kind = inner.startsWith("$$") ? "lambda" : "anonymous class";
    return `${kind} in ${asInSource(outer)}`;
  }
  // A hidden class ends with its address, and a local class starts with a number.
  return name.replace(/\/.*/, "").replace(/.*\./, "").replace(
    /(?<=\w)\$\d*(?=[a-z_])/gi,
    ".",
  );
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

function waitOf(lines: readonly string[]): Wait | undefined {
  const [frame, called] = borderOf(framesOf(lines));
  const [, state] = STATE.exec(lines[0]!)!;
  const call = state === "BLOCKED"
    ? "synchronized"
    : state === "WAITING" && LOCK.exec(called?.name ?? "")?.[1];
  return frame && call ? { frame, call, isLock: true } : undefined;
}
