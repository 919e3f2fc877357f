/** Requests and admissions at one replica, whose peers the test plays. */
import { assertEquals, assertThrows } from "@std/assert";
import { Node, Replica, type ReplicaOptions } from "../../../lib/mod.ts";
import { MemoryJournal } from "../../../lib/protocols/raft/journal.ts";
import { clusterOf, raftOf } from "../../../lib/protocols/raft/inspection.ts";
import { RaftStorage } from "../../../lib/protocols/raft/storage.ts";
import { TestNode } from "../../../lib/testing/unit/mod.ts";
import { DEFAULTS } from "./lone_member.ts";

const MACHINE = {
  apply: (command: unknown) => command,
  read: () => 1,
  save: () => "",
  restore() {},
};
const COMMAND = { session: "n2/0", number: 0, settled: 0, command: "x" };

async function started(options: ReplicaOptions = {}, messageNumber = 0) {
  const test = new TestNode((node) => {
    const replica = new Replica(node, MACHINE, options);
    node.on("write", async () => ({ value: await replica.command("x") }));
  }, { init: false });
  const body = { type: "init", node_id: "n1", node_ids: ["n1", "n2", "n3"] };
  await test.deliver(
    JSON.stringify({ id: messageNumber, src: "c0", dest: "n1", body }),
  );
  await test.advance(50);
  const raft = raftOf(test.node)!;
  const tell = (type: string, fields: object, src = "n2") =>
    test.deliver({ src, body: { type, ...fields } });
  const sent = (...types: string[]) =>
    test.sent().map(({ body }) => body).filter(({ type }) =>
      types.includes(type)
    );
  return {
    test,
    raft,
    tell,
    sent,
    hear: (type: keyof typeof DEFAULTS, fields = {}) =>
      tell(type, {
        from: "n2/0",
        to: raft.id,
        term: 1,
        ...DEFAULTS[type],
        ...fields,
      }),
    request: (fields = {}) =>
      tell("raft_request", {
        msg_id: 1,
        leader: "n1/0",
        term: 1,
        command: COMMAND,
        ...fields,
      }),
    answers: () =>
      sent("raft_request_ok", "error").map(({ result, code, text }) =>
        result ?? `${code} ${text}`
      ),
  };
}

async function leading(options?: ReplicaOptions) {
  const replica = await started(options);
  await replica.hear("requestVoteReply");
  await replica.hear("appendEntriesReply", { matchIndex: 1 });
  return replica;
}

Deno.test("requests: duplicates share one entry, before and after it is applied, and leave no timer", async () => {
  const { test, raft, hear, request, answers } = await leading();
  const { timers } = test.clock;
  await request();
  await request();
  await request({ command: { ...COMMAND, number: 1, command: "y" } });
  await hear("appendEntriesReply", { matchIndex: 3 });
  await request();
  assertEquals(answers(), ["x", "x", "y", "x"].map((value) => ({ value })));
  assertEquals([raft.log.lastIndex, test.clock.timers], [3, timers]);
});

Deno.test("requests: one for another leader or term is refused for good", async () => {
  const { request, sent } = await leading();
  await request({ leader: "n1/old" });
  await request({ term: 2 });
  assertEquals(
    sent("error").map(({ code, text, refusedBy }) => [code, text, refusedBy]),
    [
      [11, "n1/old no longer leads in term 1", "n1/0"],
      [11, "n1/0 no longer leads in term 2", "n1/0"],
    ],
  );
});

Deno.test("requests: a deposed leader is definite only about commands that it can't have accepted", async () => {
  const { request, hear, answers } = await leading();
  await request();
  await hear("appendEntries", { term: 2 });
  await hear("appendEntries", { term: 3 });
  const command = { ...COMMAND, number: 1 };
  for (
    const fields of [
      {},
      { command },
      { command, term: 0 },
      { command: undefined, term: 0 },
    ]
  ) await request(fields);
  assertEquals(answers(), [
    "0 n1/0 stopped leading in term 1",
    "0 n1/0 no longer leads in term 1",
    "11 n1/0 no longer leads in term 1",
    "0 n1/0 no longer leads in term 0",
    "11 n1/0 no longer leads in term 0",
  ]);
});

Deno.test("requests: an unknown session, a deadline and a number of another process are indefinite", async () => {
  const { test, request, hear, answers } = await leading();
  await request({ command: { ...COMMAND, session: "n2/new" } });
  await request({ deadline_ms: 20 });
  await test.advance(20);
  await hear("appendEntriesReply", { matchIndex: 2 });
  await request({ command: { ...COMMAND, process: "other" } });
  await hear("appendEntriesReply", { matchIndex: 3 });
  assertEquals(answers(), [
    "0 n1/0 does not accept commands now",
    "0 not committed within 20 ms",
    "0 the session of n2/0 has ended",
  ]);
});

Deno.test("requests: a forwarded command is sent again as soon as there is a new term", async () => {
  const { test, tell, hear, sent } = await started();
  await hear("appendEntries");
  await tell("write", { msg_id: 1 }, "c1");
  await hear("appendEntries", { term: 2 });
  await test.advance(10);
  assertEquals(sent("raft_request").map(({ term }) => term), [1, 2]);
});

Deno.test("requests: each process of a journal has its own numbers, and names its oldest open one", async () => {
  const journal = new MemoryJournal();
  const nodeIds = ["n1", "n2", "n3"];
  new RaftStorage(journal, "n1/0", ["n1/0", "n2/0", "n3/0"], nodeIds);
  const { raft, tell, hear, sent } = await started({ journal }, 100);
  assertEquals(raft.role, "follower"); // only a first process campaigns at once
  await hear("appendEntries");
  for (const msg_id of [1, 2]) await tell("write", { msg_id }, "c1");
  const requests = sent("raft_request");
  await tell("raft_request_ok", {
    in_reply_to: requests[0]!.msg_id,
    result: { value: 1 },
  });
  await tell("write", { msg_id: 3 }, "c1");
  requests.push(...sent("raft_request"));
  const numbered = (number: number, settled: number) => ({
    session: "n1/0",
    number: 2 ** 32 + number,
    settled: 2 ** 32 + settled,
    command: "x",
  });
  assertEquals(requests.map(({ command }) => command), [
    numbered(0, 0),
    numbered(1, 0),
    numbered(2, 1),
  ]);
});

Deno.test("replica: a snapshot follows compactAfter entries, and keeps a quarter of them", async () => {
  const { raft, hear } = await started({ compactAfter: 8 });
  await hear("appendEntries", { entries: Array(16).fill({ term: 1 }) });
  const firstIndexes = [];
  for (const leaderCommit of [7, 8, 15, 16]) {
    await hear("appendEntries", {
      prevLogIndex: 16,
      prevLogTerm: 1,
      leaderCommit,
    });
    firstIndexes.push(raft.log.firstIndex);
  }
  assertEquals(firstIndexes, [1, 7, 7, 15]);
});

Deno.test("replica: it ignores the messages of another cluster", async () => {
  const { raft, hear } = await started();
  await hear("appendEntries", { term: 9, cluster: "other" });
  assertEquals(raft.currentTerm, 1);
});

Deno.test("replica: it writes its journal right after init", async () => {
  const journal = new MemoryJournal();
  const test = new TestNode((node) => new Replica(node, MACHINE, { journal }));
  assertEquals(
    [raftOf(test.node), clusterOf(test.node)],
    [undefined, undefined],
  );
  await test.advance(1);
  assertEquals([journal.read().length, test.clock.timers], [1, 1]);
});

Deno.test("replica: the error of a wrong option names it", () => {
  const create = (options: object) => () =>
    new Replica(new Node(), MACHINE, options);
  for (
    const name of [
      "electionTimeoutMs",
      "requestTimeoutMs",
      "unavailableAfterMs",
      "journal",
    ]
  ) {
    assertThrows(create({ [name]: null }), Error, `'${name}' must`);
  }
  assertThrows(create({ speed: 1 }), TypeError, "a Replica has no option");
});

Deno.test("rejoining: a leader acts on a hello that knows its configuration, one change at a time", async () => {
  const { raft, tell, sent } = await leading();
  async function hello(fields = {}) {
    sent();
    await tell("raft_hello", { member: "n3/new", ...fields }, "n3");
    return sent("raft_welcome", "appendEntries").map(({ type, to }) =>
      `${type} ${to}`
    );
  }
  assertEquals(await hello({ cluster: "other" }), []);
  assertEquals(await hello(), ["raft_welcome n3/new"]);
  assertEquals(await hello({ membersIndex: 0 }), ["appendEntries n2/0"]);
  assertEquals([await hello(), raft.log.members], [[], ["n1/0", "n2/0"]]);
});

Deno.test("rejoining: a server says hello at every other heartbeat, and at each new welcome for itself", async () => {
  const { test, raft, tell, sent } = await started({}, 99);
  await test.advance(150);
  assertEquals(sent("raft_hello").length, 4);
  const welcome = { to: raft.id, membersIndex: 3 };
  await tell("raft_welcome", { ...welcome, to: "n1/old" });
  await tell("raft_welcome", { ...welcome, cluster: "other" });
  await tell("raft_welcome", welcome, "c1");
  await tell("raft_hello", { member: "n2/new" });
  assertEquals(test.sent(), []);
  await tell("raft_welcome", welcome);
  await tell("raft_welcome", welcome);
  assertEquals(sent("raft_hello").map(({ membersIndex }) => membersIndex), [
    3,
    3,
  ]);
});
