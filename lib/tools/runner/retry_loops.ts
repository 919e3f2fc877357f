/**
 * Notices a node that retries a failing request to a store without a pause.
 *
 * At first, an endless loop looks like the wait for a lock. Only seconds of
 * virtual time tell them apart, and those are costly at full speed. So the
 * store first slows the loop down.
 */
import type { HistoryEntry } from "../../testing/checkers/history.ts";
import {
  type RetryLoop,
  toRetryPatterns,
} from "../../testing/explain/messages/retry_loop.ts";
import type { SendBody } from "../../core/node/node.ts";
import { CLIENT_TIMEOUT_MS } from "../../core/node/options.ts";
import type { Message } from "../../core/rpc/message.ts";
import { disruptionsOf, type FaultRecord } from "./disruptions.ts";
import { isNeverAnswered } from "./resend.ts";

/** A loop runs at full speed for this many failures. */
const FREE_TRIES = 1000;
/** If the node gets more requests during those, each may just fail once or twice, which is no loop. */
const MAX_REQUESTS = 100;
/** After the free tries, the store holds each error back for this long, in µs. */
const HOLD_US = 20_000;
/** A node that waits this long between tries only polls, and is left alone, in µs. */
const PAUSE_US = 5000;
/** A loop without a try for this long has ended, in µs. */
const IDLE_US = 1_000_000;
const TIMEOUT_US = 1000 * CLIENT_TIMEOUT_MS;

export class RetryLoops {
  /** The first loop that was slowed down. */
  slowed: RetryLoop | undefined;
  /** The loops by pattern and node. */
  readonly #loops = new Map<string, Map<string, RetryLoop>>();
  /** The exact patterns that have succeeded since the last sweep. */
  readonly #succeeded = new Set<string>();
  /** The number of requests from clients, by node. */
  readonly #requests = new Map<string, number>();
  readonly #reported = new WeakSet<RetryLoop>();
  readonly #onLong: (loop: RetryLoop) => void;
  #sweptUs = 0;

  /** @param onLong Called once for each slowed loop that outlasts a client's timeout. */
  constructor(onLong: (loop: RetryLoop) => void) {
    this.#onLong = onLong;
  }

  /** Counts a client's request. */
  requested(node: string): void {
    this.#requests.set(node, (this.#requests.get(node) ?? 0) + 1);
  }

  /** Counts a store's reply, and returns the time for which it must wait, in µs. */
  add(request: Message, reply: SendBody, nowUs: number): number {
    if (nowUs - this.#sweptUs > IDLE_US) this.#sweep(nowUs);
    const { exact, loose } = toRetryPatterns(request);
    const hasFailed = reply.type === "error";
    if (!hasFailed) this.#succeeded.add(exact);
    // The node has succeeded, or has only lost a race against an equal request.
    if (this.#succeeded.has(exact)) this.#loops.get(loose)?.delete(request.src);
    if (!hasFailed) {
      this.#loops.delete(exact);
      return 0;
    }
    return Math.max(
      this.#count(this.#loopOf(request, exact, nowUs), nowUs),
      this.#count(this.#loopOf(request, loose, nowUs), nowUs),
    );
  }

  /** Counts a failure, and returns the wait for its reply, in µs. */
  #count(loop: RetryLoop, nowUs: number): number {
    if (++loop.tries <= FREE_TRIES || nowUs - loop.lastUs >= PAUSE_US) {
      loop.lastUs = nowUs;
      return 0;
    }
    loop.lastUs = nowUs + HOLD_US;
    this.slowed ??= loop;
    if (nowUs - loop.firstUs > TIMEOUT_US && !this.#reported.has(loop)) {
      this.#reported.add(loop);
      this.#onLong(loop);
    }
    return HOLD_US;
  }

  #loopOf(request: Message, pattern: string, nowUs: number): RetryLoop {
    const { src: node, dest: store, body: { type } } = request;
    const byNode = this.#loops.get(pattern) ?? new Map<string, RetryLoop>();
    const requests = this.#requests.get(node) ?? 0;
    const known = byNode.get(node);
    const goesOn = known &&
      (known.tries > FREE_TRIES ||
        requests - known.requestsBefore <= MAX_REQUESTS);
    const loop = goesOn ? known : {
      node,
      store,
      type,
      pattern,
      tries: 0,
      requestsBefore: requests,
      firstUs: nowUs,
      lastUs: nowUs,
    };
    this.#loops.set(pattern, byNode.set(node, loop));
    return loop;
  }

  #sweep(nowUs: number): void {
    this.#sweptUs = nowUs;
    this.#succeeded.clear();
    for (const [pattern, byNode] of this.#loops) {
      for (const { node, lastUs } of byNode.values()) {
        if (nowUs - lastUs > IDLE_US) byNode.delete(node);
      }
      if (byNode.size === 0) this.#loops.delete(pattern);
    }
  }
}

/**
 * Whether a long loop began during a client's request that has timed out, and
 * no fault can explain that. A lock's holder may need any time to recover from one.
 */
export function isEndless(loop: RetryLoop, run: FaultRecord): boolean {
  const blocksClient = run.history.some((one) =>
    isNeverAnswered(one) && beganDuring(loop, one)
  );
  return blocksClient && disruptionsOf(run).length === 0;
}

/** Whether a loop began while a client waited for its node to answer a request. */
export function beganDuring(
  loop: RetryLoop,
  { node, invokedAt }: Pick<HistoryEntry, "node" | "invokedAt">,
): boolean {
  const us = loop.firstUs - 1000 * invokedAt;
  return node === loop.node && us >= 0 && us < TIMEOUT_US;
}

/** Returns the reason why a loop has ended a test. */
export function endlessText({ node, type, store }: RetryLoop): string {
  return `the same "${type}" from ${node} to ${store} failed again and again, until a client gave up`;
}
