/**
 * Starts JavaScript and TypeScript as their project does: with Deno, Bun,
 * Node.js, tsx or ts-node.
 *
 * The program that runs a script is called its runner. If the project's runner
 * is missing, Gyre uses a substitute, and says so. Choosing a command may start
 * the runner once, to check the script's imports.
 */
import { isAbsolute, posix } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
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
} from "../shared/program_errors.ts";
import { findNeeds } from "./needs.ts";
import { isNodeModule, servingNode, stdioOf } from "./node_module.ts";
import { installed, type Project, projectOf } from "./project.ts";
import { RUNNERS, settingsOf } from "./runners.ts";
import {
  type Flag,
  parseCommand,
  type StartCommand,
  wordsOfFlag,
} from "./start_script.ts";
import { cacheImports, checkPackages, run, type Script } from "./trials.ts";

/** As in Node.js, a script gets all permissions, and its imports need no extensions. */
const DENO_ARGUMENTS = ["run", "-A", "--unstable-sloppy-imports"];
/** A flag such as "--experimental-strip-types". */
const TYPES_FLAG = /-types$/;
/** A flag of Deno for permissions, such as "-A" or "--allow-net". */
const PERMISSION = /^(-q?[ARWNESIP]|--(allow-|deny-|permission-set))/;

/** The flags with which Node.js loads a module first. The group is set for an ES module. */
const PRELOAD = /^(?:-r|--require|(--import|--(?:experimental-)?loader))$/;
/** A flag and its module that may teach Node.js TypeScript. */
const LOADER = /tsx|ts-node|loader|register|import/;
/** The name of a runner that teaches Node.js TypeScript. */
const TYPESCRIPT_RUNNER = /(?<![.\w])(tsx|ts-node)\b/;

/** Chooses the command for a script. Returns `undefined` if the system can start the script itself. */
export function launch(file: ScriptFile): Launch | undefined {
  const { path, isStartable } = file;
  const project = projectOf(path);
  const script: Script = {
    ...file,
    isTypeScript: isTypeScriptFile(path),
    project,
    needs: findNeeds(path),
    start: findStartCommand(file, project),
  };
  if (!isStartable && isNodeModule(path)) {
    return withStartOptions(script, launchNodeModule(script));
  }
  if (!followsFirstLine(script)) {
    return withStartOptions(script, launchAsProject(script));
  }
  // This also checks the imports, so it runs even if the system starts the script.
  const launched = launchByFirstLine(script);
  return isStartable ? undefined : launched;
}

/** Adds the variables and the arguments of the project's start command. */
function withStartOptions({ start }: Script, launched: Launch): Launch {
  return {
    ...launched,
    // A line with #! can't express such options.
    firstLine: hasOptions(start) ? undefined : launched.firstLine,
    env: { ...launched.env, ...start?.env },
    defaultArgs: start?.args,
  };
}

/** Starts a script as its line with `#!` says, and checks its imports. */
function launchByFirstLine(script: Script): Launch {
  const { named: [program = "", ...args], isStartable } = script;
  const name = posix.basename(program);
  // A bare "deno" would give a script that nobody has made executable no permissions.
  const isBareDeno = name === "deno" && args.length === 0 && !isStartable;
  const bin = program.startsWith("/") && isFile(program) ? program : undefined;
  const launched = withInterpreter(
    script,
    name,
    isBareDeno ? DENO_ARGUMENTS : args,
    bin,
  );
  if (name === "deno") cacheImports(script, launched);
  else if (name !== "bun") checkPackages(script, launched); // Bun installs them by itself
  return launched;
}

/**
 * Returns the command that says how to start a script. That is the first of:
 *
 * 1. The project's "start" command, if it names the script.
 * 2. Another command of the project that names the script.
 * 3. The script's line with `#!`, if it names tsx or ts-node.
 * 4. The parts of the "start" command that also suit this script.
 */
function findStartCommand(
  { path, named }: ScriptFile,
  project: Project,
): StartCommand | undefined {
  const { start = "", dev = "", ...others } = project.scripts;
  const parse = (text: string) => parseCommand(text, project.folder);
  const main = parse(start);
  if (main?.file === path) return main;

  const [first, second] = [dev, ...Object.values(others)]
    .flatMap((text) => parse(text) ?? [])
    .filter((command) => command.file === path && !isCheck(command));
  // Several commands may choose different modes of one program with their variables.
  if (first) return { ...first, args: [], env: second ? {} : first.env };

  const firstLine = named.join(" ");
  if (TYPESCRIPT_RUNNER.test(firstLine)) return parse(firstLine);
  return main && adaptToScript(main, path);
}

/**
 * Adapts the command for another file to the script at `path`. The variables
 * stay. The runner and its flags stay only if both files are in one language.
 */
function adaptToScript(command: StartCommand, path: string): StartCommand {
  const isSameLanguage =
    isTypeScriptFile(command.file ?? "") === isTypeScriptFile(path);
  return isSameLanguage
    ? { ...command, args: [] }
    : { ...command, args: [], runner: "", flags: [] };
}

function isTypeScriptFile(path: string): boolean {
  return path.endsWith("ts");
}

/** Whether a command only tests or checks its file. */
function isCheck({ flags }: StartCommand): boolean {
  return flags.some(([name]) => /^--(test|check)/.test(name));
}

/**
 * Whether a command has flags, arguments or variables. Permissions don't count,
 * because a script gets all of them anyway.
 */
function hasOptions(start: StartCommand | undefined): boolean {
  if (start === undefined) return false;
  const { flags, args, env } = start;
  return flags.some(([name]) => !PERMISSION.test(name)) || args.length > 0 ||
    Object.keys(env).length > 0;
}

/** Whether a script starts as its line with `#!` says, rather than as its project does. */
function followsFirstLine(script: Script): boolean {
  const { isTypeScript, isStartable, locate, start } = script;
  const [program = "", ...args] = script.named;
  const name = posix.basename(program);
  if (name === "") return false;
  // A node starts outside its project, where it would not find the project's runner.
  if (TYPESCRIPT_RUNNER.test([name, ...args].join(" "))) return false;
  const isBareNode = name === "node" && args.length === 0;
  if (isBareNode) {
    // A bare "node" would lose the options or the runner of the start command.
    if (hasOptions(start)) return false;
    if (start && RUNNERS[start.runner]) return false;
    // In TypeScript, "#!/usr/bin/env node" is often meant for the compiler's
    // output.
    if (isTypeScript) return isStartable && stripsTypes(script, []);
  }
  return isStartable || ["deno", "bun"].includes(name) ||
    locate(name) !== undefined;
}

/** Whether the installed Node.js runs TypeScript by itself, given some flags. */
function stripsTypes({ locate }: Script, flags: readonly Flag[]): boolean {
  const typeFlags = flags.map(([name]) => name).filter((name) =>
    TYPES_FLAG.test(name)
  );
  const args = [...typeFlags, "-p", "process.features.typescript"];
  return /strip|transform/.test(run(locate("node") ?? "node", args).stdout);
}

/** Starts a script with the runner of its project, or else with a substitute. */
function launchAsProject(script: Script): Launch {
  const { needs, locate, start } = script;
  const wanted = chooseRunner(script);
  const flags = start?.runner === wanted ? start.flags : [];
  if (wanted === "deno") return launchWithDeno(script, flags);
  // Nothing can substitute for Bun if the script uses its API.
  if (wanted === "bun" && (needs.bun || locate("bun"))) {
    const launched = withInterpreter(script, "bun", flags.flatMap(wordsOfFlag));
    checkPackages(script, launched);
    return launched;
  }
  const launched = wanted === ""
    ? undefined
    : launchWithRunner(script, wanted, flags);
  return launched ?? launchWithSubstitute(script, wanted, flags);
}

/**
 * Starts a module that only exports a node. It prefers the project's copy of
 * Gyre, because the code that serves the node must share its classes with the
 * module.
 */
function launchNodeModule(script: Script): Launch {
  const { path, project } = script;
  const stdio = stdioOf(project);
  if (stdio !== undefined) {
    return servingNode(path, launchAsProject(script), stdio);
  }
  if (IS_SOURCE) {
    const config = fileURLToPath(new URL("../deno.json", LIB_URL));
    return servingNode(path, launchWithDeno(script, [["--config", config]]));
  }
  const shown = shownPath(path);
  throw new ProgramError(
    `${shown} only exports a node, and its project lacks @gyre/node: install the project's packages, create a project with gyre new, or use gyre sim --node`,
  );
}

/** Starts a script whose project names no runner, or one that is missing. */
function launchWithSubstitute(
  script: Script,
  wanted: string,
  flags: readonly Flag[],
): Launch {
  const { path, project } = script;
  const missing = wanted === "bun" ? wanted : findUninstalledRunner(project);
  const recommended = missing ?? "tsx";
  const install = installCommand(project, missing);
  const launchWithNodeOrFail = (): Launch => {
    const launched = launchWithAnyRunner(
      script,
      wanted === "node" ? flags : [],
    );
    if (launched) return launched;
    checkPackages(script);
    throw new UnreadyProgram(path, recommended, install, project.folder);
  };
  const isNodeProject = wanted !== "" ||
    hasAny(project.folder, ["package.json", "tsconfig.json"]);
  let launched: Launch;
  try {
    launched = prefersDeno(script, flags)
      ? launchWithDeno(script, [])
      : launchWithNodeOrFail();
  } catch (error) {
    // Only the runners know some imports, such as the `paths` of tsconfig.json.
    if (!(error instanceof UnbuiltProgram && isNodeProject)) throw error;
    launched = launchWithNodeOrFail();
  }
  const used = launched.interpreter;
  const isAsRecommended = missing === undefined && used === "tsx";
  if (!isNodeProject || isAsRecommended) return launched;
  const step = stepOf(install, project.folder);
  return { ...launched, substitute: { used, wanted: recommended, step } };
}

/** Returns a runner that a project depends on, but hasn't installed. */
function findUninstalledRunner(project: Project): string | undefined {
  return Object.keys(RUNNERS).find((name) =>
    project.packages.includes(name) &&
    !installed(project, `${name}/package.json`)
  );
}

/** Returns the command that installs the missing runner, or else tsx. */
function installCommand(
  { manager }: Project,
  missing: string | undefined,
): string {
  if (missing === "bun") return "npm install --global bun";
  return missing ? `${manager} install` : `${manager} add -D tsx`;
}

/** Whether Deno is the best substitute. A project's own tsx is better. */
function prefersDeno(
  { project, needs, isTypeScript, locate }: Script,
  flags: readonly Flag[],
): boolean {
  if (!isTypeScript || needs.commonJs || !locate("deno")) return false;
  // Only Node.js can load the modules of the start script.
  const preloads = flags.some(([name, value = ""]) =>
    PRELOAD.test(name) && !TYPESCRIPT_RUNNER.test(value)
  );
  if (preloads) return false;
  const hasOwnTsx = RUNNERS["tsx"]?.(project, []) !== undefined;
  return !hasOwnTsx;
}

/** Starts JavaScript with Node.js, and TypeScript with tsx or else with ts-node. */
function launchWithAnyRunner(
  script: Script,
  nodeFlags: readonly Flag[],
): Launch | undefined {
  const flags = nodeFlags.filter(([name]) => !TYPES_FLAG.test(name));
  if (!script.isTypeScript) return launchWithRunner(script, "node", flags);
  return launchWithRunner(script, "tsx", flags) ??
    launchWithRunner(script, "ts-node", []);
}

/** Returns the runner that a project is written for, or "" if it names none. */
function chooseRunner(script: Script): string {
  const { project, needs, isTypeScript, start } = script;
  if (needs.deno) return "deno";
  if (needs.bun) return "bun";
  if (start?.runner) return start.runner;
  if (project.hasDenoJson && suitsDeno(script)) return "deno";
  if (project.manager === "bun") return "bun";
  if (!isTypeScript) return "node";
  if (project.packages.includes("tsx")) return "tsx";
  return usesTsNode(project) ? "ts-node" : "";
}

/**
 * Whether a script next to a deno.json should run with Deno. JavaScript does
 * so only if nothing points to Node.js, and Deno is installed.
 */
function suitsDeno({ project, needs, isTypeScript, locate }: Script): boolean {
  if (isTypeScript) return true;
  const pointsToNode = project.hasPackageJson || needs.commonJs;
  return !pointsToNode && locate("deno") !== undefined;
}

/** Whether a CommonJS project runs its TypeScript with ts-node. */
function usesTsNode({ packages, scripts, isModule }: Project): boolean {
  // A project that compiles with tsc may have ts-node only for its tests.
  const compiles = /\btsc\b/.test(Object.values(scripts).join());
  return packages.includes("ts-node") && !compiles && !isModule;
}

function launchWithDeno(script: Script, flags: readonly Flag[]): Launch {
  // `DENO_ARGUMENTS` already covers the permissions and the imports.
  const extraFlags = flags.filter(([name]) =>
    !PERMISSION.test(name) && !name.endsWith("sloppy-imports")
  );
  const args = [...DENO_ARGUMENTS, ...extraFlags.flatMap(wordsOfFlag)];
  const launched = withInterpreter(script, "deno", args);
  cacheImports(script, launched);
  return launched;
}

/**
 * Starts Node.js, tsx or ts-node. Returns `undefined` if tsx or ts-node is
 * needed but missing, or if the installed Node.js can't run TypeScript.
 */
function launchWithRunner(
  script: Script,
  runner: string,
  given: readonly Flag[],
): Launch | undefined {
  const { project, isTypeScript } = script;
  const flags = given.map((flag) => resolvePreload(script, flag));
  if (!flags.every((flag) => flag !== undefined)) return undefined;
  const hasLoader = given.some(([name, value = ""]) =>
    PRELOAD.test(name) && LOADER.test(name + value)
  );
  const mustStripTypes = runner === "node" && isTypeScript && !hasLoader;
  if (mustStripTypes && !stripsTypes(script, flags)) return undefined;

  const command = commandOfRunner(script, runner, flags);
  if (command === undefined) return undefined;
  const plain = { ...command, interpreter: runner, firstLine: [runner] };
  const needsSettings = isTypeScript || flags.length > 0;
  const launched = needsSettings
    ? { ...plain, env: settingsOf(project, flags) }
    : plain;
  checkPackages(script, launched);
  return launched;
}

/** Starts a runner through Node.js if possible, or else by its own executable. */
function commandOfRunner(
  script: Script,
  runner: string,
  flags: readonly Flag[],
): Launch | undefined {
  const words = flags.flatMap(wordsOfFlag);
  if (runner === "node") return withInterpreter(script, "node", words);
  const bin = script.locate(runner);
  const nodeArgs = RUNNERS[runner]?.(script.project, flags, bin);
  if (nodeArgs) return withInterpreter(script, "node", nodeArgs);
  return bin ? withInterpreter(script, runner, words) : undefined;
}

/**
 * Gives the module in a flag its full path, because a node starts outside its project.
 *
 * @returns `undefined` if the module is a runner that isn't installed.
 * @throws {UnreadyProgram} If it is another dependency that isn't installed.
 */
function resolvePreload(
  { path, project, locate }: Script,
  flag: Flag,
): Flag | undefined {
  const [name, value = ""] = flag;
  const [isPreload, isImport] = PRELOAD.exec(name) ?? [];
  if (!isPreload) return flag;
  if (isAbsolute(value)) {
    return [name, isImport ? pathToFileURL(value).href : value];
  }
  const type = isImport ? "module" : "commonjs";
  const resolver = isImport ? "import.meta" : "require";
  const { status, stdout } = run(locate("node") ?? "node", [
    `--input-type=${type}`,
    `--eval=console.log(${resolver}.resolve(process.argv[1]))`,
    value,
  ], { cwd: project.folder });
  if (status === 0) return [name, stdout.trim()];
  if (TYPESCRIPT_RUNNER.test(value)) return undefined;
  const isDependency = project.packages.some((dependency) =>
    value.startsWith(dependency)
  );
  if (!isDependency) return flag;
  throw new UnreadyProgram(
    path,
    `the package ${value}`,
    `${project.manager} install`,
    project.folder,
  );
}

/** Returns the command that passes a script to an interpreter. Throws if that isn't installed. */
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
