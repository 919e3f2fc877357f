/** Nodes for scenarios that the library's workloads don't cover. */
import type { SendBody } from "../../../core/node/handler.ts";
import type { AnyNode, Node } from "../../../core/node/node.ts";
import type {
  ListAppendOperation,
  TxnListAppendProtocol,
} from "../../../core/node/protocols.ts";

/**
 * The callback exercise with promises. Timeouts of random length let RPCs
 * expire in another order than they were sent, and many RPCs share an abort
 * signal.
 */
export function promises(node: AnyNode): void {
  let controller = new AbortController();
  node.on("echo", ({ body: { echo } }) => ({ echo }));
  node.on("pending_count", () => ({ count: node.pendingCount }));
  node.on("send_fire_forget", async ({ body: { target, payload } }) => {
    const before = node.pendingCount;
    const reply = node.rpc(target as string, payload as SendBody, {
      timeoutMs: Math.max(1, node.random() * node.rpcTimeoutMs),
      signal: controller.signal,
    });
    if (node.pendingCount === before) await reply; // throws: the table is full
    const pending = node.pendingCount;
    reply.catch(() => {});
    if (node.random() < 0.1) {
      if (node.random() < 0.5) controller.abort();
      controller = new AbortController();
    }
    return { pending };
  });
  node.on("stats", () => node.stats());
}

/** Forwards `lin-kv` requests to Maelstrom's service of that name. */
export function linKvProxy(node: AnyNode): void {
  for (const type of ["read", "write", "cas"]) {
    node.on(type, async ({ body }) => {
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
    let txn: ListAppendOperation[] = [];
    await database.update("lists", (before = []) => {
      const lists = new Map(before);
      txn = body.txn.map(([f, key, value]) => {
        const list = lists.get(key);
        if (f === "r") return [f, key, list ?? null];
        lists.set(key, [...list ?? [], value]);
        return [f, key, value];
      });
      return [...lists];
    }, limits);
    return { txn };
  });
}
