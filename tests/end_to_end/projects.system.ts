/** Projects that use Gyre pass their own checks. `deno task verify projects` runs this. */
import { assertEquals, assertStringIncludes } from "@std/assert";
import { cpSync } from "node:fs";
import { relative } from "node:path";
import { fileURLToPath } from "node:url";
import config from "../../deno.json" with { type: "json" };
import { EXPORTS } from "../../lib/tools/util/installation.ts";
import { exportAll, LOOSEST, STRICTEST } from "../support/consumer.ts";
import { seed } from "../support/form.ts";
import { root } from "../support/root.ts";
import { assertHasProbe } from "../support/probe.ts";
import { Project } from "../support/project.ts";
import {
  compileOptions,
  hasOfficialRuntime,
} from "../support/official_runtime.ts";
import { gitIn } from "../support/git.ts";
import { succeed } from "../support/succeed.ts";
import { SAMPLES } from "../support/samples.ts";

for (
  const [name, compilerOptions] of Object.entries({
    "the loosest options": LOOSEST,
    "the strictest options": STRICTEST,
  })
) {
  Deno.test(`every export of the library type checks with ${name}`, async () => {
    await using project = new Project();
    project.write(
      "deno.json",
      JSON.stringify({
        imports: { "@gyre/node": `jsr:@gyre/node@${config.version}` },
        links: [relative(project.dir, fileURLToPath(root))],
        vendor: true,
        lock: false,
        nodeModulesDir: "none",
        compilerOptions,
      }),
    );
    project.write(
      "all.ts",
      exportAll(Object.keys(EXPORTS).map((subpath) => `.${subpath}`)),
    );
    await project.script("setup.ts", ".");
    const { code, stderr } = await project.deno(["check", "all.ts"]);
    assertEquals(code, 0, stderr);
  });
}

Deno.test("a new project with the documented counter passes its 'ok' task and long simulations", async () => {
  await using project = new Project();
  await project.create("node");
  project.addCounter("node");
  const task = (...args: string[]) =>
    project.deno(["task", ...args], { below: "node" });
  const ok = await task("ok");
  assertStringIncludes(ok.stdout, "3 passed | 0 failed", ok.stderr);
  assertEquals(ok.code, 0, ok.stderr);
  const options = ["--seeds", "3", "--ops", "3000"];
  const sim = await task(
    ...["sim", "--node", "./counter.ts", ...options],
    ...["--faults", "loss,crash,pause,slow"],
  );
  assertEquals(sim.code, 0, sim.stdout + sim.stderr);
  assertStringIncludes(sim.stdout, "pn-counter");
});

Deno.test("the documented first project type checks", async () => {
  await using project = new Project();
  await project.create("node");
  project.addGettingStarted("node");
  const test = await project.deno(["task", "test"], { below: "node" });
  assertStringIncludes(test.stdout, "1 passed | 0 failed", test.stderr);
  assertEquals(test.code, 0, test.stderr);
});

Deno.test("the binary of a new project answers init", async () => {
  await using project = new Project();
  await project.create("node");
  const compile = ["task", "compile", ...await compileOptions()];
  const { code, stderr } = await project.deno(compile, { below: "node" });
  assertEquals(code, 0, stderr);
  const output = await succeed(
    [`${project.dir}/node/dist/node`],
    project.dir,
    SAMPLES[0]!.input,
  );
  assertStringIncludes(output, "init_ok");
});

Deno.test("a linked project has the embedded files", {
  ignore: Deno.build.os === "windows",
}, async () => {
  await using project = new Project();
  await project.create("node");
  // This task imports them through the link.
  const args = ["task", "sim", `--seed=${seed}`, "--seeds=1"];
  const sim = await project.deno(args, { below: "node" });
  assertEquals(sim.code, 0, sim.stdout + sim.stderr);
  await assertHasProbe(
    [Deno.execPath(), "task", "gyre"],
    `${project.dir}/node`,
  );
});

Deno.test(
  "a project of --copy works in a git clone without its checkout, and gets the commands as its README says",
  {
    // The package's build needs the bundler, which Deno 2.7 may fail to download on a closed network.
    ignore: Deno.version.deno.startsWith("2.7."),
  },
  async () => {
    await using home = new Project();
    await using elsewhere = new Project();
    const checkout = fileURLToPath(root);
    const unneeded = [".git", "dist", "store", "coverage", "node_modules"];
    cpSync(checkout, `${home.dir}/checkout`, {
      recursive: true,
      filter: (path) => !unneeded.includes(relative(checkout, path)),
    });
    const said = await succeed(
      [
        Deno.execPath(),
        "run",
        "-A",
        "checkout/main.ts",
        "new",
        "node",
        "--copy",
      ],
      home.dir,
    );
    assertStringIncludes(
      said,
      "The project has its own copy of the library in gyre/.",
    );

    const git = gitIn(`${home.dir}/node`);
    await git("init");
    await git("add", ".");
    await git("commit", "--quiet", "--message", "Start");
    await git("clone", ".", elsewhere.dir);
    for (const name of ["checkout", "node"]) {
      Deno.removeSync(`${home.dir}/${name}`, { recursive: true });
    }

    const task = async (line: string, input = "") => {
      const { code, stdout, stderr } = await elsewhere.deno([
        "task",
        ...line.split(" "),
      ], { input });
      assertEquals(code, 0, `${line}: ${stdout}${stderr}`);
      return stdout;
    };
    assertStringIncludes(await task("ok"), "3 passed | 0 failed");
    assertStringIncludes(await task("start", SAMPLES[0]!.input), "init_ok");

    const lacking = await elsewhere.deno(["task", "sim"]);
    assertStringIncludes(lacking.stderr, "can't load the package @gyre/cli");
    await succeed([Deno.execPath(), "task", "npm"]);
    const settings = JSON.parse(elsewhere.read("deno.json"));
    settings.imports["@gyre/cli/"] = new URL("dist/cli/", root).href;
    elsewhere.write("deno.json", JSON.stringify(settings));
    assertStringIncludes(await task("sim --seed 1"), "\npass; ");
    assertStringIncludes(
      await task("gyre test 1 --bin ./main.ts --time-limit 1"),
      "passed",
    );
    // The task of a copy is a plain `deno compile`, which has no other runtime.
    if (await hasOfficialRuntime()) await task("compile");
  },
);
