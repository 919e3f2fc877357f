/** Finds, names and describes cycles of dependencies between transactions. */
import { groupBy } from "../../../util/group_by.ts";
import { listed } from "../../../util/listed.ts";
import {
  type Anomaly,
  type Cycle,
  CYCLE_ORDERS,
  type CycleOrder,
  CYCLES,
} from "../consistency.ts";
import { parseCanonical, type Problem, problem } from "../finding.ts";
import { Graph } from "./graph.ts";
import type { HistoryEntry } from "../history.ts";

/**
 * The reason why one transaction comes before another. The second one:
 * - `ww`: overwrote a value of the first one.
 * - `wr`: read a value of the first one.
 * - `rw`: overwrote a value that the first one had read (an anti-dependency).
 * - `process`: was requested by the same process after the first one's reply.
 * - `realtime`: was requested by any process after the first one's reply.
 */
export type DependencyKind = "ww" | "wr" | "rw" | "process" | "realtime";

/** The fact that the transaction `from` must come before the transaction `to`. */
export interface Dependency {
  kind: DependencyKind;
  from: HistoryEntry;
  to: HistoryEntry;
  /** The words between the two in a report, such as "wrote 1 to key 2, read by". */
  label: string;
  /** The key as canonical JSON. Absent for a dependency by time alone. */
  key?: string;
}

/** A cycle of dependencies. */
export interface FoundCycle {
  anomaly: Anomaly;
  /** Its transactions, and the reason why each comes before the next. */
  problem: Problem;
}

/** The kind of dependency by time that a cycle may contain, by the suffix of its name. */
const ORDER_KINDS: Readonly<Record<CycleOrder, DependencyKind | undefined>> = {
  "": undefined,
  "-process": "process",
  "-realtime": "realtime",
};

/** Returns a shortest cycle of the most severe kind that is prohibited and occurs. */
export function findMostSevereCycle(
  dependencies: readonly Dependency[],
  prohibited: ReadonlySet<Anomaly>,
): FoundCycle | undefined {
  for (const order of CYCLE_ORDERS) {
    const timeKind = ORDER_KINDS[order];
    if (timeKind && !dependencies.some(({ kind }) => kind === timeKind)) {
      continue;
    }
    for (const name of CYCLES) {
      const anomaly: Anomaly = `${name}${order}`;
      if (!prohibited.has(anomaly)) continue;
      const cycle = findShortestCycle(name, dependencies, timeKind);
      if (cycle) return { anomaly, problem: describeCycle(cycle) };
    }
  }
  return undefined;
}

/**
 * Returns a shortest cycle of one kind, as named by Adya and by Jepsen's checker
 * Elle. A cycle of a more severe kind may match too, so the caller must rule those
 * out first.
 */
function findShortestCycle(
  name: Cycle,
  dependencies: readonly Dependency[],
  timeKind: DependencyKind | undefined,
): readonly Dependency[] | undefined {
  // Every kind of cycle may also contain dependencies of `timeKind`.
  const select = (...kinds: DependencyKind[]) =>
    dependencies.filter(({ kind }) =>
      kind === timeKind || kinds.includes(kind)
    );
  const antiDependencies = () =>
    dependencies.filter(({ kind }) => kind === "rw");
  switch (name) {
    case "G0":
      return buildGraph(select("ww")).shortestCycle();
    case "G1c":
      return buildGraph(select("ww", "wr")).shortestCycle();
    case "G-single-item":
      return findSingleCycle(antiDependencies(), select("ww", "wr"));
    case "G-nonadjacent-item":
      return findNonadjacentCycle(antiDependencies(), select("ww", "wr"));
    case "G2-item":
      return buildGraph(select("ww", "wr", "rw")).shortestCycle();
  }
}

function buildGraph(
  dependencies: readonly Dependency[],
): Graph<HistoryEntry, Dependency> {
  const graph = new Graph<HistoryEntry, Dependency>();
  for (const edge of dependencies) graph.add(edge.from, edge.to, edge);
  return graph;
}

/** Returns a shortest cycle with exactly one anti-dependency. */
function findSingleCycle(
  antiDependencies: readonly Dependency[],
  others: readonly Dependency[],
): Dependency[] | undefined {
  const graph = buildGraph(others);
  let shortest: Dependency[] | undefined;
  let maxLength = Infinity;
  for (const anti of antiDependencies) {
    const pathBack = graph.shortestPath(anti.to, anti.from, maxLength);
    if (pathBack === undefined) continue;
    shortest = [anti, ...pathBack];
    maxLength = pathBack.length - 1;
  }
  return shortest;
}

/** Returns a shortest cycle without two anti-dependencies in a row. */
function findNonadjacentCycle(
  antiDependencies: readonly Dependency[],
  others: readonly Dependency[],
): Dependency[] | undefined {
  const antiBySource = groupBy(antiDependencies, ({ from }) => from);
  const graph = new Graph<HistoryEntry, Dependency[]>();
  for (const other of others) graph.add(other.from, other.to, [other]);
  // Each anti-dependency shares an edge with another kind of dependency before it,
  // so no path can have two anti-dependencies in a row.
  for (const other of others) {
    for (const anti of antiBySource.get(other.to) ?? []) {
      graph.add(other.from, anti.to, [other, anti]);
    }
  }
  return graph.shortestCycle()?.flat();
}

/**
 * Keeps only the first of consecutive dependencies by time. That order is transitive,
 * so "1 before 2, 2 before 3" can be shown as "1 before 3".
 */
function collapseTimeChains(cycle: readonly Dependency[]): Dependency[] {
  const isByTime = cycle.map(({ key }) => key === undefined);
  return cycle.filter((_, i) => {
    // The predecessor of the first dependency is the last one, at index -1.
    const continuesChain = isByTime[i] && isByTime.at(i - 1);
    return !continuesChain;
  });
}

function describeCycle(cycle: readonly Dependency[]): Problem {
  const steps = collapseTimeChains(cycle);
  const entries = steps.map(({ from }) => from);
  const numbers = entries.map(({ index }) => String(index));
  const reasons = steps.map(({ from, label }, i) => {
    const next = numbers[(i + 1) % numbers.length];
    return `operation ${from.index} (${from.node}) ${label} operation ${next}`;
  }).join(";\n");
  const subject = `operations ${listed(numbers)}`;
  const text =
    `${subject} fit no order, as each must come before the next:\n${reasons}`;
  const keys = steps.map(({ key }) => key).filter((key) => key !== undefined);
  return problem("cycle", entries, text, {
    keys: [...new Set(keys)].map(parseCanonical),
  });
}
