// $ gyre sim 4 --node module_repeats_old_cas.ts --nodes 1 --concurrency 2
import type { Node } from "@gyre/node";

export function setUp(node: Node): void {
  const kv = node.kv<number>("lin-kv");
  const read = async () => await kv.read("sum").catch(() => 0) ?? 0;
  node.on("add", async ({ body: { delta } }) => {
    const from = await read();
    const cas = { type: "cas", key: "sum", from, to: from + Number(delta) };
    const request = { ...cas, create_if_not_exists: true };
    // Bug: each try expects the same old value.
    while (!await node.rpc("lin-kv", request).catch(() => false));
    return {};
  });
  node.on("read", async () => ({ value: await read() }));
}
