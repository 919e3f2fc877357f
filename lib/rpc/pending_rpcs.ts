/** The callbacks of RPCs that wait for a reply, and their deadlines. */
import { DeadlineHeap } from "../util/deadline_heap.ts";
import { ErrorCode, RpcError } from "../util/errors.ts";
import { isThenable } from "../util/guard.ts";
import type { Body, Message } from "./message.ts";
import { MAX_UINT32, Segment, SEGMENT_SIZE } from "./segment.ts";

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
export const MAX_DEST_LENGTH = 255;

/** Number of ended RPCs that are remembered, to classify later replies. */
const REMEMBERED = 16_384;
/** Maximum number of shared timeout errors kept during a reap. */
const MAX_TIMEOUT_ERRORS = 10_000;
/** Maximum number of them kept after a reap. Creating an error takes longer than an RPC. */
const KEPT_TIMEOUT_ERRORS = 100;

/** Counts expired callbacks. */
export interface Reaped {
  /** Callbacks invoked with a timeout error. */
  count: number;
  /** Age of the oldest of them in ms, when it was reaped. */
  oldestAgeMs: number;
}

/**
 * The callbacks of pending RPCs: a table by message id, and a
 * {@linkcode DeadlineHeap} that finds the expired ones.
 *
 * Ids only increase, so the table is a list of segments of 1,024 RPCs, found by
 * binary search. Each segment sorts its RPCs by deadline. The heap contains the
 * segments by their earliest deadlines, so it is a thousand times smaller than a
 * heap of RPCs, and changes only with the first RPC of a segment. Empty segments
 * are removed and sparse ones merged. An RPC therefore takes 39 bytes while it
 * is pending, and no call copies more than a segment.
 */
export class PendingRpcs {
  /** The segments in the order of their ids. */
  readonly #log: Segment<RpcCallback>[] = [];
  /** The segments by number. */
  readonly #segments: (Segment<RpcCallback> | undefined)[] = [];
  /** Unused numbers below the length of `#segments`. */
  readonly #freeNumbers: number[] = [];
  /** An empty segment to reuse, so that a size that varies around a boundary allocates nothing. */
  #spare: Segment<RpcCallback> | undefined;
  readonly #heap: DeadlineHeap;
  /** Ended RPCs, at id modulo the length: id + 1 if answered, -id - 1 if expired or cancelled. */
  readonly #ended: Float64Array = new Float64Array(REMEMBERED);
  /** Hashes of their destinations. */
  readonly #endedDests: Uint32Array = new Uint32Array(REMEMBERED);
  /** Callbacks of RPCs that any node may answer. */
  readonly #forwardable: WeakSet<RpcCallback> = new WeakSet();
  /** Shared timeout errors, by timeout and destination. */
  readonly #timeoutErrors: Map<number, Map<string, RpcError>> = new Map();
  #timeoutErrorCount = 0;
  #size = 0;
  readonly #maxPending: number;
  readonly #onError: (error: unknown) => void;
  readonly #onMerge: () => void;
  /** Maximum number pending before the latest removal. */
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

  /**
   * @param maxPending Maximum number of pending callbacks.
   * @param onError Called with errors thrown by callbacks.
   * @param onMerge Called when two segments were merged.
   */
  constructor(
    maxPending: number,
    onError: (error: unknown) => void,
    onMerge: () => void = () => {},
  ) {
    this.#maxPending = maxPending;
    this.#onError = onError;
    this.#onMerge = onMerge;
    this.#heap = new DeadlineHeap({
      moved: (number, position) => {
        this.#segments[number]!.position = position;
      },
      precedes: (a, b) =>
        this.#segments[a]!.firstId < this.#segments[b]!.firstId,
    });
  }

  /** Number of pending callbacks. */
  get size(): number {
    return this.#size;
  }

  /** Number of callbacks that fit into the allocated memory. It follows {@linkcode PendingRpcs.size}. */
  get capacity(): number {
    return (this.#log.length + (this.#spare ? 1 : 0)) * SEGMENT_SIZE;
  }

  /** The earliest deadline in ms on the clock; `Infinity` when nothing is pending. */
  get firstDeadline(): number {
    return this.#heap.firstDeadline;
  }

  /** Counters since the start. */
  stats(): PendingRpcsStats {
    return {
      pending: this.size,
      pending_max: Math.max(this.#pendingMax, this.size),
      ...this.#counts,
    };
  }

  /**
   * Registers a callback.
   *
   * @param msgId The RPC's message id. It must be greater than all previous ones that were not withdrawn.
   * @param dest The node that must answer.
   * @param now The time in ms on the clock.
   * @param timeoutMs The timeout in ms.
   * @param callback The callback.
   * @param mayForward Whether any other node may answer, too.
   * @throws {RpcError} Temporarily unavailable (code 11): the limit is reached; malformed (12): `dest` is too long.
   */
  register(
    msgId: number,
    dest: string,
    now: number,
    timeoutMs: number,
    callback: RpcCallback,
    mayForward = false,
  ): void {
    if (this.size >= this.#maxPending) {
      throw new RpcError(
        ErrorCode.temporarilyUnavailable,
        `${this.size} RPCs are pending: the limit 'maxPending' is reached`,
      );
    }
    if (dest?.length > MAX_DEST_LENGTH) { // `encode` rejects values that are not strings
      throw new RpcError(
        ErrorCode.malformedRequest,
        `a destination's name has at most ${MAX_DEST_LENGTH} characters, got ${dest.length}`,
      );
    }
    let segment = this.#log.at(-1);
    if (
      segment === undefined || segment.used === SEGMENT_SIZE ||
      msgId - segment.firstId > MAX_UINT32
    ) segment = this.#open(msgId);
    if (mayForward) {
      const own = callback;
      callback = (error, reply) => own(error, reply); // RPCs may share their callback
      this.#forwardable.add(callback);
    }
    const deadline = now + timeoutMs;
    segment.add(msgId, dest, timeoutMs, deadline, callback);
    if (segment.live === 1) this.#heap.push(deadline, segment.number);
    else if (segment.first === segment.used - 1) {
      this.#heap.update(segment.position, deadline);
    }
    this.#size++;
    this.#counts.registered++;
  }

  /**
   * Cancels the registration of an RPC that could not be sent. Its callback is
   * not invoked, and it is not counted.
   *
   * @param msgId The RPC's message id.
   * @returns Whether it was pending. It may have ended while it was sent.
   */
  withdraw(msgId: number): boolean {
    const segment = this.#find(msgId);
    const offset = segment?.find(msgId) ?? -1;
    if (segment === undefined || offset === -1) return false;
    this.#takeOut(segment, offset);
    this.#counts.registered--;
    return true;
  }

  /**
   * Settles the RPC that a message answers.
   *
   * @param message A message whose body has an `in_reply_to`.
   * @returns The outcome, which is also counted.
   */
  settle(message: Message): ReplyOutcome {
    const msgId = message.body.in_reply_to!;
    const segment = this.#find(msgId);
    const offset = segment?.find(msgId) ?? -1;
    let outcome: ReplyOutcome;
    if (segment === undefined || offset === -1) {
      outcome = this.#recall(msgId, message.src);
    } else if (
      segment.dests[offset] !== message.src &&
      !this.#isForwarded(segment, offset, message.src)
    ) {
      outcome = "stray";
    } else {
      outcome = "replied";
      const callback = this.#remove(segment, offset, true);
      const { body } = message;
      this.#counts.replied++;
      if (body.type === "error") this.#invoke(callback, replyError(body));
      else this.#invoke(callback, undefined, body);
      return outcome;
    }
    this.#counts[outcome]++;
    return outcome;
  }

  /** Whether another node than the receiver may answer an RPC. It then takes the receiver's place. */
  #isForwarded(
    segment: Segment<RpcCallback>,
    offset: number,
    src: string,
  ): boolean {
    if (!this.#forwardable.has(segment.callbacks[offset]!)) return false;
    segment.dests[offset] = src; // another reply from it is a duplicate
    return true;
  }

  /**
   * Cancels an RPC.
   *
   * @param msgId The RPC's message id.
   * @param reason The error for its callback.
   * @returns Whether it was pending.
   */
  cancel(msgId: number, reason: RpcError): boolean {
    const segment = this.#find(msgId);
    const offset = segment?.find(msgId) ?? -1;
    if (segment === undefined || offset === -1) return false;
    this.#cancel(segment, offset, reason);
    return true;
  }

  /**
   * Cancels the RPC with the earliest deadline.
   *
   * @param reason The error for its callback.
   * @returns Whether one was pending.
   */
  cancelFirst(reason: RpcError): boolean {
    if (this.size === 0) return false;
    const segment = this.#firstSegment();
    this.#cancel(segment, segment.first, reason);
    return true;
  }

  /**
   * Removes the expired callback with the earliest deadline, and invokes it with
   * a timeout error.
   *
   * @param due Callbacks with deadlines up to this time have expired, in ms on the clock.
   * @param now The time in ms on the clock.
   * @param reaped Counts the callback.
   * @returns Whether more callbacks have expired.
   */
  reapFirst(due: number, now: number, reaped: Reaped): boolean {
    if (this.firstDeadline <= due) {
      const segment = this.#firstSegment();
      const offset = segment.first;
      const timeoutMs = segment.timeouts[offset]!;
      const error = this.#timeoutError(segment.dests[offset]!, timeoutMs);
      const ageMs = now - segment.deadlines[offset]! + timeoutMs;
      reaped.count++;
      if (ageMs > reaped.oldestAgeMs) reaped.oldestAgeMs = ageMs;
      this.#counts.reaped++;
      this.#invoke(this.#remove(segment, offset, false), error);
      if (this.firstDeadline <= due) return true;
    }
    if (this.#timeoutErrorCount > KEPT_TIMEOUT_ERRORS) {
      this.#forgetTimeoutErrors();
    }
    return false;
  }

  /** The segment of the earliest deadline. Only while something is pending. */
  #firstSegment(): Segment<RpcCallback> {
    return this.#segments[this.#heap.firstItem]!;
  }

  /** The segment that contains an id if it is pending. */
  #find(msgId: number): Segment<RpcCallback> | undefined {
    return this.#log[this.#indexOf(msgId)];
  }

  #indexOf(msgId: number): number {
    let low = 0;
    let high = this.#log.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#log[middle]!.firstId <= msgId) low = middle + 1;
      else high = middle;
    }
    return low - 1;
  }

  #open(firstId: number): Segment<RpcCallback> {
    const segment = this.#spare ??
      new Segment(this.#freeNumbers.pop() ?? this.#segments.length);
    this.#spare = undefined;
    this.#segments[segment.number] = segment;
    segment.firstId = firstId;
    this.#log.push(segment);
    return segment;
  }

  /** Removes an RPC and remembers its outcome. The caller invokes its callback. */
  #remove(
    segment: Segment<RpcCallback>,
    offset: number,
    replied: boolean,
  ): RpcCallback {
    const msgId = segment.firstId + segment.ids[offset]!;
    const place = msgId % REMEMBERED;
    this.#ended[place] = replied ? msgId + 1 : -msgId - 1;
    this.#endedDests[place] = hash(segment.dests[offset]!);
    this.#pendingMax = Math.max(this.#pendingMax, this.#size);
    return this.#takeOut(segment, offset);
  }

  /** Removes an RPC from the table. */
  #takeOut(segment: Segment<RpcCallback>, offset: number): RpcCallback {
    const wasFirst = offset === segment.first;
    const callback = segment.remove(offset);
    this.#size--;
    if (segment.live === 0) this.#drop(segment);
    else {
      if (wasFirst) this.#heap.update(segment.position, segment.firstDeadline);
      // Checking every 64th removal is enough.
      if (segment.live % (SEGMENT_SIZE / 16) === 0) this.#compact(segment);
    }
    return callback;
  }

  /** Merges a segment with an adjacent one if both fit into half a segment. */
  #compact(segment: Segment<RpcCallback>): void {
    if (segment.live > SEGMENT_SIZE / 2) return;
    const index = this.#indexOf(segment.firstId);
    for (const left of [index - 1, index]) {
      const a = this.#log[left];
      const b = this.#log[left + 1];
      if (
        a && b && a.live + b.live <= SEGMENT_SIZE / 2 &&
        b.firstId + b.ids[b.used - 1]! - a.firstId <= MAX_UINT32
      ) {
        const { used } = a;
        a.clear();
        this.#append(a, a, used);
        this.#append(a, b, b.used);
        this.#heap.update(a.position, a.firstDeadline);
        this.#drop(b);
        return this.#onMerge();
      }
    }
  }

  /** Moves the pending RPCs at the first `used` offsets of `from` to the end of `to`, which may be the same segment. */
  #append(
    to: Segment<RpcCallback>,
    from: Segment<RpcCallback>,
    used: number,
  ): void {
    for (let offset = 0; offset < used; offset++) {
      const callback = from.callbacks[offset];
      if (callback === undefined) continue;
      const dest = from.dests[offset]!;
      from.callbacks[offset] = undefined;
      from.dests[offset] = "";
      to.add(
        from.firstId + from.ids[offset]!,
        dest,
        from.timeouts[offset]!,
        from.deadlines[offset]!,
        callback,
      );
    }
  }

  #drop(segment: Segment<RpcCallback>): void {
    this.#log.splice(this.#indexOf(segment.firstId), 1);
    this.#heap.removeAt(segment.position);
    this.#segments[segment.number] = undefined;
    segment.clear();
    if (this.#spare === undefined) this.#spare = segment;
    else this.#freeNumbers.push(segment.number);
  }

  #cancel(
    segment: Segment<RpcCallback>,
    offset: number,
    reason: RpcError,
  ): void {
    this.#counts.cancelled++;
    this.#invoke(this.#remove(segment, offset, false), reason);
  }

  /** Classifies a reply to an RPC that is not pending. */
  #recall(msgId: number, src: string): ReplyOutcome {
    const place = msgId % REMEMBERED;
    const ended = this.#ended[place]!;
    if (Math.abs(ended) !== msgId + 1) return "unknown";
    if (this.#endedDests[place] !== hash(src)) return "stray";
    return ended > 0 ? "duplicate" : "late";
  }

  /** Returns a shared error, as creating one costs more than the rest of a reap. */
  #timeoutError(dest: string, timeoutMs: number): RpcError {
    let errors = this.#timeoutErrors.get(timeoutMs);
    let error = errors?.get(dest);
    if (error !== undefined) return error;
    error = Object.freeze(
      new RpcError(
        ErrorCode.timeout,
        `no reply from ${dest} within ${timeoutMs} ms`,
      ),
    );
    if (this.#timeoutErrorCount === MAX_TIMEOUT_ERRORS) {
      this.#forgetTimeoutErrors();
      errors = undefined;
    }
    this.#timeoutErrorCount++;
    if (errors === undefined) {
      errors = new Map();
      this.#timeoutErrors.set(timeoutMs, errors);
    }
    errors.set(dest, error);
    return error;
  }

  #forgetTimeoutErrors(): void {
    this.#timeoutErrors.clear();
    this.#timeoutErrorCount = 0;
  }

  #invoke(callback: RpcCallback, error?: RpcError, reply?: Body): void {
    try {
      const result = callback(error, reply);
      if (isThenable(result)) Promise.resolve(result).catch(this.#onError);
    } catch (thrown) {
      this.#onError(thrown);
    }
  }
}

/** A 32-bit hash of a name: FNV-1a (http://www.isthe.com/chongo/tech/comp/fnv/) over its UTF-16 code units. */
function hash(name: string): number {
  let hash = 0x811c9dc5;
  for (let i = 0; i < name.length; i++) {
    hash = Math.imul(hash ^ name.charCodeAt(i), 0x01000193);
  }
  return hash >>> 0;
}

function replyError(body: Body): RpcError {
  const { code, text } = body;
  return new RpcError(
    Number.isSafeInteger(code) ? code as number : ErrorCode.crash,
    typeof text === "string" ? text : "",
    { details: body },
  );
}
