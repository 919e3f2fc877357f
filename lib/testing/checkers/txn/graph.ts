/** Directed graphs, and a search for cycles. */
import { findCyclicComponents, Vertex } from "./components.ts";

/** A path, as a linked list from its end back to its start. */
interface Path<V, L> {
  end: V;
  length: number;
  /** Absent if the path has no edges. */
  lastEdge?: { label: L; before: Path<V, L> };
}

/** A directed graph with vertices of type `V`, whose edges have labels of type `L`. */
export class Graph<V, L = void> {
  readonly #edges: Map<V, Map<V, L>> = new Map();

  /** Adds an edge, unless there is one between the two vertices already. */
  add(from: V, to: V, label: L): void {
    const next = this.#edges.get(from);
    if (next === undefined) this.#edges.set(from, new Map([[to, label]]));
    else if (!next.has(to)) next.set(to, label);
  }

  /** Returns all edges. */
  *edges(): Iterable<[from: V, to: V]> {
    for (const [from, next] of this.#edges) {
      for (const to of next.keys()) yield [from, to];
    }
  }

  /** Whether there is a path of at least one edge. */
  reaches(from: V, to: V): boolean {
    return this.shortestPath(from, to) !== undefined;
  }

  /** Returns the labels of a shortest cycle. */
  shortestCycle(): L[] | undefined {
    let shortest: L[] | undefined;
    for (const vertex of this.components().flat()) {
      const length = shortest?.length ?? Infinity;
      shortest = this.shortestPath(vertex, vertex, length - 1) ?? shortest;
    }
    return shortest;
  }

  /** Returns the labels of a shortest path of 1 to `maxLength` edges, by breadth-first search. */
  shortestPath(from: V, to: V, maxLength = Infinity): L[] | undefined {
    const visited = new Set<V>();
    const queue: Path<V, L>[] = [{ end: from, length: 0 }];
    for (const before of queue) {
      const length = before.length + 1;
      if (length > maxLength) break;
      for (const [end, label] of this.#edges.get(before.end) ?? []) {
        if (visited.has(end)) continue;
        visited.add(end);
        const path = { end, length, lastEdge: { label, before } };
        if (end === to) return collectLabels(path);
        queue.push(path);
      }
    }
    return undefined;
  }

  /** Returns the strongly connected components that contain a cycle. */
  components(): V[][] {
    // Only a vertex with outgoing edges can be on a cycle.
    const vertices = new Map<V, Vertex<V>>();
    for (const from of this.#edges.keys()) vertices.set(from, new Vertex(from));
    for (const [from, to] of this.edges()) {
      const source = vertices.get(from);
      const target = vertices.get(to);
      if (source && target) source.successors.push(target);
    }
    return findCyclicComponents(vertices.values());
  }
}

function collectLabels<V, L>(path: Path<V, L>): L[] {
  const labels: L[] = [];
  for (let edge = path.lastEdge; edge; edge = edge.before.lastEdge) {
    labels.push(edge.label);
  }
  return labels.reverse();
}
