/** The sites that the probes report for dependencies, and the users' settings that they must not disturb. */
import { match } from "node:assert/strict";
import { mkdirSync } from "node:fs";
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";
import { assertEquals } from "@std/assert";
import { go } from "../../../lib/tools/languages/go/go.ts";
import { javascript } from "../../../lib/tools/languages/javascript/javascript.ts";
import { jvm } from "../../../lib/tools/languages/jvm/jvm.ts";
import type {
  Runtime,
  Site,
  Source,
} from "../../../lib/tools/languages/runtime.ts";
import { rust } from "../../../lib/tools/languages/rust/rust.ts";
import { parseProbeLine } from "../../../lib/tools/languages/shared/probe.ts";
import { siteTable } from "../../../lib/tools/leaks/by_line/words/sites.ts";
import { findProgram } from "../../../lib/tools/process/find_program.ts";
import { outcome } from "../../support/outcome.ts";
import { Project } from "../../support/project.ts";
import { sitesOf, withProbe } from "../../support/languages/probed.ts";

function write(project: Project, files: Record<string, string>): void {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(`${project.dir}/${path}`), { recursive: true });
    project.write(path, text);
  }
}

function sourceOf({ compiler }: Runtime, { dir }: { dir: string }): Source {
  return { compiler: compiler!, typed: dir, folder: dir, file: undefined };
}

/** Describes the sites in the dependencies that `main` has called. Those of a leaky library's table end with "leaks". */
function described({ probe }: Runtime, sites: readonly Site[]): string[] {
  const lines = sites
    .filter(({ file, dependency }) => dependency && /\bmain\.\w+$/.test(file!))
    .map(({ line, dependency, calls = "", unit }) => {
      const [, leaking] = probe!.leakyLibrary?.calls.exec(calls) ?? [];
      return [line, dependency, leaking ? `${leaking} leaks` : calls, unit]
        .filter(Boolean).join(" ");
    });
  return [...new Set(lines)].sort();
}

Deno.test("Go's probe tells the library's table from its other memory", async () => {
  await using project = new Project();
  const name = "github.com/jepsen-io/maelstrom/demo/go";
  const library = fileURLToPath(
    new URL("../../fixtures/leaks/go/library", import.meta.url),
  );
  // Neither name in this path makes the code a dependency.
  const app = "x@v2/vendor/app";
  write(project, {
    [`${app}/go.mod`]: `module app\ngo 1.21
require ${name} v0.0.0\nreplace ${name} => "${library}"
require example.com/table v0.0.0\nreplace example.com/table => ../table`,
    [`${app}/../table/go.mod`]: "module example.com/table",
    [`${app}/../table/table.go`]:
      "package table\nfunc New() []int { return make([]int, 99) }",
    [`${app}/main.go`]: `package main
import ("context"; "os"; "example.com/table"; maelstrom "${name}")
type sent struct{}
func (sent) MarshalJSON() ([]byte, error) { println("ready"); return []byte("{}"), nil }
var n, kept = maelstrom.NewNode(), []int{}
func main() {
  n.RPC("n1", struct{ Type string }{}, nil) // encoding/json remembers this type
  kept = table.New()
  go func() { n.SyncRPC(context.Background(), "n1", sent{}) }()
  os.Stdin.Read([]byte{0})
}`,
  });
  const bin = `${project.dir}/node`;
  const source = sourceOf(go, { dir: `${project.dir}/${app}` });
  await outcome(["go", "mod", "vendor"], { cwd: source.folder });
  await go.compiler!.build({
    source,
    target: "plain",
    output: bin,
    isProbed: true,
  });
  const sites = await sitesOf(withProbe(go, project.dir, bin));
  assertEquals(described(go, sites.filter(({ line }) => line! > 6)), [
    `7 ${name} Node.RPC`,
    `7 ${name} RPC leaks`,
    "8 example.com/table New",
    `9 ${name} Node.SyncRPC`,
    `9 ${name} Node.SyncRPC goroutine`,
    `9 ${name} SyncRPC leaks`,
  ]);
});

Deno.test("Rust's probe names crates, tasks, and the table of maelstrom-node", async () => {
  await using project = new Project();
  const [tokio, maelstrom] = ["tokio-1.0.0-rc.1", "maelstrom-node-0.1.6"]
    .map((name) => `registry/src/index/${name}/lib.rs`) as [
      string,
      string,
    ];
  const manifest = (
    name: string,
    target: string,
    path: string,
  ) => `package = { name = "${name}", version = "0.1.0", edition = "2021" }
    ${target}\nname = "${name}"\npath = "${path}"\n[dependencies]`;
  // These imitate the crates: they have the same paths of functions.
  write(project, {
    [tokio]: `
      pub mod runtime { pub mod task { pub mod core {
        pub struct Cell<T>(T);
        impl<T> Cell<T> { pub fn new(future: T) -> Box<Self> { Box::new(Cell(future)) } }
      } } }
      pub fn spawn<T>(future: T) -> impl Sized { runtime::task::core::Cell::new(future) }
      pub fn poll<T: Default>(task: fn(&mut T)) -> impl FnOnce() -> T {
        move || { let mut state = T::default(); task(&mut state); state }
      }
      pub fn channel() -> Box<u64> { Box::new(1) }`,
    [maelstrom]: `
      #[derive(Default)]
      pub struct Runtime { table: Vec<Box<u64>>, output: String }
      impl Runtime {
        pub fn call(&mut self) { rpc::rpc(self) }
        pub fn call_async(&self) { std::thread::spawn(tokio::poll(rpc::rpc)).join().map(std::mem::forget).unwrap() }
        pub fn send_raw(&mut self) { self.output.push_str(&"x".repeat(self.output.len() + 9)) }
        pub fn insert_rpc_sender(&mut self, sender: Box<u64>) { self.table.push(sender) }
      }
      mod rpc {
        pub fn rpc(runtime: &mut super::Runtime) {
          runtime.insert_rpc_sender(tokio::channel());
          runtime.send_raw();
        }
      }`,
    "main.rs": `#![forbid(unsafe_code)] #![deny(warnings)] fn main() {
      let mut runtime = maelstrom::Runtime::default();
      runtime.call();
      let _task = tokio::spawn(7u64);
      let _channel = tokio::channel();
      let _trace = std::backtrace::Backtrace::force_capture(); // it allocates while it holds a lock
      runtime.call_async();
      eprintln!("ready");
      std::io::stdin().lines().next();
    }`,
  });
  write(project, {
    "Cargo.toml": `${manifest("node", "[[bin]]", "main.rs")}
      tokio.path = "${dirname(tokio)}"
      maelstrom.path = "${dirname(maelstrom)}"
      [profile.release]
      opt-level = 0`,
    [`${dirname(tokio)}/Cargo.toml`]: manifest("tokio", "[lib]", "lib.rs"),
    [`${dirname(maelstrom)}/Cargo.toml`]: `${
      manifest("maelstrom", "[lib]", "lib.rs")
    }
      tokio.path = "../../../../${dirname(tokio)}"`,
  });
  const [bin, source] = [`${project.dir}/node`, sourceOf(rust, project)];
  await rust.compiler!.build({
    source,
    target: "plain",
    output: bin,
    isProbed: true,
  });
  const sites = await sitesOf(withProbe(rust, project.dir, bin, { source }));
  assertEquals(described(rust, sites), [
    "3 maelstrom-node Runtime::call",
    "3 maelstrom-node call leaks",
    "4 tokio spawn task",
    "5 tokio channel",
  ]);
  const spawned = sites.filter(({ name }) => name === "rpc")
    .map((site) => ({ ...site, objects: 1, bytes: 8 }));
  match(
    siteTable(spawned)[0]!,
    /lib\.rs:\d+ +in function rpc .*inside Runtime::call_async of maelstrom-node/,
  );
  project.write(
    "main.rs",
    "#[global_allocator] static OWN: std::alloc::System = std::alloc::System; fn main() {}",
  );
  match(
    await rust.compiler!.build({
      source,
      target: "plain",
      output: bin,
      isProbed: true,
    }),
    /without a probe \(adding it failed: .*global_allocator/,
  );
  // The wrapper for Node.js leaves a compiled program of that name alone.
  assertEquals(withProbe(javascript, project.dir, bin, { source }).bin, bin);
});

Deno.test("JavaScript's probe names the package and its function, in Node.js and in Deno", async () => {
  await using project = new Project();
  write(project, {
    "node_modules/@some/parser/index.cjs": `
      function fill() { return new Array(5000).fill(0.5); }
      exports.parse = function parse() { return fill(); };`,
    "main.mjs": `import parser from "./node_modules/@some/parser/index.cjs";
      function handle() { globalThis.kept = parser.parse(); console.error("ready"); }
      setTimeout(handle, 501); // after the probe's first timer, which starts the profiler
      setInterval(() => {}, 1e6);`,
  });
  const main = `${project.dir}/main.mjs`;
  const readHeap = javascript.probe!.reader!();
  const read = (text: string) => parseProbeLine(text) ?? readHeap(text);
  const reports = await Promise.all([
    sitesOf(
      withProbe(javascript, project.dir, findProgram("node")!),
      [main],
      read,
    ),
    sitesOf(withProbe(javascript, project.dir, Deno.execPath()), [
      `-R=${project.dir}`,
      main,
    ], read),
  ]);
  for (const sites of reports) {
    assertEquals(described(javascript, sites), ["2 @some/parser parse"]);
  }
});

Deno.test("Go's probe reports although the program has replaced os.Stderr and its variables", async () => {
  await using project = new Project();
  write(project, {
    "go.mod": "module app\ngo 1.21",
    "main.go": `package main
import "os"
func main() { os.Stderr = os.Stdout; os.Clearenv(); println("ready"); os.Stdin.Read([]byte{0}) }`,
  });
  const output = `${project.dir}/node`;
  const source = sourceOf(go, project);
  await go.compiler!.build({ source, target: "plain", output, isProbed: true });
  await sitesOf(withProbe(go, project.dir, output));
});

Deno.test("Rust's probe takes no signal that the program waits for", async () => {
  await using project = new Project();
  write(project, {
    "main.rs": `extern "C" {
      fn pthread_sigmask(how: i32, set: &[u64; 16], old: usize) -> i32;
      fn sigwait(set: &[u64; 16], signal: &mut i32) -> i32;
      fn kill(process: u32, signal: i32) -> i32;
    }
    const SIG_BLOCK: i32 = 0;
    const SIGUSR1: i32 = 10;
    fn main() {
      let _kept = std::hint::black_box(Box::new(1));
      let mut set = [0; 16];
      set[0] = 1 << (SIGUSR1 - 1);
      unsafe { pthread_sigmask(SIG_BLOCK, &set, 0) };
      eprintln!("ready");
      for _ in 0..6000 { // a minute
        unsafe { kill(std::process::id(), SIGUSR1) };
        std::thread::sleep(std::time::Duration::from_millis(10));
        unsafe { sigwait(&set, &mut 0) };
      }
    }`,
  });
  const output = `${project.dir}/node`;
  const source = { ...sourceOf(rust, project), file: "main.rs" };
  await rust.compiler!.build({
    source,
    target: "plain",
    output,
    isProbed: true,
  });
  await sitesOf(withProbe(rust, project.dir, output));
});

Deno.test("JavaScript's probe stays out of a process whose stderr is its stdout", async () => {
  await using project = new Project();
  const { bin, env, requests } = withProbe(
    javascript,
    project.dir,
    findProgram("node")!,
  );
  Deno.writeTextFileSync(requests, ".");
  // This timer comes after the probe's first one.
  const code = "setTimeout(() => console.log(7), 600)";
  const { stdout } = await outcome([
    "sh",
    "-c",
    '"$@" 2>&1',
    "sh",
    bin,
    "-e",
    code,
  ], { env });
  assertEquals(stdout, "7\n");
});

Deno.test("Node.js runs with its permission model, which forbids a probe", async () => {
  await using project = new Project();
  const node = findProgram("node")!;
  const { stdout: help } = await outcome([node, "--help"]);
  const [flag] = /--(experimental-)?permission\b/.exec(help)!;
  const code = ["-p", "process.title"];
  for (const [args, options] of [[[flag], ""], [[], flag]] as const) {
    const { bin, env } = withProbe(javascript, project.dir, node, {
      env: { NODE_OPTIONS: `--title=mine ${options}` },
    });
    for (const command of [[bin], ["env", "node"]] as const) {
      const { stdout, stderr } = await outcome([...command, ...args, ...code], {
        env,
      });
      assertEquals(stdout, "mine\n", stderr);
    }
  }
});

Deno.test("Java keeps the user's options, but SIGQUIT can't end it", async () => {
  await using project = new Project();
  const { bin, env } = withProbe(jvm, project.dir, findProgram("java")!, {
    env: {
      JAVA_TOOL_OPTIONS: "-XX:MaxInlineLevel=3",
      _JAVA_OPTIONS: "-XX:MaxInlineSize=4",
    },
  });
  const { stderr } = await outcome([
    bin,
    "-Xrs",
    "-XX:+PrintFlagsFinal",
    "-version",
  ], { env });
  assertEquals(
    ["MaxInlineLevel", "MaxInlineSize", "ReduceSignalUsage"]
      .map((name) => RegExp(` ${name} += (\\w+)`).exec(stderr)?.[1]),
    ["3", "4", "false"],
  );
});
