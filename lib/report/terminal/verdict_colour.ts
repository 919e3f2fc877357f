/** The colour of a verdict on a terminal. */
import type { Grade } from "./command_result.ts";
import { coloured } from "./safe_console.ts";

/** ANSI codes: green, red and yellow. */
const CODES: Readonly<Record<Grade, number>> = {
  valid: 32,
  invalid: 31,
  failed: 31,
  refused: 31,
  unknown: 33,
  interrupted: 33,
};

/** Gives a text the colour of a grade, if its output has colours. */
export type Paint = (text: string, grade: Grade) => string;

export const PLAIN: Paint = (text) => text;

/** Chooses colours for a colour terminal, unless `NO_COLOR` is set. */
export function paintFor(
  output: { isTTY?: boolean },
  env: Readonly<Record<string, string | undefined>>,
): Paint {
  if (!output.isTTY || env["NO_COLOR"] || env["TERM"] === "dumb") return PLAIN;
  return (text, grade) => coloured(text, CODES[grade]);
}
