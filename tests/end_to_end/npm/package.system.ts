/**
 * The npm packages, installed into empty projects from archives, Git URLs and
 * folders, and used in Node.js and Chromium. `deno task verify packages` runs them.
 */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import config from "../../../deno.json" with { type: "json" };
import { hasBrowser, launch } from "../../support/browser.ts";
import { outcome } from "../../support/outcome.ts";
import { exportAll, LOOSEST, STRICTEST } from "../../support/consumer.ts";
import { Project } from "../../support/project.ts";
import { SAMPLES } from "../../support/samples.ts";
import { succeed } from "../../support/succeed.ts";
import { everywhere } from "./everywhere.js";
import {
  archives,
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

/** The files of a package that a project has installed, by path. */
function filesOf(name: string, dir: string = project): Map<string, string> {
  return textsIn(Deno.realPathSync(join(dir, "node_modules/@gyre", name)));
}

/** The names of the files of `@gyre/cli`, without the hashes, which depend on the folder of the build. */
function namesOfCommands(dir: string): string[] {
  return [...filesOf("cli", dir).keys()]
    .map((name) => name.replace(/-[A-Z\d]{8}\.js$/, "")).sort();
}

/** The exercise's node, from the library alone. */
const REAPER = `import { callbacks } from "@gyre/node";
import { run } from "@gyre/node/stdio";
process.exit(await run(callbacks));`;

/** Runs both samples with each package, and lets the commands test the library's node. */
async function assertSolvesExercise(dir: string): Promise<void> {
  Deno.writeTextFileSync(join(dir, "reaper.mjs"), REAPER);
  for (const { input, expected } of SAMPLES) {
    assertEquals(
      await succeed([node, "reaper.mjs", "--first-msg-id=0"], dir, input),
      expected,
    );
    assertEquals(await succeed([npx, "--no", "gyre"], dir, input), expected);
  }
  const test = "--no gyre test -w callbacks --seed 1 --bin reaper.mjs";
  assertStringIncludes(
    await succeed([npx, ...test.split(" ")], dir),
    "Valid: ",
  );
}

Deno.test("the packages have no dependencies, and Gyre's version", () => {
  for (const name of ["node", "cli"]) {
    const { dependencies, version } = JSON.parse(
      filesOf(name).get("package.json")!,
    );
    assertEquals([dependencies, version], [undefined, config.version]);
  }
});

Deno.test("the library has at most 3 MB, and no command", () => {
  const bytes = [...filesOf("node").values()]
    .reduce((sum, text) => sum + new TextEncoder().encode(text).length, 0);
  assert(bytes <= 3_000_000, `it has ${bytes} bytes`);
  assertEquals(manifest.bin, undefined);
});

Deno.test("the library has the entry point sim/cli, which needs the commands", async () => {
  const sim = [
    node,
    "--input-type=module",
    "-e",
    'import "@gyre/node/sim/cli"',
    "-",
    "--help",
  ] as const;
  assertStringIncludes(await succeed(sim, project), "gyre sim");
  await using alone = new Project();
  await succeed(
    [npm, "install", "--no-audit", "--no-fund", archives.library],
    alone.dir,
  );
  const { code, stderr } = await outcome(sim, { cwd: alone.dir });
  assertStringIncludes(stderr, "can't load the package @gyre/cli");
  assertEquals(code, 2);
});

Deno.test("installed from their archives, the packages solve and test the exercise", () =>
  assertSolvesExercise(project));

// npm clones it, so this tests the last commit.
const COMMIT = (await succeed(["git", "rev-parse", "HEAD"])).trim();
const GIT_URL = `git+${pathToFileURL(root).href.replace(/\/$/, "")}`;

for (
  const [name, sources] of Object.entries({
    "Git URLs": [GIT_URL, `${GIT_URL}#${COMMIT}::path:scripts/cli`],
    "folders": [root, join(root, "dist/cli")],
  })
) {
  Deno.test(`${name} install the same packages`, async () => {
    await using other = new Project();
    const { dir } = other;
    await succeed([npm, "install", "--no-audit", "--no-fund", ...sources], dir);
    assertEquals(namesOfCommands(dir), namesOfCommands(project));
    assertEquals(filesOf("node/dist/npm", dir), filesOf("node/dist/npm"));
    if (name === "Git URLs") {
      assertEquals(
        [...filesOf("node", dir).keys()],
        [...filesOf("node").keys()],
      );
    }
    await assertSolvesExercise(dir);
  });
}

Deno.test("the commands contain their client for NATS", async () => {
  // A server that never replies shows that the client has been loaded.
  using silent = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  const server = `127.0.0.1:${silent.addr.port}`;
  const ask = [npx, "gyre", "ask", "--nats", server, "n1", "echo"] as const;
  assertStringIncludes(
    (await outcome(ask, { cwd: project })).stderr,
    `NATS server at ${server}: it doesn't answer`,
  );
});

Deno.test("the library loads the project's client for NATS", async () => {
  write(
    "nats.js",
    `import { Node } from "@gyre/node";
import { connect } from "@gyre/node/nats";
await connect(new Node(), { server: process.argv[2], id: "n1", nodeIds: ["n1"] });`,
  );
  using listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  const args = ["nats.js", `127.0.0.1:${listener.addr.port}`];
  const { stderr } = await outcome([node, ...args], { cwd: project });
  assertStringIncludes(stderr, "the NATS client is missing");
  await succeed([npm, "install", "--no-audit", "--no-fund", ...NATS], project);
  await using child = new Deno.Command(node, { args, cwd: project }).spawn();
  const first = await Promise.race([listener.accept(), child.status]);
  assert("close" in first, "the node has ended instead of connecting");
  first.close();
});

Deno.test("the packages have the text of Koffi's licence beside its code", () => {
  assert(filesOf("cli").has(join("lib", "assets", "koffi.node")));
  assertStringIncludes(
    filesOf("cli").get("NOTICE")!,
    "Permission is hereby granted",
  );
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

Deno.test("the library has all exports", () => {
  assertEquals(
    entries.toSorted(),
    Object.keys(config.exports).sort(),
  );
});

Deno.test("publint finds no problems", async () => {
  for (const archive of Object.values(archives)) {
    const publint = [
      npx,
      "-y",
      "publint@0.3.25",
      "run",
      archive,
      "--strict",
    ] as const;
    assertStringIncludes(await succeed(publint, project), "All good!");
  }
});

Deno.test("arethetypeswrong finds no problems", async () => {
  const attw = "@arethetypeswrong/cli@0.18.6";
  await succeed(
    [npx, "-y", attw, archives.library, "--profile", "esm-only"],
    project,
  );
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
