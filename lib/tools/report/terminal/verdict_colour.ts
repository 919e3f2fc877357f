/** The colours of a verdict on a terminal. */
import type { Grade } from "../../diagnosis/analysis/ending.ts";
import { coloured } from "./safe_console.ts";

/**
 * The colour of a text: that of a grade, "soft" for minor text, or "place" for
 * a place in the source.
 */
export type Tone = Grade | "soft" | "place";

/** ANSI codes: green, red, yellow, dim and cyan. */
const CODES: Readonly<Record<Tone, number>> = {
  valid: 32,
  invalid: 31,
  failed: 31,
  refused: 31,
  unknown: 33,
  interrupted: 33,
  soft: 2,
  place: 36,
};

/** Gives a text a colour, if its output has colours. */
export type Paint = (text: string, tone: Tone) => string;

/** Leaves every text without colour. */
export const PLAIN: Paint = (text) => text;

/** Chooses colours for a colour terminal, unless `NO_COLOR` is set. */
export function paintFor(
  output: { isTTY?: boolean },
  env: Readonly<Record<string, string | undefined>>,
): Paint {
  if (!output.isTTY || env["NO_COLOR"] || env["TERM"] === "dumb") return PLAIN;
  return (text, tone) => coloured(text, CODES[tone]);
}
