// $ gyre sim 4 --node module_two_bugs.ts --seed 7 --seeds 1
import type { Node } from "@gyre/node";

export function setUp(node: Node): void {
  const kv = node.kv<number>("seq-kv");
  node.on<{ delta: number }>("add", async ({ body: { delta } }) => {
    // This mistake needs only one request, but the messages prove no cause for it.
    if (delta === 4) return {};
    const sum = await kv.readOr("sum", 0);
    // Bug: another node may have written since the read.
    await kv.write("sum", sum + delta);
    return {};
  });
  node.on("read", async () => ({
    value: await kv.readOr("sum", 0, { sync: true }),
  }));
}
