/** Directed graphs, and a search for cycles. */

/** A directed graph whose edges have labels. */
export class Graph<V, L> {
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
    return this.way(from, to) !== undefined;
  }

  /** Returns the labels of a shortest cycle. */
  shortestCycle(): L[] | undefined {
    let shortest: L[] | undefined;
    for (const vertex of this.components().flat()) {
      const length = shortest?.length ?? Infinity;
      shortest = this.way(vertex, vertex, length - 1) ?? shortest;
    }
    return shortest;
  }

  /** Returns the labels of a shortest path of at least one edge, and at most `length`. */
  way(from: V, to: V, length = Infinity): L[] | undefined {
    const cameBy = new Map<V, { from: V; label: L }>();
    const queue = [from];
    let far = queue.length; // from here on in the queue it is one edge more
    for (let i = 0; i < queue.length; i++) {
      if (i === far) {
        far = queue.length;
        length--;
      }
      if (length < 1) break;
      const vertex = queue[i]!;
      for (const [next, label] of this.#edges.get(vertex) ?? []) {
        if (cameBy.has(next)) continue;
        cameBy.set(next, { from: vertex, label });
        queue.push(next);
        if (next !== to) continue;
        const way = [label];
        for (let at: V = vertex; at !== from; at = cameBy.get(at)!.from) {
          way.push(cameBy.get(at)!.label);
        }
        return way.reverse();
      }
    }
    return undefined;
  }

  /** Returns the strongly connected components that contain a cycle. */
  components(): V[][] {
    const vertices = [...this.#edges.keys()];
    const numbers = new Map(vertices.map((vertex, i) => [vertex, i]));
    const edges = new EdgeList();
    for (const [from, to] of this.edges()) {
      const number = numbers.get(to);
      // A vertex without outgoing edges is on no cycle.
      if (number !== undefined) edges.add(numbers.get(from)!, number);
    }
    return edges.components(vertices.length)
      .map((component) => component.map((number) => vertices[number]!));
  }
}

/** The edges of a large graph, whose vertices are numbers from 0. */
export class EdgeList {
  readonly #from: number[] = [];
  readonly #to: number[] = [];

  /** Adds an edge. */
  add(from: number, to: number): void {
    this.#from.push(from);
    this.#to.push(to);
  }

  /**
   * Returns the strongly connected components that contain a cycle (Tarjan's
   * algorithm). There is no recursion, because a chain of transactions may be as
   * long as the history.
   *
   * @param count The number of vertices.
   */
  components(count: number): number[][] {
    const { next, first } = this.#byVertex(count);
    const components: number[][] = [];
    const numbers = new Int32Array(count); // 0 before a vertex is visited
    const lowest = new Int32Array(count);
    const onStack = new Uint8Array(count);
    const edge = first.slice(0, count);
    const stack: number[] = [];
    const path: number[] = [];
    let visited = 0;
    const enter = (vertex: number) => {
      numbers[vertex] = lowest[vertex] = ++visited;
      onStack[vertex] = 1;
      stack.push(vertex);
      path.push(vertex);
    };
    const lower = (vertex: number, number: number) => {
      if (number < lowest[vertex]!) lowest[vertex] = number;
    };
    for (let root = 0; root < count; root++) {
      if (numbers[root] === 0) enter(root);
      while (path.length > 0) {
        const vertex = path.at(-1)!;
        if (edge[vertex]! < first[vertex + 1]!) {
          const to = next[edge[vertex]!++]!;
          if (numbers[to] === 0) enter(to);
          else if (onStack[to]) lower(vertex, numbers[to]!);
          continue;
        }
        path.pop();
        if (path.length > 0) lower(path.at(-1)!, lowest[vertex]!);
        if (lowest[vertex] !== numbers[vertex]) continue;
        const component = stack.splice(stack.lastIndexOf(vertex));
        for (const one of component) onStack[one] = 0;
        const isCycle = component.length > 1 ||
          next.subarray(first[vertex], first[vertex + 1]).includes(vertex);
        if (isCycle) components.push(component);
      }
    }
    return components;
  }

  /** Returns the targets of all edges, ordered by vertex, and the index of each vertex's first one. */
  #byVertex(count: number): { next: Int32Array; first: Int32Array } {
    const first = new Int32Array(count + 1);
    for (const from of this.#from) first[from + 1]!++;
    for (let i = 0; i < count; i++) first[i + 1]! += first[i]!;
    const free = first.slice();
    const next = new Int32Array(this.#to.length);
    this.#from.forEach((from, i) => next[free[from]!++] = this.#to[i]!);
    return { next, first };
  }
}
