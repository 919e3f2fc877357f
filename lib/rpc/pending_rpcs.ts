/** The callbacks of RPCs that wait for a reply, and their deadlines. */
import { DeadlineHeap, type HeapEntry } from "../util/deadline_heap.ts";
import { ErrorCode, RpcError } from "../util/errors.ts";
import { isThenable } from "../util/guard.ts";
import { EndedRpcs } from "./ended_rpcs.ts";
import type { Body, Message } from "./message.ts";
import { TimeoutErrors } from "./timeout_errors.ts";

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

/** The outcome of a reply: `replied` if it settled its RPC, otherwise the reason why it did not. */
export type ReplyOutcome =
  | "replied"
  | "late"
  | "duplicate"
  | "stray"
  | "unknown";

/** Counters of RPCs and replies since the start. */
export interface PendingRpcsStats {
  /** Pending callbacks. */
  pending: number;
  /** Maximum number of callbacks pending at once. */
  pending_max: number;
  /** Callbacks registered. */
  registered: number;
  /** Callbacks invoked with a reply, including error replies. */
  replied: number;
  /** Callbacks invoked with a timeout error. */
  reaped: number;
  /** Callbacks of cancelled RPCs. */
  cancelled: number;
  /** Replies to RPCs that had been reaped or cancelled. */
  late: number;
  /** Replies to RPCs that had been answered. */
  duplicate: number;
  /** Replies from a different node than the RPC was sent to, unless it has the option `mayForward`. */
  stray: number;
  /** Replies to no known RPC. */
  unknown: number;
}

/** The highest limit for pending RPCs: more than fit into memory. */
export const MAX_PENDING = 1_000_000_000;

/**
 * Maximum length of a destination's name, in UTF-16 code units. It limits the
 * memory per pending RPC. Maelstrom's names are shorter than ten.
 */
const MAX_DEST_LENGTH = 255;

/** Counts expired callbacks. */
export interface Reaped {
  /** Callbacks invoked with a timeout error. */
  count: number;
  /** Age of the oldest of them in ms, when it was reaped. */
  oldestAgeMs: number;
}

/** A pending RPC. Its `id` is the message id. */
interface Rpc extends HeapEntry {
  readonly dest: string;
  readonly timeoutMs: number;
  readonly callback: RpcCallback;
}

/**
 * The callbacks of pending RPCs. A table finds them by message id, for replies,
 * and a heap finds them by deadline, for the reaper.
 *
 * Invariant: each pending RPC is in both. It leaves both before its callback
 * runs, so the callback runs exactly once, and may send and cancel RPCs.
 */
export class PendingRpcs {
  readonly #table = new Map<number, Rpc>();
  readonly #heap = new DeadlineHeap<Rpc>();
  /** The RPCs that any node may answer. A field would cost each RPC 8 bytes. */
  readonly #forwardable = new WeakSet<Rpc>();
  readonly #ended = new EndedRpcs();
  readonly #timeoutErrors = new TimeoutErrors();
  readonly #maxPending: number;
  readonly #onError: (error: unknown) => void;
  /** The maximum size before the latest RPC ended. Withdrawn RPCs don't count. */
  #pendingMax = 0;
  readonly #counts = {
    registered: 0,
    replied: 0,
    reaped: 0,
    cancelled: 0,
    late: 0,
    duplicate: 0,
    stray: 0,
    unknown: 0,
  };

  /** @param onError Called with errors thrown by callbacks. */
  constructor(maxPending: number, onError: (error: unknown) => void) {
    this.#maxPending = maxPending;
    this.#onError = onError;
  }

  get size(): number {
    return this.#table.size;
  }

  /** The earliest deadline in ms on the clock; `Infinity` when nothing is pending. */
  get firstDeadline(): number {
    return this.#heap.firstDeadline;
  }

  has(id: number): boolean {
    return this.#table.has(id);
  }

  stats(): PendingRpcsStats {
    return {
      pending: this.size,
      pending_max: Math.max(this.#pendingMax, this.size),
      ...this.#counts,
    };
  }

  /**
   * Registers a callback whose deadline is `now + timeoutMs`.
   *
   * @param id The RPC's message id, greater than those of all pending RPCs.
   * @param mayForward Whether other nodes than `dest` may answer.
   * @throws {RpcError} Temporarily unavailable (code 11): the limit is reached, or the table is full; malformed (12): `dest` is too long.
   */
  register(
    id: number,
    dest: string,
    now: number,
    timeoutMs: number,
    callback: RpcCallback,
    mayForward = false,
  ): void {
    if (this.size >= this.#maxPending) {
      throw tooManyPending(this.size, "the limit 'maxPending' is reached");
    }
    if (dest?.length > MAX_DEST_LENGTH) { // `encode` rejects values that are not strings
      throw new RpcError(
        ErrorCode.malformedRequest,
        `a destination's name has at most ${MAX_DEST_LENGTH} characters, got ${dest.length}`,
      );
    }
    const rpc = { id, position: -1, dest, timeoutMs, callback };
    try {
      this.#table.set(id, rpc);
    } catch { // V8 limits the size of a Map
      throw tooManyPending(this.size, "the table is full");
    }
    this.#heap.push(rpc, now + timeoutMs);
    if (mayForward) this.#forwardable.add(rpc);
    this.#counts.registered++;
  }

  /** Forgets an RPC that could not be sent, without calling or counting it. Returns whether it was still pending. */
  withdraw(id: number): boolean {
    const rpc = this.#table.get(id);
    if (rpc === undefined) return false;
    this.#remove(rpc);
    this.#counts.registered--;
    return true;
  }

  /** Calls the callback of the RPC that a message answers. Returns the outcome, which is also counted. */
  settle({ src, body }: Message): ReplyOutcome {
    const id = body.in_reply_to!;
    const rpc = this.#table.get(id);
    if (rpc && (rpc.dest === src || this.#forwardable.has(rpc))) {
      this.#counts.replied++;
      this.#ended.add(id, src, true);
      if (body.type === "error") this.#end(rpc, replyError(body));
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
    this.#ended.add(id, rpc.dest, false);
    this.#end(rpc, reason);
    return true;
  }

  /** Cancels the RPC with the earliest deadline. Returns whether there was one. */
  cancelFirst(reason: RpcError): boolean {
    const rpc = this.#heap.first;
    return rpc !== undefined && this.cancel(rpc.id, reason);
  }

  /**
   * Calls the callback with the earliest deadline with a timeout error, if that
   * deadline is at most `due`.
   *
   * @param reaped Counts the callback, and its age at the time `now`.
   * @returns Whether another callback is due.
   */
  reapFirst(due: number, now: number, reaped: Reaped): boolean {
    if (this.firstDeadline <= due) {
      const rpc = this.#heap.first!;
      const ageMs = now - this.firstDeadline + rpc.timeoutMs;
      reaped.count++;
      reaped.oldestAgeMs = Math.max(reaped.oldestAgeMs, ageMs);
      this.#counts.reaped++;
      this.#ended.add(rpc.id, rpc.dest, false);
      this.#end(rpc, this.#timeoutErrors.get(rpc.dest, rpc.timeoutMs));
    }
    const hasMore = this.firstDeadline <= due;
    if (!hasMore) this.#timeoutErrors.trim();
    return hasMore;
  }

  /** Removes an RPC, then calls its callback. */
  #end(rpc: Rpc, error: RpcError | undefined, reply?: Body): void {
    this.#pendingMax = Math.max(this.#pendingMax, this.size);
    this.#remove(rpc);
    const { callback } = rpc; // so that it doesn't get the entry as `this`
    try {
      const result = callback(error, reply);
      if (isThenable(result)) Promise.resolve(result).catch(this.#onError);
    } catch (thrown) {
      this.#onError(thrown);
    }
  }

  #remove(rpc: Rpc): void {
    this.#table.delete(rpc.id);
    this.#heap.remove(rpc);
  }
}

/** Creates the error for an RPC that doesn't fit. */
export function tooManyPending(count: number, reason: string): RpcError {
  return new RpcError(
    ErrorCode.temporarilyUnavailable,
    `${count} ${count === 1 ? "RPC is" : "RPCs are"} pending: ${reason}`,
  );
}

function replyError(body: Body): RpcError {
  const { code, text } = body;
  return new RpcError(
    Number.isSafeInteger(code) ? code as number : ErrorCode.crash,
    typeof text === "string" ? text : "",
    { details: body },
  );
}
