/** Switches at locks, and stacks, in Go that Gyre builds for WebAssembly. */
import { assert, assertEquals } from "@std/assert";
import { doesNotMatch, match } from "node:assert/strict";
import { relative } from "node:path";
import { compiler } from "../../../../lib/tools/languages/go/build.ts";
import { withOverlay } from "../../../../lib/tools/languages/go/overlay.ts";
import { frameOf } from "../../../../lib/tools/languages/go/stacks.ts";
import { rewrite } from "../../../../lib/tools/languages/go/rewriter.ts";
import { runTool } from "../../../../lib/tools/languages/shared/toolchain.ts";
import { folderOf } from "../../../fixtures/bugs/bugs.ts";
import { bugsFile, Project } from "../../../support/source_project.ts";

const OFF = { GYRE_NATIVE: "off" };
const NODE = bugsFile("go/node.go");
const read = (path: string) =>
  Deno.readTextFileSync(new URL(`../../../fixtures/${path}`, import.meta.url));
const locking = (name: string) =>
  `package ${name}\nimport "sync"\nvar m sync.Mutex\nfunc Next() int { m.Lock(); m.Unlock(); return 1 }`;

Deno.test("switches: each of the user's locks gets one, and the program means the same", async () => {
  const syntax = read("switches/syntax.go");
  const library = "github.com/jepsen-io/maelstrom/demo/go";
  using project = new Project({
    "go.mod":
      `module example\ngo 1.21\nrequire (\nold v0.0.0\n${library} v0.0.0\n)
replace old => ./old\nreplace ${library} => ./library`,
    "main.go": syntax,
    "imports.go": `package main\nimport (_ "old"; _ "${library}")`,
    "lib/ignored.go": `//go:build ignore\n\n${locking("other")}`,
    "lib/lib.go": `\ufeff${
      locking("lib").replaceAll("\n", "\r\n")
    } // no line break`,
    "old/go.mod": "module old\ngo 1.12",
    "old/old.go": locking("old"),
    "library/go.mod": `module ${library}`,
    "library/node.go": locking("maelstrom"),
  });
  const { folder } = project;
  const source = { compiler, typed: ".", folder, file: undefined };
  const target = { GOOS: "wasip1", GOARCH: "wasm" };
  const files = await rewrite("switch", source, ["."], { host: {}, target });
  assertEquals(
    [...files.keys()].map((path) => relative(folder, path)).sort(),
    ["lib/lib.go", "main.go", "old/old.go"],
  );
  const lines = files.get(`${folder}/main.go`)!.split("\n")
    .slice(1, syntax.split("\n").length);
  assertEquals(
    lines.filter((one) =>
      one.includes("_gyreHold") !== one.endsWith("// switch")
    ),
    [],
  );
  // A native program can't import the function, so this one always sleeps.
  const native = new Map([...files].map(([path, text]) => [
    path,
    text.replace(/\/\/go:wasmimport .*\n(.*)/, "$1 { return 1000 }"),
  ]));
  const run = (flags: string[]) =>
    runTool(source, ["go", "run", ...flags, "."]);
  await withOverlay(
    native,
    async (flags) => assertEquals(await run(flags), await run([])),
  );
  const [, added] = /\/\/line (.*):1/.exec(files.get(`${folder}/main.go`)!)!;
  assert(!frameOf("main._gyreHold", `${folder}/${added}`, 4).isOwn);
});

Deno.test("switches: a search finds, shrinks and repeats a bug at locks, and shows the stacks", async () => {
  using project = new Project({ "README": "" });
  await Deno.symlink(folderOf("go"), `${project.folder}/bugs`);
  const { stdout } = await project.gyre(
    "sim 3a --bin bugs -- read-lock-twice",
    OFF,
  );
  match(stdout, /Smallest failing run: 1 node, [23] requests/);
  match(
    stdout,
    /goroutines of n0 wait for locks:\n {2}read_lock_twice.go:14 .* sync.RWMutex.RLock.*\n {2}read_lock_twice.go:19 .* sync.RWMutex.Lock/,
  );
  doesNotMatch(stdout, /logged|poll_oneoff|At least/);
  const stored = () =>
    ["history.jsonl", "node-logs/n0.log"]
      .map((name) => project.read(`store/latest/${name}`));
  const first = stored();
  match(first[1]!, /\ngyre: made a system call fail on purpose.*\n$/);
  const { code } = await project.gyre(
    /Repeat: .* (sim .*)/.exec(stdout)![1]!,
    OFF,
  );
  assertEquals([code, stored()], [1, first]);
});

Deno.test("switches: they count only after a hold, only a search gets them, and it works without them", async () => {
  using project = new Project({
    "main.go": read("threads/race.go"),
    "node.go": NODE,
  });
  const search = (seed: number) =>
    project.gyre(`sim 2 --bin . --seed ${seed} --ops 4`, OFF);
  const unchecked = /\nNot checked: thread switches in WebAssembly /;
  // Only the second seed holds threads up.
  match((await search(1)).stdout, unchecked);
  match(
    (await search(2)).stdout,
    /\nNot checked: thread switches in libraries /,
  );
  const test = await project.gyre(
    "test 2 --bin . --virtual-time --time-limit 0.1",
    OFF,
  );
  match(test.stderr, /GOARCH=wasm go build, as/);
  project.write({ "clash.go": "package main\nvar _gyreHold int" });
  const { stdout, stderr } = await search(2);
  match(
    stderr,
    /but without switches at locks \(adding them failed: .*_gyreHold/,
  );
  match(stdout, unchecked);
});
