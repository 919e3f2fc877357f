/** Ends work that is in progress. */
import { type Deferred, deferred } from "../../../util/deferred.ts";
import type { NoVerdict } from "../verdict.ts";

/** A signal with a promise. Only the first call of `stop` counts. */
export class Stop {
  isStopped = false;
  /** It is missing if the work has become needless, rather than failed. */
  reason: NoVerdict | undefined;
  readonly #stopped: Deferred<undefined> = deferred();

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
