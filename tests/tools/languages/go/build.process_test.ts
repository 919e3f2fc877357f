/** The commands with which Go's programs are built. A fake takes the place of Go. */
import {
  assert,
  assertEquals,
  assertRejects,
  assertStringIncludes,
} from "@std/assert";
import { basename, join } from "node:path";
import process from "node:process";
import { compiler } from "../../../../lib/tools/languages/go/build.ts";
import { findInputs } from "../../../../lib/tools/languages/go/inputs.ts";
import { adviseOnRaces } from "../../../../lib/tools/languages/go/race_advice.ts";
import {
  libraryFiles,
  replaceableRoot,
} from "../../../../lib/tools/languages/go/wasm_library.ts";
import type { Target } from "../../../../lib/tools/languages/runtime.ts";
import { textOf } from "../../../../lib/tools/languages/shared/folders.ts";
import { NotOneProgram } from "../../../../lib/tools/languages/shared/program_errors.ts";
import { BuildFailure } from "../../../../lib/tools/languages/shared/toolchain.ts";
import { GO } from "../../../support/commands/folder.ts";
import {
  fakeTools,
  folderWith,
  posixTest,
  sourceIn,
} from "../../../support/languages/fakes.ts";

const functions = (...names: string[]) =>
  names.map((name) => `func ${name}() {\n}\n`).join("");

function fakeRoot() {
  return folderWith({
    "src/syscall/syscall_wasip1.go": functions("Getpid"),
    "src/syscall/env_unix.go": functions("Getenv", "Setenv", "Unsetenv"),
    "src/os/executable.go": functions("Executable"),
    "src/runtime/debug.go": functions("NumCPU"),
    "src/runtime/proc.go": functions("Gosched"),
    "src/runtime/lock_wasip1.go": functions("beforeIdle", "notetsleepg"),
    "src/net/interface_stub.go": functions(
      "interfaceTable",
      "interfaceAddrTable",
    ),
    "src/net/dial.go": functions("(d *Dialer) DialContext"),
  });
}

interface Options {
  isProbed?: boolean;
  /** A build fails if its command or one of its overlay's texts matches. */
  failsWith?: RegExp;
  settings?: Record<string, string>;
  countsLines?: boolean;
  program?: string;
}

/** Returns the description of a build, and the details of its last `go build`. */
async function build(target: Target, options: Options = {}) {
  const {
    isProbed = false,
    failsWith,
    countsLines = false,
    program = "",
  } = options;
  const folder = folderWith({ "main.go": GO });
  const settings = {
    GOFLAGS: "",
    GOHOSTOS: "os",
    GOHOSTARCH: "arch",
    GOMOD: "/m/go.mod",
    GOMODCACHE: "/cache",
    GOROOT: target.startsWith("wasm") ? fakeRoot() : "/go",
    GOWORK: "",
    ...options.settings,
  };
  let overlay: Record<string, string> = {};
  using tools = fakeTools((command) => {
    const line = command.join(" ");
    if (line.startsWith("go env")) return JSON.stringify(settings);
    if (line.startsWith("go list -m")) return "/listed/go.mod\n";
    if (line.startsWith("go list")) return "main.go\n";
    if (command[0]!.endsWith("rewriter.exe")) {
      return JSON.stringify({ [`/${command[1]}.go`]: command[1] });
    }
    if (command[1] !== "build") return;
    const index = command.find((word) => word.endsWith("overlay.json"));
    const files: Record<string, string> = index
      ? JSON.parse(Deno.readTextFileSync(index)).Replace
      : {};
    overlay = Object.fromEntries(
      Object.entries(files).map((
        [path, file],
      ) => [basename(path), Deno.readTextFileSync(file)]),
    );
    if (failsWith?.test([line, ...Object.values(overlay)].join("\n"))) {
      throw new Error("# main\nbad");
    }
    Deno.writeTextFileSync(command[command.indexOf("-o") + 1]!, program);
  });
  const output = join(folder, "node");
  const text = await compiler.build({
    source: sourceIn(folder, compiler),
    target,
    output,
    isProbed,
    countsLines,
  });
  const { line, env } = tools.calls
    .findLast(({ line }) => line.includes("go build "))!;
  const command = line.replace(/ -overlay \S+/, "").replace(
    `-buildvcs=false -o ${output}`,
    "OUT",
  );
  return { text, command, env, overlay, folder };
}

posixTest(
  "Go: each target has its flags, and is built for this machine",
  async () => {
    for (
      const [target, command, text] of [
        ["plain", "go build OUT .", "go build"],
        ["race", "go build -race OUT .", "go build -race"],
        [
          "debug",
          "go build -gcflags=all=-N -l -ldflags= -trimpath=false OUT .",
          "go build without optimization",
        ],
      ] as const
    ) {
      const { env, folder, ...built } = await build(target);
      assertEquals(built, { command, text, overlay: {} });
      assertEquals(
        [env["GOOS"], env["GOARCH"], env["GOTMPDIR"]],
        ["os", "arch", folder],
      );
    }
  },
);

/** Builds one source for each target in turn. Returns the program that each `go build` has found at its output. */
async function programsFoundBy(
  targets: readonly Target[],
  listPackagesWithC: () => string = () => "",
): Promise<string[]> {
  const source = sourceIn(folderWith({ "main.go": GO }), compiler);
  const found: string[] = [];
  using _ = fakeTools((command) => {
    if (command[1] === "env") return JSON.stringify({ GOMOD: "", GOWORK: "" });
    if (command.includes("-deps")) return listPackagesWithC();
    if (command[1] === "list") return "main.go\n";
    const output = command[command.indexOf("-o") + 1]!;
    found.push(textOf(output));
    Deno.writeTextFileSync(output, `build ${found.length}`);
  });
  for (const target of targets) {
    const output = join(folderWith(), "node");
    await compiler.build({ source, target, output, isProbed: false });
  }
  return found;
}

posixTest(
  "Go: each build runs, and finds the last program of its target, so that it need not link",
  async () => {
    assertEquals(
      await programsFoundBy(["plain", "race", "plain", "race", "plain"]),
      ["", "", "build 1", "build 2", "build 3"],
    );
  },
);

posixTest("Go: a program that may use C is linked each time", async () => {
  const fail = (): never => {
    throw new Error("can't list");
  };
  for (const list of [() => "example.com/sqlite\n", fail]) {
    assertEquals(await programsFoundBy(["plain", "plain"], list), ["", ""]);
  }
});

posixTest(
  "Go: a build goes without the extras that fail, and says why",
  async () => {
    assertEquals(
      (await build("race", { failsWith: /-race/ })).text,
      "go build, as -race failed (bad)",
    );
    assertEquals(
      (await build("plain", { isProbed: true, failsWith: /-trimpath=false/ }))
        .text,
      "go build but without a probe (adding it failed: bad)",
    );
    assertEquals(
      (await build("wasm-with-switches", { failsWith: /^switch$/m })).text,
      "GOOS=wasip1 GOARCH=wasm go build but without switches at locks (adding them failed: bad)",
    );
    await assertRejects(
      () => build("debug", { failsWith: /-gcflags/ }),
      BuildFailure,
    );
  },
);

posixTest(
  "Go: the probe joins the program's files, and knows the folders of libraries",
  async () => {
    const inModule = await build("plain", { isProbed: true });
    assertEquals(inModule.command, "go build -trimpath=false OUT .");
    assertStringIncludes(
      inModule.overlay["gyre_probe.go"]!,
      '{ "/cache/","/m/vendor/" }',
    );
    const loose = await build("plain", {
      isProbed: true,
      settings: { GOMOD: "/dev/null", GOMODCACHE: "" },
    });
    assertEquals(
      loose.command,
      "go build -trimpath=false OUT ./main.go ./gyre_probe.go",
    );
    assertStringIncludes(loose.overlay["gyre_probe.go"]!, "string{  }");
  },
);

posixTest(
  "Go: a workspace is turned off for a module that it doesn't list",
  async () => {
    const isOff = async (GOMOD: string) =>
      (await build("plain", { settings: { GOMOD, GOWORK: "/go.work" } }))
        .env["GOWORK"] === "off";
    assertEquals(
      [
        await isOff("/m/go.mod"),
        await isOff("/listed/go.mod"),
        await isOff(""),
      ],
      [true, false, false],
    );
  },
);

posixTest(
  "Go: counters and code at locks are each left out if they don't build",
  async () => {
    const added = async (target: Target, options: Options) =>
      Object.values((await build(target, options)).overlay).join();
    const countsLines = true;
    assertEquals(
      [
        await added("plain", { countsLines }),
        await added("observed", {}),
        await added("observed", { countsLines }),
        await added("observed", { countsLines, failsWith: /^record$/m }),
        await added("observed", { countsLines, failsWith: /^count$/m }),
      ],
      ["count", "record", "count,record", "count", "record"],
    );
    assertEquals(
      (await build("race", { countsLines, failsWith: /^count$/m })).text,
      "go build -race",
    );
  },
);

posixTest(
  "Go: a program with counters has no DWARF, unless the user has flags for the linker",
  async () => {
    const commandWith = async (GOFLAGS: string) =>
      (await build("plain", { countsLines: true, settings: { GOFLAGS } }))
        .command;
    assertEquals(await commandWith("-mod=mod"), "go build -ldflags=-w OUT .");
    assertEquals(await commandWith("-ldflags=-X=a.b=c"), "go build OUT .");
  },
);

posixTest(
  "Go: WebAssembly gets an adapted library, and must not use a missing function",
  async () => {
    const { text, env, overlay } = await build("wasm-with-switches");
    assertEquals(
      text,
      "GOOS=wasip1 GOARCH=wasm go build and switches at locks",
    );
    assertEquals(
      [env["GOOS"], env["GOARCH"], overlay["switch.go"]],
      ["wasip1", "wasm", "switch"],
    );
    assertEquals(overlay["debug.go"], "func NumCPU() { return 4;\n}\n");
    const program = "\0os.Pipe\0";
    const { output } = await assertRejects(
      () => build("wasm", { program }),
      BuildFailure,
    );
    assertEquals(output, "it uses os.Pipe, which needs a native build");
    assertEquals((await build("plain", { program })).text, "go build");
  },
);

posixTest(
  "Go: a toolchain in the module cache is used through a link",
  async () => {
    const GOROOT = fakeRoot();
    const { command, env } = await build("wasm", {
      settings: { GOROOT, GOMODCACHE: join(GOROOT, "..") },
    });
    assertEquals(
      [command, env["GOTOOLCHAIN"]],
      [`${env["GOROOT"]}/bin/go build OUT .`, "local"],
    );
    assertEquals(Deno.readLinkSync(env["GOROOT"]!), GOROOT);
    assertEquals(replaceableRoot(GOROOT, GOROOT.slice(0, -1)), GOROOT);
    assert(libraryFiles(GOROOT).has(join(GOROOT, "src/runtime/gyre.go")));
  },
);

posixTest(
  "Go: a named file is built with the shared files first, and a folder means its only program",
  async () => {
    const folder = folderWith({
      "a.go": GO,
      "b.go": GO,
      "lib.go": "",
      "cmd/main.go": GO,
      "work/go.work": "",
    });
    const inputs = (
      listed: string,
      file?: string,
      below: string[] = [],
      isModule = true,
    ) =>
      findInputs(sourceIn(folder, compiler, file), {
        isModule,
        list: (args) =>
          Promise.resolve((args.includes("./...")
            ? below.map((name) => join(folder, name))
            : listed.split(" ")).join("\n")),
      });
    assertEquals(await inputs("a.go b.go lib.go", "a.go"), [
      ["./a.go", "./lib.go"],
      ["./a.go"],
    ]);
    assertEquals(await inputs("a.go lib.go", "a.go"), [["."]]);
    assertEquals(await inputs("a.go lib.go", "b.go"), [["./b.go"]]);
    assertEquals(await inputs("a.go lib.go", undefined, [], false), [[
      "./a.go",
      "./lib.go",
    ]]);
    assertEquals(await inputs("lib.go", undefined, ["cmd/main.go", "lib.go"]), [
      [join(folder, "cmd")],
    ]);
    await assertRejects(
      () => inputs("a.go b.go lib.go", "lib.go"),
      NotOneProgram,
      "2 programs",
    );
    await assertRejects(
      () => inputs("", undefined, ["a.go", "b.go"]),
      NotOneProgram,
      "b.go",
    );
    await assertRejects(
      () => inputs("lib.go", "lib.go", ["a.go"]),
      NotOneProgram,
      "no program",
    );
    await assertRejects(
      () => inputs("", undefined, ["a.go"], false),
      NotOneProgram,
      "no program",
    );
    const inWorkspace = await findInputs(
      sourceIn(join(folder, "work"), compiler),
      {
        isModule: false,
        list(args) {
          if (args.includes("-m")) return Promise.resolve("/module\n");
          return Promise.resolve(
            args.includes("/module/...") ? join(folder, "a.go") : "",
          );
        },
      },
    );
    assertEquals(inWorkspace, [[folder]]);
  },
);

posixTest(
  "Go: a C compiler that fails on --version still counts as installed",
  async () => {
    using tools = fakeTools(([tool]) => {
      if (tool !== "go") throw new Error("unknown flag");
      return JSON.stringify({
        CC: "zig cc",
        CGO_ENABLED: "0",
        GOHOSTOS: "linux",
      });
    });
    assertEquals(
      await adviseOnRaces(sourceIn(".", compiler)),
      "the race detector needs cgo: set CGO_ENABLED=1",
    );
    assertEquals(tools.calls[1]!.line, "zig --version");
  },
);

posixTest(
  "Go: another user's manifest in a parent folder is refused",
  async () => {
    const manifest = join(folderWith({ "go.mod": "" }), "go.mod");
    const { geteuid } = process;
    Object.assign(process, { geteuid: () => 54321 });
    try {
      for (const name of ["GOMOD", "GOWORK"]) {
        await assertRejects(
          () => build("plain", { settings: { [name]: manifest } }),
          Error,
          "go.mod, which another user owns",
        );
      }
    } finally {
      Object.assign(process, { geteuid });
    }
  },
);
