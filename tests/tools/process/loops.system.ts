/** The line of an endless loop, with real programs. */
import { assertEquals } from "@std/assert";
import { doesNotMatch, match } from "node:assert/strict";
import { echoInPython } from "../../support/gyre.ts";
import { bugsFile, Project } from "../../support/source_project.ts";

const ECHO = "test 1 --time-limit 0.5 --rate 100 --concurrency 1 --seed 1";
const withLoops = () =>
  new Project({
    "loops.go": Deno.readTextFileSync(
      new URL("../../fixtures/threads/loops.go", import.meta.url),
    ),
    "node.go": bugsFile("go/node.go"),
  });
/** Returns the innermost place of each stack that is shown. */
const places = ({ stdout }: { stdout: string }) =>
  [...stdout.matchAll(/^ +at +(\S+)/gm)].map(([, place]) => place);

Deno.test("loops: the line is the same with -race and in gyre leaks, and idle goroutines are left out", async () => {
  using project = withLoops();
  for (const command of ["sim", "leaks"]) {
    const run = await project.gyre(`${command} 1 --seed 1 --bin . -- computes`);
    assertEquals(places(run), ["loops.go:25"], run.stdout);
  }
});

Deno.test("loops: in real time, only a busy node is shown as running", async () => {
  using project = withLoops();
  const busy = await project.gyre(`${ECHO} --bin . -- computes`);
  match(busy.stdout, /n0 was still running:\n(.*\n)?.* loops.go:2[45] /);
  assertEquals(places(await project.gyre(`${ECHO} --bin . -- waits`)), []);
});

Deno.test("loops: Python gets its line in real time, without its sleeping thread", async () => {
  using project = new Project({
    "node.py": echoInPython(
      "import threading, time; threading.Thread(target=lambda: time.sleep(99)).start()",
      `while "echo" in body: body = dict(body)`,
    ),
  });
  assertEquals(places(await project.gyre(`${ECHO} --bin node.py`)), [
    "node.py:5",
  ]);
});

Deno.test("loops: WebAssembly that only writes to stderr gets its line", async () => {
  using project = withLoops();
  const run = await project.gyre(`${ECHO} --virtual-time --bin . -- writes`, {
    GYRE_NATIVE: "off",
  });
  assertEquals(places(run), ["loops.go:29"], run.stdout);
});

Deno.test("loops: gyre leaks shows the stacks of a node that floods, without the probe", async () => {
  using project = withLoops();
  const { stdout } = await project.gyre("leaks 1 --seed 1 --bin . -- floods");
  match(stdout, /too many to measure[^]*from +loops.go:33 /);
  doesNotMatch(stdout, /gyre_probe/);
});
