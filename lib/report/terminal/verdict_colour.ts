/** The colour of a verdict on a terminal. */
import process from "node:process";
import type { Grade } from "./command_result.ts";

/** ANSI codes: green, red and yellow. */
const CODES: Readonly<Record<Grade, number>> = {
  valid: 32,
  invalid: 31,
  failed: 31,
  refused: 31,
  unknown: 33,
  interrupted: 33,
};

/**
 * Colours a line, unless the output is not a colour terminal or `NO_COLOR` is
 * set.
 */
export function coloured(
  line: string,
  grade: Grade,
  isTerminal: boolean = process.stdout.isTTY,
  env: Readonly<Record<string, string | undefined>> = process.env,
): string {
  const hasColours = isTerminal && !env["NO_COLOR"] && env["TERM"] !== "dumb";
  return hasColours ? `\x1b[${CODES[grade]}m${line}\x1b[0m` : line;
}
