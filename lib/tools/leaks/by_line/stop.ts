/** A signal that ends work in progress, with an optional reason. */
import type { NoVerdict } from "../verdict.ts";

/** A signal that can be polled or awaited. Only the first `stop` counts. */
export class Stop {
  isStopped = false;
  /**
   * The problem that stopped the work, or `undefined` if the work merely became
   * needless.
   */
  reason: NoVerdict | undefined;
  readonly #stopped: PromiseWithResolvers<undefined> = Promise.withResolvers();

  /** Resolves when `stop` is called. */
  get stopped(): Promise<undefined> {
    return this.#stopped.promise;
  }

  stop(reason?: NoVerdict): void {
    if (this.isStopped) return;
    this.isStopped = true;
    this.reason = reason;
    this.#stopped.resolve(undefined);
  }
}
