/** Finds the interpreters of scripts that the system can't start. */
import { spawnSync } from "node:child_process";
import { existsSync, statSync } from "node:fs";
import { parse, posix } from "node:path";
import process from "node:process";
import type { Launch, Scripts, Variables } from "../languages/runtime.ts";
import { all } from "../languages/runtimes.ts";
import { shownPath } from "../languages/shared/toolchain.ts";
import { findProgram } from "./find_program.ts";
import { firstLine, problemWithProgram } from "./program_file.ts";
import { isWindows, system } from "../system/system.ts";

const ON_WINDOWS = "a .cmd file that starts it";

/** A script that Gyre starts with its interpreter. */
export interface InterpretedScript
  extends Pick<Launch, "env" | "defaultArgs" | "substitute"> {
  /** The interpreter's name, and its path if it is installed. */
  interpreter: string;
  bin: string | undefined;
  /** The arguments, up to the script. */
  args: readonly string[];
  /** The change with which Maelstrom could start it, or "" if it needs none. */
  forMaelstrom: string;
}

/** Returns the way to start a script in a known language or with `#!`, if the system can't start it. */
export function interpreted(
  path: string,
  env: Variables = {},
): InterpretedScript | undefined {
  if (!existsSync(path) || !statSync(path).isFile()) return undefined;
  const scripts = all("scripts").find(({ files }) => files.test(path));
  const line = firstLine(path);
  const named = line.startsWith("#!") ? line.slice(2).trim().split(/\s+/) : [];
  // Only `env` itself can apply the variables of a first line.
  const setsVariables = !isWindows && named.some((word) => /^\w+=/.test(word));
  if (scripts?.launch && !setsVariables) {
    return asProject(path, scripts.launch, named, env);
  }
  const script = (isWindows ? onWindows : onPosix)(path, scripts, named);
  // A first line that names a version or a path has made the choice.
  const [name] = withoutEnv(named);
  const own = script && !setsVariables &&
    (name === undefined || scriptsOf(name)) &&
    scripts?.interpreterOf?.(path, { ...process.env, ...env });
  // A copy from another machine may not start.
  if (!own || !reportedPath(own, scripts!.printsPath!)) return script;
  return {
    interpreter: shownPath(own),
    bin: own,
    args: [...withoutEnv(named).slice(1), path],
    forMaelstrom: `${script.forMaelstrom}, with that environment activated`,
  };
}

/** Lets the script's language choose the interpreter. */
function asProject(
  path: string,
  launch: NonNullable<Scripts["launch"]>,
  words: readonly string[],
  env: Variables,
): InterpretedScript | undefined {
  const named = withoutEnv(words);
  // Unlike macOS, Linux passes all words after `env` as one, unless the first is -S.
  const isOneWord = process.platform === "linux" && named.length > 1 &&
    named.length === words.length - 1;
  const isStartable = named.length > 0 && !isOneWord && !isWindows &&
    !problemWithProgram(path);
  const launched = launch({ path, named, isStartable, locate, env });
  if (launched === undefined) return undefined;
  if (launched.firstLine === undefined) {
    return {
      ...launched,
      forMaelstrom: "a script that starts it with the options of its project",
    };
  }
  const [name] = launched.firstLine;
  const line = lineFor(launched.firstLine);
  const steps = [
    ...line === firstLine(path) ? [] : [`the first line ${line}`],
    ...statSync(path).mode & 0o111 ? [] : [`chmod +x ${shownPath(path)}`],
    ...findProgram(name!) ? [] : [`${name} in the PATH`],
  ];
  return {
    ...launched,
    forMaelstrom: isWindows ? ON_WINDOWS : steps.join(", and "),
  };
}

/** Removes `env` with its options and variables from the words after `#!`. */
function withoutEnv(words: readonly string[]): readonly string[] {
  const at = words.findIndex((word) => !/(^|\/)env$|^-|=/.test(word));
  return at === -1 ? [] : words.slice(at);
}

function lineFor(command: readonly string[]): string {
  return `#!/usr/bin/env ${command.length > 1 ? "-S " : ""}${
    command.join(" ")
  }`;
}

/** @param named The words after `#!`. */
function onPosix(
  path: string,
  scripts: Scripts | undefined,
  named: readonly string[],
): InterpretedScript | undefined {
  const [bin, ...rest] = named;
  if (!scripts || bin !== undefined && statSync(path).mode & 0o111) {
    return undefined;
  }
  const [interpreter, ...args] = scripts.interpreter;
  const chmod = `chmod +x ${shownPath(path)}`;
  // The script's own choice counts, unless that is just the usual one, or missing.
  if (bin && existsSync(bin) && named.at(-1) !== interpreter) {
    return {
      interpreter: named.join(" "),
      bin,
      args: [...rest, path],
      forMaelstrom: chmod,
    };
  }
  const line = lineFor(scripts.interpreter);
  return {
    interpreter,
    bin: locate(interpreter),
    args: [...args, path],
    forMaelstrom: bin !== undefined
      ? chmod
      : scripts.forMaelstrom ?? `the first line ${line}, and ${chmod}`,
  };
}

/** Windows ignores `#!`, and lacks the folders in that line. So Gyre takes only the name and the arguments. */
function onWindows(
  path: string,
  scripts: Scripts | undefined,
  named: readonly string[],
): InterpretedScript | undefined {
  const own = withoutEnv(named);
  const [program, ...args] = own.length > 0 ? own : scripts?.interpreter ?? [];
  if (program === undefined) return undefined;
  const name = posix.basename(program);
  // Python has other names there.
  const { aliases = [name] } = scriptsOf(name) ?? {};
  const script = {
    args: [...args, path],
    forMaelstrom: ON_WINDOWS,
  };
  for (const interpreter of aliases) {
    const bin = locate(interpreter);
    if (bin !== undefined) return { ...script, interpreter, bin };
  }
  // The line may name a version, such as python3.11, which Windows doesn't have by that name.
  if (scripts && own.length > 0) return onWindows(path, scripts, []);
  return { ...script, interpreter: aliases.join(" or "), bin: undefined };
}

function scriptsOf(name: string): Scripts | undefined {
  return all("scripts").find(({ interpreter, aliases }) =>
    interpreter[0] === name || aliases?.includes(name)
  );
}

/** Returns the path of an interpreter. Gyre's own Deno or Node.js may not be in the PATH. */
function locate(name: string): string | undefined {
  const { execPath } = process;
  const found = findProgram(name) ??
    (parse(execPath).name === name ? execPath : undefined);
  const input = scriptsOf(name)?.printsPath;
  if (found === undefined || input === undefined) return found;
  // Without Python, Windows has a program of that name that only points to the Store.
  return reportedPath(found, input) || (isWindows ? undefined : found);
}

/** Runs the program with which an interpreter prints its own path. */
function reportedPath(bin: string, input: string): string | undefined {
  const { file, args, ...quoting } = system.commandOf(bin, []);
  const { status, stdout } = spawnSync(file, args, {
    ...quoting,
    input,
    encoding: "utf8",
  });
  return status === 0 ? stdout.split("\n").at(-1) : undefined;
}
