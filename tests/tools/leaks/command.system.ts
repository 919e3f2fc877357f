/** The command line, output and files of `gyre leaks`. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { match } from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { runsPage } from "../../../lib/tools/report/pages/runs_page.ts";
import { readResults } from "../../../lib/tools/report/store/results.ts";
import { storedRuns } from "../../../lib/tools/report/store/store.ts";
import { outcome } from "../../support/outcome.ts";
import { Project } from "../../support/project.ts";
import { echoInPython, GYRE } from "../../support/gyre.ts";
import { PYTHON } from "../../support/process/transcript.ts";
import { CASES, GO_NODE } from "../../fixtures/leaks/nodes.ts";

const PATIENT = "--max-seconds=600";
const argsOf = (name: string) => CASES.find((one) => one.name === name)!.args();
const python = (
  code: string,
) => ["-w", "echo", "--bin", PYTHON, "--", "-c", code];

function leaks({ dir }: Project, ...args: string[]) {
  return outcome([...GYRE, "leaks", ...args], { cwd: dir });
}

Deno.test("leaks: a leak has its evidence, a chart, and a row among the stored runs", async () => {
  await using project = new Project();
  const flags = [PATIENT, "--table-limit=10", "--seed=7", "--date=2024-05-06"];
  const { code, stdout } = await leaks(
    project,
    ...flags,
    ...argsOf("python/once"),
    "<b>",
  );
  match(
    stdout,
    /^Leak: each RPC that gets no reply leaves 1 callback behind, even after .*\n {2}main\.py:\d+ +callbacks +([\d,]+) callbacks after \1 lost RPCs\n(.*\n)*The run had 3 nodes, and a run with all 5 confirmed it\. A table .*\nGyre waited 600 s .*\nDetails: store\/latest\/index.html {4}Repeat: add --seed 7, before any --\n$/,
  );
  assertEquals(code, 1);
  const report = project.read("store/latest/index.html");
  match(report, /Growing memory in kB.*>main\.py:\d+[^]*<polyline/);
  assert(!project.read("store/latest/node-logs/n0.log").includes("probe"));
  match(
    report,
    /line blamed.*callbacks[^]*?Assigned here<\/b> callbacks: [\d,]+ callbacks after/,
  );
  assert(report.includes("'&lt;b>'") && !/'<b>'|NaN/.test(report), report);
  const store = `${project.dir}/store`;
  const runs = storedRuns(store).map((run) => ({
    ...run,
    results: readResults(store, run),
  }));
  match(
    runsPage(runs),
    />3c broadcast<\/td><td class="invalid"[^>]*>leak<.*>7</,
  );
});

Deno.test("leaks: --json prints results.json, and no leak has exit code 0", async () => {
  await using project = new Project();
  const { code, stdout } = await leaks(
    project,
    PATIENT,
    "--json",
    ...python(echoInPython("", "")),
  );
  const results = JSON.parse(stdout);
  assertEquals(results, JSON.parse(project.read("store/latest/results.json")));
  assertEquals([code, results.verdict], [0, "no-leak"]);
  assert(results.smallestLeak < 80, stdout);
});

Deno.test("leaks: a crash, a wrong line, silence and the time limit give no verdict", async () => {
  await using project = new Project();
  const late = (action: string) =>
    echoInPython("", `if body["msg_id"] in (20, 21, 22): ${action}`);
  for (
    const [flag, code, reason] of [
      [PATIENT, late("1 / 0"), /n\d crashed: .*ZeroDivisionError/],
      [PATIENT, late("print('hello')"), /n\d printed text to stdout/],
      [
        PATIENT,
        late("import time; time.sleep(1e9)"),
        /sent too little to tell\.\nA healthy cluster answered only \d+ of/,
      ],
      [PATIENT, "input(); input()", /n\d has not replied to "init"/],
      ["--max-seconds=0.001", late("pass"), /time ran out\. .*--max-seconds/],
    ] as const
  ) {
    const ended = await leaks(project, flag, ...python(code));
    match(ended.stdout, /^No verdict: /);
    match(ended.stdout, reason);
    assertEquals(ended.code, 3);
  }
});

Deno.test("leaks: Ctrl-C ends the run, and stores it", async () => {
  await using project = new Project();
  using watcher = Deno.watchFs(project.dir);
  const polls = `import time
open(${JSON.stringify(`${project.dir}/started`)}, "w").write("yes")
while True: time.sleep(1e-6)`;
  const [file, ...words] = GYRE;
  const child = new Deno.Command(file, {
    args: [
      ...words,
      "leaks",
      PATIENT,
      ...python(
        echoInPython(
          "",
          `if body["type"] == "echo": exec(${JSON.stringify(polls)})`,
        ),
      ),
    ],
    cwd: project.dir,
    stdout: "piped",
  }).spawn();
  for await (const { kind } of watcher) if (kind === "modify") break;
  child.kill("SIGINT");
  assertEquals((await child.output()).code, 130);
  assertStringIncludes(
    project.read("store/latest/index.html"),
    "No verdict: interrupted",
  );
});

Deno.test("leaks: wrong arguments have exit code 2", async () => {
  await using project = new Project();
  for (
    const [args, error] of [
      ["3c", "in which Gyre finds no program"],
      ["--bin /bin/cat", "name a challenge or a workload"],
      ["2 --bin /bin/cat", "every request of unique-ids may"],
      ["3c --bin /bin/cat --max-seconds 0", "--max-seconds must be"],
      ["3c --bin /bin/cat --table-limit 0", "--table-limit must be"],
      ["3c --bin /bin/cat --nemesis partition", "Unknown option"],
    ] as const
  ) {
    const { code, stderr } = await leaks(project, ...args.split(" "));
    assertStringIncludes(stderr, error);
    assertEquals(code, 2);
  }
});

Deno.test("leaks: the user's own PYTHONPATH and NODE_OPTIONS keep working", async () => {
  await using project = new Project();
  const write = (name: string, text: string) =>
    Deno.writeTextFileSync(`${project.dir}/${name}`, text);
  write("sitecustomize.py", "import builtins; builtins.mine = 1");
  write("mine.cjs", "globalThis.mine = 1");
  const env = {
    PYTHONPATH: project.dir,
    NODE_OPTIONS: `--require ${project.dir}/mine.cjs`,
  };
  const echo =
    `mine; require("readline").createInterface({ input: process.stdin }).on("line", (line) => {
    const { src, dest, body } = JSON.parse(line);
    console.log(JSON.stringify({ src: dest, dest: src, body: { type: body.type + "_ok", in_reply_to: body.msg_id } }));
  })`;
  write("echo.js", echo);
  write("echo.py", echoInPython("mine", ""));
  for (const bin of ["echo.py", "echo.js"]) {
    const { stdout } = await outcome([...GYRE, "leaks", "1", "--bin", bin], {
      cwd: project.dir,
      env,
    });
    match(
      stdout,
      /^No leak: nothing kept growing in 1 node .*\nNot checked: lost messages/,
    );
  }
});

Deno.test("leaks: without a probe, a verdict says what it did not check, and no verdict says whether memory grew", async () => {
  await using project = new Project();
  const passed = await leaks(
    project,
    PATIENT,
    "1",
    "--bin",
    PYTHON,
    "--",
    "-Ic",
    echoInPython("", ""),
  );
  match(
    passed.stdout,
    /^No leak: .*\n.*\nNot checked: the other nodes.*\n.*names their source/,
  );
  const open = await leaks(project, PATIENT, ...argsOf("python-isolated/once"));
  match(
    open.stdout,
    /^No verdict: .*\n.*\n.*was not growing.*\n.*names their source/,
  );
});

Deno.test("leaks: a node that can't start with a probe runs without one", async () => {
  await using project = new Project();
  const refuses = "import os; assert 'GYRE_PROBE' not in os.environ";
  const { stdout } = await leaks(
    project,
    PATIENT,
    ...python(echoInPython(refuses, "")),
  );
  match(
    stdout,
    /^No leak: n\d stayed at[^]*its own probe failed.*AssertionError/,
  );
});

Deno.test("leaks: without virtual time, a probe runs in real time", async () => {
  await using project = new Project();
  const { stdout, stderr } = await outcome([
    ...GYRE,
    "leaks",
    ...argsOf("python/alone"),
  ], {
    cwd: project.dir,
    env: { GYRE_NATIVE: "off" },
  });
  match(
    stderr,
    /running in real time, as GYRE_NATIVE=off[^]*: \d rounds?, /,
  );
  match(stdout, /^No leak: [^]*in real time, and waited \d+ s for deadlines/);
});

Deno.test("leaks: the stored fix is the code of go/fixed, which passes gyre sim with its race detector", async () => {
  await using project = new Project();
  const found = await leaks(project, PATIENT, ...argsOf("go-binary/table"));
  const [, path] = /\nSeen: .*\. (.*) has the details\.\n/.exec(found.stdout)!;
  const [, fix] = /^```go\n([^`]+)```/m.exec(project.read(path!))!;
  assertStringIncludes(
    Deno.readTextFileSync(`${GO_NODE}/call.go`),
    fix!,
  );
  const { code, stdout } = await outcome(
    [
      ...GYRE,
      "sim",
      "3c",
      "--seeds=6",
      "--bin",
      GO_NODE,
      "fixed",
    ],
    { cwd: project.dir },
  );
  assertEquals(code, 0, stdout);
});

Deno.test("leaks: a silent service fails only with --strict, and the stored fix for KV calls passes", async () => {
  await using project = new Project();
  const library = fileURLToPath(
    new URL("../../fixtures/leaks/go/library", import.meta.url),
  );
  const name = "github.com/jepsen-io/maelstrom/demo/go";
  project.write(
    "go.mod",
    `module app\ngo 1.21\nrequire ${name} v0.0.0\nreplace ${name} => "${library}"`,
  );
  const mainWith = (kv: string) =>
    project.write(
      "main.go",
      `package main
import ("context"; maelstrom "${name}")
func main() {
  n := maelstrom.NewNode()
  ${kv}
  for _, kind := range []string{"add", "read"} {
    reply := kind + "_ok"
    n.Handle(kind, func(request maelstrom.Message) error {
      if reply == "add_ok" { kv.Write(context.Background(), "key", 1) }
      return n.Reply(request, map[string]any{"type": reply, "value": 0})
    })
  }
  n.Run()
}`,
    );
  const run = (...flags: string[]) =>
    leaks(project, "4", PATIENT, "--bin=.", ...flags);
  mainWith("kv := maelstrom.NewSeqKV(n)");
  const [found, strict] = [await run(), await run("--strict")];
  match(
    found.stdout,
    /^Leak, but only if a service doesn't answer: .*\n {2}main.go:9 [^]*\nCause: Write of/,
  );
  assertEquals([found.code, strict.code], [0, 1]);
  project.write(
    "call.go",
    /^```go\n([^`]+)```/m.exec(project.read("store/latest/fix.md"))![1]!,
  );
  mainWith("kv := newSeqKV(n); takeReplies(n)");
  match(
    (await run("--strict")).stdout,
    /^No leak: .*\n.* a service that didn't answer caused no/,
  );
});

Deno.test("leaks: a static program in Rust runs without the probe, and is judged by its size", async () => {
  await using project = new Project();
  const target = `${Deno.build.arch}-unknown-linux-gnu`;
  const main = fileURLToPath(
    new URL("../../fixtures/leaks/rust/main.rs", import.meta.url),
  );
  project.write(
    "Cargo.toml",
    `package = { name = "a", version = "0.1.0", edition = "2021" }\nbin = [{ name = "a", path = "${main}" }]`,
  );
  const { stdout } = await outcome([
    ...GYRE,
    "leaks",
    "3c",
    PATIENT,
    "--bin=.",
    "table",
  ], {
    cwd: project.dir,
    env: {
      CARGO_BUILD_TARGET: target,
      RUSTFLAGS: "-C target-feature=+crt-static",
    },
  });
  match(stdout, /^Leak: n0 keeps [^]*unless they are linked statically/);
  assert(!stdout.includes("SIGSEGV"), stdout);
});
