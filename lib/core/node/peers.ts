/** Defines `node.peers` so that a program can shadow it with its own property. */

/**
 * Declares {@linkcode Node}'s `peers`. Only an abstract declaration lets a subclass
 * have a field or a getter of that name, with or without `override`.
 */
export abstract class NodePeers {
  /**
   * The ids of the other nodes, as a frozen list. Before `init`, the list is empty
   * and reading it logs a warning. A program may assign its own list, which
   * doesn't affect Gyre.
   */
  abstract get peers(): readonly string[];
  /** @ignore */
  abstract set peers(value: readonly string[]);
}

/**
 * Defines the `peers` accessor on a prototype at run time. If the class declared
 * the accessor, TypeScript would forbid subclasses to override it with a field.
 * Assigning to `peers` creates an ordinary property on the instance.
 */
export function definePeers<N>(
  prototype: N,
  getPeers: (node: N) => readonly string[],
): void {
  Object.defineProperty(prototype, "peers", {
    configurable: true,
    get(this: N) {
      return getPeers(this);
    },
    set(this: N, value: unknown) {
      Object.defineProperty(this, "peers", {
        value,
        writable: true,
        enumerable: true,
        configurable: true,
      });
    },
  });
}
