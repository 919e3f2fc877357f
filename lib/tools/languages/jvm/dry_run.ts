/**
 * Starts a node's JVM without calling its `main`, to learn the JVM's settings.
 * That also works if a script starts the JVM.
 */
import { execFile } from "node:child_process";
import { basename, resolve } from "node:path";
import process from "node:process";
import type { NodeCommand, Variables } from "../runtime.ts";
import { readFileStart, textOf } from "../shared/folders.ts";

/** A JVM gets this long for a dry run or for an archive, in ms. */
const TIMEOUT_MS = 60_000;
/** Matches the first line of a shell script. */
const SHELL_SCRIPT = /^#!.*\b(ba|da|z|k)?sh\b/;
/** Matches a line, other than a comment, that starts a JVM: `java -jar`, or the last line of Gradle's script. */
const STARTS_JVM =
  /^[^#\n]*(\bjava"?\s.*-(jar|cp|classpath)\s|\bexec "\$JAVACMD")/m;
/** Captures the name and the value of a property. Each further path of a list has its own line. */
const PROPERTY = /^ {4}([\w.]+) = (.*(?:\n {8}.*)*)/gm;
/** Java refuses `--dry-run` in a variable, but also exits after it has listed its modules. */
const PRINT_AND_EXIT = ["-XshowSettings:properties", "--list-modules"];

/** The settings of a node's JVM. */
export interface JvmSettings {
  home: string;
  /** The release of Java, such as 25. */
  release: number;
  /** The exact version of the JVM. */
  build: string;
  /** The absolute paths of the jars and folders with classes. */
  classPath: readonly string[];
}

/** Whether a command is Java itself, or a shell script that starts Java. */
export function startsJvm({ bin }: NodeCommand): boolean {
  if (basename(bin) === "java") return true;
  return SHELL_SCRIPT.test(readFileStart(bin).toString("latin1")) &&
    STARTS_JVM.test(textOf(bin));
}

/** Returns the variable that puts options before those of the user. Java 8 ignores it. */
export function withOptions(
  { env }: NodeCommand,
  options: readonly string[],
): Variables {
  const { JDK_JAVA_OPTIONS: own = "" } = { ...process.env, ...env };
  return { JDK_JAVA_OPTIONS: [...options, own].join(" ").trim() };
}

/**
 * Returns the settings of a node's JVM with further options. Returns
 * `undefined` if the JVM doesn't start with them, or is older than Java 9.
 *
 * @param cwd A temporary folder, as a node has one.
 */
export async function dryRun(
  command: NodeCommand,
  options: readonly string[],
  cwd: string,
): Promise<JvmSettings | undefined> {
  const all = [...PRINT_AND_EXIT, ...options];
  const env = { ...process.env, ...command.env, ...withOptions(command, all) };
  const { JAVA_TOOL_OPTIONS: own = "" } = env;
  // Java 8 would call `main`, but refuses this option.
  env["JAVA_TOOL_OPTIONS"] = `-Xlog:disable ${own}`;
  const log = await runQuietly({ ...command, env }, cwd);
  return log === undefined ? undefined : parseSettings(log);
}

/** Runs a command with exactly its variables, and without input. Returns its stderr if it succeeds. */
export function runQuietly(
  { bin, args, env }: NodeCommand,
  cwd: string,
): Promise<string | undefined> {
  const ended = Promise.withResolvers<string | undefined>();
  const child = execFile(
    bin,
    args,
    { cwd, env, timeout: TIMEOUT_MS, killSignal: "SIGKILL" },
    (error, _stdout, stderr) => ended.resolve(error ? undefined : stderr),
  );
  child.stdin?.end();
  return ended.promise;
}

/** Reads the settings in a log. If a script has started several JVMs, the last one is the node. */
function parseSettings(log: string): JvmSettings | undefined {
  const properties = new Map(
    [...log.matchAll(PROPERTY)].map(([, name, value]) => [name, value]),
  );
  const home = properties.get("java.home");
  const build = properties.get("java.vm.version");
  if (!home || !build) return undefined;
  const paths = properties.get("java.class.path") ?? "";
  const folder = properties.get("user.dir") ?? "";
  return {
    home,
    build,
    release: Number(properties.get("java.specification.version")),
    classPath: paths.split("\n").map((path) => resolve(folder, path.trim())),
  };
}
