/** A node that passes on timestamps of the service `lin-tso`. */
import type { Node } from "../../../../lib/mod.ts";
import { run } from "../../../../lib/core/stdio/mod.ts";

await run((node: Node) => {
  node.on("time", async () => ({ ts: await node.tso() }));
});
