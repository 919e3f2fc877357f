/**
 * Tables of command-line flags, and the parsers of their values. Every node loads
 * this module, so it must not import anything that is slow to load.
 */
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

/**
 * The values of a table's flags, by name. A flag that collects its repeats has a list,
 * one without a default may be undefined, and a switch is a boolean.
 */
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
  /** The output of another tool, which is printed before the message. Subclasses set it. */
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
export function parseValues<T extends Flags>(
  flags: T,
  texts: ReadonlyMap<string, readonly string[]>,
  labels: Readonly<Record<string, string>> = {},
): FlagValues<T> {
  const values = Object.entries(flags).map(([name, flag]) => {
    const label = labels[name] ?? `--${name}`;
    return [name, parseValue(flag, texts.get(name) ?? [], label)];
  });
  return Object.fromEntries(values);
}

/** @param texts One text for each time that the flag was given. */
function parseValue(
  flag: Flag,
  texts: readonly string[],
  label: string,
): unknown {
  const isSwitch = flag.value === undefined;
  if (isSwitch) return texts.length > 0;
  const { parse = (text) => text } = flag;
  if (flag.repeat === "all") return texts.map((text) => parse(text, label));
  const text = texts.at(-1) ?? flag.default;
  return text === undefined ? undefined : parse(String(text), label);
}

/** Returns the names of the flags that have a trait. `names` limits the search. */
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
  const numbersByWord = new Map(Object.entries(words));
  return (text, label) => {
    const named = numbersByWord.get(text);
    if (named !== undefined) return named;
    const value = text.trim() === "" ? NaN : Number(text); // `Number("")` is 0
    const isRightKind = !whole || Number.isInteger(value);
    if (isRightKind && value >= min && value <= max) return value;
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
    const match = words.find((word) => word === text);
    if (match !== undefined) return match;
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

/** The flag that every command has. */
export const HELP_FLAG = {
  help: { short: "h", help: "show a summary (-h), or all options (--help)" },
} as const satisfies Flags;
