/**
 * Starts JavaScript and TypeScript as their project does: with Deno, Bun,
 * Node.js, tsx or ts-node.
 *
 * The program that runs a script is called its runner. If the project's runner
 * is missing, Gyre uses a substitute, and says so. Choosing a command may start
 * the runner once, to check the script's imports.
 */
import { posix } from "node:path";
import { fileURLToPath } from "node:url";
import { IS_SOURCE, LIB_URL } from "../../util/installation.ts";
import type { Launch, ScriptFile } from "../runtime.ts";
import { isFile } from "../shared/folders.ts";
import { ProgramError, shownPath } from "../shared/program_errors.ts";
import { findStartCommand, isTypeScriptFile } from "./find_start.ts";
import { PERMISSION, TYPESCRIPT_RUNNER } from "./flags.ts";
import { findNeeds } from "./needs.ts";
import { isNodeModule, servingNode, stdioOf } from "./node_module.ts";
import { type Project, projectOf } from "./project.ts";
import {
  DENO_ARGUMENTS,
  launchWithDeno,
  launchWithRunner,
  stripsTypes,
  withInterpreter,
} from "./runner_commands.ts";
import { RUNNERS } from "./runners.ts";
import { type StartCommand, wordsOfFlag } from "./start_script.ts";
import { launchWithSubstitute } from "./substitute.ts";
import { cacheImports, checkPackages, type Script } from "./trials.ts";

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
  // A bare "deno" grants no permissions. Gyre adds them, unless the system
  // starts the script.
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

/** Starts a script with the runner of its project, or else with a substitute. */
function launchAsProject(script: Script): Launch {
  const { needs, locate, start } = script;
  const wanted = chooseRunner(script);
  const flags = start && start.runner === wanted ? start.flags : [];
  if (wanted === "deno") return launchWithDeno(script, flags);
  // Nothing can substitute for Bun if the script uses its API.
  if (wanted === "bun" && (needs.bun || locate("bun"))) {
    const launched = withInterpreter(script, "bun", flags.flatMap(wordsOfFlag));
    checkPackages(script, launched);
    return launched;
  }
  const launched = wanted === undefined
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

/** Returns the runner that a project is written for, if it names one. */
function chooseRunner(script: Script): string | undefined {
  const { project, needs, isTypeScript, start } = script;
  if (needs.deno) return "deno";
  if (needs.bun) return "bun";
  if (start?.runner) return start.runner;
  if (project.hasDenoJson && suitsDeno(script)) return "deno";
  if (project.manager === "bun") return "bun";
  if (!isTypeScript) return "node";
  if (project.packages.includes("tsx")) return "tsx";
  return usesTsNode(project) ? "ts-node" : undefined;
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
