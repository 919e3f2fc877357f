import {
  assert,
  assertEquals,
  assertStringIncludes,
  assertThrows,
} from "@std/assert";
import {
  type Journal,
  MemoryJournal,
} from "../../../lib/protocols/raft/journal.ts";
import { Sessions } from "../../../lib/protocols/raft/sessions.ts";
import {
  Replica,
  type ReplicaOptions,
} from "../../../lib/protocols/raft/replica.ts";
import type { SendBody } from "../../../lib/core/node/node.ts";
import { TestNode } from "../../../lib/testing/unit/mod.ts";

function command(number: number, settled = 0, session = "n1/a") {
  return { session, number, settled, command: number };
}

Deno.test("sessions: a repeated command is applied once and returns the same result", () => {
  const sessions = new Sessions();
  sessions.setMembers(["n1/a", "n2/a"]);
  let done = 0;
  const apply = () => ({ value: ++done });
  assertEquals(sessions.apply(command(0), apply), { value: 1 });
  assertEquals(sessions.apply(command(0), apply), { value: 1 });
  assertEquals(sessions.apply(command(0, 0, "n2/a"), apply), { value: 2 });
  assertEquals(sessions.resultOf(command(0)), { value: 1 });
  assertEquals(sessions.resultOf(command(1)), undefined);
});

Deno.test("sessions: results of settled commands are dropped, and late copies are not applied", () => {
  const sessions = new Sessions();
  sessions.setMembers(["n1/a"]);
  let done = 0;
  const apply = () => ({ value: ++done });
  sessions.apply(command(0), apply);
  sessions.apply(command(2, 2), apply); // 1 was abandoned
  assertEquals(sessions.save(), [["n1/a", 2, [[2, { value: 2 }]]]]);
  assertEquals(sessions.apply(command(0), apply), undefined);
  assertEquals(sessions.apply(command(1), apply), undefined);
  assertEquals(done, 2);
});

Deno.test("sessions: a snapshot restores the sessions, and removing a member ends its session", () => {
  const sessions = new Sessions();
  sessions.setMembers(["n1/a", "n2/a"]);
  let done = 0;
  const apply = () => ({ value: ++done });
  sessions.apply(command(0), apply);
  const copy = new Sessions();
  copy.restore(JSON.parse(JSON.stringify(sessions.save())));
  assertEquals(copy.apply(command(0), apply), { value: 1 });
  copy.setMembers(["n2/a", "n1/b"]);
  assertEquals(copy.apply(command(0), apply), undefined);
  assertEquals(copy.apply(command(1), apply), undefined);
  assertEquals(copy.apply(command(0, 0, "n1/b"), apply), { value: 2 });
});

/** Creates a node of three with a replicated counter; `id` is the number of its `init`, and its seed. */
function counting(nodeId = "n1", id = 0, journal?: Journal) {
  let count = 0;
  const test = new TestNode((node) => {
    const replica = new Replica<number, null>(
      node,
      {
        apply: (by) => count += by,
        read: () => count,
        save: () => count,
        restore: (state) => count = state as number,
      },
      { journal: journal && (() => journal) },
    );
    node.on("add", async ({ body }, limits) => ({
      count: await replica.command(body["by"] as number, limits),
    }));
  }, { init: false, seed: id });
  const body = {
    ...{ type: "init", msg_id: 1 },
    ...{ node_id: nodeId, node_ids: ["n1", "n2", "n3"] },
  };
  test.deliver(JSON.stringify({ id, src: "c0", dest: nodeId, body }));
  test.sent();
  return test;
}

/** Returns the errors that a node has logged. */
function errors({ logged }: TestNode): string[] {
  return logged.filter(([level]) => level === "error").map(([, text]) => text);
}

/** Returns the destinations and types of newly sent messages. */
function said(test: TestNode): string[] {
  return test.sent().map(({ dest, body: { type } }) => `${dest} ${type}`);
}

Deno.test("replica: the first node starts an election at once, the others after a first request", async () => {
  const first = counting("n1"); // gets init last
  await first.advance(49);
  assertEquals(said(first), []);
  await first.advance(1);
  assertEquals(said(first), ["n2 requestVote", "n3 requestVote"]);
  const second = counting("n2");
  await second.advance(5000);
  assertEquals(said(second), []);
  await second.deliver({ src: "c1", body: { type: "add", by: 1, msg_id: 1 } });
  await second.advance(399);
  assertEquals(said(second), []);
  await second.advance(401);
  assertEquals(said(second).slice(0, 2), ["n1 requestVote", "n3 requestVote"]);
});

Deno.test("replica: a node that lost its memory sends raft_hello until its membership is committed", async () => {
  const test = counting("n1", 6);
  await test.advance(5000); // it doesn't vote, not even for itself
  const asked = test.sent();
  assertEquals(asked[0]!.body.type, "raft_hello");
  assertEquals(new Set(asked.map(({ body }) => body.type)).size, 1);
  const to = asked[0]!.body["member"] as string;
  const welcome = { type: "raft_welcome", to, membersIndex: 0 };
  await test.deliver({ src: "n2", body: welcome });
  assertEquals(test.sent()[0]!.body["membersIndex"], 0);
  const hears = async (message: object) => {
    const from = { from: "n2/0", to, term: 1, round: 0 };
    const body = { type: "appendEntries", ...from, ...message };
    await test.deliver({ src: "n2", body });
    test.sent();
    await test.advance(200);
    return said(test).includes("n2 raft_hello");
  };
  const members = [to, "n2/0", "n3/0"];
  const taken = { prevLogIndex: 0, prevLogTerm: 0, leaderCommit: 0 };
  assert(await hears({ ...taken, entries: [{ term: 1, members }] }));
  const committed = { prevLogIndex: 1, prevLogTerm: 1, leaderCommit: 1 };
  assert(!await hears({ ...committed, entries: [] }));
});

Deno.test("replica: a node that lost its journal becomes a new member and keeps that identity", async () => {
  const journal = new MemoryJournal();
  const names: unknown[] = [];
  for (const id of [6, 9]) {
    const test = counting("n2", id, journal);
    await test.advance(50);
    names.push(test.sent()[0]!.body["member"]);
  }
  const [name, next] = names;
  assert(name !== "n2/0");
  assertEquals(next, name);
});

Deno.test("replica: a vote is sent only after the journal has it, and is kept after a restart", async () => {
  const journal = new MemoryJournal();
  const asks = (to: string, from: string) => ({
    src: from.slice(0, 2),
    body: {
      ...{ type: "requestVote", preVote: false, transfer: false },
      ...{ from, to, term: 1, lastLogIndex: 0, lastLogTerm: 0 },
    },
  });
  const before = counting("n2", 0, journal);
  await before.deliver(asks("n2/other", "n3/0")); // so that it opens its journal
  let isFull = true;
  for (const write of ["append", "replace"] as const) {
    journal[write] = (line) => {
      if (isFull) throw new Error("the disk is full");
      assertEquals(said(before), []);
      MemoryJournal.prototype[write].call(journal, line);
    };
  }
  await before.deliver(asks("n2/0", "n3/0"));
  await before.advance(5000); // messages don't accumulate meanwhile
  assertEquals(said(before), []);
  assertEquals(errors(before), [
    "delayed work failed: Error: n2 can't use its journal and stays out of the cluster until it can: Error: the disk is full",
  ]);
  isFull = false;
  await before.advance(1000);
  assertEquals(said(before), ["n3 requestVoteReply"]);

  const after = counting("n2", 6, journal);
  await after.deliver(asks("n2/0", "n1/0"));
  await after.deliver(asks("n2/0", "n3/0"));
  assertEquals(
    after.sent().map(({ dest, body }) => [dest, body["voteGranted"]]),
    [["n1", false], ["n3", true]],
  );
});

Deno.test("replica: a journal that can't be opened is logged once, and clients get error 11", async () => {
  const journal = new MemoryJournal();
  journal.append("{}");
  const test = counting("n2", 100, journal);
  await test.deliver({ src: "c1", body: { type: "add", by: 1, msg_id: 1 } });
  await test.advance(5000);
  const reason =
    "n2 can't use its journal and stays out of the cluster until it can: Error: the journal belongs to an unknown node, not to n2 of n1,n2,n3: use a separate journal for each node, and new ones for each cluster";
  assertEquals(errors(test), [`delayed work failed: Error: ${reason}`]);
  assertEquals(
    test.sent().map(({ dest, body: { code, text } }) => [dest, code, text]),
    [["c1", 11, reason]],
  );
});

Deno.test("replica: invalid options are refused", () => {
  const create = (options: ReplicaOptions) => {
    const nothing = () => null;
    const machine = {
      ...{ apply: nothing, read: nothing },
      ...{ save: nothing, restore: nothing },
    };
    new TestNode((node) => void new Replica(node, machine, options));
  };
  for (const value of [NaN, 0, "9"]) {
    for (const name of ["heartbeatMs", "compactAfter", "maxMessageSize"]) {
      const options = { [name]: value };
      assertThrows(() => create(options), RangeError, `'${name}' must be`);
    }
  }
  create({ journal: new MemoryJournal() });
  const journal = "journals/n1" as unknown as Journal;
  const text =
    "'journal' must be a Journal or a function that opens one by node id, got \"journals/n1\"";
  assertThrows(() => create({ journal }), TypeError, text);
});

Deno.test("replica: without a leader, a command fails with the definite error 11 within 2 s", async () => {
  const test = counting();
  await test.deliver({ src: "c1", body: { type: "add", by: 1, msg_id: 1 } });
  await test.advance(2000);
  const [answer] = test.sent().filter(({ dest }) => dest === "c1");
  assertEquals(answer!.body.code, 11);
});

Deno.test("replica: a refusal is definite only if it comes from the leader that got the command", async () => {
  for (const refusedBy of ["n1/0", "n1/x", undefined]) {
    const test = counting("n2");
    await test.deliver({ src: "c1", body: { type: "add", by: 1, msg_id: 1 } });
    const from = { from: "n1/0", to: "n2/0", term: 1, round: 0 };
    const heartbeat = {
      ...{ type: "appendEntries", ...from, entries: [], leaderCommit: 0 },
      ...{ prevLogIndex: 0, prevLogTerm: 0 },
    };
    let code: unknown;
    while (code === undefined) {
      // The leader sends heartbeats, and each request is refused, as by its next incarnation.
      await test.deliver({ src: "n1", body: heartbeat });
      await test.advance(1);
      for (const { dest, body } of test.sent()) {
        if (dest === "c1") code = body.code;
        if (body.type !== "raft_request") continue;
        const error = { type: "error", code: 11, text: "", refusedBy };
        const reply = { ...error, in_reply_to: body.msg_id! };
        await test.deliver({ src: "n1", body: reply });
      }
    }
    assertEquals(code, refusedBy === "n1/0" ? 11 : 0, refusedBy);
  }
});

/** Creates a Raft message from a member to n1. */
function toFirst(src: string, term: number, body: SendBody) {
  return { src, body: { from: `${src}/0`, to: "n1/0", term, ...body } };
}

/** Creates a node that is the leader of term 1. */
async function leading(journal?: Journal): Promise<TestNode> {
  const test = counting("n1", 0, journal);
  await test.advance(50);
  const granted = { preVote: false, voteGranted: true };
  await test.deliver(
    toFirst("n2", 1, { type: "requestVoteReply", ...granted }),
  );
  return test;
}

Deno.test("replica: a restarted leader answers requests from before the restart with error 0", async () => {
  const journal = new MemoryJournal();
  const asked = {
    ...{ type: "raft_request", leader: "n1/0", term: 1, msg_id: 1 },
    command: command(0, 0, "n2/0"),
  };
  await (await leading(journal)).deliver({ src: "n2", body: asked });
  const next = counting("n1", 6, journal);
  await next.deliver({ src: "n2", body: asked }); // a late copy
  const [answer] = next.sent().filter(({ body }) => body.type === "error");
  assertEquals(answer!.body.code, 0);
});

Deno.test("replica: a journal that keeps failing is retried and logged at most once a second", async () => {
  const journal = new MemoryJournal();
  journal.append = () => {
    throw new Error("the disk is full"); // only `replace` works
  };
  const test = await leading(journal);
  for (let i = 0; i < 500; i++) {
    await test.deliver({ src: "c1", body: { type: "add", by: 1, msg_id: i } });
    await test.advance(10);
  }
  const { length } = errors(test);
  assert(length > 0 && length <= 6, `${length}`);
});

Deno.test("replica: a leader whose journal fails admits no members and tells clients the reason", async () => {
  const journal = new MemoryJournal();
  const test = await leading(journal);
  journal.append = journal.replace = () => {
    throw new Error("the disk is full");
  };
  const add = { type: "add", by: 1 };
  await test.deliver({ src: "c1", body: { ...add, msg_id: 1 } });
  await test.deliver({ src: "c2", body: { ...add, msg_id: 2 } });
  const hello = { type: "raft_hello", member: "n3/x" };
  await test.deliver({ src: "n3", body: hello });
  await test.advance(3000);
  const sent = test.sent();
  assertEquals(sent.filter(({ body }) => body.type === "raft_welcome"), []);
  const told = sent.find(({ dest }) => dest === "c2")!.body;
  assertEquals(told.code, 11);
  assertStringIncludes(told.text as string, "the disk is full");
});

Deno.test("replica: pending requests fail with error 0 as soon as the leader steps down", async () => {
  const test = await leading();
  const leader = { type: "raft_request", leader: "n1/0", term: 1 };
  const asked = command(0, 0, "n2/0");
  await test.deliver({
    src: "n2",
    body: { ...leader, command: asked, msg_id: 1 },
  });
  await test.deliver({
    src: "n2",
    body: { ...leader, query: null, msg_id: 2 },
  });
  test.sent();
  const refused = { preVote: false, voteGranted: false };
  await test.deliver(
    toFirst("n3", 2, { type: "requestVoteReply", ...refused }),
  );
  const answers = test.sent().filter(({ body }) => body.type === "error");
  assertEquals(
    answers.map(({ body }) => [body.in_reply_to, body.code]),
    [[1, 0], [2, 0]],
  );
});

Deno.test("replica: if `apply` throws or returns a promise, the client gets error 13 and it is logged", async () => {
  for (
    const [apply, text] of [
      [() => JSON.parse("{"), "JSON"],
      [() => Promise.resolve(1), "must be synchronous"],
      [() => {
        throw Object.assign(new Error("no file"), { code: "ENOENT" });
      }, "no file"],
    ] as const
  ) {
    const test = new TestNode((node) => {
      const save = () => null;
      const machine = { apply, read: save, save, restore: save };
      const replica = new Replica(node, machine);
      node.on("do", async () => ({ value: await replica.command(null) }));
    }, { nodeIds: ["n1"] });
    await test.advance(100);
    await test.deliver({ src: "c1", body: { type: "do", msg_id: 1 } });
    await test.advance(100);
    const { code, text: told } = test.sent()[0]!.body;
    assertEquals(code, 13);
    assertStringIncludes(told as string, text);
    assertStringIncludes(errors(test)[0]!, text);
  }
});

Deno.test("replica: Raft messages from clients get error 12", async () => {
  const test = counting();
  for (const type of ["appendEntries", "raft_hello", "raft_request"]) {
    test.sent();
    await test.deliver({ src: "c1", body: { type, msg_id: 1 } });
    assertEquals(test.sent()[0]!.body.code, 12, type);
  }
});
