/** The project that `docs/nodes/first-node.md` describes. */
import { assertEquals, assertStringIncludes } from "@std/assert";
import { Project } from "../support/project.ts";
import { test } from "../support/permissions.ts";

test("getting started: the documented files pass their test and a simulation", async () => {
  await using project = new Project();
  assertEquals((await project.create("node")).code, 0);
  const names = project.addGettingStarted("node");
  assertEquals(names, ["node.ts", "node_test.ts"]);

  // `deno task test:projects` type checks them.
  const test = await project.deno(["task", "test", "--no-check"], {
    below: "node",
  });
  assertStringIncludes(test.stdout, "1 passed | 0 failed", test.stderr);
  const seed = ["--seed", "42"];
  const sim = await project.deno(["task", "sim", ...seed], { below: "node" });
  assertStringIncludes(sim.stdout, "Seed 42: workload unique-ids", sim.stderr);
  assertEquals(sim.code, 0);
});
