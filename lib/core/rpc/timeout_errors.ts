/** Timeout errors that RPCs share, because creating an error takes longer than a whole RPC. */
import { ErrorCode, RpcError } from "../../util/errors.ts";

/** The maximum number of errors that are kept during a reap, and after it. */
const MAX_DURING_REAP = 10_000;
const MAX_AFTER_REAP = 100;

/** Frozen errors by timeout and destination. */
export class TimeoutErrors {
  readonly #errors = new Map<number, Map<string, RpcError>>();
  #count = 0;

  get(dest: string, timeoutMs: number): RpcError {
    const known = this.#errors.get(timeoutMs)?.get(dest);
    if (known !== undefined) return known;
    this.trim(MAX_DURING_REAP - 1);
    const text = `no reply from ${dest} within ${timeoutMs} ms`;
    const error = Object.freeze(new RpcError(ErrorCode.timeout, text));
    const byDest = this.#errors.get(timeoutMs) ?? new Map();
    this.#errors.set(timeoutMs, byDest.set(dest, error));
    this.#count++;
    return error;
  }

  /** Forgets all errors if there are more than `max`. */
  trim(max = MAX_AFTER_REAP): void {
    if (this.#count <= max) return;
    this.#errors.clear();
    this.#count = 0;
  }
}
