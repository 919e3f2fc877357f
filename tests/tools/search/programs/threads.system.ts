/** Data races, the stacks of stuck nodes, and the blind spots of a search, with real programs. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { doesNotMatch, match } from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { echoInPython, GYRE } from "../../../support/gyre.ts";
import { PYTHON } from "../../../support/process/transcript.ts";
import { bugsFile, Project } from "../../../support/source_project.ts";
import { auditClaims } from "../../../gallery/claims/audit.ts";
import { runsIn } from "../../../gallery/claims/run.ts";

const pathOf = (name: string) =>
  fileURLToPath(new URL(`../../../fixtures/threads/${name}`, import.meta.url));
const withFile = (name: string, others = {}) =>
  new Project({ [name]: Deno.readTextFileSync(pathOf(name)), ...others });
const withGo = (name: string) =>
  withFile(name, { "node.go": bugsFile("go/node.go") });

/** Three clients, each of which gets stuck once. */
const ECHO = "test 1 --time-limit 0.5 --rate 100 --concurrency 3 --seed 1";

async function assertRepeats(project: Project, stdout: string) {
  const stored = () =>
    ["history.jsonl", "node-logs/n0.log"]
      .map((name) => project.read(`store/latest/${name}`));
  const first = stored();
  const { code } = await project.gyre(/Repeat: .* (sim .*)/.exec(stdout)![1]!);
  assertEquals([code, stored()], [1, first]);
}

Deno.test("threads: a data race in Go fails a search, shrinks and repeats", async () => {
  using project = withGo("harmless_race.go");
  const { code, stdout } = await project.gyre("sim 2 --bin . --seeds 6");
  assertEquals(code, 1);
  match(stdout, /^Seed \d.* fails: n0 has a data race at harmless_race.go:16/);
  match(stdout, /Smallest failing run: 1 node, 2 requests/);
  match(
    stdout,
    /> 16 \| .*Data race: a (read|write)[^]*\nFix: hold the same mutex at both accesses\./,
  );
  doesNotMatch(stdout, /logged|runtime/);
  assertStringIncludes(
    project.read("store/latest/node-logs/n0.log"),
    "DATA RACE",
  );
  await assertRepeats(project, stdout);
  const halted = await project.gyre("sim 2 --bin . --shrink-seconds 0", {
    GORACE: "halt_on_error=1",
  });
  match(
    halted.stdout,
    /its race detector ended it[^]*> 16 \| .*Data race: a (read|write)/,
  );
});

Deno.test("threads: a data race under a read lock, or under a copied mutex, gets that advice", async () => {
  const source = Deno.readTextFileSync(pathOf("read_lock.go"));
  const copied = source.replaceAll("c *Counter", "c Counter").replace(
    /R(Lock|Unlock)/g,
    "$1",
  );
  const cases = [
    [source, /\nFix: a write needs Lock, but main.go:\d+ takes only RLock/],
    [copied, /\nFix: the method at main.go:\d+ gets a copy of its receiver/],
  ] as const;
  for (const [text, fix] of cases) {
    using project = new Project({ "main.go": text });
    // In seed 2, the race also loses an addition, and the verdict is about that.
    const { stdout } = await project.gyre(
      "sim 4 --node-count 1 --bin main.go --seed 3 --seeds 3",
    );
    match(stdout, fix);
    match(stdout, /\| +c.mu.R?Lock\(\) {2}← Still held at line/);
    assertEquals(runsIn(project.path("store/latest")).flatMap(auditClaims), []);
  }
});

Deno.test("threads: ThreadSanitizer fails a search, and is a hint in real and virtual time", async () => {
  using project = withFile("race.cpp");
  const flags = "-std=c++23 -g -fsanitize=thread -pthread -o node".split(" ");
  // Gyre quotes only the project's files, so this compiles the copy. Its header stays in the fixtures.
  await project.run([
    "g++",
    ...flags,
    "-I",
    pathOf("."),
    project.path("race.cpp"),
  ]);
  const accesses = /data race:\n( {2}race.cpp:10 {2}note {2}write\n){2}/;
  const { stdout } = await project.gyre(
    "sim 2 --bin node --seeds 6 --shrink-seconds 0",
  );
  match(stdout, /race.cpp:10, in note\n[^]*> 10 \| .*Data race: a write/);
  await assertRepeats(project, stdout);
  const test =
    "test -w unique-ids --node-count 1 --concurrency 8 --rate 500 --time-limit 0.5 --bin node";
  const real = await project.gyre(test);
  // On a busy machine, a note about CPU time comes before the hint.
  match(
    real.stdout,
    /^Valid.*\n(Gyre lacked CPU time.*\nFor figures.*\n)?Hint: Two accesses in n0/,
  );
  match(real.stdout, accesses);
  const strict = await project.gyre(`${test} --virtual-time --strict --seed 1`);
  match(strict.stdout, accesses);
  const fixed = await project.gyre("sim 2 --bin node --seeds 2 -- fixed");
  match(
    fixed.stdout,
    /\nNot checked: thread switches at locks \(Gyre has found no lock .*\) and leaks/,
  );
  assertEquals([real.code, strict.code, fixed.code], [0, 1, 0]);
});

Deno.test("threads: a search shows where the goroutines of a stuck node wait", async () => {
  using project = new Project({ "README": "" });
  const bugs = pathOf("../bugs/go");
  const { stdout } = await project.run(
    [
      ...GYRE,
      "sim",
      "3a",
      "--shrink-seconds=1",
      "--bin",
      bugs,
      "read-lock-twice",
    ],
  );
  match(stdout, /fails: n0 is stuck/);
  match(
    stdout,
    /goroutines of n0 wait for locks:\n {2}read_lock_twice.go:14 .* sync.RWMutex.RLock.*\n {2}read_lock_twice.go:19 .* sync.RWMutex.Lock/,
  );
  doesNotMatch(stdout, /logged|wait for locks:(\n .*)*node\.go/);
  match(project.read("store/latest/node-logs/n0.log"), /^SIGQUIT: quit/);
});

const STUCK = {
  "stuck.go": {
    command: "go build -o node stuck.go node.go",
    start: "./node",
    waits:
      "Three goroutines of n0 wait for locks:\n  stuck.go:22  main.func2  sync.Mutex.Lock  (3 goroutines)",
  },
  "stuck.py": {
    command: "true",
    start: "./stuck.py",
    waits:
      "Three threads of n0 wait for locks:\n  stuck.py:11  handle  lock.acquire()  (3 threads)",
  },
  "Stuck.java": {
    command: "javac Stuck.java",
    start: "java Stuck",
    waits:
      "Three threads of n0 wait for locks:\n  Stuck.java:9  Stuck.handle  ReentrantLock.lock\n  Stuck.java:9  Stuck.handle  synchronized        (2 threads)",
  },
};

Deno.test("threads: Go, Python and Java print their stacks behind a wrapper, and stay valid", async () => {
  await Promise.all(
    Object.entries(STUCK).map(async ([name, { command, start, waits }]) => {
      using project = withGo(name);
      project.write({ run: `#!/bin/sh\ncd "\${0%/*}"\n${start}\nexit $?` });
      await project.run(["sh", "-c", command]);
      for (const time of ["", " --virtual-time"]) {
        const { code, stdout } = await project.gyre(
          `${ECHO} --bin run --json${time}`,
        );
        const { hints, rejectedOutput } = JSON.parse(stdout);
        const [heading, request, ...stacks] = hints.at(-1).split("\n");
        assertStringIncludes(heading, "n0 may be stuck", name + time);
        assertStringIncludes(request, "result: no reply", name + time);
        assertEquals(stacks.join("\n"), waits, name + time);
        assertEquals([code, rejectedOutput], [0, []]);
      }
    }),
  );
});

Deno.test("threads: the advice for data races in WebAssembly finds one", async () => {
  using project = withGo("race.go");
  const search = "sim 2 --bin node.wasm --seed 1 --ops 1";
  await project.run([
    "sh",
    "-c",
    "GOOS=wasip1 GOARCH=wasm go build -o node.wasm *.go && go build -race -o node *.go",
  ]);
  const { stdout } = await project.gyre(search);
  const [, flag] = /go build -race, and add (.*?)\)/.exec(stdout)!;
  const test = await project.gyre(
    `sim 2 --bin node --seeds 3 --time-limit 1 --shrink-seconds 0 ${flag}`,
  );
  match(test.stdout, /n\d has a data race at race.go:10/);
});

Deno.test("threads: a deadlock that Go notices itself is shown in the same way", async () => {
  using project = withGo("stuck.go");
  const { stdout } = await project.gyre(
    `${ECHO} --virtual-time --bin . -- now`,
  );
  match(
    stdout,
    /n0 is deadlocked: [^]*\nOne goroutine of n0 waits for a lock:\n {2}stuck.go:14 {2}main {2}sync.Mutex.Lock\n/,
  );
});

Deno.test("threads: a search that passes says what it can't see in that program", async () => {
  using project = withGo("race.go");
  project.write({ "stuck.py": Deno.readTextFileSync(pathOf("stuck.py")) });
  await project.run(["go", "build", "-o", "node", "race.go", "node.go"]);
  const search = (line: string) => `sim ${line} --seed 1 --ops 1`;
  const unseen = ({ stdout }: { stdout: string }) =>
    /^Seed 1 passed.*\n(?:The partitions.*\n)?Not checked: (.*)\.\n/.exec(
      stdout,
    )?.[1]
      ?.replace(/ \(.*?\)/g, "") ?? stdout;
  project.write({ "alone.py": echoInPython("", "") });
  assertEquals(unseen(await project.gyre(search("1 --bin alone.py"))), "leaks");
  assertEquals(
    unseen(await project.gyre(search("1 --bin stuck.py"))),
    "races inside libraries, before Python 3.10, or without the GIL and leaks",
  );
  // Only the second seed holds threads up.
  const calm = await project.gyre(search("2 --bin node"));
  match(calm.stdout, /switches at locks \(no thread has stopped at one/);
  const crowded = await project.gyre("sim 2 --bin node --seeds 2 --ops 1");
  match(crowded.stdout, /\nNot checked: data races \(.*-race\) and leaks/);
  assertEquals(
    unseen(await project.gyre(search("2 --bin ."), { GYRE_NATIVE: "off" })),
    "thread switches in WebAssembly, data races and leaks",
  );
  // A filter makes ptrace (101) with POKEUSER (6) fail with EIO (5), or do nothing (0).
  for (const error of [5, 0]) {
    const machine = `import ctypes, os, struct, sys
code = ctypes.create_string_buffer(struct.pack("HBBI" * 6, 32,0,0,0, 21,0,3,101, 32,0,0,16, 21,0,1,6, 6,0,0,0x50000 + ${error}, 6,0,0,0x7fff0000))
libc = ctypes.CDLL(None); libc.prctl(38, 1, 0, 0, 0)
libc.prctl(22, 2, struct.pack("HP", 6, ctypes.addressof(code)))
os.execv(sys.argv[1], sys.argv[1:])`;
    const args = search("2 --bin node").split(" ");
    const { stdout } = await project.run([
      PYTHON,
      "-c",
      machine,
      ...GYRE,
      ...args,
    ]);
    match(stdout, /switches at locks \(this machine has no debug registers/);
  }
});

Deno.test("threads: a search names the node, the input and the stack of an endless loop", async () => {
  using project = withGo("loop.go");
  const { code, stdout } = await project.gyre(
    "sim 1 --bin . --seed 1",
  );
  match(stdout, /^No verdict for seed 1: n0 computes .* was {.*"type":"echo"/);
  match(stdout, /at +loop.go:[78] +retry\n +from +loop.go:15 +main.func1\n/);
  assertEquals(code, 3);
});

Deno.test("threads: a loop that logs ends the test with its line, and leaves a short log", async () => {
  const loop = `while "echo" in body: print("x" * 2000, file=sys.stderr)`;
  using project = new Project({ "node.py": echoInPython("", loop) });
  const { stdout } = await project.gyre(`${ECHO} --virtual-time --bin node.py`);
  match(stdout, /no verdict. n0 logs 32 MB [^]* at +node.py:5 /);
  const log = project.read("store/latest/node-logs/n0.log");
  assert(log.length < 5e6 && log.includes("[Gyre cut "));
});

Deno.test("threads: a loop that reads the clock gets its line, and ends a long test", async () => {
  using project = withGo("loop.go");
  project.write({
    "loop.go": project.read("loop.go").replace(
      "var kept []byte",
      'import "time"',
    ).replace(/kept = .*/, "time.Now()"),
  });
  const { stdout } = await project.gyre(`${ECHO} --virtual-time --bin .`);
  match(stdout, /at +loop.go:8 +retry\n/);
  const long = await project.gyre("test 1 --seed 1 --virtual-time --bin .");
  match(long.stdout, /n0 runs for 6 s [^]*at +loop.go:[78] +retry\n/);
});

Deno.test("threads: advice on races can be followed", async () => {
  using project = withGo("race.go");
  const { stdout } = await project.gyre("sim 2 --bin . --seeds 2 --ops 1", {
    CC: "no-such-compiler",
    CGO_ENABLED: "0",
  });
  match(stdout, /^All 2 seeds passed .*, with no race detector\./);
  match(stdout, /\nNot checked: data races \([^)]*install a C compiler/);

  const start =
    "import threading, time\nthreading.Thread(target=time.sleep, args=(99,), daemon=True).start()";
  project.write({
    "two.py": echoInPython(start, ""),
    "one.py": echoInPython("", ""),
  });
  const tested = async (file: string) =>
    (await project.gyre(`test 1 --virtual-time --time-limit 0.1 --bin ${file}`))
      .stdout;
  match(
    await tested("two.py"),
    /races, which virtual time can hide\./,
  );
  const searched = async (...program: string[]) =>
    (await project.run([...GYRE, "sim", "1", "--seeds=2", "--bin", ...program]))
      .stdout;
  match(
    await searched("two.py"),
    /Not checked: races inside libraries.*without the GIL/,
  );
  match(await searched("one.py"), /Not checked: leaks/);
  // With this option, Python ignores the variable that loads Gyre's pauses.
  match(
    await searched(PYTHON, "--", "-I", project.path("two.py")),
    /Not checked: races between threads/,
  );
  match(
    await tested("one.py"),
    /races, which virtual time can hide\./,
  );
});
