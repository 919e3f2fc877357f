/** Answers echo requests over NATS: as a node, and as a bare subscription. */
import { connect as connectRaw } from "@nats-io/transport-node";
import { echo, Node } from "../lib/mod.ts";
import { connect } from "../lib/protocols/nats/node.ts";

const [server] = Deno.args;
const raw = await connectRaw({ servers: server! });
raw.subscribe("echo", {
  callback(_, message) {
    const body = message.json<{ echo: unknown }>();
    message.respond(JSON.stringify({ type: "echo_ok", echo: body.echo }));
  },
});
await raw.flush();
const node = new Node();
echo(node);
await connect(node, { id: "n1", nodeIds: ["n1", "n2"], server });
console.log("ready");
