/** Builds the npm packages, and the nodes for Node.js and Bun, for the checks that follow. */
import { succeed } from "../support/succeed.ts";

Deno.test("deno task npm builds the packages", async () => {
  await succeed([Deno.execPath(), "task", "npm"]);
  await succeed([
    Deno.execPath(),
    "run",
    "-A",
    "tests/end_to_end/npm/node_project.ts",
  ]);
});
