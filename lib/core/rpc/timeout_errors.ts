/** Timeout errors that RPCs share, because creating an error takes longer than a whole RPC. */
import { ErrorCode, RpcError } from "../../util/errors.ts";
import { getOrInsert } from "../../util/get_or_insert.ts";

/** The cache's limit, because destinations and timeouts may come from input. */
const MAX_DURING_REAP = 10_000;
/** The limit between reaps, so that an idle node holds little memory. */
const MAX_AFTER_REAP = 100;

/** Frozen errors by timeout and destination. */
export class TimeoutErrors {
  readonly #errors = new Map<number, Map<string, RpcError>>();
  #count = 0;

  get(dest: string, timeoutMs: number): RpcError {
    const known = this.#errors.get(timeoutMs)?.get(dest);
    if (known !== undefined) return known;
    this.trim(MAX_DURING_REAP - 1); // makes room for one more
    const text = `no reply from ${dest} within ${timeoutMs} ms`;
    const error = Object.freeze(new RpcError(ErrorCode.timeout, text));
    getOrInsert(this.#errors, timeoutMs, () => new Map()).set(dest, error);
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
