/** Builds `dist/gyre` for the checks that follow. */
import { fileURLToPath } from "node:url";
import { compileOptions } from "../support/official_runtime.ts";
import { NPX_DENO, succeedTyped } from "../support/ordinary_shell.ts";
import { root } from "../support/root.ts";
import { assertNamesCommit } from "../support/version.ts";

Deno.test("deno task compile builds the binary", async () => {
  await succeedTyped([
    ...NPX_DENO,
    "task",
    "compile",
    ...await compileOptions(),
  ]);
  const path = Deno.build.os === "windows" ? "dist/gyre.exe" : "dist/gyre";
  await assertNamesCommit([fileURLToPath(new URL(path, root))]);
});
