/**
 * Parses the command with which a project starts a script, such as the "start"
 * script in `package.json`. Gyre never runs that command in a shell. The runner
 * is the program in the command that runs the script, such as `node` or `tsx`.
 */
import { posix, resolve } from "node:path";
import { splitWords } from "../../util/shell_words.ts";
import { isFile } from "../shared/folders.ts";
import { moduleAt } from "./needs.ts";

/** Matches the characters that only a shell can interpret. */
const NEEDS_SHELL = /[$`|;&<>\\]/;
/** Captures the runner's name. A variant such as "ts-node-esm" counts as "ts-node". */
const RUNNER = /^(node|deno|bun|tsx|ts-node)(-esm|-script|-transpile-only)?$/;
/** The words that may come before a runner, except for variables. */
const LAUNCHER = /^(npx|pnpm|yarn|exec|env|cross-env|-.*)$/;
const VARIABLE = /^\w+=/;
/** A flag, or a subcommand as in `deno run` and `tsx watch`. */
const FLAG = /^(-|run$|watch$)/;
/** The flags whose value may be the next word. */
const TAKES_VALUE =
  /^(-[rcCPO]|--(require|import|(experimental-)?loader|preload|(ts)?config|project|import-map|conditions|env-file|watch-path))$/;
/** In Deno, the value of these flags is optional, and needs a "=". */
const OPTIONAL_IN_DENO = /^(-[rP]|--env-file)$/;
/**
 * Matches the subcommands and flags that Gyre drops. A node must neither
 * restart nor wait for a debugger.
 */
const DROPPED = /^(run$|watch$|--(watch|hot|inspect|clear-screen))/;

/** A flag of a runner, and its value if it has one. */
export type Flag = readonly [name: string, value?: string | undefined];

/** The parts of a start command. */
export interface StartCommand {
  runner: string;
  flags: Flag[];
  env: Record<string, string>;
  /** The absolute path of the script, if it exists. */
  file: string | undefined;
  args: string[];
}

/**
 * Parses the last step of a command, such as "node a.js" in "tsc && node a.js". Returns
 * `undefined` unless that step has only plain words, and starts a known runner.
 */
export function parseCommand(
  text: string,
  folder: string,
): StartCommand | undefined {
  const lastStep = text.split("&&").at(-1) ?? text;
  if (NEEDS_SHELL.test(lastStep)) return undefined;
  const words = splitWords(lastStep);
  const { NODE_OPTIONS = "", ...env } = takeVariables(words, folder);
  const program = words.shift() ?? "";
  const [, runner] = RUNNER.exec(posix.basename(program)) ?? [];
  if (runner === undefined) return undefined;
  const takesNodeFlags = runner === "node" || runner === "tsx";
  if (takesNodeFlags) words.unshift(...splitWords(NODE_OPTIONS));
  const flags = takeFlags(words, runner, folder);
  // Without a script, a runner starts the folder's main module.
  const [script = ".", ...args] = words;
  const file = moduleAt(resolve(folder, script));
  return {
    runner,
    flags,
    env,
    file,
    args: args.map((arg) => resolveIfFile(arg, folder)),
  };
}

/** Removes the words before the runner, and returns the variables among them. */
function takeVariables(
  words: string[],
  folder: string,
): Record<string, string> {
  const variables: Record<string, string> = {};
  for (const word of takeWhile(words, [VARIABLE, LAUNCHER])) {
    if (!VARIABLE.test(word)) continue;
    const [name, value = ""] = splitAtEquals(word);
    variables[name] = resolveIfFile(value, folder);
  }
  return variables;
}

/** Removes the words before the script, and returns the flags that a node keeps. */
function takeFlags(words: string[], runner: string, folder: string): Flag[] {
  const flags: Flag[] = [];
  for (const word of takeWhile(words, [FLAG])) {
    const takesValue = TAKES_VALUE.test(word) &&
      !(runner === "deno" && OPTIONAL_IN_DENO.test(word));
    const [name, value] = takesValue
      ? [word, words.shift()]
      : splitAtEquals(word);
    if (DROPPED.test(name)) continue;
    const resolved = value === undefined
      ? undefined
      : resolveIfFile(value, folder);
    flags.push([name, resolved]);
  }
  return flags;
}

/** Removes and yields the first word, for as long as it matches one of the patterns. */
function* takeWhile(
  words: string[],
  patterns: readonly RegExp[],
): Generator<string> {
  while (true) {
    const [word] = words;
    if (word === undefined || !patterns.some((pattern) => pattern.test(word))) {
      return;
    }
    words.shift();
    yield word;
  }
}

/**
 * Makes the path of a file absolute, because nodes run in another folder. A word
 * without a dot, such as "test", stays as it is: it may match a file by chance.
 */
function resolveIfFile(word: string, folder: string): string {
  const path = resolve(folder, word);
  return word.includes(".") && isFile(path) ? path : word;
}

/** Returns the arguments that pass a flag to a runner. */
export function wordsOfFlag([name, value]: Flag): string[] {
  if (value === undefined) return [name];
  // Deno takes the value of `--env-file` only after a "=".
  const isSeparate = TAKES_VALUE.test(name) && name !== "--env-file";
  return isSeparate ? [name, value] : [`${name}=${value}`];
}

/** Returns the arguments that pass a flag to Deno, which would take the `x` of `-r x` for the script. */
export function wordsOfDenoFlag(flag: Flag): string[] {
  const [name, value] = flag;
  const needsEquals = value !== undefined && OPTIONAL_IN_DENO.test(name);
  return needsEquals ? [`${name}=${value}`] : wordsOfFlag(flag);
}

function splitAtEquals(word: string): Flag {
  const at = word.indexOf("=");
  return at === -1 ? [word] : [word.slice(0, at), word.slice(at + 1)];
}
