/** A node for process_faults.process_test.ts. Its handlers report settled RPCs, hang, stop the process, leave rejections unhandled, or have a short `replyLimitMs`. */
import { TextLineStream } from "@std/streams/text-line-stream";
import { Node } from "../../../lib/mod.ts";
import { serve, stderrLog } from "../../../lib/core/stdio/mod.ts";

const { log, flush } = stderrLog("info", () => `gyre ${node.nodeId || "-"}`);
const node = new Node({ log });
node.on("echo", ({ body }) => ({ echo: body.echo }));
node.on("quick", () => ({}), { replyLimitMs: 2000 });
node.on("hang", () => new Promise(() => {}));
node.on("forget", () => {
  void Promise.reject(new Error("forgotten"));
  void node.sleep(1e5); // is rejected when the node closes, which is not logged
  void repeat();
  return {};
});
async function repeat(): Promise<void> {
  for (;;) {
    await node.sleep(1e5);
    await node.rpc("n2", { type: "x" });
  }
}
node.on("stats", () => node.stats());
node.on<{ timeouts: number[]; stops?: true }>(
  "rpcs",
  ({ body: { timeouts, stops } }) => {
    // This timer is due before any deadline, however slow the machine is.
    if (stops) setTimeout(() => process.kill(process.pid, "SIGSTOP"), 0);
    for (const [index, timeoutMs] of timeouts.entries()) {
      const startedAt = performance.now();
      node.rpc("n2", { type: "x" }, (error) => {
        const early = performance.now() - startedAt < timeoutMs;
        node.send("c1", { type: "settled", index, code: error?.code, early });
      }, { timeoutMs });
    }
    return {};
  },
);
void Promise.reject("forgotten at the start");
const code = await serve(node, { lines: new TextLineStream(), log });
await flush();
Deno.exit(code);
