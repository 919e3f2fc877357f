/**
 * The projects that `gyre new` created in the last release work with this checkout.
 * A linked project gets it through `git pull`, and the others through a new copy,
 * as their READMEs and the changelog describe. `deno task verify projects` runs this.
 */
import { assertStringIncludes } from "@std/assert";
import { join, posix, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { isFull } from "../support/form.ts";
import {
  compileOptions,
  hasOfficialRuntime,
} from "../support/official_runtime.ts";
import { Project } from "../support/project.ts";
import { root } from "../support/root.ts";
import { SAMPLES } from "../support/samples.ts";
import { succeed } from "../support/succeed.ts";
import { filesIn } from "./frozen.ts";

const INPUT = SAMPLES[0]!.input;
const TEST = "test -w echo --node-count 1 --time-limit 1";

/** Creates a project with the files of some folders of `projects.txt`. */
function releasedProject(...folders: string[]): Project {
  const project = new Project();
  for (const [path, text] of filesIn("projects.txt")) {
    const { dir, base } = posix.parse(path);
    if (!folders.includes(dir)) continue;
    const mode = text.startsWith("#!") ? 0o755 : 0o644;
    Deno.writeTextFileSync(join(project.dir, base), text, { mode });
  }
  return project;
}

/** Gives a project the folder `gyre/` of a new project, and returns that project's imports. */
async function updateCopy({ dir }: Project): Promise<Record<string, string>> {
  await using other = new Project();
  const main = fileURLToPath(new URL("main.ts", root));
  const create = ["run", "-A", main, "new", other.dir, "--copy"];
  await succeed([Deno.execPath(), ...create]);
  Deno.renameSync(join(other.dir, "gyre"), join(dir, "gyre"));
  return JSON.parse(other.read("deno.json")).imports;
}

/** Runs a task that must succeed, and returns its stdout. */
function task({ dir }: Project, line: string): Promise<string> {
  return succeed([Deno.execPath(), "task", ...line.split(" ")], dir, INPUT);
}

/** @param tests The task that runs the project's tests. */
async function assertTasksWork(project: Project, tests: string): Promise<void> {
  assertStringIncludes(await task(project, tests), "3 passed | 0 failed");
  assertStringIncludes(await task(project, "sim --seed 1"), "\npass; ");
  assertStringIncludes(await task(project, "start"), "init_ok");
  await task(project, `gyre ${TEST} --bin ./main.ts`);
}

async function assertCompiles(project: Project, options: string[] = []) {
  await task(project, ["compile", ...options].join(" "));
  const binary = join(project.dir, "dist/node");
  assertStringIncludes(await succeed([binary], project.dir, INPUT), "init_ok");
}

Deno.test("a released project for Deno works with a link to this checkout", async () => {
  await using project = releasedProject("deno", "linked");
  const checkout = relative(project.dir, fileURLToPath(root));
  const config = project.read("deno.json").replaceAll("../gyre", checkout);
  project.write("deno.json", config);
  // The same files are type checked with a copy, and the library's by projects.system.ts.
  await assertTasksWork(project, isFull ? "ok" : "test --no-check");
  await assertCompiles(project, await compileOptions());
});

Deno.test("a released project for Deno works with a new copy", async () => {
  await using project = releasedProject("deno", "copied");
  const imports = await updateCopy(project);
  // The upgrade steps of the changelog.
  const config = JSON.parse(project.read("deno.json"));
  for (const name of ["@gyre/node/sim/cli", "@gyre/cli/"]) {
    config.imports[name] = imports[name];
  }
  config.tasks.gyre.command = "deno run -A @gyre/cli/gyre.js";
  project.write("deno.json", `${JSON.stringify(config, null, 2)}\n`);
  await assertTasksWork(project, "ok");
  // The task of a copy is a plain `deno compile`, which has no other runtime.
  if (await hasOfficialRuntime()) await assertCompiles(project);
});

Deno.test("a released project for Node.js works with a new copy", async () => {
  await using project = releasedProject("node");
  await updateCopy(project);
  const npm = (line: string) =>
    succeed(["npm", ...line.split(" ")], project.dir, INPUT);
  // The upgrade step of the changelog.
  const commands = fileURLToPath(new URL("dist/cli", root));
  await succeed([
    "npm",
    "install",
    "--no-audit",
    "--no-fund",
    "--save-dev",
    commands,
  ], project.dir);
  // "ok" includes "check" and "test".
  assertStringIncludes(await npm("run ok"), "pass 3");
  assertStringIncludes(await npm("run sim -- --seed 1"), "\npass; ");
  assertStringIncludes(await npm("start"), "init_ok");
  await npm(`exec --no -- gyre ${TEST} --bin ./main.js`);
});
