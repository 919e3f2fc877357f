// deno-lint-ignore-file no-import-prefix -- not in deno.json, so that only the benchmarks download them
/** The shape of a benchmark, and its rounds. */
import { max, median, sum } from "npm:simple-statistics@8.0.1";

const NEWLINE = 10;

/** The unit of counts that are summed over the rounds. A median would hide rare events. */
export const IN_ALL = "in all";
/** The unit of times whose maximum over the rounds counts. */
export const MS_AT_MOST = "ms at most";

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

/** Returns the median, sum or maximum of a figure over the rounds, by variant. */
export function overRounds({ unit, samples }: Figure): Record<string, number> {
  const over = unit === IN_ALL ? sum : unit === MS_AT_MOST ? max : median;
  return Object.fromEntries(
    Object.entries(samples).map(([variant, values]) => [variant, over(values)]),
  );
}

/** A measurement that compares variants. */
export interface Benchmark {
  /** A description in a sentence or two. */
  title: string;
  variants: readonly string[];
  /** The variant that the others are compared with. */
  base?: string;
  /** Whether the result also has the mean ratio to the base within a round, and its error. */
  paired?: boolean;
  notes?: readonly string[];
  /** Whether it runs only if it is named. */
  long?: boolean;
  /** Runs one round of a variant, with all numbers of messages multiplied by `scale`. */
  run(variant: string, scale: number): Promise<Sample>;
}

/** The result of {@linkcode Suite.prepare}. */
export interface Prepared {
  /** The variants that can't run on this machine. */
  missing?: string[];
  /** The versions of the programs that take part. */
  versions?: Record<string, string>;
  end?(): Promise<void>;
}

/** The default export of a file that `deno task bench` runs. */
export interface Suite {
  benchmarks?: Record<string, Benchmark>;
  /** The default number of rounds. */
  rounds?: number;
  /** Builds or starts what some variants need. */
  prepare?(variants: readonly string[]): Promise<Prepared>;
  /** Measures figures that have no variants and rounds, and returns them as a page. */
  report?(): Promise<{ text: string; failed?: boolean }>;
}

/** Runs a file of `bench/` that prints a sample as JSON. Its process has no garbage or compiled code of other rounds. */
export async function inProcess(
  file: string,
  ...args: (string | number)[]
): Promise<Sample> {
  const { success, stdout } = await new Deno.Command(Deno.execPath(), {
    args: ["run", "-A", "--v8-flags=--expose-gc", `bench/${file}`, ...args].map(
      String,
    ),
    stderr: "inherit",
  }).output();
  if (!success) throw new Error(`${file} ${args.join(" ")} failed`);
  return JSON.parse(new TextDecoder().decode(stdout));
}

/** Counts newlines. */
export function countLines(chunk: Uint8Array): number {
  let count = 0;
  for (let at = chunk.indexOf(NEWLINE); at !== -1; count++) {
    at = chunk.indexOf(NEWLINE, at + 1);
  }
  return count;
}
