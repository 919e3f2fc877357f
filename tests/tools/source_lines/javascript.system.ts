/** The lines of JavaScript and TypeScript, in Node.js and Deno. */
import { assertEquals } from "@std/assert";
import { match } from "node:assert/strict";
import { byForm } from "../../support/form.ts";
import { npmProgram, OLD_DENO } from "../../support/npm_program.ts";
import { Project } from "../../support/source_project.ts";
import {
  assertNeverRan,
  assertTrueSenders,
  linesOf,
  LOSSY,
  marked,
  nodeFile,
} from "./truth.ts";

const TYPED = numbered("node.ts.txt");
const MODULE = TYPED.replaceAll(": any", "").replace(
  /^interface[^}]*\}/m,
  "/*$&*/",
);
const FILES = {
  "package.json": "{}",
  "tsconfig.json": JSON.stringify({
    compilerOptions: {
      module: "commonjs",
      target: "es2022",
      esModuleInterop: true,
      sourceMap: true,
      outDir: "dist",
    },
    files: ["node.ts"],
  }),
  "node.ts": TYPED,
  "node.mts": TYPED,
  "node.mjs": MODULE.replaceAll("\n", "\r\n"),
  "node.cjs": MODULE.replace(
    /import (\w+) from (.*);/g,
    "const $1 = require($2);",
  ),
};
const SINGLE =
  "test 3a --virtual-time --seed 1 --time-limit 2 --recovery-time 1";
const TOOLS = "npm install tsx@4.23.18 ts-node@10.9.2 typescript@6.0.3";
const COMPILE = `${TOOLS} && npx tsc --noCheck`;
const ignore = byForm(true, false);

function numbered(name: string): string {
  return nodeFile(name).split("\n").map((text, i) =>
    text.replace("LINE", `${i + 1}`)
  ).join("\n");
}

/** Returns a project whose script `start` runs a command. A first word with a version is installed. */
async function projectFor(command: string, setUp = ""): Promise<Project> {
  const [name = "", ...args] = command.split(" ");
  const program = name.includes("@") ? await npmProgram(name) : name;
  const project = new Project(FILES);
  project.write({
    start: `#!/bin/sh\ncd "${project.folder}"\n${program} ${
      args.join(" ")
    } "$@"\n`,
  });
  const { code, stderr } = await project.run([
    "sh",
    "-c",
    `chmod +x start; ${setUp}`,
  ]);
  assertEquals(code, 0, stderr);
  return project;
}

const USUAL = ["node node.cjs", "deno run node.ts"];
const COMMANDS: [command: string, setUp?: string][] = [
  ["node node.cjs"],
  ["deno run node.ts"],
  ["node@20 node.mjs"],
  ["node@24 node.mts"],
  ["node@24 --experimental-transform-types node.mts"],
  ["deno run -A node.cjs"],
  [`${OLD_DENO} run -A node.ts`],
  ["node --import tsx node.ts", TOOLS],
  ["node@24 --import tsx node.mts", TOOLS],
  ["node_modules/.bin/ts-node -T node.ts", TOOLS],
  ["node dist/node.js", COMPILE],
  ["node --enable-source-maps dist/node.js", COMPILE],
];

for (const [command, setUp] of COMMANDS) {
  Deno.test(
    `JavaScript: each message has its true line, and the retry never ran, with ${command}`,
    { ignore: ignore && !USUAL.includes(command) },
    async () => {
      using project = await projectFor(command, setUp);
      await project.gyre(`${LOSSY} --bin start`);
      assertNeverRan(project, TYPED);
      await assertTrueSenders(project, command.startsWith("deno") ? 6 : 3);
    },
  );
}

for (const runner of ["tsx", "ts-node"]) {
  Deno.test(`JavaScript: the lines are true if Gyre starts ${runner} itself`, {
    ignore,
  }, async () => {
    using project = await projectFor(
      "node",
      `${TOOLS} && npm pkg set scripts.start="${runner} node.ts"`,
    );
    const { stderr } = await project.gyre(`${LOSSY} --bin node.ts`);
    match(stderr, RegExp(`with ${runner}`));
    assertNeverRan(project, TYPED);
  });
}

for (const command of USUAL) {
  for (
    const bug of byForm(
      ["wait"],
      ["wait", "print", "compute", "log", "clock", "microtasks", "regex"],
    )
  ) {
    Deno.test(`JavaScript: the mistake "${bug}" gets no line but its own, with ${command}`, async () => {
      using project = await projectFor(command);
      const { stdout, stderr } = await project.gyre(
        `${SINGLE} --bin start -- ${bug}`,
      );
      const { sent, stuck } = linesOf(project);
      assertEquals(
        (bug === "print" ? sent : stuck).map(({ stack }) => stack[0]!.line),
        bug === "regex" ? [] : marked(TYPED, bug),
        stdout + stderr,
      );
    });
  }
}

Deno.test(
  "JavaScript: source that has changed since its compilation gets no lines",
  { ignore },
  async () => {
    using project = await projectFor(
      "node dist/node.js",
      `${COMPILE} && touch -d yesterday dist/*`,
    );
    await project.gyre(`${LOSSY} --bin start`);
    const { sent, functions = [] } = linesOf(project);
    assertEquals([sent, functions], [[], []]);
  },
);

Deno.test(
  "JavaScript: a project of gyre new gets its own lines, and none of the library",
  { ignore },
  async () => {
    const source = numbered("library.ts.txt");
    using project = new Project({ "README.md": "" });
    await project.gyre("new mine");
    project.write({ "mine/node.ts": source });
    await project.run([
      Deno.execPath(),
      "task",
      "--config",
      "mine/deno.json",
      "setup",
    ]);
    await project.gyre(`${LOSSY} --bin mine/main.ts`);
    assertNeverRan(project, source);
    await assertTrueSenders(project, 3);
    await project.gyre(`${SINGLE} --bin mine/main.ts`);
    assertEquals(
      linesOf(project).stuck.filter(({ handles }) => !handles).map((
        { stack },
      ) => stack[0]!.line),
      marked(source, "wait"),
    );
  },
);
