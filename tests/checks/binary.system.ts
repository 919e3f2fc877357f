/** Builds `dist/gyre` for the checks that follow. */
import { compileOptions } from "../support/official_runtime.ts";
import { NPX_DENO, succeedTyped } from "../support/ordinary_shell.ts";

Deno.test("deno task compile builds the binary", async () => {
  await succeedTyped([
    ...NPX_DENO,
    "task",
    "compile",
    ...await compileOptions(),
  ]);
});
