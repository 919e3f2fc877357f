/** Builds a program of a Cargo project, or a single file of Rust. */
import { copyFileSync, cpSync } from "node:fs";
import { basename, dirname, join, sep } from "node:path";
import process from "node:process";
import { workFolder } from "../shared/cache.ts";
import { ancestorsOf, hasAny } from "../shared/folders.ts";
import type { BuildOrder, Compiler, Source } from "../runtime.ts";
import { BuildFailure, onlyProgram, runTool } from "../shared/toolchain.ts";
import { type Addition, observerAddition, probeAddition } from "./additions.ts";

/** The probe needs the lines of the code. */
const WITH_LINES = {
  CARGO_PROFILE_RELEASE_DEBUG: "1",
  CARGO_PROFILE_RELEASE_STRIP: "false",
};
/** With this flag, Gyre can read the callers of a lock. */
const FRAME_POINTERS = "-Cforce-frame-pointers=yes";
const KINDS = ["bin", "example"];

/** The fields of `cargo metadata` that matter here. */
interface Metadata {
  workspace_root: string;
  packages: {
    name: string;
    manifest_path: string;
    default_run: string | null;
    targets: {
      kind: string[];
      crate_types: string[];
      name: string;
      src_path: string;
      "required-features"?: string[];
    }[];
  }[];
}

/** Cargo's message about a program that it has built. */
interface Artifact {
  executable: string;
  filenames: string[];
}

interface Program {
  kind: string;
  name: string;
  packageName: string;
  /** The file with its function `main`. */
  file: string;
  manifest: string;
  isDefault: boolean;
  /** The features without which Cargo refuses to build it. */
  features: string[];
}

export const compiler: Compiler = {
  files: /\.rs$/,
  main: /^(#\[.*\] *)?(pub(\(.*?\))? +)?(async +)?fn +main\s*\(/m,
  manifests: ["Cargo.toml"],
  needsDebugForLines: true,
  build,
};

/** A program that can't be built with the probe, such as one with its own allocator, is built without. */
async function build(order: BuildOrder): Promise<string> {
  const { source, target, isProbed } = order;
  const compile = isInProject(source.folder) ? buildProject : buildFile;
  if (target === "observed") {
    return await compile(order, await observerAddition(source));
  }
  if (!isProbed) return await compile(order);
  try {
    return await compile(order, await probeAddition(source));
  } catch (error) {
    if (!(error instanceof BuildFailure)) throw error;
    const command = await compile(order, { flags: [] });
    const [, reason = error.output] = /^error.*?: (.*)/m.exec(error.output) ??
      [];
    return `${command} but without a probe (adding it failed: ${reason})`;
  }
}

/** A program with an addition also gets debug information. */
async function buildFile(
  { source, target, output }: BuildOrder,
  addition?: Addition,
): Promise<string> {
  const level = target === "debug" ? "-g" : "-O";
  await runTool(source, [
    ...addition?.wrapper
      ? [addition.wrapper, "rustc"] as const
      : ["rustc", level] as const,
    ...target === "debug" ? [FRAME_POINTERS] : [],
    "--edition=2021",
    ...addition ? ["-Cdebuginfo=1", ...addition.flags] : [],
    "-o",
    output,
    `./${source.file ?? "main.rs"}`,
  ]);
  return `rustc ${level}`;
}

async function buildProject(
  { source, target, output }: BuildOrder,
  addition?: Addition,
): Promise<string> {
  const metadata: Metadata = JSON.parse(
    await runTool(source, [
      "cargo",
      "metadata",
      "--no-deps",
      "--format-version=1",
    ]),
  );
  const programs = namedBy(source, programsOf(metadata));
  onlyProgram(source, programs.map(({ file }) => file));
  const [{ kind, name, packageName, manifest, features }] = programs as [
    Program,
  ];
  const options = [
    ...target === "debug" ? [] : ["--release"],
    ...features.length > 0 ? ["--features", features.join()] : [],
  ];
  const { folder, env } = cargoSettings(metadata.workspace_root, addition);
  const messages = await runTool(source, [
    "cargo",
    addition ? "rustc" : "build",
    ...options,
    "--quiet",
    `--package=${packageName}`,
    `--${kind}=${name}`,
    `--manifest-path=${manifest}`,
    `--target-dir=${folder}`,
    "--message-format=json-render-diagnostics",
    ...addition ? ["--", ...addition.flags] : [],
  ], {
    ...env,
    // Unlike RUSTFLAGS, this adds to the project's flags, be they a list or a string.
    ...target === "debug" && {
      CARGO_BUILD_RUSTFLAGS: `${
        process.env["CARGO_BUILD_RUSTFLAGS"] ?? ""
      } ${FRAME_POINTERS}`,
    },
  }, metadata.workspace_root);
  // Macros may print to stdout, too.
  const { executable, filenames }: Artifact = JSON.parse(
    messages.match(/\{"reason":"compiler-artifact".*"executable":".*/g)!.at(
      -1,
    )!,
  );
  copyFileSync(executable, output);
  // A backtrace looks for a .pdb or a .dSYM beside the program, under its original name.
  for (const path of filenames.filter((one) => one !== executable)) {
    cpSync(path, join(dirname(output), basename(path)), {
      recursive: true,
      dereference: true,
    });
  }
  return ["cargo build", ...options, `--${kind}`, name].join(" ");
}

/** Returns the target folder and the variables for a workspace's build. */
function cargoSettings(
  root: string,
  addition?: Addition,
): { folder: string; env: Record<string, string> } {
  if (!addition) return { folder: workFolder("cargo", root), env: {} };
  if (!addition.wrapper) {
    return { folder: workFolder("cargo", `${root} probed`), env: WITH_LINES };
  }
  const env = {
    RUSTC_WORKSPACE_WRAPPER: addition.wrapper,
    // From 1.91 on, Cargo reuses the plain build's dependencies. It gives wrapped crates other file names.
    CARGO_BUILD_BUILD_DIR: workFolder("cargo", root),
    // Build scripts and macros get counters, too, and would write them into the project.
    LLVM_PROFILE_FILE: "/dev/null",
  };
  return { folder: workFolder("cargo", `${root} observed`), env };
}

function isInProject(folder: string): boolean {
  return ancestorsOf(folder).some((one) => hasAny(one, compiler.manifests));
}

function programsOf({ packages }: Metadata): Program[] {
  return packages.flatMap(({ name, manifest_path, default_run, targets }) =>
    targets.filter(({ crate_types: [type], kind: [kind] }) =>
      type === "bin" && KINDS.includes(kind!)
    ).map((target) => ({
      kind: target.kind[0]!,
      packageName: name,
      name: target.name,
      file: target.src_path,
      manifest: manifest_path,
      features: target["required-features"] ?? [],
      isDefault: target.kind[0] === "bin" && target.name === default_run,
    }))
  );
}

/** Returns the programs that a source may mean. As for `cargo run`, a folder's own package comes first, and examples come last. */
function namedBy({ folder, file }: Source, all: Program[]): Program[] {
  if (file !== undefined) {
    return all.filter((one) => one.file === join(folder, file));
  }
  const own = all.filter(({ manifest }) => dirname(manifest) === folder);
  const below = all.filter(({ file }) => file.startsWith(folder + sep));
  const bins = (some: Program[]) => some.filter(({ kind }) => kind === "bin");
  return [own.filter(({ isDefault }) => isDefault), bins(own), bins(below)]
    .find(({ length }) => length > 0) ?? below;
}
