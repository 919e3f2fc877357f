/** With the real toolchains, a saved build never hides a change. */
import { assertEquals } from "@std/assert";
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { compiler as go } from "../../../lib/tools/languages/go/build.ts";
import type { Source } from "../../../lib/tools/languages/runtime.ts";
import { compiler as rust } from "../../../lib/tools/languages/rust/build.ts";
import {
  folderWith,
  sourceIn,
  touch,
  withVariables,
} from "../../support/languages/fakes.ts";

/** Builds a source, and returns the output of its program. */
async function outputOf(source: Source): Promise<string> {
  const output = join(folderWith(), "node");
  const order = { source, target: "plain", output, isProbed: false } as const;
  await source.compiler.build(order);
  return execFileSync(output, { encoding: "utf8" });
}

/** Changes a file, but neither its size nor its time. */
function edit({ folder }: Source, file: string, from: string, to: string) {
  const path = join(folder, file);
  Deno.writeTextFileSync(path, Deno.readTextFileSync(path).replace(from, to));
  touch(path, 0);
}

Deno.test("Rust: a change of a module, an included file or a variable gives a new program", async () => {
  const folder = folderWith({
    "src/main.rs": `#[cfg(not(debug_assertions))] #[path = "../m.rs"] mod m;
#[cfg(debug_assertions)] mod m { pub const N: u8 = 0; }
fn main() { print!("{}{}{}", m::N, include_str!("text"), option_env!("WORD").unwrap_or("")) }`,
    "src/text": "a",
    "m.rs": "pub const N: u8 = 1;",
  });
  using _ = withVariables({ XDG_CACHE_HOME: folder });
  const source = sourceIn(join(folder, "src"), rust, "main.rs");
  const twice = () => Promise.all([outputOf(source), outputOf(source)]);
  assertEquals(await twice(), ["1a", "1a"]);
  assertEquals(await outputOf(source), "1a");
  assertEquals([...Deno.readDirSync(`${folder}/gyre/builds`)].length, 1);
  edit(source, "../m.rs", "1", "2");
  assertEquals(await twice(), ["2a", "2a"]);
  edit(source, "text", "a", "b");
  assertEquals(await outputOf(source), "2b");
  using _word = withVariables({ WORD: "!" });
  assertEquals(await outputOf(source), "2b!");
});

Deno.test("Rust: a change of a C library gives a new program", async () => {
  const folder = folderWith({
    "main.rs":
      `#[link(name = "n", kind = "static")] extern "C" { fn n() -> i32; }
fn main() { print!("{}", unsafe { n() }) }`,
    "n.c": "int n() { return 1; }",
  });
  using _ = withVariables({ XDG_CACHE_HOME: folder, LIBRARY_PATH: folder });
  const source = sourceIn(folder, rust, "main.rs");
  for (const number of ["1", "2"]) {
    edit(source, "n.c", "1", number);
    execFileSync("cc", ["-fPIC", "-c", "n.c"], { cwd: folder });
    execFileSync("ar", ["rcs", "libn.a", "n.o"], { cwd: folder });
    assertEquals(await outputOf(source), number);
  }
});

Deno.test("Go: a change of a package or a flag gives a new program", async () => {
  const folder = folderWith({
    "go.mod": "module m\ngo 1.27\n",
    "main.go":
      'package main\nimport ("os"; "m/p")\nvar word string\nfunc main() { os.Stdout.WriteString(p.N + word) }',
    "p/p.go": 'package p\nconst N = "1"',
  });
  const source = sourceIn(folder, go);
  const twice = () => Promise.all([outputOf(source), outputOf(source)]);
  assertEquals(await twice(), ["1", "1"]);
  edit(source, "p/p.go", "1", "2");
  assertEquals(await twice(), ["2", "2"]);
  using _ = withVariables({ GOFLAGS: "-ldflags=-X=main.word=!" });
  assertEquals(await outputOf(source), "2!");
});

Deno.test("Go: a change of a C library gives a new program", async () => {
  const folder = folderWith({
    "main.go":
      'package main\n// #cgo LDFLAGS: ${SRCDIR}/c/n.o\n// int n();\nimport "C"\nimport "fmt"\nfunc main() { fmt.Print(C.n()) }',
    "c/n.c": "int n() { return 1; }",
  });
  const source = sourceIn(folder, go);
  for (const number of ["1", "2"]) {
    edit(source, "c/n.c", "1", number);
    execFileSync("cc", ["-c", "n.c"], { cwd: join(folder, "c") });
    assertEquals(await outputOf(source), number);
  }
});
