/** The line of a race between locked sections. `deno task verify bugs --switches 3` tries more bugs and seeds. */
import { assertEquals } from "@std/assert";
import { doesNotMatch, match } from "node:assert/strict";
import { byForm } from "../../../support/form.ts";
import { BUGS, folderOf, programOf } from "../../../fixtures/bugs/bugs.ts";
import { bugsFile, Project } from "../../../support/source_project.ts";

const SIM = "sim -w unique-ids --nodes 1 --seeds 500";
const GO = {
  "main.go": Deno.readTextFileSync(
    new URL("../../../fixtures/threads/overtaken.go", import.meta.url),
  ),
  "node.go": bugsFile("go/node.go"),
};
const LINES =
  /Cause: a goroutine of n0 was overtaken just before it took a lock\.\n.*\n {2}main\.go:29 +set\(&first, a\+1\)\n {2}main\.go:19 +mutex\.Lock\(\)\n {2}The run fails/;
const ignore = byForm(true, false);

Deno.test("overtaken: a stripped Go program gets the last lock of its race, in each place that shows the run", async () => {
  using project = new Project(GO);
  await project.run([
    "go",
    "build",
    "-ldflags=-s -w",
    "-o",
    "node",
    "main.go",
    "node.go",
  ]);
  const { stdout } = await project.gyre(`${SIM} --bin node -- once`);
  match(stdout, LINES);
  match(
    stdout,
    /> 19 \| .*← Overtaken here[^]*a goroutine waits [\d.]+ ms at main\.go:19\n/,
  );
  doesNotMatch(stdout, /Debug:/);
  match(
    project.read("store/latest/index.html"),
    /was overtaken[^]*line blamed" data-line="19"[^]*line related" data-line="29"[^]*a goroutine waits [\d.]+ ms at main\.go:19[^]*was held up/,
  );
  const { place } =
    JSON.parse(project.read("store/latest/results.json")).threadSwitch;
  assertEquals([place.node, place.frames[1].line], ["n0", 29]);
  const history = project.read("store/latest/history.jsonl");
  match(
    (await project.gyre(/Repeat: .* (sim .*)/.exec(stdout)![1]!)).stdout,
    LINES,
  );
  assertEquals(project.read("store/latest/history.jsonl"), history);
});

Deno.test("overtaken: Rust gets its line from source, and a race across an RPC gets none", async () => {
  using project = new Project({ "README": "" });
  await Deno.symlink(folderOf("rust"), `${project.folder}/bugs`);
  const atLocks = await project.gyre(`${SIM} --bin bugs -- check-then-act`);
  match(
    atLocks.stdout,
    /check_then_act\.rs:10 +let mut counter = .*\n {2}The run fails/,
  );
  const acrossRpc = await project.gyre(
    "sim 4 --bin bugs --seed 1001 --seeds 500 -- first-write-races",
  );
  match(acrossRpc.stdout, /overwrote[^]*Debug:/);
  doesNotMatch(acrossRpc.stdout, /overtaken|order of threads/);
});

Deno.test(
  "overtaken: WebAssembly gets the same lines",
  { ignore },
  async () => {
    using project = new Project(GO);
    const { stdout } = await project.gyre(`${SIM} --bin . -- once`, {
      GYRE_NATIVE: "off",
    });
    match(stdout, LINES);
  },
);

Deno.test("overtaken: a failure that needs two switches gets no line", {
  ignore,
}, async () => {
  using project = new Project(GO);
  const { stdout } = await project.gyre(`${SIM} --bin . -- twice`);
  match(stdout, /\nSeen: the failure depends on the order of goroutines\.\n/);
  doesNotMatch(stdout, /overtaken|Debug:/);
});

Deno.test(
  "overtaken: a built program gets its function, or its line if it has lines",
  { ignore },
  async () => {
    using project = new Project({ "README": "" });
    const { bin } = programOf(
      BUGS.find(({ language }) => language === "rust-debug")!,
    );
    match(
      (await project.gyre(`${SIM} --bin ${bin} -- check-then-act`)).stdout,
      /took a lock\.\n {2}main::check_then_act::run.*\n.*\n {2}For the line, /,
    );
    await project.run([
      "g++",
      "-g",
      "-pthread",
      `${folderOf("cpp")}/main.cpp`,
      "-o",
      "node",
    ]);
    match(
      (await project.gyre(`${SIM} --bin node -- check-then-act`)).stdout,
      /check_then_act\.h:\d+ .*lock.*\n {2}The run fails/,
    );
  },
);

Deno.test("overtaken: two writes that the network could swap get no line", {
  ignore,
}, async () => {
  using project = new Project({ "README": "" });
  await Deno.symlink(folderOf("go"), `${project.folder}/bugs`);
  const { stdout } = await project.gyre(
    "sim 4 --concurrency 2n --bin bugs --seed 501 --seeds 500 -- lock-released-across-rpc",
    { GYRE_NATIVE: "off" },
  );
  match(stdout, /fails: .* the sum of all additions/);
  doesNotMatch(stdout, /overtaken|order of goroutines/);
});
