/**
 * Sums up simulations in the tables that `gyre sim` prints: counts of messages
 * and operations, messages per operation, latencies and rare events.
 */
import { SIMULATION_DEFAULTS } from "../../../testing/sim/options.ts";
import { requestTypeOf } from "../../../testing/checkers/history.ts";
import {
  collectLatencies,
  summarize,
} from "../../../testing/checkers/metrics.ts";
import { resolveWorkload } from "../../../testing/maelstrom/workload.ts";
import {
  describeFault,
  type FaultKind,
  type LatencySummary,
  type MessageCounts,
  type SimulationOptions,
  type SimulationResult,
  SOMETIMES,
  type Sometimes,
} from "../../../testing/sim/mod.ts";
import { getOrInsert } from "../../../util/get_or_insert.ts";
import { plural } from "../../../util/plural.ts";
import type { Planned } from "./plan.ts";
import { alignColumns } from "../../../util/columns.ts";

const COLUMNS = [
  "seeds",
  "messages",
  "lost",
  "rpcs",
  "replied",
  "reaped",
  "cancelled",
  "late",
  "ok",
  "failed",
  "unknown",
] as const;
/** The titles of columns that differ from the names in the library. */
const TITLES: Readonly<Partial<Record<typeof COLUMNS[number], string>>> = {
  rpcs: "RPCs",
  reaped: "timed out",
  late: "late replies",
  ok: "ops ok",
  failed: "ops failed",
  unknown: "ops unknown",
};
type Row = Record<typeof COLUMNS[number], number>;
/** The name of the row with the totals. */
const ALL = "all";

interface TableOptions {
  /** Whether to add the table of rare events. */
  countsRareEvents: boolean;
}

/** The measurements of a workload. */
interface Measured {
  operations: number;
  messages: MessageCounts;
  /** The latencies by type of request, in ms. */
  latencies: Map<string, number[]>;
}

/** The figures of a seed. */
export interface SeedResult
  extends
    Pick<SimulationResult, "outcome" | "counts" | "sometimes" | "metrics"> {
  workload: string;
  faults: readonly FaultKind[];
  /** The latencies behind `metrics` by type of request, in ms. */
  latencies: Record<string, number[]>;
  /** The lines to print above the tables, if this is the only seed. */
  above: string[];
  /** The lines to print below the tables, if this is the only seed. */
  below: string[];
}

/** Returns the figures of a simulation. */
export function toSeedResult(
  { workload, faults, options }: Planned,
  result: SimulationResult,
): SeedResult {
  const { outcome, seed, hash, events, counts, sometimes, metrics } = result;
  const {
    nodes = SIMULATION_DEFAULTS.nodes,
    operations = SIMULATION_DEFAULTS.operations,
  } = options;
  const size = `${plural(nodes, "node")}, ${plural(operations, "operation")}`;
  return {
    outcome,
    counts,
    sometimes,
    metrics,
    workload,
    faults,
    latencies: measureLatencies(result, options),
    above: [
      `Seed ${seed}: workload ${workload}, ${size}`,
      ...faultLines(result, options),
    ],
    below: [
      ...result.findings.filter((finding) => finding.outcome === "pass")
        .map(({ check, text }) => `pass: ${check}: ${text}`),
      `${outcome}; ${events} events, hash ${hash}`,
    ],
  };
}

/**
 * Returns the latencies by type of request, and those that the workload
 * defines.
 */
function measureLatencies(
  { history }: SimulationResult,
  { workload }: SimulationOptions,
): Record<string, number[]> {
  const byType = history.map((entry) => ({
    ...entry,
    f: requestTypeOf(entry),
  }));
  const custom = workload ? resolveWorkload(workload).latencies?.(history) : {};
  return { ...collectLatencies(byType), ...custom };
}

function faultLines(
  { faults }: SimulationResult,
  { onlyFaults }: SimulationOptions,
): string[] {
  return faults.flatMap((fault, i) => {
    if (onlyFaults && !onlyFaults.includes(i)) return [];
    const period = `${fault.at} to ${fault.until} ms`;
    return [`  fault ${i}: ${period}: ${describeFault(fault)}`];
  });
}

/** Sums over simulations: by fault, by workload, and in total. */
export class Tables {
  /** The number of seeds in the tables. */
  #seeds = 0;
  #last: SeedResult | undefined;
  readonly #outcomes = { pass: 0, fail: 0, undecided: 0 };
  readonly #rows: Map<string, Row> = new Map();
  readonly #measured: Map<string, Measured> = new Map();
  readonly #sometimes: Map<Sometimes, number> = new Map();

  get isEmpty(): boolean {
    return this.#seeds === 0;
  }

  /** Counts a seed that did not end. */
  addHanging(): void {
    this.#outcomes.fail++;
  }

  add(result: SeedResult): void {
    this.#last = result;
    this.#outcomes[result.outcome]++;
    const { workload, faults, counts, sometimes } = result;
    this.#seeds++;
    const kinds = faults.length === 0 ? ["(no fault)"] : [...faults];
    for (const name of [`workload ${workload}`, ...kinds, ALL]) {
      const row = getOrInsert(this.#rows, name, createRow);
      for (const column of COLUMNS) {
        row[column] += column === "seeds" ? 1 : counts[column];
      }
    }
    for (const event of Object.keys(SOMETIMES) as Sometimes[]) {
      const before = this.#sometimes.get(event) ?? 0;
      this.#sometimes.set(event, before + sometimes[event]);
    }
    this.#addMeasurements(result);
  }

  #addMeasurements({ workload, metrics, latencies }: SeedResult): void {
    const measured = getOrInsert(this.#measured, workload, () => ({
      operations: 0,
      messages: { all: 0, betweenNodes: 0, withServices: 0 },
      latencies: new Map(),
    }));
    const { operations, messagesPerOperation } = metrics;
    measured.operations += operations;
    const { messages } = measured;
    for (const kind of ["all", "betweenNodes", "withServices"] as const) {
      messages[kind] += (messagesPerOperation?.[kind] ?? 0) * operations;
    }
    for (const [name, list] of Object.entries(latencies)) {
      const all = getOrInsert(measured.latencies, name, () => []);
      for (const ms of list) all.push(ms);
    }
  }

  describeOnlySeed(options: TableOptions): string[] {
    if (this.#last === undefined) return [];
    const { above, below } = this.#last;
    return [...above, ...this.#formatTables(options), ...below];
  }

  describeSeeds(
    options: TableOptions & { seconds: number; twice?: boolean | undefined },
  ): string[] {
    const { pass, fail, undecided } = this.#outcomes;
    const seeds = plural(pass + fail + undecided, "seed");
    const time = `${options.seconds.toFixed(1)} s`;
    const twice = options.twice ? ", each twice" : "";
    return [
      ...this.#formatTables(options),
      `${seeds} in ${time}${twice}: ${fail} failed, ${undecided} undecided`,
    ];
  }

  /**
   * Returns a line about the rare events that never happened, if there are any.
   */
  describeMissingEvents(): string[] {
    const names = [...this.#sometimes].filter(([, count]) => count === 0)
      .map(([event]) => `${event} (${SOMETIMES[event]})`);
    if (names.length === 0) return [];
    const seeds = plural(this.#seeds, "seed");
    return [`Rare events that never happened in ${seeds}: ${names.join("; ")}`];
  }

  #formatTables({ countsRareEvents }: TableOptions): string[] {
    if (this.isEmpty) return [];
    const tables = [this.#formatCounts(), this.#formatMetrics()];
    if (countsRareEvents) tables.push(this.#formatRareEvents());
    return `\n${tables.join("\n\n")}\n`.split("\n");
  }

  #formatRareEvents(): string {
    return table([
      ["rare events", "count"],
      ...[...this.#sometimes].map(([event, count]) => [event, String(count)]),
    ]);
  }

  /**
   * Returns a table of the counts, with a row for each workload and fault, and
   * the total. For a single seed, it has only the total.
   */
  #formatCounts(): string {
    const total = this.#rows.get(ALL);
    if (this.#seeds === 1 && total) {
      const columns = COLUMNS.filter((column) => column !== "seeds");
      return countsTable("counted", columns, [["", total]]);
    }
    const rows = [...this.#rows].sort(([a], [b]) => compareRowNames(a, b));
    return countsTable("", COLUMNS, rows);
  }

  /** Returns tables of the messages per operation and of the latencies. */
  #formatMetrics(): string {
    const workloads = [...this.#measured].sort(([a], [b]) => a < b ? -1 : 1);
    const messages = workloads.filter(([, { operations }]) => operations > 0)
      .map(([workload, measured]) => messagesRow(workload, measured));
    const latencies = workloads.flatMap(([workload, measured]) =>
      [...measured.latencies].filter(([, list]) => list.length > 0)
        .map(([name, list]) =>
          latencyRow(`${workload} ${name}`, summarize(list))
        )
    );
    const perOperation = ["messages per operation", "operations", "all"];
    return [
      [[...perOperation, "between nodes", "with services"], ...messages],
      [["latency in ms", "count", "median", "p99", "max"], ...latencies],
    ].filter(hasRowsBelowHeading).map(table).join("\n\n");
  }
}

function hasRowsBelowHeading(rows: readonly unknown[]): boolean {
  return rows.length > 1;
}

function createRow(): Row {
  return Object.fromEntries(COLUMNS.map((column) => [column, 0])) as Row;
}

/** Sorts workloads first, then faults, and then the total. */
function compareRowNames(a: string, b: string): number {
  const rank = (name: string) => {
    if (name === ALL) return 2;
    return name.startsWith("workload") ? 0 : 1;
  };
  return rank(a) - rank(b) || (a < b ? -1 : 1);
}

function countsTable(
  title: string,
  columns: readonly (keyof Row)[],
  rows: readonly (readonly [name: string, row: Row])[],
): string {
  const cellsOf = (row: Row) => columns.map((column) => String(row[column]));
  return table([
    [title, ...columns.map((column) => TITLES[column] ?? column)],
    ...rows.map(([name, row]) => [name, ...cellsOf(row)]),
  ]);
}

function messagesRow(
  name: string,
  { operations, messages }: Measured,
): string[] {
  const { all, betweenNodes, withServices } = messages;
  const cells = [all, betweenNodes, withServices]
    .map((count) => (count / operations).toFixed(2));
  return [name, String(operations), ...cells];
}

function latencyRow(
  name: string,
  { count, medianMs, p99Ms, maxMs }: LatencySummary,
): string[] {
  const times = [medianMs, p99Ms, maxMs].map((ms) => ms.toFixed(1));
  return [name, String(count), ...times];
}

function table(rows: readonly (readonly string[])[]): string {
  return alignColumns(rows, { alignsRight: true }).join("\n");
}
