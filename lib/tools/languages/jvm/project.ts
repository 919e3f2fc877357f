/** Finds the jars and start scripts that Maven and Gradle have built. */
import { basename, dirname, join, relative, resolve, sep } from "node:path";
import process from "node:process";
import { isWindows } from "../../system/system.ts";
import type { NodeCommand, Projects, StaleBuild } from "../runtime.ts";
import {
  ancestorsOf,
  hasAny,
  isFile,
  lastChangedMs,
  pathsIn,
  textOf,
} from "../shared/folders.ts";
import { hasTrusted, nearestTrusted } from "../shared/ownership.ts";
import { isOlder, staleBuild } from "../shared/stale.ts";
import {
  ProgramError,
  shownPath,
  UnreadyProgram,
} from "../shared/program_errors.ts";
import { type Jar, readJar } from "./jar.ts";

const MANIFESTS = ["pom.xml", "build.gradle", "build.gradle.kts"];
const GRADLE_SETTINGS = ["settings.gradle", "settings.gradle.kts"];
const SOURCE = /\.(java|kt|scala|groovy)$/;
/** The declaration of a main function in any of those languages. */
const MAIN_FUNCTION = /\b(void|fun|def)\s+main\s*\(/;
/** The parts of a file's name that differ between builds of one program, as in "echo-1.0-all.jar". */
const VARIANT =
  /^original-|(-\d+\..*|-all|-fat|-shaded|-standalone|-jar-with-dependencies)?\.(jar|bat)$/g;
/**
 * Matches a start script without a main class. Gradle writes such a script for
 * a project that has none. The script's own arguments, `"$@"` or `%*`, then
 * follow the class path.
 */
const NO_MAIN_CLASS = /CLASSPATH%?"[\s\\]*("\$@"|%\*)/;
/** Captures the main class in a start script, as in `-classpath "$CLASSPATH" app.Main`. */
const MAIN_CLASS = /CLASSPATH%?"[\s\\]+([\w.]+)/;
/** Matches the path of a build in its module, such as "target/echo.jar" or "build/install/echo/bin/echo". */
const BUILD_PATH = /^((target|build.libs).)?[^/\\]+\.jar$|^build.install\b/;

/** The name of a module that a manifest mentions, as in `project(":core")` or `<artifactId>core`. */
const MODULE_NAME = /(?<=["']:|<artifactId>)[\w.-]+/g;

/** The way in which a module is built. */
interface BuildSettings {
  /** The folder of the whole project, in which the command runs. */
  root: string;
  command: string;
  /** The command's Maven phase or Gradle task, such as "package". */
  task: string;
  /** Whether the code uses Java's preview features, which need a flag at run time too. */
  usesPreview: boolean;
}

/** A jar or a start script. */
interface Build extends Jar {
  file: string;
}

/** Finds the programs in Maven and Gradle projects. */
export const projects: Projects = {
  manifests: MANIFESTS,
  parts: /\.(java|kts?|scala|groovy|jar)$|^(build[/\\]|gradlew|mvnw)/,
  programsOf,
  commandOf,
  staleBuildOf,
};

/**
 * Returns the built files if a module has several programs, or else the
 * module's folder if it has one program.
 */
function programsOf(folder: string): string[] {
  const built = findBuilds(folder);
  if (built.length > 1) return built.map(({ file }) => file);
  const isProgram = built.length === 1 ||
    sourcesIn(folder).some((source) => MAIN_FUNCTION.test(textOf(source)));
  return isProgram ? [folder] : [];
}

/**
 * Returns the command that starts a module's program.
 *
 * @throws {ProgramError} The module has no usable build.
 */
function commandOf(folder: string): NodeCommand & { file: string } {
  const [build] = findBuilds(folder);
  const settings = readBuildSettings(folder);
  // A jar without its dependencies will do, unless Gradle can make a start script.
  const canMakeScript = settings.task === "installDist";
  if (!build || (!build.isComplete && canMakeScript)) {
    throw explainMissingBuild(folder, settings);
  }
  const { file } = build;
  if (!file.endsWith(".jar")) return { bin: resolve(file), args: [], file };
  const flags = settings.usesPreview ? ["--enable-preview"] : [];
  return { bin: findJava(), args: [...flags, "-jar", resolve(file)], file };
}

/** Returns the error for a module that is either not built yet, or builds a jar that can't be started. */
function explainMissingBuild(
  folder: string,
  { root, command, task }: BuildSettings,
): ProgramError {
  const [jar] = jarsIn(folder);
  // If the project has a task such as "installDist", a jar without a main class
  // only means that the user hasn't run that task yet.
  const makesPlainJar = task === "package" || task === "jar";
  if (jar === undefined || !makesPlainJar) {
    return new UnreadyProgram(folder, "a build", command, root);
  }
  const problem = `${shownPath(jar)} has no Main-Class`;
  return new ProgramError(
    `${problem}. Set one in the project and run ${command}, or name a script that runs java -cp`,
  );
}

/** Prefers the Java in `JAVA_HOME`, because Maven and Gradle build with that version. */
function findJava(): string {
  const home = process.env["JAVA_HOME"];
  if (!home) return "java";
  const java = join(home, "bin", isWindows ? "java.exe" : "java");
  return isFile(java) ? java : "java";
}

/**
 * Describes a build that is older than the source of its module, or of a module
 * that it depends on.
 */
function staleBuildOf(file: string): StaleBuild | undefined {
  const folder = nearestTrusted(dirname(file), MANIFESTS);
  if (!folder || !BUILD_PATH.test(relative(folder, file))) return undefined;
  const { root, command } = readBuildSettings(folder);
  const names = readManifests(folder).match(MODULE_NAME) ?? [];
  const modules = [folder, ...names.map((name) => join(root, name))];
  return isOlder(file, modules.flatMap(sourcesIn), builtMs(file))
    ? staleBuild(file, command, root)
    : undefined;
}

/**
 * Returns the newest build of each program. A build that lacks its dependencies
 * is the last choice.
 */
function findBuilds(folder: string): Build[] {
  const scripts = findStartScripts(folder);
  const jars = jarsIn(folder).flatMap((file) => {
    const jar = readJar(file);
    return jar ? { file, ...jar } : [];
  });
  const builds = [...scripts, ...jars].sort(byPreference);
  const nameOf = ({ file }: Build) => basename(file).replace(VARIANT, "");
  const isSameProgram = (a: Build, b: Build) => {
    if (nameOf(a) === nameOf(b)) return true;
    // Two scripts may start one class with different options.
    if (scripts.includes(a) && scripts.includes(b)) return false;
    return a.mainClass === b.mainClass;
  };
  const isBestOfProgram = (build: Build) =>
    builds.find((other) => isSameProgram(build, other)) === build;
  return builds.filter(isBestOfProgram);
}

/** Sorts builds with their dependencies first, and then the newest first. */
function byPreference(a: Build, b: Build): number {
  if (a.isComplete !== b.isComplete) return a.isComplete ? -1 : 1;
  return builtMs(b.file) - builtMs(a.file);
}

/** Returns the usable start scripts that Gradle's task "installDist" has written. */
function findStartScripts(folder: string): Build[] {
  const isForThisSystem = (file: string) => file.endsWith(".bat") === isWindows;
  return pathsIn(join(folder, "build", "install"))
    .flatMap((application) => pathsIn(join(application, "bin")))
    .filter(isForThisSystem)
    .flatMap((file) => {
      const text = textOf(file);
      if (NO_MAIN_CLASS.test(text)) return [];
      // A script with an unknown main class counts as a program of its own.
      const mainClass = MAIN_CLASS.exec(text)?.[1] ?? file;
      return { file, mainClass, isComplete: true };
    });
}

/**
 * Returns the time of a build. A start script counts as being as new as the
 * jars that it starts.
 */
function builtMs(file: string): number {
  const jars = file.endsWith(".jar") ? [] : pathsIn(join(file, "../../lib"));
  return lastChangedMs(jars.length > 0 ? jars : [file]);
}

/** Returns a module's jars, except for Maelstrom's own. */
function jarsIn(folder: string): string[] {
  return ["target", "build/libs", "."]
    .flatMap((output) => pathsIn(join(folder, output)))
    .filter((path) =>
      path.endsWith(".jar") && basename(path) !== "maelstrom.jar"
    );
}

function sourcesIn(folder: string): string[] {
  const paths = pathsIn(join(folder, "src", "main"), { recursive: true });
  return paths.filter((path) => SOURCE.test(path) && isFile(path));
}

function readBuildSettings(folder: string): BuildSettings {
  const isMaven = hasAny(folder, ["pom.xml"]);
  const isRoot = (ancestor: string) =>
    isMaven
      ? textOf(join(ancestor, "pom.xml")).includes("<modules>") &&
        hasTrusted(folder, ancestor, "pom.xml")
      : GRADLE_SETTINGS.some((name) => hasTrusted(folder, ancestor, name));
  const root = ancestorsOf(folder).find(isRoot) ?? folder;
  const manifests = [folder, root].map(readManifests).join();
  const tool = preferWrapper(isMaven ? "mvn" : "gradle", root);
  const task = isMaven ? "package" : gradleTask(manifests);
  const usesPreview = manifests.includes("--enable-preview");
  return { root, command: `${tool} ${task}`, task, usesPreview };
}

/** Returns the project's wrapper for a tool, such as "./gradlew", if it has one. */
function preferWrapper(tool: string, root: string): string {
  return hasAny(root, [`${tool}w`]) ? `.${sep}${tool}w` : tool;
}

function readManifests(folder: string): string {
  return MANIFESTS.map((name) => textOf(join(folder, name))).join();
}

/** Returns the task that builds a program with its dependencies, or else "jar". */
function gradleTask(manifests: string): string {
  const [customTask] = /\b(fat|uber)Jar\b/.exec(manifests) ?? [];
  if (customTask) return customTask;
  if (/\bshadow/.test(manifests)) return "shadowJar";
  if (manifests.includes("springframework.boot")) return "bootJar";
  const isApplication = /\bapplication\b/.test(manifests) &&
    /\bmainClass/.test(manifests);
  return isApplication ? "installDist" : "jar";
}
