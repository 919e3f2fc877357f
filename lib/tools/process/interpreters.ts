/**
 * Finds the interpreters of scripts that the system can't start.
 *
 * In this file, `words` are the words after a script's `#!`, such as
 * `["/usr/bin/env", "python3", "-u"]`. Its `command` is those words without
 * `env`. `language` describes the scripts of its language, if Gyre knows that.
 */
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
  splitShebang,
} from "./program_file.ts";
import { isShim } from "./shims/recognize.ts";

/** The advice on how to let Maelstrom start a script on Windows. */
const WINDOWS_ADVICE = "a .cmd file that starts it";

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
  const language = all("scripts").find(({ files }) => files.test(path));
  const words = splitShebang(firstLine(path));
  // Only `env` itself can apply the variables of a first line.
  const setsVariables = !isWindows && words.some((word) => VARIABLE.test(word));
  if (language?.launch && !setsVariables) {
    return launchAsProject(path, language.launch, words, env);
  }
  const script = isWindows
    ? interpretOnWindows(path, language, words)
    : interpretOnPosix(path, language, words);
  if (script === undefined) return undefined;
  if (language === undefined || setsVariables) return script;
  return preferProjectInterpreter(script, path, language, words, env);
}

/** Replaces a script's usual interpreter with the copy of its project, if there is one. */
function preferProjectInterpreter(
  script: InterpretedScript,
  path: string,
  language: Scripts,
  words: readonly string[],
  env: Variables,
): InterpretedScript {
  const [name, ...options] = withoutEnv(words);
  // If the first line names a version or a path, the user has chosen the
  // interpreter.
  if (name !== undefined && !findLanguageRunBy(name)) return script;
  const own = findProjectInterpreter(path, language, env);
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
  const command = withoutEnv(words);
  const isStartable = isUsableFirstLine(words) && !problemWithProgram(path);
  const launched = launch({ path, named: command, isStartable, locate, env });
  if (launched === undefined) return undefined;
  return { ...launched, forMaelstrom: adviseOnLaunch(path, launched) };
}

/** Whether this system reads the words after `#!` as their author means them. */
function isUsableFirstLine(words: readonly string[]): boolean {
  const command = withoutEnv(words);
  if (isWindows || command.length === 0) return false;
  // Unlike macOS, Linux passes all words after `env` as one, unless the first
  // is -S. So `env deno run` looks for a program named "deno run".
  const followsBareEnv = command.length === words.length - 1;
  const isPassedAsOneWord = process.platform === "linux" && followsBareEnv &&
    command.length > 1;
  return !isPassedAsOneWord;
}

/**
 * Returns the change with which Maelstrom could start a script in the same way.
 */
function adviseOnLaunch(path: string, { firstLine: command }: Launch): string {
  if (command === undefined) {
    return "a script that starts it with the options of its project";
  }
  if (isWindows) return WINDOWS_ADVICE;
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
 * Chooses an interpreter for a script in a known language that lacks `#!`, or
 * the permission to be executed.
 */
function interpretOnPosix(
  path: string,
  language: Scripts | undefined,
  words: readonly string[],
): InterpretedScript | undefined {
  const [bin, ...binArgs] = words;
  const hasFirstLine = bin !== undefined;
  const isStartable = hasFirstLine && isExecutable(statSync(path));
  if (!language || isStartable) return undefined;
  const [usual, ...usualArgs] = language.interpreter;
  const chmod = `chmod +x ${shownPath(path)}`;
  // The first line decides if it asks for more than the usual interpreter, and
  // its program is installed.
  const asksForUsual = words.at(-1) === usual;
  if (hasFirstLine && !asksForUsual && existsSync(bin)) {
    return {
      interpreter: words.join(" "),
      bin,
      args: [...binArgs, path],
      forMaelstrom: chmod,
    };
  }
  const line = toFirstLine(language.interpreter);
  const adviceWithoutLine = language.forMaelstrom ??
    `the first line ${line}, and ${chmod}`;
  return {
    interpreter: usual,
    bin: locate(usual),
    args: [...usualArgs, path],
    forMaelstrom: hasFirstLine ? chmod : adviceWithoutLine,
  };
}

/**
 * Chooses an interpreter on Windows, which ignores `#!` and lacks the folders
 * in that line. Only the line's program name and arguments are used.
 */
export function interpretOnWindows(
  path: string,
  language: Scripts | undefined,
  words: readonly string[],
): InterpretedScript | undefined {
  const command = withoutEnv(words);
  const hasCommand = command.length > 0;
  const usual = language?.interpreter ?? [];
  const [program, ...args] = hasCommand ? command : usual;
  if (program === undefined) return undefined;
  const name = posix.basename(program);
  // Python has other names on Windows.
  const aliases = findLanguageRunBy(name)?.aliases ?? [name];
  const script = {
    args: [...args, path],
    forMaelstrom: WINDOWS_ADVICE,
  };
  for (const interpreter of aliases) {
    const bin = locate(interpreter);
    if (bin !== undefined) return { ...script, interpreter, bin };
  }
  // The line may name a version, such as python3.11, which Windows doesn't have
  // by that name. Try again as if the script had no such line.
  if (language && hasCommand) return interpretOnWindows(path, language, []);
  return { ...script, interpreter: aliases.join(" or "), bin: undefined };
}

function findLanguageRunBy(name: string): Scripts | undefined {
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
  const printsPath = findLanguageRunBy(name)?.printsPath;
  if (path === undefined || printsPath === undefined) return path;
  // `skipShim` asks a known shim later, and for the environment, too.
  if (isShim(path)) return path;
  const reported = askForPath(path, printsPath);
  if (reported) return reported;
  // Without Python, Windows has a program of that name that only points to the
  // Store.
  return isWindows ? undefined : path;
}

/**
 * Asks an interpreter for its own path, by running `input` in it. The path is
 * the last line of the output, because a shim may print other lines first.
 */
function askForPath(bin: string, input: string): string | undefined {
  const { file, args, ...quoting } = system.commandOf(bin, []);
  const { status, stdout } = spawnSync(file, args, {
    ...quoting,
    input,
    encoding: "utf8",
  });
  return status === 0 ? stdout.split("\n").at(-1) : undefined;
}
