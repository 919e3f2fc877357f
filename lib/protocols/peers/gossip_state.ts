/** The functions through which `Gossip` reaches the user's state. */
import { copyData } from "../../util/copy_data.ts";
import { requireSync } from "../../util/require_sync.ts";
import { toJson } from "../../util/to_json.ts";
import { isTrusted } from "../../util/trusted.ts";

/** The user's functions for the gossiped state. An update, or "delta", is a part of it. */
interface StateFunctions<D> {
  /** Adds an update to the state, and returns the part that was new. */
  merge(delta: D): D | undefined;
  /** Combines two updates into one. */
  join(a: D, b: D): D;
  /** Splits an update into several that each fit into a message. */
  split?(delta: D, maxParts: number): D[];
  /** Returns the whole state; `undefined` while it is empty. */
  full(): D | undefined;
}

/** The state that is gossiped. */
export interface GossipState<D> extends Required<StateFunctions<D>> {
  /** Copies updates, because the other functions may change or keep any update. */
  copy<T>(updates: T): T;
  /** Throws a `TypeError` if no message could carry a result of `merge`. */
  check(delta: D): void;
}

/**
 * Takes the functions from the options of `Gossip`, so that later changes to the
 * options have no effect. Each function throws a `TypeError` if it is async.
 */
export function toGossipState<D>(options: StateFunctions<D>): GossipState<D> {
  const { merge, join, split, full } = options;
  return {
    merge: (delta) => requireSync(merge.call(options, delta), "merge"),
    join: (a, b) => requireSync(join.call(options, a, b), "join"),
    split: (delta, maxParts) =>
      requireSync(split?.call(options, delta, maxParts), "split") ?? [delta],
    full: () => requireSync(full.call(options), "full"),
    // Copies are costly: each update joins a message, which is copied for each peer.
    copy: isTrusted(options) ? (updates) => updates : copyData,
    check: isTrusted(options) ? () => {} : (delta) => toJson(delta, "merge()"),
  };
}
