/** Reads a value of `--bin` that is a whole command, such as "python3 main.py --fast". */
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import type { Variables } from "../../tools/languages/runtime.ts";
import { hasSourceName } from "../../tools/languages/runtimes.ts";
import { isFile } from "../../tools/languages/shared/folders.ts";
import { sourceAt } from "../../tools/languages/source.ts";
import {
  findProgram,
  withExtension,
} from "../../tools/process/find_program.ts";
import { splitWords } from "../../tools/util/shell_words.ts";

/** The values of `--bin` and `--env`, and the arguments after `--`. */
export interface ProgramWords {
  bin: string;
  args: readonly string[];
  env: Variables;
}

/** Matches the characters that only a shell can interpret. */
const NEEDS_SHELL = /[|&;<>$`]/;
/** Captures the name and the value of a variable. */
const VARIABLE = /^(\w+)=(.*)$/s;
/** Matches a program of the environment that Gyre finds by itself. */
const IN_VENV = /\.venv[/\\]/;
/** Matches the version in the name of an interpreter, such as "python3.9". */
const VERSION = /\d\.\d/;
/** Matches the second word of commands such as "cargo run", "npm start" and "python3 -m node". */
const LAUNCHING_WORD = /^(run|start|task|exec|-m)$/;
/** Matches the signs of a path. A bare word may name a folder only by chance. */
const LIKE_PATH = /[./\\]/;

/**
 * Returns the form in which Gyre takes a command. Returns `undefined` if `bin` is
 * no command, or if Gyre knows no form that works.
 */
export function readProgramWords(bin: string): ProgramWords | undefined {
  const words = splitWords(bin);
  if (words.length < 2 || NEEDS_SHELL.test(bin)) return undefined;
  if (existsSync(withExtension(bin))) return undefined;
  const env: Record<string, string> = {};
  for (const [index, word] of words.entries()) {
    const [, name, value] = VARIABLE.exec(word) ?? [];
    if (name !== undefined && value !== undefined) {
      env[name] = value;
      continue;
    }
    const program = findProgramIn(word, words.slice(index + 1));
    if (program === undefined) return undefined;
    return { bin: program.bin, args: program.args.map(withAbsolutePath), env };
  }
  return undefined;
}

function findProgramIn(
  first: string,
  rest: readonly string[],
): Omit<ProgramWords, "env"> | undefined {
  const isPath = isFile(withExtension(first));
  if (isPath && !IN_VENV.test(first)) return { bin: first, args: rest };
  const installed = isPath ? first : findProgram(first);
  if (installed === undefined) return undefined;
  const [second = ""] = rest;
  if (second.startsWith("./") && !existsSync(second)) return undefined;
  // Gyre chooses the interpreter or the compiler for a source by itself.
  const sourceIndex = rest.findIndex((word) =>
    hasSourceName(word) || (LIKE_PATH.test(word) && sourceAt(word))
  );
  const source = rest[sourceIndex];
  if (source !== undefined && !existsSync(source)) return undefined;
  // A version, or an option such as Python's -u, may matter to the program.
  const isSpecialInterpreter = VERSION.test(first) || second.startsWith("-");
  if (source !== undefined && !isSpecialInterpreter) {
    return { bin: source, args: rest.slice(sourceIndex + 1) };
  }
  // Such a tool needs the project's folder, but a node starts in another one.
  const needsProject = !rest.some(isFile) && LAUNCHING_WORD.test(second);
  if (!needsProject) return { bin: installed, args: rest };
  const args = rest.includes("--") ? rest.slice(rest.indexOf("--") + 1) : [];
  return sourceAt(".") ? { bin: ".", args } : undefined;
}

/** Makes the path of an existing file absolute, because nodes start in a temporary folder. */
function withAbsolutePath(word: string): string {
  const isPath = isFile(word) || (LIKE_PATH.test(word) && existsSync(word));
  return isPath ? resolve(word) : word;
}
