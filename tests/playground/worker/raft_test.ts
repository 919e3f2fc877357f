/** The words for Raft's steps and logs, in made-up states. */
import { assertEquals } from "@std/assert";
import { hasDecided } from "../../../playground/worker/raft_decision.ts";
import {
  describeEntry,
  listRaftLogs,
} from "../../../playground/worker/raft_logs.ts";
import { describeRaftStep } from "../../../playground/worker/raft_step.ts";
import { nodeSnapshot, send, snapshot, toTrace } from "./samples.ts";

/** Returns a log whose entries have these terms. */
const log = (...terms: number[]) => ({
  lastIndex: terms.length,
  entries: terms.map((term, i) => ({ index: i + 1, entry: { term } })),
});
const FOLLOWER = { role: "follower", term: 2, commitIndex: 0, ...log(1, 1) };
const state = (replica: object, fields = {}, sender: "up" | "down" = "up") =>
  snapshot({
    nodes: [
      nodeSnapshot({ shown: { ...FOLLOWER, ...replica } }),
      nodeSnapshot({ id: "n1", state: sender }),
    ],
    ...fields,
  });

/** Describes a step in which n0 may get a message from n1, and send one. */
function describe(
  before: object,
  changes: object,
  received?: object,
  sent?: object,
  sender?: "down",
) {
  const events = [
    ...received ? [{ e: "recv", m: 0 }] : [],
    ...sent ? [send(0, 1, "n0", "n1", sent)] : [],
  ];
  const message = { src: "n1", dest: "n0", body: JSON.stringify(received) };
  return describeRaftStep(
    toTrace(...events),
    () => message,
    state(before),
    state({ ...before, ...changes }, {}, sender),
  );
}

const request = (fields = {}) => ({
  type: "requestVote",
  term: 2,
  preVote: false,
  lastLogTerm: 1,
  lastLogIndex: 2,
  ...fields,
});
const YES = { type: "requestVoteReply", voteGranted: true };
const NO = { type: "requestVoteReply", voteGranted: false };
const LEADER = { role: "leader" };

Deno.test("raft: a request for a vote is ignored, or granted", () => {
  assertEquals([
    describe(LEADER, {}, request()),
    describe({}, {}, request(), undefined, "down"),
    describe({}, {}, request(), YES),
    describe({}, { term: 3 }, request({ term: 3 }), YES),
    describe({}, {}, request({ preVote: true }), YES),
    describe(
      { role: "preCandidate" },
      { role: "follower" },
      request({ preVote: true }),
      YES,
    ),
  ], [
    "n0 ignores n1, as it leads.",
    "n1 sent this message before it crashed. n0 ignores n1, as it has just heard from a leader.",
    "n0 gives its one vote in term 2 to n1.",
    "n0 moves to term 3, and votes for n1.",
    "n0 would vote for n1.",
    "n0 would vote for n1, and gives up its own attempt.",
  ]);
});

Deno.test("raft: a refused vote has its reason, and its effect on the term", () => {
  const refuse = (before: object, fields: object, changes = {}) =>
    describe(before, changes, request(fields), NO);
  assertEquals([
    refuse({}, { term: 1 }),
    refuse({}, { lastLogIndex: 1 }),
    refuse({}, { lastLogTerm: 0, preVote: true }),
    refuse({}, { lastLogTerm: 0, term: 3 }, { term: 3 }),
    refuse(LEADER, { lastLogTerm: 0, term: 3 }, { term: 3 }),
    refuse({ term: 3 }, {}),
    refuse({}, { preVote: true }),
    refuse({}, { lastLogTerm: 2, lastLogIndex: 1 }),
    refuse({ votedFor: "n0" }, {}),
    refuse({ votedFor: "n2" }, {}),
  ], [
    "The request of n1 is late: term 1 has a leader already.",
    "n0 says no to n1 for term 2: the log of n1 is older.",
    "n0 says no to n1: the log of n1 is older.",
    "n0 says no to n1: the log of n1 is older. It moves to term 3.",
    "n0 says no to n1: the log of n1 is older. It learns of term 3, and stops leading.",
    "n0 says no to n1: term 3 has already begun.",
    "n0 says no to n1: term 2 has already begun.",
    "n0 says no to n1: term 2 has a leader already.",
    "n0 says no to n1: it has voted for itself in term 2.",
    "n0 says no to n1: it has voted for n2 in term 2.",
  ]);
});

Deno.test("raft: each change of the role or the term has its sentence", () => {
  const trying = { role: "preCandidate", election: { leftMs: 5 } };
  const again = { election: { leftMs: 9 } };
  assertEquals([
    describe({}, trying),
    describe(trying, again, undefined, request()),
    describe(trying, again),
    describe(trying, {}, undefined, request()),
    describe(trying, { role: "candidate", term: 3 }),
    describe({ role: "candidate" }, { term: 3 }),
    describe({ role: "candidate" }, LEADER),
    describe({}, { term: 3 }),
    describe(trying, { role: "follower" }),
    describe(LEADER, { role: "follower", term: 3 }),
    describe(LEADER, { role: "follower" }),
  ], [
    "n0’s ring has run out: it asks who would vote for it.",
    "n0’s ring has run out: it asks who would vote for it.",
    "",
    "n0 asks again those that haven’t answered.",
    "n0 begins term 3, and votes for itself. It asks the others until they answer.",
    "n0’s ring has run out: it begins term 3, and votes for itself. It asks the others until they answer.",
    "n0 has a majority, and leads in term 2.",
    "n0 moves to term 3.",
    "n0 gives up its attempt.",
    "n0 learns of term 3, and stops leading.",
    "n0 stops leading, as most nodes haven’t answered for too long.",
  ]);
});

Deno.test("raft: counted votes, requests that are passed on, and the leader's commits are progress", () => {
  assertEquals([
    describe({ votes: 1 }, { votes: 2 }, YES),
    describe({ votes: 1 }, { votes: 2 }, { ...YES, preVote: true }),
    describe({ votes: 1 }, {}, YES),
    describe({}, {}, NO),
    describe({}, {}, undefined, { type: "raft_request" }),
    describe(LEADER, { commitIndex: 2 }),
    describe({}, { commitIndex: 2 }),
    describe(LEADER, {}),
  ], [
    "n0 has 2 votes now.",
    "n0 would get 2 votes now.",
    "n0 has no use for this yes any more.",
    "",
    "n0 passes a client’s request on to the leader.",
    "Most nodes have entry 2, of the leader’s term. It is committed, with all before it.",
    "",
    "",
  ]);
});

Deno.test("raft: entries are refused, stored or replaced, and none are a heartbeat", () => {
  const append = (prevLogIndex: number, ...terms: number[]) => ({
    type: "appendEntries",
    term: 2,
    prevLogIndex,
    entries: terms.map((term) => ({ term })),
  });
  assertEquals([
    describe({ term: 3 }, {}, append(2)),
    describe({}, {}, append(5), { success: false }),
    describe({}, {}, append(2), { success: true }),
    describe({}, {}, append(1, 1)),
    describe({}, log(1, 1, 2), append(1, 1, 2)),
    describe({}, log(1, 1, 2, 2), append(2, 2, 2)),
    describe({}, log(1, 2), append(1, 2)),
    describe({}, log(2), append(0, 2)),
  ], [
    "n0 refuses n1, as term 2 is over.",
    "n0 refuses: its log doesn’t match the leader’s at entry 5.",
    "A heartbeat refills the ring of n0.",
    "",
    "n0 stores entry 3 (a new leader begins).",
    "n0 stores entries 3 to 4.",
    "n0 drops entry 2: the leader has another term there. It copies the leader’s log.",
    "n0 drops entries 1 to 2: the leader has another term there. It copies the leader’s log.",
  ]);
});

Deno.test("raft: a change of role, term, votes or log is a decision, but a commit only at the leader", () => {
  for (
    const change of [LEADER, { term: 3 }, { votes: 1 }, log(1, 1, 1), log(1, 2)]
  ) assertEquals(hasDecided(state({}), state(change), []), true);
  assertEquals(
    [{}, LEADER].map((role) =>
      hasDecided(state(role), state({ ...role, commitIndex: 1 }), [])
    ),
    [false, true],
  );
  assertEquals(hasDecided(state({}), state({}, {}, "down"), []), true);
});

Deno.test("raft: an answer is a decision the first time, and a vote only while the candidate counts it", () => {
  const isDecision = (candidate: object, ...bodies: object[]) => {
    const trace = toTrace(
      ...bodies.map((body, m) => send(m, m, "n1", "n0", body)),
    );
    return hasDecided(
      state(candidate, { events: trace.length - 1 }),
      state(candidate, { events: trace.length }),
      trace,
    );
  };
  const vote = { term: 2, preVote: false, voteGranted: true };
  const refusal = {
    success: false,
    matchIndex: 0,
    prevLogIndex: 0,
    conflictIndex: 0,
  };
  const counting = { votes: 1 };
  assertEquals(
    [
      isDecision(counting, {}, vote),
      isDecision(counting, NO),
      isDecision({}, refusal),
      isDecision({}, refusal, ...Array(1000).fill({}), refusal),
    ],
    [true, true, true, true],
  );
  assertEquals(
    [
      isDecision(counting, vote, vote),
      isDecision({}, vote),
      isDecision(counting, { ...vote, term: 3 }),
      isDecision(counting, { ...vote, preVote: true }),
      isDecision({}, refusal, refusal),
    ],
    [false, false, false, false, false],
  );
});

Deno.test("raft: an entry is described by its command", () => {
  const commands = [
    { type: "write", key: "a", value: 1 },
    { type: "cas", key: 0, from: 1, to: 2 },
    { type: "read", key: 0 },
  ];
  assertEquals(
    [
      { term: 1 },
      { term: 1, members: ["n0/1", "n1/1"] },
      ...commands.map((command) => ({ term: 1, command: { command } })),
    ].map(describeEntry),
    [
      "a new leader begins",
      "the members are n0, n1",
      'write 1 to key "a"',
      "compare and set key 0: 1 → 2",
      '{"type":"read","key":0}',
    ],
  );
  assertEquals(
    describeEntry({ term: 1, command: { command: "x".repeat(200) } }).length,
    161,
  );
});

Deno.test("raft: a log marks a request that it has twice, and a node that is down shows its disk", () => {
  const commands = [
    undefined,
    undefined,
    ["a", 1],
    ["a", 2],
    ["b", 1],
    ["a", 1],
  ];
  const entries = commands.map((id, index) => ({
    index,
    entry: {
      term: 1,
      command: id && { session: id[0], number: id[1], command: 0 },
    },
  }));
  const nodes = [
    { shown: { ...FOLLOWER, entries } },
    { id: "n1", state: "down" },
    { id: "n2", incarnation: 2 },
    { shown: { ...FOLLOWER, term: 0 } },
  ] as const;
  const all = snapshot({ nodes: nodes.map(nodeSnapshot) });
  const logs = listRaftLogs(all, new Map([["n1", FOLLOWER as never]]));
  assertEquals(logs[0]!.entries.map(({ isAgain }) => isAgain), [
    false,
    false,
    false,
    false,
    false,
    true,
  ]);
  assertEquals(logs.map(({ role, lastIndex }) => `${role} ${lastIndex}`), [
    "follower 2",
    "down 2",
    "starting 0",
    "starting 2",
  ]);
  assertEquals(listRaftLogs(all, undefined)[2]!.role, "joining");
});
