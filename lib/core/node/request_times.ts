/** Remembers when requests arrived, for replies that a program sends later by itself. */

/** The maximum number of clients that are remembered. */
const MAX_CLIENTS = 10_000;

/** All times are those at which a request became readable, in ms on the node's clock. */
export class RequestTimes {
  /** The requests that were not answered at once. */
  readonly #open: WeakMap<object, number> = new WeakMap();
  readonly #latestByClient: Map<string, number> = new Map();
  // The requests of one read often share their sender and time, and then skip the map.
  #lastSrc: string | undefined;
  #lastTime: number | undefined;

  /** Records the time of a client's latest request. */
  recordLatest(src: string, time: number): void {
    if (src === this.#lastSrc && time === this.#lastTime) return;
    this.#lastSrc = src;
    this.#lastTime = time;
    this.#latestByClient.set(src, time);
    if (this.#latestByClient.size <= MAX_CLIENTS) return;
    const firstSeen = this.#latestByClient.keys().next();
    if (!firstSeen.done) this.#latestByClient.delete(firstSeen.value);
  }

  /** Records the time of a request that has no reply yet. */
  recordOpen(request: object, time: number): void {
    this.#open.set(request, time);
  }

  /**
   * Returns the time of a request; `undefined` for an unknown client. A copy of a request
   * gets the time of its client's latest one, since it can't be newer than that.
   */
  readableAt(request: { src: string }): number | undefined {
    return this.#open.get(request) ?? this.#latestByClient.get(request.src);
  }
}
