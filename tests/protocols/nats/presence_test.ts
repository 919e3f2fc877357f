import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { callRoll, listen } from "../../../lib/protocols/nats/presence.ts";
import { FakeClient, SUBJECTS } from "../../support/nats/fake_client.ts";

async function listening() {
  const client = new FakeClient();
  const heard: unknown[] = [];
  assert(
    await listen(
      client.connection,
      SUBJECTS,
      "*",
      {
        onAnnouncement: (presence) => heard.push(presence),
        onRollCall: () => heard.push("roll call"),
      },
    ),
  );
  return { client, heard };
}

Deno.test("presence: the id comes from the subject, and an earlier version's fields get defaults", async () => {
  const { client, heard } = await listening();
  client.deliver("gyre.up.n2", '{"owner":"o","id":"n9","source":{"id":"n1"}}');
  assertEquals(heard, [{
    id: "n2",
    owner: "o",
    source: { id: "n1", number: 1 },
    nodeIds: [],
    heard: [],
    startedAt: 0,
    isStarting: false,
    isNew: false,
  }]);
});

Deno.test("presence: requests and invalid announcements are ignored", async () => {
  const { client, heard } = await listening();
  client.deliver("gyre.up.n2", '{"owner":"o"}', "_INBOX.1");
  for (
    const text of [
      "{",
      "{}",
      '{"owner":"o","nodeIds":1}',
      '{"owner":"o","heard":1}',
    ]
  ) {
    client.deliver("gyre.up.n2", text);
  }
  assertEquals(heard, []);
});

Deno.test("presence: a roll call is an empty announcement of a client", async () => {
  const { client, heard } = await listening();
  callRoll(client.connection, SUBJECTS);
  const { subject, text } = client.take()[0]!;
  assertStringIncludes(subject, "gyre.up.c");
  client.deliver(subject, text);
  assertEquals(heard, ["roll call"]);
});
