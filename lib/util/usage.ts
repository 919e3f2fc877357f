/**
 * Tables of command-line flags, and the parsers of their values. Every node loads
 * this module, so it must not import anything that is slow to load.
 */
import { didYouMean } from "./suggest.ts";

/**
 * Validates and converts a flag's raw value. Throws a {@linkcode UsageError} if the
 * value is invalid.
 *
 * @param label The flag as the user wrote it, such as "-w", for the error.
 */
export type Parser<T> = (text: string, label: string) => T;

/**
 * A command-line flag. Its key in a table of {@linkcode Flags} is its name,
 * without dashes.
 */
export interface Flag<Trait extends string = string> {
  /**
   * The placeholder for the flag's value in the help, such as "MS". A flag without
   * a placeholder is a boolean switch.
   */
  value?: string;
  /** A one-letter name. */
  short?: string;
  /** The help text, to which the default is appended. Omit it to hide the flag. */
  help?: string;
  /** The default, as a user would type it. Not applied to switches or `repeat: "all"`. */
  default?: string | number;
  /** Converts the raw value. By default, the value remains a string. */
  parse?: Parser<unknown>;
  /**
   * Allows the flag to be repeated: "last" keeps the last value, and "all" collects
   * the values in an array. By default, repeating a flag is an error.
   */
  repeat?: "last" | "all";
  /** Tags for command-specific rules, such as which flags are mutually exclusive. */
  traits?: readonly Trait[];
}

/** Flags by name. Declare a table `as const satisfies Flags` to get typed values. */
export type Flags<Trait extends string = string> = Readonly<
  Record<string, Flag<Trait>>
>;

/** The type that a flag's parser returns, or `string` if it has no parser. */
type Parsed<F> = F extends { parse: Parser<infer T> } ? T : string;

/**
 * The parsed values of a table's flags, by name. A switch yields a boolean, and a
 * flag with `repeat: "all"` yields an array. Any other flag yields a single value,
 * which may be `undefined` unless the flag has a default.
 */
export type FlagValues<T extends Flags> = {
  [Name in keyof T]: T[Name] extends { value: string }
    ? T[Name] extends { repeat: "all" } ? Parsed<T[Name]>[]
    : T[Name] extends { default: string | number } ? Parsed<T[Name]>
    : Parsed<T[Name]> | undefined
    : boolean;
};

/** Thrown for an invalid command line. The message is shown to the user. */
export class UsageError extends Error {
  override name = "UsageError";
  /** The unrecognized option. Only set if there is no similar flag to suggest. */
  readonly unknownOption: string | undefined;
  /**
   * The output of another tool, which is printed before the message. Subclasses
   * set it.
   */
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
 * Validates and converts the raw values of flags, and fills in the defaults.
 *
 * @param rawValues The values of each given flag, in command-line order.
 * @param labels The spelling of each flag that was given.
 * @throws {UsageError} A value is invalid.
 */
export function parseValues<T extends Flags>(
  flags: T,
  rawValues: ReadonlyMap<string, readonly string[]>,
  labels: Readonly<Record<string, string>> = {},
): FlagValues<T> {
  const entries = Object.entries(flags).map(([name, flag]) => {
    const label = labels[name] ?? `--${name}`;
    return [name, parseValue(flag, rawValues.get(name) ?? [], label)] as const;
  });
  // `Object.fromEntries` loses the link between a name and its value's type.
  return Object.fromEntries(entries) as FlagValues<T>;
}

/** Parses one flag. `rawValues` has an entry for each occurrence of the flag. */
function parseValue(
  flag: Flag,
  rawValues: readonly string[],
  label: string,
): unknown {
  const isSwitch = flag.value === undefined;
  if (isSwitch) return rawValues.length > 0;
  const { parse = (text) => text } = flag;
  if (flag.repeat === "all") return rawValues.map((text) => parse(text, label));
  const rawValue = rawValues.at(-1) ?? flag.default;
  return rawValue === undefined ? undefined : parse(String(rawValue), label);
}

/** Filters `names` (by default, all flags) down to the flags that have a trait. */
export function flagsWithTrait<Trait extends string>(
  flags: Flags<Trait>,
  trait: NoInfer<Trait>,
  names: readonly string[] = Object.keys(flags),
): string[] {
  return names.filter((name) => flags[name]?.traits?.includes(trait));
}

const MAX_INT32 = 2 ** 31 - 1;

/** The numbers that a flag accepts. */
export interface NumberRange {
  min: number;
  /** @default {2_147_483_647} */
  max?: number;
  /**
   * Whether only integers are accepted.
   *
   * @default {true}
   */
  whole?: boolean;
}

/**
 * Creates a parser for numbers in an inclusive range.
 *
 * @param words Words that stand for numbers, such as `{ total: 1 }`. They
 * bypass the range check.
 */
export function numberIn(
  { min, max = MAX_INT32, whole = true }: NumberRange,
  words: Readonly<Record<string, number>> = {},
): Parser<number> {
  const numbersByWord = new Map(Object.entries(words));
  return (text, label) => {
    const wordValue = numbersByWord.get(text);
    if (wordValue !== undefined) return wordValue;
    const value = text.trim() === "" ? NaN : Number(text); // `Number("")` is 0
    const hasForbiddenFraction = whole && !Number.isInteger(value);
    const isInRange = value >= min && value <= max;
    if (isInRange && !hasForbiddenFraction) return value;
    const alternatives = Object.keys(words)
      .map((word) => `'${word}' or `)
      .join("");
    const kind = whole ? "whole number" : "number";
    throw new UsageError(
      `${label} must be ${alternatives}a ${kind} from ${min} to ${max}, not '${text}'`,
    );
  };
}

/** Creates a parser that accepts only the given words. */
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

/** Creates a parser for a comma-separated list. It trims items, and skips empty ones. */
export function listOf<T>(parse: Parser<T>): Parser<T[]> {
  return (text, label) =>
    text.split(",").map((item) => item.trim()).filter((item) => item !== "")
      .map((item) => parse(item, label));
}

/** A parser that rejects the empty string. */
export function nonEmpty(text: string, label: string): string {
  if (text !== "") return text;
  throw new UsageError(`Option '${label}' has an empty value`);
}

/** The flag that every command has. */
export const HELP_FLAG = {
  help: { short: "h", help: "show a summary (-h), or all options (--help)" },
} as const;
