/** Builds a program of a Cargo project, or a single file of Rust. */
import { copyFileSync, existsSync } from "node:fs";
import { dirname, join, sep } from "node:path";
import { cargoFolder } from "./cache.ts";
import type { Source } from "./source.ts";
import { onlyProgram, runTool } from "./toolchain.ts";

/** The fields of `cargo metadata` that matter here. */
interface Metadata {
  workspace_root: string;
  packages: {
    manifest_path: string;
    default_run: string | null;
    targets: { kind: string[]; name: string; src_path: string }[];
  }[];
}

interface Program {
  name: string;
  /** The file with its function `main`. */
  file: string;
  manifest: string;
  isDefault: boolean;
}

/**
 * Builds a program.
 *
 * @returns The command that has built it, for people.
 * @throws {BuildFailure | UsageError}
 */
export function buildRust(source: Source, output: string): string {
  if (!isInProject(source.folder)) {
    const file = `./${source.file ?? "main.rs"}`;
    runTool(source, ["rustc", "-O", "--edition=2021", "-o", output, file]);
    return "rustc -O";
  }
  const metadata: Metadata = JSON.parse(
    runTool(source, ["cargo", "metadata", "--no-deps", "--format-version=1"]),
  );
  const programs = namedBy(source, programsOf(metadata));
  onlyProgram(source, programs.map(({ file }) => file));
  const [{ name, manifest }] = programs as [Program];
  const messages = runTool(source, [
    "cargo",
    "build",
    "--release",
    "--quiet",
    `--bin=${name}`,
    `--manifest-path=${manifest}`,
    `--target-dir=${cargoFolder(metadata.workspace_root)}`,
    "--message-format=json-render-diagnostics",
  ]);
  // Macros may print to stdout, too.
  const [, path] = [...messages.matchAll(/"executable":("(?:\\.|[^"])*")/g)]
    .at(-1)!;
  copyFileSync(JSON.parse(path!), output);
  return `cargo build --release --bin ${name}`;
}

function isInProject(folder: string): boolean {
  return existsSync(join(folder, "Cargo.toml")) ||
    dirname(folder) !== folder && isInProject(dirname(folder));
}

function programsOf({ packages }: Metadata): Program[] {
  return packages.flatMap(({ manifest_path, default_run, targets }) =>
    targets.filter(({ kind }) => kind.includes("bin")).map((target) => ({
      name: target.name,
      file: target.src_path,
      manifest: manifest_path,
      isDefault: target.name === default_run,
    }))
  );
}

/** Returns the programs that a source may mean. As for `cargo run`, a folder's own package comes first. */
function namedBy({ folder, file }: Source, all: Program[]): Program[] {
  if (file !== undefined) {
    return all.filter((one) => one.file === join(folder, file));
  }
  const own = all.filter(({ manifest }) => dirname(manifest) === folder);
  const below = all.filter(({ file }) => file.startsWith(folder + sep));
  return [own.filter(({ isDefault }) => isDefault), own]
    .find(({ length }) => length > 0) ?? below;
}
