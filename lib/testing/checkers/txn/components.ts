/** Finds the strongly connected components of large directed graphs. */

/** The `visitNumber` and `lowLink` of a vertex that the search has not reached. */
const UNVISITED = 0;

/**
 * A vertex and its outgoing edges. The search stores its state in the vertices, so a
 * graph can be searched only once.
 */
export class Vertex<T> {
  readonly value: T;
  readonly successors: Vertex<T>[] = [];
  /** The 1-based position in depth-first order. */
  visitNumber = UNVISITED;
  /**
   * The lowest `visitNumber` of any vertex on the stack known to be reachable
   * from here.
   */
  lowLink = UNVISITED;
  /** The index in `successors` of the next edge to follow. */
  nextSuccessorIndex = 0;
  /** Whether the vertex has been visited but not yet assigned to a component. */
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
  /** The visited vertices that have not been assigned to a component yet. */
  const stack: Vertex<T>[] = [];
  /** The path from the root to the current vertex. It replaces the call stack. */
  const path: Vertex<T>[] = [];
  let visitedCount = 0;

  function enter(vertex: Vertex<T>): void {
    visitedCount++;
    vertex.visitNumber = visitedCount;
    vertex.lowLink = visitedCount;
    vertex.isOnStack = true;
    stack.push(vertex);
    path.push(vertex);
  }

  function leave(vertex: Vertex<T>): void {
    path.pop();
    const parent = path.at(-1);
    if (parent) parent.lowLink = Math.min(parent.lowLink, vertex.lowLink);
    // A vertex that reaches nothing below it on the stack is the first of its
    // component. The vertices above it are the other members.
    const isComponentRoot = vertex.lowLink === vertex.visitNumber;
    if (!isComponentRoot) return;
    const members = stack.splice(stack.lastIndexOf(vertex));
    for (const member of members) member.isOnStack = false;
    const hasCycle = members.length > 1 || vertex.successors.includes(vertex);
    if (hasCycle) components.push(members.map(({ value }) => value));
  }

  for (const root of vertices) {
    if (root.visitNumber === UNVISITED) enter(root);
    for (let vertex = path.at(-1); vertex; vertex = path.at(-1)) {
      const next = vertex.successors[vertex.nextSuccessorIndex];
      vertex.nextSuccessorIndex++;
      if (next === undefined) {
        leave(vertex);
      } else if (next.visitNumber === UNVISITED) {
        enter(next);
      } else if (next.isOnStack) {
        vertex.lowLink = Math.min(vertex.lowLink, next.visitNumber);
      }
    }
  }
  return components;
}
