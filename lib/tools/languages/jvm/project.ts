/** Finds the jars and start scripts that Maven and Gradle have built. */
import { basename, dirname, join, relative, resolve } from "node:path";
import process from "node:process";
import { isWindows } from "../../system/system.ts";
import type { Projects } from "../runtime.ts";
import {
  ancestorsOf,
  changedMs,
  hasAny,
  isFile,
  pathsIn,
  textOf,
} from "../shared/folders.ts";
import { isOlder, staleBuild } from "../shared/stale.ts";
import {
  ProgramError,
  shownPath,
  UnreadyProgram,
} from "../shared/toolchain.ts";
import { type Jar, readJar } from "./jar.ts";

const MANIFESTS = ["pom.xml", "build.gradle", "build.gradle.kts"];
const SETTINGS = ["settings.gradle", "settings.gradle.kts"];
const SOURCE = /\.(java|kt|scala|groovy)$/;
const MAIN = /\b(void|fun|def)\s+main\s*\(/;
/** The parts of a file's name that differ between builds of one program, as in "echo-1.0-all.jar". */
const VARIANT =
  /^original-|(-\d+\..*|-all|-fat|-shaded|-standalone|-jar-with-dependencies)?\.(jar|bat)$/g;
/** Gradle writes a start script even for a project without a main class. */
const NO_MAIN_CLASS = /CLASSPATH%?"[\s\\]*("\$@"|%\*)/;
const MAIN_CLASS = /CLASSPATH%?"[\s\\]+([\w.]+)/;
/** The path of a build in its module. */
const BUILT = /^((target|build.libs).)?[^/\\]+\.jar$|^build.install\b/;

/** A jar or a start script. */
interface Build extends Jar {
  file: string;
}

export const projects: Projects = {
  manifests: MANIFESTS,
  parts: /\.(java|kts?|scala|groovy|jar)$|^(build[/\\]|gradlew|mvnw)/,
  programsOf(folder) {
    const built = builtIn(folder);
    if (built.length > 1) return built.map(({ file }) => file);
    const isProgram = built.length === 1 ||
      sourcesIn(folder).some((one) => MAIN.test(textOf(one)));
    return isProgram ? [folder] : [];
  },
  commandOf(folder) {
    const { file, isComplete } = builtIn(folder)[0] ?? {};
    const { root, command, usesPreview } = buildOf(folder);
    if (file === undefined || !isComplete && command.endsWith("installDist")) {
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
    if (!file.endsWith(".jar")) {
      return { bin: resolve(file), args: [], file };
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
      file,
    };
  },
  staleBuildOf(file) {
    const folder = ancestorsOf(dirname(file)).find((one) =>
      hasAny(one, MANIFESTS)
    );
    if (!folder || !BUILT.test(relative(folder, file))) return undefined;
    const { root, command } = buildOf(folder);
    const manifest = MANIFESTS.map((one) => textOf(join(folder, one))).join();
    const names = manifest.match(/(?<=["']:|<artifactId>)[\w.-]+/g) ?? [];
    const modules = [folder, ...names.map((name) => join(root, name))];
    return isOlder(file, modules.flatMap(sourcesIn), builtMs(file))
      ? staleBuild(file, command, root)
      : undefined;
  },
};

/** Returns the newest build of each program. One that lacks its dependencies is the last choice. */
function builtIn(folder: string): Build[] {
  const scripts = pathsIn(join(folder, "build", "install"))
    .flatMap((one) => pathsIn(join(one, "bin")))
    .filter((path) =>
      path.endsWith(".bat") === isWindows && !NO_MAIN_CLASS.test(textOf(path))
    ).map((file): Build => {
      const mainClass = MAIN_CLASS.exec(textOf(file))?.[1] ?? file;
      return { file, mainClass, isComplete: true };
    });
  const jars = jarsIn(folder).flatMap((file) => {
    const jar = readJar(file);
    return jar ? { file, ...jar } : [];
  });
  const builds = [...scripts, ...jars].sort((a, b) =>
    Number(b.isComplete) - Number(a.isComplete) ||
    builtMs(b.file) - builtMs(a.file)
  );
  const nameOf = ({ file }: Build) => basename(file).replace(VARIANT, "");
  // Two scripts may start one class with different options.
  const isSame = (a: Build, b: Build) =>
    nameOf(a) === nameOf(b) ||
    a.mainClass === b.mainClass && (jars.includes(a) || jars.includes(b));
  return builds.filter((one) =>
    builds.find((other) => isSame(one, other)) === one
  );
}

/** A start script is as new as the jars that it starts. */
function builtMs(file: string): number {
  const jars = file.endsWith(".jar") ? [] : pathsIn(join(file, "../../lib"));
  return Math.max(...(jars.length > 0 ? jars : [file]).map(changedMs));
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
