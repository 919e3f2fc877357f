/** Parses command lines, with helpful errors. */
import { parseArgs, type ParseArgsConfig } from "node:util";
import { didYouMean } from "./suggest.ts";
import { isOption, UsageError } from "./usage.ts";

export * from "./usage.ts";

/** Known options by name, as `parseArgs` of `node:util` takes them. */
export type OptionsConfig = NonNullable<ParseArgsConfig["options"]>;

/** Values of the options, by name. */
export type OptionValues<T extends OptionsConfig> = ReturnType<
  typeof parseArgs<{ options: T }>
>["values"];

/** Matches options, but not negative numbers. */
const OPTION = /^-[^\d.]/;

/**
 * Parses options and other arguments, as strictly as `parseArgs`. Errors are one
 * line and suggest a similar option. Unlike in `parseArgs`, `-5` is a value in
 * `--limit -5`.
 *
 * @param args The arguments.
 * @param options The known options.
 * @param allowPositionals Whether other arguments are allowed.
 * @param repeatable Options that may be repeated. The last value counts.
 * @throws {UsageError} An argument is unknown or repeated, or an option lacks its value.
 */
export function parseOptions<const T extends OptionsConfig>(
  args: readonly string[],
  options: T,
  allowPositionals: boolean,
  repeatable: readonly string[] = [],
): { values: OptionValues<T>; positionals: string[] } {
  const { values, positionals, tokens } = parseArgs({
    args: [...args],
    options,
    allowPositionals: true,
    strict: false,
    tokens: true,
  });
  const seen = new Set<string>();
  let areOptionsOver = false;
  for (const token of tokens) {
    if (token.kind === "option-terminator") areOptionsOver = true;
    else if (token.kind === "positional") {
      if (!areOptionsOver && isOption(token.value)) {
        throw unknownOption(token.value, options);
      }
      if (allowPositionals) continue;
      throw new UsageError(
        `Unexpected argument '${token.value}'${suggest(token.value, options)}`,
      );
    } else {
      if (!Object.hasOwn(options, token.name)) {
        throw unknownOption(args[token.index]!, options);
      }
      checkValue(token, options[token.name]!);
      if (seen.has(token.name) && !repeatable.includes(token.name)) {
        throw new UsageError(`Option '--${token.name}' is given twice`);
      }
      seen.add(token.name);
    }
  }
  return { values: values as OptionValues<T>, positionals };
}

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
  { name, value, inlineValue }: {
    name: string;
    value: string | undefined;
    inlineValue: boolean | undefined;
  },
  { type, short }: OptionsConfig[string],
): void {
  const names = short === undefined ? `--${name}` : `-${short}, --${name}`;
  if (type === "boolean") {
    if (value === undefined) return;
    throw new UsageError(`Option '${names}' takes no value`);
  }
  if (value === undefined) {
    throw new UsageError(`Option '${names}' needs a value`);
  }
  if (!inlineValue && OPTION.test(value)) {
    throw new UsageError(
      `Option '${names}' needs a value: write --${name}=${value} if that is '${value}'`,
    );
  }
}
