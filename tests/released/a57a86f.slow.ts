/** The commands and the projects of commit a57a86f still run. */
import { assertEquals, assertStringIncludes } from "@std/assert";
import { relative } from "node:path";
import { fileURLToPath } from "node:url";
import { outcome } from "../support/outcome.ts";
import { root } from "../support/root.ts";
import { Project } from "../support/project.ts";
import { test } from "../support/permissions.ts";

test("a57a86f: gyre up, ask and playground know their flags, and wrong ones keep their exit codes", async () => {
  const cluster = "--nats 127.0.0.1:1 --cluster c --user u";
  const cases = {
    [`up lin-kv ${cluster} --nodes a,b --only a --new --help -- --journal j`]:
      0,
    [`ask n1 read key=x ${cluster} -h`]: 0,
    "playground --build --output p.html --port 0 --help": 0,
    "up --nope": 2,
    "test --nope": 254,
  };
  for (const [line, expected] of Object.entries(cases)) {
    const main = [Deno.execPath(), "run", "--quiet", "-A", "main.ts"] as const;
    const said = await outcome([...main, ...line.split(" ")], { cwd: root });
    assertEquals(said.code, expected, `${line}: ${said.stderr}`);
  }
});

test("a57a86f: the tasks of a project that deno task new made still run", async () => {
  await using project = new Project();
  const read = (name: string) =>
    Deno.readTextFileSync(new URL(name, import.meta.url));
  const checkout = relative(project.dir, fileURLToPath(root)).replaceAll(
    "\\",
    "/",
  );
  project.write(
    "deno.json",
    read("project.json").replaceAll("../..", checkout),
  );
  project.write("node.ts", read("counter.ts"));
  const sim = await project.deno(["task", "sim", "--seed", "1", "--ops", "20"]);
  assertStringIncludes(sim.stdout, "\npass; ", sim.stderr);
  const compile = await project.deno([
    "task",
    "compile",
    "--runtime=npm",
    "--help",
  ]);
  assertEquals(compile.code, 0, compile.stderr);
});
