/**
 * The callbacks of RPCs that wait for a reply. A table finds them by message id,
 * for replies, and a heap finds them by deadline, for the reaper.
 *
 * Invariant: each pending RPC is in both. It leaves both before its callback
 * runs, so the callback never runs twice, and may send and cancel RPCs.
 */
import {
  DeadlineHeap,
  type HeapEntry,
  NOT_IN_HEAP,
} from "../../util/deadline_heap.ts";
import type { RpcError } from "../../util/errors.ts";
import { isThenable } from "../../util/guard.ts";
import { EndedRpcs } from "./ended_rpcs.ts";
import type { Body, Message } from "./message.ts";
import {
  checkDest,
  createOverloadError,
  parseErrorReply,
} from "./rpc_errors.ts";
import {
  type PendingRpcsStats,
  type ReplyOutcome,
  zeroCounts,
} from "./rpc_stats.ts";

/**
 * Called exactly once for each RPC, with the reply's body or an error: the error
 * reply, a timeout (code 0), or a cancellation (code 13). Errors it throws are logged.
 *
 * RPCs to the same node with the same timeout that expire together share one
 * frozen error. So do RPCs that are cancelled together.
 */
export type RpcCallback<R = Body> = (
  error: RpcError | undefined,
  reply: R | undefined,
) => unknown;

/** A pending RPC. Its `id` is the message id. */
export interface PendingRpc extends HeapEntry {
  readonly dest: string;
  readonly timeoutMs: number;
  readonly callback: RpcCallback;
}

export class PendingRpcs {
  readonly #table = new Map<number, PendingRpc>();
  readonly #heap = new DeadlineHeap<PendingRpc>();
  /** The RPCs that any node may answer. A field would cost each RPC 8 bytes. */
  readonly #forwardable = new WeakSet<PendingRpc>();
  /** Recently ended RPCs, used to count late and duplicate replies separately. */
  readonly #ended = new EndedRpcs();
  readonly #counts = zeroCounts();
  readonly #maxPending: number;
  readonly #onError: (error: unknown) => void;

  /** @param onError Called with errors thrown by callbacks. */
  constructor(maxPending: number, onError: (error: unknown) => void) {
    this.#maxPending = maxPending;
    this.#onError = onError;
  }

  get size(): number {
    return this.#table.size;
  }

  get first(): PendingRpc | undefined {
    return this.#heap.first;
  }

  get firstDeadline(): number {
    return this.#heap.firstDeadline;
  }

  stats(): PendingRpcsStats {
    const pending_max = Math.max(this.#counts.pending_max, this.size);
    return { pending: this.size, ...this.#counts, pending_max };
  }

  /**
   * Registers a callback. Throws if the id is in use, `dest` is too long, or
   * the table is full.
   */
  register(
    id: number,
    dest: string,
    now: number,
    timeoutMs: number,
    callback: RpcCallback,
    mayForward = false,
  ): void {
    if (this.#table.has(id)) throw new Error(`RPC ${id} is already pending`);
    if (this.size >= this.#maxPending) {
      throw createOverloadError(this.size, "the limit 'maxPending' is reached");
    }
    checkDest(dest);
    const rpc = { id, position: NOT_IN_HEAP, dest, timeoutMs, callback };
    try {
      this.#table.set(id, rpc);
    } catch { // V8 limits the size of a Map
      throw createOverloadError(this.size, "the table is full");
    }
    this.#heap.push(rpc, now + timeoutMs);
    if (mayForward) this.#forwardable.add(rpc);
    this.#counts.registered++;
  }

  /**
   * Unregisters an RPC that could not be sent, without calling its callback.
   * Returns whether it was still pending.
   */
  withdraw(id: number): boolean {
    const rpc = this.#table.get(id);
    if (rpc === undefined) return false;
    this.#remove(rpc);
    this.#counts.registered--;
    return true;
  }

  /**
   * Ends the RPC that a reply answers, if it is pending and the sender may
   * answer it. Counts and returns the outcome.
   */
  settle({ src, body }: Message): ReplyOutcome {
    const id = body.in_reply_to!; // the caller passes only replies
    const rpc = this.#table.get(id);
    if (rpc && (rpc.dest === src || this.#forwardable.has(rpc))) {
      this.#counts.replied++;
      this.#ended.add(id, src, "answered");
      if (body.type === "error") this.#end(rpc, parseErrorReply(body));
      else this.#end(rpc, undefined, body);
      return "replied";
    }
    const outcome = rpc ? "stray" : this.#ended.classify(id, src);
    this.#counts[outcome]++;
    return outcome;
  }

  /** Calls an RPC's callback with `reason`. Returns whether it was pending. */
  cancel(id: number, reason: RpcError): boolean {
    const rpc = this.#table.get(id);
    if (rpc === undefined) return false;
    this.#counts.cancelled++;
    this.#ended.add(id, rpc.dest, "unanswered");
    this.#end(rpc, reason);
    return true;
  }

  /** Cancels the RPC with the earliest deadline. Returns whether there was one. */
  cancelFirst(reason: RpcError): boolean {
    const rpc = this.#heap.first;
    return rpc !== undefined && this.cancel(rpc.id, reason);
  }

  /** Removes an RPC whose deadline has passed, and calls its callback with the error. */
  expire(rpc: PendingRpc, timeout: RpcError): void {
    this.#counts.reaped++;
    this.#ended.add(rpc.id, rpc.dest, "unanswered");
    this.#end(rpc, timeout);
  }

  /** Removes an RPC, then calls its callback. */
  #end(rpc: PendingRpc, error: RpcError | undefined, reply?: Body): void {
    // The peak is recorded here and in `stats`, because a new RPC may be withdrawn.
    this.#counts.pending_max = Math.max(this.#counts.pending_max, this.size);
    this.#remove(rpc);
    const { callback } = rpc; // so that it doesn't get the entry as `this`
    try {
      const result = callback(error, reply);
      if (isThenable(result)) Promise.resolve(result).catch(this.#onError);
    } catch (thrown) {
      this.#onError(thrown);
    }
  }

  #remove(rpc: PendingRpc): void {
    this.#table.delete(rpc.id);
    this.#heap.remove(rpc);
  }
}
