/** The workload `lin-kv`, which also returns the state of its Raft. */
import { run } from "../../../../lib/core/stdio/mod.ts";
import { type AnyNode, linKv } from "../../../../lib/mod.ts";
import { raftOf } from "../../../../lib/protocols/raft/inspection.ts";

await run((node: AnyNode) => {
  linKv(node);
  node.on("raft", () => {
    const raft = raftOf(node)!;
    return { term: raft.currentTerm, role: raft.role, pid: Deno.pid };
  });
});
