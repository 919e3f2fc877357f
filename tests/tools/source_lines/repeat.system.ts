/** The rules of the repeat that finds the lines, in any language. */
import { assertEquals } from "@std/assert";
import { doesNotMatch, match } from "node:assert/strict";
import { GYRE } from "../../support/gyre.ts";
import { Project } from "../../support/source_project.ts";
import { linesOf, marked, nodeFile } from "./truth.ts";

const SOURCE = nodeFile("echo.py");
const FILES = { "echo.py": SOURCE };
const OPTIONS = "--virtual-time --time-limit 1 --seed 1 --bin echo.py";
const [REPLY] = marked(SOURCE, "reply");

Deno.test("a crash needs no repeat for its source in the report", async () => {
  using project = new Project({
    "echo.py": "def f():\n    return {}['id']\n\n\nf()\n",
  });
  await project.gyre(`test 1 ${OPTIONS}`);
  match(
    project.read("store/latest/index.html"),
    /KeyError[^]*line blamed" data-line="2".*hljs-keyword">return.*n0 crashed here[^]*line related" data-line="5"/,
  );
});

Deno.test("repeat: a wrong reply and its write get their lines, in the JSON, the report and gyre show", async () => {
  using project = new Project(FILES);
  const { stdout } = await project.gyre(`test 1 ${OPTIONS} --json`);
  const { sent, fromOtherRun } = linesOf(project);
  assertEquals(
    JSON.parse(stdout),
    JSON.parse(project.read("store/latest/results.json")),
  );
  assertEquals(sent.map(({ role, stack }) => [role, stack[0]!.line]), [
    ["write", ...marked(SOURCE, "write")],
    ["read", ...marked(SOURCE, "read")],
    ["reply", REPLY],
  ]);
  assertEquals([fromOtherRun, project.read("starts")], [undefined, "xx"]);
  const report = project.read("store/latest/index.html");
  match(report, /echo_ok &quot;wrong&quot; +echo\.py:/);
  // The failure marks the reply's line, and so does the view of that message.
  const parts = report.split(`<div class="line blamed" data-line="${REPLY}">`);
  assertEquals(parts.length - 1, 2);
  match(
    report,
    / test 1 .*--seed 1 --bin echo\.py --json --date [\d-]+<\/code>/,
  );
  match(report, / show store\/echo\/\d{8}T/);
  match(
    (await project.gyre("show")).stdout,
    RegExp(`echo_ok .*\\[echo\\.py:${REPLY}\\]\n`),
  );
});

Deno.test("repeat: a pass is not repeated", async () => {
  using project = new Project(FILES);
  const { code } = await project.gyre(`test 1 ${OPTIONS} -- correct`);
  assertEquals(
    [code, project.read("starts"), linesOf(project)],
    [0, "x", undefined],
  );
});

for (
  const [mode, reason] of [
    ["passes", "passed"],
    ["crashes", "failed in another way"],
  ]
) {
  Deno.test(`repeat: one that ${mode} gives no lines, and leaves the verdict`, async () => {
    using project = new Project(FILES);
    const { code, stdout } = await project.gyre(`test 1 ${OPTIONS} -- ${mode}`);
    assertEquals(code, 1);
    match(
      stdout,
      RegExp(
        `^Challenge 1, echo: failed[^]*\nNo lines of your code: a second run in virtual time ${reason}`,
      ),
    );
    doesNotMatch(stdout + (await project.gyre("show")).stdout, /echo\.py:\d/);
  });
}

Deno.test("repeat: the lines of another history stay with its own messages", async () => {
  using project = new Project(FILES);
  const { stdout } = await project.gyre(`test 1 ${OPTIONS} -- differs`);
  match(
    stdout,
    /^Challenge 1[^]*echo_ok "other" +echo\.py:/,
  );
  const [, replay] =
    /show \S+repeat\.jsonl .*Debug: .* (replay n0 \S+repeat\.jsonl)/
      .exec(stdout)!;
  match((await project.gyre(replay!)).stdout, /"other"/);
  const own = await project.gyre("show");
  doesNotMatch(own.stdout, /echo\.py|other/);
  const other = await project.gyre(
    `show ${/\S+repeat\.jsonl/.exec(own.stderr)}`,
  );
  match(other.stdout, /"other".*\[echo\.py:/);
});

const NO_TRACER = { GYRE_NATIVE: "off" };
const IN_REAL_TIME = "test 1 --time-limit 1 --seed 1 --bin";

Deno.test("repeat: without the tracer, it is in real time, and its duration is announced", async () => {
  using project = new Project(FILES);
  const { stdout, stderr } = await project.gyre(
    `${IN_REAL_TIME} echo.py`,
    NO_TRACER,
  );
  match(stderr, /repeats the run in real time: about \d s/);
  match(stdout, RegExp(`> +${REPLY} \\||echo\\.py:${REPLY}\n`));
  assertEquals(project.read("starts"), "xx");
});

Deno.test("repeat: in real time, a short run that passes is tried again", async () => {
  using project = new Project(FILES);
  const { stdout } = await project.gyre(
    `${IN_REAL_TIME} echo.py -- passes`,
    NO_TRACER,
  );
  match(stdout, /\nNo lines of your code: a second run in real time passed/);
  match(project.read("starts"), /^x{3,5}$/);
});

Deno.test("repeat: in real time, it ends at the first message of a node without an observer", async () => {
  using project = new Project({
    ...FILES,
    "run.sh": '#!/bin/sh\nexec python3 -E "$(dirname "$0")/echo.py" "$@"\n',
  });
  const { stdout } = await project.gyre(
    `${IN_REAL_TIME} run.sh -- dawdles`,
    NO_TRACER,
  );
  match(stdout, /\nNo lines of your code: Gyre could not observe /);
  assertEquals(project.read("starts"), "xx");
});

Deno.test("repeat: a table only prints the command for the lines", async () => {
  using project = new Project(FILES);
  const { stdout } = await project.gyre(
    "test all --bin . --virtual-time --time-limit 1",
  );
  assertEquals(project.read("starts"), "x");
  const [, command] = /lines of your code: .* (test 1 .*--seed \d+)/.exec(
    stdout,
  )!;
  match((await project.gyre(command!)).stdout, /> \d+ \| /);
});

Deno.test("repeat: the verdict comes first, and Ctrl-C then skips only the lines", async () => {
  using project = new Project(FILES);
  const [file, ...args] = [
    ...GYRE,
    ...`test 1 ${OPTIONS} -- dawdles`.split(" "),
  ];
  const child = new Deno.Command(file, {
    args,
    cwd: project.folder,
    stdout: "piped",
    stderr: "null",
  }).spawn();
  let stdout = "";
  for await (const text of child.stdout.pipeThrough(new TextDecoderStream())) {
    if (stdout === "") child.kill("SIGINT");
    stdout += text;
  }
  assertEquals((await child.status).code, 1);
  match(stdout, /failed[^]*the second run was interrupted\.\n[^]*Details: /);
  assertEquals((await project.gyre("show")).code, 0);
});

Deno.test("repeat: without the tracer, Rust gets none, as it could give no line", async () => {
  using project = new Project({
    "main.rs": `fn main() {
    for _ in std::io::stdin().lines() {
        println!("no JSON");
    }
}
`,
  });
  const { stdout, stderr } = await project.gyre(
    `${IN_REAL_TIME} main.rs`,
    NO_TRACER,
  );
  match(
    stdout,
    /\nNo lines of your code: they need a second run in virtual time, but /,
  );
  doesNotMatch(stderr, /repeats the run/);
});
