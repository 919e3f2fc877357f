import { assertEquals, assertThrows } from "@std/assert";
import { judgeHistory } from "../../../../lib/testing/sim/engine/verdict.ts";
import { echoWorkload, type Finding } from "../../../../lib/testing/sim/mod.ts";

const FACTS = {
  hasChecks: false,
  hasServiceWrites: false,
  hasElections: false,
  hasJournals: false,
  hasForeignMessages: false,
};

Deno.test("judgeHistory: without a workload, only the user's checks can decide", () => {
  assertEquals(judgeHistory(undefined, [], { ...FACTS, hasChecks: true }), []);
  assertEquals(judgeHistory(undefined, [], FACTS), [{
    check: "succeeded",
    outcome: "unknown",
    kind: "unchecked",
    text:
      "nothing was checked except the invariants: add a 'workload' or 'checks'",
  }]);
});

Deno.test("judgeHistory: foreign messages make failures undecided, and change nothing else", () => {
  const pass: Finding = { check: "a", outcome: "pass", text: "text" };
  const check = (): Finding[] => [pass, { ...pass, outcome: "fail" }];
  const findings = judgeHistory({ ...echoWorkload, check }, [], {
    ...FACTS,
    hasServiceWrites: true,
    hasForeignMessages: true,
  });
  assertEquals(findings.slice(0, 2), [pass, {
    check: "a",
    outcome: "unknown",
    text: "text; messages sent by interventions may be the reason",
  }]);
});

Deno.test("judgeHistory: rejects a finding that is null", () => {
  const workload = { ...echoWorkload, check: () => [null as never] };
  assertThrows(
    () => judgeHistory(workload, [], FACTS),
    TypeError,
    '"unknown", got null',
  );
});
