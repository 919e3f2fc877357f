/**
 * Correct nodes in unusual styles, written to fool the invariants of Gyre's library.
 * No behaviour of a node may break one.
 */
import { assertEquals } from "@std/assert";
import {
  type AnyNode,
  Node,
  type NodeOptions,
  retry,
  rpcAll,
  RpcError,
  rpcHedged,
  type RpcOptions,
  rpcQuorum,
  type SendBody,
} from "../../../lib/mod.ts";
import {
  echoWorkload,
  FAULT_KINDS,
  Random,
  Simulation,
  type SimulationOptions,
} from "../../../lib/testing/sim/mod.ts";
import { byForm } from "../../support/form.ts";

const SEEDS = byForm(4, 200);
const PING = { type: "ping" };
/** Nobody answers this request. */
const SILENCE = { type: "silence" };
const SOON = { timeoutMs: 50 };
const ignore = () => {};

/** Sets a node up, and returns the work that each `echo` request starts. */
type Style = (node: AnyNode) => () => unknown;

function simulate(
  seed: number,
  style: Style,
  options: Partial<SimulationOptions> = {},
) {
  return new Simulation({
    seed,
    setUp(node) {
      node.on("ping", () => ({}));
      node.on("silence", ignore);
      const work = style(node);
      node.on("echo", ({ body: { echo } }) => {
        // An RPC may be refused, at once or later.
        (async () => await work())().catch(ignore);
        return { echo };
      });
    },
    workload: echoWorkload,
    operations: 30,
    burst: 5,
    durationMs: 1000,
    quietMs: 100,
    faults: seed % 4 === 1 ? ["busy", "partition"] : FAULT_KINDS,
    bytes: seed % 4 === 0 ? {} : undefined,
    ...options,
  }).run();
}

function testStyle(
  name: string,
  style: Style,
  options: Partial<SimulationOptions> = {},
): void {
  Deno.test(`invariants hold for a node that ${name}`, async () => {
    for (let seed = 1; seed <= SEEDS; seed++) {
      const { reasons } = await simulate(seed, style, options);
      assertEquals(reasons, [], `seed ${seed}`);
    }
  });
}

testStyle("mixes a promise and a fan-out", (node) => () => {
  node.rpc("n0", SILENCE).catch(ignore);
  return rpcAll(node, node.peers, SILENCE);
});

testStyle("waits in any mix of ways, and cancels inside callbacks", (node) => {
  const random = new Random(Math.floor(1e9 * node.random()), "mix");
  return () => {
    const controller = new AbortController();
    const abort = () => controller.abort();
    const ways: ((body: SendBody, limits: RpcOptions) => unknown)[] = [
      (body, limits) => node.rpc("n1", body, limits),
      (body, limits) => node.rpc("n1", body, limits).finally(abort),
      (body, limits) => node.rpc("n2", body, ignore, limits),
      (body, limits) => node.rpc("n2", body, abort, limits),
      (body, limits) => rpcAll(node, node.peers, body, limits),
      (body, limits) => rpcQuorum(node, node.nodeIds, body, 2, limits),
      (body, limits) =>
        rpcHedged(node, node.peers, body, { ...limits, hedgeMs: 10 }),
      (body, limits) =>
        retry(node, () => node.rpc("n0", body, limits), { maxAttempts: 2 }),
      (_, limits) => node.kv("lin-kv").read("key", limits),
    ];
    return Promise.allSettled(Array.from({ length: 12 }, async () => {
      await random.pick(ways)(random.pick([PING, SILENCE]), {
        timeoutMs: random.pick([50, 50, 50.5, 51]),
        signal: random.pick([undefined, controller.signal]),
        deadline: random.pick([undefined, node.now() + 49.5]),
      });
    }));
  };
});

testStyle("answers, cancels, delays and refuses RPCs in `send`", (node) => {
  const controller = new AbortController();
  let latest = new AbortController();
  const send = node.send.bind(node);
  node.send = (dest: string, body: SendBody) => {
    if (body.type === "refused") throw new RpcError(11, "too fast");
    if (body.type === "cancelled") latest.abort();
    if (body.type === "delayed") {
      node.sleep(200, controller).then(() => send(dest, body)).catch(ignore);
      return -1;
    }
    const id = send(dest, body);
    const reply = { type: "cached_ok", in_reply_to: id };
    if (body.type !== "cached") return id;
    node.receive(JSON.stringify({ src: dest, dest: node.nodeId, body: reply }));
    return id;
  };
  return () => {
    latest = new AbortController();
    node.rpc("n1", { type: "cancelled" }, ignore, { signal: latest.signal });
    const { signal } = controller;
    node.rpc("n1", { type: "delayed" }, ignore, { ...SOON, signal });
    node.rpc("n1", { type: "cached" }, ignore);
    node.rpc("n1", { type: "refused" }, ignore);
  };
});

testStyle("always has an RPC pending", (node) => {
  const poll = () => {
    node.rpc("n0", SILENCE, { timeoutMs: 900 }).catch(async (error) => {
      if (error.code !== 0) await node.sleep(100);
      poll();
    });
  };
  node.on("init", poll);
  return ignore;
});

const sharedSignal = new AbortController().signal;
testStyle(
  "shares a signal with the other nodes",
  (node) => () => node.rpc("n1", SILENCE, { ...SOON, signal: sharedSignal }),
);

testStyle("writes its own error replies, and filters its input", (node) => {
  node.on("ask", ({ src, body: { msg_id } }) => {
    node.send(src, { type: "error", code: "busy", in_reply_to: msg_id });
  });
  const receive = node.receive.bind(node);
  node.receive = (line, readableAt) => {
    const isWanted = line.endsWith("}") && !line.includes("ping_ok");
    if (isWanted) receive(line, readableAt);
  };
  return () => {
    node.receive("no JSON }");
    node.rpc("n1", { type: "ask" }, ignore);
    node.rpc("n1", PING, ignore, SOON);
  };
});

class OpinionatedNode extends Node {
  constructor(options: NodeOptions = {}) {
    super({ ...options, rpcTimeoutMs: 70, maxPending: 8, onReap: ignore });
  }

  // deno-lint-ignore no-explicit-any
  override rpc(dest: string, body: SendBody): any {
    return super.rpc(dest, body, SOON).catch(() => super.rpc(dest, body));
  }
}
testStyle(
  "has its own options, and retries in an override of `rpc`",
  (node) => () =>
    Promise.allSettled([node.rpc("n1", SILENCE), node.rpc("n2", PING)]),
  { nodeClass: OpinionatedNode },
);

Deno.test("invariants hold for a node that closes itself while a handler waits", async () => {
  for (const bytes of [undefined, {}]) {
    const { violations } = await simulate(1, (node) => {
      node.on("wait", () => new Promise(ignore));
      node.after(500, () => node.send(node.nodeId, { type: "wait" }));
      node.after(900, () => node.close(10));
      return ignore;
    }, { faults: [], bytes });
    assertEquals(violations.filter(({ isGyreBug }) => isGyreBug), []);
  }
});

Deno.test("an error in a node's own `receive` is its own failure", async () => {
  const { outcome, violations } = await simulate(1, (node) => {
    node.receive = () => JSON.parse("");
    return ignore;
  });
  assertEquals([outcome, violations[0]?.check], ["fail", "receive"]);
});
