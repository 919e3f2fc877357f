/** The line counts and the exits of compiled programs that know their own. */
import { assert, assertEquals } from "@std/assert";
import { go } from "../../../lib/tools/languages/go/go.ts";
import { rust } from "../../../lib/tools/languages/rust/rust.ts";
import type { Runtime, Target } from "../../../lib/tools/languages/runtime.ts";
import type { Report } from "../../../lib/tools/languages/shared/observer.ts";
import { TestRun } from "../../../lib/tools/runner/run.ts";
import { observedRun } from "../../../lib/tools/source_lines/observed_run.ts";
import { Project } from "../../support/source_project.ts";
import { readArguments } from "../../support/test_command.ts";
import { assertTrueCounts, marked, nodeFile } from "./truth.ts";

const NODE = nodeFile("counts.go");
const TEST = "-w echo --virtual-time --time-limit 4 --rate 10 --node-count 1";

async function built(
  project: Project,
  target: Target,
  runtime: Runtime = go,
): Promise<string> {
  const compiler = runtime.compiler!;
  const { folder } = project;
  const source = { compiler, typed: ".", folder, file: undefined };
  const output = `${folder}/node`;
  const order = { source, target, output, isProbed: false, countsLines: true };
  await compiler.build(order);
  return output;
}

/** Plays a test, and returns the node's report. `ending` says how the node ends. */
async function reportOf(
  bin: string,
  ending: string,
  runtime: Runtime = go,
): Promise<Report> {
  const args = [...TEST.split(" "), "--bin", bin, "--", ending];
  const command = readArguments(args);
  assert(command !== "help");
  const { processes, result } = await observedRun(
    { ...command.options, seed: 1 },
    { source: undefined, runtimes: [runtime], isStuck: false },
    (options, machine) => new TestRun(options, machine, { print() {} }).run(),
  );
  // The race detector would fail the run if it saw the counters.
  assertEquals(result.outcome === "valid", ending === "never");
  return processes.find(({ node }) => node === "n0")!.report!;
}

/** Checks that a report has the marked calls, if its node has ended itself, and otherwise none. */
function assertExit({ exit }: Report, source: string, ending: string): void {
  const isExit = ending === "fatal" || ending === "exit";
  assertEquals(
    exit?.map(({ line }) => line),
    isExit
      ? [...marked(source, `exit ${ending}`), ...marked(source, "exit caller")]
      : undefined,
  );
}

const TARGETS = [
  "plain",
  "race",
  "observed",
  "wasm",
  "wasm-with-switches",
] as const;

for (const target of TARGETS) {
  Deno.test(`Go: each line has its true count and times, however the node ends, in the build ${target}`, async () => {
    using project = new Project({ "main.go": NODE });
    const bin = await built(project, target);
    for (const ending of ["never", "fatal", "exit", "panic"]) {
      const report = await reportOf(bin, ending);
      assertExit(report, NODE, ending);
      const { file, lines = [] } = report.counts![0]!;
      assertEquals(file, `${project.folder}/main.go`);
      assertTrueCounts(NODE, lines);
      const timesOf = (comment: string) =>
        marked(NODE, comment).map((n) => lines.find(({ line }) => line === n)!);
      for (const { lastMs } of timesOf("= 1 in the set-up")) {
        assert(lastMs! < 0);
      }
      const [request] = timesOf("= 1 for the first request");
      const [timer] = timesOf("= 3 on a timer");
      const startMs = request!.firstMs!;
      assert(startMs >= 0 && request!.lastMs === startMs);
      assert(Math.abs(timer!.firstMs! - startMs - 100) < 15);
      assert(Math.abs(timer!.lastMs! - startMs - 300) < 15);
    }
  });
}

Deno.test("Go: all of the user's packages count, and their variables keep their order", async () => {
  const library = `\ufeffpackage lib\r\nfunc Next() int {\r\n\treturn 1\r\n}`;
  using project = new Project({
    "go.mod": "module example\ngo 1.21",
    "a.go": `package main
import "example/lib"
var steps int
var early = step()
var late = steps
func init() { if late != lib.Next() { panic("wrong order") } }`,
    "b.go": "package main\nfunc step() int {\n\tsteps++\n\treturn 0\n}",
    "generated.go":
      "package main\n//line other.y:7\nfunc init() {\n\tstep()\n}",
    "lib/lib.go": library,
    "main.go": NODE,
  });
  const { counts } = await reportOf(await built(project, "plain"), "never");
  assertEquals(
    counts!.filter(({ file }) => !file.endsWith("main.go")).toSorted((a, b) =>
      a.file.localeCompare(b.file)
    ).map(({ file, lines }) => [
      file.slice(project.folder.length),
      lines!.map(({ line, count }) => `${line}: ${count}`).join(", "),
    ]),
    [
      ["/a.go", "6: 1"],
      ["/b.go", "2: 2, 3: 2, 4: 2"],
      ["/lib/lib.go", "2: 1, 3: 1"],
    ],
  );
});

Deno.test("Go: a program that can't get counters is built without", async () => {
  using project = new Project({
    "main.go": NODE,
    "more.go": "package main\nvar _gyreCounters int",
  });
  const { counts, writes } = await reportOf(
    await built(project, "plain"),
    "never",
  );
  assertEquals([counts, writes.length > 0], [undefined, true]);
});

Deno.test("Rust: each line has its true count or none, and an exit has its line", async () => {
  const source = nodeFile("counts.rs");
  using project = new Project({ "main.rs": source });
  const bin = await built(project, "observed", rust);
  const report = await reportOf(bin, "never", rust);
  assertTrueCounts(source, report.counts![0]!.lines!);
  assertExit(report, source, "never");
  assertExit(await reportOf(bin, "exit", rust), source, "exit");
});
