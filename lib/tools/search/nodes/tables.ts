/** The tables of simulations: counts, messages per operation, latencies and rare events. */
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
  type SimulationResult,
  SOMETIMES,
  type Sometimes,
} from "../../../testing/sim/mod.ts";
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

/** The measurements of a workload. */
interface Measured {
  operations: number;
  messages: MessageCounts;
  latencies: Record<string, number[]>;
}

/** The figures of a seed. */
export interface SeedResult
  extends
    Pick<SimulationResult, "outcome" | "counts" | "sometimes" | "metrics"> {
  workload: string;
  faults: readonly FaultKind[];
  /** The latencies behind `metrics` by type of request, in ms. */
  latencies: Record<string, number[]>;
  /** The lines above and below the tables, if it is the only seed. */
  above: string[];
  below: string[];
}

/** Returns the figures of a simulation. */
export function seedResult(
  { workload, faults, options }: Planned,
  result: SimulationResult,
): SeedResult {
  const { outcome, seed, hash, events, counts, sometimes, metrics } = result;
  const { nodes = 3, operations = 100, onlyFaults } = options;
  const named = result.history.map((entry) => ({
    ...entry,
    f: entry.request?.type ?? entry.f,
  }));
  return {
    ...{ outcome, counts, sometimes, metrics, workload, faults },
    latencies: {
      ...collectLatencies(named),
      ...options.workload &&
        resolveWorkload(options.workload).latencies?.(result.history),
    },
    above: [
      `Seed ${seed}: workload ${workload}, ${plural(nodes, "node")}, ${
        plural(operations, "operation")
      }`,
      ...result.faults.map((fault, i) =>
        `  fault ${i}: ${fault.at} to ${fault.until} ms: ${
          describeFault(fault)
        }`
      ).filter((_, i) => onlyFaults?.includes(i) ?? true),
    ],
    below: [
      ...result.findings.filter(({ outcome }) => outcome === "pass")
        .map(({ check, text }) => `pass: ${check}: ${text}`),
      `${outcome}; ${events} events, hash ${hash}`,
    ],
  };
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
    for (const name of [`workload ${workload}`, ...kinds, "all"]) {
      const row = this.#rows.get(name) ??
        Object.fromEntries(COLUMNS.map((column) => [column, 0])) as Row;
      this.#rows.set(name, row);
      for (const column of COLUMNS) {
        row[column] += column === "seeds" ? 1 : counts[column];
      }
    }
    for (const what of Object.keys(SOMETIMES) as Sometimes[]) {
      const before = this.#sometimes.get(what) ?? 0;
      this.#sometimes.set(what, before + sometimes[what]);
    }
    this.#measure(result);
  }

  #measure({ workload, metrics, latencies }: SeedResult): void {
    const measured = this.#measured.get(workload) ?? {
      operations: 0,
      messages: { all: 0, betweenNodes: 0, withServices: 0 },
      latencies: {},
    };
    this.#measured.set(workload, measured);
    const { operations, messagesPerOperation } = metrics;
    measured.operations += operations;
    const { messages } = measured;
    for (const kind of Object.keys(messages) as (keyof MessageCounts)[]) {
      messages[kind] += (messagesPerOperation?.[kind] ?? 0) * operations;
    }
    for (const [name, list] of Object.entries(latencies)) {
      const all = measured.latencies[name] ??= [];
      for (const ms of list) all.push(ms);
    }
  }

  /** Returns the lines about the only seed. */
  ofOne(withRareEvents: boolean): string[] {
    const { above = [], below = [] } = this.#last ?? {};
    return [...above, ...this.#tables(withRareEvents), ...below];
  }

  /** Returns the lines about several seeds. */
  ofMany(withRareEvents: boolean, seconds: number, twice: boolean): string[] {
    const { pass, fail, undecided } = this.#outcomes;
    return [
      ...this.#tables(withRareEvents),
      `${plural(pass + fail + undecided, "seed")} in ${seconds.toFixed(1)} s${
        twice ? ", each twice" : ""
      }: ${fail} failed, ${undecided} undecided`,
    ];
  }

  /** Returns a line about the rare events that never happened, if there are any. */
  missing(): string[] {
    const names = [...this.#sometimes].filter(([, count]) => count === 0)
      .map(([what]) => `${what} (${SOMETIMES[what]})`);
    return names.length === 0 ? [] : [
      `Rare events that never happened in ${plural(this.#seeds, "seed")}: ${
        names.join("; ")
      }`,
    ];
  }

  #tables(withRareEvents: boolean): string[] {
    if (this.isEmpty) return [];
    const rare = table([
      ["rare events", "count"],
      ...[...this.#sometimes].map(([what, count]) => [what, String(count)]),
    ]);
    const tables = [this.#counts(), this.#metrics()];
    if (withRareEvents) tables.push(rare);
    return `\n${tables.join("\n\n")}\n`.split("\n");
  }

  /** Returns a table of the counts, with a row for each workload and fault, and the total. For a single seed, it has only the total. */
  #counts(): string {
    const order = (name: string) =>
      name === "all" ? 2 : name.startsWith("workload") ? 0 : 1;
    const names = this.#seeds === 1
      ? ["all"]
      : [...this.#rows.keys()].sort((a, b) =>
        order(a) - order(b) || (a < b ? -1 : 1)
      );
    const columns = COLUMNS.slice(this.#seeds === 1 ? 1 : 0);
    return table([
      [
        this.#seeds === 1 ? "counted" : "",
        ...columns.map((column) => TITLES[column] ?? column),
      ],
      ...names.map((name) => [
        this.#seeds === 1 ? "" : name,
        ...columns.map((column) => String(this.#rows.get(name)![column])),
      ]),
    ]);
  }

  /** Returns tables of the messages per operation and of the latencies. */
  #metrics(): string {
    const names = [...this.#measured.keys()].sort();
    const each = names.flatMap((workload) => {
      const { operations, messages } = this.#measured.get(workload)!;
      if (operations === 0) return [];
      const { all, betweenNodes, withServices } = messages;
      const counts = [all, betweenNodes, withServices];
      const cells = counts.map((count) => (count / operations).toFixed(2));
      return [[workload, String(operations), ...cells]];
    });
    const latencies = names.flatMap((workload) =>
      Object.entries(this.#measured.get(workload)!.latencies)
        .filter(([, list]) => list.length > 0)
        .map(([name, list]) =>
          latencyRow(`${workload} ${name}`, summarize(list))
        )
    );
    const perOperation = ["messages per operation", "operations", "all"];
    return [
      [[...perOperation, "between nodes", "with services"], ...each],
      [["latency in ms", "count", "median", "p99", "max"], ...latencies],
    ].filter(({ length }) => length > 1).map(table).join("\n\n");
  }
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
