/** `lib/tools/languages/` with the output and the programs of real runtimes. The projects' folder has a space in its name. */
import { assert, assertEquals } from "@std/assert";
import { match } from "node:assert/strict";
import { readFileSync } from "node:fs";
import { staleBuildOf } from "../../../lib/commands/program/program.ts";
import { LogErrors } from "../../../lib/tools/runner/log_errors.ts";
import { ThreadEvidence } from "../../../lib/tools/runner/threads/evidence.ts";
import { go } from "../../../lib/tools/languages/go/go.ts";
import type { Runtime } from "../../../lib/tools/languages/runtime.ts";
import { rust } from "../../../lib/tools/languages/rust/rust.ts";
import { Elf } from "../../../lib/tools/languages/shared/elf.ts";
import { echoInPython } from "../../support/gyre.ts";
import { PYTHON } from "../../support/process/transcript.ts";
import { seed } from "../../support/form.ts";
import { Project } from "../../support/source_project.ts";

const ECHO = `test 1 --time-limit 0.3 --rate 50 --seed ${seed}`;

async function logOf(project: Project, command: string) {
  const { stderr } = await project.run(["sh", "-c", command]);
  return stderr.split("\n").filter((line) => line !== "");
}

/** Returns the functions of a built program in which it takes locks. */
function lockersOf(project: Project, runtime: Runtime) {
  const elf = new Elf(readFileSync(`${project.folder}/node`));
  const sites = runtime.lockSites!(elf).at(-1)!;
  return elf.functions()
    .filter(({ start, end }) => sites.some((at) => start <= at && at < end))
    .map(({ name }) => name).join("\n");
}

/** Programs that fail in a library, which a closure in their second line calls. */
const CRASHES: Record<string, [source: string, command: string, RegExp]> = {
  "a.go": [
    `package main; import "strings"
func f[T any](T) { func() { strings.Repeat("", -1) }() }
func main() { f(struct{ a, b int }{}) }`,
    "go run a.go",
    /^panic: strings: negative .* \(\/.*my node\/a\.go:2\)$/,
  ],
  "a.py": [
    `import json\nf = lambda: json.loads("")\nf()`,
    `${PYTHON} a.py`,
    /JSONDecodeError: .* \(.*a\.py:2\)$/,
  ],
  "a.js": [
    `const f = () =>\n  require("fs").readFileSync("/none");\nf();`,
    "node a.js",
    /^Error: ENOENT.* \(\/.*my node\/a\.js:2:\d+\)$/,
  ],
  "A.java": [
    `class A { static <T> void f(T x) {
  Runnable r = () -> Integer.parseInt("x");
  r.run(); } public static void main(String[] a) { f(1); } }`,
    "javac A.java && java A",
    /NumberFormatException: .* \(A\.java:2\)$/,
  ],
  "long.rs": [
    `fn f(n: u32) {\n  assert!(n > 0, "expired"); f(n - 1) }\nfn main() { f(400) }`,
    "rustc -g long.rs && RUST_BACKTRACE=full ./long",
    /panicked at long\.rs:2:\d+: expired$/,
  ],
  "a.rs": [
    `fn f<T>(x: Option<T>) {\n  (|| { x.unwrap(); })() }\nfn main() { f::<u8>(None) }`,
    "rustc a.rs && ./a",
    /panicked at a\.rs:2:\d+: called `Option::unwrap/,
  ],
};

for (const [name, [source, command, error]] of Object.entries(CRASHES)) {
  Deno.test(`runtimes: the crash of ${name} is placed in the user's code`, async () => {
    using project = new Project({ [name]: source });
    const errors = new LogErrors();
    for (const line of await logOf(project, command)) errors.add(line);
    match(errors.crashReason()!.text, error);
  });
}

Deno.test("runtimes: a Go module on the disk is the user's, whatever its name and however it is reached", async () => {
  using project = new Project({
    "go.mod":
      "module app\ngo 1.21\nrequire (\nunique v0.0.0\nx.org/my.lib v1.0.0\n)\nreplace unique => ./ids\nreplace x.org/my.lib => ./lib\n",
    "ids/go.mod": "module unique\ngo 1.21\n",
    "ids/set/set.go": `package set
type Set[T any] struct{ Last T }
func (s *Set[T]) Add(v T, done chan bool) { go func() { s.Last = v; done <- true }() }`,
    "lib/go.mod": "module x.org/my.lib\ngo 1.21\n",
    "lib/lib.go": `package lib
import "sync"
var mutex sync.Mutex
//go:noinline
func Take() { mutex.Lock() }`,
    "main.go": `package main
import ("unique/set"; "x.org/my.lib")
type pair = struct{ a, b int }
func main() {
	lib.Take()
	s, done := &set.Set[pair]{}, make(chan bool)
	s.Add(pair{}, done); s.Add(pair{}, done); <-done; <-done
}`,
  });
  const evidence = new ThreadEvidence();
  const log = await logOf(project, "go build -race -o node . && ./node");
  log.forEach(evidence.follow("n0", () => true));
  const { name, file, line } = evidence.races[0]!.accesses[0].frame!;
  match(
    `${file}:${line} ${name}`,
    /my node\/ids\/set\/set\.go:3 .*Set\)\.Add\.func1$/,
  );
  const lockers = lockersOf(project, go);
  match(lockers, /^x\.org\/my%2elib\.Take$/m);
  match(lockers, /^unique\/set\./m);
});

Deno.test("runtimes: a Rust function is the user's, whatever its name and its types", async () => {
  using project = new Project({
    "a.rs": `use std::{io::Write, sync::Mutex};
static COUNT: Mutex<u8> = Mutex::new(0);
#[inline(never)] fn sync_and_reply() { *COUNT.lock().unwrap() += 1 }
#[inline(never)] fn generic(mut out: impl Write) { *COUNT.lock().unwrap() += 2; out.flush().unwrap() }
fn main() { sync_and_reply(); generic(std::io::stdout()) }`,
  });
  for (const flags of ["", "-C symbol-mangling-version=v0"]) {
    await logOf(project, `rustc -O ${flags} -o node a.rs`);
    const lockers = lockersOf(project, rust);
    match(lockers, /sync_and_reply/);
    match(lockers, /7generic/);
    assert(!/3std2io5stdio\w*(6__?print|4lock)/.test(lockers), lockers);
  }
});

Deno.test("runtimes: a script or a jar that the system can't start gets its interpreter, and a line", async () => {
  using project = new Project({
    "node.py": echoInPython("", ""),
    "node.js": `console.error("I am", process.argv[2])`,
    "A.java":
      `class A { public static void main(String[] a) { System.err.println("I am " + a[0]); } }`,
  });
  await logOf(
    project,
    "javac A.java && jar cfe node.jar A A.class && chmod +x node.jar",
  );
  const python = await project.gyre(`${ECHO} --bin node.py`);
  assertEquals(python.code, 0);
  match(
    python.stderr,
    /^gyre test: starting node.py with python3. Maelstrom needs more: .*#!.*chmod \+x .*\n$/,
  );
  for (
    const [file, more] of [
      ["node.js", /env node/],
      ["node.jar", /java -jar/],
    ] as const
  ) {
    const { stdout, stderr } = await project.gyre(`${ECHO} --bin ${file} it`);
    match(stdout, /I am it/);
    match(stderr, more);
  }
});

Deno.test("projects: Maven's jar with a main class runs, and one that is out of date says so", async () => {
  const source = "src/main/java/A.java";
  using project = new Project({
    "pom.xml": "",
    [source]:
      `class A { public static void main(String[] a) { System.err.println("I am A"); } }`,
  });
  await logOf(
    project,
    `javac -d target ${source} && cd target && jar cfe a-1.0.jar A A.class && jar cf library.jar A.class`,
  );
  const { stdout, stderr } = await project.gyre(`${ECHO} --bin .`);
  match(stdout, /I am A/);
  assertEquals(stderr, "gyre test: starting target/a-1.0.jar\n");
  Deno.utimeSync(`${project.folder}/target/a-1.0.jar`, 0, 0);
  match(
    (await project.gyre(`${ECHO} --bin .`)).stderr,
    /older than its source.*\n {2}mvn package/,
  );
});

Deno.test("projects: a jar without its dependencies gets a fix, and a complete one takes its place", async () => {
  using project = new Project({
    "pom.xml": "",
    "A.java": `class A { public static void main(String[] a) { new B(); } }
class B { B() { System.err.println("I am B"); } }`,
  });
  await logOf(project, "javac A.java && jar cfe a-1.0.jar A A.class");
  match(
    (await project.gyre(`${ECHO} --bin .`)).stdout,
    /Fix: .* a jar with its dependencies/,
  );
  await logOf(project, "jar cfe a-1.0-all.jar A A.class B.class");
  match((await project.gyre(`${ECHO} --bin .`)).stdout, /I am B/);
  // A newer jar that can't run doesn't win, and another name is no other program.
  await logOf(project, "mv a-1.0-all.jar app.jar && touch a-1.0.jar");
  match((await project.gyre(`${ECHO} --bin .`)).stdout, /I am B/);
});

Deno.test("projects: a jar replaces an older start script", async () => {
  const script = "build/install/a/bin/a";
  using project = new Project({
    "build.gradle": "",
    [script]: "#!/bin/sh",
    "A.java":
      `class A { public static void main(String[] a) { System.err.println("I am A"); } }`,
  });
  await logOf(project, "javac A.java && jar cfe a.jar A A.class");
  match((await project.gyre(`${ECHO} --bin .`)).stdout, /I am A/);
});

Deno.test("projects: verdicts, rows and JSON say which executable is older than its source", async () => {
  using project = new Project({
    "Makefile": "CC = cc\nall: echo ids",
    "echo.c": "int main() {}",
    "ids.c": "int main() {}",
  });
  match((await project.gyre("test all --bin .")).stderr, /\n {2}make\n/);
  await logOf(project, "make && sleep 0.1 && touch echo.c");
  const output = async (command: string) =>
    (await project.gyre(`${command} --bin .`)).stdout;
  match(await output("test all"), /^1 +echo +\(build older.*\n2 +ids +failed/m);
  for (const command of ["test", "sim", "leaks"]) {
    match(await output(`${command} 1`), /^\(build older than its source\)/);
  }
  assertEquals(
    JSON.parse(await output("test 1 --json")).staleBuild.file,
    "echo",
  );
});

/** Whether a build counts as old while one file is newer. */
function isStaleAfter(
  { folder }: Project,
  build: string,
  file: string,
): boolean {
  const later = new Date(Date.now() + 60_000);
  Deno.utimeSync(`${folder}/${file}`, later, later);
  const stale = staleBuildOf(`${folder}/${build}`);
  Deno.utimeSync(`${folder}/${file}`, 1, 1);
  return stale !== undefined;
}

Deno.test("projects: a binary in Go or Rust is old only after an edit of its own files", async () => {
  const files = {
    "go.mod": "module app\ngo 1.21",
    "a/main.go": 'package main\nimport "app/lib"\nfunc main() { lib.F() }',
    "a/a_test.go": "package main",
    "lib/lib.go": "package lib\nfunc F() { println(n) }",
    "lib/n.go": "package lib\nconst n = 1",
    "main.go": "package main\nfunc main() {}",
    "Cargo.toml": '[package]\nname = "a"\nversion = "0.1.0"',
    "src/main.rs": "mod m; fn main() {}",
    "src/m.rs": "",
    "src/unused.rs": "",
  };
  using project = new Project(files);
  const sourcesOf = (build: string) =>
    Object.keys(files).filter((file) => isStaleAfter(project, build, file));
  for (const flag of ["-ldflags=-s", "-trimpath"]) {
    await logOf(project, `go build ${flag} -o bin/a ./a`);
    assertEquals(sourcesOf("bin/a"), ["a/main.go", "lib/lib.go", "lib/n.go"]);
  }
  await logOf(project, "cargo build --target-dir target");
  assertEquals(sourcesOf("target/debug/a"), ["src/main.rs", "src/m.rs"]);
});

Deno.test("projects: a committed build is old only if its source has changed since", async () => {
  using project = new Project({ "a.js": "", "a.ts": "" });
  const commit =
    "git add . && git -c user.name=a -c user.email=a@example.com commit -m a";
  for (
    const [command, isStale] of [
      [`git init && ${commit}`, false],
      ["echo 1 > a.ts", true],
      [commit, true],
    ] as const
  ) {
    await logOf(project, command);
    assertEquals(isStaleAfter(project, "a.js", "a.ts"), isStale, command);
  }
});

Deno.test("Python: old bytecode hides no edit, and other bytecode stays", async () => {
  using project = new Project({
    "node.py": echoInPython("import kept\nfrom a.b import OK", "assert OK"),
    "a/b.py": "OK = 0",
    "kept.py": "",
  });
  const sameTime = "touch -t 202001010000 a/b.py";
  await logOf(
    project,
    `${sameTime} && ${PYTHON} -m compileall . && touch -d tomorrow __pycache__/*
    printf 'OK = 1' > a/b.py && ${sameTime}`,
  );
  const env = { PYTHONDONTWRITEBYTECODE: "1" };
  assertEquals((await project.gyre(`${ECHO} --bin node.py`, env)).code, 0);
  assertEquals(await logOf(project, "ls __pycache__/kept.*"), []);
});
