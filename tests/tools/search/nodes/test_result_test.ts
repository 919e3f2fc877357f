import { assertEquals } from "@std/assert";
import type { Finding } from "../../../../lib/testing/checkers/history.ts";
import {
  pnCounterWorkload,
  Simulation,
  type SimulationResult,
} from "../../../../lib/testing/sim/mod.ts";
import { plan } from "../../../../lib/tools/search/nodes/plan.ts";
import { Recording } from "../../../../lib/tools/search/nodes/recording.ts";
import { toSeedResult } from "../../../../lib/tools/search/nodes/tables.ts";
import {
  findDataKind,
  toTestResult,
} from "../../../../lib/tools/search/nodes/test_result.ts";
import { historyOf } from "../../../support/runner/records.ts";

const OPTIONS = { seed: 1, setUp() {} };

function convert(
  changes: Partial<SimulationResult>,
  events: object[] = [],
  onlyFaults?: number[],
) {
  const result = {
    outcome: "pass",
    history: [],
    counts: { messages: 9 },
    simulatedMs: 10,
    violations: [],
    findings: [],
    faults: [],
    events: 0,
    ...changes,
  } as unknown as SimulationResult;
  return toTestResult(
    result,
    { ...OPTIONS, onlyFaults },
    events.map((event) => JSON.stringify(event)),
  );
}

Deno.test("failed checks come first, then other violations, and a finding without a kind names its check", () => {
  const findings: Finding[] = [
    { check: "a", outcome: "pass", text: "fine" },
    { check: "b", outcome: "fail", text: "wrong", kind: "wrong-value" },
  ];
  const violations = ["b", "c"].map((check) => ({
    check,
    text: "broken",
    event: 3,
    atMs: 2,
  }));
  assertEquals(
    convert({ findings, violations }).findings.map(({ outcome, text }) =>
      `${outcome} ${text}`
    ),
    ["fail wrong", "fail c: broken (2 ms, event 3)", "pass a: fine"],
  );
});

Deno.test("a simulation that has passed has no causes, even with a flood", () => {
  const flood = Array.from({ length: 500 }, (_, m) => (
    { t: 1, e: "send", m, src: "n0", dest: "n1", body: {} }
  ));
  const history = historyOf({});
  const kindsAfter = (outcome: SimulationResult["outcome"]) =>
    convert({ outcome, history }, flood).causes?.map(({ kind }) => kind);
  assertEquals(kindsAfter("fail"), ["storm"]);
  assertEquals(kindsAfter("pass"), []);
});

Deno.test("a simulation's messages have their arrivals and losses", () => {
  const { messages, messagesBetweenNodes, messageCount } = convert({}, [
    { t: 1, e: "send", m: 0, src: "c1", dest: "n0", body: {} },
    { t: 1, e: "send", m: 1, src: "n0", dest: "n1", body: {} },
    { t: 1, e: "send", m: 2, src: "n0", dest: "n1", body: {} },
    { t: 2, e: "recv", m: 1 },
    { t: 3, e: "recv", m: 0 },
    { t: 4, e: "recv", m: 1 },
    { t: 4, e: "lost", m: 2, why: "loss" },
    { t: 5, e: "heal" },
  ]);
  assertEquals(
    messages.map((
      { arrivedUs, againUs, turn, lost },
    ) => [arrivedUs, againUs, turn, lost]),
    [
      [3000, undefined, 1, undefined],
      [2000, 4000, 0, undefined],
      [undefined, undefined, undefined, "loss"],
    ],
  );
  assertEquals([messagesBetweenNodes, messageCount], [2, 9]);
});

Deno.test("only the faults that were played count, and the load ends with the last request that isn't final", () => {
  const crash = (
    at: number,
  ) => ({ kind: "crash", node: "n0", at, until: 20 } as const);
  const partition = {
    kind: "partition",
    shape: "links",
    drops: { n0: ["n1"] },
    at: 1,
    until: 2,
  } as const;
  const history = historyOf(
    { invokedAt: 1 },
    { invokedAt: 2 },
    { invokedAt: 3, final: true },
  );
  const faults = [
    crash(0),
    partition,
    crash(10),
    crash(11),
  ] as SimulationResult["faults"];
  const { causedFaults, loadMs } = convert({ faults, history }, [], [1, 2, 3]);
  assertEquals(causedFaults.map(({ scripted: _, ...fault }) => fault), [{
    kind: "partition",
    fromUs: 1000,
    untilUs: 2000,
    nodes: [],
    drops: { n0: ["n1"] },
  }, {
    kind: "crash",
    fromUs: 10000,
    untilUs: 20000,
    nodes: ["n0"],
    drops: {},
  }]);
  assertEquals(loadMs, 2);
});

Deno.test("a seed's latencies include those that its workload defines", async () => {
  const planned = await plan({
    seed: 1,
    workload: "broadcast",
    nodes: 1,
    operations: 4,
    faults: [],
  });
  const { latencies } = toSeedResult(
    planned,
    await new Simulation(planned.options).run(),
  );
  assertEquals(Object.keys(latencies), ["broadcast", "until all know"]);
});

Deno.test("a recording splits log entries into lines, keeps the user's frames, and finds a rejection", () => {
  const recording = new Recording({
    inFull: false,
    logLevel: undefined,
    observer: undefined,
  });
  const entry = { atMs: 1, node: "n0", level: "debug" } as const;
  recording.addLogEntry({ ...entry, text: "a\nb" });
  recording.addEvent('{"e":"send"}');
  recording.addEvent('{"e":"recv"}');
  recording.addLogEntry({
    ...entry,
    text: "Error\n  at file:///a.ts:1:1\n  at ext:a:1:1",
  });
  recording.addLogEntry({
    ...entry,
    level: "error",
    text: "c\n  at d",
    kind: "rejection",
  });
  assertEquals(recording.logs.map(({ text, sent }) => [text, sent]), [
    ["a", 0],
    ["b", 0],
    ["  at file:///a.ts:1:1", 1],
    ["c", 1],
    ["  at d", 1],
  ]);
  assertEquals(recording.threadError, {
    atMs: 1,
    node: "n0",
    text: "c\n  at d",
    stack: [],
  });
});

Deno.test("a simulation has the kind of data that its workload declares, or else that of its built-in checker", () => {
  const kindOf = (check: string, options = {}) => {
    const findings = [{ check, outcome: "pass", text: "" }];
    const result = { findings, history: [] } as unknown as SimulationResult;
    return findDataKind(result, { ...OPTIONS, ...options });
  };
  assertEquals(kindOf("set", { workload: pnCounterWorkload }), "counter");
  assertEquals(kindOf("set", { workload: () => pnCounterWorkload }), "counter");
  assertEquals(kindOf("set"), "set");
  assertEquals(kindOf("unique-ids"), "ids");
  assertEquals(kindOf("mine"), undefined);
});
