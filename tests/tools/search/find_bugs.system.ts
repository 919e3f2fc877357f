/** The cases of `deno task verify bugs` that reach every language. */
import { succeed } from "../../support/succeed.ts";

Deno.test("gyre sim finds and shrinks each kind of bug, and passes the corrected programs", async () => {
  const script = "tests/tools/search/find_bugs.ts";
  await succeed([Deno.execPath(), "run", "-A", script, "--sample"]);
});
