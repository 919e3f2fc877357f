/** Counts the failing mutants whose changed line Gyre quotes. `README.md` lists the variables. */
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { isQuoted, medianLines } from "../tests/support/quoted.ts";
import {
  failingMutants,
  type MutantRun,
} from "../tests/end_to_end/mutants/runs.ts";
import {
  type Solution,
  SOLUTIONS,
} from "../tests/end_to_end/mutants/solutions.ts";
import type { Suite } from "./harness.ts";

const CRASHED = 255;

function solutionNamed(name: string): Solution {
  const solution = SOLUTIONS.find((one) => one.name === name);
  if (solution !== undefined) return solution;
  const names = SOLUTIONS.map((one) => one.name).join(", ");
  throw new Error(`GYRE_SOLUTIONS must be among ${names}, got "${name}"`);
}

function keptMutants(folder: string): string[] {
  return readdirSync(folder).filter((name) =>
    existsSync(join(folder, name, "stdout.txt"))
  );
}

const isHit = ({ stdout, mutant }: MutantRun) => isQuoted(stdout, mutant);

function tableRow(name: string, runs: readonly MutantRun[]): string {
  const hits = runs.filter(isHit).length;
  const share = runs.length > 0
    ? `${Math.round(100 * hits / runs.length)} %`
    : "–";
  return `| ${name} | ${runs.length} | ${hits} | ${share} | ${
    medianLines(runs)
  } |`;
}

async function report(): Promise<{ text: string }> {
  const env = Deno.env.toObject();
  const solutions = env.GYRE_SOLUTIONS?.split(",").map(solutionNamed) ??
    SOLUTIONS;
  const sample = failingMutants({
    solutions,
    seed: Number(env.GYRE_SEED ?? 1),
    checkout: env.GYRE_CHECKOUT,
    keep: env.GYRE_KEEP,
    only: env.GYRE_RERUN
      ? keptMutants(env.GYRE_RERUN)
      : env.GYRE_MUTANTS?.split(","),
  });
  const runs: MutantRun[] = [];
  for await (const run of sample) {
    console.error(`${run.mutant.name}: ${isHit(run) ? "quoted" : "missed"}`);
    runs.push(run);
  }
  const misses = runs.filter((run) => !isHit(run))
    .map(({ mutant }) => `- ${mutant.name}: \`${mutant.change}\``)
    .sort(new Intl.Collator("en", { numeric: true }).compare);
  const lines = [
    "# Changed lines that the output quotes\n",
    "| solution | failing mutants | quoted | share | median lines |",
    "| :-- | --: | --: | --: | --: |",
    ...solutions.map((one) =>
      tableRow(one.name, runs.filter(({ mutant }) => mutant.solution === one))
    ),
    tableRow("all", runs),
    tableRow(
      "all with exit code 1",
      runs.filter(({ code }) => code !== CRASHED),
    ),
    "\n## Misses\n",
    ...misses,
  ];
  return { text: `${lines.join("\n")}\n` };
}

export default { report } satisfies Suite;
