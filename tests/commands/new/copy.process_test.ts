/** `gyre new` with made-up packages, and the directory in which it creates a project. */
import { Buffer } from "node:buffer";
import { existsSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { assertEquals, assertStringIncludes } from "@std/assert";
import template from "../../../lib/commands/new/embedded/deno/deno.json" with {
  type: "json",
};
import { main } from "../../../lib/commands/new/main.ts";
import { linkedProject } from "../../../lib/commands/new/project.ts";
import { type Files, readFiles } from "../../../lib/tools/process/files.ts";
import { replaced } from "../../support/replaced.ts";
import { root } from "../../support/root.ts";
import { runMain } from "../../support/run_script.ts";
import {
  folderWith,
  posixTest,
  withVariables,
} from "../../support/languages/fakes.ts";

const CLONE = resolve(fileURLToPath(root));
const toFiles = (texts: Record<string, string>): Files =>
  new Map(Object.entries(texts).map(([k, text]) => [k, Buffer.from(text)]));
const toTexts = (files: Files) =>
  Object.fromEntries([...files].map(([path, bytes]) => [path, `${bytes}`]));

async function create(cwd: string, ...args: string[]) {
  using _ = replaced(process, { cwd: () => cwd });
  const packages = () => ({
    library: toFiles({ "dist/npm/mod.js": "library" }),
    commands: join(cwd, "my #1 cli"),
  });
  return await runMain((args, self) => main(args, self, packages), ...args);
}

posixTest(
  "new: a project for Node.js copies only the library, and has the commands as a development dependency",
  async () => {
    const folder = folderWith();
    const { code, stdout } = await create(folder, "a b", "--runtime", "node");
    assertEquals(
      [code, ...stdout.split("\n")],
      [
        0,
        `Created ${folder}/a b. Next:`,
        "",
        "  cd 'a b'",
        "  npm install",
        "  npm test",
        "  npm run sim",
        "",
        "The node is in node.mjs. README.md explains the other files.",
        "",
        "The project has its own copy of the library in gyre/. Commit that folder, and",
        "the node and its tests work wherever the project is cloned. Gyre's commands stay",
        "on this machine: README.md says how to get them on another one.",
        "",
      ],
    );
    assertEquals(toTexts(readFiles(join(folder, "a b"), ["gyre"])), {
      "gyre/dist/npm/mod.js": "library",
    });
    const read = (name: string) =>
      readFileSync(join(folder, "a b", name), "utf8");
    const { dependencies, devDependencies } = JSON.parse(read("package.json"));
    assertEquals(dependencies, { "@gyre/node": "file:gyre" });
    assertEquals(devDependencies["@gyre/cli"], "file:../my #1 cli");
    assertStringIncludes(read("README.md"), ": ../my%20%231%20cli/README.md\n");
    assertStringIncludes(read(".gitignore"), "/node_modules/");
  },
);

posixTest(
  "new: with --copy, deno.json imports from the two packages, and needs no script of a checkout",
  async () => {
    const folder = folderWith();
    await create(folder, "a", "--copy");
    const { imports, links, exclude, tasks } = JSON.parse(
      readFileSync(join(folder, "a/deno.json"), "utf8"),
    );
    const built = "./gyre/dist/npm";
    const modules = ["journal", "nats", "sim", "stdio", "testing"]
      .map((name) => [`@gyre/node/${name}`, `${built}/${name}.js`]);
    assertEquals(imports, {
      ...template.imports,
      "@gyre/node": `${built}/mod.js`,
      ...Object.fromEntries(modules),
      "@gyre/node/sim/cli": `${built}/sim_cli.js`,
      "@gyre/cli/": "../my%20%231%20cli/",
    });
    assertEquals([links, exclude], [undefined, [...template.exclude, "gyre/"]]);
    const commands = Object.entries<{ command: string }>(tasks)
      .map(([name, { command }]) => [name, command]);
    assertEquals(Object.fromEntries(commands), {
      start: "deno run main.ts",
      test: "deno test",
      ok: template.tasks.ok.command,
      sim: "deno run -A @gyre/node/sim/cli --node ./node.ts",
      gyre: "deno run -A @gyre/cli/gyre.js",
      compile: "deno compile --output dist/node main.ts",
    });
  },
);

posixTest(
  "new: a project in the current folder needs no other one",
  async () => {
    const { stdout } = await create(folderWith(), ".", "--copy");
    assertEquals(stdout.split("\n")[2], "  cd .");
  },
);

posixTest(
  "new: the tasks of a linked project quote the path to the checkout",
  () => {
    const files = toTexts(linkedProject("/home/project", "/home/a $&"));
    const { links, tasks } = JSON.parse(files["deno.json"]!);
    assertEquals(links, ["../a $&"]);
    assertStringIncludes(tasks.setup.command, " '../a $&/scripts/setup.ts' .");
    assertStringIncludes(tasks.gyre.command, " '../a $&/main.ts'");
    assertStringIncludes(files["README.md"]!, ": ../a%20$&/README.md\n");
  },
);

posixTest(
  "new: INIT_CWD counts only in the clone's root, to which deno task changes",
  async () => {
    const [typedIn, other] = [folderWith(), folderWith()];
    using _ = withVariables({ INIT_CWD: typedIn });
    await create(CLONE, "a", "--copy");
    await create(other, "b", "--copy");
    assertEquals([join(typedIn, "a"), join(other, "b")].map(existsSync), [
      true,
      true,
    ]);
    using _unset = withVariables({ INIT_CWD: undefined });
    const { stderr } = await create(CLONE, "a");
    assertEquals(stderr.split(" is inside ")[0], `gyre new: ${CLONE}/a`);
  },
);

posixTest(
  "new: a file in the way gets advice, and any other error is quoted",
  async () => {
    const dir = folderWith();
    const problems = {
      EEXIST: `${dir} is not a directory: choose another name`,
      EACCES: `can't create ${dir}: no access`,
    };
    for (const [code, problem] of Object.entries(problems)) {
      const fail = () => {
        throw Object.assign(new Error("no access"), { code });
      };
      assertEquals(
        await runMain((args, self) => main(args, self, fail), dir, "--copy"),
        { code: 1, stdout: "", stderr: `gyre new: ${problem}\n` },
      );
    }
  },
);
