/**
 * Compiles a file of Rust that belongs to no project, unless Cargo finds it
 * unchanged.
 *
 * `rustc` can't tell whether its output is up to date, and a build with Cargo
 * would give another program. So `rustc` builds the program, and Cargo only
 * checks the file, in a project of Gyre's. Cargo repeats that check whenever the
 * compiler, a module, an included file or a variable of `env!` has changed. A
 * saved program is valid for as long as the check is. Cargo doesn't know what the
 * linker or the assembler reads, so a program that may use them is never saved.
 *
 * Cargo 1.100 loses the checksum of a path with a space, and then checks each
 * time. So such a program is always compiled.
 */
import {
  existsSync,
  readFileSync,
  renameSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { dirname, join, parse } from "node:path";
import process from "node:process";
import type { NonEmpty } from "../../../util/non_empty.ts";
import type { Source } from "../runtime.ts";
import { restoreBuild, saveBuild, workFolder } from "../shared/cache.ts";
import { pathsIn, textOf } from "../shared/folders.ts";
import { InterruptedBuild, runTool } from "../shared/toolchain.ts";
import type { Artifact } from "./cargo.ts";

/** The edition of a file without a project. */
export const EDITION = "2021";
/** Matches Cargo's message about the crate that it has checked. */
const CHECKED = /^\{"reason":"compiler-artifact".*/m;
/** Captures the folder and the name in the path of a check's result. */
const METADATA = /^(.*[\\/])lib([^\\/]*)\.rmeta$/;
/** Captures the path of each file that a check has read. */
const INPUT = /^# checksum:\S+ file_len:\d+ (.*)$/gm;
/**
 * A library is linked through an `extern` block or crate, and assembly code may
 * include files. No macro of a single file can hide these words.
 */
const UNKNOWN_INPUTS = /\bextern\b|asm\b/;

/** A program that starts in a single file. It may have modules in other files. */
export interface Crate {
  source: Source;
  /** The file's name in the source's folder. */
  file: string;
  /** The value of `cfg(debug_assertions)`, which may select other modules. */
  hasAssertions: boolean;
}

/**
 * Writes a crate's program to `output`.
 *
 * @param command The compiler and its flags. The path of each of Gyre's
 * additions in it must depend on that addition's contents.
 * @throws {BuildFailure}
 */
export async function compileUnlessFresh(
  crate: Crate,
  command: Readonly<NonEmpty<string>>,
  output: string,
): Promise<void> {
  const check = await identifyCheck(crate);
  const key = JSON.stringify(["rustc", check, command]);
  if (check !== undefined && restoreBuild(key, output)) return;
  const before = pathsIn(dirname(output));
  await runTool(crate.source, [...command, "-o", output, `./${crate.file}`]);
  // A saved build would lack the .pdb or the .dSYM that a backtrace needs.
  const hasOtherFiles = pathsIn(dirname(output))
    .some((path) => path !== output && !before.includes(path));
  if (check === undefined || hasOtherFiles) return;
  // The user may have saved a file since the first check.
  if (await identifyCheck(crate) === check) saveBuild(key, output);
}

/**
 * Lets Cargo check a crate, and returns a text that changes whenever Cargo has
 * had to repeat the check. It returns `undefined` if Cargo is missing, fails, or
 * doesn't compare the contents of all the program's inputs.
 */
async function identifyCheck(crate: Crate): Promise<string | undefined> {
  try {
    const message = CHECKED.exec(await runCheck(crate))?.[0] ?? "";
    const { filenames: [metadata = ""] }: Artifact = JSON.parse(message);
    const inputs = metadata.replace(METADATA, "$1$2.d");
    const list = textOf(inputs);
    const paths = Array.from(list.matchAll(INPUT), ([, path = ""]) => path);
    // By their times alone, Cargo would miss a file that an older one has replaced.
    if (paths.length === 0 || paths.some(mayHaveUnknownInputs)) {
      return undefined;
    }
    return JSON.stringify([inputs, statSync(inputs).mtimeMs, list]);
  } catch (error) {
    if (error instanceof InterruptedBuild) throw error;
    return undefined;
  }
}

function mayHaveUnknownInputs(path: string): boolean {
  return UNKNOWN_INPUTS.test(readFileSync(path, "utf8"));
}

/** Runs `cargo check` with the source's toolchain, and returns Cargo's messages. */
async function runCheck(
  { source, file, hasAssertions }: Crate,
): Promise<string> {
  const sysroot = (await runTool(source, ["rustc", "--print=sysroot"])).trim();
  const tools = join(sysroot, "bin");
  const main = join(source.folder, file);
  const project = workFolder("rustc", `${hasAssertions} ${manifestOf(main)}`);
  const manifest = join(project, "Cargo.toml");
  if (!existsSync(manifest)) {
    // Another command must not read a manifest that is only partly written.
    const draft = `${manifest}.${process.pid}`;
    writeFileSync(draft, manifestOf(main));
    renameSync(draft, manifest);
  }
  const command: NonEmpty<string> = [
    join(tools, "cargo"),
    "check",
    "-Zchecksum-freshness",
    "--offline",
    `--manifest-path=${manifest}`,
    `--target-dir=${project}`,
    "--message-format=json",
  ];
  // Cargo's settings don't apply to `rustc`, so they must not apply to the check.
  // Cargo looks for them in its home, and from its working directory upwards.
  return await runTool({ ...source, folder: parse(project).root }, command, {
    CARGO_HOME: project,
    CARGO_BUILD_BUILD_DIR: project,
    CARGO_ENCODED_RUSTFLAGS: `-Cdebug-assertions=${hasAssertions}`,
    CARGO_INCREMENTAL: "0",
    RUSTC: join(tools, "rustc"),
    RUSTC_WRAPPER: "",
    RUSTC_WORKSPACE_WRAPPER: "",
    // Comparing contents is an unstable feature. The program is built without these variables.
    RUSTC_BOOTSTRAP: "1",
    CARGO_BUILD_FINGERPRINT: "content",
  });
}

function manifestOf(main: string): string {
  return `[package]
name = "node"
version = "0.0.0"
edition = "${EDITION}"

[[bin]]
name = "node"
path = ${JSON.stringify(main)}

[workspace]
`;
}
