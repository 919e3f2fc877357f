import { assert, assertEquals, assertRejects } from "@std/assert";
import { Node, RpcError } from "../../../lib/mod.ts";
import { initLine } from "../../../lib/protocols/nats/init.ts";
import { connect, serve } from "../../../lib/protocols/nats/node.ts";
import { Participant } from "../../../lib/protocols/nats/participant.ts";
import { test } from "../../support/permissions.ts";
import { announced } from "../../support/up/announcements.ts";
import {
  FakeClient,
  SUBJECTS,
  virtualTimers,
} from "../../support/nats/fake_client.ts";

function create(id: string, nodeIds?: string[]) {
  const timers = virtualTimers();
  timers.clock.advance(100);
  const client = new FakeClient();
  const node = new Node({ clock: timers.clock });
  const logged: string[] = [];
  const participant = new Participant(node, client.connection, SUBJECTS, {
    id,
    nodeIds,
    isNew: false,
    log: (level, text) => logged.push(`${level}: ${text}`),
    print: (text) => logged.push(text),
  });
  const sent = () => client.take().map(({ text }) => JSON.parse(text));
  return { ...timers, client, node, participant, logged, sent };
}

/** Starts n1, of which n2 has heard before. */
async function joinedNode() {
  const setting = create("n1", ["n1", "n2", "n3"]);
  const joined = setting.participant.join();
  await setting.untilWaiting();
  const witness = {
    ...announced({ ids: "n2" })[0],
    uptimeMs: 1,
    heard: ["n1"],
  };
  setting.client.deliver("gyre.up.n2", JSON.stringify(witness));
  setting.clock.advance(500);
  await joined;
  return setting;
}

const request = (src: string) =>
  JSON.stringify({ src, dest: "n1", body: { type: "x" } });

test("participant: a client sends RPCs without announcing itself, until it closes", async () => {
  using setting = create("c1");
  const { client, node, participant } = setting;
  await participant.join();
  assertEquals([node.nodeIds, node.isRestarted], [["c1"], false]);
  client.info.max_payload = 900;
  assertEquals(node.maxMessageBytes, 900);
  const reply = node.rpc("n1", { type: "read" });
  client.deliver(client.take()[0]!.reply!);
  await assertRejects(() => reply, RpcError, "n1 is not running");
  await participant.close();
  assert(client.isClosed());
  await assertRejects(
    () => node.rpc("n1", { type: "read" }),
    RpcError,
    "shutting down",
  );
});

test("participant: a failed init fails the connection", async () => {
  using setting = create("c1");
  setting.node.on("init", () => new RpcError(11, "not yet"));
  await assertRejects(
    () => setting.participant.join(),
    Error,
    "init failed: not yet",
  );
});

test("participant: a node announces its uptime after init, and whom it has heard", async () => {
  using setting = await joinedNode();
  assert(setting.node.isRestarted);
  assertEquals(setting.sent()[0].uptimeMs, undefined);
  setting.client.deliver("gyre.n1.n2", request("n2"));
  setting.clock.advance(500);
  const [{ uptimeMs, heard }] = setting.sent();
  assertEquals([uptimeMs, heard], [1000, ["n2"]]);
});

test("participant: a replica's report is answered, logged and announced", async () => {
  using setting = await joinedNode();
  const { replica } =
    announced({ ids: "n1", cluster: "k", hasLeader: true })[0];
  const answered = new Promise((resolve) =>
    setting.node.on("raft_launch", resolve)
  );
  setting.node.send("gyre-launcher", { type: "raft_status", ...replica });
  await answered;
  assertEquals(setting.sent().at(-1).replica.raft.leader, "n1/k");
  assertEquals(setting.logged.at(-1), "info: is elected leader in term 3");
});

test("participant: a replaced node gets no more messages, and is closed", async () => {
  using setting = await joinedNode();
  const { client, clock, node, participant, logged } = setting;
  const [twin] = announced({ ids: "n1" }, Number.MAX_SAFE_INTEGER);
  for (let round = 0; round < 3; round++) {
    clock.advance(1000);
    client.deliver("gyre.up.n1", JSON.stringify(twin));
    client.deliver("gyre.n1.c1", request("c1"));
  }
  assert(!client.subscriptions.has("gyre.n1.>"));
  const { message } = await participant.evicted;
  assertEquals(logged.at(-1), `error: ${message}`);
  assertEquals([node.stats().received, client.isClosed()], [1, true]);
});

test("init: it never looks like that of a test, and says if the journal is outdated", () => {
  const options = { isRestarted: false, maxMessageBytes: 1 };
  const [usual, outdated] = [options, { ...options, isJournalOutdated: true }]
    .map((one) => JSON.parse(initLine("n1", ["n1"], one)));
  assertEquals([usual.id, outdated.id], [undefined, undefined]);
  assertEquals(usual.body.journal_outdated, undefined);
  assertEquals(outdated.body.journal_outdated, true);
});

/** With this address, no call can get as far as the network. */
const NO_SERVER = { id: "n1", server: "no address" };

test("connect: wrong options are refused before any connection", async () => {
  const cases = {
    "connect has no option 'port'": { port: 1 },
    "'id' must consist": { id: "a.b" },
    "'cluster' must consist": { cluster: "a.b" },
    "'nodeIds' must consist": { nodeIds: ["n1", "a.b"] },
    "'nodeIds' must include the node's id n1, got n2": { nodeIds: ["n2"] },
    "not 'no address'": {},
  };
  for (const [message, options] of Object.entries(cases)) {
    await assertRejects(
      () => connect(new Node(), { ...NO_SERVER, ...options }),
      Error,
      message,
    );
  }
});

test("serve: a failure to connect is logged, and gives the exit code 1", async () => {
  const levels: string[] = [];
  const options = { ...NO_SERVER, log: (level: string) => levels.push(level) };
  assertEquals([await serve(new Node(), options), levels], [1, ["error"]]);
  const unknown = { ...options, port: 1 };
  await assertRejects(
    () => serve(new Node(), unknown),
    TypeError,
    "serve has no option",
  );
});
