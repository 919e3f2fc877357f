/** Java's probe: the histogram of classes that the JVM prints on SIGQUIT. */
import { isWindows } from "../../system/system.ts";
import type { Probe, ProbeLine } from "../runtime.ts";
import { AGENT_HEADING, agentFor } from "./agent.ts";

export const JAVA = "Java";

/**
 * With these, SIGQUIT also collects garbage and counts the objects of each class.
 * After `-Xrs`, it would end the node.
 */
const HISTOGRAM =
  "-XX:+PrintClassHistogram -XX:-ReduceSignalUsage -XX:+UnlockDiagnosticVMOptions -XX:+DisplayVMOutputToStderr";
/** A row with its objects and bytes, such as "   1:   2048   65536  java.util.HashMap$Node". */
const CLASS = /^ *\d+: +(\d+) +(\d+) +(\S+)/;
/** The lines before and after such a report. */
const REPORT_START = /^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d$/;
const REPORT_END = /^Total +\d+ +\d+$/;
/** The garbage collector fills gaps with these. */
const FILLER = /Filler|^\[I$/;
/** Captures the outer class and the suffix of a lambda or an anonymous class, such as "Node$1". */
const UNNAMED = /^(.+?)(\$\$Lambda.*|(?:\$\d+)+)$/;
/** The separator before an inner class. That of a local class includes a number. */
const INNER = /(?<=\w)\$\d*(?=[a-z_])/gi;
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

export const probe: Probe = {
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
  condition: isWindows ? "with a JDK, whose javac is in the PATH" : undefined,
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
    return isInReport ? { ignored: true } : { end: JAVA };
  };
}

/** Turns the JVM's name of a class, such as "[Ljava.util.HashMap$Node;", into "HashMap.Node[]". */
function asInSource(name: string): string {
  if (name.startsWith("[")) {
    const element = name.slice(1);
    const type = PRIMITIVES[element] ??
      asInSource(element.replace(/^L|;$/g, ""));
    return `${type}[]`;
  }
  const [, outer, suffix] = UNNAMED.exec(name) ?? [];
  if (outer && suffix) {
    const kind = suffix.startsWith("$$") ? "lambda" : "anonymous class";
    return `${kind} in ${asInSource(outer)}`;
  }
  // A hidden class ends with its address.
  const withoutAddress = name.replace(/\/.*/, "");
  const withoutPackage = withoutAddress.replace(/.*\./, "");
  return withoutPackage.replace(INNER, ".");
}
