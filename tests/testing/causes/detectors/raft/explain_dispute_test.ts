/** A broken rule is the cause of a wrong result only if it concerns the entry of the missed write. */
import { assert, assertEquals } from "@std/assert";
import {
  findBrokenRule,
  findRaftCause,
} from "../../../../../lib/testing/causes/detectors/raft/find_broken_rule.ts";
import type { Facts } from "../../../../../lib/testing/checkers/facts.ts";
import {
  type Log,
  playScript,
  type RaftRun,
  type RaftScript,
} from "../../../../support/explain/raft_run.ts";
import { LOST } from "../../../../support/explain/scripted_run.ts";

/** Returns the cause of a run that has broken a rule. By default, its last operation has missed its first one. */
function causeOf(script: RaftScript, facts: Facts = {}): string {
  const run = playScript(script);
  assert(findBrokenRule(run.table()), "the script breaks no rule");
  const cause = findRaftCause(run.subject({
    kind: "not-linearizable",
    proof: "lost-value",
    operations: [run.history.length - 1, 0],
    ...facts,
  }));
  if (cause === undefined) return "none";
  const entry = "entry" in cause ? ` ${cause.entry.index}` : "";
  return `${cause.kind}${entry} at ${cause.node}`;
}

/** Lets a leader commit its log with one follower, for a client that wrote the last entry. */
function commitWrite(
  run: RaftRun,
  leader: string,
  follower: string,
  log: Log,
  value = 7,
): void {
  const term = log.at(-1)!;
  run.write(leader, value, `${term}.${log.length}`, () => {
    run.accept(run.append(leader, follower, term, log));
    run.lead(leader, term, log, log.length);
  });
}

/** Lets n0 lead term 1, and commit a write that n2 doesn't get. */
function writeAtN0(run: RaftRun, log: Log = [1]): RaftRun {
  run.elect("n0", "n1", 1).append("n0", "n1", 1, log.slice(0, -1));
  commitWrite(run, "n0", "n1", log);
  return run;
}

const loseWrite: RaftScript = (run) =>
  writeAtN0(run).elect("n2", "n1", 2).read("n2");

Deno.test("a leader that lacks the write's entry is the cause of a read that misses it", () => {
  assertEquals(causeOf(loseWrite), "lacks-entry 1 at n2");
});

Deno.test("the cause names the write's entry, and not the first lost one", () => {
  const cause = causeOf((run) =>
    writeAtN0(run, [1, 1]).elect("n2", "n1", 2).read("n2")
  );
  assertEquals(cause, "lacks-entry 2 at n2");
});

Deno.test("the loss of a later entry is no cause", () => {
  const cause = causeOf((run) => {
    writeAtN0(run).append("n0", "n2", 1, [1]);
    commitWrite(run, "n0", "n1", [1, 1], 8);
    run.elect("n2", "n1", 2, [1]).read("n2");
  });
  assertEquals(cause, "none");
});

Deno.test("a follower's read is served by the leader that it has heard last", () => {
  const causeAfter = (delivery: object) =>
    causeOf((run) => {
      writeAtN0(run).elect("n2", "n1", 2).append("n2", "n1", 2, [], delivery);
      run.read("n1");
    });
  assertEquals([{}, LOST].map(causeAfter), ["lacks-entry 1 at n2", "none"]);
});

Deno.test("a lost entry is no cause if the reader's leader has it again, even through other leaders", () => {
  const cause = causeOf((run) => {
    writeAtN0(run).elect("n2", "n1", 2).elect("n0", "n1", 3, [1]);
    run.accept(run.append("n0", "n1", 3, [1, 3], { after: 1 }));
    run.elect("n1", "n0", 4, [1, 3]).read("n1");
  });
  assertEquals(cause, "none");
});

Deno.test("a lost entry is no cause of a stale read at a deposed leader", () => {
  const cause = causeOf((run) => {
    run.elect("n0", "n1", 1).elect("n1", "n2", 2);
    commitWrite(run, "n1", "n2", [2]);
    run.elect("n2", "n1", 3).lead("n0", 1).read("n0");
  });
  assertEquals(cause, "none");
});

Deno.test("the first leader that lacks the entry is the cause, and not its successor", () => {
  const cause = causeOf((run) => {
    writeAtN0(run).elect("n2", "n1", 2).accept(run.append("n2", "n1", 2, [2]));
    run.elect("n1", "n2", 3, [2]).read("n1");
  });
  assertEquals(cause, "lacks-entry 1 at n2");
});

Deno.test("a leader commits a write that it never sends by committing a later entry", () => {
  const cause = causeOf((run) => {
    run.elect("n0", "n1", 1);
    run.write("n0", 7, "1.1", () => run.append("n0", "n1", 1, [1]));
    run.append("n0", "n1", 1, [1, 1]);
    run.elect("n1", "n0", 2, [1, 1]).lead("n1", 2, [1, 1], 2);
    run.elect("n2", "n1", 3).read("n2");
  });
  assertEquals(cause, "lacks-entry 2 at n2");
});

Deno.test("a write that replaced a committed entry is hidden from a node that has applied that entry, until it restarts", () => {
  const causeAfter = (step: RaftScript) =>
    causeOf((run) => {
      run.commitAtN0().elect("n2", "n1", 2);
      commitWrite(run, "n2", "n0", [2]);
      step(run);
      run.elect("n0", "n2", 3, [2]).read("n0");
    });
  assertEquals(causeAfter(() => {}), "lacks-entry 1 at n2");
  assertEquals(causeAfter((run) => run.restart("n0")), "none");
});

Deno.test("two leaders are no cause if the second has added nothing to the log", () => {
  const cause = causeOf((run) => {
    writeAtN0(run).append("n2", "n1", 1, []);
    run.elect("n1", "n0", 2, [1]).read("n1");
  });
  assertEquals(cause, "none");
});

Deno.test("a later broken rule is the cause if an earlier one is unrelated", () => {
  const cause = causeOf((run) => {
    writeAtN0(run).lead("n1", 1).elect("n2", "n1", 2).read("n2");
  });
  assertEquals(cause, "lacks-entry 1 at n2");
});

Deno.test("two leaders are the cause if the reader has kept the other's entry in the write's place", () => {
  const causeAt = (reader: string, elect: RaftScript) =>
    causeOf((run) => {
      writeAtN0(run);
      elect(run);
      run.write("n2", 8, "1.1", () => run.append("n2", "n1", 1, [1], LOST));
      run.elect(reader, "n1", 2, [1]).read(reader);
    });
  const byDoubleVote: RaftScript = (run) => run.elect("n2", "n1", 1);
  assertEquals(causeAt("n2", () => {}), "two-leaders at n2");
  assertEquals(causeAt("n2", byDoubleVote), "two-votes at n1");
  assertEquals(causeAt("n0", byDoubleVote), "none");
});

Deno.test("two leaders are the cause if one serves a read without the other's write", () => {
  const causeIf = (isLeading: boolean) =>
    causeOf((run) => {
      writeAtN0(run).lead("n2", 1).read("n2");
      if (isLeading) run.lead("n2", 1);
    });
  assertEquals([true, false].map(causeIf), ["two-leaders at n2", "none"]);
});

Deno.test("a second vote is no cause if its term has one leader", () => {
  const cause = causeOf((run) => {
    run.grant(run.requestVote("n2", "n1", 1));
    writeAtN0(run).read("n0");
  });
  assertEquals(cause, "none");
});

/** Lets n2 accept entry 2, although it lacks the write in entry 1. */
function skipWrite(run: RaftRun): RaftRun {
  writeAtN0(run).accept(run.append("n0", "n2", 1, [1, 1], { after: 1 }));
  return run;
}

Deno.test("a follower that skipped the write is the cause only of its own reads", () => {
  const causeAt = (node: string) => causeOf((run) => skipWrite(run).read(node));
  assertEquals(["n2", "n1"].map(causeAt), ["accepted-mismatch at n2", "none"]);
});

Deno.test("a follower that skipped the write is no cause of a read that it has passed on", () => {
  const cause = causeOf((run) =>
    skipWrite(run).operation(
      { f: "read", node: "n2", key: 1 },
      () => run.call("n2", "n0"),
    )
  );
  assertEquals(cause, "none");
});

Deno.test("a follower that skipped the write is no cause once it has got it", () => {
  const cause = causeOf((run) => {
    skipWrite(run).append("n0", "n2", 1, [1, 1]);
    run.read("n2");
  });
  assertEquals(cause, "none");
});

Deno.test("a follower that skipped another entry is no cause", () => {
  const cause = causeOf((run) => {
    run.commitAtN0().accept(run.append("n0", "n2", 1, [1, 1], { after: 1 }));
    commitWrite(run, "n0", "n1", [1, 1, 1]);
    run.read("n2");
  });
  assertEquals(cause, "none");
});

Deno.test("a follower that skipped the write is the cause of a later leader's loss", () => {
  const cause = causeOf((run) => {
    skipWrite(run).elect("n2", "n1", 2).append("n2", "n1", 2, []);
    run.read("n1");
  });
  assertEquals(cause, "accepted-mismatch at n2");
});

Deno.test("a follower that kept an abandoned write is the cause if it has shown that write", () => {
  const causeAt = (witness: string) =>
    causeOf((run) => {
      run.elect("n2", "n1", 1);
      run.write("n2", 7, "1.1", () => run.append("n2", "n1", 1, [1], LOST));
      run.elect("n0", "n1", 2).accept(run.append("n0", "n1", 2, [2]));
      run.accept(run.append("n0", "n2", 2, [2, 2], { after: 1 }));
      run.read(witness, 7);
      run.read("n0");
    }, { operations: [2, 1] });
  assertEquals(["n2", "n1"].map(causeAt), ["accepted-mismatch at n2", "none"]);
});

Deno.test("a follower that gave up the write for a deposed leader is the cause of its own reads", () => {
  const causeAt = (node: string) =>
    causeOf((run) => {
      run.elect("n2", "n1", 1).elect("n0", "n1", 2);
      commitWrite(run, "n0", "n1", [2]);
      run.accept(run.append("n2", "n1", 1, [1]));
      run.read(node);
    });
  assertEquals(["n1", "n0"].map(causeAt), ["replaced-entry 1 at n1", "none"]);
});

Deno.test("of two writes to a key, only the loss of the missed one is a cause", () => {
  const causeOfMissing = (write: number) =>
    causeOf((run) => {
      writeAtN0(run);
      commitWrite(run, "n0", "n1", [1, 1], 8);
      run.elect("n2", "n1", 2, [1]).read("n2", 6);
    }, { proof: "stale-value", operations: [2, write] });
  assertEquals([0, 1].map(causeOfMissing), ["none", "lacks-entry 2 at n2"]);
});

Deno.test("an earlier write of the same value has another entry", () => {
  const cause = causeOf((run) => {
    writeAtN0(run);
    commitWrite(run, "n0", "n1", [1, 1]);
    run.elect("n2", "n1", 2, [1]).read("n2");
  }, { operations: [2, 1] });
  assertEquals(cause, "lacks-entry 2 at n2");
});

Deno.test("an encoded write counts as lost only if each entry of its time is missing", () => {
  const causeWith = (kept: Log) =>
    causeOf((run) => {
      run.operation(
        { f: "write", key: 1, value: 7 },
        () => run.commitAtN0([1, 1]),
      );
      run.elect("n2", "n1", 2, kept).read("n2");
    });
  assertEquals([[], [1]].map(causeWith), ["lacks-entry 1 at n2", "none"]);
});

Deno.test("a lost entry is no cause of a problem that no missed write explains", () => {
  const problems: Facts[] = [
    { proof: "unwritten-value" },
    { proof: "impossible-error" },
    { proof: "refused-write" },
    { kind: "no-progress" },
    { kind: "no-final-read" },
    { kind: "duplicate" },
  ];
  for (const facts of problems) {
    assertEquals(causeOf(loseWrite, facts), "none", JSON.stringify(facts));
  }
});

Deno.test("a lost entry is the cause of a lost append", () => {
  const causeOfElement = (element: number) =>
    causeOf((run) => {
      run.dataKind = "transactions";
      run.elect("n0", "n1", 1);
      for (const log of [[1], [1, 1]]) {
        const value = [["append", 9, log.length]];
        run.commands.set(`1.${log.length}`, value);
        run.operation(
          { f: "txn", value, result: value },
          () => run.append("n0", "n1", 1, log),
        );
      }
      run.lead("n0", 1, [1, 1], 2).elect("n2", "n1", 2, [1]);
      const value = [["r", 9, null]];
      run.operation({ f: "txn", node: "n2", value, result: value });
    }, {
      kind: "cycle",
      proof: "lost-append",
      operations: [2, element - 1],
      keys: [9],
      values: [element],
    });
  assertEquals([1, 2].map(causeOfElement), ["none", "lacks-entry 2 at n2"]);
});

Deno.test("a leader is the cause if it has shown an abandoned write in place of a committed entry", () => {
  const cause = causeOf((run) => {
    run.elect("n2", "n1", 1);
    run.write("n2", 7, "1.1", () => run.append("n2", "n1", 1, [1], LOST));
    run.elect("n0", "n1", 2).accept(run.append("n0", "n1", 2, [2]));
    run.lead("n0", 2, [2], 1).elect("n2", "n1", 3, [1]).read("n2", 7);
    run.elect("n0", "n1", 4, [2]).read("n0");
  }, { operations: [2, 1] });
  assertEquals(cause, "lacks-entry 1 at n2");
});

Deno.test("a second vote in another term doesn't explain two leaders", () => {
  const cause = causeOf((run) => {
    run.elect("n0", "n1", 1).grant(run.requestVote("n2", "n1", 1));
    commitWrite(run.elect("n0", "n1", 2), "n0", "n1", [2]);
    run.lead("n2", 2).read("n2");
    run.lead("n2", 2);
  });
  assertEquals(cause, "two-leaders at n2");
});
