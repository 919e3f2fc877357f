// Each replica draws its own random number, so their states differ.
// $ gyre sim --node module_replica_random.ts -w unique-ids --seed 2 --nodes 3 --ops 20 --faults none --seeds 1
import { type Node, Replica } from "@gyre/node";

export function setUp(node: Node): void {
  let lastId = 0;
  const replica = new Replica<string, null>(node, {
    // Bug (quoted): `apply` is not deterministic.
    apply: () => lastId += 1 + Math.floor(1000 * node.random()),
    read: () => lastId,
    save: () => ({ lastId }),
    restore: (state) => lastId = (state as { lastId: number }).lastId,
  });
  node.on("generate", async (_, limits) => ({
    id: await replica.command("next", limits),
  }));
}
