import { assertEquals } from "@std/assert";
import { A, B, C, LoneMember } from "./lone_member.ts";

Deno.test("replication: a late message removes no matching entries, and committed ones always match", () => {
  const raft = new LoneMember().withLog(1, 1, 1);
  raft.hear("appendEntries", {
    entries: [{ term: 1 }, { term: 1 }],
    leaderCommit: 2,
  }).hear("appendEntries");
  assertEquals([raft.log.lastIndex, raft.sent("matchIndex")], [3, ["2", "2"]]);
});

Deno.test("replication: a refusal names the first index of the conflicting term", () => {
  const raft = new LoneMember().withLog(1, 2, 2, 2).hear("appendEntries", {
    term: 3,
    prevLogIndex: 4,
    prevLogTerm: 3,
  });
  assertEquals(raft.sent("conflictTerm", "conflictIndex"), ["2 2"]);
});

Deno.test("replication: after a conflict, the leader continues behind the last entry that may match", () => {
  function nextIndex(conflictTerm: number, conflictIndex: number) {
    const raft = new LoneMember().withLog(1, 1, 1, 3, 3, 3).elected();
    raft.hear("appendEntriesReply", {
      from: C,
      success: false,
      prevLogIndex: 6,
      conflictTerm,
      conflictIndex,
    });
    return raft.progress.get(C)!.nextIndex;
  }
  assertEquals(
    [nextIndex(1, 1), nextIndex(2, 2), nextIndex(2, 5), nextIndex(4, 6)],
    [4, 2, 4, 6],
  );
});

Deno.test("replication: heartbeats follow their interval, and strangers' replies are ignored", () => {
  const raft = new LoneMember().elected();
  raft.hear("appendEntriesReply", { from: "d/0" }).hear(
    "installSnapshotReply",
    { from: "d/0" },
  ).hear("installSnapshotReply");
  assertEquals([1, 1, 1, 1].map((ticks) => raft.wait(ticks).sent().length), [
    0,
    2,
    0,
    2,
  ]);
});

Deno.test("snapshots: a follower takes only the next chunk of the same snapshot", () => {
  function lengthAfter(fields: object) {
    const raft = new LoneMember().hear("installSnapshot", { data: "ab" });
    assertEquals(raft.leader, A);
    return raft.hear("installSnapshot", { offset: 2, data: "c", ...fields })
      .sent("offset")[1];
  }
  const chunks = [
    {},
    { offset: 3 },
    { offset: 0 },
    { lastIncludedIndex: 6 },
    { from: C, term: 1 },
  ];
  assertEquals(chunks.map(lengthAfter), ["3", "2", "1", "0", "0"]);
});

Deno.test("snapshots: an installed or stored snapshot is restored, and only later entries are applied", () => {
  const installed = new LoneMember().hear("installSnapshot", {
    data: "ab",
    done: true,
  });
  for (
    const raft of [installed, new LoneMember({ stored: installed.stored })]
  ) {
    assertEquals(raft.commitIndex, 5);
    const entry = { term: 1 };
    raft.hear("appendEntries", {
      prevLogIndex: 5,
      prevLogTerm: 1,
      entries: [entry],
      leaderCommit: 6,
    });
    const { snapshot, committed } = raft.ready();
    assertEquals([snapshot?.data, committed], ["ab", [{ index: 6, entry }]]);
  }
});

Deno.test("snapshots: the leader sends the next chunk at a new reply, and no reads meanwhile", () => {
  const raft = new LoneMember({ maxMessageSize: 2 }).elected();
  raft.compact("abcd", 0);
  assertEquals(raft.sent("data", "done"), ["ab false"]);
  const reply = (fields = {}) =>
    raft.hear("installSnapshotReply", { from: C, offset: 2, ...fields }).sent(
      "data",
      "done",
    );
  assertEquals(
    [reply({ lastIncludedIndex: 7 }), reply(), reply()],
    [[], ["cd true"], []],
  );
  raft.read();
  assertEquals(raft.sent("to"), [A]);
});

Deno.test("snapshots: a snapshot has the last applied configuration", () => {
  const entries = [
    { term: 1, members: [A, B] },
    { term: 1 },
    { term: 1, members: [B] },
  ];
  const raft = new LoneMember().hear("appendEntries", {
    term: 1,
    entries,
    leaderCommit: 2,
  });
  raft.ready();
  raft.compact("", 0);
  assertEquals(raft.log.snapshot.members, [A, B]);
});

Deno.test("reads: at most eight rounds are in flight", () => {
  const raft = new LoneMember().elected();
  for (let i = 0; i < 9; i++) {
    raft.read();
    raft.ready();
  }
  assertEquals(raft.reads.slice(-2).map(({ round }) => round), [8, Infinity]);
  raft.hear("appendEntriesReply", { round: 1 }).ready();
  assertEquals(
    [raft.answeredReads, raft.reads.at(-1)!.round],
    [[{
      id: 1,
      index: 1,
      round: 1,
    }], 9],
  );
});

Deno.test("reads: a single member confirms itself", () => {
  const raft = new LoneMember({ members: [B] }).elected();
  const id = raft.read();
  assertEquals(raft.ready().reads, [id]);
});

Deno.test("membership: only the latest incarnation of a joining server gets the log", () => {
  const raft = new LoneMember().elected();
  raft.admit("d/1");
  raft.admit("d/2");
  assertEquals([...raft.progress.keys()], [A, C, "d/2"]);
});

Deno.test("membership: a leader steps down when its own removal is committed", () => {
  const raft = new LoneMember().elected();
  raft.admit("b/1");
  assertEquals(raft.progress.get(A)!.matchIndex, 1);
  const roles = [A, C].map((from) =>
    raft.hear("appendEntriesReply", { from, matchIndex: 2 }).role
  );
  assertEquals(roles, ["leader", "follower"]);
});

Deno.test("reads: one round confirms more reads than a call can have arguments", () => {
  const readCount = 200_000;
  const raft = new LoneMember().elected();
  for (let i = 0; i < readCount; i++) raft.read();
  raft.ready();
  raft.hear("appendEntriesReply", { matchIndex: 1, round: 1 });
  assertEquals(raft.ready().reads.length, readCount);
});
