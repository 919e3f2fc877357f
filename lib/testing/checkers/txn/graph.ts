/** Directed graphs, and a search for cycles. */
import { getOrInsert } from "../../../util/get_or_insert.ts";
import { findCyclicComponents, Vertex } from "./components.ts";

/** A path, as a linked list from its end back to its start. */
interface Path<V, L> {
  end: V;
  /** The number of edges. */
  length: number;
  /** Absent if the path has no edges. */
  lastEdge?: { label: L; prefix: Path<V, L> };
}

/** A directed graph with vertices of type `V`, whose edges have labels of type `L`. */
export class Graph<V, L = void> {
  readonly #adjacency: Map<V, Map<V, L>> = new Map();

  /** Adds an edge. If the edge already exists, it keeps its original label. */
  add(from: V, to: V, label: L): void {
    const successors = getOrInsert(
      this.#adjacency,
      from,
      createMap<V, L>,
    );
    if (!successors.has(to)) successors.set(to, label);
  }

  /** Returns all edges. */
  *edges(): Iterable<[from: V, to: V]> {
    for (const [from, successors] of this.#adjacency) {
      for (const to of successors.keys()) yield [from, to];
    }
  }

  /** Whether a path of at least one edge leads from `from` to `to`. */
  reaches(from: V, to: V): boolean {
    return this.shortestPath(from, to) !== undefined;
  }

  /**
   * Returns the edge labels of a shortest cycle, or `undefined` if the graph is
   * acyclic.
   */
  shortestCycle(): L[] | undefined {
    let shortest: L[] | undefined;
    for (const vertex of this.cyclicComponents().flat()) {
      // Once a cycle is known, search only for strictly shorter cycles.
      const maxLength = shortest ? shortest.length - 1 : Infinity;
      const cycle = this.shortestPath(vertex, vertex, maxLength);
      if (cycle) shortest = cycle;
    }
    return shortest;
  }

  /**
   * Returns the edge labels of a shortest path, using breadth-first search. Returns
   * `undefined` if there is no path with 1 to `maxLength` edges.
   */
  shortestPath(from: V, to: V, maxLength = Infinity): L[] | undefined {
    // `from` starts unvisited, so that a path can return to it and form a cycle.
    const visited = new Set<V>();
    const queue: Path<V, L>[] = [{ end: from, length: 0 }];
    // The loop also visits the paths that it appends to the queue.
    for (const prefix of queue) {
      const length = prefix.length + 1;
      if (length > maxLength) break;
      for (const [end, label] of this.#adjacency.get(prefix.end) ?? []) {
        if (visited.has(end)) continue;
        visited.add(end);
        const path = { end, length, lastEdge: { label, prefix } };
        if (end === to) return collectLabels(path);
        queue.push(path);
      }
    }
    return undefined;
  }

  /** Returns the strongly connected components that contain a cycle. */
  cyclicComponents(): V[][] {
    // Only a vertex with outgoing edges can be on a cycle.
    const vertices = new Map<V, Vertex<V>>();
    for (const from of this.#adjacency.keys()) {
      vertices.set(from, new Vertex(from));
    }
    for (const [from, to] of this.edges()) {
      const source = vertices.get(from);
      const target = vertices.get(to);
      if (source && target) source.successors.push(target);
    }
    return findCyclicComponents(vertices.values());
  }
}

/** A shared factory, so that `Graph.add` doesn't allocate a closure for each edge. */
function createMap<Key, Value>(): Map<Key, Value> {
  return new Map();
}

/** Returns the labels of a path's edges, from its start to its end. */
function collectLabels<V, L>(path: Path<V, L>): L[] {
  const labels: L[] = [];
  for (let edge = path.lastEdge; edge; edge = edge.prefix.lastEdge) {
    labels.push(edge.label);
  }
  return labels.reverse();
}
