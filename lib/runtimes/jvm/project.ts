/** Finds the jars and start scripts that Maven and Gradle have built. */
import { statSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import process from "node:process";
import { groupBy } from "../../util/group_by.ts";
import type { Projects } from "../runtime.ts";
import {
  ancestorsOf,
  hasAny,
  isFile,
  pathsIn,
  textOf,
} from "../shared/folders.ts";
import {
  ProgramError,
  shownPath,
  UnreadyProgram,
} from "../shared/toolchain.ts";
import { hasMainClass } from "./jar.ts";

const isWindows = process.platform === "win32";
const MANIFESTS = ["pom.xml", "build.gradle", "build.gradle.kts"];
const SETTINGS = ["settings.gradle", "settings.gradle.kts"];
const SOURCE = /\.(java|kt|scala|groovy)$/;
const MAIN = /\b(void|fun|def)\s+main\s*\(/;
/** The parts of a file's name that differ between builds of one program, as in "echo-1.0-all.jar". */
const VARIANT =
  /^original-|(-\d+\..*|-all|-fat|-shaded|-standalone|-jar-with-dependencies)?\.(jar|bat)$/g;
/** Gradle writes a start script even for a project without a main class. */
const NO_MAIN_CLASS = /CLASSPATH%?"[\s\\]*("\$@"|%\*)/;

export const projects: Projects = {
  manifests: MANIFESTS,
  parts: /\.(java|kts?|scala|groovy|jar)$|^(build[/\\]|gradlew|mvnw)/,
  programsOf(folder) {
    const built = builtIn(folder);
    if (built.length > 1) return built;
    const isProgram = built.length === 1 ||
      sourcesIn(folder).some((one) => MAIN.test(textOf(one)));
    return isProgram ? [folder] : [];
  },
  commandOf(folder) {
    const [file] = builtIn(folder);
    const { root, command, usesPreview } = buildOf(folder);
    if (file === undefined) {
      const [jar] = jarsIn(folder);
      // Gradle's task "build" leaves a jar without a main class, but "installDist" is still to come.
      if (jar === undefined || !/ (package|jar)$/.test(command)) {
        throw new UnreadyProgram(folder, "a build", command, root);
      }
      throw new ProgramError(
        `${
          shownPath(jar)
        } has no Main-Class. Set one in the project and run ${command}, or name a script that runs java -cp`,
      );
    }
    const age = changedMs(file) < lastEditMs(folder)
      ? `, which is older than its source. To build it again: ${command}`
      : "";
    const warning = `starting ${shownPath(file)}${age}`;
    if (!file.endsWith(".jar")) {
      return { bin: resolve(file), args: [], warning };
    }
    // Maven and Gradle have built it with this version of Java.
    const own = join(
      process.env["JAVA_HOME"] ?? "",
      "bin",
      isWindows ? "java.exe" : "java",
    );
    const args = [
      ...usesPreview ? ["--enable-preview"] : [],
      "-jar",
      resolve(file),
    ];
    return {
      bin: process.env["JAVA_HOME"] && isFile(own) ? own : "java",
      args,
      warning,
    };
  },
};

/** Returns the best build of each program. A start script or a larger jar has the dependencies, which a smaller jar may lack. */
function builtIn(folder: string): string[] {
  const scripts = pathsIn(join(folder, "build", "install"))
    .flatMap((one) => pathsIn(join(one, "bin")))
    .filter((path) =>
      path.endsWith(".bat") === isWindows && !NO_MAIN_CLASS.test(textOf(path))
    );
  const jars = jarsIn(folder).filter(hasMainClass).sort((a, b) =>
    statSync(b).size - statSync(a).size
  );
  const programs = groupBy(
    [...scripts, ...jars],
    (path) => basename(path).replace(VARIANT, ""),
  );
  return [...programs.values()].map(([best, ...others]) =>
    others.reduce(newerVersion, best!)
  );
}

/** The jar of an earlier version stays in its folder. */
function newerVersion(best: string, other: string): string {
  const [a, b] = [best, other].map((path) =>
    path.replace(/[\d.]+(-SNAPSHOT)?/g, "")
  );
  return a === b && changedMs(other) > changedMs(best) ? other : best;
}

function jarsIn(folder: string): string[] {
  return ["target", "build/libs", "."].flatMap((one) =>
    pathsIn(join(folder, one))
  )
    .filter((path) =>
      path.endsWith(".jar") && basename(path) !== "maelstrom.jar"
    );
}

function sourcesIn(folder: string): string[] {
  return pathsIn(join(folder, "src", "main"), true).filter((path) =>
    SOURCE.test(path) && isFile(path)
  );
}

function lastEditMs(folder: string): number {
  return Math.max(...sourcesIn(folder).map(changedMs));
}

function changedMs(path: string): number {
  return statSync(path).mtimeMs;
}

/** Returns the command that builds a module, and the folder of the whole project, in which it runs. */
function buildOf(
  folder: string,
): { root: string; command: string; usesPreview: boolean } {
  const isMaven = hasAny(folder, ["pom.xml"]);
  const folders = ancestorsOf(folder);
  const root =
    folders.find((one) =>
      isMaven
        ? textOf(join(one, "pom.xml")).includes("<modules>")
        : hasAny(one, SETTINGS)
    ) ?? folder;
  const text = [folder, root].flatMap((one) =>
    MANIFESTS.map((name) => textOf(join(one, name)))
  ).join();
  const name = isMaven ? "mvn" : "gradle";
  const tool = hasAny(root, [`${name}w`])
    ? `${isWindows ? ".\\" : "./"}${name}w`
    : name;
  const command = `${tool} ${isMaven ? "package" : gradleTask(text)}`;
  return { root, command, usesPreview: text.includes("--enable-preview") };
}

/** Returns the task that builds a program with its dependencies. */
function gradleTask(script: string): string {
  const [own] = /\b(fat|uber)Jar\b/.exec(script) ?? [];
  if (own) return own;
  if (/\bshadow/.test(script)) return "shadowJar";
  if (script.includes("springframework.boot")) return "bootJar";
  return /\bapplication\b/.test(script) && /\bmainClass/.test(script)
    ? "installDist"
    : "jar";
}
