/**
 * Makes JVMs start faster in a search, with an archive of the node's classes.
 *
 * The JIT's settings stay as they are, although compiling takes a quarter of a
 * short run. Each request to compile a method is a system call, and so one of
 * the few places in plain Java code at which a search can switch threads.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isWindows } from "../../system/system.ts";
import type { NodeCommand, Variables } from "../runtime.ts";
import { findOrBuildArchive } from "./class_archive.ts";
import { dryRun, startsJvm, withOptions } from "./dry_run.ts";

/** Since this release, the JVM logs some problems of an archive with the tag "aot". */
const FIRST_WITH_AOT_TAG = 25;

/** Returns the variables with which a node's JVM starts faster. Any other program gets none. */
export async function startQuickly(
  command: NodeCommand,
  note: (text: string) => void,
): Promise<Variables | undefined> {
  if (isWindows || !startsJvm(command)) return undefined;
  let scratch: string | undefined;
  try {
    scratch = mkdtempSync(join(tmpdir(), "gyre-java-"));
    return await shareClasses(command, scratch, note);
  } catch {
    // Without a folder or a cache to write to, a JVM only starts more slowly.
    return undefined;
  } finally {
    if (scratch) rmSync(scratch, { recursive: true, force: true });
  }
}

/** Returns the variables that load an archive of the node's classes, if the JVM accepts one. */
async function shareClasses(
  command: NodeCommand,
  scratch: string,
  note: (text: string) => void,
): Promise<Variables | undefined> {
  const jvm = await dryRun(command, [], scratch);
  if (jvm === undefined) return undefined;
  const onBuild = () =>
    note("preparing the classes, so that Java starts faster");
  const archive = await findOrBuildArchive(jvm, scratch, onBuild);
  if (archive === undefined) return undefined;
  // If a jar changes during the search, the JVM would warn on the node's stdout.
  const tags = jvm.release >= FIRST_WITH_AOT_TAG ? ["cds", "aot"] : ["cds"];
  const options = [
    `"-XX:SharedArchiveFile=${archive}"`,
    `-Xlog:${tags.map((tag) => `${tag}*=off`).join(",")}`,
  ];
  // The user's options may rule out the archive. The JVM would then use none at all.
  const isAccepted = await dryRun(command, [...options, "-Xshare:on"], scratch);
  return isAccepted && withOptions(command, options);
}
