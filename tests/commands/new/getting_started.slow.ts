/** The project that `docs/nodes/first-node.md` describes. */
import { assertEquals, assertStringIncludes } from "@std/assert";
import { startGyre } from "../../gallery/gyre.ts";
import { isFull } from "../../support/form.ts";
import { type Outcome, outcome } from "../../support/outcome.ts";
import { root } from "../../support/root.ts";
import { Project } from "../../support/project.ts";
import { test } from "../../support/permissions.ts";

// For each change, `end_to_end/projects.system.ts` runs this test, and the next one simulates the node.
test("getting started: the documented files pass their test and a simulation", {
  ignore: !isFull,
}, async () => {
  await using project = new Project();
  assertEquals((await project.create("node")).code, 0);
  const names = project.addGettingStarted("node");
  assertEquals(names, ["node.ts", "node_test.ts", "broadcast.ts", "kafka.ts"]);

  // `deno task check` and `deno task verify projects` type check them.
  const test = await project.deno(["task", "test", "--no-check"], {
    below: "node",
  });
  assertStringIncludes(test.stdout, "1 passed | 0 failed", test.stderr);
  const seed = ["--seed", "42"];
  const sim = await project.deno(["task", "sim", ...seed], { below: "node" });
  assertStringIncludes(sim.stdout, "Seed 42: workload unique-ids", sim.stderr);
  assertEquals(sim.code, 0);
});

test("getting started: the nodes pass their challenges, and 3c needs the retries", async () => {
  await using project = new Project();
  await using shared = startGyre(false);
  const cwd = `${project.dir}/node`;
  await shared.run(project.dir, ["new", "node"]);
  project.addGettingStarted("node");
  // The task runs the checkout's `main.ts`, so it needs the checkout's registry.
  const typed = (command: string): Promise<Outcome> =>
    outcome([Deno.execPath(), "task", "gyre", ...command.split(" ")], { cwd });
  const page = Deno.readTextFileSync(new URL("docs/nodes/first-node.md", root));

  const runs = [
    ...page.matchAll(/^\$ gyre (sim (\w+) .*)\n(.*?) in [\d.]+ s\. (.*)/gm),
  ];
  assertEquals(runs.map((run) => run[2]), ["2", "3c", "5b"]);
  for (const [, command, , verdict, requests] of runs) {
    const { code, stdout, stderr } = await shared.run(cwd, command!.split(" "));
    assertEquals(code, 0, stdout + stderr);
    assertStringIncludes(stdout, verdict!);
    assertStringIncludes(stdout, requests!);
  }

  const file = "node/broadcast.ts";
  project.write(
    file,
    project.read(file).replace(/retry\(.*/, "node.send(peer, request);"),
  );
  // A process loads each module only once.
  const { code, stdout } = await typed(runs[1]![1]!);
  assertEquals(code, 1, stdout);
  for (const line of page.match(/^(Seed 1 |Cause: ).*/gm)!) {
    assertStringIncludes(stdout, line);
  }
});
