/** The commands with which Rust's programs are built. Fakes take the place of Cargo and rustc. */
import { assertEquals, assertRejects, assertThrows } from "@std/assert";
import { match } from "node:assert/strict";
import { join } from "node:path";
import type { Target } from "../../../../lib/tools/languages/runtime.ts";
import { compiler } from "../../../../lib/tools/languages/rust/build.ts";
import { chooseProgram } from "../../../../lib/tools/languages/rust/cargo.ts";
import { NotOneProgram } from "../../../../lib/tools/languages/shared/program_errors.ts";
import { BuildFailure } from "../../../../lib/tools/languages/shared/toolchain.ts";
import { EMBEDDED } from "../../../../lib/tools/util/embedded.ts";
import {
  fakeTools,
  folderWith,
  posixTest,
  sourceIn,
  withVariables,
} from "../../../support/languages/fakes.ts";

function target(name: string, src_path: string, kind = "bin", type = "bin") {
  return { name, src_path, kind: [kind], crate_types: [type] };
}

interface Options {
  isProject?: boolean;
  isProbed?: boolean;
  /** Whether the compiler has the profiler's library, and collapses macros. */
  isRecent?: boolean;
  failsWith?: RegExp;
  features?: string[];
}

async function build(kind: Target, options: Options = {}) {
  const { isProject, isProbed = false, isRecent, failsWith, features = [] } =
    options;
  const files = {
    "built/a": "program",
    "built/a.pdb": "symbols",
    "out/.keep": "",
    "lib/libprofiler_builtins.rlib": "",
  };
  const folder = folderWith(isProject ? { ...files, "Cargo.toml": "" } : files);
  const main = {
    ...target("a", `${folder}/src/main.rs`),
    "required-features": features,
  };
  const packages = [{
    name: "p",
    manifest_path: `${folder}/Cargo.toml`,
    default_run: null,
    targets: [main],
  }];
  const executable = `${folder}/built/a`;
  const artifact = {
    reason: "compiler-artifact",
    filenames: [executable, `${executable}.pdb`],
    executable,
  };
  using _ = withVariables({ CARGO_BUILD_RUSTFLAGS: "-own" });
  using tools = fakeTools((command) => {
    if (failsWith?.test(command.join(" "))) {
      throw new Error("warning: a\nerror[E1]: bad");
    }
    if (command[1] === "metadata") {
      return JSON.stringify({ workspace_root: folder, packages });
    }
    if (command[0] === "cargo") {
      return `{"reason":"compiler-artifact","executable":"old"}\nmacro${
        JSON.stringify(artifact)
      }\n`;
    }
    if (command[1] === "--print=target-libdir") {
      return join(folder, isRecent ? "lib\n" : "out\n");
    }
    if (command[1] === "-Chelp" && isRecent) return "collapse-macro-debuginfo";
  });
  const output = join(folder, "out/node");
  const text = await compiler.build({
    source: sourceIn(folder, compiler),
    target: kind,
    output,
    isProbed,
  });
  const lines = tools.calls.map(({ line }) =>
    line.replaceAll(folder, "").replace(
      /\/\S*gyre\/cargo\/\w+(\/draft-\w+)?/g,
      "CACHE",
    )
  );
  return {
    text,
    command: lines.at(-1)!,
    lines,
    calls: tools.calls,
    env: tools.calls.at(-1)!.env,
    folder,
  };
}

const PACKAGE =
  "--quiet --package=p --bin=a --manifest-path=/Cargo.toml --target-dir=CACHE --message-format=json-render-diagnostics";

posixTest(
  "Rust: a single file is optimized, unless it is for debugging",
  async () => {
    const plain = await build("plain");
    assertEquals(
      [plain.text, plain.command],
      ["rustc -O", "rustc -O --edition=2021 -o /out/node ./main.rs"],
    );
    assertEquals(
      (await build("debug")).command,
      "rustc -g -Cforce-frame-pointers=yes --edition=2021 -o /out/node ./main.rs",
    );
    match(
      (await build("observed")).command,
      /^CACHE\/built\/wrapper.sh rustc --edition=2021 -Cdebuginfo=1 --extern=std=/,
    );
  },
);

posixTest(
  "Rust: Cargo builds with the required features, and the program is copied with its symbols",
  async () => {
    const { text, command, env, folder } = await build("plain", {
      isProject: true,
      features: ["x", "y"],
    });
    assertEquals(text, "cargo build --release --features x,y --bin a");
    assertEquals(command, `cargo build --release --features x,y ${PACKAGE}`);
    assertEquals(env["CARGO_BUILD_RUSTFLAGS"], "-own");
    assertEquals(
      [...Deno.readDirSync(`${folder}/out`)].map(({ name }) => name).sort(),
      [".keep", "a.pdb", "node"],
    );
    const debug = await build("debug", { isProject: true });
    assertEquals(
      [debug.text, debug.env["CARGO_BUILD_RUSTFLAGS"]],
      ["cargo build --bin a", "-own -Cforce-frame-pointers=yes"],
    );
  },
);

posixTest(
  "Rust: the probe replaces std, and a program goes without it if that fails",
  async () => {
    const { lines, env } = await build("plain", {
      isProject: true,
      isProbed: true,
    });
    assertEquals(lines.slice(1), [
      "rustc -O --edition=2021 --crate-type=rlib -o CACHE/libgyre_std.rlib CACHE/gyre_std.rs",
      "rustc -O --edition=2021 --crate-type=cdylib -o CACHE/probe.dll CACHE/gyre_probe.rs",
      "cargo metadata --no-deps --format-version=1",
      `cargo rustc --release ${PACKAGE} -- --extern std=CACHE/built/libgyre_std.rlib`,
    ]);
    assertEquals(env["CARGO_PROFILE_RELEASE_DEBUG"], "1");
    const without = await build("plain", {
      isProbed: true,
      failsWith: /cdylib/,
    });
    assertEquals(
      without.text,
      "rustc -O but without a probe (adding it failed: bad)",
    );
    assertEquals(
      without.command,
      "rustc -O --edition=2021 -Cdebuginfo=1 -o /out/node ./main.rs",
    );
    await assertRejects(
      () => build("observed", { failsWith: /rlib/ }),
      BuildFailure,
    );
  },
);

posixTest(
  "Rust: the observer counts lines only if the compiler can",
  async () => {
    for (const isRecent of [true, false]) {
      const { lines, command, env } = await build("observed", {
        isProject: true,
        isRecent,
      });
      const script = Deno.readTextFileSync(env["RUSTC_WORKSPACE_WRAPPER"]!);
      const has = [
        script.includes("-Cinstrument-coverage"),
        script.includes("-Ccollapse"),
        lines.join().includes('feature="counts"'),
      ];
      assertEquals(has, [isRecent, isRecent, isRecent]);
      match(script, /^#!\/bin\/sh\n[^]*"\$@" -Copt-level=0/);
      match(lines.join("\n"), /--crate-type=rlib .*gyre_std.rs$/m);
      match(command, /--wrap=memcpy .*--wrap=write /);
    }
  },
);

posixTest(
  "Rust: a folder means its default program, then its own, then one below, and last an example",
  () => {
    const example = target("example", "/p/examples/e.rs", "example");
    const never = [
      target("test", "/p/t.rs", "test"),
      target("library", "/p/l.rs", "example", "lib"),
    ];
    const [a, b, inner] = [
      target("a", "/p/a.rs"),
      target("b", "/p/b.rs"),
      target("inner", "/p/q/i.rs"),
    ];
    const choose = (
      own: typeof never,
      below: typeof never,
      default_run: string | null = null,
      file?: string,
    ) =>
      chooseProgram(sourceIn("/p", compiler, file), {
        workspace_root: "/",
        packages: [
          {
            name: "p",
            manifest_path: "/p/Cargo.toml",
            default_run,
            targets: [...never, ...own],
          },
          {
            name: "q",
            manifest_path: "/p/q/Cargo.toml",
            default_run: null,
            targets: below,
          },
          {
            name: "pp",
            manifest_path: "/pp/Cargo.toml",
            default_run: null,
            targets: [target("far", "/pp/f.rs")],
          },
        ],
      }).name;
    assertEquals(choose([a, b], [], "b"), "b");
    assertEquals(choose([a, b], [], "b", "a.rs"), "a");
    assertEquals(choose([a, example], [inner], "example"), "a");
    assertEquals(choose([example], [inner]), "inner");
    assertEquals(choose([example], []), "example");
    assertThrows(() => choose([a, b], []), NotOneProgram, "2 programs");
  },
);

posixTest(
  "Rust: the probe is compiled with the final path of its library, and leaves only its sources there",
  async () => {
    const { lines, calls } = await build("plain", { isProbed: true });
    const library = calls[1]!.env["GYRE_LIBRARY"]!;
    assertEquals(lines[0], "rustc -vV");
    match(library, /gyre\/cargo\/\w+\/built\/probe\.dll$/);
    assertEquals(
      ["gyre_std.rs", "gyre_probe.rs"].map((name) =>
        Deno.readTextFileSync(join(library, "..", name))
      ),
      [EMBEDDED["rust/allocator.rs"], EMBEDDED["rust/probe.rs"]],
    );
  },
);

posixTest(
  "Rust: an observed program is unoptimized, and the linker redirects its input, output and panics",
  async () => {
    const { lines, command, env } = await build("observed", {
      isProject: true,
    });
    const wrapper = env["RUSTC_WORKSPACE_WRAPPER"]!;
    assertEquals(
      Deno.readTextFileSync(wrapper).trimEnd(),
      '#!/bin/sh\nrustc="$1"\nshift\nexec "$rustc" -Cdebug-assertions=off "$@" -Copt-level=0 -Cdebuginfo=1 -Cstrip=none -Csplit-debuginfo=off -Cforce-unwind-tables=yes',
    );
    assertEquals(Deno.statSync(wrapper).mode! & 0o100, 0o100);
    assertEquals(lines.filter((line) => !line.startsWith("cargo")), [
      "rustc --print=target-libdir",
      "rustc -Chelp",
      "rustc -vV",
      "rustc -O --edition=2021 --crate-type=rlib -o CACHE/libgyre_std.rlib CACHE/gyre_std.rs",
    ]);
    assertEquals(command.match(/(?<=-Clink-arg=-Wl,--wrap=)\w*/g)?.slice(), [
      "exit",
      "memcpy",
      "read",
      "write",
      "writev",
      "_Unwind_RaiseException",
      "__llvm_profile_initialize",
    ]);
  },
);
