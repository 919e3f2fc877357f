import { onAbort } from "../util/on_abort.ts";
import { tooManyPending } from "./pending_rpcs.ts";

/** The pending RPCs of each `AbortSignal`, which are cancelled together. */
export class AbortGroups {
  readonly #groups: Map<
    AbortSignal,
    { readonly ids: Set<number>; readonly stop: () => void }
  > = new Map();
  readonly #aborted: (signal: AbortSignal, ids: Iterator<number>) => void;

  /** @param aborted Called with an aborted signal and the ids of its RPCs, in the order in which they joined. RPCs that end meanwhile are skipped. */
  constructor(aborted: (signal: AbortSignal, ids: Iterator<number>) => void) {
    this.#aborted = aborted;
  }

  /**
   * Adds an RPC.
   *
   * @param msgId The RPC's message id. Call {@linkcode AbortGroups.leave} when it ends.
   * @throws {RpcError} Temporarily unavailable (code 11): the signal has too many RPCs.
   */
  join(signal: AbortSignal, msgId: number): void {
    let group = this.#groups.get(signal);
    if (group === undefined) {
      const ids = new Set<number>();
      const stop = onAbort(signal, () => this.#aborted(signal, ids.values()));
      group = { ids, stop };
      this.#groups.set(signal, group);
    }
    try {
      group.ids.add(msgId);
    } catch { // V8 limits the size of a Set
      throw tooManyPending(group.ids.size, "their signal can't take more");
    }
  }

  /** Removes an RPC, if it has joined. */
  leave(signal: AbortSignal, msgId: number): void {
    const group = this.#groups.get(signal);
    if (group === undefined) return;
    group.ids.delete(msgId);
    if (group.ids.size > 0) return;
    this.#groups.delete(signal);
    group.stop();
  }
}
