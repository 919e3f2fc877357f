/**
 * Registers callbacks with different destinations, settles, cancels and reaps them,
 * and prints the remaining memory. It also prints whether a node keeps the body of an
 * awaited RPC, or a sleep that has ended. A test runs it in a separate process,
 * because it needs `--v8-flags=--expose-gc`.
 */
import { DeadlineHeap } from "../../../lib/util/deadline_heap.ts";
import { RpcError } from "../../../lib/util/errors.ts";
import { Node } from "../../../lib/core/node/node.ts";
import {
  PendingRpcs,
  type RpcCallback,
} from "../../../lib/core/rpc/pending_rpcs.ts";

const { gc } = globalThis as unknown as { gc: () => void };
const pending = new PendingRpcs(Infinity, () => {});
const timeout = new RpcError(0, "no reply");
const callbacks: WeakRef<RpcCallback>[] = [];
const nameOf = (id: number) => `a destination of its own: ${id}`.padEnd(200);

/**
 * Returns the bytes of the heap, and of typed arrays outside of it. Each is the
 * lowest of several readings: a leak shows in all of them, while memory that the
 * runtime holds for a moment does not.
 */
async function memory(): Promise<[heap: number, external: number]> {
  const readings = [];
  for (let i = 0; i < 5; i++) {
    await turn();
    gc();
    readings.push(Deno.memoryUsage());
  }
  return [
    Math.min(...readings.map(({ heapUsed }) => heapUsed)),
    Math.min(...readings.map(({ external }) => external)),
  ];
}

function register(first: number): void {
  for (let id = first; id < first + 30_000; id++) {
    const callback = () => id;
    if (id % 100 === 0) callbacks.push(new WeakRef(callback));
    pending.register(id, nameOf(id), 0, 100, callback);
  }
}

/** A WeakRef keeps its target alive until the end of the turn that created it. */
const turn = () => new Promise((resolve) => setTimeout(resolve, 0));

/** Returns how many of the observed callbacks, one in 100, are still alive. */
function alive(): number {
  return callbacks.filter((callback) => callback.deref()).length;
}

function settle(id: number, src = nameOf(id)): void {
  const body = { type: "ok", in_reply_to: id };
  pending.settle({ src, dest: "n1", body });
}

/** Whether a node keeps the body of an RPC while it waits for the reply. */
async function keepsBody(): Promise<boolean> {
  const node = new Node();
  node.connect({ send: () => {} });
  node.receive(
    '{"src":"c0","dest":"n1","body":{"type":"init","node_id":"n1","node_ids":["n1"]}}',
  );
  const send = () => {
    const body = { type: "x" };
    node.rpc("n2", body, { signal: new AbortController().signal })
      .catch(() => {});
    return new WeakRef(body);
  };
  const body = send();
  await turn();
  gc();
  const kept = body.deref() !== undefined;
  await node.close();
  return kept;
}

/** Whether a node keeps an aborted sleep, and with it the reason for the abort. */
async function keepsSleep(): Promise<boolean> {
  const node = new Node();
  const sleepAndAbort = () => {
    const controller = new AbortController();
    node.sleep(1000, { signal: controller.signal }).catch(() => {});
    const reason = {};
    controller.abort(reason);
    return new WeakRef(reason);
  };
  const reason = sleepAndAbort();
  await turn();
  gc();
  const kept = reason.deref() !== undefined;
  await node.close();
  return kept;
}

const keptBody = await keepsBody();
const keptSleep = await keepsSleep();
const [, externalAtFirst] = await memory();
for (const first of [0, 30_000]) { // memory that grows only once
  register(first);
  while (pending.first) pending.expire(pending.first, timeout);
  await turn();
}
const [heapBefore] = await memory();
register(60_000);
for (let id = 60_000; id < 70_000; id++) {
  settle(id);
  pending.cancel(id + 10_000, new RpcError(13, "cancelled"));
}
for (let id = 80_000; id < 90_000; id++) if (id % 4 !== 0) settle(id);
for (let id = 80_000; id < 90_000; id += 4) if (id % 1000 !== 0) settle(id);
for (let id = 90_000; id < 490_000; id++) { // one after the other
  pending.register(id, "n1", 0, 100, () => {});
  settle(id, "n1");
}
const [heapLeft] = await memory();
const leftPending = pending.size;
const leftAlive = alive();
for (let i = 1; i <= 3000; i++) { // ids that are no small integers
  for (const id of [i * 2 ** 34, i * 2 ** 34 + 2 ** 33]) {
    pending.register(id, "n1", 0, 100, () => {});
  }
  while (pending.first) pending.expire(pending.first, timeout);
}
const emptied = new DeadlineHeap();
for (let id = 0; id < 100_000; id++) {
  emptied.push({ id, position: -1 }, id);
}
while (emptied.first) emptied.remove(emptied.first);
const [heap, external] = await memory();
console.log(JSON.stringify({
  keptBody,
  keptSleep,
  leftPending,
  leftAlive,
  leftHeap: heapLeft - heapBefore,
  pending: pending.size,
  emptied: emptied.size,
  alive: alive(),
  heap: heap - heapBefore,
  external: external - externalAtFirst,
}));
