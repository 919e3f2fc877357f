/**
 * Time limits of replies to clients. A reply that misses its limit is overdue.
 * A late reply is something else: one to an RPC of this node that has ended.
 */
import { isFrom, shown } from "../../util/clock.ts";
import type { LogLevel } from "./options.ts";

/** The limit for `init_ok`, in ms: Maelstrom waits 10 s for it. */
const INIT_LIMIT_MS = 9500;

/** Maximum number of clients that are remembered. */
const MAX_CLIENTS = 10_000;

/** The services that Maelstrom runs beside the nodes. */
export const SERVICES: ReadonlySet<string> = new Set([
  "lin-kv",
  "seq-kv",
  "lww-kv",
  "lin-tso",
]);

/** The fields of a request that its time limit depends on. */
export interface TimedRequest {
  /** The sender's id. */
  src: string;
  /** The request's type. */
  type: string;
  /** The time at which it became readable, in ms on the node's clock; `undefined` if unknown. */
  readableAt: number | undefined;
}

/** A request with the expiry time of its reply. */
interface Expiry extends TimedRequest {
  expiresAt: number | undefined;
}

const NO_EXPIRY: Expiry = {
  src: "",
  type: "",
  readableAt: undefined,
  expiresAt: undefined,
};

/** Decides which replies to clients are overdue, and counts and logs them. */
export class ReplyLimits {
  /** The limit of types without their own, in ms. */
  readonly defaultMs: number;
  readonly #log: (level: LogLevel, text: string) => void;
  /** Limits of single types of request. */
  readonly #byType: Map<string, number> = new Map();
  /** The times at which open requests became readable. A request is open if it was not answered at once. */
  readonly #open: WeakMap<object, number> = new WeakMap();
  /** The time at which each client's latest request became readable. */
  readonly #latest: Map<string, number> = new Map();
  /** The latest arguments of `heard`. Requests that were read together share them. */
  #src = "";
  #readableAt = 0;
  /** The latest result of `expiryOf`. Requests of a client that were read together share it. */
  #expiry: Expiry = NO_EXPIRY;
  /** Types of request whose dropped reply has been logged. */
  readonly #droppedTypes: Set<string> = new Set();
  #dropped = 0;

  /**
   * @param defaultMs The limit in ms; `Infinity` for none. `init` has a higher one.
   * @throws {RangeError} The limit is below 1, or not a number.
   */
  constructor(
    defaultMs: number,
    log: (level: LogLevel, text: string) => void,
  ) {
    checkReplyLimit(defaultMs);
    this.defaultMs = defaultMs;
    this.#log = log;
    this.#byType.set("init", Math.max(defaultMs, INIT_LIMIT_MS));
  }

  /** Number of replies dropped. */
  get dropped(): number {
    return this.#dropped;
  }

  /**
   * Sets the limit of one type of request.
   *
   * @param limitMs The limit in ms; `Infinity` for none.
   * @throws {RangeError} The limit is below 1, or not a number.
   */
  set(type: string, limitMs: number): void {
    checkReplyLimit(limitMs);
    this.#byType.set(type, limitMs);
    this.#expiry = NO_EXPIRY;
  }

  /**
   * Remembers when a client was last heard from.
   *
   * @param src The client.
   * @param readableAt The time at which its request became readable.
   */
  heard(src: string, readableAt: number): void {
    if (src === this.#src && readableAt === this.#readableAt) return;
    this.#src = src;
    this.#readableAt = readableAt;
    this.#latest.set(src, readableAt);
    if (this.#latest.size <= MAX_CLIENTS) return;
    const [oldest] = this.#latest.keys();
    this.#latest.delete(oldest!);
  }

  /**
   * Remembers the time of a request that has no reply yet.
   *
   * @param readableAt The time at which it became readable.
   */
  keep(request: object, readableAt: number): void {
    this.#open.set(request, readableAt);
  }

  /**
   * Returns when a request became readable. For a copy of a request, this is the
   * time of the client's latest request: a client that has been silent for longer
   * than the limit has timed out.
   *
   * @returns `undefined` for an unknown client.
   */
  readableAt(request: { src: string }): number | undefined {
    return this.#open.get(request) ?? this.#latest.get(request.src);
  }

  /**
   * Returns the time after which the reply to a request must not be sent, in ms
   * on the node's clock.
   *
   * @param nodeIds The cluster's nodes: only clients time out.
   * @returns `undefined` if there is no limit.
   */
  expiryOf(
    request: TimedRequest,
    nodeIds: readonly string[],
  ): number | undefined {
    const { src, type, readableAt } = request;
    const latest = this.#expiry;
    if (
      readableAt === latest.readableAt && type === latest.type &&
      src === latest.src
    ) return latest.expiresAt;
    const hasLimit = readableAt !== undefined && !nodeIds.includes(src) &&
      !SERVICES.has(src);
    const expiresAt = hasLimit ? readableAt + this.#limitOf(type) : undefined;
    // Before `init`, the nodes are unknown.
    if (nodeIds.length > 0) this.#expiry = { src, type, readableAt, expiresAt };
    return expiresAt;
  }

  /**
   * Counts and logs an overdue reply.
   *
   * @param now The time in ms on the node's clock.
   */
  drop({ src, type, readableAt }: TimedRequest, now: number): void {
    this.#dropped++;
    if (this.#droppedTypes.has(type)) return;
    this.#droppedTypes.add(type);
    const ageMs = Math.round(now - readableAt!);
    this.#log(
      "warn",
      `dropped the reply to ${
        JSON.stringify(type)
      } from ${src}: it took ${ageMs} ms, and clients have timed out by then. Reply within ${
        this.#limitOf(type)
      } ms, if need be with an error: give RPCs and retries shorter timeouts. If your clients wait longer, set 'replyLimitMs'. (Logged once per type; 'dropped_replies' in the stats counts them.)`,
    );
  }

  #limitOf(type: string): number {
    return this.#byType.get(type) ?? this.defaultMs;
  }
}

function checkReplyLimit(limitMs: number): void {
  if (isFrom(1, limitMs, Infinity)) return;
  throw new RangeError(
    `'replyLimitMs' must be a number of ms from 1, or Infinity for no limit, got ${
      shown(limitMs)
    }`,
  );
}
