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
  type Fault,
  type FaultKind,
  type LatencySummary,
  type MessageCounts,
  type SimulationOptions,
  type SimulationResult,
  SOMETIMES,
  type Sometimes,
} from "../../../testing/sim/mod.ts";
import { describeFault } from "../../../testing/trace/fault.ts";
import { countOperations } from "../../../testing/sim/shrink.ts";
import { alignColumns } from "../../util/columns.ts";
import { getOrInsert } from "../../../util/get_or_insert.ts";
import { plural } from "../../../util/plural.ts";
import type { Planned } from "./plan.ts";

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
type Column = typeof COLUMNS[number];
/** The titles of the columns that aren't printed under their own names. */
const TITLES: Readonly<Partial<Record<Column, string>>> = {
  rpcs: "RPCs",
  reaped: "timed out",
  late: "late replies",
  ok: "ops ok",
  failed: "ops failed",
  unknown: "ops unknown",
};
type Row = Record<Column, number>;
/** The start of the name of a workload's row. The row of a fault has none. */
const WORKLOAD_PREFIX = "workload ";
/** Election runs get a row among the faults. */
const ELECTIONS = "(elections)";
/** The name of the row with the totals. */
const ALL = "all";
const MESSAGES_HEADING = [
  "messages per operation",
  "operations",
  "all",
  "between nodes",
  "with services",
];
const LATENCIES_HEADING = ["latency in ms", "count", "median", "p99", "max"];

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
  faults: readonly (FaultKind | typeof ELECTIONS)[];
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
  const { nodes = SIMULATION_DEFAULTS.nodes } = options;
  const operations = countOperations(options, result);
  const size = `${plural(nodes, "node")}, ${plural(operations, "operation")}`;
  return {
    outcome,
    counts,
    sometimes,
    metrics,
    workload,
    faults: result.elections ? [ELECTIONS, ...faults] : faults,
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
  { faults, elections }: SimulationResult,
  { onlyFaults }: SimulationOptions,
): string[] {
  const planned = faults.flatMap((fault, i) => {
    if (onlyFaults && !onlyFaults.includes(i)) return [];
    return [`  fault ${i}: ${faultText(fault)}`];
  });
  const chosen = (elections?.chosenFaults ?? [])
    .map((fault) => `  for elections: ${faultText(fault)}`);
  return [...planned, ...chosen];
}

function faultText(fault: Fault): string {
  return `${fault.at} to ${fault.until} ms: ${describeFault(fault)}`;
}

/** Sums over simulations: by fault, by workload, and in total. */
export class Tables {
  /** The number of seeds in the tables. */
  #seeds = 0;
  #lastSeed: SeedResult | undefined;
  readonly #outcomes = { pass: 0, fail: 0, undecided: 0 };
  readonly #rows: Map<string, Row> = new Map();
  readonly #measured: Map<string, Measured> = new Map();
  readonly #rareEvents: Map<Sometimes, number> = new Map();

  get isEmpty(): boolean {
    return this.#seeds === 0;
  }

  /** Counts a seed that did not end. */
  addHanging(): void {
    this.#outcomes.fail++;
  }

  add(result: SeedResult): void {
    this.#lastSeed = result;
    this.#outcomes[result.outcome]++;
    this.#seeds++;
    this.#addCounts(result);
    this.#addRareEvents(result);
    this.#addMeasurements(result);
  }

  /** Adds a seed to the rows of its workload and of each of its faults, and to the total. */
  #addCounts({ workload, faults, counts }: SeedResult): void {
    const faultNames = faults.length === 0 ? ["(no fault)"] : faults;
    for (const name of [WORKLOAD_PREFIX + workload, ...faultNames, ALL]) {
      const row = getOrInsert(this.#rows, name, createRow);
      for (const column of COLUMNS) {
        row[column] += column === "seeds" ? 1 : counts[column];
      }
    }
  }

  #addRareEvents({ sometimes }: SeedResult): void {
    for (const event of Object.keys(SOMETIMES) as Sometimes[]) {
      const before = this.#rareEvents.get(event) ?? 0;
      this.#rareEvents.set(event, before + sometimes[event]);
    }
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

  /** Returns the output lines for a single seed: its faults, the tables and its checks. */
  describeOnlySeed(options: TableOptions): string[] {
    if (this.#lastSeed === undefined) return [];
    const { above, below } = this.#lastSeed;
    return [...above, ...this.#formatTables(options), ...below];
  }

  /** Returns the output lines for many seeds: the tables, and the number of failures. */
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
    const names = [...this.#rareEvents].filter(([, count]) => count === 0)
      .map(([event]) => `${event} (${SOMETIMES[event]})`);
    if (names.length === 0) return [];
    const seeds = plural(this.#seeds, "seed");
    return [`Rare events that never happened in ${seeds}: ${names.join("; ")}`];
  }

  /** Returns the lines of all tables, with blank lines between and around them. */
  #formatTables({ countsRareEvents }: TableOptions): string[] {
    if (this.isEmpty) return [];
    const tables = [this.#formatCounts(), this.#formatMetrics()];
    if (countsRareEvents) tables.push(this.#formatRareEvents());
    return `\n${tables.join("\n\n")}\n`.split("\n");
  }

  #formatRareEvents(): string {
    return formatTable([
      ["rare events", "count"],
      ...[...this.#rareEvents].map(([event, count]) => [event, String(count)]),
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
    const messages = [MESSAGES_HEADING];
    const latencies = [LATENCIES_HEADING];
    for (const [workload, measured] of workloads) {
      if (measured.operations > 0) {
        messages.push(messagesRow(workload, measured));
      }
      for (const [type, times] of measured.latencies) {
        if (times.length === 0) continue;
        latencies.push(latencyRow(`${workload} ${type}`, summarize(times)));
      }
    }
    const tables = [messages, latencies].filter(hasRowsBelowHeading);
    return tables.map(formatTable).join("\n\n");
  }
}

function hasRowsBelowHeading(rows: readonly unknown[]): boolean {
  return rows.length > 1;
}

function createRow(): Row {
  return {
    seeds: 0,
    messages: 0,
    lost: 0,
    rpcs: 0,
    replied: 0,
    reaped: 0,
    cancelled: 0,
    late: 0,
    ok: 0,
    failed: 0,
    unknown: 0,
  };
}

/** Sorts workloads first, then faults, and then the total. */
function compareRowNames(a: string, b: string): number {
  const rank = (name: string) => {
    if (name === ALL) return 2;
    return name.startsWith(WORKLOAD_PREFIX) ? 0 : 1;
  };
  return rank(a) - rank(b) || (a < b ? -1 : 1);
}

function countsTable(
  title: string,
  columns: readonly Column[],
  rows: readonly (readonly [name: string, row: Row])[],
): string {
  const cellsOf = (row: Row) => columns.map((column) => String(row[column]));
  return formatTable([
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

function formatTable(rows: readonly (readonly string[])[]): string {
  return alignColumns(rows, { alignsRight: true }).join("\n");
}
