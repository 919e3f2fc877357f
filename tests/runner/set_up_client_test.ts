/** The client of the set-up. */
import { assertEquals } from "@std/assert";
import type { Message } from "../../lib/rpc/message.ts";
import { SetUpClient } from "../../lib/runner/set_up_client.ts";

Deno.test("a reply whose in_reply_to is a string is ignored, as in Maelstrom", () => {
  const clients = new Map<string, (message: Message) => void>();
  const received: Message[] = [];
  const client = new SetUpClient(
    { clients, send: () => {} },
    (reply) => received.push(reply),
  );
  client.send({ src: "c00", dest: "n0", body: { type: "init", msg_id: 1 } });
  const reply = (in_reply_to: unknown) =>
    clients.get("c0")!({
      src: "n0",
      dest: "c0",
      body: { type: "init_ok", in_reply_to: in_reply_to as number },
    });
  reply("1");
  assertEquals(received, []);
  reply(1);
  assertEquals(received.map(({ dest }) => dest), ["c00"]);
});
