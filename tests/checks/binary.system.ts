/** Builds `dist/gyre` for the checks that follow. */
import { compileOptions } from "../support/official_runtime.ts";
import { succeed } from "../support/succeed.ts";

Deno.test("deno task compile builds the binary", async () => {
  await succeed([
    Deno.execPath(),
    "task",
    "compile",
    ...await compileOptions(),
  ]);
});
