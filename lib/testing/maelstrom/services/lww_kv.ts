/** Maelstrom's service `lww-kv`, in which the last write wins. */
import type { SendBody } from "../../../core/node/node.ts";
import type { Message } from "../../../core/rpc/message.ts";
import { canonical } from "../../../util/canonical.ts";
import type { Chooser } from "../../../util/random.ts";
import { evaluate, KV_TYPES, toClojureString } from "./kv_operations.ts";
import type { Service } from "./service.ts";

/** A value and the Lamport timestamp of its write. */
interface Version {
  timestamp: number;
  value: unknown;
}

/** One of the replicas of `lww-kv`. */
interface Replica {
  /** The Lamport timestamp of the replica's next write. */
  clock: number;
  /** The latest version of each key. Keys are canonical JSON. */
  values: Map<string, Version>;
}

/** Options of {@linkcode LwwKv}. */
export interface LwwKvOptions {
  /**
   * Whether replicas are merged. In all Maelstrom versions up to 0.2.4 they are
   * not: its `lww-kv` computes each merge and then discards it.
   *
   * @default {true}
   */
  merges?: boolean;
}

/**
 * `lww-kv`: an eventually consistent key-value store. Each request merges one
 * random replica into another, and is then served by a random replica. A merge
 * keeps the value with the later Lamport timestamp, and the source replica wins a
 * tie. Writes can therefore be lost, and reads can go back in time. Once writes
 * stop, the replicas eventually converge. A `cas` never creates a key.
 *
 * To match Maelstrom, {@linkcode maelstromServices} turns merging off. The replicas
 * then disagree until the same value is written to each replica.
 */
export class LwwKv implements Service {
  readonly #random: Chooser;
  readonly #replicas: Replica[];
  readonly #shouldMerge: boolean;

  /**
   * Creates an empty store.
   *
   * @param random Picks the replicas.
   * @param replicas The number of replicas.
   * @param options Whether replicas are merged.
   */
  constructor(random: Chooser, replicas = 2, options: LwwKvOptions = {}) {
    this.#random = random;
    this.#replicas = Array.from(
      { length: replicas },
      () => ({ clock: 0, values: new Map() }),
    );
    this.#shouldMerge = options.merges ?? true;
  }

  /**
   * Handles a request.
   *
   * @param request A `read`, `write` or `cas`. Other types get no reply: the result
   *   is then `undefined`, despite the declared type.
   */
  handle(request: Message): SendBody;
  // The public overload omits `undefined`, which only unsupported requests return.
  handle(request: Message): SendBody | undefined {
    if (!KV_TYPES.has(request.body.type)) return undefined;
    if (this.#shouldMerge) merge(this.#pickReplica(), this.#pickReplica());
    const replica = this.#pickReplica();
    const key = canonical(request.body["key"]);
    // Maelstrom's `lww-kv` ignores this field.
    const { create_if_not_exists: _, ...body } = request.body;
    const { reply, newValue } = evaluate(
      body,
      replica.values.get(key)?.value,
      toClojureString,
    );
    if (newValue !== undefined) {
      replica.values.set(key, { timestamp: replica.clock++, value: newValue });
    }
    return reply;
  }

  #pickReplica(): Replica {
    const replica = this.#replicas[this.#random.int(this.#replicas.length)];
    if (replica) return replica;
    throw new RangeError("Cannot handle a request: lww-kv has no replicas");
  }
}

/**
 * Copies each value of `from` into `to`, unless `to` has a newer value. Also advances
 * the clock of `to`, so that its next write is newer than the copied values.
 */
function merge(from: Replica, to: Replica): void {
  to.clock = Math.max(to.clock, from.clock);
  for (const [key, incoming] of from.values) {
    const existing = to.values.get(key);
    if (existing === undefined || incoming.timestamp >= existing.timestamp) {
      to.values.set(key, incoming);
    }
  }
}
