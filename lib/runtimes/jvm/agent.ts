/** Java's probe for Windows, which has no SIGQUIT: an agent that prints the same histogram of classes. */
import { execFileSync } from "node:child_process";
import { existsSync, renameSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import process from "node:process";
import { workFolder } from "../shared/cache.ts";
import { PROBE_POLL_MS, PROBE_VARIABLE } from "../shared/probe.ts";

/** The line that the agent prints before each histogram. */
export const AGENT_HEADING = "Histogram for Gyre";

const SOURCE = `
import java.io.*;
import java.lang.management.ManagementFactory;
import java.nio.file.*;
import java.util.jar.*;
import javax.management.ObjectName;

public class GyreProbe extends Thread {
  /** Packs this class, as the tool "jar" is often not in the PATH. */
  public static void main(String[] args) throws IOException {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
    manifest.getMainAttributes().putValue("Premain-Class", "GyreProbe");
    try (JarOutputStream jar = new JarOutputStream(new FileOutputStream(args[0]), manifest)) {
      jar.putNextEntry(new JarEntry("GyreProbe.class"));
      Files.copy(Paths.get("GyreProbe.class"), jar);
    }
  }

  public static void premain(String options) {
    Thread thread = new GyreProbe();
    thread.setDaemon(true);
    thread.start();
  }

  public void run() {
    File requests = new File(System.getenv("${PROBE_VARIABLE}"));
    // The program may replace System.err.
    OutputStream log = new FileOutputStream(FileDescriptor.err);
    try {
      for (long done = 0; ; sleep(${PROBE_POLL_MS})) {
        if (requests.length() <= done) continue;
        done = requests.length();
        log.write(("${AGENT_HEADING}\\n" + ManagementFactory.getPlatformMBeanServer().invoke(
          new ObjectName("com.sun.management:type=DiagnosticCommand"), "gcClassHistogram",
          new Object[] {null}, new String[] {String[].class.getName()})).getBytes("UTF-8"));
      }
    } catch (Exception error) {
      error.printStackTrace();
    }
  }
}
`;

/**
 * Builds the agent once, and returns its path. Without a JDK, it returns `undefined`.
 *
 * @param scratch A folder for intermediate files.
 * @param bin The node's program. If that is part of a JDK, the PATH needs none.
 */
export function agentFor(scratch: string, bin: string): string | undefined {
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
    return undefined;
  }
}
