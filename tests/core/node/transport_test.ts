import { assertEquals } from "@std/assert";
import { Node } from "../../../lib/mod.ts";
import { serve } from "../../../lib/core/stdio/mod.ts";

/** Delivers a message to n1. */
function deliver(node: Node, src: string, body: object): void {
  node.receive(JSON.stringify({ src, dest: "n1", body }));
}

function initialize(node: Node, fields = {}): void {
  const names = { node_id: "n1", node_ids: ["n1", "n2"] };
  deliver(node, "c0", { type: "init", msg_id: 1, ...names, ...fields });
}

Deno.test("transport: sendTo gets the destination of each message and the msg_id of an RPC", () => {
  const sent: unknown[] = [];
  const node = new Node({ firstMsgId: 7 });
  node.on("ping", () => ({}));
  node.connect({
    send: () => sent.push("unused"),
    sendTo(line, dest, msgId) {
      assertEquals(JSON.parse(line).dest, dest);
      sent.push([JSON.parse(line).body.type, dest, msgId]);
    },
  });
  initialize(node);
  deliver(node, "c1", { type: "ping", msg_id: 2 });
  node.rpc("n2", { type: "get" }, () => {});
  node.send("n2", { type: "tell" });
  node.send("n2", { type: "get_ok", in_reply_to: 3 });
  assertEquals(sent, [
    ["init_ok", "c0", undefined],
    ["ping_ok", "c1", undefined],
    ["get", "n2", 9],
    ["tell", "n2", undefined],
    ["get_ok", "n2", undefined],
  ]);
  node.close();
});

Deno.test("transport: `maxMessageBytes` is the lower limit of init and the transport", () => {
  const node = new Node();
  assertEquals(node.maxMessageBytes, Infinity);
  const transport: { send(): void; maxMessageBytes?: number } = {
    send: () => {},
  };
  node.connect(transport);
  initialize(node, { max_message_bytes: 2000 });
  assertEquals(node.maxMessageBytes, 2000);
  transport.maxMessageBytes = 1000; // it is connected now
  assertEquals(node.maxMessageBytes, 1000);
});

Deno.test("transport: with serve, `maxMessageBytes` is `maxLineBytes`", async () => {
  const node = new Node();
  const input = { read: () => Promise.resolve(null) };
  await serve(node, { input, maxLineBytes: 5000, log: () => {} });
  assertEquals(node.maxMessageBytes, 5000);
});
