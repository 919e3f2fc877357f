import { assertEquals, assertRejects, assertThrows } from "@std/assert";
import { Endpoint } from "../../../lib/protocols/nats/endpoint.ts";
import { checkToken } from "../../../lib/protocols/nats/subjects.ts";
import { RpcError } from "../../../lib/util/errors.ts";
import { FakeClient, SUBJECTS } from "../../support/nats/fake_client.ts";

async function opened(client = new FakeClient()) {
  const received: string[] = [];
  const endpoint = new Endpoint(
    client.connection,
    SUBJECTS,
    "n1",
    (line) => received.push(line),
    ["n2"],
  );
  await endpoint.open();
  return { client, endpoint, received };
}

Deno.test("endpoint: only a request has a subject for the notice that nobody received it", async () => {
  const { client, endpoint, received } = await opened();
  endpoint.send("a", { dest: "n2", msgId: undefined });
  endpoint.send("b", { dest: "n2", msgId: 7 });
  assertEquals(client.take(), [
    { subject: "gyre.n2.n1", text: "a" },
    { subject: "gyre.n2.n1", text: "b", reply: "gyre.n1.n2.7" },
  ]);
  client.deliver("gyre.n1.n2.7");
  assertEquals(received.map((line) => JSON.parse(line)), [{
    src: "n2",
    dest: "n1",
    body: { type: "error", code: 1, text: "n2 is not running", in_reply_to: 7 },
  }]);
});

Deno.test("endpoint: a message that can't be sent gets a definite error", async () => {
  const { client, endpoint } = await opened();
  const send = (line: string, dest = "n2") =>
    endpoint.send(line, { dest, msgId: 1 });
  send("é".repeat(500));
  assertThrows(
    () => send("€".repeat(334)),
    RpcError,
    "has 1002 bytes, but the NATS server accepts at most 1000",
  );
  assertThrows(
    () => send("", ".".repeat(41)),
    RpcError,
    `got "${".".repeat(40)}"`,
  );
  await client.report({ type: "disconnect" });
  assertEquals(
    assertThrows(() => send(""), RpcError, "no connection").code,
    11,
  );
  assertEquals(client.take().length, 1);
});

Deno.test("endpoint: a message must name the sender of its subject", async () => {
  const { client, received } = await opened();
  const honest = [
    '{"src":"n2","a":1}',
    '{"a":1,"src":"n2"}',
    "not JSON",
    '{"body":{"in_reply_to":1,"value":NaN},"src":"n2"}',
  ];
  const forged = [
    '{"src":"n3","a":1}',
    '{"src":"n2","src":"n3"}',
    '{"src":"n2","\\u0073rc":"n3"}',
    "null",
    '{"src":"n3","body":{"in_reply_to":1,"value":NaN}}',
  ];
  for (const line of [...honest, ...forged]) client.deliver("gyre.n1.n2", line);
  assertEquals(received, honest);
});

Deno.test("endpoint: it records the nodes that it has heard, and whether it has clients", async () => {
  const { client, endpoint } = await opened();
  client.deliver("gyre.n1.n2", '{"src":"n2"}');
  assertEquals(endpoint.hasClients, false);
  client.deliver("gyre.n1.c1", '{"src":"c1"}');
  assertEquals([[...endpoint.heardFrom], endpoint.hasClients], [["n2"], true]);
});

Deno.test("endpoint: it answers pings by itself", async () => {
  const { client, endpoint, received } = await opened();
  const answered = endpoint.ping("n2");
  client.deliver("gyre.n1.n3", '{"ping":true}');
  client.deliver("gyre.n1.n2", '{"pong":true}');
  await answered;
  assertEquals(client.take(), [
    { subject: "gyre.n2.n1", text: '{"ping":true}', reply: "gyre.n1.n2.0" },
    { subject: "gyre.n3.n1", text: '{"pong":true}' },
  ]);
  assertEquals(received, []);
});

Deno.test("endpoint: it refuses only requests", async () => {
  const { client, endpoint } = await opened();
  for (const ids of [{}, { msg_id: 1, in_reply_to: 2 }, { msg_id: 3 }]) {
    const message = { src: "c1", dest: "n1", body: { type: "read", ...ids } };
    endpoint.refuse(JSON.stringify(message), { type: "error" });
  }
  assertEquals(client.take(), [{
    subject: "gyre.c1.n1",
    text: '{"src":"n1","dest":"c1","body":{"type":"error","in_reply_to":3}}',
  }]);
});

Deno.test("endpoint: after closing, it drops messages that were on their way", async () => {
  const { client, endpoint, received } = await opened();
  const callback = client.subscriptions.get("gyre.n1.>")!;
  endpoint.close();
  endpoint.close();
  callback(null, { subject: "gyre.n1.n2.7" });
  assertEquals([received, client.subscriptions.size], [[], 0]);
});

Deno.test("endpoint: a refused subscription is an error", async () => {
  const client = new FakeClient();
  client.forbidden.add("gyre.n1.>");
  await assertRejects(
    () => opened(client),
    Error,
    "doesn't let this user run n1: denied",
  );
});

Deno.test("subjects: a name has only letters, digits, - and _, and is not 'up'", () => {
  checkToken("--id", "lin-kv_2");
  for (const name of ["", "up", "a.", "*a"]) {
    assertThrows(
      () => checkToken("--id", name),
      Error,
      `not be "up", got '${name}'`,
    );
  }
  assertThrows(() => SUBJECTS.parse("gyre.n1"), TypeError, "names no sender");
});
