/** The workload `callbacks`. */
import { assertEquals } from "@std/assert";
import type { FindingKind } from "../../../../lib/testing/checkers/facts.ts";
import { callbacksWorkload } from "../../../../lib/testing/maelstrom/workloads/callbacks.ts";
import { create, draws } from "../../../support/maelstrom/workloads.ts";
import { historyOf, type Step } from "../../../support/checkers/history.ts";
import {
  assertNoProblems,
  assertProblems,
  passTexts,
} from "../../../support/checkers/problems.ts";

const fire = (target: string, type: string, echo: number) => ({
  f: "fire",
  value: { target, payload: { type, echo } },
});

Deno.test("callbacks workload: a simulation also sends RPCs to nobody, and of an unknown type", () => {
  const generate = (...fractions: number[]) =>
    callbacksWorkload.generate(draws(...fractions), 7, ["n0"]);
  assertEquals(generate(0.59, 0, 0.79), fire("n0", "echo", 7));
  assertEquals(generate(0.59, 0.5, 0.8), fire("nobody", "unheard-of", 7));
  assertEquals(generate(0.6, 0.49), { f: "echo", value: 7 });
  assertEquals(generate(0.6, 0.5), { f: "pending", key: "pending" });
  assertEquals(callbacksWorkload.final?.(), [{ f: "pending", key: "pending" }]);
});

Deno.test("callbacks workload: each operation has its request, and its field in the reply", () => {
  const operations = [
    { f: "echo", value: 7 },
    { f: "pending" },
    { f: "fire", value: { target: "n3" } },
  ];
  assertEquals(operations.map(callbacksWorkload.request), [
    { type: "echo", echo: 7 },
    { type: "pending_count" },
    { type: "send_fire_forget", target: "n3" },
  ]);
  const reply = { type: "ok", echo: 1, count: 2, pending: 3 };
  assertEquals(
    operations.map((operation) => callbacksWorkload.result?.(operation, reply)),
    [1, 2, 3],
  );
  assertEquals(create("callbacks").replies, {
    send_fire_forget: { pending: "integer" },
    pending_count: { count: "integer" },
  });
});

Deno.test("callbacks workload: a simulated count is a natural number, and 0 at the end", () => {
  const check = (step: Partial<Step>) =>
    callbacksWorkload.check(historyOf([{ f: "pending", ...step }]));
  for (const result of [-1, 0.5]) {
    assertProblems(
      check({ result }),
      `drained: wrong-value, operations [0], values [${result}]`,
      `operation 0: n0 reported ${result} pending callbacks`,
    );
  }
  const undrained = check({ result: 1, final: true });
  assertProblems(
    undrained,
    "drained: wrong-value, operations [0], values [1]",
    "operation 0: n0 reported 1 pending callbacks at the end",
  );
  assertEquals(undrained.at(-1)?.nodes, ["n0"]);
  assertNoProblems(
    [
      check({ result: 0 }),
      check({ result: 1 }),
      check({ result: 0, final: true }),
      check({ status: "info" }),
      check({ f: "fire" }),
    ].flat(),
  );
});

Deno.test("callbacks workload: a test starts with an RPC, and ends after the last deadline", () => {
  const test = create("callbacks");
  assertEquals(test.generate(draws(0.5), 0, []), fire("n3", "echo", 0));
  assertEquals(test.generate(draws(0.49), 1, []), fire("n3", "echo", 1));
  assertEquals(test.generate(draws(0.5), 1, []), { f: "pending" });
  assertEquals(test.recoveryMs, 3010);
  assertEquals(
    create("callbacks", { pauseToleranceMs: () => 5 }).recoveryMs,
    3015,
  );
});

Deno.test("callbacks workload: a wrong count is provisional while an RPC may be in flight", () => {
  const isProvisional = (kind: FindingKind, step: Step) =>
    create("callbacks").isProvisional?.({
      check: "callbacks",
      outcome: "fail",
      text: "",
      kind,
    }, historyOf([{ f: "pending" }, step]));
  assertEquals(isProvisional("wrong-value", { f: "fire" }), true);
  assertEquals(
    isProvisional("wrong-value", { f: "fire", status: "fail" }),
    false,
  );
  assertEquals(isProvisional("unavailable", { f: "fire" }), false);
  assertEquals(isProvisional("no-progress", { f: "fire" }), false);
});

Deno.test("callbacks workload: the verdict counts the RPCs", () => {
  const test = create("callbacks");
  assertEquals(passTexts(test.check([])), ["callbacks: 0 RPCs"]);
  assertEquals(
    test.summary!(historyOf([{ f: "fire" }, { f: "pending" }])),
    "both sample cases match, the counts were right for 1 RPC, and the count after the last deadline was 0",
  );
});

Deno.test("callbacks workload: a wrong number is a hint, unless replies are aimed at the scan", () => {
  const outcomes = (result: number, aimsAtReaper: boolean) => {
    const callbackEvents = () => [{
      kind: "scan" as const,
      result,
      calls: 2,
      allCalls: 2,
    }];
    const workload = create("callbacks", { callbackEvents, aimsAtReaper });
    return [workload.check([]), workload.checkForHints!([])].map((
      findings,
    ) => findings.find(({ check }) => check === "reported-number")?.outcome);
  };
  assertEquals(outcomes(2, false), ["pass", "pass"]);
  assertEquals(outcomes(3, false), [undefined, "fail"]);
  assertEquals(outcomes(3, true), [undefined, undefined]);
});

Deno.test("callbacks workload: a pass claims the calls only if it has checked them", () => {
  const workload = create("callbacks");
  const claimsCalls = (...checks: string[]) => [
    workload.summary!([], new Set(checks)).includes("as many calls"),
    !workload.listUnchecked!(new Set(checks)).major.join().includes("called"),
  ];
  assertEquals(claimsCalls("reported-number"), [false, false]);
  assertEquals(claimsCalls("calls"), [true, true]);
  // These come from another node, or another seed.
  for (const gap of ["unlogged", "repeated", "surplus", "awaited", "unseen"]) {
    assertEquals(claimsCalls("calls", `${gap}-calls`), [false, false]);
  }
});

Deno.test("callbacks workload: an error that the program has caught is a hint", () => {
  const callbackEvents = () => [{
    kind: "caught-error" as const,
    text: "KeyError: 4",
    place: null,
  }];
  const hints = create("callbacks", { callbackEvents }).checkForHints!(
    [],
  );
  assertEquals(hints.map(({ outcome, detail }) => [outcome, detail]), [[
    "fail",
    "KeyError: 4",
  ]]);
});
