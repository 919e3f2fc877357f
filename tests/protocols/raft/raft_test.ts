import { assert, assertEquals } from "@std/assert";
import type { Payload } from "../../../lib/protocols/raft/messages.ts";
import { Raft } from "../../../lib/protocols/raft/raft.ts";

/** Creates the leader of a cluster of n1 and n2. `acknowledge` delivers a successful reply. */
function leading(maxInFlight = 16) {
  const raft = new Raft({
    id: "n1/a",
    members: ["n1/a", "n2/a"],
    electionTicks: 10,
    heartbeatTicks: 1,
    random: () => 0.5,
    maxInFlight,
  });
  const hear = (from: string, payload: Payload) =>
    raft.step({ from, to: "n1/a", term: 1, ...payload });
  raft.campaign();
  const vote = { preVote: false, voteGranted: true };
  hear("n2/a", { type: "requestVoteReply", ...vote });
  const acknowledge = (from: string, matchIndex: number) =>
    hear(from, {
      ...{ type: "appendEntriesReply", success: true, matchIndex },
      ...{ prevLogIndex: 0, conflictIndex: 0, conflictTerm: 0, round: 0 },
    });
  acknowledge("n2/a", 1);
  return { raft, hear, acknowledge };
}

Deno.test("raft: a server with a higher latency is admitted while new entries keep arriving", () => {
  const { raft, acknowledge } = leading();
  for (let index = 2; index < 10; index++) {
    raft.admit("n3/a");
    if (index > 3) acknowledge("n3/a", index - 3);
    raft.propose(index);
    acknowledge("n2/a", raft.log.lastIndex);
  }
  assert(raft.log.members.includes("n3/a"));
});

Deno.test("raft: entries after a snapshot are kept while it is sent to a member", () => {
  const { raft, acknowledge } = leading();
  const snapshot = () => {
    for (let i = 0; i < 10; i++) raft.propose(i);
    acknowledge("n2/a", raft.log.lastIndex);
    raft.ready();
    raft.compact("state", 0);
  };
  snapshot();
  raft.admit("n3/a");
  const [message] = raft.ready().messages.filter(({ to }) => to === "n3/a");
  assert(message?.type === "installSnapshot");
  snapshot();
  assertEquals(raft.log.firstIndex, message.lastIncludedIndex + 1);
});

Deno.test("raft: a lost probe doesn't count as in flight", () => {
  const { raft, acknowledge } = leading(1);
  raft.admit("n3/a");
  const sent = () =>
    raft.ready().messages.filter((message) =>
      message.to === "n3/a" && message.type === "appendEntries" &&
      message.entries.length > 0
    ).length;
  assertEquals(sent(), 1); // is lost
  acknowledge("n3/a", 0); // for another message
  raft.tick();
  assertEquals(sent(), 1);
});

Deno.test("raft: entries are sent again only once if two refusals were in flight", () => {
  const { raft, hear } = leading();
  const entries = () =>
    raft.ready().messages.flatMap((message) =>
      message.type === "appendEntries" ? message.entries : []
    ).length;
  for (let i = 0; i < 3; i++) {
    raft.propose(i);
    assertEquals(entries(), 1);
  }
  const refuse = (prevLogIndex: number) =>
    hear("n2/a", {
      ...{ type: "appendEntriesReply", success: false, matchIndex: 0 },
      ...{ prevLogIndex, conflictIndex: 2, conflictTerm: 0, round: 0 },
    });
  refuse(2); // because the first entry was lost
  assertEquals(entries(), 3);
  refuse(3);
  assertEquals(entries(), 0);
});

Deno.test("raft: a message with a lower leaderCommit than before doesn't reset the election timer", () => {
  const raft = new Raft({
    id: "n1/a",
    members: ["n1/a", "n2/a", "n3/a"],
    electionTicks: 10,
    heartbeatTicks: 1,
    random: () => 0,
  });
  const hear = (leaderCommit: number) =>
    raft.step({
      ...{ from: "n2/a", to: "n1/a", term: 1, type: "appendEntries" },
      ...{ prevLogIndex: 0, prevLogTerm: 0, entries: [], round: 0 },
      leaderCommit,
    });
  const tick = (ticks: number) => {
    for (; ticks > 0; ticks--) raft.tick();
  };
  hear(5);
  tick(9);
  hear(5);
  tick(9);
  hear(4);
  assertEquals(raft.role, "follower");
  tick(1);
  assertEquals(raft.role, "preCandidate");
  hear(4);
  assertEquals(raft.role, "preCandidate");
  hear(5);
  assertEquals(raft.role, "follower");
});

Deno.test("raft: a message from the leader resets the election timer, and an election starts at its end", () => {
  const raft = new Raft({
    id: "n1/a",
    members: ["n1/a", "n2/a", "n3/a"],
    electionTicks: 10,
    heartbeatTicks: 1,
    random: () => 0.5,
  });
  assertEquals(raft.electionTimeoutTicks, 15);
  for (let left = 15; left > 5; left--) {
    assertEquals(raft.electionTicksLeft, left);
    raft.tick();
  }
  raft.step({
    ...{ from: "n2/a", to: "n1/a", term: 1, type: "appendEntries" },
    ...{ prevLogIndex: 0, prevLogTerm: 0, entries: [], round: 0 },
    leaderCommit: 0,
  });
  assertEquals(raft.electionTicksLeft, 15);
  for (let i = 0; i < 14; i++) raft.tick();
  assertEquals([raft.electionTicksLeft, raft.role], [1, "follower"]);
  raft.tick();
  assertEquals(raft.role, "preCandidate");
});
