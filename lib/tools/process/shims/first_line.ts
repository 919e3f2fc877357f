/** Finds the command that the system starts for a script with `#!`. */
import { basename, isAbsolute } from "node:path";
import process from "node:process";
import type { NodeCommand } from "../../languages/runtime.ts";
import { findPrograms } from "../find_program.ts";
import { firstLine, splitShebang } from "../program_file.ts";

/** Matches the quotes, escapes, variables and comments that only `env -S` can interpret. */
const NEEDS_ENV = /["'\\$#]/;
/** Captures the name and the value of a variable. */
const VARIABLE = /^(\w+)=(.*)$/;

/**
 * Replaces a script with the interpreter of its first line, as the system and
 * `env` do. Returns `undefined` for any other program, and if systems differ in
 * how they read that line.
 */
export function followFirstLine(
  { bin: script, args, env }: NodeCommand,
): NodeCommand | undefined {
  const [program, ...words] = splitShebang(firstLine(script));
  if (program === undefined || !isAbsolute(program)) return undefined;
  const rest = [script, ...args];
  const isEnv = basename(program) === "env";
  if (isEnv && words[0] === "-S") {
    const isPlain = !words.some((word) => NEEDS_ENV.test(word));
    return isPlain ? followEnv(words.slice(1), rest, env) : undefined;
  }
  // Linux passes several words as one, but macOS splits them.
  if (words.length > 1) return undefined;
  if (isEnv) return followEnv(words, rest, env);
  return { bin: program, args: [...words, ...rest], env };
}

/** Sets the variables among the words after `env`, and finds the program that follows them. */
function followEnv(
  words: readonly string[],
  rest: readonly string[],
  givenEnv: NodeCommand["env"],
): NodeCommand | undefined {
  const env = { ...givenEnv };
  for (const [index, word] of words.entries()) {
    const [, name, value] = VARIABLE.exec(word) ?? [];
    if (name !== undefined) {
      env[name] = value;
      continue;
    }
    const [bin] = findPrograms(word, { ...process.env, ...env });
    if (bin === undefined || !isAbsolute(bin)) return undefined;
    return { bin, args: [...words.slice(index + 1), ...rest], env };
  }
  return undefined;
}
