/**
 * Builds the command that starts a script with a given runner: Deno, Node.js,
 * tsx or ts-node. That may start the runner once, to check the script's imports.
 */
import { isAbsolute } from "node:path";
import { pathToFileURL } from "node:url";
import type { Launch } from "../runtime.ts";
import {
  notInPath,
  shownPath,
  UnreadyProgram,
} from "../shared/program_errors.ts";
import {
  LOADER,
  PERMISSION,
  PRELOAD,
  REQUIRE,
  TYPES_FLAG,
  TYPESCRIPT_RUNNER,
} from "./flags.ts";
import { RUNNERS, settingsOf } from "./runners.ts";
import { type Flag, wordsOfDenoFlag, wordsOfFlag } from "./start_script.ts";
import { cacheImports, checkPackages, run, type Script } from "./trials.ts";

/** As in Node.js, a script gets all permissions, and its imports need no extensions. */
export const DENO_ARGUMENTS = ["run", "-A", "--unstable-sloppy-imports"];

export function launchWithDeno(script: Script, flags: readonly Flag[]): Launch {
  // `DENO_ARGUMENTS` already covers the permissions and the imports.
  const extraFlags = flags.filter(([name]) =>
    !PERMISSION.test(name) && !name.endsWith("sloppy-imports")
  );
  const args = [...DENO_ARGUMENTS, ...extraFlags.flatMap(wordsOfDenoFlag)];
  const launched = withInterpreter(script, "deno", args);
  cacheImports(script, launched);
  return launched;
}

/**
 * Starts Node.js, tsx or ts-node. Returns `undefined` if tsx or ts-node is
 * needed but missing, or if the installed Node.js can't run TypeScript.
 */
export function launchWithRunner(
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

/** Whether the installed Node.js runs TypeScript by itself, given some flags. */
export function stripsTypes(
  { locate }: Script,
  flags: readonly Flag[],
): boolean {
  const typeFlags = flags.map(([name]) => name).filter((name) =>
    TYPES_FLAG.test(name)
  );
  const args = [...typeFlags, "-p", "process.features.typescript"];
  return /strip|transform/.test(run(locate("node") ?? "node", args).stdout);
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
  if (!PRELOAD.test(name)) return flag;
  const isImport = !REQUIRE.test(name);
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
export function withInterpreter(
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
