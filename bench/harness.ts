// deno-lint-ignore-file no-import-prefix -- not in deno.json, so that only the benchmarks download them
/** Options, rounds and medians of the benchmark commands. */
import { median, sum } from "npm:simple-statistics@7.12.1";
import { parseOptions as parse, UsageError } from "../lib/util/command_line.ts";
import { didYouMean } from "../lib/util/suggest.ts";

const NEWLINE = 10;

/** The unit of counts that are summed over the rounds. A median would hide rare events. */
export const IN_ALL = "in all";

/** The samples of one figure, such as CPU time per message. */
export interface Figure {
  name: string;
  /** Empty for a count; {@linkcode IN_ALL} for a count that is summed over the rounds. */
  unit: string;
  /** One sample per round, by variant. */
  samples: Record<string, number[]>;
}

/** The figures of one round of a variant, by "name, unit". */
export type Sample = Record<string, number>;

/**
 * Runs the variants in turn, A B C A B C…, so that a temporary disturbance
 * affects all of them.
 *
 * @param variants Names of the variants.
 * @param rounds Runs of each variant.
 * @param run Runs a variant once.
 */
export async function interleave(
  variants: readonly string[],
  rounds: number,
  run: (variant: string, round: number) => Promise<Sample> | Sample,
): Promise<Figure[]> {
  const figures = new Map<string, Figure>();
  for (let round = 0; round < rounds; round++) {
    for (const variant of variants) {
      for (const [key, value] of Object.entries(await run(variant, round))) {
        const [name = "", unit = ""] = key.split(", ");
        const figure = figures.get(key) ?? { name, unit, samples: {} };
        figures.set(key, figure);
        (figure.samples[variant] ??= []).push(value);
      }
    }
  }
  return [...figures.values()];
}

/** Returns the median or sum of a figure over the rounds, by variant. */
export function overRounds({ unit, samples }: Figure): Record<string, number> {
  const over = unit === IN_ALL ? sum : median;
  return Object.fromEntries(
    Object.entries(samples).map(([variant, values]) => [variant, over(values)]),
  );
}

/** Options of a benchmark command. */
export interface Options {
  /** Names of the benchmarks to run. */
  benchmarks: string[];
  /** Names of the variants to run. */
  variants: string[];
  /** Runs of each variant. */
  rounds: number;
  /** Factor for all numbers of messages or RPCs. */
  scale: number;
  /** Whether to write the results to `bench/results/`. */
  save: boolean;
  /** Whether to print only the help. */
  help: boolean;
}

/** Describes the rounds and the scale. */
export function roundsNote({ rounds, scale }: Options): string {
  return `Rounds: ${rounds}.` +
    (scale === 1 ? "" : ` Scale: ${scale}.`);
}

/** The benchmarks and variants of a command. */
export interface Offer {
  benchmarks: readonly string[];
  /** The benchmarks that run if none is named. */
  byDefault: readonly string[];
  variants: readonly string[];
}

/**
 * Reads a benchmark command's arguments.
 *
 * @param args The arguments.
 * @param offer The benchmarks and variants.
 * @throws {UsageError} An argument is unknown or out of range.
 */
export function parseOptions(args: string[], offer: Offer): Options {
  const options = {
    variants: { type: "string" },
    rounds: { type: "string", default: "5" },
    scale: { type: "string", default: "1" },
    save: { type: "boolean", default: false },
    help: { type: "boolean", short: "h", default: false },
  } as const;
  const { values, positionals } = parse(args, options, true);
  const rounds = Number(values.rounds);
  if (!(Number.isInteger(rounds) && rounds >= 1)) {
    throw new UsageError(
      `--rounds must be a positive integer, not '${values.rounds}'`,
    );
  }
  const scale = Number(values.scale);
  if (!(scale > 0 && scale <= 100)) {
    throw new UsageError(
      `--scale must be above 0 and at most 100, not '${values.scale}'`,
    );
  }
  return {
    benchmarks: chosen("benchmark", positionals, offer.benchmarks) ??
      [...offer.byDefault],
    variants: chosen("variant", values.variants?.split(","), offer.variants) ??
      [...offer.variants],
    rounds,
    scale,
    save: values.save,
    help: values.help,
  };
}

/** Returns the named items in the order of `all`; `undefined` if there are none. */
function chosen(
  what: string,
  names: string[] = [],
  all: readonly string[],
): string[] | undefined {
  const unknown = names.find((name) => !all.includes(name));
  if (unknown !== undefined) {
    throw new UsageError(
      `there is no ${what} '${unknown}'${didYouMean(unknown, all)}`,
    );
  }
  return names.length > 0
    ? all.filter((name) => names.includes(name))
    : undefined;
}

/**
 * Reads the arguments of this process. Ends it after `--help`, and with exit code 2
 * after an error.
 *
 * @param command The command's name.
 * @param help The text of `--help`.
 * @param offer The benchmarks and variants.
 * @param args The arguments.
 */
export function optionsOrExit(
  command: string,
  help: string,
  offer: Offer,
  args: string[] = Deno.args,
): Options {
  try {
    const options = parseOptions(args, offer);
    if (!options.help) return options;
    console.log(help);
    Deno.exit(0);
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    console.error(`${command}: ${error.message} (try --help)`);
    Deno.exit(2);
  }
}

/** Counts newlines. */
export function countLines(chunk: Uint8Array): number {
  let count = 0;
  for (let at = chunk.indexOf(NEWLINE); at !== -1; count++) {
    at = chunk.indexOf(NEWLINE, at + 1);
  }
  return count;
}
