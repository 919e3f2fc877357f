/** Tables of flags, with their values, errors and help. It loads quickly, because every node needs it. */
import { didYouMean } from "./suggest.ts";

/**
 * Checks the text of a flag and converts it. Throws a {@linkcode UsageError}.
 *
 * @param label The flag as the user wrote it, such as "-w", for the error.
 */
export type Parser<T> = (text: string, label: string) => T;

/** A command-line flag. Its key in a table of {@linkcode Flags} is its name, without dashes. */
export interface Flag<Trait extends string = string> {
  /** The value's name in the help, such as "MS". A flag without one is a switch. */
  value?: string;
  /** A one-letter name. */
  short?: string;
  /** The description. The help wraps it, adds the default, and omits flags without one. */
  help?: string;
  /** The default, as a user would type it. */
  default?: string | number;
  /** Without a parser, the value is the text. */
  parse?: Parser<unknown>;
  /** Repeats are errors, unless the last one counts or all are collected in a list. */
  repeat?: "last" | "all";
  /** Labels for the command's own rules, such as which flags exclude each other. */
  traits?: readonly Trait[];
}

/** Flags by name. Declare a table `as const satisfies Flags` to get typed values. */
export type Flags<Trait extends string = string> = Readonly<
  Record<string, Flag<Trait>>
>;

type Parsed<F> = F extends { parse: Parser<infer T> } ? T : string;

/** The values of a table's flags, by name. */
export type FlagValues<T extends Flags> = {
  [Name in keyof T]: T[Name] extends { value: string }
    ? T[Name] extends { repeat: "all" } ? Parsed<T[Name]>[]
    : T[Name] extends { default: string | number } ? Parsed<T[Name]>
    : Parsed<T[Name]> | undefined
    : boolean;
};

/** An invalid command line. The message is one line. */
export class UsageError extends Error {
  override name = "UsageError";
  /** The unknown option, if no known one is similar. */
  readonly unknownOption: string | undefined;
  /** The words of another tool, which are printed before the message. */
  readonly output?: string;

  constructor(message: string, unknownOption?: string) {
    super(message);
    this.unknownOption = unknownOption;
  }
}

/**
 * Whether an argument is meant as an option. It may start with a typographic
 * dash, which editors and web pages put in place of hyphens.
 */
export function isOption(arg: string): boolean {
  return /^\p{Pd}./u.test(arg);
}

/**
 * Checks and converts the texts of flags, and fills in the defaults.
 *
 * @param texts The texts of each flag that was given, in order.
 * @param labels The spelling of each flag that was given.
 * @throws {UsageError} A value is invalid.
 */
export function valuesOf<T extends Flags>(
  flags: T,
  texts: ReadonlyMap<string, readonly string[]>,
  labels: Readonly<Record<string, string>> = {},
): FlagValues<T> {
  const values = Object.entries(flags).map(([name, flag]) => {
    const { value, repeat, parse = (text) => text } = flag;
    if (value === undefined) return [name, texts.has(name)];
    const label = labels[name] ?? `--${name}`;
    const given = texts.get(name) ?? [];
    if (repeat === "all") {
      return [name, given.map((text) => parse(text, label))];
    }
    const text = given.at(-1) ?? flag.default;
    return [name, text === undefined ? undefined : parse(String(text), label)];
  });
  return Object.fromEntries(values);
}

/** Returns those of some names whose flags have a trait. */
export function withTrait<Trait extends string>(
  flags: Flags<Trait>,
  trait: NoInfer<Trait>,
  names: readonly string[] = Object.keys(flags),
): string[] {
  return names.filter((name) => flags[name]?.traits?.includes(trait));
}

/** The numbers that a flag accepts. */
export interface NumberRange {
  min: number;
  /** @default {2_147_483_647} */
  max?: number;
  /** @default {true} */
  whole?: boolean;
}

/**
 * Accepts the numbers of a range.
 *
 * @param words Words that stand for numbers, such as `{ total: 1 }`.
 */
export function numberIn(
  { min, max = 2 ** 31 - 1, whole = true }: NumberRange,
  words: Readonly<Record<string, number>> = {},
): Parser<number> {
  return (text, label) => {
    if (Object.hasOwn(words, text)) return words[text]!;
    const value = text.trim() === "" ? NaN : Number(text);
    if (value >= min && value <= max && (!whole || Number.isInteger(value))) {
      return value;
    }
    const others = Object.keys(words).map((word) => `'${word}' or `).join("");
    const kind = whole ? "whole number" : "number";
    throw new UsageError(
      `${label} must be ${others}a ${kind} from ${min} to ${max}, not '${text}'`,
    );
  };
}

/** Accepts one of some words. */
export function oneOf<const T extends string>(words: readonly T[]): Parser<T> {
  return (text, label) => {
    if (words.includes(text as T)) return text as T;
    const hint = didYouMean(text, words);
    throw new UsageError(
      `${label} must be one of ${words.join(", ")}, not '${text}'${hint}`,
    );
  };
}

/** Accepts a comma-separated list, and ignores empty items. */
export function listOf<T>(parse: Parser<T>): Parser<T[]> {
  return (text, label) =>
    text.split(",").map((item) => item.trim()).filter((item) => item !== "")
      .map((item) => parse(item, label));
}

/** Accepts any text except the empty one. */
export function nonEmpty(text: string, label: string): string {
  if (text !== "") return text;
  throw new UsageError(`Option '${label}' has an empty value`);
}

/** Width of the names in a help text with 80 columns. */
const NAME_WIDTH = 20;
/** Width of the descriptions beside them. */
const HELP_WIDTH = 56;

/** Breaks a text into lines. */
export function wrap(text: string, width: number = HELP_WIDTH): string[] {
  const lines = [""];
  for (const word of text.split(" ")) {
    const line = `${lines.at(-1)} ${word}`.trimStart();
    if (line.length > width && line !== word) lines.push(word);
    else lines[lines.length - 1] = line;
  }
  return lines;
}

/** Formats a name and its description as lines of a help text. A long name gets its own line. */
export function helpEntry(name: string, help: string): string {
  const lines = help.split("\n").flatMap((line) => wrap(line));
  if (name.length > NAME_WIDTH) lines.unshift("");
  return lines.map((line, i) =>
    `  ${(i === 0 ? name : "").padEnd(NAME_WIDTH)}  ${line}`.trimEnd()
  ).join("\n");
}

/** The flag that every command has. */
export const HELP_FLAG = {
  help: { short: "h", help: "show a summary (-h), or all options (--help)" },
} as const satisfies Flags;
