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

const VALID = { owner: "o", nodeIds: ["n2"], heard: [] };

Deno.test("presence: the id comes from the subject", async () => {
  const { client, heard } = await listening();
  client.deliver("gyre.up.n2", JSON.stringify({ ...VALID, id: "n9" }));
  assertEquals(heard, [{ ...VALID, id: "n2" }]);
});

Deno.test("presence: invalid announcements are ignored", async () => {
  const { client, heard } = await listening();
  client.deliver("gyre.up.n2", "{");
  client.deliver("gyre.up.n2", "null");
  for (const field of Object.keys(VALID)) {
    client.deliver("gyre.up.n2", JSON.stringify({ ...VALID, [field]: 1 }));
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
