/** Maelstrom's service `seq-kv`. */
import type { SendBody } from "../../../core/node/node.ts";
import type { Message } from "../../../core/rpc/message.ts";
import { canonical } from "../../../util/canonical.ts";
import type { Chooser } from "../../../util/random.ts";
import { evaluate, KV_TYPES } from "./kv_operations.ts";
import type { Service } from "./service.ts";

/** A value of a key. `state` is the number of the first store state with this value. */
interface Version {
  state: number;
  value: unknown;
}

/** The number of states that `seq-kv` remembers, including the newest, as in Maelstrom. */
const REMEMBERED_STATE_COUNT = 32;

/**
 * `seq-kv`: a sequentially consistent key-value store. Each update creates a new
 * state of the store. An operation that changes nothing runs against a random
 * state, no older than the last state that its client saw. Any other operation runs
 * against the newest state. A client therefore sees states in order, but its reads
 * may be stale. Repeated reads eventually return the newest value.
 *
 * As in Maelstrom, only the last 32 states are kept, and a read of a discarded
 * state is served from a newer state. A client that is more than 32 states behind
 * may therefore see a new value and then an older value.
 */
export class SeqKv implements Service {
  readonly #random: Chooser;
  /** The versions of each key, oldest first. */
  readonly #versions: Map<string, Version[]> = new Map();
  /** The number of the last state that each client saw. */
  readonly #lastSeenStates: Map<string, number> = new Map();
  /** The number of the newest state. Each update increments it. */
  #newestState = 0;

  /**
   * Creates an empty store.
   *
   * @param random Picks the state that each request sees.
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
  // The public overload omits `undefined`, which only unsupported requests return.
  handle(request: Message): SendBody | undefined {
    if (!KV_TYPES.has(request.body.type)) return undefined;
    const key = canonical(request.body["key"]);
    const seen = this.#lastSeenStates.get(request.src) ?? 0;
    const pickedState = seen + this.#random.int(this.#newestState - seen + 1);
    const current = this.#valueIn(this.#toRememberedState(pickedState), key);
    const { reply, newValue } = evaluate(request.body, current);
    const isUnchanged = newValue === undefined ||
      (current !== undefined && canonical(newValue) === canonical(current));
    if (!isUnchanged) return this.#update(request, key);
    this.#lastSeenStates.set(request.src, pickedState);
    return reply;
  }

  /**
   * Runs an operation against the newest state. This creates a new state, even if
   * the operation fails.
   */
  #update(request: Message, key: string): SendBody {
    const current = this.#valueIn(this.#newestState, key);
    const { reply, newValue } = evaluate(request.body, current);
    this.#newestState++;
    this.#lastSeenStates.set(request.src, this.#newestState);
    if (newValue !== undefined) this.#addVersion(key, newValue);
    return reply;
  }

  #addVersion(key: string, value: unknown): void {
    const versions = this.#versions.get(key) ?? [];
    this.#versions.set(key, versions);
    versions.push({ state: this.#newestState, value });
    // Drop the versions that were replaced before the oldest remembered state.
    const lastForgotten = this.#newestState - REMEMBERED_STATE_COUNT;
    while (versions[1] && versions[1].state <= lastForgotten) versions.shift();
  }

  /** Maps a forgotten state to the newer one that has taken its slot in Maelstrom's ring buffer. */
  #toRememberedState(state: number): number {
    return this.#newestState -
      (this.#newestState - state) % REMEMBERED_STATE_COUNT;
  }

  #valueIn(state: number, key: string): unknown {
    const versions = this.#versions.get(key);
    return versions?.findLast((version) => version.state <= state)?.value;
  }
}
