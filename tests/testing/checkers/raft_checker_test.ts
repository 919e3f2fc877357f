/** Raft's safety properties, checked on members whose states a test sets directly. */
import { assertEquals } from "@std/assert";
import { Log } from "../../../lib/protocols/raft/log.ts";
import type { Raft } from "../../../lib/protocols/raft/raft.ts";
import { RaftChecker } from "../../../lib/testing/checkers/raft_checker.ts";

const MEMBERS = ["a", "b", "c", "d"];

/** Returns a log with one entry for each of the terms. */
function logOf(...terms: number[]): Log {
  const log = new Log(MEMBERS);
  for (const term of terms) log.append({ term });
  return log;
}

/** Returns a log that consists of a snapshot of term 1. */
function snapshotAt(index: number, data = "state"): Log {
  const log = logOf();
  log.restore({ index, term: 1, members: MEMBERS, data });
  return log;
}

class Cluster {
  readonly #checker = new RaftChecker();
  readonly #members = new Map<string, Raft>();

  /** Changes a member, which starts as an empty follower in term 1, and checks the cluster. */
  step(id: string, changes: Partial<Raft> = {}): this {
    const before = this.#members.get(id) ??
      {
        id,
        role: "follower",
        currentTerm: 1,
        commitIndex: 0,
        log: logOf(),
        progress: new Map(),
        reads: [],
        answeredReads: [],
      };
    const member = Object.assign(before, changes) as Raft;
    this.#members.set(id, member);
    this.#checker.check(this.#members, member);
    return this;
  }

  expect(problems: Record<string, string> = {}): this {
    assertEquals(Object.fromEntries(this.#checker.problems), problems);
    return this;
  }
}

const start = (changes: Partial<Raft>) => new Cluster().step("a", changes);
const LEADER = { role: "leader" } as const;

Deno.test("RaftChecker: a term has one leader, and only the first problem is kept", () => {
  start(LEADER).step("b", { ...LEADER, currentTerm: 2 }).step("c").expect()
    .step("c", LEADER).step("d", LEADER).expect({
      "election-safety": "a and c are both leaders of term 1",
    });
  start(LEADER).step("b", { ...LEADER, currentTerm: 2 }).step("a", {
    currentTerm: 2,
  }).expect({ "election-safety": "b and a are both leaders of term 2" });
});

Deno.test("RaftChecker: members follow the elected leader", () => {
  start({ leader: "b" }).step("b", LEADER).step("a").expect().step("a", {
    leader: "c",
  }).expect({ "election-safety": "a follows c in term 1, whose leader is b" });
});

Deno.test("RaftChecker: a member votes once per term", () => {
  start({ votedFor: "b" }).step("a", { currentTerm: 2 }).expect().step("a", {
    votedFor: "c",
  }).expect({ "election-safety": "a votes for both b and c in term 2" });
});

Deno.test("RaftChecker: a vote needs a candidate whose log is at least as up to date", () => {
  const vote = (candidate: Log, voter: Log) =>
    start({ log: voter }).step("b", {
      role: "candidate",
      currentTerm: 3,
      log: candidate,
    }).step("a", { currentTerm: 3, votedFor: "b" });
  vote(logOf(1), logOf(1)).expect();
  vote(logOf(2), logOf(1, 1)).expect();
  const older = "a votes for b, whose log is older: it ends at";
  vote(logOf(1), logOf(1, 1)).expect({
    "election-restriction":
      `${older} index 1 of term 1, and a's at index 2 of term 1`,
  });
  vote(logOf(1, 1), logOf(2)).expect({
    "election-restriction":
      `${older} index 2 of term 1, and a's at index 1 of term 2`,
  });
});

Deno.test("RaftChecker: a leader only appends, until it steps down", () => {
  const leader = () => start({ ...LEADER, log: logOf(1) });
  leader().step("a", { log: logOf() }).expect({
    "leader-append-only":
      "a, the leader of term 1, removes entries: its log ended at 1, and now at 0",
  });
  leader().step("a", { log: logOf(2) }).expect({
    "leader-append-only": "a replaces entry 1 while it is the leader",
  });
  leader().step("a", { role: "follower", log: logOf() }).step("a", LEADER).step(
    "a",
    { log: logOf(1) },
  ).step("a").expect();
});

Deno.test("RaftChecker: entries with the same index and term are equal, and follow the same term", () => {
  start({ log: logOf(1, 2) }).step("b", { log: logOf(2, 2) }).expect({
    "log-matching":
      'entry 2 of term 2 differs between logs: b has {"term":2} after term 2, another member {"term":2} after term 1',
  });
  const log = logOf();
  log.append({ term: 1, command: 7 });
  start({ log: logOf(1) }).step("b", { log }).expect({
    "log-matching":
      'entry 1 of term 1 differs between logs: b has {"term":1,"command":7} after term 0, another member {"term":1} after term 0',
  });
});

Deno.test("RaftChecker: commits are final, within the log, and the same on all members", () => {
  const committed = () => start({ log: logOf(1), commitIndex: 1 });
  committed().step("a", { commitIndex: 0 }).expect({
    "state-machine-safety": "a's commit index went back from 1 to 0",
  });
  committed().step("a", { commitIndex: 2 }).expect({
    "state-machine-safety": "a's commit index is 2, but its log ends at 1",
  });
  committed().step("b", { log: logOf(2), commitIndex: 1 }).expect({
    "state-machine-safety":
      'b has committed {"term":2} at index 1, another member {"term":1}',
  });
});

Deno.test("RaftChecker: snapshots of the same index may differ, as a machine may save in any order", () => {
  start({ log: snapshotAt(2, "x"), commitIndex: 2 }).step("b", {
    log: snapshotAt(2, "y"),
  }).expect();
});

Deno.test("RaftChecker: a new leader has all entries that were committed in earlier terms", () => {
  const elect = (currentTerm: number, log: Log) =>
    start({ log: logOf(1, 1), commitIndex: 2 }).step("b", {
      ...LEADER,
      currentTerm,
      log,
    });
  elect(1, logOf()).expect();
  elect(2, logOf(1, 1)).expect();
  elect(2, snapshotAt(2)).expect();
  elect(2, logOf()).expect({
    "leader-completeness":
      "b, the leader of term 2, lacks entry 1 of term 1, which was committed in term 1",
  });
});

Deno.test("RaftChecker: no majority could elect a member that lacks a committed entry", () => {
  const half = () =>
    start({ log: logOf(1), commitIndex: 1 }).step("b").step("c");
  half().step("outsider", { log: logOf(2) }).step("d", { log: snapshotAt(2) })
    .expect();
  half().step("d").expect({
    "leader-completeness":
      "b lacks the committed entry 1 of term 1, but would be elected by b, c, d",
  });
});

Deno.test("RaftChecker: a follower has the entries that its leader counts as replicated", () => {
  function replicate(
    follower: Partial<Raft>,
    matchIndex = 1,
    nextIndex = 9,
  ): Cluster {
    const progress = new Map([
      ["a", { matchIndex, nextIndex }],
      ["c", {
        matchIndex: 0,
        nextIndex: 1,
      }],
    ]) as unknown as Raft["progress"];
    return start(follower).step("b", {
      ...LEADER,
      currentTerm: 2,
      log: logOf(2),
      progress,
    });
  }
  const wrong = (index: number, actual: string) => ({
    "match-index":
      `b, the leader of term 2, counts entry ${index} as replicated to a, which has ${actual}`,
  });
  replicate({ currentTerm: 3 }).expect();
  replicate({ log: snapshotAt(2) }).expect();
  replicate({ currentTerm: 2 }, 2).expect(wrong(2, "no such entry"));
  replicate({ log: snapshotAt(1) }).expect(wrong(1, "one of term 1, not 2"));
  replicate({ log: logOf(2) }, 1, 1).expect({
    "match-index":
      "b will send entry 1 to a, which has already acknowledged all up to 1",
  });
});

Deno.test("RaftChecker: a read reflects the commits before its request, but needn't reflect later ones", () => {
  const read = { id: 1, index: 0, round: 1 };
  const commit = { log: logOf(1), commitIndex: 1 };
  start({ reads: [read] }).step("a", commit).step("a", {
    reads: [],
    answeredReads: [read],
  }).step("a").expect();
  start(commit).step("a", { answeredReads: [read] }).expect({
    "read-linearizability":
      "a answers a read with the state at index 0, but index 1 was committed before the request",
  });
});

Deno.test("RaftChecker: all new entries are compared, not only the last", () => {
  start({ log: logOf(1, 2) }).step("b", { log: logOf(2, 2, 3) }).expect({
    "log-matching":
      'entry 2 of term 2 differs between logs: b has {"term":2} after term 2, another member {"term":2} after term 1',
  });
});

Deno.test("RaftChecker: a vote is judged by the log with which the candidate began its term", () => {
  start({ log: logOf(1) }).step("b", {
    role: "candidate",
    currentTerm: 2,
    log: logOf(1),
  }).step("b", { log: logOf() }).step("b", { votedFor: "b" }).step("a", {
    currentTerm: 2,
    votedFor: "b",
  }).expect();
});
