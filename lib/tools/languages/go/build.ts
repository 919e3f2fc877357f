/** Builds a package or a file of Go. */
import { existsSync, readFileSync } from "node:fs";
import { dirname, join, resolve, sep } from "node:path";
import { EMBEDDED } from "../../../util/embedded.ts";
import type { BuildOrder, Compiler, Source, Target } from "../runtime.ts";
import {
  BuildFailure,
  InterruptedBuild,
  onlyProgram,
  runTool,
} from "../shared/toolchain.ts";
import { filesWithCounters } from "./counters.ts";
import { withOverlay } from "./overlay.ts";
import { adviseOnRaces } from "./race_advice.ts";
import { filesWithHeldLocks, filesWithSwitches } from "./switches.ts";
import {
  libraryFiles,
  missingFunction,
  replaceableRoot,
} from "./wasm_library.ts";

const WASM = { GOOS: "wasip1", GOARCH: "wasm" };
const WASM_COMMAND = "GOOS=wasip1 GOARCH=wasm go build";
/** No optimization or inlining, and the real paths of the source, whatever `GOFLAGS` says. */
const DEBUG_FLAGS = ["-gcflags=all=-N -l", "-ldflags=", "-trimpath=false"];
/** The template with which `go list` prints the paths of the files in a package `main`. */
const MAIN_FILES =
  '{{if eq .Name "main"}}{{range .GoFiles}}{{$.Dir}}/{{.}}{{"\\n"}}{{end}}{{end}}';
const LOCK = /\bR?Lock\(\)/;
const SETTINGS = [
  "GOHOSTOS",
  "GOHOSTARCH",
  "GOMOD",
  "GOMODCACHE",
  "GOROOT",
  "GOWORK",
] as const;

type Settings = Record<typeof SETTINGS[number], string>;

/** An order, and what all attempts to build it share. */
interface Job extends BuildOrder {
  settings: Settings;
  /** The variables for this system, and those for the program's. */
  host: Record<string, string>;
  env: Record<string, string>;
  /** The result of {@linkcode inputsOf}. */
  choices: readonly string[][];
  /** The GOROOT to build with, and the new texts of its files. */
  root: string;
  library: ReadonlyMap<string, string>;
}

export const compiler: Compiler = {
  files: /\.go$/,
  main: /^\uFEFF?package main\b[^]*^func\s+main\s*\(/m,
  manifests: ["go.mod", "go.work"],
  wasmCommand: WASM_COMMAND,
  adviseOnRaces,
  build,
};

/** A program that doesn't build with the probe goes without. */
async function build(order: BuildOrder): Promise<string> {
  const command = await buildTarget(order).catch(async (error) => {
    if (!order.isProbed || !(error instanceof BuildFailure)) throw error;
    const plain = await buildTarget({ ...order, isProbed: false });
    const reason = reasonOf(error);
    return `${plain} but without a probe (adding it failed: ${reason})`;
  });
  const { target, output } = order;
  const missing = target.startsWith("wasm") && missingFunction(output);
  if (!missing) return command;
  throw new BuildFailure(
    "go",
    `it uses ${missing}, which needs a native build`,
  );
}

function reasonOf({ output }: BuildFailure): string | undefined {
  return output.split("\n").find((line) => line[0] !== "#");
}

/** The target "race" falls back to "plain", and "wasm-with-switches" to "wasm". An observed one may only count lines. */
async function buildTarget(order: BuildOrder): Promise<string> {
  const { target } = order;
  const job = await prepare(order);
  const attempt = (hasExtras: boolean) =>
    withFirstThatBuilds(job.choices, (one) => compile(job, one, hasExtras));
  try {
    await attempt(true);
    return commandText(target);
  } catch (error) {
    const mayFallBack = /race|switches|observed/.test(target);
    if (!mayFallBack || !(error instanceof BuildFailure)) throw error;
    await attempt(false);
    return commandText(target, error);
  }
}

/** @param failure The reason for a build without the target's extras. */
function commandText(target: Target, failure?: BuildFailure): string {
  const command = target.startsWith("wasm") ? WASM_COMMAND : "go build";
  const reason = failure && reasonOf(failure);
  switch (target) {
    case "debug":
      return `${command} without optimization`;
    case "race":
      return command + (failure ? `, as -race failed (${reason})` : " -race");
    case "wasm-with-switches":
      return failure
        ? `${command} but without switches at locks (adding them failed: ${reason})`
        : `${command} and switches at locks`;
    default:
      return command;
  }
}

async function prepare(order: BuildOrder): Promise<Job> {
  const { source, target } = order;
  const isWasm = target.startsWith("wasm");
  const settings: Settings = JSON.parse(
    await runTool(source, ["go", "env", "-json", ...SETTINGS]),
  );
  // The user's own variables may be set for another system.
  const host = { GOOS: settings.GOHOSTOS, GOARCH: settings.GOHOSTARCH };
  const env = {
    ...isWasm ? WASM : host,
    ...await isOutsideWorkspace(source, settings) && { GOWORK: "off" },
  };
  const choices = await inputsOf(source, env, isManifest(settings.GOMOD));
  const root = isWasm
    ? replaceableRoot(settings.GOROOT, settings.GOMODCACHE)
    : settings.GOROOT;
  const library = isWasm ? libraryFiles(root) : new Map<string, string>();
  return { ...order, settings, host, env, choices, root, library };
}

/** @param hasExtras Whether to add the target's race detector, or its code at locks. */
async function compile(
  job: Job,
  inputs: readonly string[],
  hasExtras: boolean,
): Promise<void> {
  const { source, target, output, isProbed, settings, root } = job;
  const isList = inputs[0]!.endsWith(".go");
  const probe = `${isList ? dirname(inputs[0]!) : inputs[0]}/gyre_probe.go`;
  const files = await changedFiles(job, inputs, hasExtras);
  if (isProbed) files.set(resolve(source.folder, probe), probeSource(settings));
  // A change of toolchain would reset GOROOT.
  const linked = root !== settings.GOROOT &&
    { GOROOT: root, GOTOOLCHAIN: "local" };
  // A build that is killed leaves its temporary files, so they go where Gyre removes them.
  const env = { ...job.env, ...linked, GOTMPDIR: dirname(output) };
  await withOverlay(
    new Map([...files, ...job.library]),
    (overlay) =>
      runTool(source, [
        linked ? join(root, "bin", "go") : "go",
        "build",
        ...target === "race" && hasExtras ? ["-race"] : [],
        ...target === "debug" ? DEBUG_FLAGS : [],
        ...overlay,
        // The probe tells libraries by their paths.
        ...isProbed ? ["-trimpath=false"] : [],
        // The state of the repository would change the program, and so its runs.
        ...["-buildvcs=false", "-o", output, ...inputs],
        ...isProbed && isList ? [probe] : [],
      ], env),
  );
}

/** Returns the new texts of the user's files, with line counters and code at locks. */
async function changedFiles(
  { source, target, host, env, library }: Job,
  inputs: readonly string[],
  hasExtras: boolean,
): Promise<Map<string, string>> {
  const counted = target.endsWith("observed")
    ? await filesWithCounters(source, inputs, env)
    : new Map<string, string>();
  const addsSwitches = target === "wasm-with-switches";
  const recordsLocks = [...counted.values()].some((text) => LOCK.test(text));
  if (!hasExtras || !addsSwitches && !recordsLocks) return counted;
  const rewrite = addsSwitches ? filesWithSwitches : filesWithHeldLocks;
  // With the same library as the build, Go compiles that only once.
  const rewritten = await withOverlay<Map<string, string>>(
    new Map([...counted, ...library]),
    (flags) => rewrite(source, [...flags, ...inputs], { host, target: env }),
  );
  return new Map([...counted, ...rewritten]);
}

/** Go refuses to build a module below a `go.work` that doesn't list it. */
async function isOutsideWorkspace(
  source: Source,
  { GOMOD, GOWORK }: Settings,
): Promise<boolean> {
  if (!isManifest(GOMOD) || !isManifest(GOWORK)) return false;
  const listed = await runTool(source, ["go", "list", "-m", "-f={{.GoMod}}"]);
  return !listed.split("\n").includes(GOMOD);
}

/** Returns the module cache and the vendor folders. Go's stacks have forward slashes on all systems. */
function librariesOf({ GOMODCACHE, GOMOD, GOWORK }: Settings): string[] {
  const vendors = [GOMOD, GOWORK].filter(isManifest)
    .map((manifest) => join(dirname(manifest), "vendor"));
  return [GOMODCACHE, ...vendors].filter((folder) => folder !== "")
    .map((folder) => join(folder, sep).replaceAll(sep, "/"));
}

function probeSource(settings: Settings): string {
  const list = librariesOf(settings).map((one) => JSON.stringify(one)).join();
  return EMBEDDED["go/probe/probe.go"].replace("/* LIBRARIES */", () => list);
}

/** Without such a file, `go env` prints nothing, "off", or the null device. */
function isManifest(path: string): boolean {
  return /\.(mod|work)$/.test(path);
}

/** Tries each choice in turn. If none builds, it throws the failure of the first. */
async function withFirstThatBuilds(
  choices: readonly string[][],
  build: (inputs: string[]) => Promise<void>,
): Promise<void> {
  let failure: unknown;
  for (const inputs of choices) {
    try {
      return await build(inputs);
    } catch (error) {
      if (error instanceof InterruptedBuild) throw error;
      failure ??= error;
    }
  }
  throw failure;
}

/** Returns the arguments of `go build` that may name the program, the best ones first. */
async function inputsOf(
  source: Source,
  env: Record<string, string>,
  isModule: boolean,
): Promise<string[][]> {
  const { folder, file } = source;
  const go = async (args: string[], more = {}) =>
    (await runTool(source, ["go", ...args], { ...env, ...more }))
      .split("\n").filter((line) => line !== "");
  const files = await go(
    ["list", "-e", "-f", '{{join .GoFiles "\\n"}}\n{{join .CgoFiles "\\n"}}'],
    isModule ? {} : { GO111MODULE: "off" },
  );
  const mains = files.filter((name) => hasMain(join(folder, name)));
  const paths = (names: string[]) => names.map((name) => `./${name}`);
  if (file !== undefined && !files.includes(file)) return [paths([file])];
  if (file !== undefined && mains.length > 1 && mains.includes(file)) {
    // The files without main may be shared, or belong to the other programs.
    const shared = files.filter((name) => !mains.includes(name));
    return [paths([file, ...shared]), paths([file])];
  }
  if (mains.length > 0) {
    onlyProgram(source, mains.map((name) => join(folder, name)));
    return [isModule ? ["."] : paths(files)];
  }
  const roots = existsSync(join(folder, "go.work"))
    ? await go(["list", "-m", "-f", "{{.Dir}}"])
    : isModule
    ? ["."]
    : [];
  const patterns = file === undefined ? roots.map((root) => `${root}/...`) : [];
  const below = patterns.length === 0
    ? []
    : (await go(["list", "-e", "-f", MAIN_FILES, ...patterns])).filter(hasMain);
  const programs = below.map((path) =>
    below.some((other) => other !== path && dirname(other) === dirname(path))
      ? path
      : dirname(path)
  );
  return [[onlyProgram(source, programs)]];
}

function hasMain(path: string): boolean {
  return compiler.main.test(readFileSync(path, "utf8"));
}
