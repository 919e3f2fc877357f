/** The facts that each language gives to the rest of Gyre: its tools, signals, marks and advice. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { match } from "node:assert/strict";
import { join } from "node:path";
import {
  compilerCommand,
  toolsFor,
} from "../../../lib/tools/languages/build_tools.ts";
import { c } from "../../../lib/tools/languages/c.ts";
import { dotnet } from "../../../lib/tools/languages/dotnet.ts";
import { go } from "../../../lib/tools/languages/go/go.ts";
import { haskell } from "../../../lib/tools/languages/haskell.ts";
import { jvm } from "../../../lib/tools/languages/jvm/jvm.ts";
import { otherInterpreter } from "../../../lib/tools/languages/other_interpreter.ts";
import { python } from "../../../lib/tools/languages/python/python.ts";
import type {
  Coverage,
  Runtime,
} from "../../../lib/tools/languages/runtime.ts";
import {
  all,
  allAdvice,
  findKnownFix,
  RUNTIMES,
  variablesFor,
  wasmExample,
} from "../../../lib/tools/languages/runtimes.ts";
import { rust } from "../../../lib/tools/languages/rust/rust.ts";
import { readSourceFile } from "../../../lib/tools/languages/source_file.ts";
import { EMBEDDED } from "../../../lib/tools/util/embedded.ts";
import { folderWith, posixTest } from "../../support/languages/fakes.ts";

/** Returns the paths of the members that are an empty text, list or object. */
function emptyMembers(value: unknown, path: string): string[] {
  if (value === "") return [path];
  if (typeof value !== "object" || !value || value instanceof RegExp) return [];
  const entries = Object.entries(value);
  if (entries.length === 0) return [path];
  return entries.flatMap(([key, item]) => emptyMembers(item, `${path}.${key}`));
}

Deno.test("a runtime leaves out what it lacks, so none of its names, lists and texts is empty", () => {
  assertEquals(emptyMembers(RUNTIMES, "RUNTIMES"), []);
});

Deno.test("each kind of script has its interpreter, and Windows prefers the Python of a virtual environment", () => {
  const commandFor = (name: string) =>
    all("scripts").find(({ files }) => files.test(name))?.interpreter.join(" ");
  assertEquals(
    ["a.py", "a.jar", "a.rb", "a.js", "a.dll"].map(commandFor),
    ["python3", "java -jar", "ruby", "node", "dotnet"],
  );
  assertEquals(python.scripts!.aliases, ["python", "py", "python3"]);
  const interpreterOf = (extension: string) =>
    otherInterpreter.scripts!.launch!({
      path: `a.${extension}`,
      named: [],
      isStartable: false,
      locate: (name) => name,
    })?.interpreter;
  assertEquals(
    ["rb", "pl", "php", "lua", "exs", "jl", "rkt", "txt"].map(interpreterOf),
    ["ruby", "perl", "php", "lua", "elixir", "julia", "racket", undefined],
  );
});

Deno.test("each runtime that prints its stacks has a signal for that, and a word for its threads", () => {
  const formats = [python, jvm, go].map(({ stacks }) => stacks!);
  assertEquals(formats.map(({ signal, unit }) => [signal, unit]), [
    ["SIGABRT", "thread"],
    ["SIGQUIT", "thread"],
    ["SIGQUIT", "goroutine"],
  ]);
  assertEquals(
    [["a", "..."], ["a"]].map(python.stacks!.isPartial!),
    [true, false],
  );
  assertEquals(
    [go.hasFramePointers, python.observer!.isPortable],
    [true, true],
  );
});

posixTest(
  "a program in an unknown language gets the advice and variables of all",
  () => {
    assertEquals(allAdvice("launcher"), ["go run", "cargo run"]);
    assertEquals(
      wasmExample(),
      "as in GOOS=wasip1 GOARCH=wasm go build -o node.wasm",
    );
    assertEquals(variablesFor({ A: "a", NO_COLOR: "" }), {
      A: "a",
      NO_COLOR: "1",
      PYTHONFAULTHANDLER: "1",
    });
  },
);

Deno.test("only the crashes that beginners meet have a fix", () => {
  match(
    findKnownFix("OSError: [WinError 10038] not a socket") ?? "",
    /^on Windows, select/,
  );
  match(
    findKnownFix(
      undefined,
      "NoClassDefFoundError: A. ClassNotFoundException",
    ) ?? "",
    /^that class is not on the class path/,
  );
  assertEquals(findKnownFix("KeyError: 1", undefined), undefined);
});

Deno.test("a collection that changes during a loop needs a copy or a lock, in each language's terms", () => {
  const copies = {
    "RuntimeError: dictionary changed size during iteration": "list(d.items())",
    "RuntimeError: dictionary keys changed during iteration": "list(d.items())",
    "RuntimeError: OrderedDict mutated during iteration": "list(d.items())",
    "RuntimeError: deque mutated during iteration": "list(items)",
    "RuntimeError: Set changed size during iteration": "list(items)",
    "java.util.ConcurrentModificationException (A.java:8)":
      "new ArrayList<>(map.keySet())",
    "a.rb:3:in `block': can't add a new key into hash during iteration (RuntimeError)":
      "hash.to_a",
    "System.InvalidOperationException: Collection was modified; enumeration operation may not execute.":
      "items.ToList()",
  };
  for (const [error, copy] of Object.entries(copies)) {
    const fix = findKnownFix(error) ?? "";
    assert(fix.includes(`a copy, such as ${copy}`), error);
    match(fix, /another thread .* lock/);
  }
});

Deno.test("in Go, a loop may change its own map, so only a mutex helps", () => {
  match(
    findKnownFix("fatal error: concurrent map iteration and map write") ?? "",
    /^lock the same mutex/,
  );
});

Deno.test("each blind spot has its kind, its bugs and a next step", () => {
  const search: Coverage = {
    runtime: undefined,
    machine: "real",
    detectsRaces: false,
    hasThreads: true,
    locks: "stopped",
  };
  const lookFor = (example: string) =>
    `thread-races; races between threads; look for ${example} without a lock, and for a lock that is released between a check and an update`;
  const atLocks = { machine: "traced", detectsRaces: true } as const;
  // deno-fmt-ignore
  const cases: [Runtime, Partial<Coverage>, string][] = [
    [c, {}, "data-races; data races; build with -g -fsanitize=thread"],
    [go, {}, "data-races; data races; build with go build -race"],
    [go, { machine: "wasm" }, "data-races; data races; build with go build -race, and add --real-time"],
    [go, { ...atLocks, locks: "none-found" }, "thread switches at locks; Gyre has found no lock in your code"],
    [go, { ...atLocks, locks: "no-breakpoints" }, "thread switches at locks; this machine has no debug registers: search on another one"],
    [go, { ...atLocks, locks: "not-reached" }, "thread switches at locks; no thread has stopped at one: try more seeds"],
    [rust, {}, "races between atomic operations; look for a load followed by a store, in place of fetch_add"],
    [haskell, {}, "thread-races; races between threads; look for a read and a write of an IORef or MVar in separate steps"],
    [jvm, {}, lookFor("n++")],
    [dotnet, {}, lookFor("n++")],
    [otherInterpreter, {}, lookFor("n += 1")],
    [python, { pauses: "none" }, lookFor("n += 1")],
    [python, { pauses: "anywhere" }, "races inside libraries or without the GIL; look for shared data without a lock"],
    [python, { pauses: "at-calls" }, "races inside libraries, before Python 3.10, or without the GIL; look for shared data without a lock"],
  ];
  for (const [runtime, changes, text] of cases) {
    const spots = runtime.blindSpots({ ...search, ...changes });
    assertEquals(spots.map((spot) => Object.values(spot).join("; ")), [text]);
  }
});

Deno.test("a leaky library explains its leak, and its fix ends with the code in a fence", () => {
  const [inGo, inRust] = [go.probe!.leakyLibrary!, rust.probe!.leakyLibrary!];
  assertEquals(
    [inGo.cause(), inGo.cause("Read"), inRust.cause()],
    [
      "RPC of Maelstrom's Go library removes its callback only when the reply comes",
      "Read of Maelstrom's Go library removes its callback only when the reply comes",
      "the crate maelstrom-node removes a call from its table only when the reply comes",
    ],
  );
  const fence = "```";
  assertEquals(
    [inGo.details, inRust.details],
    [
      `${EMBEDDED["go/fix/fix.md"]}\n${fence}go\n${
        EMBEDDED["go/fix/call.go"]
      }${fence}\n`,
      `${EMBEDDED["rust/fix/fix.md"]}\n${fence}rust\n${
        EMBEDDED["rust/fix/calls.rs"]
      }${fence}\n`,
    ],
  );
});

posixTest(
  "Rust: a program's sources are the file of its name, and those in Cargo's rule",
  () => {
    const folder = folderWith({ "a.d": "/t/a: /src/main.rs /my\\ src/b.rs\n" });
    const sourcesOf = (name: string) =>
      rust.sourcesOf!(join(folder, name), undefined as never);
    assertEquals(
      [sourcesOf("a.wasm"), sourcesOf("b")],
      [
        [join(folder, "a.rs"), "/src/main.rs", "/my src/b.rs"],
        [join(folder, "b.rs")],
      ],
    );
  },
);

posixTest("each manifest has its build command, if it builds a program", () => {
  // deno-fmt-ignore
  const cases: [manifest: string, text: string, command?: string][] = [
    ["a.sln", "", "dotnet build a.sln"],
    ["a.csproj", "", "dotnet build a.csproj"],
    ["stack.yaml", "", "stack build"],
    ["cabal.project", "", "cabal build all"],
    ["a.cabal", "", "cabal build all"],
    ["mix.exs", "escript: []", "mix deps.get && mix escript.build"],
    ["mix.exs", ""],
    ["rebar.config", "escript", "rebar3 escriptize"],
    ["dune-project", "", "dune build"],
    ["build.zig", "", "zig build"],
    ["Package.swift", "", "swift build"],
    ["a.nimble", "", "nimble build"],
    ["shard.yml", "", "shards build"],
    ["conanfile.txt", "CMakeToolchain", "conan install . -of build -b missing && cmake --preset conan-release && cmake --build --preset conan-release"],
    ["CMakeLists.txt", "", "cmake -B build && cmake --build build"],
    ["meson.build", "", "meson setup build && meson compile -C build"],
    ["Makefile", "gcc", "make"],
    ["Makefile", "go build"],
  ];
  for (const [manifest, text, command] of cases) {
    const folder = folderWith({ ".git": "", [manifest]: text });
    assertEquals(
      toolsFor(folder).map(({ root, command }) => [root, command]),
      command ? [[folder, command]] : [],
    );
  }
});

posixTest(
  "a file without a project is compiled with its neighbours that have no main",
  () => {
    const main = "int main() {}";
    const folder = folderWith({
      "a.c": main,
      "other.c": main,
      "shared.c": "",
      "a.cc": main,
      "a.cpp": main,
      "a.hs": "main = x",
      "a.zig": "fn main() {}",
    });
    assertEquals(
      ["a.c", "a.cc", "a.cpp", "a.hs", "a.zig", "shared.c"].map((name) =>
        compilerCommand(join(folder, name))
      ),
      [
        "cc -pthread -o a a.c shared.c",
        "c++ -std=c++23 -pthread -o a a.cc",
        "c++ -std=c++23 -pthread -o a a.cpp",
        "ghc -threaded -o a a.hs",
        undefined,
        undefined,
      ],
    );
  },
);

posixTest(
  "only files of at most 1 MB are searched, and a folder or a missing file is no source",
  () => {
    const script = (bytes: number) => "main()\n".padEnd(bytes);
    const folder = folderWith({
      "fits.py": script(1_000_000),
      "large.py": script(1_000_001),
      "folder.py/a": "",
    });
    assertEquals(
      ["fits.py", "large.py", "folder.py", "missing.py"].map((name) =>
        readSourceFile(join(folder, name))?.kind
      ),
      ["program", "script", undefined, undefined],
    );
  },
);

posixTest(
  "Python: the probe has all of Gyre's modules, and none of another language",
  () => {
    const folder = folderWith();
    const modules = join(folder, "gyre-python");
    const load = python.probe!.install!(folder, undefined as never);
    assertEquals(load({ A: "a" }), { A: "a", PYTHONPATH: modules });
    assertStringIncludes(
      Deno.readTextFileSync(join(modules, "_gyre_probe/walk.py")),
      "def ",
    );
    const strangers = [...Deno.readDirSync(modules)].filter(({ name }) =>
      !/^(_gyre_|sitecustomize|pyproject)/.test(name)
    );
    assertEquals(strangers, []);
  },
);
