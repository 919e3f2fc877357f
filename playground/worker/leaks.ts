/**
 * The check for leaks, which reads a run's trace. Only "long" RPCs can leak:
 * those whose timeout is so long that the trace states it.
 *
 * Promise: No node waits for minutes for replies that never come.
 * Source: docs/nodes/playground.md#read-the-verdict
 */
import { isClient } from "../../lib/testing/causes/messages/message.ts";
import type { RpcStartEvent } from "../../lib/testing/trace/known_event.ts";
import { getOrInsert } from "../../lib/util/get_or_insert.ts";
import type { KnownEvent, SendEvent } from "./trace_event.ts";

/** An RPC is overdue once it has waited this long, in ms. */
export const OVERDUE_MS = 10_000;
/**
 * The number of overdue RPCs to one receiver that make a pile. A correct node
 * may keep a few open, to be told of the receiver's next change.
 */
const PILE_SIZE = 10;

/** A node whose long RPCs get no replies. */
export interface Leak {
  node: string;
  /** The timeout of one of these RPCs. */
  timeoutMs: number;
  /** Whether the run has proved the leak. Otherwise, the replies may yet come. */
  isCertain: boolean;
}

/** A request of a node, and its reply. */
interface Exchange {
  node: string;
  dest?: string;
  /** The line at which the request or the reply was lost. */
  lostLine?: number | undefined;
  /** Whether the user has copied one of the messages, so that a loss proves nothing. */
  isDuplicated?: boolean;
  end?: { line: number; how: string };
}

/** An RPC with a long timeout. */
interface LongRpc {
  exchange: Exchange;
  line: number;
  sentMs: number;
  timeoutMs: number;
  /** Whether the node can cancel it, so that the timeout doesn't say how long it stays. */
  hasSignal: boolean;
}

/** A moment of a run. */
export interface LeakQuery {
  /** The number of trace lines so far. */
  events: number;
  /** The time up to which the nodes' own timers have run. */
  activeMs: number;
}

/** The way in which an RPC ends when its process does. */
const CRASHED = "crashed";

/** Follows the nodes' requests through a trace, and finds those that leak. */
export class LeakFinder {
  readonly #longRpcs: LongRpc[] = [];
  /** The unfinished exchanges, by node and `msg_id`. */
  readonly #open = new Map<string, Map<unknown, Exchange>>();
  /** The exchanges of the messages that have not arrived, by message number. */
  readonly #byMessage = new Map<number, Exchange>();

  /** Reads the next event of the trace. */
  add(event: KnownEvent, line: number): void {
    switch (event.e) {
      case "send":
        return this.#addMessage(event);
      case "lost": {
        const exchange = this.#byMessage.get(event.m);
        if (exchange) exchange.lostLine ??= line;
        return;
      }
      case "recv": {
        // The network may have lost one copy of a message, and delivered another.
        const exchange = this.#byMessage.get(event.m);
        if (exchange) exchange.lostLine = undefined;
        this.#byMessage.delete(event.m);
        return;
      }
      case "intervene": {
        if (event.kind !== "duplicate" || event.message === undefined) return;
        const exchange = this.#byMessage.get(event.message);
        if (exchange) exchange.isDuplicated = true;
        return;
      }
      case "rpc":
        return this.#addRpc(event, line);
      case "end":
        return this.#end(event.node, event.id, { line, how: event.how });
      case "fault": {
        const { kind, node } = event;
        if (node === undefined || kind !== "crash") return;
        for (const id of this.#openAt(node).keys()) {
          this.#end(node, id, { line, how: CRASHED });
        }
      }
    }
  }

  /**
   * Returns the nodes that leak, or may leak. A leak that was proved stays, even
   * if a crash or the timeout has freed the memory since.
   */
  find(query: LeakQuery): Leak[] {
    const unanswered = this.#longRpcs.filter((rpc) => isUnanswered(rpc, query));
    const byNode = Map.groupBy(unanswered, ({ exchange }) => exchange.node);
    return [...byNode].flatMap(([node, rpcs]) => {
      const proof = rpcs.find((rpc) => provesLeak(rpc, query));
      const rpc = proof ??
        findPile(rpcs.filter((rpc) => isOverdue(rpc, query)));
      if (rpc === undefined) return [];
      return { node, timeoutMs: rpc.timeoutMs, isCertain: rpc === proof };
    }).sort((a, b) => a.node.localeCompare(b.node, "en", { numeric: true }));
  }

  #addMessage({ m, src, dest, body }: SendEvent): void {
    if (body.in_reply_to !== undefined) {
      const exchange = this.#open.get(dest)?.get(body.in_reply_to);
      if (exchange?.dest === src) this.#byMessage.set(m, exchange);
    } else if (body.msg_id !== undefined && !isClient(src)) {
      const exchange = this.#exchangeOf(src, body.msg_id);
      exchange.dest = dest;
      this.#byMessage.set(m, exchange);
    }
  }

  #addRpc(event: RpcStartEvent, line: number): void {
    const { t: sentMs, node, id, timeoutMs, hasSignal = false } = event;
    if (timeoutMs === undefined) return;
    const exchange = this.#exchangeOf(node, id);
    this.#longRpcs.push({ exchange, line, sentMs, timeoutMs, hasSignal });
  }

  #end(node: string, id: unknown, end: NonNullable<Exchange["end"]>): void {
    this.#exchangeOf(node, id).end = end;
    this.#openAt(node).delete(id);
  }

  /** Returns an exchange, which either its request or its "rpc" event begins. */
  #exchangeOf(node: string, id: unknown): Exchange {
    return getOrInsert(this.#openAt(node), id, () => ({ node }));
  }

  #openAt(node: string): Map<unknown, Exchange> {
    return getOrInsert(this.#open, node, () => new Map());
  }
}

/** Returns how an RPC has ended; `undefined` if it is still pending. */
function outcomeOf(
  { exchange: { end } }: LongRpc,
  { events }: LeakQuery,
): string | undefined {
  return end !== undefined && end.line < events ? end.how : undefined;
}

/** Whether an RPC has been sent, and has got neither a reply nor a cancellation. */
function isUnanswered(rpc: LongRpc, query: LeakQuery): boolean {
  const outcome = outcomeOf(rpc, query);
  return rpc.line < query.events && outcome !== "replied" &&
    outcome !== "cancelled";
}

function isOverdue(rpc: LongRpc, query: LeakQuery): boolean {
  return query.activeMs - rpc.sentMs > OVERDUE_MS &&
    outcomeOf(rpc, query) !== CRASHED;
}

/**
 * Whether the request or the reply of an RPC was lost while its node was waiting,
 * and only the timeout can end it. A timeout alone proves nothing: the receiver's
 * timers stop at the end of the run, and one of them might have sent the reply.
 */
function provesLeak(
  { hasSignal, exchange: { lostLine = Infinity, isDuplicated, end } }: LongRpc,
  { events }: LeakQuery,
): boolean {
  const isLost = lostLine < Math.min(events, end?.line ?? Infinity);
  return isLost && !isDuplicated && !hasSignal;
}

/** Returns the first RPC of a pile, if the RPCs contain one. */
function findPile(rpcs: readonly LongRpc[]): LongRpc | undefined {
  const byReceiver = Map.groupBy(rpcs, ({ exchange }) => exchange.dest);
  return [...byReceiver.values()].find(({ length }) => length >= PILE_SIZE)
    ?.[0];
}
