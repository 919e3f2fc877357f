/** Maelstrom's service `lww-kv`, in which the last write wins. */
import type { SendBody } from "../../../core/node/node.ts";
import type { Message } from "../../../core/rpc/message.ts";
import { canonical } from "../../../util/canonical.ts";
import type { Chooser } from "../../../util/random.ts";
import { evaluate, KV_TYPES, toClojureString } from "./kv_operations.ts";
import type { Service } from "./service.ts";

/** One of the replicas of `lww-kv`. */
interface Replica {
  /** The Lamport time of its next write. */
  clock: number;
  values: Map<string, { time: number; value: unknown }>;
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
 * random replica into another and then goes to a random replica. Of two values,
 * the one with the later Lamport timestamp stays. At equal timestamps, the value
 * of the replica that is merged into the other stays. Writes can therefore get
 * lost, and reads can go back in time. Once writing stops, the replicas
 * eventually agree. A `cas` creates no key.
 *
 * The `lww-kv` of {@linkcode maelstromServices} never merges, as Maelstrom's
 * doesn't: its replicas stay different until the same value is written to each.
 */
export class LwwKv implements Service {
  readonly #random: Chooser;
  readonly #replicas: Replica[];
  readonly #merges: boolean;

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
    this.#merges = options.merges ?? true;
  }

  /**
   * Handles a request.
   *
   * @param request A `read`, `write` or `cas`. Requests of other types get no reply.
   */
  handle(request: Message): SendBody;
  // The signature above spares callers with a supported request a check for `undefined`.
  handle(request: Message): SendBody | undefined {
    if (!KV_TYPES.has(request.body.type)) return undefined;
    if (this.#merges) merge(this.#pickReplica(), this.#pickReplica());
    const replica = this.#pickReplica();
    const key = canonical(request.body["key"]);
    // Maelstrom's `lww-kv` ignores this field.
    const { create_if_not_exists: _, ...body } = request.body;
    const { reply, write } = evaluate(
      body,
      replica.values.get(key)?.value,
      toClojureString,
    );
    if (write !== undefined) {
      replica.values.set(key, { time: replica.clock++, value: write });
    }
    return reply;
  }

  #pickReplica(): Replica {
    const replica = this.#replicas[this.#random.int(this.#replicas.length)];
    if (replica) return replica;
    throw new RangeError("Cannot handle a request: lww-kv has no replicas");
  }
}

/** Merges one replica into another. */
function merge(from: Replica, to: Replica): void {
  to.clock = Math.max(to.clock, from.clock);
  for (const [key, value] of from.values) {
    const replaced = to.values.get(key);
    if (replaced === undefined || value.time >= replaced.time) {
      to.values.set(key, value);
    }
  }
}
