import { assertEquals } from "@std/assert";
import { fileURLToPath } from "node:url";
import config from "../../deno.json" with { type: "json" };
import { commitOf } from "../../scripts/commit.ts";
import { root } from "./root.ts";
import { succeed } from "./succeed.ts";

/** Checks that `--version` of a fresh build names the checkout's commit. */
export async function assertNamesCommit(
  gyre: readonly [string, ...string[]],
): Promise<void> {
  const commit = commitOf(fileURLToPath(root));
  assertEquals(
    await succeed([...gyre, "--version"]),
    `gyre ${config.version}${commit ? ` (${commit})` : ""}\n`,
  );
}
