// The snapshot has a label that `restore` ignores, so the saved states differ.
// $ gyre sim --node correct_labelled_snapshot.ts -w unique-ids --seed 2 --nodes 3 --ops 20 --faults none --seeds 1
import { type Node, Replica } from "@gyre/node";

export function setUp(node: Node): void {
  let lastId = 0;
  const replica = new Replica<string, null>(node, {
    apply: () => ++lastId,
    read: () => lastId,
    save: () => ({ savedBy: node.nodeId, lastId }),
    restore: (state) => lastId = (state as { lastId: number }).lastId,
  });
  node.on("generate", async (_, limits) => ({
    id: await replica.command("next", limits),
  }));
}
