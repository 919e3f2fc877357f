/**
 * Builds a program of a Cargo project, or a single file of Rust.
 *
 * A build may have an addition: the probe that reports memory, or the observer
 * that records stacks and line counts.
 */
import { copyFileSync, cpSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import process from "node:process";
import type { NonEmpty } from "../../../util/non_empty.ts";
import { workFolder } from "../shared/cache.ts";
import { nearestTrusted } from "../shared/ownership.ts";
import type { BuildOrder, Compiler } from "../runtime.ts";
import { BuildFailure, runTool } from "../shared/toolchain.ts";
import { type Addition, observerAddition, probeAddition } from "./additions.ts";
import {
  type Artifact,
  chooseProgram,
  type Metadata,
  readArtifact,
} from "./cargo.ts";
import { compileUnlessFresh, EDITION } from "./single_file.ts";

/**
 * The settings that keep line numbers in a release build. The probe needs them.
 */
const WITH_LINES = {
  CARGO_PROFILE_RELEASE_DEBUG: "1",
  CARGO_PROFILE_RELEASE_STRIP: "false",
};
/** With this flag, Gyre can read the callers of a lock. */
const FRAME_POINTERS = "-Cforce-frame-pointers=yes";
/** Captures the message in a line such as "error[E0152]: duplicate lang item". */
const ERROR_MESSAGE = /^error.*?: (.*)/m;

/** The compiler for Rust. */
export const compiler: Compiler = {
  files: /\.rs$/,
  main: /^(#\[.*\] *)?(pub(\(.*?\))? +)?(async +)?fn +main\s*\(/m,
  manifests: ["Cargo.toml"],
  needsDebugForLines: true,
  build,
};

/**
 * Builds a program, and returns the build's command in a short form for the user.
 */
async function build(order: BuildOrder): Promise<string> {
  const { source, target, isProbed } = order;
  const isInProject =
    nearestTrusted(source.folder, compiler.manifests) !== undefined;
  const compile = isInProject ? buildProject : buildFile;
  if (target === "observed") {
    return await compile(order, await observerAddition(source));
  }
  return await (isProbed ? buildWithProbe(order, compile) : compile(order));
}

/**
 * Builds a program with the probe. If that fails, as when the program has its own
 * allocator, it is built without.
 */
async function buildWithProbe(
  order: BuildOrder,
  compile: (order: BuildOrder, addition: Addition) => Promise<string>,
): Promise<string> {
  try {
    return await compile(order, await probeAddition(order.source));
  } catch (error) {
    if (!(error instanceof BuildFailure)) throw error;
    // An empty addition keeps the debug information and the probed build's cache.
    const command = await compile(order, { flags: [] });
    const reason = ERROR_MESSAGE.exec(error.output)?.[1] ?? error.output;
    return `${command} but without a probe (adding it failed: ${reason})`;
  }
}

/**
 * Builds a single file with `rustc`. A program with an addition also gets debug
 * information.
 */
async function buildFile(
  { source, target, output }: BuildOrder,
  addition?: Addition,
): Promise<string> {
  const file = source.file ?? "main.rs";
  const level = target === "debug" ? "-g" : "-O";
  // The observer's wrapper around `rustc` chooses its own level of optimization.
  const command: NonEmpty<string> = addition?.wrapper
    ? [addition.wrapper, "rustc"]
    : ["rustc", level];
  if (target === "debug") command.push(FRAME_POINTERS);
  command.push(`--edition=${EDITION}`);
  if (addition) command.push("-Cdebuginfo=1", ...addition.flags);
  const crate = { source, file, hasAssertions: target === "debug" };
  await compileUnlessFresh(crate, command, output);
  return `rustc ${level}`;
}

async function readMetadata(source: BuildOrder["source"]): Promise<Metadata> {
  const json = await runTool(source, [
    "cargo",
    "metadata",
    "--no-deps",
    "--format-version=1",
  ]);
  return JSON.parse(json);
}

/** Builds one program of a Cargo project. */
async function buildProject(
  { source, target, output }: BuildOrder,
  addition?: Addition,
): Promise<string> {
  const metadata = await readMetadata(source);
  const { kind, name, packageName, manifest, features } = chooseProgram(
    source,
    metadata,
  );
  const options = target === "debug" ? [] : ["--release"];
  if (features.length > 0) options.push("--features", features.join());
  const root = metadata.workspace_root;
  const { folder, env } = cargoSettings(root, addition);
  if (target === "debug") {
    // Unlike RUSTFLAGS, this adds to the project's flags, be they a list or a string.
    const userFlags = process.env["CARGO_BUILD_RUSTFLAGS"] ?? "";
    env["CARGO_BUILD_RUSTFLAGS"] = `${userFlags} ${FRAME_POINTERS}`;
  }
  const command: NonEmpty<string> = [
    "cargo",
    // Only `cargo rustc` passes flags on to the program's own crate.
    addition ? "rustc" : "build",
    ...options,
    "--quiet",
    `--package=${packageName}`,
    `--${kind}=${name}`,
    `--manifest-path=${manifest}`,
    `--target-dir=${folder}`,
    "--message-format=json-render-diagnostics",
  ];
  if (addition) command.push("--", ...addition.flags);
  const messages = await runTool(source, command, env, root);
  copyProgram(readArtifact(messages), output);
  return ["cargo build", ...options, `--${kind}`, name].join(" ");
}

function copyProgram(
  { executable, filenames }: Artifact,
  output: string,
): void {
  copyFileSync(executable, output);
  // A backtrace looks for a .pdb or a .dSYM beside the program, under its original name.
  for (const path of filenames.filter((file) => file !== executable)) {
    cpSync(path, join(dirname(output), basename(path)), {
      recursive: true,
      dereference: true,
    });
  }
}

/**
 * Returns the target folder and the variables for a workspace's build. Plain, probed
 * and observed builds each have a folder, so that they don't invalidate each other.
 * Only the observer has a wrapper.
 */
function cargoSettings(
  root: string,
  addition?: Addition,
): { folder: string; env: Record<string, string> } {
  if (!addition) return { folder: workFolder("cargo", root), env: {} };
  if (!addition.wrapper) {
    return {
      folder: workFolder("cargo", `${root} probed`),
      env: { ...WITH_LINES },
    };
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
