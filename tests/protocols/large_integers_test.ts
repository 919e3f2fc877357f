/** Large integers keep their digits in all of Gyre's protocols, and in simulations of them. */
import { assert, assertEquals } from "@std/assert";
import {
  type AnyNode,
  broadcast,
  gSet,
  kafka,
  linKv,
  txnListAppend,
  txnRwRegister,
} from "../../lib/mod.ts";
import {
  broadcastWorkload,
  diagram,
  gSetWorkload,
  kafkaWorkload,
  linKvWorkload,
  Simulation,
  txnListAppendWorkload,
  txnRwRegisterWorkload,
  type Workload,
} from "../../lib/testing/sim/mod.ts";
import { TestNode } from "../../lib/testing/unit/mod.ts";
import { byForm } from "../support/form.ts";

/** A number can't tell this integer from its neighbours. */
const LARGE = 2n ** 63n + 1n;

Deno.test("integers: TestNode and kv tell neighbouring keys and values apart", async () => {
  const test = new TestNode((node) => {
    const kv = node.kv<bigint>("lin-kv");
    node.on("next", async ({ body }) => {
      const key = body["key"] as bigint;
      await kv.update(key, (now = key) => now + 2n);
      return { value: await kv.read(key) };
    });
  });
  for (const key of [LARGE, LARGE + 1n, LARGE]) {
    await test.deliver({ src: "c1", body: { type: "next", msg_id: 1, key } });
  }
  const replies = test.sent().filter(({ dest }) => dest === "c1");
  assertEquals(
    replies.map(({ body }) => body["value"]),
    [LARGE + 2n, LARGE + 3n, LARGE + 4n],
  );
});

/** Replaces the small numbers of a workload's operations with large neighbours. */
function enlarged(workload: Workload): Workload {
  function enlarge(value: unknown): unknown {
    if (Array.isArray(value)) return value.map(enlarge);
    return typeof value === "number" ? LARGE + BigInt(value) : value;
  }
  return {
    ...workload,
    generate(...args) {
      const operation = workload.generate(...args);
      const fields = Object.entries(operation)
        .map(([name, field]) => [name, enlarge(field)]);
      return Object.fromEntries(fields);
    },
  };
}

const SOLUTIONS: Record<string, [(node: AnyNode) => void, Workload]> = {
  "broadcast": [(node) => broadcast(node), broadcastWorkload],
  "g-set": [gSet, gSetWorkload],
  "kafka": [(node) => kafka(node), kafkaWorkload],
  "lin-kv": [(node) => linKv(node, { compactAfter: 5 }), linKvWorkload],
  "txn-list-append": [
    (node) => txnListAppend(node, { compactAfter: 5 }),
    txnListAppendWorkload,
  ],
  "txn-rw-register": [txnRwRegister, txnRwRegisterWorkload],
};

for (const [name, [setUp, workload]] of Object.entries(SOLUTIONS)) {
  Deno.test(`integers: ${name} passes a simulation with large keys and values`, async () => {
    const trace: string[] = [];
    const { outcome, reasons, hints } = await new Simulation({
      seed: 1,
      nodes: 3,
      operations: 60,
      quietMs: byForm(3000, 10_000),
      faults: ["partition"],
      setUp,
      workload: enlarged(workload),
      onTrace: (line) => trace.push(line),
    }).run();
    assertEquals([outcome, reasons, hints], ["pass", [], []]);
    const digitsIn = (text: string) => new Set(text.match(/\b922337\d{13}\b/g));
    const drawn = digitsIn(diagram(trace));
    assert(drawn.size > 0 && drawn.isSubsetOf(digitsIn(trace.join())));
  });
}

Deno.test("integers: a simulation fails a node that rounds them", async () => {
  const { outcome } = await new Simulation({
    seed: 1,
    nodes: 1,
    workload: enlarged(gSetWorkload),
    setUp(node) {
      const value: number[] = [];
      node.on(
        "add",
        ({ body }) => ({ n: value.push(Number(body["element"])) }),
      );
      node.on("read", () => ({ value }));
    },
  }).run();
  assertEquals(outcome, "fail");
});
