/** Reads the command with which a project starts a script. Gyre never runs it in a shell. */
import { posix, resolve } from "node:path";
import { isFile } from "../shared/folders.ts";
import { moduleAt } from "./needs.ts";

const WORD = /(?:[^\s"']|"[^"]*"|'[^']*')+/g;
const NEEDS_SHELL = /[$`|;&<>\\]/;
const RUNNER = /^(node|deno|bun|tsx|ts-node)(-esm|-script|-transpile-only)?$/;
/** The words that may come before a runner, except for variables. */
const LAUNCHER = /^(npx|pnpm|yarn|exec|env|cross-env|-.*)$/;
const TAKES_VALUE =
  /^(-[rcCPO]|--(require|import|(experimental-)?loader|preload|(ts)?config|project|import-map|conditions|env-file|watch-path))$/;
/** A node must neither restart nor wait for a debugger. */
const DROPPED = /^(run$|watch$|--(watch|hot|inspect|clear-screen))/;

export type Flag = readonly [name: string, value?: string | undefined];

export interface StartCommand {
  runner: string;
  flags: Flag[];
  env: Record<string, string>;
  /** The absolute path of the script, if it exists. */
  file: string | undefined;
  args: string[];
}

/** Parses the last step of a command, if it has only plain words and starts a known runner. */
export function parseCommand(
  text: string,
  folder: string,
): StartCommand | undefined {
  const last = text.split("&&").at(-1)!;
  if (NEEDS_SHELL.test(last)) return undefined;
  const words = wordsOf(last);
  // Nodes run in another folder.
  const absolute = (word: string) =>
    word.includes(".") && isFile(resolve(folder, word))
      ? resolve(folder, word)
      : word;
  const variables: Record<string, string> = {};
  while (/^\w+=/.test(words[0] ?? "") || LAUNCHER.test(words[0] ?? "")) {
    const [name, value] = split(words.shift()!);
    if (value !== undefined) variables[name] = absolute(value);
  }
  const [, runner] = RUNNER.exec(posix.basename(words.shift() ?? "")) ?? [];
  if (runner === undefined) return undefined;
  const { NODE_OPTIONS = "", ...env } = variables;
  if (/^(node|tsx)$/.test(runner)) words.unshift(...wordsOf(NODE_OPTIONS));
  const flags: Flag[] = [];
  while (/^(-|run$|watch$)/.test(words[0] ?? "")) {
    const word = words.shift()!;
    const takesValue = TAKES_VALUE.test(word) &&
      !(runner === "deno" && /^(-[rP]|--env-file)$/.test(word));
    const [name, value] = takesValue ? [word, words.shift()] : split(word);
    if (!DROPPED.test(name)) flags.push([name, value && absolute(value)]);
  }
  const [script = ".", ...args] = words;
  const file = moduleAt(resolve(folder, script));
  return { runner, flags, env, file, args: args.map(absolute) };
}

export function wordsOfFlag([name, value]: Flag): string[] {
  if (value === undefined) return [name];
  return TAKES_VALUE.test(name) && name !== "--env-file"
    ? [name, value]
    : [`${name}=${value}`];
}

function wordsOf(text: string): string[] {
  return (text.match(WORD) ?? []).map((word) =>
    word.replace(/(["'])(.*?)\1/g, "$2")
  );
}

function split(word: string): Flag {
  const [name, value] = word.split(/=(.*)/);
  return [name!, value];
}
