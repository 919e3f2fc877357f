/**
 * Reads command lines by tables of flags, with helpful errors. A flag's name,
 * help, default and validation are one entry: see `lib/commands/test_flags.ts`.
 */
import { parseArgs, type ParseArgsConfig } from "node:util";
import { didYouMean } from "./suggest.ts";
import {
  type Flag,
  type Flags,
  type FlagValues,
  HELP_FLAG,
  helpEntry,
  isOption,
  UsageError,
  valuesOf,
  wrap,
} from "./usage.ts";

export * from "./usage.ts";

/** The syntax and the help of a command. */
export interface CommandLine<T extends Flags = Flags> {
  /** The name in the help and in errors, such as "gyre test". */
  name: string;
  /** The version, for the help's first line. */
  version?: string | undefined;
  /** The rest of the help's first line, such as "runs a cluster". */
  does: string;
  /** Two or three typical uses: the arguments, by their purpose. */
  examples?: Readonly<Record<string, string>>;
  /** A paragraph below the examples. */
  about?: string;
  /** The forms of the command, each without `name`. The default is "[options]". */
  usage?: readonly string[];
  /** The flags, without `--help`. */
  flags: T;
  /** Lists above the flags, by heading. Each has descriptions by name. `-h` shows only the first list. */
  lists?: Readonly<Record<string, Readonly<Record<string, string>>>>;
  /** The names of the flags, by heading. The remaining flags follow them. */
  groups?: Readonly<Record<string, readonly string[]>>;
  /** The flags that `-h` shows, if one screen can't hold all. */
  common?: readonly string[];
  /** Paragraphs below the flags. Those with line breaks are not wrapped. */
  notes?: readonly string[];
  /** Whether it takes arguments that are not flags. */
  positionals?: boolean;
  /** Whether every flag may be repeated. The last value counts. */
  repeats?: boolean;
  /** Returns advice to append to the message of an error. */
  hint?(error: UsageError, args: readonly string[]): string;
  /** The exit code for a wrong command line. The default is 2. */
  usageExitCode?: number;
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

type Syntax<T extends Flags> = Pick<
  CommandLine<T>,
  "flags" | "positionals" | "repeats"
>;

/**
 * Reads a command line and runs the command. It prints the help for `--help`, and
 * one line for a {@linkcode UsageError}, even if `run` throws it.
 *
 * @returns The exit code.
 */
export async function runCommand<T extends Flags>(
  line: CommandLine<T>,
  args: readonly string[],
  run: (parsed: Arguments<T>) => number | Promise<number>,
): Promise<number> {
  try {
    const parsed = parseFlags(line, args);
    if (parsed !== "help") return await run(parsed);
    console.log(helpOf(line, args));
    return 0;
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    if (error.output !== undefined) console.error(error.output);
    const hint = line.hint?.(error, args) ?? "";
    // A second line is a command to copy.
    const help = error.message.includes("\n") ? "" : " (try --help)";
    console.error(`${line.name}: ${error.message}${hint}${help}`);
    return line.usageExitCode ?? 2;
  }
}

/** Returns the whole help, or one screen of it if `args` ask with `-h`. */
export function helpOf(
  line: CommandLine,
  args: readonly string[] = ["--help"],
): string {
  const { name, does, about, usage = ["[options]"], notes = [] } = line;
  const flags: Flags = { ...line.flags, ...HELP_FLAG };
  const forms = usage.map((form) => `${name} ${form}`);
  const lists = Object.entries(line.lists ?? {}).map(([heading, list]) =>
    section(heading, Object.entries(list))
  ).filter(Boolean);
  const options = (heading: string, names: readonly string[]) =>
    section(heading, names.map((name) => describeFlag(name, flags[name]!)));
  const body = args.includes("--help")
    ? [
      about,
      `Usage: ${forms.join("\n       ")}`,
      ...lists,
      ...groupsOf({ ...line, flags }).map((group) => options(...group)),
      ...notes,
    ]
    : [
      `Usage: ${forms[0]}`,
      lists[0],
      options("Options", line.common ?? Object.keys(line.flags)),
      `Run '${name} --help' for all options and details.`,
    ];
  const title = [[name, line.version].join(" ").trim(), does].filter(Boolean);
  return [title.join(": "), examplesOf(line), ...body]
    .flatMap((text) => text || [])
    .map((text) => text.includes("\n") ? text : wrap(text, 80).join("\n"))
    .join("\n\n");
}

function examplesOf({ name, examples = {} }: CommandLine): string {
  const width = Math.max(...Object.values(examples).map((one) => one.length));
  const lines = Object.entries(examples)
    .map(([purpose, args]) => `  ${name} ${args.padEnd(width)}  # ${purpose}`);
  return lines.length === 0 ? "" : ["Examples:", ...lines].join("\n");
}

function section(heading: string, entries: [string, string][]): string {
  const lines = entries.map((entry) => helpEntry(...entry));
  return lines.length === 0 ? "" : [`${heading}:`, ...lines].join("\n");
}

/** Returns the headings of the help, each with the names of its flags. */
export function groupsOf(
  { flags, groups = {} }: CommandLine,
): [heading: string, names: readonly string[]][] {
  const grouped = Object.values(groups).flat();
  const rest = Object.keys(flags)
    .filter((name) => flags[name]!.help && !grouped.includes(name));
  const heading = grouped.length > 0 ? "Other options" : "Options";
  return [...Object.entries(groups), [heading, rest]];
}

/** Returns a flag's syntax, and its description with the default. */
export function describeFlag(
  name: string,
  { value = "", short, help = "", default: byDefault = "" }: Flag,
): [syntax: string, text: string] {
  return [
    `${short ? `-${short}, ` : ""}--${name} ${value}`.trimEnd(),
    byDefault === "" ? help : `${help} (default ${byDefault})`,
  ];
}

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
  const options = configOf(flags);
  const { tokens } = parseArgs({
    args: [...args],
    options,
    strict: false,
    tokens: true,
  });
  const texts = new Map<string, string[]>();
  const labels: Record<string, string> = {};
  const positionals: string[] = [];
  let rest: string[] | undefined;
  for (const token of tokens) {
    if (token.kind === "option-terminator") rest = [];
    else if (token.kind === "positional") {
      const { value } = token;
      if (!rest && isOption(value)) throw unknownOption(value, options);
      if (!syntax.positionals) {
        const hint = suggest(value, options);
        throw new UsageError(`Unexpected argument '${value}'${hint}`);
      }
      (rest ?? positionals).push(value);
    } else {
      const { name, rawName, value = "", index } = token;
      if (!Object.hasOwn(flags, name)) {
        throw unknownOption(args[index]!, options);
      }
      checkValue(token, options[name]!);
      if (texts.has(name) && !syntax.repeats && !flags[name]!.repeat) {
        throw new UsageError(`Option '${rawName}' is given twice`);
      }
      labels[name] = rawName;
      texts.set(name, [...texts.get(name) ?? [], value]);
    }
  }
  if (texts.has("help")) return "help";
  const values = valuesOf(syntax.flags, texts, labels);
  return {
    values,
    given: [...texts.keys()],
    labels,
    positionals,
    rest: rest ?? [],
  };
}

/** Flags as `parseArgs` takes them. */
type OptionsConfig = NonNullable<ParseArgsConfig["options"]>;

export function configOf(flags: Flags): OptionsConfig {
  const entries = Object.entries(flags).map(([name, { value, short }]) => [
    name,
    { type: value === undefined ? "boolean" : "string", ...short && { short } },
  ]);
  return Object.fromEntries(entries);
}

/** Matches options, but not negative numbers. */
const OPTION = /^-[^\d.]/;

function unknownOption(arg: string, options: OptionsConfig): UsageError {
  const [name] = arg.split("=", 1);
  const suggestion = suggest(arg, options);
  return new UsageError(
    `Unknown option '${name}'${suggestion}`,
    suggestion === "" ? name : undefined,
  );
}

function suggest(arg: string, options: OptionsConfig): string {
  const [name = ""] = arg.split("=", 1);
  return didYouMean(name, Object.keys(options).map((known) => `--${known}`));
}

/** Throws if an option lacks its value, or has one that it doesn't take. */
function checkValue(
  { name, rawName, value, inlineValue }: {
    name: string;
    rawName: string;
    value: string | undefined;
    inlineValue: boolean | undefined;
  },
  { type }: OptionsConfig[string],
): void {
  if (type === "boolean") {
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
