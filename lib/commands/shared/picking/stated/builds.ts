/** Recognises the commands that build a binary. */
import { UNKNOWN } from "./line.ts";
import { pathFrom } from "./shell.ts";
import type { Step } from "./steps.ts";

const BUILD = /^(go (build|install)|deno compile|bun build|rustc)\b/;
/** Matches options that change the program. Gyre's own build would lack them, so the source counts as unknown. */
const VARIANT = /-tags\b|-X |--cfg\b/;
const OUTPUT_FLAG = /^(-o|--output|--outfile)$/;
/** Matches the flags whose value is a path, but not that of the source. */
const PATH_FLAG = /^(-[oC]|--out\w+)$/;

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
  const isOperand = (word: string, index: number) => {
    const previous = words[index - 1];
    if (previous === undefined || PATH_FLAG.test(previous)) return false;
    return !word.startsWith("-") && word !== "build" && word !== "install";
  };
  return words.findLast(isOperand) ?? ".";
}
