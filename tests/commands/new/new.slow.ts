/** `gyre new` in a checkout: created projects and error messages. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { cpSync, readdirSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { main } from "../../../lib/commands/new/main.ts";
import { isFull } from "../../support/form.ts";
import { CONFIG_FILES, root } from "../../support/root.ts";
import { Project } from "../../support/project.ts";
import { runMain } from "../../support/run_script.ts";
import { test } from "../../support/permissions.ts";

const MESSAGES = `
{"src":"c0","dest":"n1","body":{"type":"init","msg_id":1,"node_id":"n1","node_ids":["n1"]}}
{"src":"c1","dest":"n1","body":{"type":"echo","msg_id":2,"echo":"hi"}}
`;

/** Copies the files that `gyre new` needs, and runs their set-up. */
async function copyCheckout(project: Project, to: string): Promise<void> {
  const folders = ["lib", "scripts"];
  for (const name of [...folders, "main.ts", ...CONFIG_FILES]) {
    cpSync(new URL(name, root), `${to}/${name}`, { recursive: true });
  }
  await project.setUpCopy(to);
}

test("new: the tasks of a new project work, also with the documented second node", async () => {
  await using project = new Project();
  // A name with characters that are special in a shell.
  const name = `it's $HOME & all`;
  const { code, stdout, stderr } = await project.create(name);
  assertEquals([code, stderr], [0, ""]);
  assertStringIncludes(stdout, "deno task test");
  assertStringIncludes(stdout, "The project links to the clone ");
  assertStringIncludes(stdout, "--copy");
  const files = readdirSync(new URL("lib/commands/new/embedded/deno/", root));
  assertEquals(
    readdirSync(`${project.dir}/${name}`).sort(),
    files.filter((file) => file !== "vendor" && file !== "dist")
      .map((file) => file.replace("gitignore", ".gitignore")).sort(),
  );

  /** Runs a task of the project. */
  const task = (args: string[], input = "") =>
    project.deno(["task", ...args], { below: name, input });
  const sim = await task(["sim", "--seed", "1"]);
  assertStringIncludes(sim.stdout, "Seed 1: workload echo, ", sim.stderr);
  assertStringIncludes(sim.stdout, "\npass; ");
  assertEquals(sim.code, 0);
  const start = await task(["start", "--log-level", "debug"], MESSAGES);
  assertEquals(start.code, 0, start.stderr);
  assertStringIncludes(start.stdout, '"type":"echo_ok"');
  assertStringIncludes(start.stderr, "n1 debug: received ");
  for (const option of ["-h", "--help"]) {
    const { code, stdout } = await task(["start", option]);
    assertEquals(code, 0);
    assertStringIncludes(stdout, "\n  --rpc-timeout MS ");
  }
  const wrong = await task(["start", "--debug"]);
  assertEquals([wrong.code, wrong.stdout], [2, ""]);
  assertStringIncludes(
    wrong.stderr,
    "maelstrom-node: Unknown option '--debug' (",
  );

  project.addCounter(name);
  const help = await task(["start", "counter", "--help"]);
  assertStringIncludes(
    help.stdout,
    "maelstrom-node counter: counts up and down\n",
  );

  // For each change, `end_to_end/projects.system.ts` simulates and tests the counter.
  if (!isFull) return;
  // Seed 22 chooses the largest run.
  const counter = await task(["sim", "--node", "./counter.ts", "--seed", "22"]);
  assertEquals(counter.code, 0, counter.stdout + counter.stderr);
  assertStringIncludes(counter.stdout, "pn-counter");
  // `deno task verify projects` type checks it.
  const tests = await project.deno(["test", "--no-check"], { below: name });
  assertStringIncludes(tests.stdout, "3 passed | 0 failed", tests.stderr);
  assertEquals(tests.code, 0, tests.stderr);
});

test("new: a checkout may have special characters in its path, and its project needs no registry after its version changes", async () => {
  await using project = new Project();
  const checkout = `${project.dir}/it's $HOME & all`;
  await copyCheckout(project, checkout);
  const script = `${checkout}/main.ts`;
  const run = ["run", "--quiet", "-A", script, "new", "node"];
  assertEquals((await project.deno(run)).code, 0);
  const setup = await project.deno(["task", "setup"], { below: "node" });
  assertStringIncludes(setup.stderr, "using stand-ins");
  assertEquals(setup.code, 0);
  const { links } = JSON.parse(project.read("node/deno.json"));
  assertEquals(links, [`../it's $HOME & all`]);

  // No range matches this version, not even `*`.
  const config = JSON.parse(Deno.readTextFileSync(`${checkout}/deno.json`));
  Deno.writeTextFileSync(
    `${checkout}/deno.json`,
    JSON.stringify({ ...config, version: "2.0.0-rc.1" }),
  );

  const { code, stdout, stderr } = await project.deno(
    ["run", "--cached-only", "main.ts"],
    { below: "node", input: MESSAGES },
  );
  assertEquals(code, 0, stderr);
  assertStringIncludes(stdout, '"type":"echo_ok"');
});

/** Quick replacements for the scripts that build the assets. The packages are empty. */
const QUICK_BUILDS = {
  "playground/player.ts": 'export const buildPlayer = () => "";',
  "playground/build.ts": 'export const build = () => "";',
  "npm/library.ts": `export function buildLibrary() {
    Deno.mkdirSync("gyre/dist/npm");
    return new Map();
  }`,
  "npm/commands.ts": `export function buildCommands() {
    if (Deno.readTextFileSync("outcome") === "fail") throw new Error("no bundler");
    Deno.mkdirSync("gyre/dist/cli");
    return new Map();
  }`,
};

test("new: a checkout builds only its outdated assets, and announces each on stderr", async () => {
  await using project = new Project();
  await copyCheckout(project, `${project.dir}/gyre`);
  for (const [path, code] of Object.entries(QUICK_BUILDS)) {
    project.write(`gyre/scripts/${path}`, code);
  }
  project.write("outcome", "pass");
  const create = (...args: string[]) =>
    project.deno(["run", "--quiet", "-A", "gyre/main.ts", "new", ...args]);

  const first = await create("first", "--copy");
  assertEquals(first.stderr.trimEnd().split("\n").sort(), [
    "Building the commands and their parts, which takes up to a minute …",
    "Building the library …",
    "Building the player for reports …",
    "Building the playground …",
  ]);
  assert(first.stdout.startsWith("Created "), first.stdout);
  const { imports } = JSON.parse(project.read("first/deno.json"));
  assertEquals(imports["@gyre/cli/"], "../gyre/dist/cli/");

  const second = await create("second", "--runtime=node");
  assertEquals([second.code, second.stderr], [0, ""]);

  // Only the commands are outdated now, and their build fails.
  Deno.removeSync(`${project.dir}/gyre/dist/cli`);
  project.write("outcome", "fail");
  const third = await create("third", "--runtime=node");
  const [step, error] = third.stderr.split("\n");
  assertEquals(
    step,
    "Building the commands and their parts, which takes up to a minute …",
  );
  assertStringIncludes(
    String(error),
    "can't build dist/commands.json.gz: no bundler",
  );
  assertEquals(third.code, 1);
});

test("new: invalid directories and options cause an error and change no files", async () => {
  await using project = new Project();
  project.write("file", "mine");
  Deno.mkdirSync(`${project.dir}/full`);
  project.write("full/file", "mine");
  const gyre = fileURLToPath(root);
  const at = (path: string) => `${project.dir}/${path}`;
  const cases: [number, string, ...string[]][] = [
    [2, "DIR is missing"],
    [2, "DIR is missing", ""],
    [2, "expected one DIR, got 'a' 'b'", "a", "b"],
    [2, "new: Unknown option '--force' (try --help)", "--force"],
    [2, "--runtime must be one of deno, node", at("a"), "--runtime=go"],
    [1, "full is not empty", at("full")],
    [1, "file is not a directory", at("file")],
    [1, "below", at("file/below")],
    [1, "can't create ", at("x".repeat(300))],
    [1, "is inside Gyre's clone", gyre],
    [1, "is inside Gyre's clone", `${gyre}/lib/new`],
  ];
  await Promise.all(cases.map(async ([code, reason, ...args]) => {
    const said = await runMain(main, ...args);
    assertEquals([said.code, said.stdout], [code, ""], `${args}`);
    assert(/^gyre new: [^\n]*\n$/.test(said.stderr), said.stderr);
    assertStringIncludes(said.stderr, reason);
  }));
  const help = await runMain(main, "-h");
  assertEquals([help.code, help.stderr], [0, ""]);
  assertStringIncludes(help.stdout, "gyre new DIR");
  assertEquals(readdirSync(project.dir).sort(), ["file", "full"]);
  assertEquals(project.read("full/file"), "mine");
});
