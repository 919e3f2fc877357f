/** Errors, values and help texts of command lines. */

/** The numbers that an option accepts. */
export interface NumberRange {
  min: number;
  /** @default {2_147_483_647} */
  max?: number;
  /** @default {true} */
  whole?: boolean;
}

/** An invalid command line. The message is one line. */
export class UsageError extends Error {
  override name = "UsageError";
  /** The unknown option, if no known one is similar. */
  readonly unknownOption: string | undefined;

  /**
   * @param message The reason.
   * @param unknownOption The unknown option, if no known one is similar.
   */
  constructor(message: string, unknownOption?: string) {
    super(message);
    this.unknownOption = unknownOption;
  }
}

/**
 * Whether an argument is meant as an option. It may start with a typographic
 * dash, which editors and web pages put in place of hyphens.
 *
 * @param arg The argument.
 */
export function isOption(arg: string): boolean {
  return /^\p{Pd}./u.test(arg);
}

/**
 * Parses the value of an option that accepts numbers.
 *
 * @param name The option's name, without dashes.
 * @param text The value.
 * @param range The accepted numbers.
 * @param otherwise Other accepted values for the error message, such as `"'random' or "`.
 * @throws {UsageError} The value is not accepted.
 */
export function parseNumber(
  name: string,
  text: string,
  { min, max = 2 ** 31 - 1, whole = true }: NumberRange,
  otherwise = "",
): number {
  const value = text.trim() === "" ? NaN : Number(text);
  if (value >= min && value <= max && (!whole || Number.isInteger(value))) {
    return value;
  }
  throw new UsageError(
    `--${name} must be ${otherwise}a ${
      whole ? "whole " : ""
    }number from ${min} to ${max}, not '${text}'`,
  );
}

/**
 * Checks the value of an option that accepts certain words.
 *
 * @param name The option's name, without dashes.
 * @param text The value.
 * @param words The accepted words.
 * @param suggest Returns the end of the error message, such as a similar word.
 * @throws {UsageError} The value is not accepted.
 */
export function parseWord<T extends string>(
  name: string,
  text: string,
  words: readonly T[],
  suggest: (text: string, words: readonly string[]) => string = () => "",
): T {
  if (words.includes(text as T)) return text as T;
  throw new UsageError(
    `--${name} must be one of ${words.join(", ")}, not '${text}'${
      suggest(text, words)
    }`,
  );
}

/** Width of the descriptions in a help text with 80 columns. */
const HELP_WIDTH = 56;

/**
 * Breaks a description into lines for a help text.
 *
 * @param text The description.
 */
export function wrap(text: string): string[] {
  const lines = [""];
  for (const word of text.split(" ")) {
    const line = `${lines.at(-1)} ${word}`.trimStart();
    if (line.length > HELP_WIDTH) lines.push(word);
    else lines[lines.length - 1] = line;
  }
  return lines;
}
