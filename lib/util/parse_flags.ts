/** Parses command-line arguments against a table of flags. */
import { parseArgs, type ParseArgsConfig } from "node:util";
import { addToGroup } from "./group_by.ts";
import { didYouMean } from "./suggest.ts";
import {
  type Flag,
  type Flags,
  type FlagValues,
  HELP_FLAG,
  isOption,
  parseValues,
  UsageError,
} from "./usage.ts";

/** The arguments that a command accepts. */
export interface Syntax<T extends Flags> {
  /** The flags, without `--help`. */
  flags: T;
  /** Whether the command accepts positional arguments, before or after `--`. */
  positionals?: boolean;
  /**
   * Whether every flag may be repeated. The last value wins, except with
   * `repeat: "all"`.
   */
  allowsRepeats?: boolean;
}

/** The result of parsing a command line. */
export interface Arguments<T extends Flags> {
  values: FlagValues<T>;
  /** The names of the flags that were given. */
  given: (keyof T & string)[];
  /** Maps each given flag to the spelling that the user typed, such as "-w". */
  labels: Readonly<Record<string, string>>;
  /** The positional arguments before `--`. */
  positionals: string[];
  /** The arguments after `--`. */
  rest: string[];
}

/** The values of the flags that were given, by name. */
type GivenValues<T extends Flags> = {
  [Name in keyof T]?: NonNullable<FlagValues<T>[Name]>;
};

/** Returns only the values that the user gave explicitly, omitting defaults. */
export function givenValues<T extends Flags>(
  { values, given }: Arguments<T>,
): GivenValues<T> {
  const entries = given.map((name) => [name, values[name]] as const);
  return Object.fromEntries(entries) as GivenValues<T>;
}

/** Flag definitions in the format of `parseArgs`, which calls flags "options". */
type OptionsConfig = NonNullable<ParseArgsConfig["options"]>;

/** The token that `parseArgs` produces for one occurrence of a flag. */
interface OptionToken {
  name: string;
  rawName: string;
  value: string | undefined;
  /** Whether the value is in the same argument, as in `--seed=1`. */
  inlineValue: boolean | undefined;
  /** The index in `args`. Combined short flags, as in `-ab`, share an index. */
  index: number;
}

/** Matches options, but not negative numbers. */
const OPTION_PREFIX = /^-[^\d.]/;

/**
 * Parses a command line. In contrast to strict `parseArgs`, error messages fit on
 * one line and suggest a similar flag, and negative values such as `--limit -5` are
 * accepted.
 *
 * @returns The arguments, or "help" for `--help` or `-h`.
 * @throws {UsageError} A flag is unknown or wrongly repeated, a value is
 * missing or invalid, or a positional argument is unexpected.
 */
export function parseFlags<T extends Flags>(
  syntax: Syntax<T>,
  args: readonly string[],
): Arguments<T> | "help" {
  const flags: Flags = { ...syntax.flags, ...HELP_FLAG };
  const { tokens } = parseArgs({
    args: [...args],
    options: toOptionsConfig(flags),
    strict: false,
    tokens: true,
  });
  const rawValues = new Map<string, string[]>();
  const labels: Record<string, string> = {};
  const positionals: string[] = [];
  const rest: string[] = [];
  let isAfterTerminator = false;

  function addPositional(arg: string): void {
    // `parseArgs` takes an option with a typographic dash for a positional argument.
    if (!isAfterTerminator && isOption(arg)) {
      throw unknownOptionError(arg, flags);
    }
    if (!syntax.positionals) {
      const suggestion = suggestFlag(arg, flags);
      throw new UsageError(`Unexpected argument '${arg}'${suggestion}`);
    }
    if (isAfterTerminator) rest.push(arg);
    else positionals.push(arg);
  }

  function addOption(token: OptionToken): void {
    const { name, rawName, value = "", index } = token;
    const flag = Object.hasOwn(flags, name) ? flags[name] : undefined;
    // `parseArgs` splits "-seed" into short flags, so report the original argument.
    if (flag === undefined) {
      throw unknownOptionError(args[index] ?? rawName, flags);
    }
    checkValuePresence(token, flag);
    const mayRepeat = syntax.allowsRepeats || flag.repeat !== undefined;
    if (rawValues.has(name) && !mayRepeat) {
      throw new UsageError(`Option '${rawName}' is given twice`);
    }
    labels[name] = rawName;
    addToGroup(rawValues, name, value);
  }

  for (const token of tokens) {
    if (token.kind === "option-terminator") isAfterTerminator = true;
    else if (token.kind === "positional") addPositional(token.value);
    else addOption(token);
  }
  if (rawValues.has("help")) return "help";
  const values = parseValues(syntax.flags, rawValues, labels);
  return { values, given: [...rawValues.keys()], labels, positionals, rest };
}

/**
 * Parses arguments that can't ask for help, because Gyre has composed them or
 * has parsed them before.
 *
 * @throws {UsageError} As {@linkcode parseFlags} does.
 */
export function parseWithoutHelp<T extends Flags>(
  syntax: Syntax<T>,
  args: readonly string[],
): Arguments<T> {
  const parsed = parseFlags(syntax, args);
  if (parsed === "help") throw new UsageError("Unexpected option '--help'");
  return parsed;
}

/** Converts a table of flags for `parseArgs`. */
export function toOptionsConfig(flags: Flags): OptionsConfig {
  const config: OptionsConfig = {};
  for (const [name, { value: placeholder, short }] of Object.entries(flags)) {
    const type = placeholder === undefined ? "boolean" : "string";
    config[name] = short ? { type, short } : { type };
  }
  return config;
}

function unknownOptionError(arg: string, flags: Flags): UsageError {
  const name = withoutValue(arg);
  const message = `Unknown option '${name}'`;
  const suggestion = suggestFlag(arg, flags);
  if (suggestion === "") return new UsageError(message, name);
  return new UsageError(message + suggestion);
}

function suggestFlag(arg: string, flags: Flags): string {
  const known = Object.keys(flags).map((name) => `--${name}`);
  return didYouMean(withoutValue(arg), known);
}

/** Turns "--seed=1" into "--seed". */
function withoutValue(arg: string): string {
  return arg.replace(/=.*/s, "");
}

/** Throws if a required value is missing, or if a switch is given a value. */
function checkValuePresence(token: OptionToken, flag: Flag): void {
  const { name, rawName, value, inlineValue } = token;
  const isSwitch = flag.value === undefined;
  if (isSwitch) {
    if (value === undefined) return;
    throw new UsageError(`Option '${rawName}' takes no value`);
  }
  if (value === undefined) {
    throw new UsageError(`Option '${rawName}' needs a value`);
  }
  // In `--seed --quiet`, `parseArgs` takes "--quiet" as the value of `--seed`.
  const hasConsumedNextOption = !inlineValue && OPTION_PREFIX.test(value);
  if (hasConsumedNextOption) {
    throw new UsageError(
      `Option '${rawName}' needs a value: write --${name}=${value} if that is '${value}'`,
    );
  }
}
