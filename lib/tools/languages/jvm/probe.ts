/**
 * Measures the memory of a Java node for `gyre leaks`. It makes the JVM print a
 * histogram of its classes on SIGQUIT, and parses that histogram from the
 * node's log.
 */
import { isWindows } from "../../system/system.ts";
import type { Probe, ProbeLine } from "../runtime.ts";
import { AGENT_HEADING, buildAgent } from "./agent.ts";

/** The name of the runtime, as users see it. */
export const JAVA = "Java";

/**
 * With these options, SIGQUIT also collects garbage and counts the objects of
 * each class. `-ReduceSignalUsage` overrides a user's `-Xrs`, with which the
 * signal would end the node.
 */
const HISTOGRAM_OPTIONS =
  "-XX:+PrintClassHistogram -XX:-ReduceSignalUsage -XX:+UnlockDiagnosticVMOptions -XX:+DisplayVMOutputToStderr";
/** A row with its objects and bytes, such as "   1:   2048   65536  java.util.HashMap$Node". */
const CLASS_ROW = /^ *\d+: +(\d+) +(\d+) +(\S+)/;
/** The line with the time that the JVM prints just before a report. */
const TIMESTAMP = /^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d$/;
/** The last row of the histogram, which ends a report. */
const REPORT_END = /^Total +\d+ +\d+$/;
/**
 * Matches the classes with which the garbage collector fills gaps in the heap.
 * Older JVMs use arrays of `int` for that, whose class is "[I". So a node's own
 * arrays of `int` don't count either, on any JVM.
 */
const FILLER = /\bL?jdk\.internal\.vm\.Filler|^\[I$/;
/** Captures the outer class and the suffix of a lambda or an anonymous class, such as "Node$1". */
const UNNAMED = /^(.+?)(\$\$Lambda.*|(?:\$\d+)+)$/;
/** The separator before an inner class. That of a local class includes a number. */
const INNER = /(?<=\w)\$\d*(?=[a-z_])/gi;
/** These surround the class of an array's elements, as in "Ljava.lang.String;". */
const CLASS_DELIMITERS = /^L|;$/g;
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

/** The probe for Java. */
export const probe: Probe = {
  install(folder, { bin, source }) {
    // Windows has no SIGQUIT, so there an agent prints the report. A program that
    // Gyre has built from source is not in Java, and needs none.
    const needsAgent = isWindows && !source;
    const agent = needsAgent ? buildAgent(folder, bin) : undefined;
    const options = agent
      ? `${HISTOGRAM_OPTIONS} "-javaagent:${agent}"`
      : HISTOGRAM_OPTIONS;
    return (env) => ({
      ...env,
      // Unlike JAVA_TOOL_OPTIONS, this variable overrides the command line.
      _JAVA_OPTIONS: `${env["_JAVA_OPTIONS"] ?? ""} ${options}`.trim(),
    });
  },
  signal: "SIGQUIT",
  reader: createHistogramReader,
  condition: isWindows ? "with a JDK, whose javac is in the PATH" : undefined,
};

/**
 * Creates a parser for the lines of one log. The parser remembers whether it is
 * inside a report, and returns `undefined` for the node's own lines.
 */
function createHistogramReader(): (line: string) => ProbeLine | undefined {
  let isInReport = false;
  return (line) => {
    if (startsReport(line)) isInReport = true;
    if (!isInReport) {
      return TIMESTAMP.test(line) ? { ignored: true } : undefined;
    }
    if (REPORT_END.test(line)) {
      isInReport = false;
      return { end: JAVA };
    }
    return parseClassRow(line) ?? { ignored: true };
  };
}

/** Whether a line starts a report. The JVM's own report has the threads' stacks before the histogram. */
function startsReport(line: string): boolean {
  return line.startsWith("Full thread dump ") || line.endsWith(AGENT_HEADING);
}

/** Parses a row of the histogram. Returns `undefined` for a filler, and for any other line. */
function parseClassRow(line: string): ProbeLine | undefined {
  const [, objects, bytes, name] = CLASS_ROW.exec(line) ?? [];
  if (name === undefined || FILLER.test(name)) return undefined;
  const site = { name: toSourceName(name) };
  return { site, objects: Number(objects), bytes: Number(bytes) };
}

/** Turns the JVM's name of a class, such as "[Ljava.util.HashMap$Node;", into "HashMap.Node[]". */
function toSourceName(name: string): string {
  if (name.startsWith("[")) {
    const element = name.slice(1);
    const type = PRIMITIVES[element] ??
      toSourceName(element.replace(CLASS_DELIMITERS, ""));
    return `${type}[]`;
  }
  const [, outer, suffix] = UNNAMED.exec(name) ?? [];
  if (outer && suffix) {
    const kind = suffix.startsWith("$$") ? "lambda" : "anonymous class";
    return `${kind} in ${toSourceName(outer)}`;
  }
  // A hidden class ends with its address.
  const withoutAddress = name.replace(/\/.*/, "");
  const withoutPackage = withoutAddress.replace(/.*\./, "");
  return withoutPackage.replace(INNER, ".");
}
