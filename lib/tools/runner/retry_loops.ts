/**
 * Notices a node that retries a failing request to a store without a pause.
 *
 * At first, an endless loop looks like the wait for a lock. Only seconds of
 * virtual time tell them apart, and those are costly at full speed. So the
 * store first slows the loop down.
 *
 * An exact loop repeats a compare-and-set with the same `from` value. A loose
 * loop repeats a request for the same key with any values.
 */
import type { HistoryEntry } from "../../testing/checkers/history.ts";
import {
  type RetryLoop,
  type RetryPatterns,
  toRetryPatterns,
} from "../../testing/causes/messages/retry_loop.ts";
import type { SendBody } from "../../core/node/node.ts";
import { CLIENT_TIMEOUT_MS } from "../../core/node/options.ts";
import type { Message } from "../../core/rpc/message.ts";
import { canonical } from "../../util/canonical.ts";
import { getOrInsert } from "../../util/get_or_insert.ts";
import { type FaultRecord, findDisruptions } from "./disruptions.ts";
import { isNeverAnswered } from "./resend.ts";

/** A loop runs at full speed for this many failures. */
const FREE_TRIES = 1000;
/**
 * If clients send the node more requests than this during the free tries, each
 * request may just fail once or twice, which is no loop.
 */
const MAX_REQUESTS = 100;
/**
 * After the free tries, the store holds each error back for this long, in µs.
 */
const HOLD_US = 20_000;
/**
 * A node that waits at least this many µs between tries is only polling, and
 * isn't slowed down.
 */
const PAUSE_US = 5000;
/** A loop without a try for this long has ended, in µs. */
const IDLE_US = 1_000_000;
const TIMEOUT_US = 1000 * CLIENT_TIMEOUT_MS;

/** Identifies a JSON value in a `Map`. See {@linkcode toValueId}. */
type ValueId = string | number;
type LoopsByNode = Map<string, RetryLoop>;

/** The recent requests of one type for one key of a store. */
interface Target {
  /**
   * The `from` values of the requests that have succeeded since the last sweep.
   */
  succeeded: Set<ValueId>;
  /** Most targets have no loops, so this is created at the first failure. */
  loops: TargetLoops | undefined;
}

/** The loops of all nodes on one target. */
interface TargetLoops {
  /** The loops with any `from` values. */
  loose: LoopsByNode;
  /** The loops that repeat one `from` value, by that value. */
  exact: Map<ValueId, LoopsByNode>;
}

/** Follows the replies of the stores, and decides which ones to delay. */
export class RetryLoops {
  /** The first loop that was slowed down. */
  slowed: RetryLoop | undefined;
  /**
   * The targets by store, type and key. Nested maps are much faster than a
   * combined key, which would have to be built for every request.
   */
  readonly #targets = new Map<string, Map<string, Map<ValueId, Target>>>();
  /** The number of requests from clients, by node. */
  readonly #requests = new Map<string, number>();
  readonly #reported = new WeakSet<RetryLoop>();
  readonly #onLong: (loop: RetryLoop) => void;
  readonly #holdUs: number;
  #sweptUs = 0;

  /**
   * @param onLong Called once for each slowed loop that outlasts a client's
   * timeout.
   * @param options.holdUs The delay of a slowed loop's replies. It must be 0 if
   * the caller only watches the replies.
   */
  constructor(
    onLong: (loop: RetryLoop) => void,
    { holdUs = HOLD_US }: { holdUs?: number } = {},
  ) {
    this.#onLong = onLong;
    this.#holdUs = holdUs;
  }

  /** Counts a client's request. */
  countRequest(node: string): void {
    this.#requests.set(node, (this.#requests.get(node) ?? 0) + 1);
  }

  /**
   * Counts a store's reply, and returns the time for which it must wait, in µs.
   */
  delayReply(request: Message, reply: SendBody, nowUs: number): number {
    if (nowUs - this.#sweptUs > IDLE_US) this.#sweep(nowUs);
    const target = this.#getOrCreateTarget(request);
    const from = toValueId(request.body["from"]);
    if (reply.type !== "error") {
      target.succeeded.add(from);
      target.loops?.loose.delete(request.src);
      target.loops?.exact.delete(from);
      return 0;
    }
    target.loops ??= { loose: new Map(), exact: new Map() };
    const looseLoops = target.loops.loose;
    const exactLoops = getOrInsert(target.loops.exact, from, () => new Map());
    // If an equal request has succeeded, this one has only lost a race, so the
    // node's loose loop starts anew.
    if (target.succeeded.has(from)) looseLoops.delete(request.src);
    const exactDelayUs = this.#countFailure(
      exactLoops,
      "exact",
      request,
      nowUs,
    );
    const looseDelayUs = this.#countFailure(
      looseLoops,
      "loose",
      request,
      nowUs,
    );
    return Math.max(exactDelayUs, looseDelayUs);
  }

  #getOrCreateTarget({ dest, body }: Message): Target {
    const byType = getOrInsert(this.#targets, dest, () => new Map());
    const byKey = getOrInsert(byType, body.type, () => new Map());
    return getOrInsert(byKey, toValueId(body["key"]), createTarget);
  }

  /** Counts a failed request in its node's loop, and returns the wait for its reply, in µs. */
  #countFailure(
    loops: LoopsByNode,
    kind: keyof RetryPatterns,
    request: Message,
    nowUs: number,
  ): number {
    const loop = this.#continueOrStartLoop(loops, kind, request, nowUs);
    loop.tries++;
    const isPolling = nowUs - loop.lastUs >= PAUSE_US;
    if (loop.tries <= FREE_TRIES || isPolling) {
      loop.lastUs = nowUs;
      return 0;
    }
    // The node's next pause starts only when it gets the delayed reply.
    loop.lastUs = nowUs + this.#holdUs;
    this.slowed ??= loop;
    if (nowUs - loop.firstUs > TIMEOUT_US && !this.#reported.has(loop)) {
      this.#reported.add(loop);
      this.#onLong(loop);
    }
    return this.#holdUs;
  }

  /** Returns the loop that a failed request continues or starts. */
  #continueOrStartLoop(
    loops: LoopsByNode,
    kind: keyof RetryPatterns,
    request: Message,
    nowUs: number,
  ): RetryLoop {
    const { src: node, dest: store, body: { type } } = request;
    const requests = this.#requests.get(node) ?? 0;
    const current = loops.get(node);
    if (current) {
      const hasUsedFreeTries = current.tries > FREE_TRIES;
      const hasFewRequests = requests - current.requestsBefore <= MAX_REQUESTS;
      if (hasUsedFreeTries || hasFewRequests) return current;
    }
    const loop = {
      node,
      store,
      type,
      pattern: toRetryPatterns(request)[kind],
      tries: 0,
      requestsBefore: requests,
      firstUs: nowUs,
      lastUs: nowUs,
    };
    loops.set(node, loop);
    return loop;
  }

  /** Forgets all successes, and the loops that have ended. */
  #sweep(nowUs: number): void {
    this.#sweptUs = nowUs;
    for (const byType of this.#targets.values()) {
      for (const [type, byKey] of byType) {
        byType.set(type, keepActiveTargets(byKey, nowUs));
      }
    }
  }
}

function createTarget(): Target {
  return { succeeded: new Set(), loops: undefined };
}

/**
 * Returns the targets that still have a loop, without their successes and idle
 * loops.
 */
function keepActiveTargets(
  targets: ReadonlyMap<ValueId, Target>,
  nowUs: number,
): Map<ValueId, Target> {
  const active = new Map<ValueId, Target>();
  for (const [key, { loops }] of targets) {
    if (!loops) continue;
    const { loose, exact } = loops;
    removeIdleLoops(loose, nowUs);
    for (const [from, byNode] of exact) {
      removeIdleLoops(byNode, nowUs);
      if (byNode.size === 0) exact.delete(from);
    }
    if (loose.size === 0 && exact.size === 0) continue;
    active.set(key, { succeeded: new Set(), loops });
  }
  return active;
}

function removeIdleLoops(loops: LoopsByNode, nowUs: number): void {
  for (const { node, lastUs } of loops.values()) {
    if (nowUs - lastUs > IDLE_US) loops.delete(node);
  }
}

/**
 * Returns an id that equal JSON values share. Numbers and most strings are
 * their own ids, which is fast. Any other id is the JSON of a list with the
 * value, such as `[true]`. Strings that start with "[" get that form too, so
 * that no ids collide. A missing value counts as `null`.
 */
function toValueId(value: unknown): ValueId {
  if (value === undefined) return "[null]";
  if (typeof value === "number") return value;
  if (typeof value === "string" && !value.startsWith("[")) return value;
  return canonical([value]);
}

/**
 * Whether a long loop began during a client's request that has timed out, and
 * no fault can explain that. A lock's holder may need any time to recover from
 * a fault.
 */
export function isEndless(loop: RetryLoop, run: FaultRecord): boolean {
  const blocksClient = run.history.some((entry) =>
    isNeverAnswered(entry) && beganDuring(loop, entry)
  );
  return blocksClient && findDisruptions(run).length === 0;
}

/**
 * Whether a loop began while a client waited for its node to answer a request.
 */
export function beganDuring(
  loop: RetryLoop,
  { node, invokedAt }: Pick<HistoryEntry, "node" | "invokedAt">,
): boolean {
  const waitedUs = loop.firstUs - 1000 * invokedAt;
  return node === loop.node && waitedUs >= 0 && waitedUs < TIMEOUT_US;
}

/** Returns the reason why a loop has ended a test. */
export function describeEndlessLoop({ node, type, store }: RetryLoop): string {
  return `the same "${type}" from ${node} to ${store} failed again and again, until a client gave up`;
}
