/** The line at which the sender of a lost message still waits, and loops without the tracer. */
import { assert, assertEquals } from "@std/assert";
import { match } from "node:assert/strict";
import { byForm } from "../../support/form.ts";
import { Project } from "../../support/source_project.ts";
import { linesOf, marked, nodeFile } from "./truth.ts";

const LOSSY =
  "test 3c --seed 1 --node-count 2 --time-limit 1 --rate 30 --recovery-time 1";
const NO_TRACER = { GYRE_NATIVE: "off" };
/** The ways to wait that are no evidence: they end by themselves, or are for the next job. */
const INNOCENT = {
  "waits.py": ["timeout", "sleep", "worker"],
  "waits.cjs": ["sleep"],
};

for (const [file, innocent] of Object.entries(INNOCENT)) {
  const source = nodeFile(file);
  const find = async (command: string, style: string, env = {}) => {
    using project = new Project({ [file]: source });
    const { stdout } = await project.gyre(
      `${command} --bin ${file} -- ${style}`,
      env,
    );
    const lines = linesOf(project);
    const stuck = lines.stuck.map((
      { stack, isRunning },
    ) => [stack[0]!.line, isRunning]);
    return { ...lines, stuck, stdout };
  };

  Deno.test(`${file}: a sender that waits for its lost message is named, in both kinds of time`, async () => {
    for (const env of [{}, NO_TRACER]) {
      const time = env === NO_TRACER ? "" : " --virtual-time";
      const { stuck, stdout } = await find(LOSSY + time, "waits", env);
      assertEquals(stuck, [[...marked(source, "waits"), false]], stdout);
    }
  });

  for (const style of byForm(innocent.slice(-1), innocent)) {
    Deno.test(`${file}: a sender's "${style}" is not named`, async () => {
      const { stuck, sent, stdout } = await find(
        `${LOSSY} --virtual-time`,
        style,
      );
      assertEquals(stuck, [], stdout);
      assert(sent.some(({ role }) => role === "lost"), stdout);
    });
  }

  Deno.test(
    `${file}: without the tracer, an endless loop runs, and doesn't wait`,
    {
      ignore: byForm(true, false),
    },
    async () => {
      const command =
        "test 3b --node-count 2 --seed 1 --time-limit 1 --recovery-time 0.1";
      using project = new Project({ [file]: source });
      const { stdout } = await project.gyre(
        `${command} --bin ${file} -- loop`,
        NO_TRACER,
      );
      const [line] = marked(source, "loops");
      assert(RegExp(`> +${line} \\|[^]*Still runs here`).test(stdout), stdout);
      assert(!stdout.includes("Waits here"), stdout);
    },
  );
}

Deno.test("without the tracer, a node that is killed reports first", {
  ignore: byForm(true, false),
}, async () => {
  using project = new Project({ "waits.py": nodeFile("waits.py") });
  const { stdout } = await project.gyre(
    "test 3b --seed 1 --node-count 2 --time-limit 4 --recovery-time 0.5 --nemesis kill --nemesis-interval 1 --bin waits.py -- sleep",
    NO_TRACER,
  );
  const file = linesOf(project).fromOtherRun ? "repeat" : "messages";
  const shown = await project.gyre(
    `show store/latest/${file}.jsonl --json --type tell`,
  );
  const sent = shown.stdout.trim().split("\n").map((line) => JSON.parse(line))
    .filter(({ body }) => body?.type === "tell");
  assert(sent.length > 0 && sent.every(({ sentBy }) => sentBy), stdout);
});

Deno.test("a stuck node's last wait is named although it has a time limit", async () => {
  const source = nodeFile("waits.py");
  using project = new Project({ "waits.py": source });
  const { stdout } = await project.gyre(
    "test 3b --seed 1 --node-count 2 --time-limit 2 --virtual-time --bin waits.py -- inline",
  );
  assertEquals(
    linesOf(project).stuck.map(({ stack }) => stack[0]!.line),
    marked(source, "has a limit"),
    stdout,
  );
});

Deno.test("if the line that kept a lock is not known, the others are said only to wait", async () => {
  const source = nodeFile("waits.py").replace(
    "def read(request):",
    "def read(request, kept=threading.Lock()):\n    kept.acquire()",
  );
  using project = new Project({ "waits.py": source });
  const { stdout } = await project.gyre(
    "test 3b --seed 1 --node-count 2 --time-limit 2 --virtual-time --bin waits.py -- waits",
  );
  match(stdout, /kept\.acquire\(\)[^]*may be correct: they only wait\./);
});
