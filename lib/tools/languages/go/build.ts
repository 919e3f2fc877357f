/**
 * Builds a Go package or file for one of Gyre's targets. The user's files never
 * change: Gyre adds its code through an overlay.
 *
 * Some targets have extras: the race detector, or code at each lock. That code
 * either switches to another goroutine, or records which locks are held. Any
 * target may also get line counters, or a probe: code that reports a node's
 * memory to `gyre leaks`.
 */
import { readFileSync } from "node:fs";
import { basename, dirname, join, resolve, sep } from "node:path";
import { EMBEDDED } from "../../util/embedded.ts";
import type { BuildOrder, Compiler, Source, Target } from "../runtime.ts";
import { restoreBuild, saveBuild } from "../shared/cache.ts";
import { isFile } from "../shared/folders.ts";
import { adviseOnForeign, mayUse } from "../shared/ownership.ts";
import { ProgramError, shownPath } from "../shared/program_errors.ts";
import {
  BuildFailure,
  InterruptedBuild,
  runTool,
} from "../shared/toolchain.ts";
import { findInputs, type Inputs, MAIN } from "./inputs.ts";
import { withOverlay } from "./overlay.ts";
import { adviseOnRaces } from "./race_advice.ts";
import { rewrite } from "./rewriter.ts";
import {
  libraryFiles,
  missingFunction,
  replaceableRoot,
} from "./wasm_library.ts";

const WASM = { GOOS: "wasip1", GOARCH: "wasm" };
const WASM_COMMAND = "GOOS=wasip1 GOARCH=wasm go build";
/** No optimization or inlining, and the real paths of the source, whatever `GOFLAGS` says. */
const DEBUG_FLAGS = ["-gcflags=all=-N -l", "-ldflags=", "-trimpath=false"];
/** The template with which `go list` prints the packages that use C, except for standard ones. */
const C_TEMPLATE =
  "{{if and (not .Standard) (or .CgoFiles .SwigFiles .SwigCXXFiles)}}{{.ImportPath}}{{end}}";

/** The settings that a build reads with `go env`. */
const SETTINGS = [
  "GOFLAGS",
  "GOHOSTOS",
  "GOHOSTARCH",
  "GOMOD",
  "GOMODCACHE",
  "GOROOT",
  "GOWORK",
] as const;

type Settings = Record<typeof SETTINGS[number], string>;

/** The targets that add a race detector, or code at locks. They still work without these extras. */
const TARGETS_WITH_EXTRAS: readonly Target[] = [
  "race",
  "wasm-with-switches",
  "observed",
  "wasm-observed",
];

/** The rewriter's mode for each target that has code at locks. */
const CODE_AT_LOCKS: Partial<Record<Target, "switch" | "record">> = {
  "wasm-with-switches": "switch",
  "observed": "record",
  "wasm-observed": "record",
};

/** One try at building a program. */
interface Attempt {
  inputs: Inputs;
  /** Whether to add the target's race detector, or its code at locks. */
  hasExtras: boolean;
  hasCounters: boolean;
}

/** A build order, and the settings that all of its attempts share. */
interface Job extends BuildOrder {
  settings: Settings;
  /** The variables that build a tool for this machine. */
  host: Record<string, string>;
  /** The variables that build the program. */
  env: Record<string, string>;
  /** The ways to name the program to `go build`, in the order in which they are tried. */
  choices: readonly Inputs[];
  /** The GOROOT to build with: Go's own, or a link to it if an overlay can't replace the files there. */
  root: string;
  /** The new texts of the standard library's files, by their paths. */
  library: ReadonlyMap<string, string>;
}

/** The compiler for Go. */
export const compiler: Compiler = {
  files: /\.go$/,
  main: MAIN,
  manifests: ["go.mod", "go.work"],
  wasmCommand: WASM_COMMAND,
  adviseOnRaces,
  build,
};

/**
 * Builds a program, and returns a description of the build for the user.
 *
 * @throws {BuildFailure} The program doesn't build, or it is WebAssembly and
 * uses a function that needs a native build.
 */
async function build(order: BuildOrder): Promise<string> {
  const command = await buildWithOptionalProbe(order);
  const { target, output } = order;
  if (!isWasmTarget(target)) return command;
  const missing = missingFunction(output);
  if (missing === undefined) return command;
  throw new BuildFailure(
    "go",
    `it uses ${missing}, which needs a native build`,
  );
}

/** Builds a program as ordered. If it doesn't build with the probe, it is built without. */
async function buildWithOptionalProbe(order: BuildOrder): Promise<string> {
  try {
    return await buildTarget(order);
  } catch (error) {
    if (!order.isProbed || !(error instanceof BuildFailure)) throw error;
    const command = await buildTarget({ ...order, isProbed: false });
    const reason = firstError(error);
    return `${command} but without a probe (adding it failed: ${reason})`;
  }
}

function isWasmTarget(target: Target): boolean {
  return target.startsWith("wasm");
}

/** Returns the compiler's first error. The lines with "#" only name a package. */
function firstError({ output }: BuildFailure): string | undefined {
  return output.split("\n").find((line) => line[0] !== "#");
}

/**
 * Builds a target with its extras, or else without them. So "race" falls back
 * to "plain", "wasm-with-switches" falls back to "wasm", and an observed target
 * then only counts lines.
 */
async function buildTarget(order: BuildOrder): Promise<string> {
  const { target } = order;
  const job = await prepare(order);
  const tryChoices = ({ hasExtras }: Pick<Attempt, "hasExtras">) =>
    withFirstThatBuilds(
      job.choices,
      (inputs) => compileWithOptionalCounters(job, { inputs, hasExtras }),
    );
  try {
    await tryChoices({ hasExtras: true });
    return commandText(target);
  } catch (error) {
    const mayFallBack = TARGETS_WITH_EXTRAS.includes(target);
    if (!mayFallBack || !(error instanceof BuildFailure)) throw error;
    await tryChoices({ hasExtras: false });
    return commandText(target, error);
  }
}

/**
 * Describes the build command for the user, with the reason for any fallback.
 *
 * @param failure The reason for a build without the target's extras.
 */
function commandText(target: Target, failure?: BuildFailure): string {
  const command = isWasmTarget(target) ? WASM_COMMAND : "go build";
  const reason = failure && firstError(failure);
  switch (target) {
    case "debug":
      return `${command} without optimization`;
    case "race":
      return failure
        ? `${command}, as -race failed (${reason})`
        : `${command} -race`;
    case "wasm-with-switches":
      return failure
        ? `${command} but without switches at locks (adding them failed: ${reason})`
        : `${command} and switches at locks`;
    default:
      return command;
  }
}

/**
 * Go finds its manifests in parent folders by itself, so Gyre can't pass over
 * them.
 *
 * @throws {ProgramError} Gyre may not use one of them.
 */
function refuseForeignManifests(
  { folder, typed }: Source,
  { GOMOD, GOWORK }: Settings,
): void {
  const foreign = [GOMOD, GOWORK].filter(isFile)
    .find((path) => !mayUse(folder, dirname(path), basename(path)));
  if (foreign === undefined) return;
  const advice = adviseOnForeign(dirname(foreign));
  throw new ProgramError(
    `Go would build ${typed} with ${
      shownPath(foreign)
    }, which another user owns. ${advice}`,
  );
}

/** Asks Go for its settings, and finds the files of the program. */
async function prepare(order: BuildOrder): Promise<Job> {
  const { source, target } = order;
  const isWasm = isWasmTarget(target);
  const settings: Settings = JSON.parse(
    await runTool(source, ["go", "env", "-json", ...SETTINGS]),
  );
  refuseForeignManifests(source, settings);
  // The user's own variables may be set for another system.
  const host = { GOOS: settings.GOHOSTOS, GOARCH: settings.GOHOSTARCH };
  const platform = isWasm ? WASM : host;
  const env: Record<string, string> = { ...platform };
  if (await isOutsideWorkspace(source, settings)) env["GOWORK"] = "off";
  const choices = await findInputs(source, {
    isModule: isManifest(settings.GOMOD),
    list: (args, variables) =>
      runTool(source, ["go", "list", ...args], { ...env, ...variables }),
  });
  const root = isWasm
    ? replaceableRoot(settings.GOROOT, settings.GOMODCACHE)
    : settings.GOROOT;
  const library = isWasm ? libraryFiles(root) : new Map<string, string>();
  return { ...order, settings, host, env, choices, root, library };
}

/**
 * Compiles a program with the counters that were ordered, or else without. So an
 * error in the user's code has its true column.
 */
async function compileWithOptionalCounters(
  job: Job,
  attempt: Omit<Attempt, "hasCounters">,
): Promise<void> {
  if (job.countsLines) {
    try {
      return await compile(job, { ...attempt, hasCounters: true });
    } catch (error) {
      if (!(error instanceof BuildFailure)) throw error;
    }
  }
  await compile(job, { ...attempt, hasCounters: false });
}

/** Runs `go build` once. */
async function compile(job: Job, attempt: Attempt): Promise<void> {
  const { source, target, output, isProbed, settings } = job;
  const files = await changedFiles(job, attempt);
  const inputs: string[] = [...attempt.inputs];
  if (isProbed) {
    // The probe must be in the program's package. Go finds it there by itself,
    // unless the inputs list the package's files.
    const [first] = attempt.inputs;
    const isFileList = first.endsWith(".go");
    const probe = `${isFileList ? dirname(first) : first}/gyre_probe.go`;
    files.set(resolve(source.folder, probe), probeSource(settings));
    if (isFileList) inputs.push(probe);
  }
  const { go, env } = chooseToolchain(job);
  const flags = buildFlags(job, attempt);
  const args = [...flags, "-o", output, ...inputs];
  // Go compares the build id of an existing output with the hash of its inputs,
  // and links only if they differ. So the key only keeps builds apart that would
  // otherwise displace each other.
  const key = JSON.stringify(["go", source.folder, target, attempt, flags]);
  const previous = restoreBuild(key, output);
  await withOverlay(
    new Map([...files, ...job.library]),
    (overlay) => runTool(source, [go, "build", ...overlay, ...args], env),
  );
  if (previous?.equals(readFileSync(output))) return;
  if (!await mayLinkC(job, attempt)) saveBuild(key, output);
}

/**
 * Whether a package outside the standard library uses C. Go doesn't notice a
 * change in a C library, so such a program must be linked each time.
 */
async function mayLinkC(job: Job, attempt: Attempt): Promise<boolean> {
  if (isWasmTarget(job.target)) return false;
  const flags = ["-deps", "-f", C_TEMPLATE, ...buildFlags(job, attempt)];
  try {
    const command = ["go", "list", ...flags, ...attempt.inputs] as const;
    return (await runTool(job.source, command, job.env)).trim() !== "";
  } catch (error) {
    if (error instanceof BuildFailure) return true;
    throw error;
  }
}

/** Returns the `go` command that builds a job, and its variables. */
function chooseToolchain(
  job: Job,
): { go: string; env: Record<string, string> } {
  const { output, settings, root } = job;
  // A build that is killed leaves its temporary files, so they go where Gyre removes them.
  const env = { ...job.env, GOTMPDIR: dirname(output) };
  if (root === settings.GOROOT) return { go: "go", env };
  return {
    go: join(root, "bin", "go"),
    // A change of toolchain would reset GOROOT.
    env: { ...env, GOROOT: root, GOTOOLCHAIN: "local" },
  };
}

function buildFlags(
  { target, isProbed, settings }: Job,
  { hasExtras, hasCounters }: Attempt,
): string[] {
  const flags: string[] = [];
  if (target === "race" && hasExtras) flags.push("-race");
  if (target === "debug") flags.push(...DEBUG_FLAGS);
  // Linking without DWARF saves the time that adding the counters takes. But the
  // flag would replace the user's own.
  if (hasCounters && !settings.GOFLAGS.includes("-ldflags")) {
    flags.push("-ldflags=-w");
  }
  // The probe recognizes libraries by their paths.
  if (isProbed) flags.push("-trimpath=false");
  // The state of the repository would change the program, and so its runs.
  return [...flags, "-buildvcs=false"];
}

/** Returns the new texts of the user's files, with line counters and code at locks. */
async function changedFiles(
  { source, target, host, env, library }: Job,
  { inputs, hasExtras, hasCounters }: Attempt,
): Promise<Map<string, string>> {
  const platforms = { host, target: env };
  const counted = hasCounters
    ? await rewrite("count", source, inputs, platforms)
    : new Map<string, string>();
  const mode = CODE_AT_LOCKS[target];
  if (!hasExtras || mode === undefined) return counted;
  // The rewriter gets the build's standard library, so that Go compiles it only once.
  const rewritten = await withOverlay<Map<string, string>>(
    new Map([...counted, ...library]),
    (flags) => rewrite(mode, source, [...flags, ...inputs], platforms),
  );
  return new Map([...counted, ...rewritten]);
}

/** Whether a module lies below a `go.work` that doesn't list it. Go refuses to build such a module. */
async function isOutsideWorkspace(
  source: Source,
  { GOMOD, GOWORK }: Settings,
): Promise<boolean> {
  if (!isManifest(GOMOD) || !isManifest(GOWORK)) return false;
  const listed = await runTool(source, ["go", "list", "-m", "-f={{.GoMod}}"]);
  return !listed.split("\n").includes(GOMOD);
}

/** Returns the module cache and the vendor folders, with forward slashes as in Go's stacks, and with one at the end. */
function listLibraryFolders({ GOMODCACHE, GOMOD, GOWORK }: Settings): string[] {
  const vendors = [GOMOD, GOWORK].filter(isManifest)
    .map((manifest) => join(dirname(manifest), "vendor"));
  return [GOMODCACHE, ...vendors].filter((folder) => folder !== "")
    .map((folder) => join(folder, sep).replaceAll(sep, "/"));
}

/** Returns the probe's code, with the folders in which it recognizes libraries. */
function probeSource(settings: Settings): string {
  const folders = listLibraryFolders(settings);
  const list = folders.map((folder) => JSON.stringify(folder)).join();
  return EMBEDDED["go/probe/probe.go"].replace("/* LIBRARIES */", () => list);
}

/**
 * Whether the value of GOMOD or GOWORK names a file. Without a file, `go env`
 * prints nothing, "off", or the null device.
 */
function isManifest(path: string): boolean {
  return /\.(mod|work)$/.test(path);
}

/**
 * Builds each choice in turn, until one succeeds. If all fail, it throws the
 * first failure.
 */
async function withFirstThatBuilds(
  choices: readonly Inputs[],
  tryBuild: (inputs: Inputs) => Promise<void>,
): Promise<void> {
  let failure: unknown;
  for (const inputs of choices) {
    try {
      return await tryBuild(inputs);
    } catch (error) {
      if (error instanceof InterruptedBuild) throw error;
      failure ??= error;
    }
  }
  throw failure;
}
