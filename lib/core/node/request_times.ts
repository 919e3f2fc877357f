/**
 * Tracks when requests became readable, so that time limits also apply to replies
 * sent with `node.reply` or `node.send`.
 */

/** The maximum number of clients that are remembered. */
const MAX_CLIENTS = 10_000;

/** Stores the time at which each request became readable, in ms on the node's clock. */
export class RequestTimes {
  /** The times of requests whose handlers did not return a reply synchronously. */
  readonly #timeByRequest: WeakMap<object, number> = new WeakMap();
  readonly #latestTimeByClient: Map<string, number> = new Map();
  // Requests that are read in one batch often have the same sender and time.
  // Remembering the last pair avoids redundant map updates.
  #lastSrc: string | undefined;
  #lastReadableAt: number | undefined;

  /**
   * Records when a client's latest request became readable. If the map is full,
   * the client that was seen first is evicted.
   */
  recordLatest(src: string, readableAt: number): void {
    if (src === this.#lastSrc && readableAt === this.#lastReadableAt) return;
    this.#lastSrc = src;
    this.#lastReadableAt = readableAt;
    this.#latestTimeByClient.set(src, readableAt);
    if (this.#latestTimeByClient.size <= MAX_CLIENTS) return;
    const firstSeen = this.#latestTimeByClient.keys().next();
    if (!firstSeen.done) this.#latestTimeByClient.delete(firstSeen.value);
  }

  /** Records the time of a request that has no reply yet. */
  recordUnanswered(request: object, readableAt: number): void {
    this.#timeByRequest.set(request, readableAt);
  }

  /**
   * Returns when a request became readable, or `undefined` for an unknown client.
   * For an object that wasn't recorded, such as a copy of a request, it returns an
   * upper bound: the time of the client's latest request.
   */
  readableAt(request: { src: string }): number | undefined {
    return this.#timeByRequest.get(request) ??
      this.#latestTimeByClient.get(request.src);
  }
}
