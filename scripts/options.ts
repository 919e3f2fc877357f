/** Reads the options of tasks, and reports wrong ones. */
import {
  type Arguments,
  type CommandLine,
  type Flags,
  helpOf,
  type NumberRange,
  type OptionsConfig,
  type OptionValues,
  parseFlags,
  parseNumber,
  parseOptions,
  UsageError,
} from "../lib/util/command_line.ts";
import { didYouMean } from "../lib/util/suggest.ts";

/** Prints an error to stderr, and ends the task with exit code 2. */
export function usageError(line: { name: string }, reason: string): never {
  console.error(`${line.name}: ${reason} (try --help)`);
  Deno.exit(2);
}

/** Reads the command line of a task. `--help` and errors end the task. */
export function readTask<const T extends Flags>(
  line: CommandLine<T>,
): Arguments<T> {
  try {
    const parsed = parseFlags(line, Deno.args);
    if (parsed !== "help") return parsed;
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    usageError(line, error.message);
  }
  console.log(helpOf(line));
  Deno.exit(0);
}

/** Maximum number of accepted words that an error message lists. */
const LISTED = 7;

/** @deprecated Use {@linkcode readTask}. */
export class Task {
  readonly #name: string;
  readonly #help: string;

  /**
   * @param name The task's name, for error messages.
   * @param help The text of `--help`.
   */
  constructor(name: string, help: string) {
    this.#name = name;
    this.#help = help.trimEnd();
  }

  /** Prints an error to stderr and ends the task with exit code 2. */
  usageError(reason: string): never {
    console.error(`${this.#name}: ${reason} (try --help)`);
    Deno.exit(2);
  }

  /**
   * Parses the command line, which may only contain options. `--help` prints the
   * help and ends the task.
   *
   * @param options The known options.
   * @param preset Options that may be repeated, because tasks in a `deno.json` can set them. The last value counts.
   */
  options<const T extends OptionsConfig>(
    options: T,
    preset: readonly (keyof T & string)[] = [],
  ): OptionValues<T> {
    return this.#parse(options, false, preset).values;
  }

  /** Like {@linkcode Task.options}, but also returns other arguments. */
  both<const T extends OptionsConfig>(
    options: T,
    preset: readonly (keyof T & string)[] = [],
  ): { values: OptionValues<T>; positionals: string[] } {
    return this.#parse(options, true, preset);
  }

  /** Returns the arguments of a task without options except `--help`. */
  arguments(): string[] {
    return this.#parse({}, true).positionals;
  }

  #parse<const T extends OptionsConfig>(
    options: T,
    allowPositionals: boolean,
    preset: readonly string[] = [],
  ) {
    const all = { ...options, help: { type: "boolean", short: "h" } } as const;
    const { values, positionals } = this.#understood(() =>
      parseOptions(Deno.args, all, allowPositionals, preset)
    );
    if (!(values as { help?: boolean }).help) {
      return { values: values as OptionValues<T>, positionals };
    }
    console.log(this.#help);
    Deno.exit(0);
  }

  /** Parses the value of an option that accepts numbers; `undefined` if it is missing. */
  number(
    name: string,
    text: string | undefined,
    range: NumberRange,
  ): number | undefined {
    if (text === undefined) return undefined;
    return this.#understood(() => parseNumber(name, text, range));
  }

  /** Checks the value of an option that accepts certain words; `undefined` if it is missing. */
  word<T extends string>(
    name: string,
    text: string | undefined,
    words: readonly T[],
  ): T | undefined {
    if (text === undefined) return undefined;
    if (words.includes(text as T)) return text as T;
    const suggestion = didYouMean(text, words);
    this.usageError(
      suggestion === "" && words.length <= LISTED
        ? `--${name} must be one of ${words.join(", ")}, not '${text}'`
        : `--${name} can't be '${text}'${suggestion}`,
    );
  }

  /** Runs a parser, and reports its error as a wrong option. */
  #understood<T>(read: () => T): T {
    try {
      return read();
    } catch (error) {
      this.usageError((error as Error).message);
    }
  }
}
