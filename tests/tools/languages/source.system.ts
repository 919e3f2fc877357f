/** `--bin` with source code in Go and Rust. */
import { assert, assertEquals } from "@std/assert";
import { match, notEqual } from "node:assert/strict";
import { existsSync, readdirSync } from "node:fs";
import { sourceAt } from "../../../lib/tools/languages/source.ts";
import { GYRE } from "../../support/gyre.ts";
import { bugsFile, Project } from "../../support/source_project.ts";

const ECHO = "test 1 --virtual-time --time-limit 1";
const MODULE = { "go.mod": "module example\ngo 1.21\n" };
const NODE = bugsFile("go/node.go");

/** An echo node that needs `node.go`, and logs its name and its path. */
const goMain = (name: string) => `package main
import "os"
func main() {
	println("${name}", os.Args[0])
	node := NewNode()
	node.Handle("echo", func(body Body) Body { return Body{"echo": body["echo"]} })
	node.Run()
}`;
/** Programs that end at once. Gyre then quotes their name. */
const goExit = (name: string) =>
  `package main\nfunc main() { println("I am ${name}") }`;
const rustExit = (name: string) => `fn main() { eprintln!("I am ${name}"); }`;
const crate = (name: string) =>
  `[package]\nname = "${name}"\nversion = "0.1.0"\n`;

async function assertBuilds(project: Project, bin: string, name: string) {
  const { stdout, stderr } = await project.gyre(`${ECHO} --bin ${bin}`);
  match(stdout + stderr, RegExp(`I am ${name}\\b`));
}

async function assertRefuses(project: Project, bin: string, error: RegExp) {
  const { code, stderr } = await project.gyre(`${ECHO} --bin ${bin}`);
  match(stderr, error);
  assertEquals(code, 254);
}

Deno.test("source: a Go package is built outside its folder, and --json prints only JSON", async () => {
  using project = new Project({
    ...MODULE,
    "main.go": goMain("a"),
    "node.go": NODE,
  });
  const { code, stdout, stderr } = await project.gyre(`${ECHO} --bin . --json`);
  assertEquals([code, JSON.parse(stdout).passed], [0, true]);
  match(stderr, /^Built \. with go build\.\nDetails/);
  assertEquals(
    readdirSync(project.folder).sort(),
    ["go.mod", "main.go", "node.go", "store"],
  );
});

Deno.test("source: Repeat names it, and gets the same program at the same path; old builds go", async () => {
  using project = new Project({ "main.go": goMain("a"), "node.go": NODE });
  const stored = () =>
    ["node-logs/n0.log", "history.jsonl"]
      .map((name) => project.read(`store/latest/${name}`));
  const { stdout, stderr } = await project.gyre("sim 1 --bin main.go --seed 2");
  assertEquals(stderr, "Built main.go with go build -race.\n");
  const first = stored();
  const [, repeat] = /Repeat: .* (sim 1 --bin main\.go .*)/.exec(stdout)!;
  project.write({ "main.go": goMain("b") });
  await project.gyre(repeat!);
  notEqual(stored()[0]!.slice(1), first[0]!.slice(1));
  project.write({ "main.go": goMain("a") });
  await project.gyre(repeat!);
  assertEquals(stored(), first);
  assertEquals(readdirSync(`${project.cache}/gyre/programs`).length, 1);
});

Deno.test("source: a build leaves the program of a running command alone", async () => {
  using project = new Project({ "main.go": goMain("a"), "node.go": NODE });
  await project.gyre(`${ECHO} --bin .`);
  const path = project.read("store/latest/node-logs/n0.log").slice(2).trim();
  Deno.writeTextFileSync(path.replace(/node$/, String(Deno.pid)), "");
  const both = await Promise.all(
    [1, 2].map(() => project.gyre(`${ECHO} --bin .`)),
  );
  assertEquals(both.map(({ code }) => code), [0, 0]);
  project.write({ "main.go": goMain("b") });
  await project.gyre(`${ECHO} --bin .`);
  assert(existsSync(path));
});

Deno.test("source: without the race detector or native virtual time, gyre sim builds what works", async () => {
  using project = new Project({ "main.go": goMain("a"), "node.go": NODE });
  const search = "sim 1 --bin . --seeds 2";
  const plain = await project.gyre(search, { CGO_ENABLED: "0" });
  match(
    plain.stderr,
    /^Built \. with go build, as -race failed \(.*cgo.*\)\.\n$/,
  );
  const wasm = await project.gyre(search, { GYRE_NATIVE: "off" });
  match(
    wasm.stderr,
    /^Built \. with GOOS=wasip1 GOARCH=wasm go build and switches at locks, as GYRE_NATIVE=off .*: unset that variable\.\nBuilt \. with go build -race\.\n$/,
  );
  assertEquals([plain.code, wasm.code], [0, 0]);
});

Deno.test("source: a Go file names one of several programs", async () => {
  using project = new Project({
    ...MODULE,
    "shared/a.go": "package main\nfunc main() { say() }",
    "shared/b.go": goExit("b"),
    "shared/say.go": 'package main\nfunc say() { println("I am a") }',
    "apart/c.go": goExit("c"),
    "apart/d.go": "package main\nvar d int\nfunc main() {}",
    "apart/of_d.go": "package main\nvar e = d",
  });
  await assertRefuses(project, "shared", /one of shared\/a.go, shared\/b.go/);
  await assertBuilds(project, "shared/a.go", "a");
  await assertBuilds(project, "apart/c.go", "c");
  await assertRefuses(project, ".", /challenge 1: name one of apart\/c.go, /);
});

Deno.test("source: a Go workspace with one program needs no further name", async () => {
  using project = new Project({
    "go.work": "go 1.21\nuse ./app\nuse ./lib\n",
    "app/go.mod": "module app\ngo 1.21\n",
    "app/cmd/main.go": 'package main\nimport "lib"\nfunc main() { lib.Say() }',
    "lib/go.mod": "module lib\ngo 1.21\n",
    "lib/lib.go": 'package lib\nfunc Say() { println("I am lib") }',
  });
  await assertBuilds(project, ".", "lib");
  await assertRefuses(project, "lib", /lib has no program/);
});

Deno.test("source: a compiler's error and a missing compiler are wrong arguments", async () => {
  using project = new Project({
    "go/main.go": "package main\nfunc main() { missing() }",
    "rust/Cargo.toml": crate("one"),
    "rust/src/main.rs": "fn main() { missing() }",
  });
  const { code, stdout, stderr } = await project.gyre("sim 1 --bin go --json");
  assertEquals([code, JSON.parse(stdout).verdict], [2, "not-started"]);
  match(stderr, /^#.*\ngo\/main.go:2:15: undefined: missing\ngyre sim: .*\n$/);
  await assertRefuses(project, "rust", /error\[E0425\][^]*src\/main.rs:1:13/);
  const wasm = await project.gyre("sim 1 --bin go", { GYRE_NATIVE: "off" });
  match(wasm.stderr, /undefined: missing\n.*can't be built with go/);
  const bare = await project.gyre(`${ECHO} --bin go`, { PATH: project.folder });
  match(bare.stderr, /^gyre test: .*, but go is not in the PATH: .*\n$/);
  assertEquals(bare.code, 254);
});

Deno.test("source: Cargo's workspaces, packages and programs, and a single file of Rust", async () => {
  using project = new Project({
    "all/Cargo.toml": '[workspace]\nmembers = ["one", "two"]\n',
    "all/one/Cargo.toml": crate("one"),
    "all/one/src/main.rs": rustExit("one"),
    "all/two/Cargo.toml": crate("two"),
    "all/two/src/bin/x.rs": rustExit("x"),
    "all/two/src/bin/y.rs": rustExit("y"),
    "alone.rs": rustExit("alone"),
  });
  await assertRefuses(
    project,
    "all",
    /challenge 1: .* all\/two\/src\/bin\/x.rs,/,
  );
  await assertBuilds(project, "all/one", "one");
  await assertBuilds(project, "all/two/src/bin/y.rs", "y");
  await assertBuilds(project, "alone.rs", "alone");
  assert(!existsSync(`${project.folder}/all/target`));
});

Deno.test("source: Cargo's examples, its default program, and a root outside the default members", async () => {
  using project = new Project({
    "Cargo.toml": `${
      crate("root")
    }default-run = "y"\n[workspace]\nmembers = ["one"]\ndefault-members = ["one"]\n`,
    "src/bin/x.rs": rustExit("x"),
    "src/bin/y.rs": rustExit("y"),
    "examples/z.rs": rustExit("z"),
    "one/Cargo.toml": crate("one"),
    "one/src/main.rs": rustExit("one"),
  });
  const [old, recent] = [15, 13].map((days) => {
    const path = `${project.cache}/gyre/cargo/${days}`;
    const time = new Date(Date.now() - days * 86_400_000);
    Deno.mkdirSync(path, { recursive: true });
    Deno.utimeSync(path, time, time);
    return path;
  });
  await assertBuilds(project, ".", "y");
  await assertBuilds(project, "examples/z.rs", "z");
  assertEquals([existsSync(old!), existsSync(recent!)], [false, true]);
});

Deno.test("source: the user's GOOS and GOARCH don't reach the build", async () => {
  using project = new Project({ ...MODULE, "main.go": goExit("a") });
  const env = { GOOS: "windows", GOARCH: "arm64" };
  match((await project.gyre(`${ECHO} --bin .`, env)).stdout, /I am a/);
});

Deno.test("source: a Go file that the shell runs is a program", async () => {
  using project = new Project({ "run.go": "//usr/bin/env echo I am sh >&2\n" });
  Deno.chmodSync(`${project.folder}/run.go`, 0o755);
  await assertBuilds(project, "run.go", "sh");
});

Deno.test("source: all tests a module for each challenge, and each row keeps its report", async () => {
  using project = new Project({
    "1-echo/go.mod": MODULE["go.mod"],
    "1-echo/main.go": goMain("a"),
    "1-echo/node.go": NODE,
    "2-ids/main.go": goExit("ids"),
    "4/main.go": "package main\nfunc main() { missing() }",
    "kafka-a.py": "main()",
  });
  const { code, stdout } = await project.gyre(
    "test all --bin . --virtual-time --time-limit 1 --verbose",
  );
  assertEquals(code, 255);
  match(stdout, /^1 +1-echo +passed.*\n2 +2-ids +failed: .*\n3a +no program\n/);
  match(stdout, /\n4 +4 +doesn't build\n5a +kafka-a.py +failed: /);
  match(stdout, /\n== 4\n[^=]*undefined: missing/);
  const [, report] = /\n== 2\n[^]*?Details: (\S+)/.exec(stdout)!;
  match(project.read(report!), /I am ids/);
});

Deno.test("source: a long build says that it has started", async () => {
  // This compiler ends only after that line.
  using project = new Project({
    "main.rs": rustExit("a"),
    "bin/rustc":
      "#!/bin/sh\nuntil grep Building log >&2; do sleep 0.1; done; exit 1",
  });
  Deno.chmodSync(`${project.folder}/bin/rustc`, 0o755);
  await project.run(
    [
      "sh",
      "-c",
      'timeout 60 "$@" 2>log',
      "sh",
      ...GYRE,
      "test",
      "1",
      "--bin",
      "main.rs",
    ],
    { PATH: `${project.folder}/bin:${Deno.env.get("PATH")}` },
  );
  match(project.read("log"), /^Building main\.rs …\n[^]*can't be built/);
});

Deno.test("source: a table builds a program once, and a seed gives the same runs on each core", async () => {
  using project = new Project({
    ...MODULE,
    "main.go": goMain("a"),
    "node.go": NODE,
  });
  const play = async (jobs: number) => {
    const { stdout, stderr } = await project.gyre(
      `test 1 3b 4 --bin . --virtual-time --time-limit 1 --seed 5 --json --jobs ${jobs}`,
    );
    assertEquals(stderr.match(/^Built /gm)!.length, 1);
    return stdout.trim().split("\n").map((line) => {
      const { challenge, verdict, figures, findings } = JSON.parse(line);
      return { id: challenge.id, verdict, figures, findings };
    });
  };
  const inTurn = await play(1);
  assertEquals(inTurn.map(({ id }) => id), ["1", "3b", "4"]);
  assertEquals(inTurn[0]!.verdict, "valid");
  assertEquals(await play(2), inTurn);
});

Deno.test("source: Ctrl-C ends all rows of a table, and leaves no process behind", async () => {
  // Each node ignores SIGTERM and the end of its input. The first one of challenge 2 interrupts Gyre.
  const script = `import os, signal, sys, time
signal.signal(signal.SIGTERM, signal.SIG_IGN)
open(sys.argv[1], "a").write(f"{os.getpid()}\\n")
for line in sys.stdin:
    if '"generate"' in line and '"dest":"n0"' in line: os.kill(os.getppid(), signal.SIGINT); break
    if '"init"' in line: answer(line)
time.sleep(600)`;
  const answer = `import json
def answer(line):
    m = json.loads(line)
    body = {"type": "init_ok", "in_reply_to": m["body"]["msg_id"]}
    print(json.dumps({"src": m["dest"], "dest": m["src"], "body": body}), flush=True)
`;
  using project = new Project({ "node.py": answer + script });
  const { code, stdout } = await project.run([
    ...GYRE,
    ..."test 1 2 3d --time-limit 3 --bin node.py --".split(" "),
    `${project.folder}/pids`,
  ]);
  assertEquals(code, 2);
  match(stdout, /\n2 .*interrupted\n3d .*interrupted\n/);
  const pids = project.read("pids").trim().split("\n");
  assertEquals(pids.length, 4);
  assertEquals(pids.filter((pid) => existsSync(`/proc/${pid}`)), []);
});

Deno.test("source: a Cargo program gets its required features", async () => {
  using project = new Project({
    "Cargo.toml": `${
      crate("a")
    }[features]\nx = []\ny = []\n[[bin]]\nname = "a"\nrequired-features = ["x", "y"]\n`,
    "src/main.rs": rustExit("a"),
  });
  await assertBuilds(project, ".", "a");
});

Deno.test("source: a Go module is built although go.work doesn't list it", async () => {
  using project = new Project({
    "go.work": "go 1.21\nuse ./a\n",
    "a/go.mod": "module a\ngo 1.21\n",
    "b/go.mod": "module b\ngo 1.21\n",
    "b/main.go": goExit("b"),
  });
  await assertBuilds(project, "b", "b");
});

Deno.test("source: a debug build keeps rustflags that are a string", async () => {
  using project = new Project({
    "Cargo.toml": crate("a"),
    ".cargo/config.toml": '[build]\nrustflags = "--cfg own"',
    "src/main.rs": `#[cfg(own)] ${rustExit("a")}`,
  });
  const source = sourceAt(project.folder)!;
  await source.compiler.build({
    source,
    target: "debug",
    output: `${project.folder}/a`,
    isProbed: false,
  });
});

for (const runner of ["tsx@4.23.18", "ts-node@10.9.2"]) {
  Deno.test(`source: TypeScript that needs CommonJS runs with ${runner}, also in virtual time`, async () => {
    using project = new Project({
      "package.json": "{}",
      "tsconfig.json":
        '{ "compilerOptions": { "module": "commonjs", "target": "es2022" } }',
      "echo.ts":
        'import { name } from "./name";\nif (require.main === module) console.error("I am", name);',
      "name.ts": 'export const name: string = "a";',
    });
    await project.run(["npm", "add", "-D", runner, "typescript@6.0.3"]);
    await assertBuilds(project, ".", "a");
  });
}
