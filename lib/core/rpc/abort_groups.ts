import type { Clock } from "../../util/clock.ts";
import type { RpcError } from "../../util/errors.ts";
import { onAbort } from "../../util/on_abort.ts";
import { runInTimeSlices } from "../../util/time_slices.ts";
import type { RpcCallback } from "./pending_rpcs.ts";
import { createAbortError, createOverloadError } from "./rpc_errors.ts";

interface Group {
  readonly ids: Set<number>;
  readonly stopListening: () => void;
}

/**
 * Groups pending RPCs by `AbortSignal`, so that one abort listener cancels the
 * whole group.
 */
export class AbortGroups {
  readonly #groups: Map<AbortSignal, Group> = new Map();
  readonly #clock: Clock;
  readonly #cancel: (msgId: number, reason: RpcError) => void;

  /**
   * @param cancel Called for each RPC of an aborted signal, oldest first. RPCs that
   * end before their turn are skipped.
   */
  constructor(clock: Clock, cancel: (msgId: number, reason: RpcError) => void) {
    this.#clock = clock;
    this.#cancel = cancel;
  }

  /**
   * Adds an RPC to the signal's group.
   *
   * @param msgId The RPC's message id. Call {@linkcode AbortGroups.leave} when it ends.
   * @throws {RpcError} Temporarily unavailable (code 11): the signal has too many RPCs.
   */
  join(signal: AbortSignal, msgId: number): void {
    const group = this.#groups.get(signal) ?? this.#addGroup(signal);
    try {
      group.ids.add(msgId);
    } catch { // V8 limits the size of a Set
      throw createOverloadError(group.ids.size, "their signal can't take more");
    }
  }

  /**
   * Removes an RPC from its group, and removes the abort listener once the
   * group is empty.
   */
  leave(signal: AbortSignal, msgId: number): void {
    const group = this.#groups.get(signal);
    if (group === undefined) return;
    group.ids.delete(msgId);
    if (group.ids.size > 0) return;
    this.#groups.delete(signal);
    group.stopListening();
  }

  /** Wraps an RPC's callback, so that the RPC leaves its group when it ends. */
  wrapCallback(
    signal: AbortSignal,
    msgId: number,
    callback: RpcCallback,
  ): RpcCallback {
    return (error, reply) => {
      this.leave(signal, msgId);
      return callback(error, reply);
    };
  }

  /** Registers an empty group, and starts listening to its signal. */
  #addGroup(signal: AbortSignal): Group {
    const ids = new Set<number>();
    const cancelGroup = () => this.#cancelAll(signal, ids.values());
    const group = { ids, stopListening: onAbort(signal, cancelGroup) };
    this.#groups.set(signal, group);
    return group;
  }

  /** Cancels a group's RPCs, yielding to the event loop between time slices. */
  #cancelAll(signal: AbortSignal, ids: Iterator<number>): void {
    const reason = createAbortError(signal);
    runInTimeSlices(this.#clock, () => {
      // A set's iterator is live, so it skips the RPCs that have left the group.
      const { done, value: msgId } = ids.next();
      if (!done) this.#cancel(msgId, reason);
      return !done;
    });
  }
}
