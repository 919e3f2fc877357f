/** Maelstrom's service `seq-kv`. */
import type { SendBody } from "../../../core/node/node.ts";
import type { Message } from "../../../core/rpc/message.ts";
import { canonical } from "../../../util/canonical.ts";
import { getOrInsert } from "../../../util/get_or_insert.ts";
import type { Chooser } from "../../../util/random.ts";
import { evaluate, KV_TYPES } from "./kv_operations.ts";
import type { Service } from "./service.ts";

/** A value of a key. `state` is the number of the first store state with this value. */
interface Version {
  state: number;
  value: unknown;
}

/**
 * The number of states that `seq-kv` remembers, including the newest, as in
 * Maelstrom.
 */
const REMEMBERED_STATE_COUNT = 32;
/** The number of the state in which the store is empty. */
const INITIAL_STATE = 0;

/**
 * `seq-kv`: a sequentially consistent key-value store. Each update creates a new
 * state of the store. Each operation is tried against a random state, no older than
 * the last state that its client saw. If it would change that state, it runs against
 * the newest state instead. A client therefore sees states in order, but its reads
 * may be stale. Repeated reads eventually return the newest value.
 *
 * As in Maelstrom, only the last 32 states are kept, and a read of a discarded
 * state is served from a newer state. A client that is 32 or more states behind
 * may therefore see a new value and then an older value.
 */
export class SeqKv implements Service {
  readonly #random: Chooser;
  /** The versions of each key, oldest first. */
  readonly #versions: Map<string, Version[]> = new Map();
  /** The number of the last state picked for each client, or created by it. */
  readonly #lastSeenStates: Map<string, number> = new Map();
  /** The number of the newest state. Each update increments it. */
  #newestState: number = INITIAL_STATE;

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
   * @param request A `read`, `write` or `cas`. Other types get no reply: the result
   *   is then `undefined`, despite the declared type.
   */
  handle(request: Message): SendBody;
  // The public overload omits `undefined`, which only unsupported requests return.
  handle(request: Message): SendBody | undefined {
    if (!KV_TYPES.has(request.body.type)) return undefined;
    const key = canonical(request.body["key"]);
    const pickedState = this.#pickState(request.src);
    const pickedValue = this.#valueIn(
      this.#toRememberedState(pickedState),
      key,
    );
    const { reply, newValue } = evaluate(request.body, pickedValue);
    if (changesValue(pickedValue, newValue)) return this.#update(request, key);
    this.#lastSeenStates.set(request.src, pickedState);
    return reply;
  }

  /** Picks a random state that is no older than the last state that a client saw. */
  #pickState(client: string): number {
    const lastSeen = this.#lastSeenStates.get(client) ?? INITIAL_STATE;
    return lastSeen + this.#random.int(this.#newestState - lastSeen + 1);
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
    const versions = getOrInsert(this.#versions, key, () => []);
    versions.push({ state: this.#newestState, value });
    // Drop the versions that were replaced before the oldest remembered state.
    const lastForgotten = this.#newestState - REMEMBERED_STATE_COUNT;
    while (isOldestSuperseded(versions, lastForgotten)) versions.shift();
  }

  /**
   * Maps a forgotten state to the newer one that has taken its slot in Maelstrom's
   * ring buffer. A remembered state maps to itself.
   */
  #toRememberedState(state: number): number {
    const age = this.#newestState - state;
    return this.#newestState - (age % REMEMBERED_STATE_COUNT);
  }

  #valueIn(state: number, key: string): unknown {
    const versions = this.#versions.get(key);
    return versions?.findLast((version) => version.state <= state)?.value;
  }
}

/**
 * Whether an operation changes a key. `current` is `undefined` if the key doesn't
 * exist, and `newValue` is `undefined` if the operation writes nothing.
 */
function changesValue(current: unknown, newValue: unknown): boolean {
  if (newValue === undefined) return false;
  // `canonical` treats `undefined` as `null`, but writing `null` creates the key.
  return current === undefined || canonical(newValue) !== canonical(current);
}

/** Whether a key's oldest version had already been replaced in the given state. */
function isOldestSuperseded(
  versions: readonly Version[],
  state: number,
): boolean {
  const successor = versions[1];
  return successor !== undefined && successor.state <= state;
}
