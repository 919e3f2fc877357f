/** `gyre new` with a made-up package, and the directory in which it creates a project. */
import { Buffer } from "node:buffer";
import { existsSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { assertEquals } from "@std/assert";
import { main } from "../../../lib/commands/new/main.ts";
import { ownPackage } from "../../../lib/commands/new/package.ts";
import { linkedProject } from "../../../lib/commands/new/project.ts";
import {
  type Files,
  pack,
  readFiles,
} from "../../../lib/tools/process/files.ts";
import { replaced } from "../../support/replaced.ts";
import { root } from "../../support/root.ts";
import { runMain } from "../../support/run_script.ts";
import {
  folderWith,
  posixTest,
  withVariables,
} from "../../support/languages/fakes.ts";
import { captureConsole } from "../helpers.ts";

const CLONE = resolve(fileURLToPath(root));
const WAIT = "deno task --quiet setup --no-wait && ";
const CONFIG = {
  imports: { a: "b" },
  links: ["../.."],
  exclude: ["store/"],
  tasks: {
    setup: { command: "deno run ../../scripts/setup.ts ." },
    test: { command: `${WAIT}deno test` },
    gyre: { command: "deno run ../../main.ts" },
    compile: { command: "" },
  },
};
const TEMPLATES = {
  "templates/deno/deno.json": JSON.stringify(CONFIG),
  "templates/deno/gitignore": "store",
  "templates/deno/deep/skipped.ts": "",
  "templates/node/package.json": "file:../.. and ../../docs",
};

const toFiles = (texts: Record<string, string>): Files =>
  new Map(Object.entries(texts).map(([k, text]) => [k, Buffer.from(text)]));
const toTexts = (files: Files) =>
  Object.fromEntries([...files].map(([path, bytes]) => [path, `${bytes}`]));

async function create(cwd: string, ...args: string[]) {
  using _ = replaced(process, { cwd: () => cwd });
  const readOwn = (version: string) =>
    toFiles({ ...TEMPLATES, "old/templates/node/a": "", version });
  return await runMain((args, self) => main(args, self, readOwn), ...args);
}

posixTest(
  "new: a project for Node.js gets its template, and a copy of the package",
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
        "The project has its own copy of Gyre in gyre/.",
        "Commit that folder, and the project works wherever it is cloned.",
        "",
      ],
    );
    const files = Object.entries(toTexts(readFiles(folder, ["a b"])))
      .filter(([path]) => !/gyre\/.*templates/.test(path));
    assertEquals(Object.fromEntries(files), {
      "a b/package.json": "file:gyre and gyre/docs",
      "a b/gyre/version": "0.0.0",
    });
  },
);

posixTest(
  "new: with --copy, deno.json imports from the copy, and needs no script of a checkout",
  async () => {
    const folder = folderWith();
    const { stdout } = await create(folder, ".", "--copy");
    assertEquals(stdout.split("\n")[2], "  cd .");
    const built = "./gyre/dist/npm";
    const modules = ["journal", "nats", "sim", "stdio", "testing"]
      .map((name) => [`@gyre/node/${name}`, `${built}/${name}.js`]);
    const expected = {
      imports: {
        a: "b",
        "@gyre/node": `${built}/mod.js`,
        ...Object.fromEntries(modules),
        "@gyre/node/sim/cli": `${built}/lib/commands/sim/cli.js`,
      },
      exclude: ["store/", "gyre/"],
      tasks: {
        test: { command: "deno test" },
        gyre: { command: `deno run -A --config deno.json ${built}/gyre.js` },
        compile: { command: "deno compile --output dist/node main.ts" },
      },
    };
    assertEquals(
      readFileSync(join(folder, "deno.json"), "utf8"),
      `${JSON.stringify(expected, null, 2)}\n`,
    );
  },
);

posixTest(
  "new: the tasks of a linked project quote the path to the checkout",
  () => {
    const checkout = folderWith(TEMPLATES);
    const moved = `${checkout} $&`;
    Deno.renameSync(checkout, moved);
    const path = `..${moved.slice(moved.lastIndexOf("/"))}`;
    const { "deno.json": config, ...others } = toTexts(
      linkedProject(join(moved, "../project"), moved),
    );
    assertEquals(others, { ".gitignore": "store" });
    assertEquals(JSON.parse(config!), {
      ...CONFIG,
      links: [path],
      tasks: {
        ...CONFIG.tasks,
        setup: { command: `deno run '${path}/scripts/setup.ts' .` },
        gyre: { command: `deno run '${path}/main.ts'` },
      },
    });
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

posixTest(
  "new: a checkout that must build its package announces each step",
  () => {
    using printed = captureConsole();
    const assets = [
      "player.txt",
      "playground.html",
      "package.json.gz",
    ] as const;
    const files = ownPackage("1.2.3", (name, announce) => {
      assets.forEach((asset, i) =>
        announce!({ asset, number: i + 1, total: 3 })
      );
      return Buffer.from(pack(toFiles({ name })));
    });
    assertEquals(toTexts(files), { name: "package.json.gz" });
    assertEquals(printed.lines, [
      "! Building a copy of Gyre, which takes about a minute. Later projects reuse it.",
      "! [1/3] Bundling the player for reports …",
      "! [2/3] Bundling the playground …",
      "! [3/3] Compiling the library and the commands …",
    ]);
  },
);
