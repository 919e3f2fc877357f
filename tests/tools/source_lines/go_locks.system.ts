/** The locks that Go programs leave held. */
import { assert, assertEquals } from "@std/assert";
import { readArguments } from "../../support/test_command.ts";
import { observedRun } from "../../../lib/tools/source_lines/observed_run.ts";
import { TestRun } from "../../../lib/tools/runner/run.ts";
import { compiler } from "../../../lib/tools/languages/go/build.ts";
import { go } from "../../../lib/tools/languages/go/go.ts";
import type { Target } from "../../../lib/tools/languages/runtime.ts";
import { byForm } from "../../support/form.ts";
import { Project } from "../../support/source_project.ts";
import { nodeFile } from "./truth.ts";

const NODE = nodeFile("locks.go");
const HANDOVERS = nodeFile("handovers.go");
const TEST =
  "-w echo --virtual-time --time-limit 2 --rate 10 --concurrency 10 --node-count 1";
const ignore = byForm(true, false);

async function built(project: Project, target: Target): Promise<string> {
  const { folder } = project;
  const source = { compiler, typed: ".", folder, file: undefined };
  await compiler.build({
    source,
    target,
    output: `${folder}/node`,
    isProbed: false,
    countsLines: true,
  });
  return `${folder}/node`;
}

/** Runs one case, and returns the places in its report. */
async function unreleasedIn(bin: string, name: string) {
  const command = readArguments([...TEST.split(" "), "--bin", bin, "--", name]);
  assert(command !== "help");
  const { processes } = await observedRun(
    { ...command.options, seed: 1 },
    { source: undefined, runtimes: [go], isStuck: true },
    (options, machine) => new TestRun(options, machine, { print() {} }).run(),
  );
  const { report } = processes.find(({ node }) => node === "n0")!;
  assert(report?.counts, name);
  return report.unreleased!;
}

/** Checks that each named case reports exactly its marked lines. */
async function assertCases(
  bin: string,
  file: string,
  text: string,
  names: string[],
) {
  for (const name of names) {
    assertEquals(
      (await unreleasedIn(bin, name)).map(({ file, line }) =>
        `${file}:${line}`
      ),
      text.split("\n").flatMap((line, i) =>
        line.endsWith(`// left ${name}`) ? `${file}:${i + 1}` : []
      ),
      name,
    );
  }
}

function namesIn(text: string): string[] {
  return [...text.matchAll(/^\t(?:cases\[)?"([\w-]+)"[:\]]/gm)].map((
    [, name],
  ) => name!);
}

for (const target of ["observed", "wasm-observed"] as const) {
  Deno.test(`Go: only forgotten Unlocks are reported, in the build ${target}`, async () => {
    using project = new Project({ "main.go": NODE });
    const bin = await built(project, target);
    await assertCases(bin, `${project.folder}/main.go`, NODE, namesIn(NODE));
    const [place] = await unreleasedIn(bin, "reader");
    assertEquals(place!.name, "(*store).get");
  });

  Deno.test(`Go: a lock that another function unlocks is not reported, in the build ${target}`, async () => {
    using project = new Project({ "main.go": NODE, "more.go": HANDOVERS });
    const bin = await built(project, target);
    await assertCases(
      bin,
      `${project.folder}/more.go`,
      HANDOVERS,
      namesIn(HANDOVERS),
    );
  });
}

Deno.test(
  "Go: an Unlock through an interface in another package may release any mutex",
  { ignore },
  async () => {
    using project = new Project({
      "go.mod": "module example\ngo 1.21",
      "main.go": NODE,
      "more.go": `package main
import "example/lib"
func init() { cases["passed"] = func(int) { mu.Lock(); go lib.Release(&mu, never) } }`,
      "lib/lib.go": `package lib
func Release(l interface{ Unlock() }, done chan bool) { <-done; l.Unlock() }`,
    });
    assertEquals(
      await unreleasedIn(await built(project, "observed"), "passed"),
      [],
    );
  },
);

Deno.test("Go: a lock behind a private field is reported, in any package", async () => {
  const more = `package main
import ("example/lib"; "sync")
type inner struct{ sync.Mutex }
var own struct{ inner; Mutex int }
var values, nested = lib.Values{}, lib.NewNested()
func init() {
\tcases["private"] = func(int) { values.Lock() } // left private
\tcases["pointer"] = func(int) { nested.Lock() } // left pointer
\tcases["shadowed"] = func(int) { own.Lock() } // left shadowed
}`;
  using project = new Project({
    "go.mod": "module example\ngo 1.21",
    "main.go": NODE,
    "more.go": more,
    "lib/lib.go": `package lib
import "sync"
type guarded struct{ sync.Mutex }
type Values struct{ guarded }
type outer struct{ Values }
type Nested struct{ *outer }
func NewNested() Nested { return Nested{&outer{}} }`,
  });
  const bin = await built(project, "observed");
  await assertCases(bin, `${project.folder}/more.go`, more, namesIn(more));
});

Deno.test("Go: a program whose locks can't be recorded still counts lines", {
  ignore,
}, async () => {
  using project = new Project({
    "main.go": NODE,
    "more.go": "package main\ntype _gyreCall int",
  });
  assertEquals(
    await unreleasedIn(await built(project, "observed"), "method"),
    [],
  );
});

Deno.test("Go: locks in any position are recorded, and the program means the same", async () => {
  using project = new Project({
    "go.mod":
      "module example\ngo 1.21\nrequire old v0.0.0\nreplace old => ./old",
    "main.go": nodeFile("lock_syntax.go"),
    "old/go.mod": "module old\ngo 1.12",
    "old/old.go":
      `\ufeffpackage old\r\nimport "sync"\r\ntype T struct{ sync.Mutex }\r\nfunc F(t *T) {t.Lock();t.Unlock()} // no line break`,
  });
  const bin = await built(project, "observed");
  const { stdout, code } = await project.run([bin]);
  assertEquals(
    [stdout, code],
    [(await project.run(["go", "run", "."])).stdout, 0],
  );
  assert(Deno.readTextFileSync(bin).includes("old.(*_gyreCall).end"));
});
