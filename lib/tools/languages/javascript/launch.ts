/** Starts JavaScript and TypeScript as their project does: with Deno, Bun, Node.js, tsx or ts-node. */
import {
  spawnSync,
  type SpawnSyncOptions,
  type SpawnSyncReturns,
} from "node:child_process";
import { isBuiltin } from "node:module";
import { tmpdir } from "node:os";
import { dirname, isAbsolute, posix } from "node:path";
import process from "node:process";
import { fileURLToPath, pathToFileURL } from "node:url";
import { system } from "../../system/system.ts";
import { IS_SOURCE, LIB_URL } from "../../../util/installation.ts";
import type { Launch, ScriptFile } from "../runtime.ts";
import { hasAny, isFile } from "../shared/folders.ts";
import {
  notInPath,
  ProgramError,
  shownPath,
  stepOf,
  UnbuiltProgram,
  UnreadyProgram,
} from "../shared/toolchain.ts";
import { type Needs, needsOf } from "./needs.ts";
import { isNodeModule, servingNode, stdioOf } from "./node_module.ts";
import { installed, type Project, projectOf } from "./project.ts";
import { RUNNERS, settingsOf } from "./runners.ts";
import {
  type Flag,
  parseCommand,
  type StartCommand,
  wordsOfFlag,
} from "./start_script.ts";

/** As in Node.js, a script gets all permissions, and its imports need no extensions. */
const DENO_ARGUMENTS = ["run", "-A", "--unstable-sloppy-imports"];
const PERMISSION = /^(-q?[ARWNESIP]|--(allow-|deny-|permission-set))/;
/** The flags of `deno run` that tell where its imports come from. */
const FOR_IMPORTS =
  /^(-[cI]|--((no-)?(config|lock|remote|npm)|import-map|cert|cached-only|frozen|vendor|node-modules-dir|conditions|env-file|(allow|deny)-import|unstable-[\w-]+))(=|$)/;
/** The flags with which Node.js loads a module first. The group is set for an ES module. */
const PRELOAD = /^(?:-r|--require|(--import|--(?:experimental-)?loader))$/;
/** A flag and its module that may teach Node.js TypeScript. */
const LOADER = /tsx|ts-node|loader|register|import/;
const RUNNER_NAME = /(?<![.\w])(tsx|ts-node)\b/;
/** A script that still runs after this time has loaded, in ms. */
const LOAD_MS = 5000;

/** The errors of trial starts, by their commands. A table asks once for each row. */
const loadErrors = new Map<string, string>();

interface Script extends ScriptFile {
  isTypeScript: boolean;
  project: Project;
  needs: Needs;
  start: StartCommand | undefined;
}

export function launch(file: ScriptFile): Launch | undefined {
  const { path, named: [program = "", ...args], isStartable } = file;
  const project = projectOf(path);
  const start = startOf(file, project);
  const script: Script = {
    ...file,
    isTypeScript: path.endsWith("ts"),
    project,
    needs: needsOf(path),
    start,
  };
  const name = posix.basename(program);
  const isModule = !isStartable && isNodeModule(path);
  if (isModule || !followsFirstLine(script, name, args)) {
    const launched = isModule ? asNodeModule(script) : asProject(script);
    return {
      ...launched,
      ...hasOptions(start) && { firstLine: undefined },
      env: { ...launched.env, ...start?.env },
      defaultArgs: start?.args,
    };
  }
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
  else if (name !== "bun") checkPackages(script, launched); // Bun installs them by itself
  return isStartable ? undefined : launched;
}

/** Returns the project's command for a script. The start script also lends its flags to other files in its language. */
function startOf(
  { path, named }: ScriptFile,
  { scripts: { start = "", dev = "", ...others }, folder }: Project,
): StartCommand | undefined {
  const parse = (text: string) => parseCommand(text, folder);
  const main = parse(start);
  if (main?.file === path) return main;
  const own = [dev, ...Object.values(others)].map(parse).filter((one) =>
    one?.file === path &&
    !one.flags.some(([name]) => /^--(test|check)/.test(name))
  );
  // Several scripts may choose different modes of one program.
  if (own[0]) return { ...own[0], args: [], ...own[1] && { env: {} } };
  if (RUNNER_NAME.test(named.join(" "))) return parse(named.join(" "));
  const fits = (main?.file ?? "").endsWith("ts") === path.endsWith("ts");
  return main && { ...main, args: [], ...!fits && { runner: "", flags: [] } };
}

function hasOptions(start: StartCommand | undefined): boolean {
  return start !== undefined &&
    (start.flags.some(([name]) => !PERMISSION.test(name)) ||
      start.args.length + Object.keys(start.env).length > 0);
}

/** Whether the line with `#!` names a way to run the file as it is. */
function followsFirstLine(
  script: Script,
  name: string,
  args: readonly string[],
): boolean {
  const { isTypeScript, isStartable, locate, start } = script;
  // A node starts outside its project, where it would not find the project's runner.
  if (name === "" || RUNNER_NAME.test([name, ...args].join(" "))) return false;
  if (name === "node" && args.length === 0) {
    if (hasOptions(start) || RUNNERS[start?.runner ?? ""]) return false;
    // The line is often meant for the compiler's output.
    if (isTypeScript) return isStartable && stripsTypes(script, []);
  }
  return isStartable || ["deno", "bun"].includes(name) ||
    locate(name) !== undefined;
}

function stripsTypes({ locate }: Script, flags: readonly Flag[]): boolean {
  const own = flags.map(([name]) => name).filter((one) => /-types$/.test(one));
  const asks = [...own, "-p", "process.features.typescript"];
  return /strip|transform/.test(run(locate("node") ?? "node", asks).stdout);
}

function asProject(script: Script): Launch {
  const { needs, locate, start } = script;
  const wanted = runnerOf(script);
  const flags = start?.runner === wanted ? start.flags : [];
  if (wanted === "deno") return withDeno(script, flags);
  if (wanted === "bun" && (needs.bun || locate("bun"))) {
    const launched = withInterpreter(script, "bun", flags.flatMap(wordsOfFlag));
    checkPackages(script, launched);
    return launched;
  }
  return wanted && withRunner(script, wanted, flags) ||
    withSubstitute(script, wanted, flags);
}

/** Prefers the project's copy of Gyre, because the node must share its classes with the module. */
function asNodeModule(script: Script): Launch {
  const { path, project } = script;
  const stdio = stdioOf(project);
  if (stdio !== undefined) return servingNode(asProject(script), stdio);
  if (IS_SOURCE) {
    const config = fileURLToPath(new URL("../deno.json", LIB_URL));
    return servingNode(withDeno(script, [["--config", config]]));
  }
  throw new ProgramError(
    `${
      shownPath(path)
    } only exports a node, and its project lacks @gyre/node: install the project's packages, create a project with gyre new, or use gyre sim --node`,
  );
}

/** Starts a script whose project names no runner, or one that is missing. */
function withSubstitute(
  script: Script,
  wanted: string,
  flags: readonly Flag[],
): Launch {
  const { project, needs, isTypeScript, locate } = script;
  const missing = wanted === "bun"
    ? wanted
    : Object.keys(RUNNERS).find((name) =>
      project.packages.includes(name) &&
      !installed(project, `${name}/package.json`)
    );
  const command = missing === "bun"
    ? "npm install --global bun"
    : `${project.manager} ${missing ? "install" : "add -D tsx"}`;
  // Only Node.js can load the modules of the start script.
  const canUseDeno = isTypeScript && !needs.commonJs && locate("deno") &&
    !flags.some(([name, value = ""]) =>
      PRELOAD.test(name) && !RUNNER_NAME.test(value)
    );
  const withNode = () => {
    const kept = wanted === "node"
      ? flags.filter(([name]) => !/-types$/.test(name))
      : [];
    const launched = isTypeScript
      ? withRunner(script, "tsx", kept) ?? withRunner(script, "ts-node", [])
      : withRunner(script, "node", kept);
    if (launched) return launched;
    checkPackages(script);
    throw new UnreadyProgram(
      script.path,
      missing ?? "tsx",
      command,
      project.folder,
    );
  };
  const isForNode = wanted ||
    hasAny(project.folder, ["package.json", "tsconfig.json"]);
  let launched: Launch;
  try {
    launched = canUseDeno && !RUNNERS["tsx"]!(project, [])
      ? withDeno(script, [])
      : withNode();
  } catch (error) {
    // Only the runners know some imports, such as the `paths` of tsconfig.json.
    if (!(error instanceof UnbuiltProgram && isForNode)) throw error;
    launched = withNode();
  }
  const used = launched.interpreter;
  const step = stepOf(command, project.folder);
  return isForNode && (missing || used !== "tsx")
    ? { ...launched, substitute: { used, wanted: missing ?? "tsx", step } }
    : launched;
}

/** Returns the runner that a project is written for, or "" if it names none. */
function runnerOf(script: Script): string {
  const { project, needs, isTypeScript, locate, start } = script;
  if (needs.deno) return "deno";
  if (needs.bun) return "bun";
  if (start?.runner) return start.runner;
  const isOfDeno = isTypeScript ||
    !project.hasPackageJson && !needs.commonJs && locate("deno");
  if (project.hasDenoJson && isOfDeno) return "deno";
  if (project.manager === "bun") return "bun";
  if (!isTypeScript) return "node";
  if (project.packages.includes("tsx")) return "tsx";
  // A project that compiles with tsc may have ts-node only for its tests.
  const compiles = /\btsc\b/.test(Object.values(project.scripts).join());
  return project.packages.includes("ts-node") && !compiles && !project.isModule
    ? "ts-node"
    : "";
}

function withDeno(script: Script, flags: readonly Flag[]): Launch {
  const own = flags.filter(([name]) =>
    !PERMISSION.test(name) && !name.endsWith("sloppy-imports")
  );
  const args = [...DENO_ARGUMENTS, ...own.flatMap(wordsOfFlag)];
  const launched = withInterpreter(script, "deno", args);
  cacheImports(script, launched);
  return launched;
}

/** Starts Node.js, tsx or ts-node. Returns `undefined` if the installed ones can't run the script. */
function withRunner(
  script: Script,
  name: string,
  given: readonly Flag[],
): Launch | undefined {
  const { project, locate, isTypeScript } = script;
  const flags = given.flatMap((flag) => resolved(script, flag));
  if (flags.length < given.length) return undefined;
  const lacksLoader = name === "node" && isTypeScript &&
    !given.some(([name, value = ""]) =>
      PRELOAD.test(name) && LOADER.test(name + value)
    );
  if (lacksLoader && !stripsTypes(script, flags)) return undefined;
  const words = flags.flatMap(wordsOfFlag);
  const args = name === "node"
    ? words
    : RUNNERS[name]?.(project, flags, locate(name));
  if (!args && !locate(name)) return undefined;
  const launched = {
    ...withInterpreter(script, args ? "node" : name, args ?? words),
    ...(isTypeScript || flags.length > 0) &&
      { env: settingsOf(project, flags) },
    interpreter: name,
    firstLine: [name],
  };
  checkPackages(script, launched);
  return launched;
}

/**
 * Gives the module in a flag its full path, because a node starts outside its project.
 *
 * @returns No flag if the module is a runner that isn't installed.
 */
function resolved({ path, project, locate }: Script, flag: Flag): Flag[] {
  const [name, value = ""] = flag;
  const [isPreload, isImport] = PRELOAD.exec(name) ?? [];
  if (!isPreload) return [flag];
  if (isAbsolute(value)) {
    return [[name, isImport ? pathToFileURL(value).href : value]];
  }
  const { status, stdout } = run(locate("node") ?? "node", [
    `--input-type=${isImport ? "module" : "commonjs"}`,
    `--eval=console.log(${
      isImport ? "import.meta" : "require"
    }.resolve(process.argv[1]))`,
    value,
  ], { cwd: project.folder });
  if (status === 0) return [[name, stdout.trim()]];
  if (RUNNER_NAME.test(value)) return [];
  if (!project.packages.some((one) => value.startsWith(one))) return [flag];
  throw new UnreadyProgram(
    path,
    `the package ${value}`,
    `${project.manager} install`,
    project.folder,
  );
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
    ? notInPath(shownPath(path), name)
    : new UnreadyProgram(path, name, `npm install --global ${name}`);
}

/**
 * @param launched The command that must confirm the lack, if there is one.
 * @throws {UnreadyProgram} The script imports a package of its `package.json` that is not installed.
 */
function checkPackages(script: Script, launched?: Launch): void {
  const { path, project, needs } = script;
  const missing = needs.packages.find((name) =>
    project.packages.includes(name) && !isBuiltin(name) &&
    !installed(project, `${name}/package.json`) &&
    (!launched || failsWith(name, script, launched))
  );
  if (missing === undefined) return;
  const manager = project.hasDenoJson ? "deno" : project.manager;
  throw new UnreadyProgram(
    path,
    `the package ${missing}`,
    `${manager} install`,
    project.folder,
  );
}

/** Lets Deno download the imports. Virtual time has no network, and in real time `init` could time out. */
function cacheImports(script: Script, launched: Launch): void {
  const { path } = script;
  const args = launched.args.slice(0, -1);
  const flags = args.flatMap((arg, i) => {
    if (/^(-[a-zA-Z]*A[a-zA-Z]*|--allow-all)$/.test(arg)) {
      return "--allow-import";
    }
    const flag = /^(-|run$)/.test(arg) ? arg : args[i - 1] ?? "";
    return FOR_IMPORTS.test(flag) ? arg : [];
  });
  const { status, stderr } = run(
    launched.bin,
    ["cache", ...flags, path],
    { cwd: dirname(path) },
  );
  // The node may not need what is missing, such as a module with types.
  const [error] = status && /^error: .*/m.exec(stderr) || [];
  if (!error || !failsWith(error, script, launched)) return;
  checkPackages(script, launched);
  throw new UnbuiltProgram(
    `Deno can't load ${shownPath(path)} and its imports`,
    stderr.replace(/^Download .*\n/gm, "").trimEnd(),
  );
}

/** Starts a script without input. Returns whether it fails with an error that contains a text. */
function failsWith(text: string, script: Script, launched: Launch): boolean {
  const env = { ...launched.env, ...script.start?.env, ...script.env };
  const key = JSON.stringify([launched, env]);
  if (!loadErrors.has(key)) {
    const { status, stderr } = run(launched.bin, launched.args, {
      cwd: tmpdir(),
      env,
      timeout: LOAD_MS,
      killSignal: "SIGKILL",
    });
    loadErrors.set(key, status ? stderr : "");
  }
  return loadErrors.get(key)!.includes(text);
}

function run(
  bin: string,
  words: readonly string[],
  options: SpawnSyncOptions = {},
): SpawnSyncReturns<string> {
  const { file, args, ...quoting } = system.commandOf(bin, words);
  const env = {
    ...process.env,
    ...options.env,
    NO_COLOR: "1",
    RUST_BACKTRACE: "0",
  };
  return spawnSync(file, args, {
    ...quoting,
    ...options,
    env,
    encoding: "utf8",
  });
}
