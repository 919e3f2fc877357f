/** The sources of built programs, and the errors of builds. These tests need no compiler. */
import { assertEquals, assertRejects, assertThrows } from "@std/assert";
import { Buffer } from "node:buffer";
import { join, relative, resolve } from "node:path";
import { sourcesOf } from "../../../lib/tools/languages/go/sources.ts";
import {
  libraryFiles,
  missingFunction,
} from "../../../lib/tools/languages/go/wasm_library.ts";
import type { Source } from "../../../lib/tools/languages/runtime.ts";
import { programFile } from "../../../lib/tools/languages/runtimes.ts";
import { rust } from "../../../lib/tools/languages/rust/rust.ts";
import {
  BuildFailure,
  runTool,
} from "../../../lib/tools/languages/shared/toolchain.ts";
import { GO, inFolder } from "../../support/commands/folder.ts";
import { test } from "../../support/permissions.ts";

test("Go: a program's own files are found, even after -trimpath or a move", () =>
  inFolder({
    "go.mod": "module nodes",
    "cmd/main.go": GO,
    "cmd/types.go": "type T int",
    "cmd/types_test.go": "type U int",
    "cmd/unused.go": GO,
    // The standard library and a dependency have files with these names.
    "proc.go": GO,
    "node.go": GO,
  }, (folder) => {
    const path = join(folder, "node");
    for (
      const [own, standard] of [
        [folder, "/go/src/"],
        ["/elsewhere", "/go/src/"],
        ["nodes", ""],
      ]
    ) {
      const text = [
        "path\tnodes/cmd\nmod\tnodes\t",
        `${standard}runtime/proc.go`,
        "/mod/lib@v1.0.0/node.go",
        `${own}/cmd/main.go`,
        "",
      ].join("\0");
      const sources = sourcesOf(
        path,
        programFile(path, () => Buffer.from(text)),
      );
      assertEquals(sources.map((one) => resolve(one)), [
        join(folder, "cmd/main.go"),
        join(folder, "cmd/types.go"),
      ], own);
    }
  }));

test("Go: WebAssembly is refused for an unknown library, and for a function that it lacks", () =>
  inFolder({ a: "\0os.Pipe\0", b: "\0os.Pipeline\0" }, (folder) => {
    assertThrows(() => libraryFiles(folder), BuildFailure);
    assertEquals(missingFunction(join(folder, "a")), "os.Pipe");
    assertEquals(missingFunction(join(folder, "b")), undefined);
  }));

test("Rust: a program's files come from Cargo's list, and may have spaces", () =>
  inFolder({ "node.d": "/p/node: /p/main.rs /my\\ lib/lib.rs\n" }, (folder) => {
    const path = join(folder, "node.exe");
    assertEquals(
      rust.sourcesOf?.(path, programFile(path, () => Buffer.alloc(0))),
      [join(folder, "node.rs"), "/p/main.rs", "/my lib/lib.rs"],
    );
  }));

test("the paths in a compiler's errors start at the working directory", () =>
  inFolder({ node: "" }, async (folder) => {
    const errors = (path: string) =>
      `${path}:1: wrong\n --> ${path}:2:3\nno_file:4`;
    const code = `console.error(${
      JSON.stringify(errors("node"))
    }); Deno.exit(1)`;
    const { output } = await assertRejects(
      () => runTool({ folder } as Source, [Deno.execPath(), "eval", code]),
      BuildFailure,
    );
    assertEquals(output, errors(relative(".", join(folder, "node"))));
  }));
