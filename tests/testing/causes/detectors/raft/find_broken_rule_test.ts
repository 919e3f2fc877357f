import { assertEquals } from "@std/assert";
import { RAFT_RULES } from "../../../../../lib/testing/causes/rules/raft.ts";
import {
  findBrokenRule,
} from "../../../../../lib/testing/causes/detectors/raft/find_broken_rule.ts";
import { createSubject } from "../../../../../lib/testing/causes/messages/subject.ts";
import {
  LOST,
  present,
  tell,
} from "../../../../support/explain/scripted_run.ts";
import { BREACHES } from "../../../../support/explain/raft_breaches.ts";
import {
  playScript,
  type RaftRun,
  type RaftScript,
} from "../../../../support/explain/raft_run.ts";

function brokenKind(script: RaftScript): string | undefined {
  return findBrokenRule(playScript(script).table())?.kind;
}

for (const [name, { script, words, marks }] of Object.entries(BREACHES)) {
  Deno.test(`a broken rule of Raft: ${name}`, () => {
    const subject = createSubject(playScript(script).table());
    const shown = present(findBrokenRule(subject.table), subject);
    assertEquals(shown.words?.replace(/\d+ ms/g, "T"), words);
    assertEquals(
      shown.marks,
      marks.map((mark) => `breach: ${mark.replace(": ", " (breaks-raft: ")})`),
    );
    assertEquals(shown.blame.node, marks[0]?.split(">")[0]);
  });
}

/** Lets n1 grant the requests of two candidates in term 1, of which n0 then wins. */
function grantBoth(run: RaftRun, request: object, reply: object = {}): void {
  run.grant(run.requestVote("n2", "n1", 1, [], request), reply);
  run.grant(run.requestVote("n0", "n1", 1, [], request), reply);
  run.elect("n0", "n1", 1);
}

/** Sends n2, which has no entries, those that follow entry 1. */
function skipEntry(run: RaftRun, log = [1, 1], reply: object = {}): void {
  run.accept(run.append("n0", "n2", 1, log, { after: 1 }), reply);
}

const HARMLESS: Record<string, RaftScript> = {
  "pre-votes with a type of their own": (run) =>
    grantBoth(run, { type: "canvass" }),
  "pre-votes with a flag": (run) => grantBoth(run, { dry_run: true }),
  "a late pre-vote of the winner"(run) {
    run.grant(run.requestVote("n0", "n1", 1));
    run.grant(run.requestVote("n2", "n1", 1, [], { preVote: true }));
    run.grant(run.requestVote("n0", "n1", 1, [], { preVote: true }));
    run.lead("n0", 1);
  },
  "a repeated vote": (run) => run.elect("n0", "n1", 1).elect("n0", "n1", 1),
  "a candidate that gives up, and votes for another"(run) {
    run.requestVote("n1", "n2", 1);
    run.elect("n0", "n1", 1);
  },
  "a vote for the node that leads already"(run) {
    run.grant(run.requestVote("n2", "n1", 1));
    run.grant(run.requestVote("n0", "n2", 1));
    run.lead("n0", 1).grant(run.requestVote("n0", "n1", 1));
  },
  "a vote without an id, with the voter's earlier term"(run) {
    run.elect("n0", "n1", 1).requestVote("n2", "n1", 1);
    run.requestVote("n2", "n1", 2);
    run.send("n1", "n2", { type: "request_vote_ok", term: 1, granted: true });
  },
  "a deposed leader that still sends"(run) {
    run.elect("n2", "n1", 1).elect("n0", "n1", 2);
    run.accept(run.append("n0", "n1", 2, [2]));
    run.lead("n0", 2, [2], 1);
    run.accept(run.append("n2", "n1", 1, [1]), { term: 2 });
  },
  "a replaced entry that was not committed"(run) {
    run.elect("n0", "n1", 1).append("n0", "n1", 1, [1], LOST);
    run.elect("n2", "n1", 2).accept(run.append("n2", "n0", 2, [2]));
  },
  "an inherited entry that gets the new term"(run) {
    const fields = { entries: [{ term: 2, op: "1.1" }] };
    run.commitAtN0().grant(run.requestVote("n1", "n2", 2, [1]));
    run.append("n1", "n2", 2, [2], { fields });
  },
  "Paxos, whose voters send their entries"(run) {
    const entries = [{ term: 1, op: "1.1" }];
    run.commitAtN0().grant(run.requestVote("n2", "n1", 2), { entries });
    run.lead("n2", 2);
  },
  "a leader that fetches the entry after its election"(run) {
    run.commitAtN0().grant(run.requestVote("n2", "n1", 2));
    run.lead("n2", 2, [1]);
  },
  "an unchecked heartbeat": (run) => skipEntry(run.commitAtN0(), [1]),
  "a success whose index says that nothing matched": (run) =>
    skipEntry(run.commitAtN0(), [1, 1], { match_index: 0 }),
  "a follower that may have appended an entry twice"(run) {
    run.commitAtN0([1, 1]).accept(run.append("n0", "n2", 1, [1]));
    run.accept(run.append("n0", "n2", 1, [1, 1, 1], { after: 2 }));
  },
  "a leader that sends the placeholder, and its first entry's term as the previous one"(
    run,
  ) {
    run.elect("n0", "n1", 1).accept(run.append("n0", "n1", 1, [0, 1]));
    run.elect("n2", "n1", 2, [0, 1]);
    const fields = { prev_log_term: 2 };
    run.append("n2", "n0", 2, [0, 1, 2], { after: 2, fields });
    run.accept(run.append("n2", "n1", 2, [0, 1, 2, 2], { after: 3 }));
  },
  "a follower that got a snapshot"(run) {
    run.commitAtN0().send("n0", "n2", { type: "install_snapshot" });
    skipEntry(run);
  },
  "a snapshot inside an append"(run) {
    const fields = { snapshot: { 1: 1 } };
    run.commitAtN0().append("n0", "n2", 1, [1], { after: 1, fields });
    skipEntry(run);
  },
  "one group for each shard"(run) {
    run.append("n0", "n1", 1, [], { fields: { shard: 0 } });
    run.append("n2", "n1", 1, [], { fields: { shard: 1 } });
  },
  "ballots that are pairs"(run) {
    run.append("n0", "n1", 1, [], { fields: { term: [1, 0] } });
    run.append("n2", "n1", 1, [], { fields: { term: [1, 2] } });
  },
  "a follower that passes an append on"(run) {
    run.append("n0", "n1", 1, [], { fields: { leader_id: "n0" } });
    run.append("n1", "n2", 1, [], { fields: { leader_id: "n0" } });
  },
  "Gyre's own Raft, in which a restarted node is a new member"(run) {
    run.append("n0", "n1", 1, [], { fields: { from: "n0/k3x9" } });
    run.append("n2", "n1", 1, [], { fields: { from: "n2/a7b1" } });
  },
  "a log that contradicts itself"(run) {
    run.commitAtN0().append("n0", "n1", 1, [0]);
    run.elect("n2", "n1", 2);
  },
  "another workload"(run) {
    run.elect("n0", "n1", 1).lead("n2", 1);
    run.dataKind = "set";
  },
};

for (const [name, script] of Object.entries(HARMLESS)) {
  Deno.test(`no broken rule of Raft: ${name}`, () => {
    assertEquals(tell(findBrokenRule(playScript(script).table())), undefined);
  });
}

Deno.test("a vote is still binding if a pre-vote precedes it", () => {
  const script: RaftScript = (run) => {
    grantBoth(run, { type: "canvass" });
    run.elect("n2", "n1", 1);
  };
  assertEquals(brokenKind(script), "two-votes");
});

Deno.test("the fields identify a message whose type says nothing", () => {
  const script: RaftScript = (run) => {
    for (const candidate of ["n0", "n2"]) {
      run.grant(run.requestVote(candidate, "n1", 1, [], { type: "RRPC" }));
    }
    run.append("n0", "n1", 1, [], { fields: { type: "ARPC" } });
  };
  assertEquals(brokenKind(script), "two-votes");
});

Deno.test("a shorter append that another has overtaken is marked with its delay", () => {
  const run = playScript((run) => {
    const late = run.append("n0", "n1", 1, [1], { travelMs: 50 });
    run.commitAtN0([1, 1]).wait(50).accept(late);
    run.elect("n2", "n1", 2, [1]);
  });
  const subject = createSubject(run.table());
  const { marks } = present(findBrokenRule(subject.table), subject);
  assertEquals(marks.filter((mark) => mark.includes("delayed")), [
    "breach: n0>n1 append_entries (delayed: delayed until 0.051 s)",
  ]);
});

Deno.test("without ids, a success among refusals shows a shorter append by its index", () => {
  const setbackAfter = (match: number) => {
    const run = playScript((run) => {
      const answer = (fields: object) =>
        run.wait(1).send("n1", "n0", {
          type: "append_entries_ok",
          term: 1,
          ...fields,
        });
      run.elect("n0", "n1", 1).append("n0", "n1", 1, [1, 1]);
      answer({ success: true, match: 2 });
      run.lead("n0", 1, [1, 1], 2).append("n0", "n1", 1, [1]);
      run.append("n0", "n1", 1, [1, 1]);
      answer({ success: false });
      answer({ success: true, match });
      run.elect("n2", "n1", 2, [1]);
    });
    return tell(findBrokenRule(run.table()))?.includes("but then accepted");
  };
  assertEquals([1, 2].map(setbackAfter), [true, false]);
});

Deno.test("a shorter append is no reason if the voter may have kept another entry", () => {
  const run = playScript((run) => {
    run.elect("n1", "n2", 1).append("n1", "n2", 1, [1], LOST);
    run.elect("n0", "n2", 2).accept(run.append("n0", "n1", 2, [2]));
    run.lead("n0", 2, [2], 1).accept(run.append("n0", "n1", 2, []));
    run.elect("n2", "n1", 3);
  });
  const words = tell(findBrokenRule(run.table()));
  assertEquals(
    words?.endsWith("had confirmed that entry, but voted for n2"),
    true,
    words,
  );
});

Deno.test("of several broken rules, the first is named", () => {
  const lose: RaftScript = (run) => run.elect("n2", "n1", 2);
  const lossFirst = brokenKind((
    run,
  ) => [lose(run.commitAtN0()), skipEntry(run)]);
  const lossLast = brokenKind((
    run,
  ) => [skipEntry(run.commitAtN0()), lose(run)]);
  assertEquals([lossFirst, lossLast], ["lacks-entry", "accepted-mismatch"]);
});

function splitTerm(run: RaftRun): RaftRun {
  return run.elect("n0", "n1", 1).lead("n2", 1);
}

Deno.test("the filter of a broken rule selects the blamed node and the period of the evidence", () => {
  const subject = createSubject(playScript(splitTerm).table());
  const cause = findBrokenRule(subject.table);
  if (cause?.kind !== "two-leaders") throw new Error("no second leader");
  const [second, first] = cause.messages;
  assertEquals(RAFT_RULES[cause.kind].blame(cause, subject).filter, {
    ends: ["n2"],
    fromMs: first.sentMs,
    toMs: second.sentMs,
  });
});

Deno.test("a node that votes again after a restart gets no fix if it has kept its log", () => {
  const fixWith = (lastTerms: number[]) =>
    findBrokenRule(
      playScript((run) => {
        run.commitAtN0().grant(run.requestVote("n0", "n1", 2, [1]));
        run.restart("n1").grant(run.requestVote("n2", "n1", 2, [1]));
        run.requestVote("n1", "n0", 3, lastTerms);
      }).table(),
    );
  const causes = [fixWith([]), fixWith([1])];
  assertEquals(
    causes.map((cause) => [cause?.kind, cause?.remedy?.kind]),
    [["two-votes", "store-raft-state"], ["two-votes", undefined]],
  );
});

Deno.test("a restarted voter is not told to store its log if some node has kept one across a restart", () => {
  const fixAfter = (showLog: RaftScript) => {
    const run = playScript((run) => {
      run.commitAtN0().restart("n1").elect("n2", "n1", 2).restart("n0");
      showLog(run);
    });
    return findBrokenRule(run.table())?.remedy?.kind;
  };
  const campaign: RaftScript = (run) => run.requestVote("n0", "n1", 3, [1]);
  const accept: RaftScript = (run) =>
    run.accept(run.append("n1", "n0", 3, [1, 3], { after: 1 }));
  const refill: RaftScript = (
    run,
  ) => [run.append("n1", "n0", 3, [1]), accept(run)];
  assertEquals([campaign, accept, refill].map(fixAfter), [
    undefined,
    undefined,
    "store-raft-state",
  ]);
});
