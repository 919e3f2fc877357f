/**
 * The commands work the same from a checkout, from the npm package on Node.js and
 * from the binary. `package.system.ts` imports this file. It tests the binary if
 * `GYRE_BIN` names one. `tests/tools/up/` has the tests of clusters.
 */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { Buffer } from "node:buffer";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { COMMANDS } from "../../../lib/commands/commands.ts";
import { writeFiles } from "../../../lib/tools/process/files.ts";
import { seed } from "../../support/form.ts";
import { type Outcome, outcome } from "../../support/outcome.ts";
import { root } from "../../support/root.ts";
import { assertHasProbe } from "../../support/probe.ts";
import { Project } from "../../support/project.ts";
import { succeed } from "../../support/succeed.ts";
import { installed, node, npm, textsIn } from "./installed.ts";

type Program = readonly [string, ...string[]];

const deno = Deno.execPath();
const main = fileURLToPath(new URL("main.ts", root));
const binary = Deno.env.get("GYRE_BIN");
const CHECKOUT: Program = [deno, "run", "--quiet", "-A", main];
const NPM: Program = [
  node,
  `${installed}/node_modules/@gyre/cli/gyre.js`,
];
const SHORT = `--node-count 1 --time-limit 1 --rate 20 --seed ${seed}`.split(
  " ",
);
const BUILT: Record<string, Program> = {
  npm: NPM,
  ...binary !== undefined && { binary: [binary] },
};

/** A node in two TypeScript modules, with three kinds of failures. */
const NODE = `import { type Node, RpcError } from "@gyre/node";
import { isUnlucky } from "./luck.ts";
export const workload = "echo";
export function setUp(node: Node): void {
  node.on("echo", ({ body: { echo } }) => {
    if (String(echo).endsWith(" 1")) throw new RpcError(11, "later");
    if (String(echo).endsWith(" 2")) throw new Error("oops");
    return { echo: isUnlucky(echo) ? "wrong" : echo };
  });
}`;
const LUCK =
  `export const isUnlucky = (x: unknown): boolean => String(x).endsWith(" 3");`;

/** Removes what may differ from the output: the program's name, and the columns of stack frames. */
function comparable({ code, stdout }: Outcome): [number, string] {
  const text = stdout.replace(/(?<=Repeat: ).*(?= sim )/g, "gyre")
    .replace(/(?<=Messages and logs: ).*(?= show)/g, "gyre")
    .replace(/ +at .*\/(\w+\.ts:\d+):\d+\)?$/gm, " at $1");
  return [code, text];
}

Deno.test("npm: Repeat runs as printed after a switch to Deno", async () => {
  await using project = new Project();
  project.write("node.ts", "export const setUp = () => {};");
  const options = { cwd: project.dir, env: { npm_command: "" } };
  const args = [
    "run",
    "-A",
    NPM[1]!,
    "sim",
    "1",
    "--node",
    "node.ts",
  ];
  const { stdout } = await outcome([deno, ...args], options);
  const [, rest] = /Repeat: deno (.*)/.exec(stdout)!;
  const again = await outcome(["sh", "-c", `"${deno}" ${rest}`], options);
  assertEquals(again.code, 1, again.stderr);
  assertStringIncludes(again.stdout, / fails: .*/m.exec(stdout)![0]);
});

for (const [name, gyre] of Object.entries(BUILT)) {
  Deno.test(`${name}: every command has the same help and errors as in a checkout`, async () => {
    for (const command of Object.keys(COMMANDS)) {
      for (const flag of ["--help", "--nope"]) {
        const [built, source] = await Promise.all(
          [gyre, CHECKOUT].map((one) => outcome([...one, command, flag])),
        );
        assertEquals(built, source);
        assertStringIncludes(built!.stdout + built!.stderr, `gyre ${command}`);
      }
    }
  });

  Deno.test(`${name}: sim --node reports a TypeScript node as a checkout does`, async () => {
    await using project = new Project();
    project.write("node.ts", NODE);
    project.write("luck.ts", LUCK);
    const line = "sim --node node.ts --seed 1 --ops 10 --faults none";
    for (
      const [flags, expected] of [
        ["", /--only-ops 3\n/],
        [" --shrink-seconds 0", /failed: Error: oops\n.* at node.ts:7\n/],
      ] as const
    ) {
      const args = (line + flags).split(" ");
      const run = async (one: Program) =>
        comparable(await outcome([...one, ...args], { cwd: project.dir }));
      // The runs take turns, because each replaces the link store/latest.
      const [code, text] = await run(gyre);
      assertEquals([code, text], await run(CHECKOUT));
      assertEquals(code, 1);
      assert(expected.test(text), text);
    }
  });

  Deno.test(`${name}: -w loads a workload's file without a project, in each thread`, async () => {
    await using project = new Project();
    project.write("node.ts", 'export { echo as setUp } from "@gyre/node";');
    const run = (members: string, ...args: string[]) => {
      project.write(
        "mine.ts",
        `import { ErrorCode } from "@gyre/node";
        import { echoWorkload, type Workload } from "@gyre/node/sim";
        export const workload: Workload = { ...echoWorkload, ${members} };`,
      );
      const flags = ["-w", "mine.ts", "--seed=1", "--node-count=1"];
      return outcome([...gyre, "sim", ...flags, ...args], { cwd: project.dir });
    };
    const passed = await run("", "--node", "node.ts");
    assertEquals(passed.code, 0, passed.stdout + passed.stderr);
    const throws = await run(
      "check: () => ErrorCode.oops.oops",
      "--node",
      "node.ts",
    );
    assert(
      /TypeError: .*\n.*[/]mine\.ts:3:/.test(throws.stderr),
      throws.stderr,
    );
    const loops = await run(
      "check() { for (;;); }",
      "--node",
      "node.ts",
      "--stall-seconds=3",
    );
    assertStringIncludes(loops.stderr, "'check' was stopped after 3 s");
    assertEquals([throws.code, loops.code], [3, 3]);
  });

  Deno.test(`${name}: sim runs seeds in parallel, ends endless loops, and refuses wrong modules`, async () => {
    await using project = new Project();
    const sim = (text: string, ...args: string[]) => {
      project.write("node.ts", text);
      const flags = ["--node", "node.ts", "--workload", "echo", "--ops", "10"];
      return outcome([...gyre, "sim", ...flags, ...args], { cwd: project.dir });
    };
    const many = await sim(
      'export { echo as setUp } from "@gyre/node";',
      "--seed=1",
      "--seeds=4",
    );
    assertStringIncludes(many.stdout, "4 seeds in ", many.stderr);
    assertEquals(many.code, 0, many.stdout);
    const loop = await sim(
      "export const setUp = () => {}; for (;;);",
      "--stall-seconds=0.5",
    );
    assertStringIncludes(loop.stderr, "nothing happened for 0.5 s");
    const invalid = await sim("const\n  = 5;");
    assert(
      /SyntaxError: .*node\.ts:2:3\n/s.test(invalid.stderr),
      invalid.stderr,
    );
    const serves = await sim(`import { Node } from "@gyre/node";
      import { serve } from "@gyre/node/stdio";
      export const setUp = () => {};
      await serve(new Node());`);
    assertStringIncludes(
      serves.stderr,
      "node.ts reads stdin, which is impossible",
    );
    assertEquals([loop.code, invalid.code, serves.code], [2, 2, 2]);
  });
}

/** A package that the node imports. Its error keeps its code only if it has the simulator's own class. */
const HELPER = `import { RpcError } from "@gyre/node";
export function refuse() { throw new RpcError(11, "later"); }`;

for (const [runtime, start] of Object.entries({
  "Node.js": [node],
  Deno: [deno, "run", "-A"],
})) {
  Deno.test(`${runtime}: sim --node shares its classes with the packages that a node imports`, async () => {
    const helper = join(installed, "node_modules/helper");
    writeFiles(
      helper,
      new Map([
        [
          "package.json",
          Buffer.from(
            '{ "name": "helper", "type": "module", "exports": "./mod.js" }',
          ),
        ],
        ["mod.js", Buffer.from(HELPER)],
      ]),
    );
    Deno.writeTextFileSync(
      join(installed, "refuses.mjs"),
      `import { refuse } from "helper";
      export const setUp = (node) => node.on("echo", ({ body: { echo } }) =>
        echo.endsWith(" 1") ? refuse() : { echo });`,
    );
    const args = "sim 1 --node refuses.mjs --seed 1 --ops 10 --faults none"
      .split(" ");
    const [program, ...flags] = start;
    const { stdout } = await outcome([program!, ...flags, NPM[1]!, ...args], {
      cwd: installed,
    });
    assertStringIncludes(stdout, "was refused with error 11: later");
  });
}

Deno.test("npm: new creates a project for Deno that passes its checks", async () => {
  await using project = new Project();
  await succeed([...NPM, "new", "my node", "--runtime=deno"], project.dir);
  const dir = `${project.dir}/my node`;
  assertStringIncludes(await succeed([deno, "task", "ok"], dir), "3 passed");
  const sim = await succeed([deno, "task", "sim", "--seed", "1"], dir);
  assertStringIncludes(sim, "\npass; ");
  assertStringIncludes(
    await succeed([deno, "task", "gyre", "--version"], dir),
    "gyre ",
  );
});

Deno.test("npm: new creates a project for Node.js that passes its checks", async () => {
  await using project = new Project();
  await succeed([...NPM, "new", "my node", "--runtime=node"], project.dir);
  const dir = `${project.dir}/my node`;
  await succeed([npm, "install", "--no-audit", "--no-fund"], dir);
  assertStringIncludes(await succeed([npm, "run", "ok"], dir), "pass 3");
  const sim = await succeed([npm, "run", "sim", "--", "--seed", "1"], dir);
  assertStringIncludes(sim, "\npass; ");
  assert(existsSync(`${dir}/.gitignore`));
  assert(existsSync(`${dir}/node_modules/@gyre/cli/docs/nodes/first-node.md`));
  const test = ["test", "1", ...SHORT, "--bin", node, "--", `${dir}/main.js`];
  assertStringIncludes(await succeed([...NPM, ...test], dir), "passed");
});

/** Returns the files of a new project by their paths, and those of the commands to which it refers. */
async function newFiles(gyre: Program, runtime: string) {
  await using project = new Project();
  const args = ["new", "my node", `--runtime=${runtime}`];
  const env = { XDG_CACHE_HOME: join(project.dir, "cache") };
  const { code, stderr } = await outcome([...gyre, ...args], {
    cwd: project.dir,
    env,
  });
  assertEquals(code, 0, stderr);
  const dir = join(project.dir, "my node");
  const files = textsIn(dir);
  const [, path] = /^\[gyre\]: (.*)\/README\.md$/m.exec(
    files.get("README.md")!,
  )!;
  for (const [name, text] of files) {
    files.set(name, text.replaceAll(path!, "CLI"));
  }
  return { files, commands: textsIn(join(dir, path!)) };
}

// A checkout's project for Deno is checked by `tests/end_to_end/projects.system.ts`.
Deno.test("new creates the same projects from a checkout and the binary", async () => {
  const forNode = await newFiles(NPM, "node");
  assert(forNode.files.has("main.js") && forNode.commands.has("gyre.js"));
  assertEquals(await newFiles(CHECKOUT, "node"), forNode);
  if (binary === undefined) return;
  assertEquals(await newFiles([binary], "node"), forNode);
  assertEquals(await newFiles([binary], "deno"), await newFiles(NPM, "deno"));
});

for (const [name, gyre] of Object.entries({ checkout: CHECKOUT, ...BUILT })) {
  Deno.test(`${name}: gyre test stores a run for the player, show and replay, and runs a table`, async () => {
    await using project = new Project();
    const [bin, ...args] = NPM;
    const echo = [...SHORT, "--bin", bin, "--", ...args, "echo"];
    await succeed([...gyre, "test", "1", ...echo], project.dir);
    const report = project.read("store/latest/index.html");
    assert(/id="player-page">H4sI/.test(report), "the report has no player");
    assertStringIncludes(
      await succeed([...gyre, "show"], project.dir),
      "n0 replied echo_ok",
    );
    assertStringIncludes(
      await succeed([...gyre, "replay", "n0"], project.dir),
      "as in the stored run, 0 different",
    );

    if (gyre !== CHECKOUT && Deno.build.os !== "windows") {
      const link = join(project.dir, "maelstrom");
      Deno.symlinkSync(Deno.realPathSync(gyre.at(-1)!), link);
      const renamed: Program = gyre === NPM ? [node, link] : [link];
      assertStringIncludes(
        await succeed([...renamed, "test", "-w", "echo", ...echo], project.dir),
        "Everything looks good!",
      );
    }

    // The rows of a table run in threads.
    const table = await outcome([...gyre, "test", "1", "2", ...echo], {
      cwd: project.dir,
    });
    assert(/^1 .* passed.*\n2 .* failed: /.test(table.stdout), table.stdout);
  });

  Deno.test(`${name}: leaks has the embedded files`, async () => {
    await using project = new Project();
    await assertHasProbe(gyre, project.dir);
  });

  Deno.test(`${name}: playground serves the page that it writes`, async () => {
    await using project = new Project();
    const [program, ...args] = gyre;
    await using child = new Deno.Command(program, {
      args: [...args, "playground", "--port", "0", "--output", "page.html"],
      cwd: project.dir,
      stdout: "piped",
    }).spawn();
    let said = "";
    for await (
      const text of child.stdout.pipeThrough(new TextDecoderStream())
    ) {
      said += text;
      if (said.includes("Ctrl+C")) break;
    }
    const [url, port] = /http:\/\/127\.0\.0\.1:(\d+)\//.exec(said)!;
    const page = await (await fetch(url)).text();
    assertStringIncludes(page, 'id="worker-code"');
    assert(page === project.read("page.html"));
    const second = await outcome([...gyre, "playground", "--port", port!]);
    assertEquals(second.code, 1);
    assertStringIncludes(second.stderr, `port ${port} is taken`);
  });
}
