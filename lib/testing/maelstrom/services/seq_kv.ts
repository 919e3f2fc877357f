/** Maelstrom's service `seq-kv`. */
import type { SendBody } from "../../../core/node/node.ts";
import type { Message } from "../../../core/rpc/message.ts";
import { canonical } from "../../../util/canonical.ts";
import type { Chooser } from "../../../util/random.ts";
import { evaluate, KV_TYPES } from "./kv_operations.ts";
import type { Service } from "./service.ts";

/** A value of a key, and the number of the store's state that introduced it. */
interface Version {
  state: number;
  value: unknown;
}

/** The number of states that `seq-kv` remembers, including the newest, as in Maelstrom. */
const REMEMBERED_STATES = 32;

/**
 * `seq-kv`: a sequentially consistent key-value store. An operation that
 * changes nothing takes place in a random state between the last one that its
 * client saw and the newest. An operation that changes something takes place in
 * the newest state. A client therefore sees the states in order, but it may see
 * an old one. Reading again and again eventually returns the newest.
 *
 * Only the last 32 states are remembered. Maelstrom's `seq-kv` reads another,
 * newer state in place of a forgotten one. A client that is more than 32 states
 * behind can thus go back in time, and so can it here.
 */
export class SeqKv implements Service {
  readonly #random: Chooser;
  /** The versions of each key, oldest first. */
  readonly #versions: Map<string, Version[]> = new Map();
  /** The number of the last state that each client saw. */
  readonly #seen: Map<string, number> = new Map();
  /** The number of the newest state. Each update creates one. */
  #newest = 0;

  /**
   * Creates an empty store.
   *
   * @param random Picks the state.
   */
  constructor(random: Chooser) {
    this.#random = random;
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
    const key = canonical(request.body["key"]);
    const seen = this.#seen.get(request.src) ?? 0;
    const picked = seen + this.#random.int(this.#newest - seen + 1);
    const current = this.#valueIn(this.#toRememberedState(picked), key);
    const { reply, write } = evaluate(request.body, current);
    const isUnchanged = write === undefined ||
      (current !== undefined && canonical(write) === canonical(current));
    if (!isUnchanged) return this.#update(request, key);
    this.#seen.set(request.src, picked);
    return reply;
  }

  /** Executes an operation in the newest state. */
  #update(request: Message, key: string): SendBody {
    const current = this.#valueIn(this.#newest, key);
    const { reply, write } = evaluate(request.body, current);
    this.#newest++;
    this.#seen.set(request.src, this.#newest);
    if (write !== undefined) this.#addVersion(key, write);
    return reply;
  }

  #addVersion(key: string, value: unknown): void {
    const versions = this.#versions.get(key) ?? [];
    this.#versions.set(key, versions);
    versions.push({ state: this.#newest, value });
    // Drop the versions that were replaced before the oldest remembered state.
    const lastForgotten = this.#newest - REMEMBERED_STATES;
    while (versions[1] && versions[1].state <= lastForgotten) versions.shift();
  }

  /** Maps a forgotten state to the newer one that has taken its slot in Maelstrom's ring buffer. */
  #toRememberedState(state: number): number {
    return this.#newest - (this.#newest - state) % REMEMBERED_STATES;
  }

  #valueIn(state: number, key: string): unknown {
    const versions = this.#versions.get(key);
    return versions?.findLast((version) => version.state <= state)?.value;
  }
}
