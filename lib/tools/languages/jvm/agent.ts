/**
 * Builds a Java agent that prints a histogram of the heap's classes for `gyre
 * leaks`. Only Windows needs it: elsewhere, the JVM prints the same histogram
 * on SIGQUIT.
 */
import { execFileSync } from "node:child_process";
import { existsSync, renameSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import process from "node:process";
import { EMBEDDED } from "../../util/embedded.ts";
import { workFolder } from "../shared/cache.ts";

/** The line that the agent prints before each histogram. */
export const AGENT_HEADING = "Histogram for Gyre";

const SOURCE = EMBEDDED["jvm/GyreProbe.java"];

/**
 * Builds the agent once, and returns its path. Without a JDK, it returns
 * `undefined`.
 *
 * @param scratch A folder for intermediate files.
 * @param bin The node's program. If it is part of a JDK, that JDK's tools are
 * used instead of those in the PATH.
 */
export function buildAgent(scratch: string, bin: string): string | undefined {
  const tools = existsSync(join(dirname(bin), "javac.exe")) ? dirname(bin) : "";
  const run = (tool: string, ...args: string[]) =>
    execFileSync(join(tools, tool), args, { cwd: scratch, stdio: "ignore" });
  try {
    const jar = join(workFolder("java", SOURCE), "probe.jar");
    if (existsSync(jar)) return jar;
    writeFileSync(join(scratch, "GyreProbe.java"), SOURCE);
    // The node may run in an older Java than this compiler's.
    run("javac", "-source", "8", "-target", "8", "GyreProbe.java");
    const draft = `${jar}.${process.pid}`;
    run("java", "-cp", ".", "GyreProbe", draft);
    renameSync(draft, jar);
    return jar;
  } catch {
    // The agent is optional, and a JDK that is missing, too old or broken fails
    // in many ways.
    return undefined;
  }
}
