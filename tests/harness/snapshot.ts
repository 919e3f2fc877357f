/** Finds the files of a checkout that have changed since some moment, whether or not they were committed then. */
import { assertEquals } from "@std/assert";
import { join } from "node:path";
import { outcome } from "../support/outcome.ts";
import { temporaryFolder } from "../support/permissions.ts";
import { succeed } from "../support/succeed.ts";

/** Returns the hash of a Git tree with all files that aren't ignored. The user's index stays as it is. */
export async function snapshotOf(cwd: string | URL): Promise<string> {
  const env = { GIT_INDEX_FILE: join(temporaryFolder(), "index") };
  const git = async (...args: string[]) => {
    const { code, stdout, stderr } = await outcome(["git", ...args], {
      cwd,
      env,
    });
    assertEquals(code, 0, stderr);
    return stdout.trim();
  };
  await git("add", "--all");
  return await git("write-tree");
}

/** Returns a line for each file that differs from a snapshot. */
export async function changesSince(
  snapshot: string,
  cwd: string | URL,
): Promise<string> {
  const now = await snapshotOf(cwd);
  return await succeed([
    "git",
    "diff-tree",
    "-r",
    "--name-status",
    snapshot,
    now,
  ], cwd);
}
