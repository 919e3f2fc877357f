/**
 * A node that measures its own timeouts. `probe` sends an RPC that gets no reply, and
 * sets a bare `setTimeout` of the same delay. `lateness` returns the delays of both in
 * ms. `ask` sends an RPC, and returns its deadline in ms since 1970. `missed` returns
 * the ids of those that timed out. With the argument `threads`, stdin is always read
 * by threads.
 */
import { TextLineStream } from "@std/streams/text-line-stream";
import { callbacks, Node } from "../lib/mod.ts";
import { serve } from "../lib/stdio/mod.ts";

const node = new Node({ log: () => {} }); // logging would distort the measurement
callbacks(node);
const rpc: number[] = [];
const bare: number[] = [];
const missed: number[] = [];

node.on<{ delay: number }>("probe", ({ body: { delay } }) => {
  const deadline = performance.now() + delay;
  setTimeout(() => bare.push(performance.now() - deadline), delay);
  const reaped = () => rpc.push(performance.now() - deadline);
  node.rpc("n2", { type: "echo" }, reaped, { timeoutMs: delay });
});
node.on("lateness", () => ({ rpc, bare }));

node.on<{ delay: number; id: number }>("ask", ({ body: { delay, id } }) => {
  const deadline = performance.timeOrigin + performance.now() + delay;
  node.rpc("n2", { type: "echo" }, (error) => {
    if (error) missed.push(id);
  }, { timeoutMs: delay });
  return { deadline };
});
node.on("missed", () => ({ missed }));

const input = Deno.args.includes("threads")
  ? { read: (buffer: Uint8Array) => Deno.stdin.read(buffer) }
  : Deno.stdin;
Deno.exit(await serve(node, { lines: new TextLineStream(), input }));
