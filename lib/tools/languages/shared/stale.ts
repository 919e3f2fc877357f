/** Decides whether a build is older than its source. */
import { spawnSync } from "node:child_process";
import { dirname, relative, resolve } from "node:path";
import type { StaleBuild } from "../runtime.ts";
import { changedMs, nearestWith } from "./folders.ts";
import { stepOf } from "./program_errors.ts";

/** Files whose times are this close, in ms, were copied together. */
const COPY_MS = 50;

/** Whether any of the sources has changed since the build. */
export function isOlder(
  build: string,
  sources: readonly string[],
  builtMs: number = changedMs(build),
): boolean {
  const newer = sources.filter((source) =>
    changedMs(source) > builtMs + COPY_MS
  );
  return newer.length > 0 && !areAsCommitted(build, newer);
}

/**
 * Describes a stale build.
 *
 * @param command The command that rebuilds the program.
 * @param folder The folder in which that command must run.
 */
export function staleBuild(
  path: string,
  command?: string,
  folder?: string,
): StaleBuild {
  const step = command ? stepOf(command, folder) : "Build it again";
  return { file: relative(".", path), step };
}

/**
 * Whether no file has changed since the build was committed. The files' times
 * then show only the order in which Git checked them out.
 */
function areAsCommitted(build: string, sources: readonly string[]): boolean {
  const cwd = nearestWith(dirname(build), [".git"]);
  if (cwd === undefined) return false;
  const git = (...args: string[]) => {
    const { status, stdout } = spawnSync("git", args, {
      cwd,
      encoding: "utf8",
    });
    return status === 0 ? stdout.trim() : undefined;
  };
  const files = [build, ...sources].map((file) => resolve(file));
  const areTracked = git("ls-files", "--error-unmatch", "--", ...files);
  if (!areTracked) return false;
  const commit = git("rev-list", "-1", "HEAD", "--", resolve(build));
  if (!commit) return false;
  return git("diff", "--quiet", commit, "--", ...files) === "";
}
