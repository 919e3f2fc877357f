/** Finds, names and describes cycles of dependencies between transactions. */
import { groupBy } from "../../../util/group_by.ts";
import { joinWithAnd } from "../../../util/join_with_and.ts";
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
 * The reason why transaction A must precede transaction B:
 * - `ww`: B overwrote a value that A wrote.
 * - `wr`: B read a value that A wrote.
 * - `rw`: B overwrote a value that A read (an anti-dependency).
 * - `process`: the same client process started B after A had completed.
 * - `realtime`: any client process started B after A had completed.
 */
export type DependencyKind = "ww" | "wr" | "rw" | "process" | "realtime";

/** A constraint that transaction `from` must precede transaction `to`. */
export interface Dependency {
  kind: DependencyKind;
  from: HistoryEntry;
  to: HistoryEntry;
  /**
   * The phrase that links `from` to `to` in a report, such as "wrote 1 to key 2,
   * read by".
   */
  label: string;
  /** The key as canonical JSON. Absent if the dependency is purely time-based. */
  key?: string;
  /** Lists the transactions whose reads show the order, if `from` and `to` alone don't. */
  listWitnesses?: (() => HistoryEntry[]) | undefined;
}

/** A cycle of dependencies. */
export interface FoundCycle {
  anomaly: Anomaly;
  /** The report, which explains why each transaction must precede the next. */
  problem: Problem;
}

/**
 * Maps the suffix of an anomaly's name, as in `G0-realtime`, to the kind of
 * time-based dependency that its cycle may contain.
 */
const TIME_KIND_BY_SUFFIX: Readonly<
  Record<CycleOrder, DependencyKind | undefined>
> = {
  "": undefined,
  "-process": "process",
  "-realtime": "realtime",
};

/**
 * Finds the most severe prohibited anomaly, and reports one of its cycles. A cycle
 * of reads and writes alone is more severe than any that relies on time.
 */
export function findMostSevereCycle(
  dependencies: readonly Dependency[],
  prohibited: ReadonlySet<Anomaly>,
): FoundCycle | undefined {
  for (const suffix of CYCLE_ORDERS) {
    const timeKind = TIME_KIND_BY_SUFFIX[suffix];
    const lacksRequiredKind = timeKind !== undefined &&
      !dependencies.some(({ kind }) => kind === timeKind);
    if (lacksRequiredKind) continue;
    for (const name of CYCLES) {
      const anomaly: Anomaly = `${name}${suffix}`;
      if (!prohibited.has(anomaly)) continue;
      const cycle = findCycleOfKind(name, dependencies, timeKind);
      if (cycle) return { anomaly, problem: cycleProblem(cycle) };
    }
  }
  return undefined;
}

/**
 * Returns a short cycle of the given kind (see {@linkcode CYCLES}). A cycle of a more
 * severe kind may match too, so the caller must rule those out first.
 */
function findCycleOfKind(
  name: Cycle,
  dependencies: readonly Dependency[],
  timeKind: DependencyKind | undefined,
): readonly Dependency[] | undefined {
  // Every kind of cycle may also contain dependencies of `timeKind`.
  const selectKinds = (...kinds: DependencyKind[]) =>
    dependencies.filter(({ kind }) =>
      kind === timeKind || kinds.includes(kind)
    );
  const selectAntiDependencies = () =>
    dependencies.filter(({ kind }) => kind === "rw");
  switch (name) {
    case "G0":
      return buildGraph(selectKinds("ww")).shortestCycle();
    case "G1c":
      return buildGraph(selectKinds("ww", "wr")).shortestCycle();
    case "G-single-item":
      return findSingleAntiDependencyCycle(
        selectAntiDependencies(),
        selectKinds("ww", "wr"),
      );
    case "G-nonadjacent-item":
      return findNonadjacentCycle(
        selectAntiDependencies(),
        selectKinds("ww", "wr"),
      );
    case "G2-item":
      return buildGraph(selectKinds("ww", "wr", "rw")).shortestCycle();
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
function findSingleAntiDependencyCycle(
  antiDependencies: readonly Dependency[],
  otherDependencies: readonly Dependency[],
): Dependency[] | undefined {
  const graph = buildGraph(otherDependencies);
  let shortest: Dependency[] | undefined;
  let maxPathLength = Infinity;
  for (const antiDependency of antiDependencies) {
    const pathBack = graph.shortestPath(
      antiDependency.to,
      antiDependency.from,
      maxPathLength,
    );
    if (pathBack === undefined) continue;
    shortest = [antiDependency, ...pathBack];
    // From now on, only a strictly shorter path is an improvement.
    maxPathLength = pathBack.length - 1;
  }
  return shortest;
}

/**
 * Returns a cycle without two anti-dependencies in a row. The search minimizes only
 * the number of other dependencies.
 */
function findNonadjacentCycle(
  antiDependencies: readonly Dependency[],
  otherDependencies: readonly Dependency[],
): Dependency[] | undefined {
  const antiBySource = groupBy(antiDependencies, ({ from }) => from);
  const graph = new Graph<HistoryEntry, Dependency[]>();
  for (const other of otherDependencies) {
    graph.add(other.from, other.to, [other]);
  }
  // An anti-dependency enters the graph only as the second half of a combined edge,
  // whose first half is of another kind. No path can then have two in a row.
  for (const other of otherDependencies) {
    for (const antiDependency of antiBySource.get(other.to) ?? []) {
      graph.add(other.from, antiDependency.to, [other, antiDependency]);
    }
  }
  return graph.shortestCycle()?.flat();
}

/** A transaction in a reported cycle, and the reason why it precedes the next. */
type Step = Pick<Dependency, "from" | "label" | "key" | "listWitnesses">;

/** Whether a dependency follows from timing alone, and involves no value. */
function isPurelyTimeBased({ key }: Dependency): boolean {
  return key === undefined;
}

/**
 * Collapses each run of purely time-based dependencies into one step. Time order
 * is transitive, so "1 before 2, 2 before 3" can be shown as "1 before 3".
 */
function collapseTimeChains(cycle: readonly Dependency[]): Step[] {
  const isTimeBased = cycle.map(isPurelyTimeBased);
  return cycle.filter((_, i) => {
    // The predecessor of the first dependency is the last one, at index -1.
    const continuesChain = isTimeBased[i] && isTimeBased.at(i - 1);
    return !continuesChain;
  });
}

function cycleProblem(cycle: readonly Dependency[]): Problem {
  const steps = collapseTimeChains(cycle);
  const entries = steps.map(({ from }) => from);
  const operationNumbers = entries.map(({ index }) => String(index));
  const shown = new Set(entries);
  const reasons = steps.map(({ from, label, listWitnesses }, i) => {
    const next = operationNumbers[(i + 1) % operationNumbers.length];
    const reason =
      `operation ${from.index} (${from.node}) ${label} operation ${next}`;
    const witnesses = listWitnesses?.() ?? [];
    const witness = witnesses.find((entry) => shown.has(entry)) ?? witnesses[0];
    if (witness === undefined) return reason;
    shown.add(witness);
    return `${reason}, as the read of operation ${witness.index} shows`;
  }).join(";\n");
  const subject = `operations ${joinWithAnd(operationNumbers)}`;
  const text =
    `${subject} fit no order, as each must come before the next:\n${reasons}`;
  const keys = steps.map(({ key }) => key).filter((key) => key !== undefined);
  return problem("cycle", [...shown], text, {
    keys: [...new Set(keys)].map(parseCanonical),
  });
}
