/** Resolves `--bin` to source that Gyre builds, or to the command that starts a node. */
import { existsSync, realpathSync } from "node:fs";
import {
  basename,
  delimiter,
  isAbsolute,
  relative,
  resolve,
  sep,
} from "node:path";
import process from "node:process";
import { executableFor } from "../../tools/languages/executables.ts";
import { staleExecutable } from "../../tools/languages/stale_executable.ts";
import type {
  Caveats,
  ImportRoot,
  NodeCommand,
  Source,
  StaleBuild,
  Variables,
} from "../../tools/languages/runtime.ts";
import { all } from "../../tools/languages/runtimes.ts";
import {
  hasAny,
  isFile,
  isInside,
} from "../../tools/languages/shared/folders.ts";
import {
  notInPath,
  ProgramError,
  shownPath,
} from "../../tools/languages/shared/program_errors.ts";
import { sourceAt } from "../../tools/languages/source.ts";
import {
  findProgram,
  withExtension,
} from "../../tools/process/find_program.ts";
import {
  findInterpreter,
  type InterpretedScript,
} from "../../tools/process/interpreters.ts";
import {
  commandForProgram,
  problemWithProgram,
} from "../../tools/process/program_file.ts";
import { isLaunch } from "../../tools/process/shims/ask.ts";
import { skipShim } from "../../tools/process/shims/skip_shim.ts";
import { UsageError } from "../../util/command_line.ts";

/** The variables that list the folders of a program's imports. */
const IMPORT_PATHS: readonly string[] = [
  "PYTHONPATH",
  "NODE_PATH",
  "CLASSPATH",
];

/** The command that starts a node. */
export interface Program extends NodeCommand, Caveats {
  /** Set if the program must be built first. `bin` is then the source's folder. */
  source?: Source;
  /** Set if Gyre has chosen an interpreter or a build, or if the build is old. */
  warning?: string;
  /** A sentence that continues the warning with what Maelstrom would need. */
  forMaelstrom?: string | undefined;
}

/** A program as the user has named it. */
interface NamedProgram {
  /** The value of `--bin`. */
  bin: string;
  /** The absolute path of `bin`, without symbolic links. */
  path: string;
  args: readonly string[];
  /** The variables of `--env`. */
  env: Variables | undefined;
}

/** Matches a command with at most one argument, such as "python3 ./node.py". */
const SHELL_COMMAND = /^(\w[\w.-]*)(?: +(?:\.\/)?(\S+))?$/;

/**
 * Resolves `--bin` to source that Gyre must build, or to a program that it can
 * start.
 *
 * @throws {UsageError} `bin` is not source, and can't be started either.
 */
export function resolveSourceOrProgram(
  bin: string,
  args: readonly string[],
  env?: Variables,
): Program {
  const source = bin ? sourceAt(bin) : undefined;
  if (!source) return resolveProgram(bin, args, env);
  const program = { source, bin: source.folder, args };
  return env ? { ...program, env } : program;
}

/**
 * Returns the command that starts a program which needs no build. It also deletes the
 * interpreter's outdated caches, so that the test runs the present source.
 *
 * @param givenEnv The variables of `--env`.
 * @throws {UsageError} The file can't be started.
 */
export function resolveProgram(
  bin: string,
  args: readonly string[],
  givenEnv?: Variables,
): Program {
  if (bin === "") {
    throw new UsageError(
      "--bin is empty: name the program that runs a node, or its source, such as --bin .",
    );
  }
  const env = givenEnv ? withAbsolutePaths(givenEnv) : undefined;
  const typed = { bin, path: realPath(bin), args, env };
  const named = findLauncher(typed) ?? typed;
  const found = findCommand(named);
  const program = withoutShim(
    env ? { ...found, env: { ...env, ...found.env } } : found,
    named,
  );
  removeStaleCaches([bin, ...args], { ...process.env, ...program.env });
  return program;
}

/** Completes the paths in a command such as `--bin uv -- run main.py`. Returns `undefined` for any other. */
function findLauncher(named: NamedProgram): NamedProgram | undefined {
  const isName = basename(named.bin) === named.bin && !existsSync(named.path);
  const path = isName ? findProgram(named.bin) : resolve(named.bin);
  if (path === undefined || !isFile(path)) return undefined;
  const args = named.args.map((word) => isFile(word) ? resolve(word) : word);
  return isLaunch({ bin: path, args }) ? { ...named, path, args } : undefined;
}

/** Starts a program's interpreter directly, if a version manager's shim would start it. */
function withoutShim(program: Program, { bin, path }: NamedProgram): Program {
  const direct = skipShim(program, path);
  if (direct === undefined) return program;
  const { dependsOnFolder, ...command } = direct;
  if (!dependsOnFolder || program.warning) return { ...program, ...command };
  return {
    ...program,
    ...command,
    warning: `starting ${bin} with ${direct.bin}, which its project selects`,
    forMaelstrom:
      "Maelstrom starts nodes in another folder, so it needs that interpreter first in the PATH",
  };
}

/** Makes the folders in {@linkcode IMPORT_PATHS} absolute, because nodes start in a temporary folder. */
function withAbsolutePaths(env: Variables): Variables {
  const changed = { ...env };
  for (const name of IMPORT_PATHS) {
    const folders = env[name];
    if (!folders) continue;
    changed[name] = folders.split(delimiter)
      .map((folder) => resolve(folder))
      .join(delimiter);
  }
  return changed;
}

/**
 * Resolves symbolic links as Maelstrom does, so that a wrapper script finds the
 * files next to its real location.
 */
function realPath(bin: string): string {
  const path = withExtension(resolve(bin));
  return existsSync(path) ? realpathSync(path) : path;
}

function removeStaleCaches(files: readonly string[], env: Variables): void {
  for (const file of files) {
    for (const scripts of all("scripts")) {
      scripts.removeStaleCaches?.(file, env);
    }
  }
}

/**
 * Tries a project's build, then a build beside the path, then an interpreter, and then
 * the file itself.
 *
 * @throws {ProgramError} None of these can be started.
 */
function findCommand(named: NamedProgram): Program {
  const { bin, path, args, env } = named;
  const projectBuild = projectCommand(named);
  if (projectBuild) return projectBuild;

  const problem = problemWithProgram(shortenPath(path));
  // A file that can't be started may have a build beside it.
  const built = problem ? executableFor(path) : undefined;
  if (built) return { bin: built, args, ...describeBuild(built) };

  const script = findInterpreter(path, env);
  if (script) {
    return scriptWithImportRoot(named, script) ?? scriptCommand(named, script);
  }
  if (problem) {
    const candidates = isFile(path) ? undefined : [];
    throw new ProgramError(problem + adviseOnShellCommand(bin), candidates);
  }
  return executableWithImportRoot(named) ??
    { ...commandForProgram(path, args), ...describeStaleBuild(path) };
}

/** Returns a path in the working directory as "./node.py", for use in an error. */
function shortenPath(path: string): string {
  return isInside(".", path) ? `.${sep}${relative(".", path)}` : path;
}

/** Returns the command for the build of a project, if the path is a project's folder. */
function projectCommand(
  { bin, path, args }: NamedProgram,
): Program | undefined {
  const project = all("projects")
    .find(({ commandOf, manifests }) => commandOf && hasAny(path, manifests));
  const command = project?.commandOf?.(path);
  if (!command) return undefined;
  const found = isAbsolute(command.bin)
    ? command.bin
    : findProgram(command.bin);
  if (found === undefined) throw notInPath(bin, command.bin);
  return {
    bin: found,
    args: [...command.args, ...args],
    ...describeBuild(command.file),
  };
}

/** Returns the command for a script that finds its imports only with further settings. */
function scriptWithImportRoot(
  named: NamedProgram,
  script: InterpretedScript,
): Program | undefined {
  if (script.bin === undefined) return undefined;
  const options = interpreterOptions(script);
  const command = { bin: script.bin, args: script.args, env: named.env };
  const interpreter = skipShim(command, named.path)?.bin ?? script.bin;
  const plainInterpreter = options.length === 0 ? interpreter : undefined;
  const root = findImportRoot(named, plainInterpreter);
  if (!root) return undefined;
  // The root's arguments, such as `-m package.node`, replace the script's path.
  const scriptArgs = root.args ?? [named.path];
  const args = [...options, ...scriptArgs, ...named.args];
  return { bin: script.bin, args, ...describeImportRoot(named.bin, root) };
}

/** Like {@linkcode scriptWithImportRoot}, for an executable script with a `#!` line. */
function executableWithImportRoot(named: NamedProgram): Program | undefined {
  const { bin, path, args, env } = named;
  const interpreter = skipShim({ bin: path, args, env }, path)?.bin;
  const root = findImportRoot(named, interpreter);
  // Gyre can't pass arguments to an interpreter that it doesn't start itself.
  if (!root || root.args) return undefined;
  return { ...commandForProgram(path, args), ...describeImportRoot(bin, root) };
}

/**
 * Asks a script's language for the folder that its imports start from.
 *
 * @param interpreter The interpreter to ask, if it is known and needs no
 * options.
 */
function findImportRoot(
  { path, env }: NamedProgram,
  interpreter: string | undefined,
): ImportRoot | undefined {
  const language = all("scripts").find(({ files }) => files.test(path));
  return language?.importRootOf?.(
    path,
    { ...process.env, ...env },
    interpreter,
  );
}

function describeImportRoot(
  bin: string,
  { env, args = [] }: ImportRoot,
): Pick<Program, "env" | "warning" | "forMaelstrom"> {
  const variables = Object.entries(env).map((pair) => pair.join("="));
  const settings = [...variables, ...args].join(" ");
  return {
    env,
    warning: `starting ${bin} with ${settings}, so that it finds its imports`,
    forMaelstrom: "Maelstrom needs that, too",
  };
}

function scriptCommand(
  named: NamedProgram,
  script: InterpretedScript,
): Program {
  const { interpreter, forMaelstrom, defaultArgs = [] } = script;
  if (script.bin === undefined) throw notInPath(named.bin, interpreter);
  const args = named.args.length > 0 ? named.args : defaultArgs;
  const program: Program = {
    bin: script.bin,
    args: [...script.args, ...args],
    // The user's own variables take precedence over those of the project.
    env: script.env ? { ...script.env, ...named.env } : undefined,
    substitute: script.substitute,
  };
  if (forMaelstrom) {
    program.warning = `starting ${named.bin} with ${interpreter}`;
    program.forMaelstrom = `Maelstrom needs more: ${forMaelstrom}`;
  }
  const runner = [interpreter, ...interpreterOptions(script)];
  return { ...program, ...describeStaleBuild(named.path, runner) };
}

/** Returns an interpreter's arguments without the last one, which is the script itself. */
function interpreterOptions({ args }: InterpretedScript): string[] {
  return args.slice(0, -1);
}

/** Returns advice if `bin` is a command, such as "python3 node.py", or else "". */
function adviseOnShellCommand(bin: string): string {
  const [, program, file = "SCRIPT"] = SHELL_COMMAND.exec(bin) ?? [];
  if (!program || !findProgram(program)) return "";
  return `. To test a script, name it instead of ${program}: --bin ./${file}`;
}

function describeBuild(file: string): Pick<Program, "warning" | "staleBuild"> {
  return {
    warning: `starting ${shownPath(file)}`,
    ...describeStaleBuild(file),
  };
}

/**
 * Returns the warning for a build that is older than its source. This warning replaces
 * any other, because an old build makes the whole verdict doubtful.
 */
function describeStaleBuild(
  file: string,
  runner?: readonly string[],
): Pick<Program, "warning" | "forMaelstrom" | "staleBuild"> | undefined {
  const staleBuild = staleBuildOf(file, runner);
  if (staleBuild === undefined) return undefined;
  const program = shownPath(file);
  const build = shownPath(staleBuild.file);
  const subject = build === program ? "which" : `whose import ${build}`;
  return {
    staleBuild,
    forMaelstrom: undefined,
    warning:
      `starting ${program}, ${subject} is older than its source. ${staleBuild.step}`,
  };
}

/**
 * Finds a build that a program uses, and that is older than its source.
 *
 * @param runner The interpreter that starts the program, with its options.
 */
export function staleBuildOf(
  file: string,
  runner?: readonly string[],
): StaleBuild | undefined {
  for (const projects of all("projects")) {
    const staleBuild = projects.staleBuildOf?.(file, runner);
    if (staleBuild) return staleBuild;
  }
  return staleExecutable(file);
}
