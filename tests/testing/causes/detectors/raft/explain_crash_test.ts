/** A broken rule is the cause of a crash only if it concerns the node's last input. */
import { assertEquals } from "@std/assert";
import { findRaftCause } from "../../../../../lib/testing/causes/detectors/raft/find_broken_rule.ts";
import { createSubject } from "../../../../../lib/testing/causes/messages/subject.ts";
import {
  playScript,
  type RaftScript,
} from "../../../../support/explain/raft_run.ts";

function causeOfCrash(
  node: string,
  ...steps: RaftScript[]
): string | undefined {
  const run = playScript((run) => steps.forEach((step) => step(run)));
  run.event({ e: "exit", node, text: "AssertionError" });
  return findRaftCause(createSubject(run.table()))?.kind;
}

Deno.test("two leaders are the cause of a crash only on the rival's append", () => {
  const splitTerm: RaftScript = (run) => {
    run.elect("n0", "n1", 1).append("n2", "n0", 1, []);
    run.append("n2", "n1", 1, []);
  };
  assertEquals(causeOfCrash("n0", splitTerm), "two-leaders");
  assertEquals(causeOfCrash("n1", splitTerm), undefined);
  assertEquals(
    causeOfCrash("n0", splitTerm, (run) => run.read("n0")),
    undefined,
  );
  assertEquals(
    causeOfCrash("n0", splitTerm, (run) => run.wait(1000)),
    undefined,
  );
});

Deno.test("a lost entry is the cause of a crash only on an append that would remove it", () => {
  const lose: RaftScript = (run) => run.commitAtN0().elect("n2", "n1", 2);
  const appendAfter = (after: number): RaftScript => (run) =>
    run.append("n2", "n1", 2, [2, 2], { after });
  assertEquals(causeOfCrash("n1", lose, appendAfter(0)), "lacks-entry");
  assertEquals(causeOfCrash("n1", lose, appendAfter(1)), undefined);
});

Deno.test("a skipped entry is the cause of a crash only when the follower must apply it", () => {
  const skip: RaftScript = (run) =>
    run.commitAtN0().accept(run.append("n0", "n2", 1, [1, 1], { after: 1 }));
  const announce = (commit: number, after = 2): RaftScript => (run) =>
    run.append("n0", "n2", 1, [1, 1], { after, commit });
  assertEquals(causeOfCrash("n2", skip, announce(1)), "accepted-mismatch");
  assertEquals(causeOfCrash("n2", skip, announce(0)), undefined);
  assertEquals(
    causeOfCrash("n2", skip, announce(0, 0), announce(1)),
    undefined,
  );
});
