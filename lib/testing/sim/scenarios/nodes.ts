/** Node implementations that exist only for the simulator's scenarios. */
import type { SendBody } from "../../../core/node/handler.ts";
import type { AnyNode, Node } from "../../../core/node/node.ts";
import type {
  ListAppendOperation,
  TxnListAppendProtocol,
} from "../../../core/node/protocols.ts";

/** The probability that the shared abort signal is replaced after an RPC. */
const NEW_SIGNAL_PROBABILITY = 0.1;
/** The probability that a signal is aborted when it is replaced. */
const ABORT_PROBABILITY = 0.5;

/** A request to send an RPC, and to reply without waiting for its result. */
interface FireAndForget {
  target: string;
  payload: SendBody;
}

/**
 * Implements the `callbacks` workload with promises. Timeouts are random, so
 * RPCs expire out of order. Many RPCs share one abort signal.
 */
export function callbacksWithPromises(node: Node): void {
  let controller = new AbortController();
  node.on("echo", ({ body: { echo } }) => ({ echo }));
  node.on("pending_count", () => ({ count: node.pendingCount }));
  node.on<FireAndForget>("send_fire_forget", async ({ body }) => {
    const pendingBefore = node.pendingCount;
    const reply = node.rpc(body.target, body.payload, {
      timeoutMs: Math.max(1, node.random() * node.rpcTimeoutMs),
      signal: controller.signal,
    });
    const pendingAfter = node.pendingCount;
    // An RPC that the node refuses to send never becomes pending.
    const wasRefused = pendingAfter === pendingBefore;
    if (wasRefused) await reply; // throws, so that the client gets the error
    reply.catch(() => {}); // timeouts and aborts are expected
    if (node.random() < NEW_SIGNAL_PROBABILITY) {
      if (node.random() < ABORT_PROBABILITY) controller.abort();
      controller = new AbortController();
    }
    return { pending: pendingAfter };
  });
  node.on("stats", () => node.stats());
}

/** Forwards `lin-kv` requests to Maelstrom's service of that name. */
export function linKvProxy(node: AnyNode): void {
  for (const type of ["read", "write", "cas"]) {
    node.on(type, async ({ body }) => {
      // Drop the client's `msg_id`: the RPC gets its own.
      const { msg_id: _, ...request } = body;
      const { value } = await node.rpc("lin-kv", request);
      return type === "read" ? { value } : {};
    });
  }
}

/**
 * Keeps all lists under one key of Maelstrom's `lin-kv`. A transaction is one
 * compare-and-set, which makes it atomic.
 */
export function txnListAppendProxy(node: Node<TxnListAppendProtocol>): void {
  const database = node.kv<[key: unknown, list: unknown[]][]>("lin-kv");
  node.on("txn", async ({ body }, limits) => {
    // `update` retries after a conflict. The last attempt is the one that commits.
    let completedTxn: ListAppendOperation[] = [];
    await database.update("lists", (storedLists = []) => {
      const lists = new Map(storedLists);
      completedTxn = applyTransaction(body.txn, lists);
      return [...lists];
    }, limits);
    return { txn: completedTxn };
  });
}

/** Applies a transaction to `lists`, and returns it with the results of its reads. */
function applyTransaction(
  txn: readonly ListAppendOperation[],
  lists: Map<unknown, unknown[]>,
): ListAppendOperation[] {
  const completed: ListAppendOperation[] = [];
  for (const [action, key, value] of txn) {
    const list = lists.get(key);
    if (action === "r") {
      completed.push([action, key, list ?? null]);
    } else {
      lists.set(key, [...list ?? [], value]);
      completed.push([action, key, value]);
    }
  }
  return completed;
}
