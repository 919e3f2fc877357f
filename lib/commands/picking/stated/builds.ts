/** Recognises the commands that build a binary. */
import { UNKNOWN } from "./line.ts";
import { pathFrom } from "./shell.ts";
import type { Step } from "./steps.ts";

const BUILD = /^(go (build|install)|deno compile|bun build|rustc)\b/;
/** Matches options that change the program. Gyre's own build would lack them, so the source counts as unknown. */
const VARIANT = /-tags\b|-X |--cfg\b/;
const OUTPUT_FLAG = /^(-o|--output|--outfile)$/;
/** Matches the common flags that take the next word as their value. */
const VALUE_FLAG = /^(-[oC]|-mod|--edition|--target|--out[\w-]+)$/;

/** A command such as `go build -o node .`, with resolved paths. */
export interface BuildCommand {
  /** The number of the command's line. */
  line: number;
  source: string;
  /** The binary, if the command names it. */
  output: string | undefined;
}

/** Returns the source and the output of a command, if it builds a binary. */
export function readBuild(
  { words, cwd, line }: Step,
): BuildCommand | undefined {
  const command = words.join(" ");
  if (!BUILD.test(command)) return undefined;
  const goFolder = words[0] === "go" ? valueAfter(/^-C$/, words) : undefined;
  const folder = pathFrom(cwd, goFolder || ".");
  const source = VARIANT.test(command) ? UNKNOWN : findSource(words);
  const output = valueAfter(OUTPUT_FLAG, words);
  return {
    line,
    source: pathFrom(folder, source),
    output: output ? pathFrom(folder, output) : undefined,
  };
}

function valueAfter(
  flag: RegExp,
  words: readonly string[],
): string | undefined {
  const index = words.findIndex((word) => flag.test(word));
  return index === -1 ? undefined : words[index + 1];
}

/** The source is the last operand, or else the working directory. */
function findSource(words: readonly string[]): string {
  const hasSubcommand = words[0] !== "rustc";
  const args = words.slice(hasSubcommand ? 2 : 1);
  const isOperand = (word: string, index: number) =>
    !word.startsWith("-") && !VALUE_FLAG.test(args[index - 1] ?? "");
  return args.findLast(isOperand) ?? ".";
}
