/** A node for process_faults.process_test.ts. Its handlers report settled RPCs, hang, stop the process, leave rejections unhandled, or have a short `replyLimitMs`. */
import { TextLineStream } from "@std/streams/text-line-stream";
import { Node, systemClock } from "../../../lib/mod.ts";
import { serve } from "../../../lib/core/stdio/mod.ts";

const DAY_MS = 86_400_000;
const realNow = performance.now.bind(performance);
/** The node's time while it sends a batch of RPCs, so that their timeouts start together. */
let batchAt: number | undefined;

const node = new Node({
  clock: { ...systemClock, now: () => batchAt ?? realNow() },
  firstMsgId: 0,
  inputGraceMs: DAY_MS,
});
node.on("echo", ({ body }) => ({ echo: body.echo }));
node.on("quick", () => ({}), { replyLimitMs: 2000 });
node.on<{ graceMs?: number }>("hang", ({ body: { graceMs } }) => {
  if (graceMs !== undefined) node.close = node.close.bind(node, graceMs);
  return new Promise(() => {});
});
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
node.on<{ timeouts: number[]; stops?: true; expectsReply?: true }>(
  "rpcs",
  ({ body: { timeouts, stops, expectsReply } }) => {
    // This timer is due before any deadline, however slow the machine is.
    if (stops) setTimeout(() => process.kill(process.pid, "SIGSTOP"), 0);
    if (expectsReply) stopInboxClock();
    const startedAt = batchAt = realNow();
    for (const [index, timeoutMs] of timeouts.entries()) {
      node.rpc("n2", { type: "x" }, (error) => {
        resumeInboxClock();
        const early = realNow() < startedAt + timeoutMs;
        node.send("c1", { type: "settled", index, code: error?.code, early });
      }, { timeoutMs });
    }
    batchAt = undefined;
    return {};
  },
);

/**
 * After a backlog or a late timer, the inbox gives the thread that reads stdin
 * 25 ms. A busy machine may not run that thread in time. While the inbox's clock
 * stands still, those 25 ms don't end. The node's own clock keeps running.
 */
function stopInboxClock(): void {
  const stoppedAt = realNow();
  performance.now = () => stoppedAt;
}

function resumeInboxClock(): void {
  performance.now = realNow;
}

void Promise.reject("forgotten at the start");
Deno.exit(await serve(node, { lines: new TextLineStream() }));
