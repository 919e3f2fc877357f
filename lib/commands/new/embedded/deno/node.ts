/** The node's handlers. */
import type { Node } from "@gyre/node";

/** The workload that `deno task sim` runs, unless `--workload` names another one. */
export const workload = "echo";

/** Registers the node's handlers. `main.ts` and the tests call it. */
export function setUp(node: Node): void {
  node.on<{ echo: unknown }>("echo", ({ body: { echo } }) => ({ echo }));

  // Passes the request on to another node. If that node does not reply within
  // 500 ms, the RPC fails, and the client gets the same error, with code 0.
  node.on<{ node: string; echo: unknown }>("relay", async ({ body }) => {
    const request = { type: "echo", echo: body.echo };
    const { echo } = await node.rpc(body.node, request, { timeoutMs: 500 });
    return { echo };
  });
}
