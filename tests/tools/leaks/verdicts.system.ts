/** The cases of `deno task verify leaks` that reach every language. */
import { succeed } from "../../support/succeed.ts";

Deno.test("gyre leaks gives the right verdict with each probe and each kind of machine", async () => {
  const script = "tests/tools/leaks/verdicts.ts";
  await succeed([Deno.execPath(), "run", "-A", script, "--sample"]);
});
