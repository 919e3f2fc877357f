/** Inspects the file of a program, and says why it can't be started. */
import { existsSync, type Stats, statSync } from "node:fs";
import { basename } from "node:path";
import { errorMessage } from "../../util/describe_error.ts";
import { quoted } from "../util/shell.ts";
import { runtimeOfSource, wasmExample } from "../languages/runtimes.ts";
import { readFileStart } from "../languages/shared/folders.ts";
import { isWindows } from "../system/system.ts";
import { problemWithFormat } from "./executable_format.ts";
import { findProgram, hasProgramName } from "./find_program.ts";

/** Matches the first line of a script that is not for the shell. */
const NON_SHELL_LINE = /^(import|from|require|const|use)\b/;

/**
 * Says why a file can't be started.
 *
 * @param path The file.
 * @returns The problem and its solution; `undefined` if there is none.
 */
export function problemWithProgram(path: string): string | undefined {
  let stat: Stats | undefined;
  try {
    stat = statSync(path, { throwIfNoEntry: false });
  } catch (error) {
    return `${path} can't be read: ${errorMessage(error)}`;
  }
  if (stat === undefined) return `${path} does not exist`;
  if (stat.isDirectory()) {
    return `${path} is a directory in which Gyre finds no program: write one there, or name the program itself`;
  }
  if (!stat.isFile()) return `${path} is not a regular file`;
  if (isWebAssembly(path)) return undefined;
  if (path.endsWith(".wasm")) {
    return `${path} is not WebAssembly: build it for wasip1, ${wasmExample()}`;
  }
  return problemWithFormat(path, readFileStart(path)) ??
    problemWithStart(path, stat);
}

/** Says why the operating system would refuse to start a regular file. */
function problemWithStart(path: string, stat: Stats): string | undefined {
  if (isWindows) return problemWithName(path);
  if (!isExecutable(stat)) {
    return `${path} is not executable: run chmod +x ${quoted(path)}`;
  }
  const line = firstLine(path);
  return line.startsWith("#!")
    ? problemWithShebang(path, line)
    : problemWithoutShebang(path, line);
}

/** Whether anybody may execute a file. */
export function isExecutable({ mode }: Stats): boolean {
  return (mode & 0o111) !== 0;
}

/** Returns the words after `#!`; none if the line doesn't start with that. */
export function splitShebang(line: string): string[] {
  return line.startsWith("#!") ? line.slice(2).trim().split(/\s+/) : [];
}

/** Whether a file starts with the magic number of WebAssembly. */
export function isWebAssembly(path: string): boolean {
  return firstLine(path).startsWith("\0asm");
}

/**
 * Returns the command that starts a program. As in Maelstrom, the shell runs a
 * script without `#!`.
 */
export function commandForProgram(
  path: string,
  args: readonly string[],
): { bin: string; args: readonly string[] } {
  const line = firstLine(path);
  const needsShell = !isWindows && !line.startsWith("#!") && isText(line);
  return needsShell
    ? { bin: "/bin/sh", args: [path, ...args] }
    : { bin: path, args };
}

/**
 * Whether the first line of a file has only printable ASCII and tabs. Otherwise
 * the file counts as a binary.
 */
function isText(line: string): boolean {
  return /^[\t\x20-\x7e]*\r?$/.test(line);
}

/** Returns the start of a file, up to the first line break. */
export function firstLine(path: string): string {
  return readFileStart(path).toString("latin1").replace(/\n.*/s, "");
}

/** Says why Windows can't start a file, which it decides by the extension. */
export function problemWithName(path: string): string | undefined {
  if (hasProgramName(path)) return undefined;
  if (firstLine(path).startsWith("MZ")) {
    const name = `${basename(path)}.exe`;
    return `${path} lacks the extension of a program: rename it to ${name}`;
  }
  return `Windows can't start ${path}: name an .exe file, or a .cmd file that runs this one`;
}

/**
 * Rejects a script without `#!` that is not for the shell. Maelstrom would give
 * it to the shell anyway.
 */
function problemWithoutShebang(path: string, line: string): string | undefined {
  // Compiled source may start with a line for the shell, such as `//usr/bin/env go run`.
  const isInterpreted = runtimeOfSource(path)?.sources.isCompiled === false;
  const isOtherLanguage = isInterpreted || NON_SHELL_LINE.test(line);
  if (!isText(line) || !isOtherLanguage) return undefined;
  return `${path} has no interpreter: start it with the line #!/usr/bin/env, followed by the name of that`;
}

/** Says why the interpreter in a script's `#!` line can't be found. */
function problemWithShebang(path: string, line: string): string | undefined {
  if (line.endsWith("\r")) {
    const fix = `perl -pi -e 's/\\r$//' ${quoted(path)}`;
    return `${path} has Windows line breaks, so its interpreter can't be found: run ${fix}`;
  }
  const [interpreter = "", ...args] = splitShebang(line);
  if (interpreter !== "" && !existsSync(interpreter)) {
    return `${path} needs the interpreter ${interpreter}, which does not exist`;
  }
  if (!interpreter.endsWith("/env")) return undefined;
  // Skip the options and variables of `env`, as in `env -S DEBUG=1 python3`.
  const program = args.find((arg) =>
    !arg.startsWith("-") && !arg.includes("=")
  );
  if (program === undefined || findProgram(program) !== undefined) {
    return undefined;
  }
  return `${path} needs the interpreter ${program}, which is not in the PATH`;
}
