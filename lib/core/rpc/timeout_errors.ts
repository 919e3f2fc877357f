/**
 * Timeout errors that RPCs share, because creating an error takes longer than a
 * whole RPC.
 */
import { ErrorCode, RpcError } from "../../util/errors.ts";
import { getOrInsert } from "../../util/get_or_insert.ts";

/**
 * Bounds the cache, because destinations and timeouts may come from incoming
 * messages.
 */
const MAX_CACHE_SIZE = 10_000;
/**
 * A smaller maximum for when no RPCs are expiring, so that an idle node holds
 * little memory.
 */
const MAX_IDLE_CACHE_SIZE = 100;

/** A cache of frozen errors, keyed by timeout and destination. */
export class TimeoutErrors {
  readonly #errors = new Map<number, Map<string, RpcError>>();
  #count = 0;

  /** Returns the shared error, creating and caching it if necessary. */
  get(dest: string, timeoutMs: number): RpcError {
    const cached = this.#errors.get(timeoutMs)?.get(dest);
    if (cached !== undefined) return cached;
    this.clearIfOversized(MAX_CACHE_SIZE - 1); // makes room for one more
    const text = `no reply from ${dest} within ${timeoutMs} ms`;
    const error = Object.freeze(new RpcError(ErrorCode.timeout, text));
    getOrInsert(this.#errors, timeoutMs, () => new Map()).set(dest, error);
    this.#count++;
    return error;
  }

  /** Clears the whole cache if it holds more than `max` errors. */
  clearIfOversized(max = MAX_IDLE_CACHE_SIZE): void {
    if (this.#count <= max) return;
    this.#errors.clear();
    this.#count = 0;
  }
}
