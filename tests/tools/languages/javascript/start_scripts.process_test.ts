/** Start scripts, substituted runners, and the programs that users build themselves. */
import { match, throws } from "node:assert/strict";
import { join, relative } from "node:path";
import { assertEquals } from "@std/assert";
import {
  programsFor,
  withProgramFor,
} from "../../../../lib/commands/picking/programs.ts";
import {
  resolveProgram,
  staleBuildOf,
} from "../../../../lib/commands/program/program.ts";
import { launch } from "../../../../lib/tools/languages/javascript/launch.ts";
import { GO, inFolder, PYTHON } from "../../../support/commands/folder.ts";
import { test } from "../../../support/permissions.ts";

const ELF = "\x7fELF";
const MAIN = "int main() {}";
const ignore = Deno.build.os !== "linux";

/** Returns the program for challenge 1. */
async function picked(files: Record<string, string>): Promise<string> {
  let path = "";
  await inFolder(files, async (folder) => {
    for (const name in files) {
      if (files[name]!.startsWith(ELF)) {
        Deno.chmodSync(join(folder, name), 0o755);
      }
    }
    path = await withProgramFor(
      "1",
      folder,
      (one) => Promise.resolve(relative(folder, one)),
      () => {},
    );
  });
  return path;
}

test({
  name: "a script gets the flags, variables and arguments of its start script",
  ignore,
  async fn() {
    for (
      const [start, expected] of Object.entries({
        "tsc && A='b c' node --watch -r ./b.js a.js x":
          "b c|-r DIR/b.js DIR/a.js|x",
        "NODE_OPTIONS='--import ./b.js' node a":
          "|--import file://DIR/b.js DIR/a.js|",
        "node --expose-gc b.js x": "|--expose-gc DIR/a.js|",
        "node $FLAGS a.js": "|DIR/a.js|",
      })
    ) {
      const manifest = JSON.stringify({ scripts: { start } });
      await inFolder(
        { "a.js": "", "b.js": "", "package.json": manifest },
        (folder) => {
          const { env, args, defaultArgs } = launch({
            path: join(folder, "a.js"),
            named: [],
            isStartable: false,
            locate: (name) => name,
          })!;
          assertEquals(
            [env?.["A"], args.join(" "), defaultArgs].join("|").replaceAll(
              folder,
              "DIR",
            ),
            expected,
          );
        },
      );
    }
  },
});

test("main in package.json needs no extension", async () => {
  assertEquals(
    await picked({ "package.json": '{"main":"a"}', "a.js": "process.stdin" }),
    "a.js",
  );
});

test({
  name: "a built executable runs, unless Gyre can start source",
  ignore,
  async fn() {
    for (
      const [manifest, source, built] of [
        ["CMakeLists.txt", "echo/main.cpp", "build/echo/echo"],
        ["build.zig", "src/echo.zig", "zig-out/bin/solutions"],
        [
          "stack.yaml",
          "src/Echo.hs",
          ".stack-work/install/x/3abc/9.4.7/bin/a-exe",
        ],
        [
          "a.cabal",
          "Main.hs",
          "dist-newstyle/build/x/ghc-9/a-0.1/x/a/build/a/a",
        ],
        ["dune-project", "bin/echo.ml", "_build/default/bin/echo.exe"],
        ["A/A.csproj", "A/Program.cs", "A/bin/Debug/net6.0/A.Echo"],
      ] as const
    ) {
      const files = {
        [manifest]: "",
        [source]: "",
        [built]: ELF,
        "build/CMakeFiles/a.out": ELF,
      };
      assertEquals(await picked(files), built);
    }
    const inC = { "echo.c": MAIN, "bin/echo": ELF };
    assertEquals(await picked({ ...inC, "echo.py": PYTHON }), "echo.py");
    assertEquals(await picked({ ...inC, "cmd/echo/main.go": GO }), "cmd/echo");
    assertEquals(await picked({ ...inC, "main.go": GO }), "");
    assertEquals(
      await picked({ "main.rb": 'require_relative "echo"', "echo.rb": "" }),
      "main.rb",
    );
  },
});

test("compiled JavaScript says if it is out of date, and gives way to its source", async () => {
  const node = "process.stdin.on();";
  const imports = `import "./b.js";\n${node}`;
  // The first file is the program, and the last one gets an edit.
  const cases: [Record<string, string>, pick: string][] = [
    [{ "build/echo.js": node, "src/echo.ts": node }, "src/echo.ts"],
    [{ "echo.js": node, "echo.ts": node }, "echo.ts"],
    [{
      "js/echo.js": imports,
      "js/b.js": "",
      "tsconfig.json": '{"compilerOptions":{"rootDir":"ts","outDir":"js"}}',
      "ts/echo.ts": imports,
      "ts/b.ts": "",
    }, "ts/echo.ts"],
    [{
      "echo.js": `wrap(require("./b"));\n${node}`,
      "echo.ts": imports,
      "b.js": "",
      "b.ts": "",
    }, "echo.ts"],
    [{ "out/echo.js": node, "echo.ts": imports, "b.ts": "" }, "echo.ts"],
    [{
      "echo.js": `${node}\n//# sourceMappingURL=map`,
      "map": '{"sources":["b.ts"]}',
      "b.ts": "",
    }, "echo.js"],
    [{ "echo.js": node, "echo.ts": `import "./gone.ts";\n${node}` }, "echo.js"],
  ];
  for (const [files, pick] of cases) {
    await inFolder(
      { ...files, "deno.json": "{}", "other.ts": "" },
      async (folder) => {
        const paths = Object.keys(files).map((name) => join(folder, name));
        for (const path of paths) Deno.utimeSync(path, 1, 1);
        assertEquals(staleBuildOf(paths[0]!), undefined);
        Deno.utimeSync(paths.at(-1)!, 2, 2);
        match(resolveProgram(paths[0]!, []).warning!, /older than its source/);
        const { picks } = await programsFor(["1"], ["all"], folder);
        const single = await withProgramFor(
          "1",
          folder,
          (one) => Promise.resolve(one),
          () => {},
        );
        assertEquals(
          [picks[0]!.program, single],
          Array(2).fill(join(folder, pick)),
        );
      },
    );
  }
});

test("source that isn't built gets a command that can build it", async () => {
  for (
    const [files, expected] of [
      [{ "lib/echo.ex": "", "mix.exs": "escript: []" }, /mix escript.build$/],
      [{ "lib/echo.ex": "", "mix.exs": "" }, /name that with --bin$/],
      [{ "a.c": MAIN, "Makefile": "a: a.c" }, / make$/],
      [{ "a.c": MAIN, "b.c": "", "Makefile": "test:" }, /-o a a.c b.c$/],
    ] as const
  ) {
    await inFolder(
      files,
      (folder) =>
        throws(
          () => resolveProgram(join(folder, Object.keys(files)[0]!), []),
          expected,
        ),
    );
  }
});

test("TypeScript is out of date if its runner loads old JavaScript", async () => {
  for (
    const [text, expected] of Object.entries({
      'import "./b.js";': ["deno", "ts-node"],
      'import "./between.js";': ["deno", "ts-node"],
      'import "./b";': ["ts-node"],
      'import type { B } from "./b.js";': [],
    })
  ) {
    const files = {
      "a.ts": text,
      "between.ts": 'import "./b.js";',
      "b.js": "",
      "b.ts": "",
    };
    await inFolder(files, (folder) => {
      const script = join(folder, "a.ts");
      Deno.utimeSync(join(folder, "b.js"), 1, 1);
      const runners = ["deno", "tsx", "ts-node"].filter((name) =>
        staleBuildOf(script, [name])
      );
      assertEquals(runners, expected, text);
      assertEquals(
        /whose import .*b\.js/.test(resolveProgram(script, []).warning!),
        runners.includes("deno"),
      );
    });
  }
});
