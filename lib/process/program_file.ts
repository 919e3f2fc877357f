/** Finds programs, and says why a file can't be started as one. */
import { Buffer } from "node:buffer";
import { closeSync, existsSync, openSync, readSync, statSync } from "node:fs";
import { delimiter, join } from "node:path";
import process from "node:process";
import { all, compiledLanguages, wasmExample } from "../runtimes/runtimes.ts";
import { quoted } from "../util/shell.ts";
import { problemWithFormat } from "./executable_format.ts";
import { isPosix } from "./guard.ts";

/** The longest first line of a script that is read. */
const MAX_FIRST_LINE = 256;
/** The names and first lines of scripts that are not for the shell. */
const OTHER_FILE = /\.(py|rb|[mc]?js|ts|pl|php|lua|exs|clj)$/;
const OTHER_LINE = /^(import|from|require|const|use)\b/;

/**
 * Returns the path of a program in the PATH; `undefined` if there is none.
 *
 * @param name The program's name, such as "python3".
 */
export function findProgram(name: string): string | undefined {
  const file = isPosix ? name : `${name}.exe`;
  return (process.env["PATH"] ?? "").split(delimiter)
    .map((directory) => join(directory, file))
    .find((path) => existsSync(path) && statSync(path).isFile());
}

/**
 * Says why a file can't be started.
 *
 * @param path The file.
 * @returns The problem and its solution; `undefined` if there is none.
 */
export function problemWithProgram(path: string): string | undefined {
  let stat;
  try {
    stat = statSync(path, { throwIfNoEntry: false });
  } catch (error) {
    return `${path} can't be read: ${(error as Error).message}`;
  }
  if (stat === undefined) return `${path} does not exist`;
  if (stat.isDirectory()) {
    return `${path} is a directory without source code in ${compiledLanguages()}: name the program in it`;
  }
  if (isWebAssembly(path)) return undefined;
  if (path.endsWith(".wasm")) {
    return `${path} is not WebAssembly: build it for wasip1, ${wasmExample()}`;
  }
  const foreign = problemWithFormat(path, startOf(path));
  if (foreign !== undefined || !isPosix) return foreign;
  if ((stat.mode & 0o111) === 0) {
    return `${path} is not executable: run chmod +x ${path}`;
  }
  return problemWithInterpreter(path, firstLine(path));
}

/** Whether a file starts with the magic number of WebAssembly. */
export function isWebAssembly(path: string): boolean {
  return firstLine(path).startsWith("\0asm");
}

/** Returns the command that starts a program. As in Maelstrom, the shell runs a script without `#!`. */
export function commandOf(
  path: string,
  args: readonly string[],
): { bin: string; args: readonly string[] } {
  const line = firstLine(path);
  const needsShell = isPosix && !line.startsWith("#!") && isText(line);
  return needsShell
    ? { bin: "/bin/sh", args: [path, ...args] }
    : { bin: path, args };
}

/** A script that Gyre starts with its interpreter. */
export interface InterpretedScript {
  /** The interpreter's name, and its path if it is installed. */
  interpreter: string;
  bin: string | undefined;
  /** The arguments, up to the script. */
  args: readonly string[];
  /** The change with which Maelstrom could start it. */
  forMaelstrom: string;
}

/** Returns the way to start a script in a known language, if the system can't start it. */
export function interpreted(path: string): InterpretedScript | undefined {
  const scripts = all("scripts").find(({ files }) => files.test(path));
  if (!scripts || !existsSync(path) || !statSync(path).isFile()) {
    return undefined;
  }
  const line = firstLine(path);
  const hasLine = isPosix && line.startsWith("#!");
  if (hasLine && statSync(path).mode & 0o111) return undefined;
  const named = hasLine ? line.slice(2).trim().split(/\s+/) : [];
  const [interpreter, ...args] = scripts.interpreter;
  const chmod = `chmod +x ${quoted(path)}`;
  // The script's own choice counts, unless that is the usual one or missing.
  if (named[0] && existsSync(named[0]) && !named.includes(interpreter)) {
    const [bin, ...rest] = named as [string];
    return {
      interpreter: named.join(" "),
      bin,
      args: [...rest, path],
      forMaelstrom: chmod,
    };
  }
  const found = findProgram(interpreter);
  return {
    interpreter,
    bin: found && (scripts.resolve?.(found) ?? found),
    args: [...args, path],
    forMaelstrom: hasLine ? chmod : scripts.forMaelstrom ??
      `the first line #!/usr/bin/env ${interpreter}, and ${chmod}`,
  };
}

/** Whether the first line of a file is text. Otherwise the file is a binary. */
function isText(line: string): boolean {
  return /^[\t\x20-\x7e]*\r?$/.test(line);
}

/** The start of a file, up to the first line break. */
function firstLine(path: string): string {
  return startOf(path).toString("latin1").split("\n", 1)[0]!;
}

function startOf(path: string): Buffer {
  let file: number;
  try {
    file = openSync(path, "r");
  } catch {
    return Buffer.from("#!"); // it may be executable, but not readable
  }
  const bytes = Buffer.alloc(MAX_FIRST_LINE);
  const length = readSync(file, bytes, 0, bytes.length, 0);
  closeSync(file);
  return bytes.subarray(0, length);
}

function problemWithInterpreter(
  path: string,
  line: string,
): string | undefined {
  if (!line.startsWith("#!")) {
    // Maelstrom gives such a script to the shell, which helps only if it is a shell script.
    return isText(line) && (OTHER_FILE.test(path) || OTHER_LINE.test(line))
      ? `${path} has no interpreter: start it with the line #!/usr/bin/env, followed by the name of that`
      : undefined;
  }
  if (line.endsWith("\r")) {
    return `${path} has Windows line breaks, so its interpreter can't be found: run sed -i 's/\\r$//' ${path}`;
  }
  const [interpreter = "", ...args] = line.slice(2).trim().split(/\s+/);
  if (interpreter !== "" && !existsSync(interpreter)) {
    return `${path} needs the interpreter ${interpreter}, which does not exist`;
  }
  const program = args.find((arg) => !/^-|=/.test(arg));
  if (!interpreter.endsWith("/env") || program === undefined) return undefined;
  return findProgram(program) !== undefined
    ? undefined
    : `${path} needs the interpreter ${program}, which is not in the PATH`;
}
