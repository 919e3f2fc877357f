/** Resolves `--bin` to source that Gyre builds, or to the command that starts a node. */
import { existsSync, realpathSync } from "node:fs";
import { delimiter, isAbsolute, relative, resolve, sep } from "node:path";
import process from "node:process";
import {
  findProgram,
  withExtension,
} from "../../tools/process/find_program.ts";
import {
  interpreted,
  type InterpretedScript,
} from "../../tools/process/interpreters.ts";
import {
  commandOf,
  problemWithProgram,
} from "../../tools/process/program_file.ts";
import {
  executableFor,
  staleExecutable,
} from "../../tools/languages/executables.ts";
import type {
  Caveats,
  NodeCommand,
  Source,
  StaleBuild,
  Variables,
} from "../../tools/languages/runtime.ts";
import { all } from "../../tools/languages/runtimes.ts";
import { hasAny, isInside } from "../../tools/languages/shared/folders.ts";
import {
  notInPath,
  ProgramError,
  shownPath,
} from "../../tools/languages/shared/toolchain.ts";
import { UsageError } from "../../util/command_line.ts";
import { sourceAt } from "../../tools/languages/source.ts";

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

/** The value of `--bin`, its real path, and the user's arguments and variables. */
interface TypedProgram {
  bin: string;
  path: string;
  args: readonly string[];
  given: Variables | undefined;
}

/** @throws {UsageError} `bin` is not source, and can't be started either. */
export function sourceOrProgramOf(
  bin: string | undefined,
  args: readonly string[],
  env?: Variables,
): Program {
  const source = bin ? sourceAt(bin) : undefined;
  return source
    ? { source, bin: source.folder, args, ...env && { env } }
    : programOf(bin, args, env);
}

/**
 * @param env The variables of `--env`.
 * @throws {UsageError} The file can't be started.
 */
export function programOf(
  bin: string | undefined,
  args: readonly string[],
  env?: Variables,
): Program {
  env &&= withAbsolutePaths(env);
  const program = commandFor(bin, args, env);
  const variables = { ...process.env, ...env, ...program.env };
  for (const file of [bin!, ...args]) {
    for (const one of all("scripts")) one.removeStaleCaches?.(file, variables);
  }
  return env ? { ...program, env: { ...env, ...program.env } } : program;
}

/** Nodes start in a temporary folder, where a relative path would lead nowhere. */
function withAbsolutePaths(env: Variables): Variables {
  const paths = IMPORT_PATHS.filter((name) => env[name]).map((name) => [
    name,
    env[name]!.split(delimiter).map((path) => resolve(path)).join(delimiter),
  ]);
  return { ...env, ...Object.fromEntries(paths) };
}

/** The variables of the result already take the user's into account. */
function commandFor(
  bin: string | undefined,
  args: readonly string[],
  given: Variables | undefined,
): Program {
  if (bin === undefined || bin === "") {
    throw new UsageError(
      "--bin is empty: name the program that runs a node, or its source, such as --bin .",
    );
  }
  // Resolve symbolic links as Maelstrom does, so that a wrapper script finds
  // the files next to its real location.
  const named = withExtension(resolve(bin));
  const path = existsSync(named) ? realpathSync(named) : named;
  const file = { bin, path, args, given };
  const ofProject = projectCommand(file);
  if (ofProject) return ofProject;
  const shown = isInside(".", path) ? `.${sep}${relative(".", path)}` : path;
  const problem = problemWithProgram(shown);
  const built = problem && executableFor(path);
  if (built) return { bin: built, args, ...starting(built) };
  const script = interpreted(path, given);
  if (script) {
    return withImportRoot(file, script) ?? scriptCommand(file, script);
  }
  if (problem) throw unstartable(bin, problem);
  return withImportRoot(file) ??
    { ...commandOf(path, args), ...staleness(path) };
}

/** Returns the command for the build of a project, if the path is a project's folder. */
function projectCommand(
  { bin, path, args }: TypedProgram,
): Program | undefined {
  const project = all("projects").find((one) =>
    one.commandOf && hasAny(path, one.manifests)
  );
  if (!project) return undefined;
  const { file, ...built } = project.commandOf!(path);
  const found = isAbsolute(built.bin) ? built.bin : findProgram(built.bin);
  if (found === undefined) throw notInPath(bin, built.bin);
  return { bin: found, args: [...built.args, ...args], ...starting(file) };
}

/** Returns the command for a script that finds its imports only with further settings. */
function withImportRoot(
  { bin, path, args, given }: TypedProgram,
  script?: InterpretedScript,
): Program | undefined {
  const root = all("scripts").find(({ files }) => files.test(path))
    ?.importRootOf?.(
      path,
      { ...process.env, ...given },
      script?.args.length === 1 ? script.bin : undefined,
    );
  // The root's arguments are for an interpreter, which must be installed.
  if (!root || (script ? !script.bin : root.args)) return undefined;
  const start = script
    ? {
      bin: script.bin!,
      args: [...script.args.slice(0, -1), ...root.args ?? [path], ...args],
    }
    : commandOf(path, args);
  const variables = Object.entries(root.env).map((pair) => pair.join("="));
  const settings = [...variables, ...root.args ?? []].join(" ");
  return {
    ...start,
    env: root.env,
    warning: `starting ${bin} with ${settings}, so that it finds its imports`,
    forMaelstrom: "Maelstrom needs that, too",
  };
}

function scriptCommand(
  { bin, path, args, given }: TypedProgram,
  script: InterpretedScript,
): Program {
  const { interpreter, forMaelstrom, env, substitute, defaultArgs = [] } =
    script;
  if (script.bin === undefined) throw notInPath(bin, interpreter);
  return {
    bin: script.bin,
    args: [...script.args, ...args.length > 0 ? args : defaultArgs],
    env: env && { ...env, ...given },
    substitute,
    ...forMaelstrom && {
      warning: `starting ${bin} with ${interpreter}`,
      forMaelstrom: `Maelstrom needs more: ${forMaelstrom}`,
    },
    ...staleness(path, [interpreter, ...script.args.slice(0, -1)]),
  };
}

/** Adds advice if `bin` is a command, such as "python3 node.py". */
function unstartable(bin: string, problem: string): ProgramError {
  const [, program, file = "SCRIPT"] = /^(\w[\w.-]*)(?: +(?:\.\/)?(\S+))?$/
    .exec(bin) ?? [];
  const advice = program && findProgram(program)
    ? `. To test a script, name it instead of ${program}: --bin ./${file}`
    : "";
  return new ProgramError(problem + advice);
}

function starting(file: string): Pick<Program, "warning" | "staleBuild"> {
  return { warning: `starting ${shownPath(file)}`, ...staleness(file) };
}

function staleness(
  file: string,
  runner?: readonly string[],
): Pick<Program, "warning" | "forMaelstrom" | "staleBuild"> | undefined {
  const staleBuild = staleBuildOf(file, runner);
  if (staleBuild === undefined) return undefined;
  const [program, build] = [file, staleBuild.file].map(shownPath);
  const subject = build === program ? "which" : `whose import ${build}`;
  return {
    staleBuild,
    forMaelstrom: undefined,
    warning:
      `starting ${program}, ${subject} is older than its source. ${staleBuild.step}`,
  };
}

/** Says whether a program is older than the source that Gyre can find for it. */
export function staleBuildOf(
  file: string,
  runner?: readonly string[],
): StaleBuild | undefined {
  return all("projects").map((one) => one.staleBuildOf?.(file, runner)).find(
    Boolean,
  ) ??
    staleExecutable(file);
}
