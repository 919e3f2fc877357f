/** `gyre sim` in real time, with real programs. */
import { assertEquals, assertThrows } from "@std/assert";
import { doesNotMatch, match } from "node:assert/strict";
import process from "node:process";
import { echoInPython, GYRE } from "../../../support/gyre.ts";
import { bugsFile, Project } from "../../../support/source_project.ts";

const OFF = { GYRE_NATIVE: "off" };

Deno.test("real time: a script runs without virtual time, with few open files", async () => {
  using project = new Project({ "node.py": echoInPython("", "") });
  const search = "sim 1 --nodes 8 --seeds 6 --time-limit 2 --bin node.py";
  const { code, stdout, stderr } = await project.run(
    [
      "/bin/sh",
      "-c",
      'ulimit -n 72; exec "$@"',
      "sh",
      ...GYRE,
      ...search.split(" "),
    ],
    OFF,
  );
  match(stderr, /\ngyre sim: running in real time, as GYRE_NATIVE=off .*\n$/);
  match(
    stdout,
    /^All 6 seeds passed.*\nNot checked: .* rare timings .* n \+= 1/,
  );
  doesNotMatch(stdout, /only at system calls/);
  assertEquals(code, 0);
});

Deno.test("real time: Go in WebAssembly also gets runs with the race detector", async () => {
  using project = new Project({
    "race.go": Deno.readTextFileSync(
      new URL("../../../fixtures/threads/race.go", import.meta.url),
    ),
    "node.go": bugsFile("go/node.go"),
  });
  const search = "sim 2 --bin . --seeds 2 --shrink-seconds 0";
  const { code, stdout } = await project.gyre(search, OFF);
  match(stdout, /^Seed \d+ fails: n\d has a data race at race.go:1[01]/);
  const again = await project.gyre(
    /Repeat: .* (sim .*)/.exec(stdout)![1]!,
    OFF,
  );
  // In real time, the race may also cause a duplicate id, which is then the headline.
  match(again.stdout, /n\d has a data race at race.go:1[01]/);
  assertEquals([code, again.code], [1, 1]);
});

Deno.test("real time: it is the next step after no verdict, and refuses WebAssembly", async () => {
  const stops = "import os, signal; os.kill(os.getpid(), signal.SIGSTOP)";
  using project = new Project({ "node.py": stops, "node.wasm": "\0asm" });
  const { stdout } = await project.gyre("sim 1 --bin node.py");
  match(stdout, /^No verdict[^]*\nTo search in real time: .* --real-time\n$/);
  const wasm = await project.gyre("sim 1 --bin node.wasm --real-time");
  match(wasm.stderr, /--real-time can't run WebAssembly/);
});

Deno.test("real time: Ctrl-C leaves no process behind", async () => {
  // Each node ignores SIGTERM and the end of its input. The fourth interrupts Gyre.
  const node = `import os, signal, sys, time
signal.signal(signal.SIGTERM, signal.SIG_IGN)
with open(sys.argv[1], "a") as file: file.write(f"{os.getpid()}\\n")
if len(open(sys.argv[1]).readlines()) == 4: os.kill(os.getppid(), signal.SIGINT)`;
  const stays = "\ntime.sleep(60)";
  using project = new Project({ "node.py": echoInPython(node, "") + stays });
  const { code, stdout } = await project.run([
    ...GYRE,
    ..."sim 1 --real-time --bin node.py --".split(" "),
    `${project.folder}/pids`,
  ]);
  match(stdout, /^Interrupted after/);
  assertEquals(code, 130);
  for (const pid of project.read("pids").trim().split("\n")) {
    assertThrows(() => process.kill(Number(pid), 0));
  }
});
