/** Java, and the other languages of its virtual machine. */
import type { Frame, Runtime, Wait } from "./runtime.ts";
import { betweenThreads } from "./shared/blind_spots.ts";
import { borderOf, findCrash, placesOf } from "./shared/stacks.ts";

const STATE = /^\s+java\.lang\.Thread\.State: (\w+)/;
const FRAME =
  /^\tat (?:[\w.@-]*\/)*?([^/\s]+|\S+\$\$Lambda\S+)\((?:.*\/)?([^:]*)(?::(\d+))?\)$/;
const LIBRARY = /^(javax?|jdk|sun|com\.sun|kotlinx?|scala|clojure\.lang)\./;
const LOCK = /^java\.util\.concurrent\.locks\.(.*\.(lock\w*|\w+Lock))$/;

export const jvm: Runtime = {
  name: "Java",
  recognizes: ({ name }) => name === "java",
  blindSpots: (search) => betweenThreads(search, "n++"),
  scripts: {
    files: /\.jar$/,
    interpreter: ["java", "-jar"],
    forMaelstrom: "a script that runs java -jar",
  },
  variables(env, virtual) {
    if (virtual === undefined) return env;
    // It would read the machine's load, and name a file after its process id.
    const { JAVA_TOOL_OPTIONS = "-XX:-UsePerfData -XX:-UseContainerSupport" } =
      env;
    const heap = virtual.collectsEarly ? "-Xms16m -Xmn4m " : "";
    return { ...env, JAVA_TOOL_OPTIONS: heap + JAVA_TOOL_OPTIONS };
  },
  crashIn: (log) => findCrash(log, (_, below) => placesOf(framesOf(below))),
  stacks: {
    signal: "SIGQUIT",
    unit: "thread",
    heading: STATE,
    framesOf,
    waitOf,
  },
};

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
