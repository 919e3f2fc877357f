/** The node's handlers. */
/** @import { Node } from "@gyre/node" */

/** The workload that `npm run sim` runs, unless `--workload` names another one. */
export const workload = "echo";

/**
 * Registers the node's handlers. `main.js` and the tests call it.
 *
 * @param {Node} node
 */
export function setUp(node) {
  node.on("echo", ({ body: { echo } }) => ({ echo }));

  // Passes the request on to another node. If that node does not reply within
  // 500 ms, the RPC fails, and the client gets the same error, with code 0.
  node.on("relay", async ({ body }) => {
    const request = { type: "echo", echo: body.echo };
    const options = { timeoutMs: 500 };
    const { echo } = await node.rpc(String(body.node), request, options);
    return { echo };
  });
}
