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

/** The edges of a graph. Those by time are implicit, because there can be O(n²) of them. */
interface Edges {
  /** The dependencies that follow from reads and writes. */
  byData: Dependency[];
  /** The transactions whose order in real time counts. */
  byRealTime: HistoryEntry[];
  /** The transactions whose order within their process counts. */
  byProcess: HistoryEntry[];
}

/** A transaction, or a point in time between transactions. */
type GraphVertex = Vertex<HistoryEntry | "moment">;

/** The dependencies between the transactions of a history. */
export class Dependencies {
  readonly #byData: Dependency[] = [];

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
    if (from !== to) this.#byData.push({ kind, from, to, label, key });
  }

  /**
   * Finds the most severe prohibited cycle in each strongly connected component.
   *
   * @param possible The transactions that have or may have happened.
   */
  findCycles(
    possible: HistoryEntry[],
    prohibited: ReadonlySet<Anomaly>,
  ): FoundCycle[] {
    // `G0`, a cycle of writes, is prohibited by every model. So its variants tell
    // which orders in time the models respect.
    const edges: Edges = {
      byData: this.#byData,
      byRealTime: prohibited.has("G0-realtime") ? possible : [],
      byProcess: prohibited.has("G0-process")
        ? possible.filter(({ status }) => status === "ok")
        : [],
    };
    return splitByComponent(edges)
      .map((part) => findMostSevereCycle(listDependencies(part), prohibited))
      .filter((cycle) => cycle !== undefined);
  }
}

/** Returns the edges within each strongly connected component that has a cycle. */
function splitByComponent(edges: Edges): Edges[] {
  const parts: Edges[] = [];
  const partByMember = new Map<GraphVertex["value"], Edges>();
  for (const members of findCyclicComponents(buildVertices(edges))) {
    const part: Edges = { byData: [], byRealTime: [], byProcess: [] };
    parts.push(part);
    for (const member of members) partByMember.set(member, part);
  }
  for (const dependency of edges.byData) {
    const part = partByMember.get(dependency.from);
    if (part && part === partByMember.get(dependency.to)) {
      part.byData.push(dependency);
    }
  }
  for (const entry of edges.byRealTime) {
    partByMember.get(entry)?.byRealTime.push(entry);
  }
  for (const entry of edges.byProcess) {
    partByMember.get(entry)?.byProcess.push(entry);
  }
  return parts;
}

/** Makes the dependencies by time explicit. */
function listDependencies(
  { byData, byRealTime, byProcess }: Edges,
): Dependency[] {
  const dependencies = [...byData];
  const label = "was answered before the start of";
  for (const [from, to] of realTimeOrder(byRealTime)) {
    dependencies.push({ kind: "realtime", from, to, label });
  }
  for (const [from, to] of processOrder(byProcess)) {
    dependencies.push({ kind: "process", from, to, label });
  }
  return dependencies;
}

/** Returns the transactions' vertices, linked by all edges. */
function buildVertices(
  { byData, byRealTime, byProcess }: Edges,
): Iterable<GraphVertex> {
  const vertices = new Map<HistoryEntry, GraphVertex>();
  function getOrAddVertex(entry: HistoryEntry): GraphVertex {
    let vertex = vertices.get(entry);
    if (vertex === undefined) {
      vertex = new Vertex(entry);
      vertices.set(entry, vertex);
    }
    return vertex;
  }
  for (const { from, to } of byData) {
    getOrAddVertex(from).successors.push(getOrAddVertex(to));
  }
  for (const [from, to] of processOrder(byProcess)) {
    getOrAddVertex(from).successors.push(getOrAddVertex(to));
  }
  for (const entry of byRealTime) getOrAddVertex(entry);
  linkInRealTime(byRealTime, getOrAddVertex);
  return vertices.values();
}

/**
 * Adds the order in real time with only a few edges per transaction. Extra vertices
 * stand for moments: a transaction leads to the moment of its end, and a moment leads
 * to the next moment and to the transactions that start in between.
 */
function linkInRealTime(
  entries: readonly HistoryEntry[],
  vertexOf: (entry: HistoryEntry) => GraphVertex,
): void {
  let moment: GraphVertex = new Vertex("moment");
  for (const { entry, isStart } of startsAndEnds(entries)) {
    if (isStart) {
      moment.successors.push(vertexOf(entry));
      continue;
    }
    // Ends share a moment unless a transaction has started between them.
    if (moment.successors.length > 0) {
      const next: GraphVertex = new Vertex("moment");
      moment.successors.push(next);
      moment = next;
    }
    vertexOf(entry).successors.push(moment);
  }
}
