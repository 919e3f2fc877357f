/** A client with 2,000 pending RPCs. */
import { Node } from "../../../../lib/mod.ts";
import { connect } from "../../../../lib/protocols/nats/node.ts";

const COUNT = 2000;
const client = new Node();
const membership = await connect(client, { id: "c1", server: Deno.args[0] });
const calls = Array.from(
  { length: COUNT },
  () => client.rpc("n1", { type: "wait" }, { timeoutMs: 4000 }),
);
console.log(`${client.stats().pending} are pending`);
const results = await Promise.allSettled(calls);
const replies = results.filter(({ status }) => status === "fulfilled").length;
console.log(`${replies} replies, ${COUNT - replies} timeouts`);
await membership.close();
