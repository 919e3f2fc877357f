/** All calls that take an `AbortSignal` share one listener on it. */
import { assertEquals } from "@std/assert";
import { getEventListeners } from "node:events";
import {
  ErrorCode,
  type Node,
  retry,
  rpcAll,
  RpcError,
  rpcHedged,
  rpcQuorum,
} from "../../../lib/mod.ts";
import { echoWorkload, Simulation } from "../../../lib/testing/sim/mod.ts";
import { TestNode } from "../../../lib/testing/unit/mod.ts";

const GET = { type: "get" };
const PEERS = ["n2", "n3"];
const busy = () =>
  Promise.reject(new RpcError(ErrorCode.temporarilyUnavailable, "busy"));

/** Starts each kind of call 20 times. Each would take at least 50 ms. */
function startCalls(node: Node, signal: AbortSignal): Promise<unknown>[] {
  return Array.from({ length: 20 }, () => [
    node.rpc("n2", GET, { signal }),
    node.sleep(50, { signal }),
    retry(node, busy, { signal, minDelayMs: 100, maxAttempts: 2 }),
    rpcAll(node, PEERS, GET, { signal }),
    rpcQuorum(node, PEERS, GET, 1, { signal }),
    rpcHedged(node, PEERS, GET, { signal, hedgeMs: 10 }),
  ]).flat();
}

const listenersOn = (signal: AbortSignal) =>
  getEventListeners(signal, "abort").length;

Deno.test("calls share one listener on a signal, which goes with the last call", async () => {
  const test = new TestNode(() => {}, { random: () => 0.5 });
  const { signal } = new AbortController();
  const settled = Promise.allSettled(startCalls(test.node, signal));
  await test.advance(1);
  assertEquals(listenersOn(signal), 1);
  await test.advance(10_000);
  await settled;
  assertEquals(listenersOn(signal), 0);
});

Deno.test("a shared signal ends all calls, also after earlier calls have ended", async () => {
  const test = new TestNode(() => {}, { random: () => 0.5 });
  const controller = new AbortController();
  const earlier = test.node.sleep(1, { signal: controller.signal });
  await test.advance(1);
  await earlier;
  const settled = Promise.allSettled(startCalls(test.node, controller.signal));
  await test.advance(1);
  controller.abort();
  const statuses = (await settled).map(({ status }) => status);
  assertEquals(new Set(statuses), new Set(["rejected"]));
  assertEquals(
    [test.node.pendingCount, listenersOn(controller.signal)],
    [0, 0],
  );
});

Deno.test("a simulation reports no leak if a sleep keeps the listener of an RPC's signal", async () => {
  const { outcome, reasons } = await new Simulation({
    seed: 1,
    nodes: 2,
    operations: 20,
    workload: echoWorkload,
    setUp(node) {
      const { signal } = new AbortController();
      node.on("get", () => ({}));
      node.on("echo", async ({ body: { echo } }) => {
        const reply = node.rpc(node.nodeIds[0]!, GET, { signal });
        node.sleep(3_600_000, { signal }).catch(() => {});
        await reply;
        return { echo };
      });
    },
  }).run();
  assertEquals([outcome, reasons], ["pass", []]);
});
