/** Finds the strongly connected components of large directed graphs. */

/**
 * A vertex and its edges. A graph can be searched only once, because the search
 * keeps its state here.
 */
export class Vertex<T> {
  readonly value: T;
  readonly successors: Vertex<T>[] = [];
  /** The vertex's place in the order of the search, from 1; 0 until it is visited. */
  order = 0;
  /** The lowest `order` on the stack that is known to be reachable from here. */
  lowLink = 0;
  /** The index of the next successor to follow. */
  nextEdge = 0;
  isOnStack = false;

  constructor(value: T) {
    this.value = value;
  }
}

/**
 * Returns the values of each strongly connected component that contains a cycle.
 * This is Tarjan's algorithm without recursion, because a path may be long enough
 * to overflow the call stack.
 */
export function findCyclicComponents<T>(vertices: Iterable<Vertex<T>>): T[][] {
  const components: T[][] = [];
  /** The visited vertices that belong to no component yet. */
  const stack: Vertex<T>[] = [];
  /** The path of the depth-first search. */
  const path: Vertex<T>[] = [];
  let visited = 0;

  function enter(vertex: Vertex<T>): void {
    visited++;
    vertex.order = visited;
    vertex.lowLink = visited;
    vertex.isOnStack = true;
    stack.push(vertex);
    path.push(vertex);
  }

  function leave(vertex: Vertex<T>): void {
    path.pop();
    const parent = path.at(-1);
    if (parent) parent.lowLink = Math.min(parent.lowLink, vertex.lowLink);
    const startsComponent = vertex.lowLink === vertex.order;
    if (!startsComponent) return;
    const members = stack.splice(stack.lastIndexOf(vertex));
    for (const member of members) member.isOnStack = false;
    const hasCycle = members.length > 1 || vertex.successors.includes(vertex);
    if (hasCycle) components.push(members.map(({ value }) => value));
  }

  for (const root of vertices) {
    if (root.order === 0) enter(root);
    for (let vertex = path.at(-1); vertex; vertex = path.at(-1)) {
      const next = vertex.successors[vertex.nextEdge];
      vertex.nextEdge++;
      if (next === undefined) leave(vertex);
      else if (next.order === 0) enter(next);
      else if (next.isOnStack) {
        vertex.lowLink = Math.min(vertex.lowLink, next.order);
      }
    }
  }
  return components;
}
