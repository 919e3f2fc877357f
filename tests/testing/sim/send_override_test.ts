import { assert, assertEquals } from "@std/assert";
import type { Node, SendBody } from "../../../lib/mod.ts";
import { echoWorkload, Simulation } from "../../../lib/testing/sim/mod.ts";

/** Drops, delays, repeats or refuses each message, and sends RPCs in both forms. */
function setUp(node: Node, ended: string[]): void {
  const send = node.send.bind(node);
  node.send = (dest: string, body: SendBody) => {
    if (body.type === "inner") return send(dest, body);
    const fate = Math.floor(5 * node.random());
    if (fate === 0) node.after(5, () => send(dest, body));
    if (fate === 1 || fate === 2) send(dest, body);
    if (fate === 2) send(dest, body);
    if (fate === 3) {
      node.rpc(dest, { type: "inner" }, () => {});
      throw new Error("refused");
    }
    return -1;
  };
  node.on("inner", () => ({}));
  node.on("ping", () => ({}));
  node.on("echo", async ({ body: { echo } }) => {
    const [peer = ""] = node.peers;
    try {
      await node.rpc(peer, { type: "ping" }, { timeoutMs: 500 });
      node.rpc(peer, { type: "ping" }, () => {});
      ended.push("reply");
    } catch (error) {
      ended.push((error as Error).name);
    }
    return { echo };
  });
}

Deno.test("a simulation finds no fault in a node whose override of send is unreliable", async () => {
  for (const bytes of [undefined, {}]) {
    const ended: string[] = [];
    const { outcome, reasons } = await new Simulation({
      seed: 1,
      setUp: (node) => setUp(node, ended),
      workload: echoWorkload,
      faults: [],
      bytes,
    }).run();
    assertEquals(outcome, "pass", reasons.join("; "));
    for (const how of ["reply", "RpcError", "Error"]) {
      assert(ended.includes(how), how);
    }
  }
});
