/** The property `peers` of a node, which a program may replace by its own. */

/**
 * Declares {@linkcode Node}'s `peers`. Only an abstract declaration lets a subclass
 * have a field or a getter of that name, with or without `override`.
 */
export abstract class NodePeers {
  /** The ids of the other nodes. Empty before `init`; reading them then logs a warning. A program may assign a list of its own, which Gyre doesn't use. */
  abstract get peers(): readonly string[];
  /** @ignore */
  abstract set peers(value: readonly string[]);
}

/** Implements that declaration for a class, without the compiler seeing it. */
export function definePeers<N>(
  prototype: N,
  read: (node: N) => readonly string[],
): void {
  Object.defineProperty(prototype, "peers", {
    configurable: true,
    get(this: N) {
      return read(this);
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
