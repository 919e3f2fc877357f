/** Finds the interpreters of scripts that the system can't start. */
import { spawnSync } from "node:child_process";
import { existsSync, statSync } from "node:fs";
import { parse, posix } from "node:path";
import process from "node:process";
import type { Launch, Scripts, Variables } from "../languages/runtime.ts";
import { all } from "../languages/runtimes.ts";
import { shownPath } from "../languages/shared/program_errors.ts";
import { isWindows, system } from "../system/system.ts";
import { findProgram } from "./find_program.ts";
import {
  firstLine,
  isExecutable,
  problemWithProgram,
  splitFirstLine,
} from "./program_file.ts";

/** The advice on how to let Maelstrom start a script on Windows. */
const ON_WINDOWS = "a .cmd file that starts it";

/**
 * Matches `env` itself, one of its options, or a variable, such as
 * "/usr/bin/env", "-S" or "A=1".
 */
const PART_OF_ENV = /(^|\/)env$|^-|=/;

/** Matches a word that sets a variable, such as "A=1". */
const VARIABLE = /^\w+=/;

/** A script that Gyre starts with its interpreter. */
export interface InterpretedScript
  extends Pick<Launch, "env" | "defaultArgs" | "substitute"> {
  /** The interpreter's name. */
  interpreter: string;
  /** The interpreter's path, if it is installed. */
  bin: string | undefined;
  /** The arguments, up to the script. */
  args: readonly string[];
  /**
   * The change after which Maelstrom could start the script, or "" if it needs
   * none.
   */
  forMaelstrom: string;
}

/**
 * Returns the way to start a script in a known language or with `#!`. Returns
 * `undefined` for any other file, and if the system can start the script itself.
 */
export function findInterpreter(
  path: string,
  env: Variables = {},
): InterpretedScript | undefined {
  if (!existsSync(path) || !statSync(path).isFile()) return undefined;
  const scripts = all("scripts").find(({ files }) => files.test(path));
  const words = splitFirstLine(firstLine(path));
  // Only `env` itself can apply the variables of a first line.
  const setsVariables = !isWindows && words.some((word) => VARIABLE.test(word));
  if (scripts?.launch && !setsVariables) {
    return launchAsProject(path, scripts.launch, words, env);
  }
  const script = isWindows
    ? interpretOnWindows(path, scripts, words)
    : interpretOnPosix(path, scripts, words);
  if (script === undefined) return undefined;
  if (scripts === undefined || setsVariables) return script;
  return preferProjectInterpreter(script, path, scripts, words, env);
}

/** Replaces a script's usual interpreter with the copy of its project, if there is one. */
function preferProjectInterpreter(
  script: InterpretedScript,
  path: string,
  scripts: Scripts,
  words: readonly string[],
  env: Variables,
): InterpretedScript {
  const [name, ...options] = withoutEnv(words);
  // If the first line names a version or a path, the user has chosen the
  // interpreter.
  if (name !== undefined && !findScriptsRunBy(name)) return script;
  const own = findProjectInterpreter(path, scripts, env);
  if (own === undefined) return script;
  return {
    interpreter: shownPath(own),
    bin: own,
    args: [...options, path],
    forMaelstrom: `${script.forMaelstrom}, with that environment activated`,
  };
}

/**
 * Returns the copy of the interpreter that belongs to a script's project, such
 * as that of a Python venv.
 */
function findProjectInterpreter(
  path: string,
  { interpreterOf, printsPath }: Scripts,
  env: Variables,
): string | undefined {
  const bin = interpreterOf?.(path, { ...process.env, ...env });
  if (!bin) return undefined;
  // A copy from another machine may not start.
  const canStart = Boolean(askForPath(bin, printsPath ?? ""));
  return canStart ? bin : undefined;
}

/** Lets the script's language choose the interpreter. */
function launchAsProject(
  path: string,
  launch: NonNullable<Scripts["launch"]>,
  words: readonly string[],
  env: Variables,
): InterpretedScript | undefined {
  const named = withoutEnv(words);
  // Unlike macOS, Linux passes all words after `env` as one, unless the first
  // is -S.
  const followsBareEnv = named.length === words.length - 1;
  const isPassedAsOneWord = process.platform === "linux" && followsBareEnv &&
    named.length > 1;
  const isStartable = named.length > 0 && !isPassedAsOneWord && !isWindows &&
    !problemWithProgram(path);
  const launched = launch({ path, named, isStartable, locate, env });
  if (launched === undefined) return undefined;
  return { ...launched, forMaelstrom: adviseOnLaunch(path, launched) };
}

/**
 * Returns the change with which Maelstrom could start a script in the same way.
 */
function adviseOnLaunch(path: string, { firstLine: command }: Launch): string {
  if (command === undefined) {
    return "a script that starts it with the options of its project";
  }
  if (isWindows) return ON_WINDOWS;
  const steps: string[] = [];
  const line = toFirstLine(command);
  if (line !== firstLine(path)) steps.push(`the first line ${line}`);
  if (!isExecutable(statSync(path))) steps.push(`chmod +x ${shownPath(path)}`);
  const [name] = command;
  if (name && !findProgram(name)) steps.push(`${name} in the PATH`);
  return steps.join(", and ");
}

/** Removes `env` with its options and variables from the words after `#!`. */
function withoutEnv(words: readonly string[]): readonly string[] {
  const at = words.findIndex((word) => !PART_OF_ENV.test(word));
  return at === -1 ? [] : words.slice(at);
}

function toFirstLine(command: readonly string[]): string {
  const words = command.length > 1 ? ["-S", ...command] : command;
  return `#!/usr/bin/env ${words.join(" ")}`;
}

/**
 * Chooses an interpreter for a script that can't be started as it is.
 *
 * @param words The words after `#!`.
 */
function interpretOnPosix(
  path: string,
  scripts: Scripts | undefined,
  words: readonly string[],
): InterpretedScript | undefined {
  const [bin, ...rest] = words;
  const isStartable = bin !== undefined && isExecutable(statSync(path));
  if (!scripts || isStartable) return undefined;
  const [interpreter, ...args] = scripts.interpreter;
  const chmod = `chmod +x ${shownPath(path)}`;
  // The script's own choice counts, unless that is just the usual one, or
  // missing.
  if (bin && existsSync(bin) && words.at(-1) !== interpreter) {
    return {
      interpreter: words.join(" "),
      bin,
      args: [...rest, path],
      forMaelstrom: chmod,
    };
  }
  const line = toFirstLine(scripts.interpreter);
  const adviceWithoutLine = scripts.forMaelstrom ??
    `the first line ${line}, and ${chmod}`;
  return {
    interpreter,
    bin: locate(interpreter),
    args: [...args, path],
    forMaelstrom: bin === undefined ? adviceWithoutLine : chmod,
  };
}

/**
 * Chooses an interpreter on Windows, which ignores `#!` and lacks the folders
 * in that line. Only the line's program name and arguments are used.
 */
export function interpretOnWindows(
  path: string,
  scripts: Scripts | undefined,
  words: readonly string[],
): InterpretedScript | undefined {
  const named = withoutEnv(words);
  const usual = scripts?.interpreter ?? [];
  const [program, ...args] = named.length > 0 ? named : usual;
  if (program === undefined) return undefined;
  const name = posix.basename(program);
  // Python has other names on Windows.
  const aliases = findScriptsRunBy(name)?.aliases ?? [name];
  const script = {
    args: [...args, path],
    forMaelstrom: ON_WINDOWS,
  };
  for (const interpreter of aliases) {
    const bin = locate(interpreter);
    if (bin !== undefined) return { ...script, interpreter, bin };
  }
  // The line may name a version, such as python3.11, which Windows doesn't have
  // by that name.
  if (scripts && named.length > 0) return interpretOnWindows(path, scripts, []);
  return { ...script, interpreter: aliases.join(" or "), bin: undefined };
}

function findScriptsRunBy(name: string): Scripts | undefined {
  return all("scripts").find(({ interpreter, aliases }) =>
    interpreter[0] === name || aliases?.includes(name)
  );
}

/**
 * Returns the path of an interpreter. Gyre's own Deno or Node.js may not be in
 * the PATH. An interpreter that can print its own path is asked for it.
 */
function locate(name: string): string | undefined {
  const { execPath } = process;
  const ownPath = parse(execPath).name === name ? execPath : undefined;
  const path = findProgram(name) ?? ownPath;
  const printsPath = findScriptsRunBy(name)?.printsPath;
  if (path === undefined || printsPath === undefined) return path;
  const reported = askForPath(path, printsPath);
  if (reported) return reported;
  // Without Python, Windows has a program of that name that only points to the
  // Store.
  return isWindows ? undefined : path;
}

/** Asks an interpreter for its own path, by running `input` in it. */
function askForPath(bin: string, input: string): string | undefined {
  const { file, args, ...quoting } = system.commandOf(bin, []);
  const { status, stdout } = spawnSync(file, args, {
    ...quoting,
    input,
    encoding: "utf8",
  });
  return status === 0 ? stdout.split("\n").at(-1) : undefined;
}
