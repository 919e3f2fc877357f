/** Reads a command line by a table of flags, with helpful errors. */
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
  /** Whether it takes arguments that are not flags. */
  positionals?: boolean;
  /** Whether every flag may be repeated. The last value counts. */
  repeats?: boolean;
}

/** The arguments of a command. */
export interface Arguments<T extends Flags> {
  values: FlagValues<T>;
  /** The names of the flags that were given. */
  given: (keyof T & string)[];
  /** The spelling of each flag on the command line, such as "-w", for errors. */
  labels: Readonly<Record<string, string>>;
  /** The other arguments before `--`. */
  positionals: string[];
  /** The arguments after `--`. */
  rest: string[];
}

/** Returns the values of the flags that were given, without the defaults of the others. */
export function givenValues<T extends Flags>(
  { values, given }: Arguments<T>,
): { [Name in keyof T]?: NonNullable<FlagValues<T>[Name]> } {
  const entries = given.map((name) => [name, values[name]]);
  return Object.fromEntries(entries);
}

/** Flags as `parseArgs` takes them. */
type OptionsConfig = NonNullable<ParseArgsConfig["options"]>;

/** An option as `parseArgs` returns it. */
interface OptionToken {
  name: string;
  rawName: string;
  value: string | undefined;
  inlineValue: boolean | undefined;
  /** The position of its argument, which may hold several short options. */
  index: number;
}

/** Matches options, but not negative numbers. */
const OPTION = /^-[^\d.]/;

/**
 * Reads a command line. Unlike in `parseArgs`, errors are one line and suggest a
 * similar flag, and `-5` is a value in `--limit -5`.
 *
 * @returns The arguments, or "help" for `--help`.
 * @throws {UsageError} A flag is unknown or repeated, or a value is missing or invalid.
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
  const texts = new Map<string, string[]>();
  const labels: Record<string, string> = {};
  const positionals: string[] = [];
  const rest: string[] = [];
  let isAfterTerminator = false;

  function addPositional(arg: string): void {
    if (!isAfterTerminator && isOption(arg)) throw unknownOption(arg, flags);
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
    // `parseArgs` reads "-seed" as "-s" and so on, but the error needs the whole word.
    if (flag === undefined) throw unknownOption(args[index] ?? rawName, flags);
    checkValue(token, flag);
    if (texts.has(name) && !syntax.repeats && !flag.repeat) {
      throw new UsageError(`Option '${rawName}' is given twice`);
    }
    labels[name] = rawName;
    addToGroup(texts, name, value);
  }

  for (const token of tokens) {
    if (token.kind === "option-terminator") isAfterTerminator = true;
    else if (token.kind === "positional") addPositional(token.value);
    else addOption(token);
  }
  if (texts.has("help")) return "help";
  const values = parseValues(syntax.flags, texts, labels);
  return { values, given: [...texts.keys()], labels, positionals, rest };
}

/** Converts a table of flags for `parseArgs`. */
export function toOptionsConfig(flags: Flags): OptionsConfig {
  const config: OptionsConfig = {};
  for (const [name, { value, short }] of Object.entries(flags)) {
    const type = value === undefined ? "boolean" : "string";
    config[name] = short ? { type, short } : { type };
  }
  return config;
}

function unknownOption(arg: string, flags: Flags): UsageError {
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

/** Throws if an option lacks its value, or has one that it doesn't take. */
function checkValue(token: OptionToken, flag: Flag): void {
  const { name, rawName, value, inlineValue } = token;
  const isSwitch = flag.value === undefined;
  if (isSwitch) {
    if (value === undefined) return;
    throw new UsageError(`Option '${rawName}' takes no value`);
  }
  if (value === undefined) {
    throw new UsageError(`Option '${rawName}' needs a value`);
  }
  if (!inlineValue && OPTION.test(value)) {
    throw new UsageError(
      `Option '${rawName}' needs a value: write --${name}=${value} if that is '${value}'`,
    );
  }
}
