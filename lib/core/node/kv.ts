/** A client for Maelstrom's key-value stores. */
import { optionsOrEmpty } from "../../util/call_form.ts";
import { canonical } from "../../util/canonical.ts";
import { copyData } from "../../util/copy_data.ts";
import { ErrorCode, RpcError } from "../../util/errors.ts";
import { isThenable } from "../../util/guard.ts";
import { stringifyJson } from "../../util/json.ts";
import { toJson } from "../../util/to_json.ts";
import type {
  ReadOptions,
  RetryOptions,
  RpcCaller,
  RpcOptions,
} from "./call_options.ts";
import { KV_FORMS } from "./kv_forms.ts";
import { retry } from "./retry.ts";
import { withCallSite } from "./watcher.ts";
import { awaitWithinLimits, TIMED_OUT } from "./within_limits.ts";

/** Maelstrom's key-value stores. */
export type KvService = "lin-kv" | "seq-kv" | "lww-kv";

/** The key of a value. */
export type Key = string | number | bigint;

/**
 * A client for one of Maelstrom's key-value stores. Operations fail with an
 * {@linkcode RpcError}. If it is `definite`, nothing has changed and never will.
 * Otherwise, for example after a timeout, the value may have changed or may still
 * change. Only {@linkcode Kv.update} retries; wrap other operations in `retry`.
 *
 * Consistency:
 *
 * - `lin-kv` is linearizable: a read returns the latest value.
 * - `seq-kv` is sequentially consistent: all clients see the same changes in the
 *   same order, but a read may return an old value. Later reads catch up: on
 *   average the fifth returns the latest value. A client that changes something
 *   sees all earlier changes. `read(key, { sync: true })` therefore first writes a new
 *   value to the node's own key, `sync <node id>`, which costs one more RPC.
 * - `lww-kv` loses writes. Each request goes to one of two replicas, which don't
 *   exchange their values. Its compare-and-set can't create keys.
 *
 * `readOr` and `update` treat a value of `null` as missing. For high contention,
 * see the counter with one key per node in `docs/nodes/recipes.md`.
 *
 * @example A counter for few clients: if several nodes `update` a key at once, one succeeds and the others retry
 * ```ts
 * import { TestNode } from "@gyre/node/testing";
 * import { assertEquals } from "@std/assert";
 *
 * const test = new TestNode((node) => {
 *   const kv = node.kv<number>("seq-kv");
 *   node.on<{ delta: number }>("add", async ({ body }, limits) => {
 *     await kv.update("sum", (sum = 0) => sum + body.delta, limits);
 *     return {};
 *   });
 *   node.on("read", async (_, limits) => ({
 *     value: await kv.readOr("sum", 0, { ...limits, sync: true }),
 *   }));
 * });
 * for (const delta of [3, 4]) {
 *   await test.deliver({ src: "c1", body: { type: "add", msg_id: 1, delta } });
 * }
 * await test.deliver({ src: "c1", body: { type: "read", msg_id: 2 } });
 * assertEquals(test.sent().at(-1)?.body.value, 7);
 * ```
 *
 * @typeParam V The type of the values: any JSON.
 */
export class Kv<V = unknown> {
  readonly #node: RpcCaller;
  readonly #service: KvService;

  /**
   * Creates a client; `node.kv(service)` is shorter.
   *
   * @param node The node that sends the requests.
   * @param service The store's id.
   */
  constructor(node: RpcCaller, service: KvService) {
    KV_FORMS.create.check(arguments, node);
    this.#node = node;
    this.#service = service;
  }

  /**
   * Returns the value of a key.
   *
   * @param options RPC options, plus `sync` to require the latest value.
   * @throws {RpcError} The key does not exist (code 20), or the read failed.
   */
  async read(key: Key, options: ReadOptions = {}): Promise<V> {
    KV_FORMS.read.check(arguments, this.#node);
    const { sync = false, ...rpcOptions } = withCallSite(
      optionsOrEmpty(options),
    );
    if (sync) {
      key = copyData(key); // the caller may change it during the wait
      await this.#catchUp(rpcOptions);
    }
    const { value } = await this.#request<{ value: V }>(
      { type: "read", key },
      rpcOptions,
    );
    return value;
  }

  /**
   * Returns the value of a key, or a fallback if the key does not exist or its
   * value is `null`.
   *
   * @param fallback The result for a key without a value. It is returned itself,
   * not as a copy.
   * @param options Options of {@linkcode Kv.read}.
   * @throws {RpcError} The read failed.
   */
  async readOr<F>(
    key: Key,
    fallback: F,
    options?: ReadOptions,
  ): Promise<V | F> {
    KV_FORMS.readOr.check(arguments, this.#node);
    try {
      return await this.read(key, optionsOrEmpty(options)) ?? fallback;
    } catch (error) {
      if (hasCode(error, ErrorCode.keyDoesNotExist)) return fallback;
      throw error;
    }
  }

  /**
   * Sets the value of a key.
   *
   * @param options The RPC's timeout, deadline and abort signal.
   * @throws {RpcError} The write failed. Unless the error is definite, the
   * change may have been applied.
   */
  async write(key: Key, value: V, options?: RpcOptions): Promise<void> {
    KV_FORMS.write.check(arguments, this.#node);
    await this.#request({ type: "write", key, value }, options);
  }

  /**
   * Compares and sets: replaces the value of a key if it is the expected one.
   *
   * @param from The expected value.
   * @param to The new value.
   * @param options The RPC's timeout, deadline and abort signal.
   * @throws {RpcError} The key has a different value (code 22) or does not
   * exist (20), or the request failed. Unless the error is definite, the change
   * may have been applied.
   */
  async cas(key: Key, from: V, to: V, options?: RpcOptions): Promise<void> {
    KV_FORMS.cas.check(arguments, this.#node);
    await this.#request({ type: "cas", key, from, to }, options);
  }

  /**
   * Sets the value of a key that does not exist. It is idempotent.
   *
   * @param options The RPC's timeout, deadline and abort signal.
   * @returns Whether the key has this value now. If several nodes try different
   * values, one of them gets `true`.
   * @throws {RpcError} The request failed. Unless the error is definite, the
   * change may have been applied. `lww-kv` can't create keys (code 20).
   */
  async createIfNotExists(
    key: Key,
    value: V,
    options?: RpcOptions,
  ): Promise<boolean> {
    KV_FORMS.createIfNotExists.check(arguments, this.#node);
    try {
      // With `from` equal to `to`, an existing key never changes, and a repeat succeeds.
      await this.#casOrCreate(key, value, value, options);
      return true;
    } catch (error) {
      if (hasCode(error, ErrorCode.preconditionFailed)) return false;
      throw error;
    }
  }

  /**
   * Applies a function to the value of a key, using a read and a compare-and-set.
   * If another client changes the value in between, the update is retried with the
   * backoff and limits of {@linkcode retry}. On success, the change has been
   * applied exactly once. After a definite error, it has not been applied and never
   * will be. (`lww-kv` guarantees neither.)
   *
   * If the reply to a compare-and-set is lost, no later read can tell whether it
   * happened. The update then fails with an indefinite error. An `idempotent`
   * update, such as adding to a set, is retried instead.
   *
   * @param fn Returns the new value for the current one, or for `undefined` if
   * there is none. It may be called several times. If it returns an equal
   * value, nothing is written. An error that it throws ends the update. It may
   * change its argument, which is a copy. It may be async. If it exceeds a time
   * limit, the update fails with the definite error 14.
   * @param options Options of {@linkcode retry}.
   * @returns The new value.
   * @throws {TypeError} JSON can't represent the result of `fn`, such as `NaN`.
   * @throws {RpcError} The update failed. Unless the error is definite, the
   * change may have been applied.
   */
  async update(
    key: Key,
    fn: (value: V | undefined) => V | PromiseLike<V>,
    options: RetryOptions = {},
  ): Promise<V> {
    KV_FORMS.update.check(arguments, this.#node);
    key = copyData(key); // the caller may change it between the requests
    options = optionsOrEmpty(options);
    const { retryIf = (_, byDefault) => byDefault } = options;
    // An error of `fn` ends the update, even if its code would allow a retry.
    let computeError: unknown;
    function fail(error: unknown): never {
      computeError = error;
      throw error;
    }
    const node = this.#node;
    function compute(from: V | undefined, limits: RpcOptions): V | Promise<V> {
      const accept = (to: V | typeof TIMED_OUT): V => {
        if (to === TIMED_OUT) {
          const text =
            "nothing was changed: the function of update has not returned in time";
          throw new RpcError(ErrorCode.abort, text);
        }
        checkFinite(to, from);
        toJson(to, "value"); // an update to `{}` would seem to change nothing
        return copyData(to); // `fn` may keep its result, and change it later
      };
      try {
        // `fn` may mutate its argument, but the compare-and-set needs the original.
        const to = fn(copyData(from));
        if (!isThenable(to)) return accept(to);
        const result = awaitWithinLimits(node, to as PromiseLike<V>, limits);
        return result.then(accept).catch(fail);
      } catch (error) {
        fail(error);
      }
    }
    const attempt = (rpcOptions: RpcOptions) =>
      this.#tryUpdate(key, compute, rpcOptions);
    return await retry(this.#node, attempt, {
      ...withCallSite(options),
      retryIf: (error, byDefault) =>
        error !== computeError && retryIf(error, byDefault),
    });
  }

  /**
   * Makes one read-modify-write attempt. Conflicts and indefinite read errors are
   * converted to the retryable code 14 (abort).
   */
  async #tryUpdate(
    key: Key,
    compute: (value: V | undefined, limits: RpcOptions) => V | Promise<V>,
    options: RpcOptions,
  ): Promise<V> {
    const from = await this.readOr(key, undefined, options).catch((error) => {
      throw isIndefinite(error) ? toRetryableError(error) : error; // a read changes nothing
    });
    const computed = compute(from, options);
    // Awaiting a plain value would reorder the node's work, and change seeded runs.
    const to = computed instanceof Promise ? await computed : computed;
    if (canonical(to) === canonical(from)) return to;
    try {
      // The expected value `null` makes the creation fail if the key now has a value.
      if (from === undefined) await this.#casOrCreate(key, null, to, options);
      else await this.cas(key, from, to, options);
    } catch (error) {
      const hasChanged = hasCode(error, ErrorCode.preconditionFailed);
      // If a creation fails with this code, the store can't create keys, so a
      // retry is futile.
      const hasVanished = from !== undefined &&
        hasCode(error, ErrorCode.keyDoesNotExist);
      throw hasChanged || hasVanished ? toRetryableError(error) : error;
    }
    return to;
  }

  /**
   * Makes `seq-kv` return the latest values to this node, by writing to a dummy key.
   * `lin-kv` always returns them, and `lww-kv` can't guarantee them.
   */
  async #catchUp(options: RpcOptions): Promise<void> {
    if (this.#service === "lin-kv") return;
    if (this.#service === "lww-kv") {
      throw new RpcError(
        ErrorCode.notSupported,
        "lww-kv does not support `sync`; use seq-kv or lin-kv",
      );
    }
    const value = [this.#node.now(), this.#node.random()]; // unique, so the write is a real change
    const key = `sync ${this.#node.nodeId}`;
    await this.#request({ type: "write", key, value }, options);
  }

  async #casOrCreate(
    key: Key,
    from: V | null,
    to: V,
    options: RpcOptions | undefined,
  ): Promise<void> {
    const body = { type: "cas", key, from, to, create_if_not_exists: true };
    await this.#request(body, options);
  }

  #request<R>(
    body: { type: string; key: Key; [field: string]: unknown },
    options: RpcOptions | undefined,
  ): Promise<R> {
    const rpcOptions = optionsOrEmpty(options);
    // The service's reply is trusted to have the fields that Maelstrom documents.
    return this.#node.rpc(this.#service, body, rpcOptions) as Promise<R>;
  }
}

/**
 * Rejects an update whose result is `NaN` or infinite, and names the usual
 * cause.
 */
function checkFinite(to: unknown, from: unknown): void {
  if (typeof to !== "number" || Number.isFinite(to)) return;
  const input = from === undefined ? "undefined" : stringifyJson(from);
  const problem = `The function of update returned ${to} for ${input}`;
  if (from !== undefined) throw new TypeError(problem);
  // The usual cause is arithmetic on the missing value, as in `undefined + 1`.
  const fix = "use (now = 0) => …, and check the other values";
  throw new TypeError(`${problem}, as the key doesn't exist: ${fix}`);
}

function hasCode(error: unknown, code: number): error is RpcError {
  return error instanceof RpcError && error.code === code;
}

function isIndefinite(error: unknown): error is RpcError {
  return error instanceof RpcError && !error.definite;
}

/**
 * Wraps the error of an attempt that had no effect, so that `retry` repeats the
 * attempt.
 */
function toRetryableError(cause: RpcError): RpcError {
  return new RpcError(
    ErrorCode.abort,
    `nothing was changed: ${cause.message}`,
    { cause },
  );
}
