/**
 * A node that measures its own timeouts. `probe` sends an RPC that gets no reply, and
 * sets a bare `setTimeout` of the same delay. `lateness` returns the delays of both in
 * ms.
 */
import { TextLineStream } from "@std/streams/text-line-stream";
import { callbacks, Node } from "../lib/mod.ts";
import { serve } from "../lib/core/stdio/mod.ts";

const node = new Node({ log: () => {} }); // logging would distort the measurement
callbacks(node);
const rpc: number[] = [];
const bare: number[] = [];

node.on<{ delay: number }>("probe", ({ body: { delay } }) => {
  const deadline = performance.now() + delay;
  setTimeout(() => bare.push(performance.now() - deadline), delay);
  const reaped = () => rpc.push(performance.now() - deadline);
  node.rpc("n2", { type: "echo" }, reaped, { timeoutMs: delay });
});
node.on("lateness", () => ({ rpc, bare }));

Deno.exit(await serve(node, { lines: new TextLineStream() }));
