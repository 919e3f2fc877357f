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
const RUNNER_NAME = /(?<![.\w])(tsx|ts-node)\b/;

/** Chooses the command for a script. Returns `undefined` if the system can start the script itself. */
export function launch(file: ScriptFile): Launch | undefined {
  const { path, isStartable } = file;
  const project = projectOf(path);
  const script: Script = {
    ...file,
    isTypeScript: path.endsWith("ts"),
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
 * Returns the project's command for a script. If no command names the script,
 * it gets the flags of the "start" command, provided that both files are in the
 * same language.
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
  if (RUNNER_NAME.test(firstLine)) return parse(firstLine);
  if (main === undefined) return undefined;
  const isSameLanguage =
    (main.file ?? "").endsWith("ts") === path.endsWith("ts");
  return isSameLanguage
    ? { ...main, args: [] }
    : { ...main, args: [], runner: "", flags: [] };
}

/** Whether a command only tests or checks its file. */
function isCheck({ flags }: StartCommand): boolean {
  return flags.some(([name]) => /^--(test|check)/.test(name));
}

function hasOptions(start: StartCommand | undefined): boolean {
  return start !== undefined &&
    (start.flags.some(([name]) => !PERMISSION.test(name)) ||
      start.args.length + Object.keys(start.env).length > 0);
}

/** Whether the line with `#!` names a way to run the file as it is. */
function followsFirstLine(script: Script): boolean {
  const { isTypeScript, isStartable, locate, start } = script;
  const [program = "", ...args] = script.named;
  const name = posix.basename(program);
  // A node starts outside its project, where it would not find the project's runner.
  if (name === "" || RUNNER_NAME.test([name, ...args].join(" "))) return false;
  if (name === "node" && args.length === 0) {
    if (hasOptions(start) || (start && RUNNERS[start.runner])) return false;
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
  const command = installCommand(project, missing);
  const launchWithNodeOrFail = (): Launch => {
    const launched = launchWithAnyRunner(
      script,
      wanted === "node" ? flags : [],
    );
    if (launched) return launched;
    checkPackages(script);
    throw new UnreadyProgram(path, missing ?? "tsx", command, project.folder);
  };
  const isForNode = wanted !== "" ||
    hasAny(project.folder, ["package.json", "tsconfig.json"]);
  let launched: Launch;
  try {
    launched = prefersDeno(script, flags)
      ? launchWithDeno(script, [])
      : launchWithNodeOrFail();
  } catch (error) {
    // Only the runners know some imports, such as the `paths` of tsconfig.json.
    if (!(error instanceof UnbuiltProgram && isForNode)) throw error;
    launched = launchWithNodeOrFail();
  }
  const used = launched.interpreter;
  const needsCaveat = isForNode && (missing !== undefined || used !== "tsx");
  if (!needsCaveat) return launched;
  const step = stepOf(command, project.folder);
  return { ...launched, substitute: { used, wanted: missing ?? "tsx", step } };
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
    PRELOAD.test(name) && !RUNNER_NAME.test(value)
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
  const { project, needs, isTypeScript, locate, start } = script;
  if (needs.deno) return "deno";
  if (needs.bun) return "bun";
  if (start?.runner) return start.runner;
  const suitsDeno = isTypeScript ||
    (!project.hasPackageJson && !needs.commonJs && locate("deno"));
  if (project.hasDenoJson && suitsDeno) return "deno";
  if (project.manager === "bun") return "bun";
  if (!isTypeScript) return "node";
  if (project.packages.includes("tsx")) return "tsx";
  // A project that compiles with tsc may have ts-node only for its tests.
  const compiles = /\btsc\b/.test(Object.values(project.scripts).join());
  const usesTsNode = project.packages.includes("ts-node") && !compiles &&
    !project.isModule;
  return usesTsNode ? "ts-node" : "";
}

function launchWithDeno(script: Script, flags: readonly Flag[]): Launch {
  const own = flags.filter(([name]) =>
    !PERMISSION.test(name) && !name.endsWith("sloppy-imports")
  );
  const args = [...DENO_ARGUMENTS, ...own.flatMap(wordsOfFlag)];
  const launched = withInterpreter(script, "deno", args);
  cacheImports(script, launched);
  return launched;
}

/**
 * Starts Node.js, tsx or ts-node. Returns `undefined` if the installed version
 * can't run the script.
 */
function launchWithRunner(
  script: Script,
  runner: string,
  given: readonly Flag[],
): Launch | undefined {
  const { project, locate, isTypeScript } = script;
  const flags = given.map((flag) => resolvePreload(script, flag));
  if (!flags.every((flag) => flag !== undefined)) return undefined;
  const hasLoader = given.some(([name, value = ""]) =>
    PRELOAD.test(name) && LOADER.test(name + value)
  );
  const mustStripTypes = runner === "node" && isTypeScript && !hasLoader;
  if (mustStripTypes && !stripsTypes(script, flags)) return undefined;

  const words = flags.flatMap(wordsOfFlag);
  const nodeArgs = runner === "node"
    ? words
    : RUNNERS[runner]?.(project, flags, locate(runner));
  if (!nodeArgs && !locate(runner)) return undefined;
  const command = nodeArgs
    ? withInterpreter(script, "node", nodeArgs)
    : withInterpreter(script, runner, words);
  const named = { ...command, interpreter: runner, firstLine: [runner] };
  const needsSettings = isTypeScript || flags.length > 0;
  const launched = needsSettings
    ? { ...named, env: settingsOf(project, flags) }
    : named;
  checkPackages(script, launched);
  return launched;
}

/**
 * Gives the module in a flag its full path, because a node starts outside its project.
 *
 * @returns `undefined` if the module is a runner that isn't installed.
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
  if (RUNNER_NAME.test(value)) return undefined;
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
