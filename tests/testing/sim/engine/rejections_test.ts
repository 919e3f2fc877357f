import { assertEquals, assertRejects } from "@std/assert";
import { rejectionLogEntries } from "../../../../lib/testing/sim/engine/rejections.ts";
import {
  echoWorkload,
  type LogEntry,
  type SimulationOptions,
} from "../../../../lib/testing/sim/mod.ts";
import { errorLocation } from "../../../../lib/util/error_location.ts";
import { stackOf } from "../../../../lib/util/describe_error.ts";
import { smallRun } from "../../../support/sim/small_run.ts";

const REASON =
  "unhandled: a promise was rejected that nobody handles: oops; await it, or give it a .catch()";

/** An intervention at 500 ms makes n1 reject a promise and send a wrong echo. */
const REJECTING: Partial<SimulationOptions> = {
  operations: 0,
  setUp: (node) =>
    node.on("echo", () => {
      Promise.reject("oops");
      return { echo: "wrong" };
    }),
  interventions: [{
    kind: "ask",
    atMs: 500,
    client: "c1",
    node: "n1",
    operation: { f: "echo", value: 1 },
  }],
};

Deno.test("a rejection is the first violation, and is logged with its node and time", async () => {
  const log: LogEntry[] = [];
  const trace: string[] = [];
  const { reasons, violations, events } = await smallRun({
    ...REJECTING,
    onLog: (entry) => log.push(entry),
    onTrace: (line) => trace.push(line),
  }).run();
  assertEquals(
    [reasons[0], violations.map(({ check }) => check)],
    [REASON, [
      "unhandled",
      "echo",
    ]],
  );
  assertEquals(log.filter(({ level }) => level !== "info"), [{
    atMs: 500,
    node: "n1",
    level: "error",
    kind: "rejection",
    text: "a promise that nobody handles failed: oops",
  }]);
  const { e, check } = JSON.parse(trace[events - 1]!);
  assertEquals([e, check], ["violation", "unhandled"]);
});

Deno.test("a rejection before a stop is reported there, and only once", async () => {
  const simulation = smallRun(REJECTING);
  await simulation.runUntil({ atMs: 600 });
  assertEquals(simulation.snapshot().violations.length, 1);
  await assertRejects(
    () => simulation.intervene({ kind: "pause", node: "n0" }),
    Error,
    "the simulation is over",
  );
  assertEquals((await simulation.run()).reasons, [REASON]);
});

Deno.test("a rejection that a rerun doesn't repeat has no node, and the time of the end", async () => {
  const log: LogEntry[] = [];
  const reasons = ["oops"];
  const check = () => {
    for (const reason of reasons.splice(0)) Promise.reject(reason);
    return [];
  };
  const { violations, events } = await smallRun({
    workload: { ...echoWorkload, check },
    onLog: (entry) => log.push(entry),
  }).run();
  assertEquals(violations.map(({ node, event, atMs }) => [node, event, atMs]), [
    [undefined, events - 1, 1100],
  ]);
  assertEquals(log.at(-1)?.node, "a node");
});

Deno.test("the log of a rejected error has its place and its stack", () => {
  const error = new Error("oops");
  const [first, second] = rejectionLogEntries(error);
  assertEquals(first?.place, errorLocation(error));
  assertEquals(second, { level: "debug", text: stackOf(error)! });
});
