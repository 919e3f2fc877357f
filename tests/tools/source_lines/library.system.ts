/** Ordinary mistakes in both kinds of project of `gyre new` get a line in the user's file. */
import { join } from "node:path";
import { assetPath } from "../../../lib/tools/process/assets.ts";
import { assert, assertEquals } from "@std/assert";
import { doesNotMatch, match } from "node:assert/strict";
import { mkdirSync, readdirSync, symlinkSync } from "node:fs";
import { isFull } from "../../support/form.ts";
import { GYRE } from "../../support/gyre.ts";
import { Project } from "../../support/source_project.ts";
import { marked } from "./truth.ts";

const FOLDER = new URL("mistakes/", import.meta.url);
const TEST = "--seed 1 --time-limit 3 --recovery-time 3 --nemesis-interval 1";
const SIM = "--seed 1 --seeds 20";
/** These take long, because Gyre must wait until the nodes' messages or time exceed a limit. */
const SLOW = [
  "floods.js",
  "loops.js",
  "promise_in_reply.js",
  "waits_forever.js",
];
/** Matches the name of a file of Gyre's library or of the project's start, with a line. */
const NOT_THE_NODE = /\b(?!node\.m?[jt]s)\w+\.[cm]?[jt]s:\d/;

interface Kind {
  file: string;
  /** The command that starts Gyre, and the options with which it tests the node. */
  gyre: readonly [string, ...string[]];
  test: string;
}

const KINDS: Record<string, Kind> = {
  deno: { file: "node.ts", gyre: GYRE, test: "--bin main.ts --virtual-time" },
  // In Node.js, Gyre has no tracer.
  node: {
    file: "node.mjs",
    gyre: ["node", join(assetPath("cli"), "gyre.js")],
    test: "--bin main.js",
  },
};

async function projectOf(runtime: string): Promise<Project> {
  const project = new Project({});
  mkdirSync(project.folder, { recursive: true });
  const { code, stderr } = await project.gyre(`new . --runtime ${runtime}`);
  assertEquals(code, 0, stderr);
  if (runtime === "deno") {
    await project.run([Deno.execPath(), "task", "setup"]);
  } else {
    // This is all that the node needs of `npm install`.
    mkdirSync(`${project.folder}/node_modules/@gyre`, { recursive: true });
    symlinkSync("../../gyre", `${project.folder}/node_modules/@gyre/node`);
  }
  return project;
}

/** The short form tries two quick mistakes in each kind of project. */
function mistakesFor(kind: number): string[] {
  const names = readdirSync(FOLDER).sort();
  return isFull ? names : names.filter((name) => !SLOW.includes(name))
    .filter((_, i) => i % 4 === kind);
}

for (const [i, [runtime, kind]] of Object.entries(KINDS).entries()) {
  Deno.test(`a project for ${runtime}`, async (t) => {
    using project = await projectOf(runtime);
    const run = async (line: string) =>
      (await project.run([...kind.gyre, ...line.split(" ")])).stdout;
    for (const name of mistakesFor(i)) {
      const source = Deno.readTextFileSync(new URL(name, FOLDER));
      const [, challenge] = /Challenge (\w+)/.exec(source)!;
      const [line] = marked(source, "named");
      // On a busy machine, a short limit would also end the slow repeat of a flood.
      const limit = name === "loops.js" ? " --stall-seconds 3" : "";
      for (
        const command of [
          `test ${challenge} ${kind.test} ${TEST}`,
          `sim ${challenge} --node ${kind.file} ${SIM}${limit}`,
        ]
      ) {
        await t.step(`${name}: gyre ${command}`, async () => {
          project.write({ [kind.file]: source });
          const stdout = await run(command);
          match(
            stdout,
            RegExp(`\n[ \\d,×?]+> +${line} \\||at ${kind.file}:${line}\\.`),
          );
          doesNotMatch(stdout, NOT_THE_NODE);
          const report = project.read("store/latest/index.html");
          assert(
            report.includes(`data-line="${line}"`) || name === "loops.js",
            "the report doesn't quote the line",
          );
        });
      }
    }
  });
}

Deno.test("a timer that is never stopped leaks in its handler, and not in the library", async () => {
  using project = await projectOf("deno");
  const source = `export function setUp(node: { on: any; every: any }): void {
  type Removed = number;

  node.on("echo", ({ body }: { body: Removed }) => { // leaks
    node.every(86_400_000, () => console.error("tick"));
    return body;
  });
}
`;
  project.write({ "node.ts": source });
  const { stdout } = await project.gyre(
    "leaks 1 --bin main.ts --seed 1 --table-limit 100",
  );
  const [line] = marked(source, "leaks");
  match(
    stdout,
    RegExp(`^Leak.*\n  node.ts:${line} .* inside every of @gyre/node`),
  );
  doesNotMatch(stdout, NOT_THE_NODE);
  doesNotMatch(project.read("store/latest/index.html"), /timers\.[jt]s/);
});
