/** The programs in a repository, and the executables that users build themselves. */
import { assertEquals, assertThrows } from "@std/assert";
import { join, relative } from "node:path";
import {
  compilerCommand,
  toolsFor,
} from "../../../lib/tools/languages/build_tools.ts";
import {
  executableFor,
  executablesIn,
} from "../../../lib/tools/languages/executables.ts";
import { staleExecutable } from "../../../lib/tools/languages/stale_executable.ts";
import { programsIn } from "../../../lib/tools/languages/programs.ts";
import {
  ProgramError,
  UnreadyProgram,
} from "../../../lib/tools/languages/shared/program_errors.ts";
import { GO, PYTHON } from "../../support/commands/folder.ts";
import { test } from "../../support/permissions.ts";
import { folderWith, posixTest, touch } from "../../support/languages/fakes.ts";

const ELF = "\x7fELF";
const MAIN = "int main() {}";
const MAKE = { Makefile: "cc" };

function linuxTest(name: string, fn: () => void) {
  test({ name, fn, ignore: Deno.build.os !== "linux" });
}

/** Returns the kind and the true flags of each program, by its path. */
function found(files: Record<string, string>) {
  const folder = folderWith(files);
  return Object.fromEntries(
    programsIn(folder).map(({ path, kind, alias: _, ...flags }) => {
      const names = Object.entries(flags).filter(([, isSet]) => isSet).map((
        [name],
      ) => name);
      return [relative(folder, path) || ".", [kind, ...names].join(" ")];
    }),
  );
}

posixTest("programs: a file's text and name give its kind", () => {
  assertEquals(
    found({
      "a.py": `import gyre\n${PYTHON}`,
      "b.rb": "",
      "c.py": "",
      "cmd/echo/main.go": GO,
      "cmd/echo/util.go": "",
      "tool": "#!/usr/bin/env perl",
      "run": "#!/bin/bash",
      "x.wasm": "",
      "notes": "",
      "notes.txt": "#!/bin/sh",
      "large.py": PYTHON.padEnd(1_000_001),
      "node_modules/a.js": "",
      "gyre/deno.json": '{"name": "@gyre/node"}',
      "gyre/a.ts": "",
      "1/2/3/4/5/6/deep.rb": "",
      "1/2/3/4/5/6/7/deeper.rb": "",
    }),
    {
      "1/2/3/4/5/6/deep.rb": "script",
      "a.py": "program",
      "b.rb": "script",
      "c.py": "script ignoresInput",
      "cmd/echo": "program",
      "cmd/echo/util.go": "other",
      "large.py": "script ignoresInput",
      run: "other",
      tool: "program",
      "x.wasm": "other",
    },
  );
  assertEquals(found({ "main.go": GO, "b/main.go": GO, "a.c": "" }), {
    "a.c": "other",
    b: "program",
    "main.go": "program isAtTop",
  });
});

posixTest(
  "programs: an entry point must read stdin, at least through its imports",
  () => {
    assertEquals(
      found({
        "package.json": '{"bin": {"a": "a.js", "tool": "tool.js"}}',
        "a.js": 'import "./io";',
        "tool.js": "",
        "io/index.js": "stdin",
        "main.js": 'import "./util.js";',
        "util.js": 'import "./io/index.js";',
        "a.test.js": 'import "./main.js";',
      }),
      {
        "a.js": "program isDeclared",
        "a.test.js": "script",
        "io/index.js": "module",
        "main.js": "program",
        "tool.js": "script ignoresInput",
        "util.js": "module",
      },
    );
    assertEquals(found({ "pom.xml": "", "src/main/A.java": "void main(" }), {
      ".": "program isDeclared",
    });
  },
);

linuxTest(
  "programs: executables replace their source, and an unbuilt project is one program",
  () => {
    const built = {
      ...MAKE,
      "a.c": MAIN,
      "util.c": "",
      "test.c": MAIN,
      "build/a": ELF,
    };
    assertEquals(found(built), { "build/a": "program isDeclared" });
    assertEquals(found({ ...built, "b.c": MAIN }), {
      "a.c": "foreign",
      "b.c": "foreign",
      "build/a": "program isDeclared",
    });
    assertEquals(
      found({ ...built, "n.py": `stdin\n${PYTHON}` })["build/a"],
      "program",
    );
    assertEquals(found({ ...MAKE, "a.c": MAIN, "plot.py": PYTHON }), {
      ".": "program isDeclared",
      "plot.py": "program ignoresInput",
    });
    assertEquals(found({ ...MAKE, "a.c": MAIN, "b.hs": "" }), {
      "a.c": "foreign",
      "b.hs": "foreign",
    });
    assertEquals(found({ "a.c": MAIN }), { "a.c": "foreign" });
  },
);

linuxTest(
  "executables: each program has its newest build, and libraries, tests and Go don't count",
  () => {
    const folder = folderWith({
      "debug/a": ELF,
      "release/a": ELF,
      "id-gen/build/idgen": ELF,
      "elixir": "#!/usr/bin/env escript",
      "source.erl": "#!/usr/bin/env escript",
      "script": "#!/bin/sh",
      "lib.so": ELF,
      "a_test": ELF,
      "unmarked": ELF,
      "go": `${ELF}go:buildid`,
    });
    touch(join(folder, "release/a"), 1);
    Deno.chmodSync(join(folder, "unmarked"), 0o644);
    assertEquals(
      executablesIn(folder).map(({ path, alias }) =>
        `${relative(folder, path)} ${relative(folder, alias)}`
      ).sort(),
      ["elixir elixir", "id-gen/build/idgen id-gen", "release/a a"],
    );
  },
);

linuxTest(
  "executables: source means the program of its name, or the only one of its project",
  () => {
    const chosen = (files: Record<string, string>, name: string) => {
      const folder = folderWith(files);
      const path = executableFor(join(folder, name));
      return path && relative(folder, path);
    };
    const two = {
      ...MAKE,
      "unique-ids/main.c": MAIN,
      "b.c": MAIN,
      "util.c": "",
      "UniqueIds.out": ELF,
      other: ELF,
    };
    assertEquals(chosen(two, "unique-ids/main.c"), "UniqueIds.out");
    assertEquals(chosen({ ...MAKE, "a.c": MAIN, node: ELF }, "."), "node");
    assertEquals(
      [
        chosen({ "a.c": MAIN }, "."),
        chosen({ "a.c": "#!" }, "a.c"),
        chosen({ "a.py": "" }, "a.py"),
      ],
      [undefined, undefined, undefined],
    );
    assertThrows(
      () => chosen(two, "util.c"),
      ProgramError,
      "util.c is not a program: name ",
    );
    assertThrows(
      () => chosen({ ...MAKE, "a.c": MAIN, "b.c": MAIN, b: ELF }, "a.c"),
      UnreadyProgram,
      "  make",
    );
    assertThrows(
      () => chosen({ "a.c": MAIN, other: ELF }, "a.c"),
      UnreadyProgram,
      "cc -pthread -o a a.c",
    );
  },
);

linuxTest(
  "executables: an edit makes a program stale if it is its own, or if no build has followed",
  () => {
    const isStale = (times: Record<string, number>) => {
      const folder = folderWith({
        ...MAKE,
        "a.c": MAIN,
        "b.c": MAIN,
        "util.c": "",
        "build/made.c": "",
        "bin/own.c": "",
        "a.dll": "",
        a: ELF,
        "out/b": ELF,
      });
      for (const [name, seconds] of Object.entries(times)) {
        touch(join(folder, name), seconds);
      }
      return staleExecutable(join(folder, "a"))?.step.endsWith("make") ?? false;
    };
    assertEquals(
      [
        isStale({ "a.c": 1, "out/b": 2 }),
        isStale({ "util.c": 1 }),
        isStale({ "bin/own.c": 1 }),
      ],
      [true, true, true],
    );
    assertEquals(
      [
        isStale({ "b.c": 1 }),
        isStale({ "util.c": 1, "out/b": 1 }),
        isStale({ "build/made.c": 1 }),
        isStale({ "a.c": 1, "a.dll": 2 }),
      ],
      [false, false, false, false],
    );
    const folder = folderWith({
      "a.c": MAIN,
      a: ELF,
      "b.rs": "",
      b: `${ELF}\0/rustc/`,
      "c.rs": "",
      c: "#!/rustc/",
    });
    for (const name of ["a.c", "b.rs", "c.rs"]) touch(join(folder, name), 1);
    assertEquals(
      ["a", "b", "c"].map((name) =>
        staleExecutable(join(folder, name))?.step.split("\n").at(-1)
      ),
      ["  cc -pthread -o a a.c", "Build it again", undefined],
    );
  },
);

posixTest(
  "build tools: the outermost CMake project within the repository counts",
  () => {
    const folder = folderWith({
      ...MAKE,
      "r/.git": "",
      "r/CMakeLists.txt": "",
      "r/s/CMakeLists.txt": "",
      "r/s/mix.exs": "",
      "r/s/a.csproj": "",
      "r/b.csproj": "",
    });
    assertEquals(
      toolsFor(join(folder, "r/s")).map((
        { root, command },
      ) => [relative(folder, root), command]),
      [
        ["r/s", "dotnet build a.csproj"],
        ["r", "cmake -B build && cmake --build build"],
      ],
    );
    const loose = folderWith({
      "a.c": MAIN,
      "b.c": MAIN,
      "util.c": "",
      "c.zig": "fn main(",
    });
    assertEquals(
      ["a.c", "util.c", "c.zig"].map((name) =>
        compilerCommand(join(loose, name))
      ),
      ["cc -pthread -o a a.c util.c", undefined, undefined],
    );
  },
);
