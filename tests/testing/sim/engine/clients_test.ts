import { assertEquals } from "@std/assert";
import { ErrorCode, RpcError } from "../../../../lib/util/errors.ts";
import {
  type AnyNode,
  echoWorkload,
  type SimulationOptions,
  type Workload,
} from "../../../../lib/testing/sim/mod.ts";
import { smallRun } from "../../../support/sim/small_run.ts";

const WITH_FINAL: Workload = {
  ...echoWorkload,
  final: () => [{ f: "echo", value: "last" }],
  check: () => [],
};

function refusingNode(node: AnyNode): void {
  node.on("echo", () => {
    throw new RpcError(ErrorCode.temporarilyUnavailable, "busy");
  });
}

function slowNode(ms: number): SimulationOptions["setUp"] {
  return (node) =>
    node.on(
      "echo",
      ({ body }) => node.sleep(ms).then(() => ({ echo: body.echo })),
    );
}

Deno.test("clients: with `clientsPerNode`, each client keeps to one node", async () => {
  const { history } = await smallRun({ clientsPerNode: 2, operations: 20 })
    .run();
  const pairs = new Set(
    history.map(({ process, node }) => `${process} ${node}`),
  );
  assertEquals([...pairs].sort(), ["c1.0 n0", "c2.0 n1", "c3.0 n0", "c4.0 n1"]);
});

Deno.test("clients: take turns to send the final operations after the quiet period", async () => {
  const { history } = await smallRun({
    nodes: 3,
    clients: 2,
    workload: WITH_FINAL,
  }).run();
  assertEquals(
    history.filter(({ final }) => final).map((
      { index, process, node, invokedAt },
    ) => [index, process, node, invokedAt]),
    [
      [2, "c1.0", "n0", 1100],
      [3, "c2.0", "n1", 1100],
      [4, "c1.0", "n2", 1100],
    ],
  );
});

Deno.test("clients: final operations wait for the load, and the end waits for them", async () => {
  const { history, metrics } = await smallRun({
    operations: 1,
    workload: WITH_FINAL,
    setUp: slowNode(2000),
  }).run();
  assertEquals(history.map(({ status }) => status), ["ok", "ok", "ok"]);
  assertEquals(
    history[1]?.invokedAt,
    Math.ceil(history[0]!.completedAt / 100) * 100,
  );
  assertEquals(metrics.messagesPerOperation?.all, 2);
});

Deno.test("clients: repeat a refused final operation four times within 30 s", async () => {
  const workload = { ...WITH_FINAL, repeatsFinal: true };
  const { history, simulatedMs } = await smallRun({
    operations: 0,
    workload,
    setUp: refusingNode,
  }).run();
  const repeats = history.filter(({ node, final, probe }) =>
    node === "n1" && final && probe
  );
  assertEquals(
    repeats.map(({ index, value, invokedAt }) => [index, value, invokedAt]),
    [
      [3, "last", 8600],
      [5, "last", 16_100],
      [7, "last", 23_600],
      [9, "last", 31_100],
    ],
  );
  assertEquals(simulatedMs, 31_200);
});

Deno.test("clients: repeat no final operation that succeeds, or without `repeatsFinal`", async () => {
  const cases = [
    { workload: { ...WITH_FINAL, repeatsFinal: true } },
    { workload: WITH_FINAL, setUp: refusingNode },
  ];
  for (const options of cases) {
    assertEquals(
      (await smallRun({ operations: 0, ...options }).run()).history.length,
      2,
    );
  }
});

Deno.test("clients: each attempt to probe a node has its own number, until the recovery period ends", async () => {
  const workload: Workload = {
    ...echoWorkload,
    probe: (_, value) => [{ f: "echo", value }],
  };
  const { history } = await smallRun({
    operations: 0,
    recoveryMs: 250,
    workload,
    setUp: refusingNode,
  }).run();
  assertEquals(history.map(({ value, invokedAt }) => [value, invokedAt]), [
    [0, 1000.001],
    [1, 1000.001],
    [2, 1100.001],
    [3, 1200.001],
  ]);
});

Deno.test("clients: a lack of progress names the unhealthy node only if it is out of reach", async () => {
  const countNamed = async (options: Partial<SimulationOptions>) => {
    const { violations } = await smallRun({
      nodes: 3,
      operations: 0,
      recoveryMs: 50,
      quietMs: 1000,
      setUp: refusingNode,
      ...options,
    }).run();
    return violations.find(({ check }) => check === "progress")?.nodes?.length;
  };
  for (const kind of ["crash", "pause", "partition"] as const) {
    assertEquals(await countNamed({ faults: [kind] }), 2, kind);
  }
  assertEquals(await countNamed({ faults: ["crash"], onlyFaults: [] }), 1);
});

Deno.test("clients: follow-ups and added operations belong to the load, unless they follow a probe or a final one", async () => {
  const workload: Workload = {
    ...WITH_FINAL,
    followUp: ({ follows }) =>
      follows === undefined ? [{ f: "echo", value: 1 }] : [],
  };
  const { history, metrics } = await smallRun({
    nodes: 1,
    onlyOperations: [1],
    recoveryMs: 9000,
    workload,
    setUp: slowNode(600),
    interventions: [{
      kind: "ask",
      atMs: 999,
      client: "c1",
      node: "n0",
      operation: { f: "echo", value: 1 },
    }],
  }).run();
  assertEquals(history.map(({ index }) => index).sort(), [
    1,
    2,
    3,
    4,
    5,
    6,
    7,
    8,
  ]);
  assertEquals(history.filter(({ final }) => final).length, 2);
  // The probe and its follow-up overlap with the load, so their messages count.
  assertEquals(
    [metrics.operations, metrics.messagesPerOperation?.all],
    [4, 12 / 4],
  );
});

Deno.test("clients: a reply is overdue only after both timeouts, and never if clients are kept", async () => {
  const isOverdue = async (
    clientTimeoutMs: number,
    workload: Partial<Workload>,
  ) => {
    const { violations } = await smallRun({
      operations: 1,
      setUp: slowNode(50),
      clientTimeoutMs,
      workload: { ...echoWorkload, ...workload },
    }).run();
    return violations.some(({ check }) => check === "late-reply");
  };
  const timeoutMs = (latencyMs: number) => latencyMs;
  assertEquals(await isOverdue(10, { timeoutMs }), true);
  assertEquals(await isOverdue(60, { timeoutMs }), false);
  assertEquals(await isOverdue(10, {}), false);
  assertEquals(await isOverdue(10, { timeoutMs, keepsClients: true }), false);
});

Deno.test("clients: the trace is JSON whatever an operation is called", async () => {
  const f = 'say "hello"';
  const trace: string[] = [];
  await smallRun({
    operations: 1,
    workload: { ...echoWorkload, generate: () => ({ f }) },
    onTrace: (line) => trace.push(line),
  }).run();
  const events = trace.map((line) => JSON.parse(line));
  assertEquals(events.find(({ e }) => e === "invoke").f, f);
});
