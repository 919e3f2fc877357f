/** Simulated clients: their history, timeouts and follow-up operations. */
import {
  assert,
  assertEquals,
  assertRejects,
  assertStringIncludes,
} from "@std/assert";
import { type AnyNode, ErrorCode, RpcError } from "../../../lib/mod.ts";
import {
  broadcastWorkload,
  echoWorkload,
  gSetWorkload,
  type HistoryEntry,
  linKvWorkload,
  Simulation,
  type SimulationOptions,
  type Workload,
} from "../../../lib/testing/sim/mod.ts";

const simulate = (options: Omit<SimulationOptions, "seed">) =>
  new Simulation({ seed: 1, nodes: 1, ...options }).run();

interface LockRequest {
  lock: string;
  client: string;
}

/** A node with one lock, whose errors name the holder. */
function lock(node: AnyNode): void {
  let holder: string | undefined;
  node.on<LockRequest>("acquire", ({ body: { client } }) => {
    if (holder !== undefined) {
      throw new RpcError(ErrorCode.preconditionFailed, "the lock is taken", {
        details: { holder },
      });
    }
    holder = client;
    return {};
  });
  node.on<LockRequest>("release", ({ body: { client } }) => {
    if (holder !== client) {
      throw new RpcError(ErrorCode.preconditionFailed, "you don't hold it");
    }
    holder = undefined;
    return {};
  });
}

/** Clients that release the lock if they hold it, and else try to acquire it. */
const lockWorkload: Workload = {
  generate(_random, _index, _nodes, client) {
    const last = client!.history.findLast(({ status }) => status === "ok");
    const f = last?.f === "acquire" ? "release" : "acquire";
    return { f, value: client!.id };
  },
  request: ({ f, value }) => ({ type: f, client: value }),
  replies: { acquire: {}, release: {} },
  check: () => [],
};

Deno.test("`generate` gets the client's history, including the details of errors", async () => {
  const { outcome, history } = await simulate({
    setUp: lock,
    workload: lockWorkload,
    clients: 4,
    operations: 200,
  });
  assertEquals(outcome, "pass");
  const of = (f: string, status: string) =>
    history.filter((entry) => entry.f === f && entry.status === status);
  assert(of("release", "ok").length > 20);
  assertEquals(of("release", "fail"), []); // only a holder releases
  const refused = of("acquire", "fail");
  assert(refused.length > 20);
  for (const { details, code } of refused) {
    assertEquals(code, ErrorCode.preconditionFailed);
    assert(/^c[1-4]$/.test(String(details!.holder)));
  }
});

Deno.test("`onlyOperations` doesn't change the remaining operations", async () => {
  const run = (more: Partial<SimulationOptions>) =>
    simulate({
      setUp: (node) => node.on("add", () => ({})),
      workload: { ...gSetWorkload, check: () => [] },
      ...more,
    });
  const values = ({ history }: { history: readonly HistoryEntry[] }) =>
    new Map(history.map(({ index, f, value }) => [index, [f, value]]));
  const all = values(await run({}));
  const some = values(await run({ onlyOperations: [7, 50, 99] }));
  for (const index of [7, 50, 99]) {
    assertEquals(some.get(index), all.get(index));
  }
});

Deno.test("`followUp`: the same client sends the next operation to the same node at once", async () => {
  const { history, outcome } = await simulate({
    nodes: 3,
    setUp: (node) => node.on("echo", ({ body: { echo } }) => ({ echo })),
    workload: {
      ...echoWorkload,
      followUp: ({ value, follows }) =>
        follows === undefined ? [{ f: "echo", value: [value] }] : [],
    },
  });
  assertEquals(outcome, "pass");
  const followUps = history.filter(({ follows, probe }) =>
    follows !== undefined && !probe
  );
  assertEquals(followUps.length, 100);
  for (const { follows, node, process, value, invokedAt } of followUps) {
    const before = history.find(({ index }) => index === follows)!;
    assertEquals([node, process], [before.node, before.process]);
    assertEquals(value, [before.value]);
    assertEquals(invokedAt, before.completedAt);
  }
});

Deno.test("a function as `workload` creates new state for each simulation", async () => {
  const workload = () => {
    let next = 0;
    return { ...echoWorkload, generate: () => ({ f: "echo", value: next++ }) };
  };
  const options = {
    seed: 1,
    setUp: (node: AnyNode) =>
      node.on("echo", ({ body: { echo } }) => ({ echo })),
    workload,
  };
  const [one, other] = [new Simulation(options), new Simulation(options)];
  while (await one.step() || await other.step());
  for (const { result, history } of [one, other]) {
    assertEquals(result!.outcome, "pass");
    const values = history.filter(({ probe }) => !probe)
      .map(({ value }) => value);
    assertEquals(values, Array.from({ length: 100 }, (_, i) => i));
  }
});

Deno.test("clients have Maelstrom's timeouts unless `clientTimeoutMs` is set", async () => {
  const silent = async (workload: Workload, more = {}) => {
    const { history } = await simulate({
      setUp: (node) => {
        node.on("topology", () => ({}));
        for (const type of ["read", "write", "cas", "broadcast"]) {
          node.on(type, () => {});
        }
      },
      workload,
      operations: 2,
      durationMs: 0,
      recoveryMs: 0,
      clients: 1,
      ...more,
    });
    return history[1]!.invokedAt - history[0]!.invokedAt;
  };
  const slow = (meanMs: number) => ({
    network: { latency: { distribution: "constant", meanMs } },
  });
  assertEquals(await silent(broadcastWorkload), 5000);
  assertEquals(await silent(linKvWorkload), 1000);
  assertEquals(await silent(linKvWorkload, slow(50)), 1000);
  assertEquals(await silent(linKvWorkload, slow(300)), 3000);
  assertEquals(await silent(linKvWorkload, { clientTimeoutMs: 70 }), 70);
});

/** A node that replies after `ms`. */
const late = (ms: number) => (node: AnyNode) => {
  for (const type of ["echo", "read", "write", "cas"]) {
    node.on(type, async ({ body: { echo } }) => {
      await node.sleep(ms);
      return type === "echo" ? { echo } : type === "read" ? { value: 1 } : {};
    });
  }
};

Deno.test("a reply after the client's timeout is a violation", async () => {
  const run = (ms: number, more: Partial<SimulationOptions> = {}) =>
    simulate({
      setUp: late(ms),
      workload: { ...echoWorkload, check: () => [] },
      nodeOptions: { replyLimitMs: Infinity },
      ...more,
    });
  const { violations: [violation] } = await run(7000);
  assertEquals([violation!.check, violation!.node], ["late-reply", "n0"]);
  assertStringIncludes(
    violation!.text,
    'n0 replied to operation 0, "echo", after 7000 ms, which is 2000 ms after the client\'s timeout',
  );
  const isLate = async (ms: number, more: Partial<SimulationOptions> = {}) =>
    (await run(ms, more)).violations.some(({ check }) =>
      check === "late-reply"
    );
  assert(!await isLate(4900));
  // The library's node drops such replies.
  assert(!await isLate(7000, { nodeOptions: {} }));
  // The latency of the request doesn't count, because Maelstrom's clients have none.
  const clientLatency = { distribution: "constant", meanMs: 3000 } as const;
  assert(!await isLate(4000, { network: { clientLatency } }));
  // A client with a shorter timeout than Maelstrom's doesn't make a reply overdue.
  assert(!await isLate(4000, { clientTimeoutMs: 1000 }));
  // A client with a longer timeout still gets the reply.
  assert(!await isLate(7000, { clientTimeoutMs: 8000 }));
  // Maelstrom's clients for lin-kv remain after a timeout.
  assert(!await isLate(7000, { workload: linKvWorkload }));
});

Deno.test("a pause causes no overdue replies", async () => {
  for (const bytes of [undefined, {}]) {
    const { violations, counts } = await simulate({
      setUp: (node) => node.on("echo", ({ body: { echo } }) => ({ echo })),
      workload: echoWorkload,
      clients: 20,
      faults: [{ kind: "pause", at: 1000, until: 9000, node: "n0" }],
      bytes,
    });
    assertEquals(violations, []);
    assert(counts.unknown > 5);
  }
});

Deno.test("a check that returns an invalid finding is rejected", async () => {
  const run = (check: unknown) =>
    simulate({
      setUp: (node) => node.on("echo", ({ body: { echo } }) => ({ echo })),
      workload: { ...echoWorkload, check: check as Workload["check"] },
    });
  const allowed = `the 'outcome' "pass", "fail" or "unknown", got `;
  const finding = { check: "mine", text: "" };
  for (
    const [result, text] of [
      [[{ ...finding, outcome: "failed" }], `${allowed}"failed"`],
      [[{ ...finding, outcome: true }], `${allowed}true`],
      [[finding], `${allowed}an object`],
      [["fail"], `${allowed}"fail"`],
      ["fail", `must return a list of findings, got "fail"`],
      [undefined, "must return a list of findings, got undefined"],
    ] as const
  ) await assertRejects(() => run(() => result), TypeError, text);
  await assertRejects(
    () =>
      simulate({
        setUp: () => {},
        checks: [{ name: "mine", check: () => false as unknown as string }],
      }),
    TypeError,
    "the check 'mine' must return a string that describes the problem, or undefined if there is none, got false",
  );
});
