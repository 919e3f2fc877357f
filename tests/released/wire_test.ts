/** A rolling upgrade: this version understands messages that nodes of commit f8e3e4a1 have sent. */
import { assertEquals } from "@std/assert";
import { linKv } from "../../lib/mod.ts";
import { examineClusters } from "../../lib/protocols/nats/election.ts";
import { listen, type Presence } from "../../lib/protocols/nats/presence.ts";
import { TestNode } from "../../lib/testing/unit/mod.ts";
import { FakeClient, SUBJECTS } from "../support/nats/fake_client.ts";

const ANNOUNCEMENT =
  '{"id":"n3","nodeIds":["n1","n2","n3"],"workload":"lin-kv","isNew":false,"pid":21086,"heard":["n2","n1"],"hasClients":false,"dropped":0,"uptimeMs":1082,"replica":{"type":"raft_status","raft":{"member":"n3/2aycyxjyj5","role":"preCandidate","term":1,"commitIndex":2,"cluster":"10r4bcbt34","hasJournal":false,"log":{"members":["n1/21r9dd5s2n","n2/hga0t70yv","n3/2aycyxjyj5"],"lastTerm":1,"lastIndex":2},"isMember":true,"hasData":true,"founders":["n1/21r9dd5s2n","n2/hga0t70yv","n3/2aycyxjyj5"]},"pendingRpcs":0,"ageMs":0},"pendingRpcs":0,"owner":"a4689075-536b-4515-866e-f7ae28ebeb2c","ownerPid":21034,"host":"vm","startedAt":1799182902324,"isStarting":false}';
const INTRODUCTION =
  '{"type":"raft_introduction","isNew":false,"workload":"lin-kv","member":"n2/hga0t70yv","nodeIds":["n1","n2","n3"],"founders":["n1/21r9dd5s2n","n2/hga0t70yv","n3/2aycyxjyj5"],"candidates":[],"hasLostState":false,"hasLeader":true,"isAnswer":true}';
const ENTRIES =
  '{"from":"n3/2aycyxjyj5","term":2,"type":"appendEntries","prevLogIndex":0,"prevLogTerm":0,"entries":[{"term":1},{"term":1,"command":{"session":"n1/21r9dd5s2n","number":0,"settled":0,"process":"op56amjat","command":{"type":"write","key":1,"value":1}}}],"leaderCommit":2,"round":0,"cluster":"10r4bcbt34"}';

Deno.test("the announcement of a released node shows its cluster", async () => {
  const client = new FakeClient();
  const running: Presence[] = [];
  await listen(client.connection, SUBJECTS, "*", {
    onAnnouncement: (presence) => running.push(presence),
  });
  client.deliver(SUBJECTS.presence("n3"), ANNOUNCEMENT);
  const [cluster] = examineClusters(running);
  assertEquals([cluster?.id, cluster?.entries], ["10r4bcbt34", 2]);
  assertEquals(cluster?.votes, { n1: "absent", n2: "absent", n3: "able" });
});

Deno.test("a node without data joins a cluster of released nodes, and accepts its leader's entries", async () => {
  const test = new TestNode((node) => linKv(node), { init: false });
  const init = { type: "init", node_id: "n1", node_ids: ["n1", "n2", "n3"] };
  await test.deliver({ src: "c0", dest: "n1", body: init });
  await test.deliver({ src: "n2", dest: "n1", body: JSON.parse(INTRODUCTION) });
  await test.advance(200);
  const hello =
    test.sent().find(({ body }) => body.type === "raft_hello")!.body;
  assertEquals(hello["cluster"], "10r4bcbt34");
  const member = hello["member"];
  await test.deliver({
    src: "n3",
    dest: "n1",
    body: { ...JSON.parse(ENTRIES), to: member },
  });
  // A released leader reads these fields.
  assertEquals(test.sent().map(({ body }) => body), [{
    type: "appendEntriesReply",
    from: member,
    to: "n3/2aycyxjyj5",
    term: 2,
    success: true,
    prevLogIndex: 0,
    conflictIndex: 0,
    conflictTerm: 0,
    round: 0,
    matchIndex: 2,
    cluster: "10r4bcbt34",
  }]);
});
