/** Tests of programs with a workload that is not built in. */
import { assert, assertEquals, assertRejects } from "@std/assert";
import type { FindingKind } from "../../../lib/testing/checkers/facts.ts";
import type { Finding } from "../../../lib/testing/checkers/history.ts";
import type { Workload } from "../../../lib/testing/maelstrom/workload.ts";
import { addWorkload } from "../../../lib/testing/maelstrom/workloads.ts";
import type { TestOptions } from "../../../lib/tools/runner/options.ts";
import { TestRun } from "../../../lib/tools/runner/run.ts";
import { diagnosed } from "../../support/diagnosis/diagnosed.ts";
import {
  fakeMachine,
  type FakeProgram,
} from "../../support/runner/fake_machine.ts";
import { optionsOf } from "../../support/runner/records.ts";

const NEVER = new Promise<never>(() => {});
const WORKLOAD: Workload = {
  generate: () => ({ f: "work" }),
  request: ({ f, key }) => ({ type: f, key }),
  probe: (_, key) => [{ f: "probe", key }],
  final: () => [{ f: "audit", key: "a" }, { f: "audit", key: "b" }],
  check: () => [],
  keepsClients: true,
  needsWholeHistory: true,
};
const serves: FakeProgram = () => () => ({});
const error = (code: number) => ({ type: "error", code });

/** A program in which the nodes that `isFaulty` selects give another reply to one type. */
function answering(
  type: string,
  reply: ReturnType<ReturnType<FakeProgram>>,
  isFaulty = (_node: string) => true,
): FakeProgram {
  return (node) => (body) =>
    body["type"] === type && isFaulty(node.id) ? reply : {};
}

function testOf(
  program: FakeProgram,
  members: Partial<Workload> = {},
  changes: Partial<TestOptions> = {},
) {
  const create = () => ({ ...WORKLOAD, ...members });
  addWorkload("own.ts", { create, isGyreOnly: true });
  const options = optionsOf("-w echo --node-count 3", {
    workload: "own.ts",
    timeLimitMs: 300,
    recoveryMs: 100,
    rate: 10,
    ...changes,
  });
  const machine = fakeMachine(program);
  const test = new TestRun(options, machine, { print() {} });
  return { test, options, time: machine.time };
}

const run = (...args: Parameters<typeof testOf>) => testOf(...args).test.run();

const problemsOf = ({ findings }: { findings: readonly Finding[] }) =>
  findings.filter(({ outcome }) => outcome !== "pass")
    .map(({ check, outcome }) => `${check} ${outcome}`);

Deno.test("own workload: nodes that refuse overlapping requests complete all probes and final requests", async () => {
  let open = 0;
  const conflicts: FakeProgram = (node) => async () => {
    const hasRival = open++ > 0;
    await node.sleep(20);
    return --open > 0 || hasRival ? error(30) : {};
  };
  const { outcome, history } = await run(conflicts, {}, { rate: 2 });
  const late = history.filter(({ probe, final }) => probe || final);
  assertEquals(outcome, "valid");
  assertEquals(
    late.map(({ node, key, status }) => `${node} ${key} ${status}`),
    ["n0 0", "n1 1", "n2 2", "n0 a", "n0 b", "n1 a", "n1 b", "n2 a", "n2 b"]
      .map((operation) => `${operation} ok`),
  );
});

Deno.test("own workload: each node must complete the probe, however it fails to", async () => {
  for (const reply of [error(11), NEVER]) {
    const program = answering("probe", reply, (node) => node === "n1");
    const result = await run(program, {}, { resends: true });
    assertEquals(problemsOf(result), ["progress fail"]);
    assertEquals(result.findings.at(-1)?.nodes, ["n1"]);
  }
});

Deno.test("own workload: a node has 30 s for its probe", async () => {
  const outcomeIfRefusingFor = async (ms: number) => {
    const slow: FakeProgram = (node) => {
      let isReady = false;
      node.sleep(ms).then(() => isReady = true);
      return ({ type }) => type === "probe" && !isReady ? error(11) : {};
    };
    return (await run(slow)).outcome;
  };
  assertEquals(await outcomeIfRefusingFor(29_000), "valid");
  assertEquals(await outcomeIfRefusingFor(32_000), "invalid");
});

Deno.test("own workload: a built-in workload sends no probes, as in Maelstrom", async () => {
  const echoes: FakeProgram = () => ({ echo }) => ({ echo });
  const { history } = await run(echoes, {}, { workload: "echo" });
  assertEquals(history.filter(({ probe }) => probe), []);
});

Deno.test("own workload: a final request that fails on every node leaves no verdict", async () => {
  const refusesB: FakeProgram = () => ({ key }) => key === "b" ? error(30) : {};
  assertEquals(problemsOf(await run(refusesB)), ["final unknown"]);
  const onOneNode = answering("audit", error(30), (node) => node === "n0");
  assertEquals(problemsOf(await run(onOneNode)), []);
});

Deno.test("own workload: a silent node gets one final request, and a refusing one gets retries on demand", async () => {
  const countAtN0 = async (...args: Parameters<typeof run>) =>
    (await run(...args)).history
      .filter(({ final, node }) => final && node === "n0").length;
  assertEquals(await countAtN0(answering("audit", NEVER)), 1);
  const refuses = answering("audit", error(11));
  assertEquals(await countAtN0(refuses), 2);
  assertEquals(await countAtN0(refuses, { repeatsFinal: true }), 10);
});

Deno.test("own workload: a late reply fails a program only if clients aren't kept", async () => {
  const late: FakeProgram = (node) => {
    let count = 0;
    return async () => {
      if (count++ === 0) await node.sleep(6000);
      return {};
    };
  };
  const outcomeOf = async (keepsClients: boolean) =>
    (await run(late, { keepsClients }, { timeLimitMs: 7000 })).outcome;
  assertEquals(await outcomeOf(true), "valid");
  assertEquals(await outcomeOf(false), "invalid");
});

Deno.test("own workload: a check never judges a test that has not ended", async () => {
  const check = (): Finding[] => [
    { check: "all", outcome: "fail", text: "no final read", operations: [0] },
  ];
  const changes = { failFast: true, availability: 1, timeLimitMs: 9000 };
  const { test, time } = testOf(serves, { check }, changes);
  time.sleep(8000).then(() => test.cutShort("interrupted"));
  const { outcome, stoppedEarly } = await test.run();
  assertEquals([outcome, stoppedEarly], ["unknown", undefined]);
});

Deno.test("own workload: an error ends the test with that error, wherever the call began", async () => {
  const thrown = new Error("the workload's");
  const fail = () => {
    throw thrown;
  };
  const failsFrom = <T>(call: number, value: T) => {
    let count = 0;
    return () => ++count < call ? value : fail();
  };
  const ignoresWork = answering("work", NEVER);
  const cases: Parameters<typeof run>[] = [
    [serves, { generate: failsFrom(2, { f: "work" }) }],
    [serves, { result: fail }],
    [serves, { probe: fail }],
    [serves, { final: fail }],
    [serves, { check: fail }],
    // These calls begin in a timeout, a kill, a reply to a probe, and a probe's retry.
    [ignoresWork, { followUp: fail }],
    [
      ignoresWork,
      { followUp: fail },
      { nemesis: ["kill"], nemesisIntervalMs: 100 },
    ],
    [answering("probe", error(11)), { probe: failsFrom(2, [{ f: "probe" }]) }],
    [answering("probe", error(11)), {
      request: ({ f, key }) => key === 1 ? fail() : { type: f },
    }],
  ];
  for (const args of cases) {
    assertEquals(await assertRejects(() => run(...args)), thrown);
  }
});

const KINDS: (FindingKind | undefined)[] = [
  undefined,
  "wrong-value",
  "wrong-sum",
  "missing-values",
  "stale-read",
  "duplicate",
  "disagreement",
  "not-linearizable",
  "lost-update",
  "cycle",
];

Deno.test("own workload: a finding's operations are shown, and no cause is made up, whatever its name and kind", async () => {
  const refusesSome: FakeProgram = (node) => () =>
    node.id === "n1" ? error(22) : {};
  for (const name of ["mine", "set", "counter", "linearizable", "lost"]) {
    for (const kind of KINDS) {
      const operations = [1, 0];
      const text = "my text";
      const facts = { check: name, text, operations, ...kind && { kind } };
      const { test, options } = testOf(refusesSome, {
        check: () => [{ ...facts, outcome: "fail" }],
        probe: () => [],
      });
      const { diagnosis } = diagnosed(await test.run(), options);
      const { story, cause } = diagnosis;
      const label = `${name} ${kind}`;
      assertEquals([story.problems.headline, cause], [text, undefined], label);
      assertEquals(story.problems.contrast, undefined, label);
      const shown = story.arrows.map(({ operation }) => operation);
      assert(operations.every((index) => shown.includes(index)), label);
    }
  }
});
