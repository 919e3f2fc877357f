/**
 * One round of `bench pending forms`, in a process of its own:
 * `pending_node_run.ts FORM COUNT` prints the sample as JSON.
 */
import { ErrorCode, Node, type RpcError } from "../lib/mod.ts";
import { bytesInUse } from "./memory.ts";
import { init, line } from "./requests.ts";

const [form, countText] = Deno.args;
const count = Number(countText);
const ignore = (): void => {};

const node = new Node({
  rpcTimeoutMs: 600_000,
  maxPending: count,
  maxRunning: count,
});
// The README's example.
node.on("ask", async () => {
  try {
    return await node.rpc("n2", { type: "read" });
  } catch (error) {
    if ((error as RpcError).code !== ErrorCode.timeout) throw error;
    return { value: null };
  }
});
node.connect({ send: ignore });
node.receive(new TextDecoder().decode(init));

/** Waits for promise jobs, which hold memory of their own, and then measures. */
async function bytesWhenIdle(): Promise<number> {
  await new Promise((resolve) => setTimeout(resolve, 0));
  return bytesInUse();
}

const before = await bytesWhenIdle();
for (let i = 0; i < count; i++) {
  if (form === "await") node.receive(line({ type: "ask", msg_id: i }));
  else if (form === "promise") {
    node.rpc("n2", { type: "read" }).then(ignore, ignore);
  } else node.rpc("n2", { type: "read" }, ignore);
}
const bytes = await bytesWhenIdle() - before;
const { pending } = node.stats();
if (pending !== count) {
  throw new Error(`${pending} of ${count} RPCs are pending`);
}
console.log(JSON.stringify({ "pending, bytes each": bytes / count }));
Deno.exit(0);
