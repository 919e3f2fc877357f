/**
 * Time limits of replies to clients. A reply that misses its limit is overdue.
 * In contrast, a late reply answers one of this node's RPCs after that RPC has ended.
 */
import { isInRange, quoteIfString } from "../../util/check_range.ts";
import { INIT_TIMEOUT_MS } from "./init.ts";
import type { LogLevel } from "./options.ts";
import { SERVICES } from "./services.ts";

/**
 * The lowest default limit for `init_ok`. It leaves the reply half a second to
 * arrive.
 */
const MIN_INIT_LIMIT_MS = INIT_TIMEOUT_MS - 500;

/** The fields of a request that its time limit depends on. */
export interface TimedRequest {
  /** The sender's id. */
  src: string;
  /** The request's type. */
  type: string;
  /**
   * The time at which it became readable, in ms on the node's clock;
   * `undefined` if unknown.
   */
  readableAt: number | undefined;
}

/** The time limit for one sender and type of request. */
interface CachedLimit {
  src: string;
  type: string;
  /** Undefined if the sender is not a client. */
  limitMs: number | undefined;
}

/** Computes when replies to clients expire, and counts and logs the dropped ones. */
export class ReplyLimits {
  /** The limit for request types that have no specific limit, in ms. */
  readonly defaultMs: number;
  readonly #log: (level: LogLevel, text: string) => void;
  /** Overrides of the default limit. */
  readonly #limitMsByType: Map<string, number> = new Map();
  /** The limit of the latest request. The next request often shares it. */
  #cachedLimit: CachedLimit | undefined;
  /** Types of request whose dropped reply has been logged. */
  readonly #loggedTypes: Set<string> = new Set();
  #droppedCount = 0;

  /**
   * @param defaultMs The limit in ms; `Infinity` for none. The limit for `init`
   * is at least 9.5 s.
   * @throws {RangeError} The limit is below 1, or not a number.
   */
  constructor(
    defaultMs: number,
    log: (level: LogLevel, text: string) => void,
  ) {
    checkReplyLimit(defaultMs);
    this.defaultMs = defaultMs;
    this.#log = log;
    this.#limitMsByType.set("init", Math.max(defaultMs, MIN_INIT_LIMIT_MS));
  }

  /** Number of replies dropped. */
  get droppedCount(): number {
    return this.#droppedCount;
  }

  /**
   * Sets the limit of one type of request.
   *
   * @param limitMs The limit in ms; `Infinity` for none.
   * @throws {RangeError} The limit is below 1, or not a number.
   */
  set(type: string, limitMs: number): void {
    checkReplyLimit(limitMs);
    this.#limitMsByType.set(type, limitMs);
    this.#cachedLimit = undefined;
  }

  /**
   * Returns the time after which the reply to a request must not be sent, in ms
   * on the node's clock.
   *
   * @param nodeIds The cluster's nodes: only clients time out.
   * @returns `undefined` if the sender is not a client or `readableAt` is
   * unknown, and `Infinity` if the limit is disabled.
   */
  expiryOf(
    { src, type, readableAt }: TimedRequest,
    nodeIds: readonly string[],
  ): number | undefined {
    if (readableAt === undefined) return undefined;
    const cached = this.#cachedLimit;
    const isCached = cached && cached.src === src && cached.type === type;
    const limitMs = isCached
      ? cached.limitMs
      : this.#lookUpLimitMs(src, type, nodeIds);
    return limitMs === undefined ? undefined : readableAt + limitMs;
  }

  /** Finds and caches a request's limit; `undefined` if the sender is not a client. */
  #lookUpLimitMs(
    src: string,
    type: string,
    nodeIds: readonly string[],
  ): number | undefined {
    const limitMs = isClient(src, nodeIds) ? this.#limitMsOf(type) : undefined;
    // Don't cache before `init`, when peers can't be told apart from clients.
    const isInitialized = nodeIds.length > 0;
    if (isInitialized) this.#cachedLimit = { src, type, limitMs };
    return limitMs;
  }

  /**
   * Counts an overdue reply. Only the first of each request type is logged.
   *
   * @param overdueMs The time since the reply expired.
   */
  reportDropped({ src, type }: TimedRequest, overdueMs: number): void {
    this.#droppedCount++;
    if (this.#loggedTypes.has(type)) return;
    this.#loggedTypes.add(type);
    const limitMs = this.#limitMsOf(type);
    const ageMs = Math.round(limitMs + overdueMs);
    const request = `${JSON.stringify(type)} from ${src}`;
    this.#log(
      "warn",
      `dropped the reply to ${request}: it took ${ageMs} ms, and clients have timed out by then. Reply within ${limitMs} ms, if need be with an error: give RPCs and retries shorter timeouts. If your clients wait longer, set 'replyLimitMs'. (Logged once per type; 'dropped_replies' in the stats counts them.)`,
    );
  }

  #limitMsOf(type: string): number {
    return this.#limitMsByType.get(type) ?? this.defaultMs;
  }
}

function isClient(id: string, nodeIds: readonly string[]): boolean {
  return !nodeIds.includes(id) && !SERVICES.has(id);
}

function checkReplyLimit(limitMs: number): void {
  if (isInRange(limitMs, 1, Infinity)) return;
  const range = "a number of ms from 1, or Infinity for no limit";
  throw new RangeError(
    `'replyLimitMs' must be ${range}, got ${quoteIfString(limitMs)}`,
  );
}
