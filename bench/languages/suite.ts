/**
 * Compares the CPU time of Gyre's commands to their floor, for each language and way
 * to install it. The columns are the benchmarks, and the rows are their variants.
 */
import { resolve } from "node:path";
import { findProgram } from "../../lib/tools/process/find_program.ts";
import { errorMessage } from "../../lib/util/describe_error.ts";
import type { Benchmark, Prepared, Sample, Suite } from "../harness.ts";
import { MAIN } from "../time_gyre.ts";
import { type Column, COLUMNS, warmUp } from "./columns.ts";
import { install, type Installed } from "./install.ts";
import { listRows } from "./rows.ts";
import { type Cell, summarize } from "./summary.ts";

const USUAL_SEEDS = 20;
/** Ends the name of a variant that the checkout in `GYRE_BASE` runs. */
const OF_BASE = "@base";

/** A row, and the checkout that runs it. */
interface Variant {
  row: string;
  main: string;
}

const { GYRE_BASE, GYRE_CHECKOUT, GYRE_PROGRAMS } = Deno.env.toObject();
const ROWS = listRows(GYRE_PROGRAMS);
const CHECKOUT = GYRE_CHECKOUT ? resolve(GYRE_CHECKOUT, "main.ts") : MAIN;
const VARIANTS = new Map<string, Variant>();
for (const row of Object.keys(ROWS)) {
  VARIANTS.set(row, { row, main: CHECKOUT });
  if (GYRE_BASE) {
    VARIANTS.set(row + OF_BASE, { row, main: resolve(GYRE_BASE, "main.ts") });
  }
}

let workFolder = "";
const installedByFolder = new Map<string, Installed>();
const cells: Cell[] = [];
let hasFailedCell = false;

async function installOnce(row: string, isFaulty: boolean): Promise<Installed> {
  const folder = `${workFolder}/${isFaulty ? "faulty" : "correct"}/${row}`;
  const installed = installedByFolder.get(folder) ??
    await install(ROWS[row]!, folder, isFaulty);
  installedByFolder.set(folder, installed);
  return installed;
}

async function measureCell(
  column: Column,
  { row, main }: Variant,
  scale: number,
  isWarm: boolean,
): Promise<Sample> {
  const { fault, seeds = USUAL_SEEDS } = ROWS[row]!;
  if (column.isFaulty && !fault) return {};
  const subject = {
    ...await installOnce(row, column.isFaulty),
    main,
    seeds: Math.ceil(seeds * scale),
  };
  if (!isWarm) await warmUp(column, subject);
  return await column.measure(subject);
}

function benchmarkOf(name: string, column: Column): Benchmark {
  return {
    title: column.title,
    variants: [...VARIANTS.keys()],
    async run(variant, scale) {
      const isWarm = cells.some((cell) =>
        cell.row === variant && cell.column === name
      );
      try {
        const sample = await measureCell(
          column,
          VARIANTS.get(variant)!,
          scale,
          isWarm,
        );
        cells.push({ row: variant, column: name, sample });
        return sample;
      } catch (error) {
        // The other cells are still worth their minutes.
        console.error(`${name} of ${variant} failed: ${errorMessage(error)}`);
        hasFailedCell = true;
        return {};
      }
    },
  };
}

function prepare(variants: readonly string[]): Promise<Prepared> {
  const missing = variants.filter((variant) => {
    const { needs = [] } = ROWS[VARIANTS.get(variant)!.row]!;
    const tool = needs.find((tool) => findProgram(tool) === undefined);
    if (tool) console.error(`${variant} is skipped: it needs ${tool}`);
    return tool !== undefined;
  });
  workFolder = Deno.makeTempDirSync({ prefix: "bench-languages-" });
  const end = () => Deno.remove(workFolder, { recursive: true });
  return Promise.resolve({ missing, end });
}

export default {
  rounds: 1,
  benchmarks: Object.fromEntries(
    Object.entries(COLUMNS).map((
      [name, column],
    ) => [name, benchmarkOf(name, column)]),
  ),
  prepare,
  report: () =>
    Promise.resolve({
      text: `## CPU time, as a multiple of the floor\n\n${summarize(cells)}\n`,
      failed: hasFailedCell,
    }),
} satisfies Suite;
