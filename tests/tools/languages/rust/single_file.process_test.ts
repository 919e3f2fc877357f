/** The reuse of a single file's program. Fakes take the place of Cargo and rustc. */
import { assertEquals } from "@std/assert";
import { join } from "node:path";
import { compiler } from "../../../../lib/tools/languages/rust/build.ts";
import { compileUnlessFresh } from "../../../../lib/tools/languages/rust/single_file.ts";
import {
  fakeTools,
  folderWith,
  posixTest,
  sourceIn,
  touch,
} from "../../../support/languages/fakes.ts";

interface Fakes {
  /** The text of the file in which a check lists its inputs. */
  inputs?: string;
  /** The text of the program's second file. */
  module?: string;
  onCheck?(): void;
  onCompile?(output: string): void;
}

/** Returns a toolchain whose programs are the numbers of their compilations. */
function fakeToolchain({ inputs, module = "", onCheck, onCompile }: Fakes) {
  const folder = folderWith({ "main.rs": "// external link", "m.rs": module });
  const checksums = ["main.rs", "m.rs"]
    .map((file) => `# checksum:blake3=a1 file_len:16 ${join(folder, file)}\n`);
  Deno.writeTextFileSync(
    join(folder, "node-1.d"),
    inputs ?? checksums.join(""),
  );
  let [compilations, checks] = [0, 0];
  const tools = fakeTools((command) => {
    if (command[1] === "--print=sysroot") return "/toolchain\n";
    if (command[0] === "/toolchain/bin/cargo") {
      onCheck?.();
      const filenames = [join(folder, "libnode-1.rmeta")];
      return JSON.stringify({ reason: "compiler-artifact", filenames });
    }
    const output = command[command.indexOf("-o") + 1]!;
    Deno.writeTextFileSync(output, `${++compilations}`);
    onCompile?.(output);
  });
  const source = sourceIn(folder, compiler);
  return {
    ...tools,
    /** Acts as if Cargo had found a change, and checked the file again. */
    repeatCheck: () => touch(join(folder, "node-1.d"), ++checks),
    async build(flag = "-O"): Promise<number> {
      const output = join(folderWith(), "node");
      const crate = { source, file: "main.rs", hasAssertions: false };
      await compileUnlessFresh(crate, ["rustc", flag], output);
      return Number(Deno.readTextFileSync(output));
    },
  };
}

posixTest(
  "Rust: a program is reused until Cargo repeats its check",
  async () => {
    using rust = fakeToolchain({});
    assertEquals([await rust.build(), await rust.build()], [1, 1]);
    rust.repeatCheck();
    assertEquals([await rust.build(), await rust.build()], [2, 2]);
  },
);

posixTest("Rust: each set of flags has its own program", async () => {
  using rust = fakeToolchain({});
  assertEquals(
    [await rust.build("-O"), await rust.build("-g"), await rust.build("-O")],
    [1, 2, 1],
  );
});

posixTest(
  "Rust: a program isn't saved if a file changes during its build",
  async () => {
    using rust = fakeToolchain({ onCompile: (): void => rust.repeatCheck() });
    assertEquals([await rust.build(), await rust.build()], [1, 2]);
    const cache = rust.calls[0]!.env["XDG_CACHE_HOME"];
    assertEquals([...Deno.readDirSync(`${cache}/gyre/builds`)], []);
  },
);

const WITHOUT_REUSE: Record<string, Fakes> = {
  "Cargo compares only times": { inputs: "node-1.d: main.rs" },
  "a module may link a library": { module: 'extern "C" {}' },
  "a module has assembly code": { module: 'global_asm!(".incbin \\"a\\"");' },
  "an input can't be read": { inputs: "# checksum:a file_len:1 /no/such.rs" },
  "Cargo fails": {
    onCheck() {
      throw new Error("unknown `-Z` flag");
    },
  },
  "its symbols are in another file": {
    onCompile: (output) => Deno.writeTextFileSync(`${output}.pdb`, ""),
  },
};

for (const [condition, fakes] of Object.entries(WITHOUT_REUSE)) {
  posixTest(`Rust: a file is compiled each time if ${condition}`, async () => {
    using rust = fakeToolchain(fakes);
    assertEquals([await rust.build(), await rust.build()], [1, 2]);
  });
}

posixTest("Rust: only the check gets unstable features", async () => {
  using rust = fakeToolchain({});
  await rust.build();
  const unstable = rust.calls.filter(({ env }) => env["RUSTC_BOOTSTRAP"]);
  assertEquals(
    new Set(unstable.map(({ line }) => line.split(" ")[1])),
    new Set(["check"]),
  );
});
