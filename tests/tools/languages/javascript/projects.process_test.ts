/** The commands for the programs of projects in JavaScript and TypeScript, and for the JVM. */
import { assertEquals } from "@std/assert";
import { match } from "node:assert/strict";
import { basename, join } from "node:path";
import { resolveProgram } from "../../../../lib/commands/program/program.ts";
import { launch } from "../../../../lib/tools/languages/javascript/launch.ts";
import { stdioOf } from "../../../../lib/tools/languages/javascript/node_module.ts";
import { projectOf } from "../../../../lib/tools/languages/javascript/project.ts";
import type { UsageError } from "../../../../lib/util/command_line.ts";
import { inFolder } from "../../../support/commands/folder.ts";
import { test } from "../../../support/permissions.ts";

/** Returns the result of a function in a folder, or its error. */
async function described(
  files: Record<string, string>,
  describe: (folder: string) => string,
) {
  let text = "";
  await inFolder(files, (folder) => {
    try {
      text = describe(folder);
    } catch (error) {
      const { message, output = "" } = error as UsageError;
      text = message + output;
    }
  });
  return text;
}

/** Names the interpreter for the first file, on a machine with some tools. */
function interpreterOf(
  files: Record<string, string>,
  tools = "deno node",
  named: string[] = [],
) {
  const locate = (name: string) =>
    tools.split(" ").includes(name) ? Deno.execPath() : undefined;
  return described(files, (folder) => {
    const path = join(folder, Object.keys(files)[0]!);
    return launch({ path, named, isStartable: false, locate })!.interpreter;
  });
}

test("a project has Gyre if it links to a checkout, but not to another package", async () => {
  const stdioWithLinkTo = (name: string) =>
    described({
      "node/deno.json": '{ "links": ["../linked"] }',
      "linked/deno.json": `{ "name": "${name}" }`,
    }, (folder) => stdioOf(projectOf(join(folder, "node/node.ts"))) ?? "none");
  assertEquals(await stdioWithLinkTo("@gyre/node"), "@gyre/node/stdio");
  assertEquals(await stdioWithLinkTo("@my/helpers"), "none");
});

test("a script gets the interpreter of its project", async () => {
  const bun = { "a.ts": "", "bun.lock": "" };
  assertEquals(await interpreterOf(bun, "deno bun"), "bun");
  assertEquals(await interpreterOf(bun), "deno");
  assertEquals(await interpreterOf({ "a.js": "", "deno.json": "{}" }), "deno");
  assertEquals(await interpreterOf({ "a.js": "// Deno.exit()" }), "node");
  assertEquals(
    await interpreterOf({ "a.js": "" }, "node", ["/nowhere/node"]),
    "node",
  );
  assertEquals(
    await interpreterOf({ "a.ts": "" }, "deno node", ["node"]),
    "deno",
  );
  const tsx = {
    "package.json": '{"devDependencies":{"tsx":"4"}}',
    "node_modules/tsx/dist/loader.mjs": "",
  };
  assertEquals(await interpreterOf({ "a.ts": "", ...tsx }), "tsx");
  assertEquals(await interpreterOf({ "a.ts": "", ...tsx }, "node"), "tsx");
  assertEquals(await interpreterOf({ "a.ts": 'import "@/b";', ...tsx }), "tsx");
  assertEquals(
    await interpreterOf({
      "a.ts": 'import "./b";',
      "b.ts": 'require("fs");',
      ...tsx,
    }),
    "tsx",
  );
});

test("a script runs as its first line says, unless that line can't work", () =>
  inFolder({ "a.js": "" }, (folder) => {
    const path = join(folder, "a.js");
    const locate = () => Deno.execPath();
    /** Returns `undefined` if the system starts the file itself. */
    const command = (line: string, isStartable: boolean) =>
      launch({ path, named: line.split(" "), isStartable, locate })
        ?.firstLine?.join(" ");
    for (
      const [line, plain, executable] of [
        ["deno", "deno run -A --unstable-sloppy-imports", undefined],
        ["deno run -R", "deno run -R", undefined],
        ["node", "node", undefined],
        ["node --expose-gc", "node --expose-gc", undefined],
        ["npx zx", "npx zx", undefined],
        ["npx -y tsx", "tsx", "tsx"],
        ["npx ts-node", "ts-node", "ts-node"],
        ["", "node", "node"],
      ] as const
    ) {
      assertEquals(command(line, false), plain, line);
      assertEquals(command(line, true), executable, line);
    }
  }));

test({
  name: "a script that loads starts even if deno cache fails",
  ignore: Deno.build.os === "windows",
  fn: () =>
    inFolder({
      "a.ts": "",
      "deno": '#!/bin/sh\necho "error: in $1" >&2; test $1 = run',
    }, (folder) => {
      const locate = (name: string) => join(folder, name);
      const script = {
        path: locate("a.ts"),
        named: [],
        isStartable: false,
        locate,
      };
      assertEquals(launch(script)!.interpreter, "deno");
    }),
});

test("a script that loads is not refused for a package that it doesn't need", async () => {
  assertEquals(
    await interpreterOf({
      "a.js": 'try {\nrequire("gone");\n} catch {}',
      "package.json": '{"dependencies":{"gone":"1"}}',
    }),
    "node",
  );
});

test("a script that lacks something gets the command that installs it", async () => {
  match(
    await interpreterOf({ "a.ts": "Bun.stdin;" }),
    /\n {2}npm install --global bun$/,
  );
  match(
    await interpreterOf({ "a.ts": "require.main;" }),
    /\n {2}npm add -D tsx$/,
  );
  const project = {
    "package.json": '{"dependencies":{"@a/b":"1"}}',
    "pnpm-lock.yaml": "",
  };
  for (const name of ["a.ts", "a.mjs"]) {
    match(
      await interpreterOf({
        [name]: 'import {\n  x,\n} from "@a/b/c";\nx();',
        ...project,
      }),
      /needs the package @a\/b\. .*\n {2}pnpm install$/,
    );
  }
  assertEquals(
    await interpreterOf({
      "a.js": 'try {\n  require("@a/b");\n} catch {}',
      ...project,
    }),
    "node",
  );
  match(
    await interpreterOf({ "a.ts": 'import "./gone";' }),
    /error: Module not found/,
  );
});

test("a project for the JVM gets its start script, or the command that builds it", async () => {
  const start = (files: Record<string, string>) =>
    described(
      files,
      (folder) => basename(resolveProgram(join(folder, "app"), []).bin),
    );
  match(await start({ "app/pom.xml": "" }), /app.?:\n {2}mvn package$/);
  match(
    await start({ "app/pom.xml": "", "app/target/app.jar": "damaged" }),
    /has no Main-Class/,
  );
  const gradle = {
    "settings.gradle": "",
    "gradlew": "",
    "app/build.gradle": "application { mainClass = 'A' }",
  };
  const script = `app/build/install/app/bin/app${
    Deno.build.os === "windows" ? ".bat" : ""
  }`;
  match(
    await start({ ...gradle, [script]: '-classpath "$CLASSPATH" \\\n "$@"' }),
    /(?<!app):\n {2}\.[/\\]gradlew installDist$/,
  );
  assertEquals(
    await start({ ...gradle, [script]: '-classpath "$CLASSPATH" A "$@"' }),
    basename(script),
  );
});
