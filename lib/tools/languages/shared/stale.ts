/** Decides whether a build is older than its source. */
import { spawnSync } from "node:child_process";
import { dirname, relative, resolve } from "node:path";
import type { StaleBuild } from "../runtime.ts";
import { ancestorsOf, changedMs, hasAny } from "./folders.ts";
import { stepOf } from "./toolchain.ts";

/** Files whose times are this close, in ms, were copied together. */
const COPY_MS = 50;

export function isOlder(
  build: string,
  sources: readonly string[],
  builtMs: number = changedMs(build),
): boolean {
  const newer = sources.filter((one) => changedMs(one) > builtMs + COPY_MS);
  return newer.length > 0 && !areAsCommitted(build, newer);
}

/** @param folder The folder in which the command must run. */
export function staleBuild(
  path: string,
  command?: string,
  folder?: string,
): StaleBuild {
  const step = command ? stepOf(command, folder) : "Build it again";
  return { file: relative(".", path), step };
}

/** Whether no file has changed since the build was committed. Their times then show only the order of a checkout. */
function areAsCommitted(build: string, sources: readonly string[]): boolean {
  const cwd = ancestorsOf(dirname(build)).find((one) => hasAny(one, [".git"]));
  if (cwd === undefined) return false;
  const git = (...args: string[]) => {
    const { status, stdout } = spawnSync("git", args, {
      cwd,
      encoding: "utf8",
    });
    return status === 0 ? stdout.trim() : undefined;
  };
  const files = [build, ...sources].map((one) => resolve(one));
  const commit = git("ls-files", "--error-unmatch", "--", ...files) &&
    git("rev-list", "-1", "HEAD", "--", files[0]!);
  return !!commit && git("diff", "--quiet", commit, "--", ...files) === "";
}
