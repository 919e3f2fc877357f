/**
 * The npm package, installed into empty projects as an archive, a git URL and a
 * folder, and used in Node.js and Chromium. `deno task verify packages` runs it.
 */
import { assertEquals, assertStringIncludes } from "@std/assert";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import config from "../../../deno.json" with { type: "json" };
import { hasBrowser, launch } from "../../support/browser.ts";
import { outcome } from "../../support/outcome.ts";
import { exportAll, LOOSEST, STRICTEST } from "../../support/consumer.ts";
import { succeed } from "../../support/succeed.ts";
import { everywhere } from "./everywhere.js";
import {
  archive as file,
  installed as project,
  node,
  npm,
  npx,
  textsIn,
} from "./installed.ts";
import "./commands.system.ts";

const root = fileURLToPath(new URL("../../../", import.meta.url));

function write(name: string, text: string): void {
  Deno.writeTextFileSync(`${project}/${name}`, text);
}

Deno.copyFileSync(
  new URL("everywhere.js", import.meta.url),
  `${project}/everywhere.js`,
);

const manifest = JSON.parse(
  Deno.readTextFileSync(`${project}/node_modules/@gyre/node/package.json`),
);
const entries = Object.keys(manifest.exports);

/** The NATS client, as docs/clusters/gyre-up.md installs it. */
const NATS = ["@nats-io/transport-node@3.5.0"];

const INIT =
  `{"src":"c0","dest":"n1","body":{"type":"init","msg_id":1,"node_id":"n1","node_ids":["n1"]}}\n`;
const ECHO =
  `{"src":"c1","dest":"n1","body":{"type":"echo","msg_id":2,"echo":"hi"}}\n`;

/** The types of the messages in a node's output. */
function types(lines: string): string[] {
  return lines.trim().split("\n").map((line) => JSON.parse(line).body.type);
}

/** The compiled files of the package that a project has installed, by path. */
function compiled(dir: string): Map<string, string> {
  return textsIn(join(dir, "node_modules/@gyre/node/dist/npm"));
}

Deno.test("the package has no dependencies, and the name and version of the JSR package", () => {
  assertEquals(manifest.dependencies, undefined);
  assertEquals(manifest.name, config.name);
  assertEquals(manifest.version, config.version);
});

for (
  const [name, source] of Object.entries({
    // npm clones it, so this tests the last commit.
    "a git URL": `git+${pathToFileURL(root).href.replace(/\/$/, "")}`,
    "a folder": root,
  })
) {
  Deno.test(`${name} installs the same package, with its command and its modules`, async () => {
    const dir = Deno.makeTempDirSync({ prefix: "gyre-npm-" });
    try {
      await succeed([npm, "install", "--no-audit", "--no-fund", source], dir);
      assertEquals(compiled(dir), compiled(project));
      const lines = await succeed([npx, "gyre", "echo"], dir, INIT + ECHO);
      assertEquals(types(lines), ["init_ok", "echo_ok"]);
      const code = entries.filter((entry) => entry !== "./sim/cli")
        .map((entry) => `await import("@gyre/node${entry.slice(1)}");`);
      await succeed([node, "--input-type=module", "-e", code.join("\n")], dir);
      await succeed([npm, "install", "--no-audit", "--no-fund", ...NATS], dir);
      // A server that never replies shows that the client has been loaded.
      using silent = Deno.listen({ hostname: "127.0.0.1", port: 0 });
      const server = `127.0.0.1:${silent.addr.port}`;
      const ask = [npx, "gyre", "ask", "--nats", server, "n1", "echo"] as const;
      const { stderr } = await outcome(ask, { cwd: dir });
      assertStringIncludes(
        stderr,
        `NATS server at ${server}: it doesn't answer`,
      );
    } finally {
      Deno.removeSync(dir, { recursive: true });
    }
  });
}

Deno.test("the package has the text of Koffi's licence", () => {
  const [, text] = [...compiled(project)].find(([path]) =>
    /koffi.*\.txt$/.test(path)
  )!;
  assertStringIncludes(text, "Permission is hereby granted");
});

Deno.test("npx gyre prints the same help and errors as main.ts", async () => {
  for (const args of [["--help"], ["kafka", "--help"], ["--nope"], ["eco"]]) {
    const main = [Deno.execPath(), "run", "--quiet", "main.ts"] as const;
    assertEquals(
      await outcome([npx, "gyre", ...args], { cwd: project }),
      await outcome([...main, ...args], { cwd: root }),
    );
  }
});

Deno.test("npx gyre --journal creates the directory", async () => {
  const args = ["gyre", "lin-kv", "--journal", "journal"] as const;
  assertEquals(types(await succeed([npx, ...args], project, INIT)), [
    "init_ok",
  ]);
  assertEquals(Deno.statSync(`${project}/journal`).isDirectory, true);
});

Deno.test("the package has all exports", () => {
  assertEquals(
    entries.toSorted(),
    Object.keys(config.exports).sort(),
  );
});

Deno.test("publint finds no problems", async () => {
  const said = await succeed(
    [npx, "-y", "publint@0.3.25", "run", file, "--strict"],
    project,
  );
  assertStringIncludes(said, "All good!");
});

Deno.test("arethetypeswrong finds no problems", async () => {
  const attw = "@arethetypeswrong/cli@0.18.6";
  await succeed([npx, "-y", attw, file, "--profile", "esm-only"], project);
});

for (
  const [name, options] of Object.entries({
    "the loosest options": LOOSEST,
    "the strictest options": STRICTEST,
    "the types of browsers": {
      strict: true,
      types: [],
      lib: ["ES2022", "DOM"],
    },
  })
) {
  Deno.test(`every declaration type checks with ${name}`, async () => {
    write("all.ts", exportAll(entries));
    write(
      "tsconfig.json",
      JSON.stringify({
        files: ["all.ts"],
        compilerOptions: {
          noEmit: true,
          module: "nodenext",
          target: "ES2022",
          lib: ["ES2022"],
          types: ["node"],
          skipLibCheck: false,
          ...options,
        },
      }),
    );
    await succeed([npx, "tsc", "--project", "."], project);
  });
}

Deno.test("Node.js: a node, a test and a simulation have the same results as in Deno", async () => {
  write(
    "use.js",
    `import { everywhere } from "./everywhere.js";
console.log(JSON.stringify(await everywhere()));`,
  );
  assertEquals(
    JSON.parse(await succeed([node, "use.js"], project)),
    await everywhere(),
  );
});

Deno.test("Node.js: unhandled rejections of simulated nodes don't reach the process, but others do", async () => {
  write(
    "forgets.js",
    `import { Simulation } from "@gyre/node/sim";
const heard = [];
process.on("unhandledRejection", (reason) => heard.push(reason));
const setUp = () => void Promise.reject("a node's");
void Promise.reject("before");
const { violations } = await new Simulation({ seed: 1, setUp }).run();
void Promise.reject("after");
await new Promise(setImmediate);
console.log(JSON.stringify([violations[0].check, ...heard]));`,
  );
  assertEquals(
    JSON.parse(await succeed([node, "forgets.js"], project)),
    ["unhandled", "before", "after"],
  );
});

Deno.test("Node.js: a program with `serve` replies on stdout", async () => {
  write(
    "echo.js",
    `import { Node } from "@gyre/node";
import { serve } from "@gyre/node/stdio";
const node = new Node();
node.on("echo", ({ body }) => ({ echo: body.echo }));
process.exit(await serve(node));`,
  );
  const lines = await succeed([node, "echo.js"], project, INIT + ECHO);
  assertEquals(types(lines), ["init_ok", "echo_ok"]);
});

Deno.test("Node.js: stack traces name the TypeScript files", async () => {
  write(
    "throw.js",
    `import { Node } from "@gyre/node";\nnew Node({ maxPending: -1 });`,
  );
  const { stderr } = await new Deno.Command(node, {
    args: ["--enable-source-maps", "throw.js"],
    cwd: project,
  }).output();
  assertStringIncludes(new TextDecoder().decode(stderr), "node.ts:");
});

Deno.test({
  name:
    "Chromium: a node, a test and a simulation have the same results as in Deno",
  ignore: !hasBrowser,
  fn: async () => {
    write(
      "page.js",
      `import { everywhere } from "./everywhere.js";
globalThis.result = everywhere();`,
    );
    await succeed([
      Deno.execPath(),
      "bundle",
      "--quiet",
      "--platform=browser",
      "--output=bundle.js",
      "page.js",
    ], project);
    const running = await launch();
    try {
      const page = await running.newPage();
      await page.addScriptTag({ path: `${project}/bundle.js`, type: "module" });
      // A module runs some time after its tag was added.
      const result = await page.waitForFunction("globalThis.result");
      assertEquals(await result.jsonValue(), await everywhere());
    } finally {
      await running.close();
    }
  },
});
