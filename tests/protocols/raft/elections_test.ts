import { assertEquals } from "@std/assert";
import { A, B, C, LoneMember } from "./lone_member.ts";

Deno.test("elections: a candidate votes for itself, and asks again at each heartbeat interval", () => {
  const raft = new LoneMember();
  raft.campaign();
  assertEquals([raft.votedFor, [...raft.votes]], [B, [[B, true]]]);
  assertEquals([0, 1, 1].map((ticks) => raft.wait(ticks).sent().length), [
    2,
    0,
    2,
  ]);
});

Deno.test("elections: neither a leader nor an outsider campaigns", () => {
  const leader = new LoneMember().elected();
  const outsider = new LoneMember({ members: [A] }).hear("timeoutNow");
  leader.campaign();
  outsider.campaign();
  assertEquals([leader.currentTerm, outsider.currentTerm], [1, 0]);
});

Deno.test("elections: half of the votes don't win", () => {
  assertEquals(
    new LoneMember({ members: [A, B, C, "d/0"] }).elected().role,
    "candidate",
  );
});

Deno.test("elections: a log's last term counts before its length", () => {
  const vote = (lastLogTerm: number, lastLogIndex: number) =>
    new LoneMember().withLog(2, 2).wait(10).hear("requestVote", {
      term: 5,
      lastLogTerm,
      lastLogIndex,
    }).votedFor;
  assertEquals(
    [vote(3, 1), vote(1, 9), vote(2, 1), vote(2, 2)],
    [A, undefined, undefined, A],
  );
});

Deno.test("elections: a term with a known leader gets neither votes nor pre-votes", () => {
  const raft = new LoneMember().withLog(1);
  for (const preVote of [false, true]) {
    raft.hear("requestVote", { from: C, preVote, lastLogTerm: 9 });
  }
  assertEquals(raft.sent("voteGranted"), ["false", "false"]);
});

Deno.test("elections: a vote resets the timer, and lasts for its whole term", () => {
  const raft = new LoneMember().wait(5).hear("requestVote", { from: C });
  assertEquals([raft.electionTicksLeft, raft.hasGivenWay], [15, false]);
  assertEquals(raft.hear("appendEntries").votedFor, C);
});

Deno.test("elections: a later term resets the timer, but in plain elections only that of a leader", () => {
  const ticksLeft = (raft: LoneMember) =>
    raft.wait(3).hear("appendEntriesReply", { term: 9 }).electionTicksLeft;
  const plain = () => new LoneMember({ plainElections: true });
  assertEquals([new LoneMember(), plain(), plain().elected()].map(ticksLeft), [
    15,
    12,
    15,
  ]);
});

Deno.test("elections: only a follower without a leader hurries, after a pre-vote for an older log", () => {
  const ticksLeft = (waited: number, fields = {}) =>
    new LoneMember().withLog(1).wait(waited).hear("requestVote", {
      preVote: true,
      ...fields,
    }).electionTicksLeft;
  assertEquals([ticksLeft(9), ticksLeft(10), ticksLeft(25)], [6, 0, 5]);
  assertEquals(
    [ticksLeft(10, { preVote: false }), ticksLeft(10, { lastLogTerm: 2 })],
    [5, 5],
  );
});

Deno.test("elections: a pre-candidate ignores a rival that it refuses, and a grant for another term", () => {
  const raft = new LoneMember().withLog(1).wait(15);
  raft.hear("requestVote", { from: C, preVote: true, term: 2 });
  assertEquals(
    raft.hear("requestVoteReply", { preVote: true, term: 1 }).role,
    "preCandidate",
  );
});

Deno.test("elections: a candidate that a majority refuses gives up, except in plain elections", () => {
  for (const plainElections of [false, true]) {
    const raft = new LoneMember({ plainElections });
    raft.campaign();
    for (const from of [A, C]) {
      raft.hear("requestVoteReply", { from, voteGranted: false });
    }
    assertEquals(raft.role, plainElections ? "candidate" : "follower");
  }
});

Deno.test("elections: requests of an older term are refused, and its replies ignored", () => {
  const raft = new LoneMember().withLog(2);
  for (
    const type of [
      "requestVote",
      "appendEntriesReply",
      "installSnapshot",
    ] as const
  ) raft.hear(type, { term: 1 });
  assertEquals(raft.sent("type", "term", "voteGranted"), [
    "requestVoteReply 2 false",
    "appendEntriesReply 2 ",
  ]);
});

Deno.test("elections: a new leader may have a lower commit index than the old one", () => {
  for (const campaigns of [false, true]) {
    const raft = new LoneMember().hear("appendEntries", {
      term: 1,
      leaderCommit: 5,
    });
    if (campaigns) raft.campaign();
    assertEquals(raft.hear("appendEntries", { from: C, term: 2 }).leader, C);
  }
});

Deno.test("elections: a deposed leader forgets its followers, reads and transfer", () => {
  const raft = new LoneMember().elected();
  raft.read();
  raft.ready();
  raft.hear("appendEntriesReply", { round: 1 }).read();
  raft.transferLeadership(C);
  raft.hear("appendEntries", { term: 2 });
  assertEquals(
    [raft.progress.size, raft.reads, raft.ready().reads],
    [0, [], []],
  );
  assertEquals(raft.propose("x"), undefined);
  raft.transferLeadership(C);
  assertEquals(raft.elected().propose("x"), 3);
});

Deno.test("elections: a transfer to a member blocks commands and admissions for an election timeout", () => {
  const raft = new LoneMember({ plainElections: true }).elected().wait(5);
  raft.transferLeadership("d/0");
  assertEquals(raft.propose("x"), 2);
  raft.transferLeadership(C);
  raft.admit("c/1");
  assertEquals(
    [raft.wait(9).propose("x"), raft.wait(1).propose("x")],
    [undefined, 3],
  );
});
