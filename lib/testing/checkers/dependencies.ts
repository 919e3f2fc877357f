/** Dependencies between transactions. Their cycles are anomalies. */
import { groupBy } from "../../util/group_by.ts";
import { listed } from "../../util/listed.ts";
import {
  type Anomaly,
  type Cycle,
  CYCLE_ORDERS,
  type CycleOrder,
  CYCLES,
} from "./consistency.ts";
import { type Problem, problem, valueOf } from "./finding.ts";
import { EdgeList, Graph } from "./graph.ts";
import type { HistoryEntry } from "./history.ts";

/**
 * The reason why one transaction comes before another. The second one:
 * - `ww`: overwrote a value of the first one.
 * - `wr`: read a value of the first one.
 * - `rw`: overwrote a value that the first one had read (an anti-dependency).
 * - `process`: was requested by the same process after the first one's reply.
 * - `realtime`: was requested by any process after the first one's reply.
 */
export type DependencyKind = "ww" | "wr" | "rw" | "process" | "realtime";

interface Dependency {
  kind: DependencyKind;
  from: HistoryEntry;
  to: HistoryEntry;
  label: string;
  /** The key as canonical JSON. Absent for a dependency by time alone. */
  key?: string;
}

/** The kind of dependency that an order adds to the ones between data. */
const ORDER_KINDS: Readonly<Record<CycleOrder, DependencyKind | undefined>> = {
  "": undefined,
  "-process": "process",
  "-realtime": "realtime",
};

/** The label of `process` and `realtime`. */
const ANSWERED_BEFORE = "was answered before the start of";

/** A cycle of dependencies. */
export interface CycleFound {
  /** Its name. */
  check: Anomaly;
  /** Its transactions, and the reason why each comes before the next. */
  cycle: Problem;
}

/** The dependencies between the transactions of a history. */
export class Dependencies {
  /** The dependencies that follow from data. */
  readonly #all: Dependency[] = [];

  /**
   * Adds a dependency. Ignores dependencies of a transaction on itself.
   *
   * @param label The text between the two, such as "wrote 1 to key 2, read by".
   * @param key The key as canonical JSON.
   */
  add(
    kind: DependencyKind,
    from: HistoryEntry,
    to: HistoryEntry,
    label: string,
    key: string,
  ): void {
    if (from !== to) this.#all.push({ kind, from, to, label, key });
  }

  /**
   * Finds the most severe prohibited cycle in each strongly connected component. It uses
   * the order of each process, or the order in real time, if such a cycle may need it.
   *
   * @param possible The transactions that have or may have happened.
   */
  cycles(
    possible: readonly HistoryEntry[],
    prohibited: ReadonlySet<Anomaly>,
  ): CycleFound[] {
    const inTime = prohibited.has("G0-realtime") ? possible : [];
    const byProcess = prohibited.has("G0-process")
      ? possible.filter(({ status }) => status === "ok")
      : [];
    const components = this.#components(inTime, byProcess);
    const component = new Map(
      components.flatMap((entries, i) => entries.map((entry) => [entry, i])),
    );
    /** Returns the members of each component. A transaction between two members is a member, too. */
    const members = (entries: readonly HistoryEntry[]) => {
      const groups = groupBy(entries, (entry) => component.get(entry));
      return components.map((_, i) => groups.get(i) ?? []);
    };
    const inside: Dependency[][] = components.map(() => []);
    for (const one of this.#all) {
      const i = component.get(one.from);
      if (i !== undefined && i === component.get(one.to)) inside[i]!.push(one);
    }
    const orders = [
      ["realtime", members(inTime).map(realTimeOrder)],
      ["process", members(byProcess).map(processOrder)],
    ] as const;
    return inside.flatMap((all, i) => {
      for (const [kind, ordered] of orders) {
        for (const [from, to] of ordered[i]!) {
          all.push({ kind, from, to, label: ANSWERED_BEFORE });
        }
      }
      return mostSevere(all, prohibited) ?? [];
    });
  }

  /** Returns the sets of transactions that all come before each other. */
  #components(
    inTime: readonly HistoryEntry[],
    byProcess: readonly HistoryEntry[],
  ): HistoryEntry[][] {
    const numbers = new Map<HistoryEntry, number>();
    const edges = new EdgeList();
    const numberOf = (entry: HistoryEntry) => {
      const number = numbers.get(entry) ?? numbers.size;
      if (number === numbers.size) numbers.set(entry, number);
      return number;
    };
    for (const { from, to } of this.#all) {
      edges.add(numberOf(from), numberOf(to));
    }
    for (const [from, to] of processOrder(byProcess)) {
      edges.add(numberOf(from), numberOf(to));
    }
    inTime.forEach(numberOf);
    const entries = [...numbers.keys()];
    const count = addMoments(edges, inTime, numberOf, entries.length);
    return edges.components(count).map((component) =>
      component.filter((number) => number < entries.length)
        .map((number) => entries[number]!)
    );
  }
}

/**
 * Adds the order in real time with a few edges per operation. Additional vertices
 * stand for moments: an operation leads to the moment of its end, each moment to the
 * next one, and a moment to the operations that started after it.
 *
 * @param numberOf Returns the number of an operation.
 * @param count The number of operations. Moments have the next numbers.
 * @returns The number of all vertices.
 */
function addMoments(
  edges: EdgeList,
  entries: readonly HistoryEntry[],
  numberOf: (entry: HistoryEntry) => number,
  count: number,
): number {
  let moment: number | undefined;
  let hasStarted = true; // since the last moment
  for (const { entry, isStart } of startsAndEnds(entries)) {
    const number = numberOf(entry);
    if (isStart) {
      if (moment !== undefined) edges.add(moment, number);
      hasStarted = true;
      continue;
    }
    if (hasStarted) {
      if (moment !== undefined) edges.add(moment, count);
      moment = count++;
      hasStarted = false;
    }
    edges.add(number, moment!);
  }
  return count;
}

/** Returns the starts and ends of operations, ordered by time. */
function startsAndEnds(
  entries: readonly HistoryEntry[],
): { at: number; entry: HistoryEntry; isStart: boolean }[] {
  return entries.flatMap((entry) => [
    { at: entry.invokedAt, entry, isStart: true },
    { at: entry.completedAt, entry, isStart: false },
  ]).filter(({ at }) => at < Infinity)
    // Operations that only touch in time are concurrent.
    .sort((a, b) => a.at - b.at || Number(b.isStart) - Number(a.isStart));
}

/** Returns the order within each process: pairs of successive operations. */
function processOrder(
  entries: readonly HistoryEntry[],
): [before: HistoryEntry, after: HistoryEntry][] {
  const order: [HistoryEntry, HistoryEntry][] = [];
  const last = new Map<string, HistoryEntry>();
  for (const one of entries.toSorted((a, b) => a.invokedAt - b.invokedAt)) {
    const before = last.get(one.process);
    if (before) order.push([before, one]);
    last.set(one.process, one);
  }
  return order;
}

/**
 * Returns the order in real time: an operation comes before those that were
 * requested after its reply. Like Elle, it omits pairs that follow from others.
 *
 * @param entries Operations.
 */
export function realTimeOrder(
  entries: readonly HistoryEntry[],
): [before: HistoryEntry, after: HistoryEntry][] {
  const order: [HistoryEntry, HistoryEntry][] = [];
  const last = new Set<HistoryEntry>();
  const before = new Map<HistoryEntry, HistoryEntry[]>();
  for (const { entry, isStart } of startsAndEnds(entries)) {
    if (isStart) {
      before.set(entry, [...last]);
      for (const one of last) order.push([one, entry]);
    } else {
      for (const one of before.get(entry)!) last.delete(one);
      last.add(entry);
    }
  }
  return order;
}

function mostSevere(
  all: readonly Dependency[],
  prohibited: ReadonlySet<Anomaly>,
): CycleFound | undefined {
  for (const order of CYCLE_ORDERS) {
    const ordering = ORDER_KINDS[order];
    if (ordering && !all.some(({ kind }) => kind === ordering)) continue;
    for (const name of CYCLES) {
      const check: Anomaly = `${name}${order}`;
      if (!prohibited.has(check)) continue;
      const cycle = shortestCycle(name, all, ordering);
      if (cycle !== undefined) return { check, cycle: problemOf(cycle) };
    }
  }
  return undefined;
}

/**
 * A shortest cycle of one kind. More severe kinds must have been ruled out: a
 * cycle of theirs would be found, too.
 */
function shortestCycle(
  name: Cycle,
  all: readonly Dependency[],
  ordering: DependencyKind | undefined,
): readonly Dependency[] | undefined {
  const of = (...kinds: (DependencyKind | undefined)[]) =>
    all.filter(({ kind }) => kinds.includes(kind));
  switch (name) {
    case "G0":
      return graphOf(of("ww", ordering)).shortestCycle();
    case "G1c":
      return graphOf(of("ww", "wr", ordering)).shortestCycle();
    case "G-single-item":
      return shortestWithOne(of("rw"), graphOf(of("ww", "wr", ordering)));
    case "G-nonadjacent-item":
      return shortestNonadjacent(of("ww", "wr", ordering), of("rw"));
    case "G2-item":
      return graphOf(of("ww", "wr", "rw", ordering)).shortestCycle();
  }
}

type DependencyGraph = Graph<HistoryEntry, Dependency>;

function graphOf(dependencies: readonly Dependency[]): DependencyGraph {
  const graph: DependencyGraph = new Graph();
  for (const one of dependencies) graph.add(one.from, one.to, one);
  return graph;
}

/** A shortest cycle of one of some dependencies, and edges of a graph. */
function shortestWithOne(
  ones: readonly Dependency[],
  graph: DependencyGraph,
): Dependency[] | undefined {
  let shortest: Dependency[] | undefined;
  for (const one of ones) {
    const length = shortest === undefined ? Infinity : shortest.length - 2;
    const back = graph.way(one.to, one.from, length);
    if (back !== undefined) shortest = [one, ...back];
  }
  return shortest;
}

/** A shortest cycle in which each anti-dependency follows another dependency. */
function shortestNonadjacent(
  others: readonly Dependency[],
  antiDependencies: readonly Dependency[],
): Dependency[] | undefined {
  const next = groupBy(antiDependencies, ({ from }) => from);
  const graph = new Graph<HistoryEntry, Dependency[]>();
  for (const one of others) graph.add(one.from, one.to, [one]);
  for (const one of others) {
    for (const anti of next.get(one.to) ?? []) {
      graph.add(one.from, anti.to, [one, anti]);
    }
  }
  return graph.shortestCycle()?.flat();
}

function problemOf(cycle: readonly Dependency[]): Problem {
  // Real time is transitive, so a chain of such dependencies is shown as one.
  const isRealTime = (i: number) => cycle.at(i)!.key === undefined;
  const told = cycle.filter((_, i) => !(isRealTime(i) && isRealTime(i - 1)));
  const steps = told.map(({ from, label }, i) =>
    `operation ${from.index} (${from.node}) ${label} operation ${
      told[(i + 1) % told.length]!.from.index
    }`
  );
  const names = listed(told.map(({ from }) => String(from.index)));
  const text =
    `operations ${names} fit no order, as each must come before the next:\n${
      steps.join(";\n")
    }`;
  const keys = [...new Set(told.flatMap(({ key }) => key ?? []))].map(valueOf);
  return problem("cycle", told.map(({ from }) => from), text, { keys });
}
