/**
 * Builds the code that Gyre adds to a Rust program: the probe, which reports
 * memory, or the observer, which records stacks and line counts. Both come as a
 * crate that takes the place of `std`, so the user's files stay unchanged.
 */
import {
  existsSync,
  mkdtempSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { EMBEDDED } from "../../util/embedded.ts";
import type { Source } from "../runtime.ts";
import { workFolder } from "../shared/cache.ts";
import { pathsIn } from "../shared/folders.ts";
import { runTool } from "../shared/toolchain.ts";

const ALLOCATOR = EMBEDDED["rust/allocator.rs"];
const PROBE = EMBEDDED["rust/probe.rs"];
const OBSERVER = EMBEDDED["rust/observer.rs"];
/**
 * The probe's shared library. Only Windows cares about its extension, so all
 * systems use this name.
 */
const LIBRARY = "probe.dll";
const CRATE = "libgyre_std.rlib";
const WRAPPER = "wrapper.sh";
/** The linker redirects the calls of these functions to the observer. */
const WRAPPED = [
  "exit",
  "memcpy",
  "read",
  "write",
  "writev",
  "_Unwind_RaiseException",
  "__llvm_profile_initialize",
];

/** The means to add the probe or the observer to a build. */
export interface Addition {
  /** The flags of `rustc` for the program's own crate. */
  flags: string[];
  /** A script that takes a command of `rustc`, and adds the flags for each of the user's crates. */
  wrapper?: string;
}

/**
 * Builds the probe that measures memory, and returns the flags that add it to a
 * program.
 *
 * @throws {BuildFailure}
 */
export async function probeAddition(source: Source): Promise<Addition> {
  const built = await buildOnce(source, ALLOCATOR + PROBE, async (compile) => {
    await compile("gyre_std", ALLOCATOR, CRATE, "--crate-type=rlib");
    await compile("gyre_probe", PROBE, LIBRARY, "--crate-type=cdylib");
  });
  return { flags: ["--extern", `std=${join(built, CRATE)}`] };
}

/**
 * Builds the observer that finds the user's lines, and returns the means to add
 * it to a program.
 *
 * @throws {BuildFailure}
 */
export async function observerAddition(source: Source): Promise<Addition> {
  const libraries = await runTool(source, ["rustc", "--print=target-libdir"]);
  const canCount = pathsIn(libraries.trim()).some((path) =>
    path.includes("libprofiler_builtins")
  );
  const options = await runTool(source, ["rustc", "-Chelp"]);
  const script = wrapperScript(options, { canCount });
  const built = await buildOnce(source, OBSERVER + script, (compile, draft) => {
    writeFileSync(join(draft, WRAPPER), script, { mode: 0o755 });
    const features = canCount ? ['--cfg=feature="counts"'] : [];
    return compile(
      "gyre_std",
      OBSERVER,
      CRATE,
      "--crate-type=rlib",
      ...features,
    );
  });
  return {
    flags: [
      `--extern=std=${join(built, CRATE)}`,
      ...WRAPPED.map((name) => `-Clink-arg=-Wl,--wrap=${name}`),
    ],
    wrapper: join(built, WRAPPER),
  };
}

/** Returns the text of {@linkcode Addition.wrapper}, given the output of `rustc -Chelp`. */
function wrapperScript(
  options: string,
  { canCount }: { canCount: boolean },
): string {
  return [
    '#!/bin/sh\nrustc="$1"\nshift\nexec "$rustc"',
    // Level 0 would turn on assertions and overflow checks. The project's own settings follow, and win.
    '-Cdebug-assertions=off "$@"',
    // The optimizer merges calls and removes frames, which would give false lines.
    "-Copt-level=0 -Cdebuginfo=1 -Cstrip=none -Csplit-debuginfo=off -Cforce-unwind-tables=yes",
    // The code of a macro gets the line that uses it. Older compilers always do that.
    options.includes("collapse-macro-debuginfo")
      ? "-Ccollapse-macro-debuginfo=yes"
      : "",
    canCount ? "-Cinstrument-coverage" : "",
  ].join(" ");
}

/** Compiles the text of a crate into a file of the draft folder. */
type Compile = (
  name: string,
  text: string,
  output: string,
  ...flags: string[]
) => Promise<unknown>;

/**
 * Returns a cached folder, which `fill` fills once for each compiler version
 * and key. `fill` writes to a draft folder, which is then renamed, so that
 * other commands never see a partial build.
 */
async function buildOnce(
  source: Source,
  key: string,
  fill: (compile: Compile, draft: string) => Promise<unknown>,
): Promise<string> {
  const version = await runTool(source, ["rustc", "-vV"]);
  const cache = workFolder("cargo", version + key);
  const built = join(cache, "built");
  if (existsSync(built)) return built;
  const draft = mkdtempSync(join(cache, "draft-"));
  const compile: Compile = (name, text, output, ...flags) => {
    const file = join(draft, `${name}.rs`);
    writeFileSync(file, text);
    return runTool(
      source,
      [
        "rustc",
        "-O",
        "--edition=2021",
        ...flags,
        "-o",
        join(draft, output),
        file,
      ],
      { GYRE_LIBRARY: join(built, LIBRARY) },
    );
  };
  try {
    await fill(compile, draft);
    renameSync(draft, built);
  } catch (error) {
    // Another command may have been faster.
    if (!existsSync(built)) throw error;
  } finally {
    rmSync(draft, { recursive: true, force: true });
  }
  return built;
}
