// deno-lint-ignore-file no-import-prefix -- not in deno.json, so that only the benchmarks download them
/** Formats results as Markdown. */
import { cpus } from "node:os";
import { markdownTable } from "npm:markdown-table@3.1.0";
import { mean, sampleStandardDeviation } from "npm:simple-statistics@8.0.1";
import { type Benchmark, type Figure, overRounds } from "./harness.ts";

/** With fewer rounds, two standard errors would promise too much. */
const MIN_PAIRS = 10;

/** Describes the processor, the system and the given versions. */
export function machine(versions: Record<string, string>): string {
  const processors = cpus();
  return [
    `${processors[0]?.model.trim()} (${processors.length} cores)`,
    `${Deno.build.os} ${Deno.osRelease()}`,
    ...Object.entries({ deno: Deno.version.deno, ...versions }).map((
      [name, version],
    ) => `${name} ${version}`),
  ].join(", ");
}

/** Formats a number with three significant digits and separated thousands. */
export function format(value: number): string {
  if (Math.abs(value) >= 100) return Math.round(value).toLocaleString("en");
  return String(Number(value.toPrecision(3)));
}

/**
 * Formats figures as a Markdown table with a row for each variant. A cell has the
 * median and, in brackets, the ratio to the base.
 *
 * @param figures The columns.
 * @param base The variant to compare with.
 */
export function table(figures: readonly Figure[], base: string): string {
  const variants = [...new Set(figures.flatMap((f) => Object.keys(f.samples)))];
  const columns = figures.map(overRounds);
  return markdownTable([
    ["", ...figures.map(({ name, unit }) => unit ? `${name}, ${unit}` : name)],
    ...variants.map((variant) => [
      variant,
      ...columns.map((values) => cell(values[variant], values[base])),
    ]),
  ], { align: ["l", ...figures.map(() => "r")] });
}

function cell(value: number | undefined, base: number | undefined): string {
  if (value === undefined) return "–";
  if (!base) return format(value);
  return `${format(value)} (${format(value / base)} ×)`;
}

/** Formats each variant's ratio to the base within a round: the geometric mean, and two standard errors around it. */
export function pairedRatios(
  { name, samples }: Figure,
  base: string,
): string[] {
  const { [base]: bases = [], ...others } = samples;
  if (bases.length < MIN_PAIRS) return [];
  return Object.entries(others).map(([variant, values]) => {
    const logs = values.map((value, round) => Math.log(value / bases[round]!));
    const error = 2 * sampleStandardDeviation(logs) / Math.sqrt(logs.length);
    const [low, ratio, high] = [-error, 0, error].map((offset) =>
      Math.exp(mean(logs) + offset).toFixed(3)
    );
    return `${name}, ${variant} / ${base}: ${ratio} (${low} to ${high})`;
  });
}

/** Formats the result of a benchmark. `method` describes the rounds and the machine. */
export function markdown(
  name: string,
  { title, base = "", notes = [], paired }: Benchmark,
  figures: readonly Figure[],
  method: string,
): string {
  const ratios = paired
    ? figures.flatMap((figure) => pairedRatios(figure, base))
    : [];
  const list = [...ratios, ...notes, method].map((note) => `- ${note}`).join(
    "\n",
  );
  return [`## ${name}`, title, table(figures, base), list].join("\n\n");
}
