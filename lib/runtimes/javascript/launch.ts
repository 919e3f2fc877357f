/** Starts JavaScript and TypeScript as their project does: with Deno, Bun, Node.js, tsx or ts-node. */
import { spawnSync, type SpawnSyncReturns } from "node:child_process";
import { isBuiltin } from "node:module";
import { dirname, posix } from "node:path";
import process from "node:process";
import { system } from "../../process/system/system.ts";
import type { Launch, ScriptFile } from "../runtime.ts";
import { ancestorsOf, hasAny, isFile } from "../shared/folders.ts";
import {
  ProgramError,
  shownPath,
  UnbuiltProgram,
  UnreadyProgram,
} from "../shared/toolchain.ts";
import { type Needs, needsOf } from "./needs.ts";
import { installed, type Project, projectOf } from "./project.ts";
import { RUNNERS } from "./runners.ts";

/** As in Node.js, a script gets all permissions, and its imports need no extensions. */
const DENO_ARGUMENTS = ["run", "-A", "--unstable-sloppy-imports"];
/** The arguments of `deno run` that `deno cache` doesn't take. */
const ONLY_FOR_RUN =
  /^(run$|-[ARWNESP]|--(allow-(?!import)|deny-|v8-flags|no-prompt))/;

interface Script extends ScriptFile {
  isTypeScript: boolean;
  project: Project;
  needs: Needs;
}

export function launch(file: ScriptFile): Launch | undefined {
  const { path, named: [program = "", ...args], isStartable } = file;
  const script: Script = {
    ...file,
    isTypeScript: path.endsWith("ts"),
    project: projectOf(path),
    needs: needsOf(path),
  };
  const name = posix.basename(program);
  if (!followsFirstLine(script, name, args)) return asProject(script);
  // A bare "deno" would give a script that nobody has made executable no permissions.
  const isBareDeno = name === "deno" && args.length === 0 && !isStartable;
  const own = program.startsWith("/") && isFile(program) ? program : undefined;
  const launched = withInterpreter(
    script,
    name,
    isBareDeno ? DENO_ARGUMENTS : args,
    own,
  );
  if (name === "deno") cacheImports(script, launched);
  else if (name !== "bun") checkPackages(script); // Bun installs them by itself
  return isStartable ? undefined : launched;
}

/** Whether the line with `#!` names a way to run the file as it is. */
function followsFirstLine(
  { isTypeScript, isStartable, locate }: Script,
  name: string,
  args: readonly string[],
): boolean {
  // A node starts outside its project, where npx would not find the project's tools.
  const usesNpx = name === "npx" && args.some((arg) => arg in RUNNERS);
  if (name === "" || usesNpx) return false;
  if (name === "node" && isTypeScript && args.length === 0) {
    // The line is often meant for the compiler's output.
    const asks = ["-p", "process.features.typescript"];
    return isStartable &&
      /strip|transform/.test(run(locate(name) ?? name, asks).stdout);
  }
  return isStartable || ["deno", "bun"].includes(name) ||
    locate(name) !== undefined;
}

function asProject(script: Script): Launch {
  const { project, needs, isTypeScript, locate } = script;
  const isOfDeno = project.hasDenoJson &&
    (isTypeScript || !project.hasPackageJson && !needs.commonJs);
  if (needs.deno || isOfDeno && (isTypeScript || locate("deno"))) {
    return withDeno(script);
  }
  const usesBun = needs.bun || project.manager === "bun" && locate("bun");
  if (usesBun || !isTypeScript) {
    const launched = withInterpreter(script, usesBun ? "bun" : "node", []);
    checkPackages(script);
    return launched;
  }
  if (needs.commonJs || !locate("deno")) return withRunner(script);
  // Deno starts several times as fast as tsx and ts-node, and needs no installation.
  try {
    return withDeno(script);
  } catch (error) {
    // Only those runners know some imports, such as the `paths` of tsconfig.json.
    const hasRunner = project.packages.some((name) => name in RUNNERS);
    if (error instanceof UnbuiltProgram && hasRunner) return withRunner(script);
    throw error;
  }
}

function withDeno(script: Script): Launch {
  const launched = withInterpreter(script, "deno", DENO_ARGUMENTS);
  cacheImports(script, launched);
  return launched;
}

function withRunner(script: Script): Launch {
  const { path, project, locate } = script;
  checkPackages(script);
  for (const [name, argumentsFor] of Object.entries(RUNNERS)) {
    const args = argumentsFor(project);
    if (args === undefined) continue;
    return {
      ...withInterpreter(script, "node", args),
      interpreter: name,
      firstLine: [name],
    };
  }
  const global = Object.keys(RUNNERS).find(locate);
  if (global) return withInterpreter(script, global, []);
  const declared = project.packages.find((name) => name in RUNNERS);
  const command = `${project.manager} ${declared ? "install" : "add -D tsx"}`;
  throw new UnreadyProgram(path, declared ?? "tsx", command, project.folder);
}

function withInterpreter(
  { path, locate }: Script,
  name: string,
  args: readonly string[],
  bin: string | undefined = locate(name),
): Launch {
  if (bin !== undefined) {
    return {
      interpreter: name,
      bin,
      args: [...args, path],
      firstLine: [name, ...args],
    };
  }
  throw name === "node"
    ? new ProgramError(
      `${shownPath(path)} needs node, which is not in the PATH`,
    )
    : new UnreadyProgram(path, name, `npm install --global ${name}`);
}

/** @throws {UnreadyProgram} The script imports a package of its `package.json` that is not installed. */
function checkPackages({ path, project, needs }: Script): void {
  const isElsewhere = process.env["NODE_PATH"] ||
    ancestorsOf(project.folder).some((one) => hasAny(one, [".pnp.cjs"]));
  const missing = needs.packages.find((name) =>
    project.packages.includes(name) && !isBuiltin(name) &&
    !installed(project, `${name}/package.json`)
  );
  if (missing === undefined || isElsewhere) return;
  const manager = project.hasDenoJson ? "deno" : project.manager;
  throw new UnreadyProgram(
    path,
    `the package ${missing}`,
    `${manager} install`,
    project.folder,
  );
}

/** Lets Deno download the imports. Virtual time has no network, and in real time `init` could time out. */
function cacheImports(script: Script, { bin, args }: Launch): void {
  const { path } = script;
  const kept = args.map((arg) =>
    arg.replace(/^(-A|--allow-all)$/, "--allow-import")
  ).filter((arg) => !ONLY_FOR_RUN.test(arg));
  const { status, stderr } = run(bin, ["cache", ...kept], dirname(path));
  // If Deno refuses an argument of the first line, the node loads its imports itself.
  if (!status || /^Usage: /m.test(stderr)) return;
  checkPackages(script);
  throw new UnbuiltProgram(
    `Deno can't load ${shownPath(path)} and its imports`,
    stderr.replace(/^Download .*\n/gm, "").trimEnd(),
  );
}

function run(
  bin: string,
  words: readonly string[],
  cwd?: string,
): SpawnSyncReturns<string> {
  const { file, args, ...quoting } = system.commandOf(bin, words);
  const env = { ...process.env, NO_COLOR: "1", RUST_BACKTRACE: "0" };
  return spawnSync(file, args, { ...quoting, cwd, env, encoding: "utf8" });
}
