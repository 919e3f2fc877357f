/**
 * Builds an archive for the JVM's class data sharing. It has the classes of a
 * node's jars, already parsed and verified, which is most of a JVM's start.
 *
 * The archive depends only on the jars and the JVM, and not on a run. So a seed
 * gives the same run after the cache has been cleared.
 */
import { createHash } from "node:crypto";
import {
  existsSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { delimiter, dirname, join } from "node:path";
import process from "node:process";
import { workFolder } from "../shared/cache.ts";
import { isFile, pathsIn, textOf } from "../shared/folders.ts";
import { type JvmSettings, runQuietly } from "./dry_run.ts";
import { listClasses } from "./jar.ts";

/**
 * An archive takes 2 s, and 1 ms more for each class. Fewer classes would not
 * pay that back in a search, and more are mostly unused.
 */
const CLASS_COUNT = { min: 300, max: 10_000 };
const ENDING = ".jsa";

/**
 * Returns the path of the archive for a JVM, after building it if necessary.
 * Returns `undefined` if it isn't worth its time, or the JVM can't build it.
 *
 * @param scratch A folder for intermediate files.
 * @param onBuild Called before a build.
 * @throws {Error} The cache can't be written.
 */
export async function findOrBuildArchive(
  jvm: JvmSettings,
  scratch: string,
  onBuild: () => void,
): Promise<string | undefined> {
  const jars = leadingJars(jvm.classPath);
  if (jars.length === 0) return undefined;
  const folder = workFolder("java-classes", [jvm.home, ...jars].join("\n"));
  const archive = join(folder, versionOf(jvm, jars) + ENDING);
  if (existsSync(archive)) return archive;

  const classes = jars.flatMap(listClasses);
  const isWorthIt = classes.length >= CLASS_COUNT.min &&
    classes.length <= CLASS_COUNT.max;
  // The archive replaces the JDK's own, so it needs that one's classes, too.
  const usualClasses = textOf(join(jvm.home, "lib", "classlist"));
  if (!isWorthIt || usualClasses === "") return undefined;
  onBuild();
  const list = join(scratch, "classlist");
  writeFileSync(list, [usualClasses.trimEnd(), ...classes, ""].join("\n"));
  const draft = `${archive}.${process.pid}`;
  try {
    if (!await dump(jvm, jars, list, draft)) return undefined;
    removeArchives(folder);
    renameSync(draft, archive);
    return archive;
  } finally {
    rmSync(draft, { force: true });
  }
}

/** An archive can cover only the start of a class path, and no folders. */
function leadingJars(classPath: readonly string[]): readonly string[] {
  const end = classPath.findIndex((path) => !isFile(path));
  return end === -1 ? classPath : classPath.slice(0, end);
}

/** The JVM refuses an archive if its own build, or a jar's size or time, has changed. */
function versionOf({ build }: JvmSettings, jars: readonly string[]): string {
  const stamps = jars.map((jar) => statSync(jar))
    .map(({ size, mtimeMs }) => [size, mtimeMs]);
  return createHash("sha256").update(JSON.stringify([build, stamps]))
    .digest("hex").slice(0, 8);
}

/** Lets the JVM write an archive. That runs none of the user's code. Returns whether it has succeeded. */
async function dump(
  { home }: JvmSettings,
  jars: readonly string[],
  list: string,
  output: string,
): Promise<boolean> {
  const args = [
    "-Xshare:dump",
    // The JVM would warn of each class whose optional dependency is missing.
    "-Xlog:disable",
    `-XX:SharedClassListFile=${list}`,
    `-XX:SharedArchiveFile=${output}`,
    ...["-cp", jars.join(delimiter)],
  ];
  // The user's variables might load an agent, or change the archive.
  const command = { bin: join(home, "bin", "java"), args, env: {} };
  return await runQuietly(command, dirname(list)) !== undefined &&
    isFile(output);
}

/** Removes the archives for a program's earlier builds. */
function removeArchives(folder: string): void {
  for (const path of pathsIn(folder)) {
    if (path.endsWith(ENDING)) rmSync(path, { force: true });
  }
}
