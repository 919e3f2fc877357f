/**
 * The dependency graph of a history. An edge says that one transaction must come
 * before another, so a cycle proves that no serial order exists.
 */
import { findCyclicComponents, Vertex } from "./components.ts";
import type { Anomaly } from "../consistency.ts";
import {
  type Dependency,
  type DependencyKind,
  findMostSevereCycle,
  type FoundCycle,
} from "./cycles.ts";
import type { HistoryEntry } from "../history.ts";
import { processOrder, realTimeOrder, startsAndEnds } from "./time_order.ts";

/**
 * The ordering constraints between transactions. Time-based dependencies are
 * represented by lists of transactions, because there can be O(n²) such
 * dependencies.
 */
interface Constraints {
  /** The dependencies that follow from reads and writes. */
  dataDependencies: Dependency[];
  /** The transactions that must respect real-time order. */
  realTimeOrdered: HistoryEntry[];
  /** The transactions that must respect the order of their client process. */
  processOrdered: HistoryEntry[];
}

/** A transaction, or a point in time between transactions. */
type GraphVertex = Vertex<HistoryEntry | "moment">;

/** The dependencies between the transactions of a history. */
export class Dependencies {
  readonly #dataDependencies: Dependency[] = [];

  /**
   * Adds a dependency. Ignores dependencies of a transaction on itself.
   *
   * @param label The phrase that links `from` to `to` in a report, such as
   *   "wrote 1 to key 2, read by".
   * @param key The key as canonical JSON.
   * @param listWitnesses See {@linkcode Dependency.listWitnesses}.
   */
  add(
    kind: DependencyKind,
    from: HistoryEntry,
    to: HistoryEntry,
    label: string,
    key: string,
    listWitnesses?: Dependency["listWitnesses"],
  ): void {
    if (from !== to) {
      this.#dataDependencies.push({
        kind,
        from,
        to,
        label,
        key,
        listWitnesses,
      });
    }
  }

  /**
   * Finds the most severe prohibited cycle in each strongly connected component.
   *
   * @param possiblyCommitted The transactions that committed or may have committed.
   */
  findCycles(
    possiblyCommitted: HistoryEntry[],
    prohibited: ReadonlySet<Anomaly>,
  ): FoundCycle[] {
    // Every consistency model prohibits `G0`, a cycle of writes. Its variants
    // therefore show whether real-time order and process order must be respected.
    const constraints: Constraints = {
      dataDependencies: this.#dataDependencies,
      realTimeOrdered: prohibited.has("G0-realtime") ? possiblyCommitted : [],
      // A transaction with an unknown outcome may take effect after its client has
      // moved on, so only successful transactions are ordered by process.
      processOrdered: prohibited.has("G0-process")
        ? possiblyCommitted.filter(({ status }) => status === "ok")
        : [],
    };
    return splitByComponent(constraints)
      .map((component) =>
        findMostSevereCycle(listDependencies(component), prohibited)
      )
      .filter((cycle) => cycle !== undefined);
  }
}

/** Returns the constraints within each strongly connected component that has a cycle. */
function splitByComponent(constraints: Constraints): Constraints[] {
  const components: Constraints[] = [];
  const componentByMember = new Map<GraphVertex["value"], Constraints>();
  for (const members of findCyclicComponents(buildVertices(constraints))) {
    const component: Constraints = {
      dataDependencies: [],
      realTimeOrdered: [],
      processOrdered: [],
    };
    components.push(component);
    for (const member of members) componentByMember.set(member, component);
  }
  for (const dependency of constraints.dataDependencies) {
    const component = componentByMember.get(dependency.from);
    if (component === undefined) continue;
    const staysInComponent = componentByMember.get(dependency.to) === component;
    if (staysInComponent) component.dataDependencies.push(dependency);
  }
  for (const entry of constraints.realTimeOrdered) {
    componentByMember.get(entry)?.realTimeOrdered.push(entry);
  }
  for (const entry of constraints.processOrdered) {
    componentByMember.get(entry)?.processOrdered.push(entry);
  }
  return components;
}

/** Returns all dependencies, with the time-based constraints expanded into edges. */
function listDependencies(
  { dataDependencies, realTimeOrdered, processOrdered }: Constraints,
): Dependency[] {
  const dependencies = [...dataDependencies];
  const label = "was answered before the start of";
  for (const [from, to] of realTimeOrder(realTimeOrdered)) {
    dependencies.push({ kind: "realtime", from, to, label });
  }
  for (const [from, to] of processOrder(processOrdered)) {
    dependencies.push({ kind: "process", from, to, label });
  }
  return dependencies;
}

/** Builds the graph of all constraints, and returns the transactions' vertices. */
function buildVertices(
  { dataDependencies, realTimeOrdered, processOrdered }: Constraints,
): Iterable<GraphVertex> {
  const vertices = new Map<HistoryEntry, GraphVertex>();
  function getOrAddVertex(entry: HistoryEntry): GraphVertex {
    // This runs twice per edge, so it avoids the closure that `getOrInsert` needs.
    let vertex = vertices.get(entry);
    if (vertex === undefined) {
      vertex = new Vertex(entry);
      vertices.set(entry, vertex);
    }
    return vertex;
  }
  for (const { from, to } of dataDependencies) {
    getOrAddVertex(from).successors.push(getOrAddVertex(to));
  }
  for (const [from, to] of processOrder(processOrdered)) {
    getOrAddVertex(from).successors.push(getOrAddVertex(to));
  }
  // Add the remaining vertices in the given order, not in order of time. The order
  // of the vertices affects the order in which cycles are reported.
  for (const entry of realTimeOrdered) getOrAddVertex(entry);
  addRealTimeEdges(realTimeOrdered, getOrAddVertex);
  return vertices.values();
}

/**
 * Encodes real-time order in O(n) edges, using auxiliary vertices for moments in
 * time. Each transaction points to the moment at which it ends. Each moment points
 * to the next moment, and to the transactions that start between the two.
 */
function addRealTimeEdges(
  entries: readonly HistoryEntry[],
  getVertex: (entry: HistoryEntry) => GraphVertex,
): void {
  let moment: GraphVertex = new Vertex("moment");
  for (const { entry, isStart } of startsAndEnds(entries)) {
    if (isStart) {
      moment.successors.push(getVertex(entry));
      continue;
    }
    // Consecutive ends share a moment, unless a transaction starts between them.
    // The latest moment has no next moment yet, so its successors are all starts.
    const hasStartSinceMoment = moment.successors.length > 0;
    if (hasStartSinceMoment) {
      const next: GraphVertex = new Vertex("moment");
      moment.successors.push(next);
      moment = next;
    }
    getVertex(entry).successors.push(moment);
  }
}
