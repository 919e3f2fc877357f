/** txn-rw-register: the node, its checker, and faulty nodes that the checker must detect. */
import { assert, assertEquals } from "@std/assert";
import { ErrorCode, RpcError } from "../../../lib/util/errors.ts";
import fc from "../../support/fast_check.ts";
import type { AnyNode } from "../../../lib/core/node/node.ts";
import {
  checkTransactions,
  FAULT_KINDS,
  type HistoryEntry,
  type TransactionsOptions,
  txnRwRegisterWorkload,
} from "../../../lib/testing/sim/mod.ts";
import { TestNode } from "../../../lib/testing/unit/mod.ts";
import { txnRwRegister } from "../../../lib/protocols/solutions/txn_rw_register.ts";
import { isSerializable } from "../../support/checkers/serializable.ts";
import { Trials } from "./trials.ts";

type Txn = [f: "r" | "w", key: number, value: number | null][];

const trials = new Trials({
  ...txnRwRegisterWorkload,
  check: (history) => checkTransactions(history),
});

/** Executes a transaction on registers and returns its results. */
function execute(registers: Map<number, number>, txn: Txn): Txn {
  return txn.map(([f, key, value]) => {
    if (f === "w") registers.set(key, value!);
    return [f, key, registers.get(key) ?? null];
  });
}

const isWrite = ([f]: Txn[number]) => f === "w";

/** Creates a single node that executes transactions with the given function. */
function alone(
  transaction: (registers: Map<number, number>, txn: Txn) => Txn,
) {
  return (node: AnyNode) => {
    const registers = new Map<number, number>();
    node.on<{ txn: Txn }>("txn", ({ body }) => ({
      txn: transaction(registers, body.txn),
    }));
  };
}

Deno.test("txn-rw-register: passes under every fault except crashes and duplication", () =>
  trials.withstandsFaults(txnRwRegister));

Deno.test("txn-rw-register: all nodes reply during partitions", () =>
  trials.answersInPartitions(txnRwRegister));

Deno.test("txn-rw-register: of writes with equal times, the same one wins in any order of arrival", async () => {
  const told: [number, number, number, string][] = [
    [1, 10, 5, "n2 0.5"],
    [1, 11, 5, "n3 0.5"],
    [1, 12, 4, "n3 0.5"],
  ];
  for (const order of [told, [...told].reverse()]) {
    const test = new TestNode(txnRwRegister);
    await test.deliver({
      src: "n2",
      body: { type: "gossip", epoch: 1, batch: 0, delta: order },
    });
    test.sent();
    const txn = [["r", 1, null], ["w", 1, 13], ["r", 1, null], ["r", 2, null]];
    await test.deliver({ src: "c1", body: { type: "txn", msg_id: 1, txn } });
    assertEquals(test.sent()[0]!.body.txn, [
      ["r", 1, 11],
      ["w", 1, 13],
      ["r", 1, 13],
      ["r", 2, null],
    ]);
    await test.advance(200);
    const news = test.sent().find(({ dest }) => dest === "n3")!.body;
    const times = (news.delta as typeof told).map(([, value, time]) => [
      value,
      time,
    ]);
    assertEquals(times.at(-1), [13, 6]); // later than what it read
  }
});

Deno.test("txn-rw-register: an invalid transaction gets error 12 and has no effect", async () => {
  const test = new TestNode(txnRwRegister);
  for (
    const [txn, text] of [
      [undefined, "txn: 'txn' must be a list of operations, got undefined"],
      [
        [["w", 1, 1], ["append", 1, 2]],
        'txn: an operation must be ["r", key, null] or ["w", key, value], got ["append",1,2]',
      ],
      [
        [["w", 1, 1], 7],
        'txn: an operation must be ["r", key, null] or ["w", key, value], got 7',
      ],
    ] as const
  ) {
    await test.deliver({
      src: "c1",
      body: { type: "txn", msg_id: 1, ...(txn && { txn }) },
    });
    const { code, text: told } = test.sent()[0]!.body;
    assertEquals([code, told], [12, text]);
  }
  await test.deliver({
    src: "c1",
    body: { type: "txn", msg_id: 2, txn: [["r", 1, null]] },
  });
  assertEquals(test.sent()[0]!.body.txn, [["r", 1, null]]);
});

Deno.test("transactions: a correct node passes", async () => {
  const { outcome, reasons } = await trials.run(alone(execute), { nodes: 1 });
  assertEquals([outcome, reasons], ["pass", []]);
});

Deno.test("transactions: the checker finds registers that always return 0 or null", async () => {
  const always = (said: number | null) =>
    alone((_, txn) => txn.map(([f, key, value]) => [f, key, value ?? said]));
  await trials.finds("unwritten", always(0));
  await trials.finds("own-writes", always(null));
  await trials.finds("internal", always(null));
});

Deno.test("transactions: the checker finds replies with missing or changed operations", async () => {
  await trials.finds("shape", alone((_, txn) => txn.slice(1)));
  await trials.finds(
    "shape",
    alone((_, txn) => txn.map(([f, key]) => [f, key, 7])),
  );
});

Deno.test("transactions: the checker finds writes of failed transactions (G1a)", () =>
  trials.finds(
    "G1a",
    alone((registers, txn) => {
      const done = execute(registers, txn);
      if (txn.length === 3) throw new RpcError(ErrorCode.abort, "no");
      return done;
    }),
  ));

Deno.test("transactions: the checker finds intermediate reads (G1b)", () => {
  const setUp = (node: AnyNode) => {
    const registers = new Map<number, number>();
    node.on<{ txn: Txn }>("txn", async ({ body }) => {
      const done: Txn = [];
      for (const operation of body.txn) {
        done.push(...execute(registers, [operation]));
        await node.sleep(20);
      }
      return { txn: done };
    });
  };
  return trials.finds("G1b", setUp, { nodes: 1, burst: 30, clients: 10 });
});

Deno.test("transactions: the checker finds nodes that don't share their writes", () =>
  trials.finds("agreement", alone(execute), { nodes: 2 }));

Deno.test("transactions: the checker finds a node that loses its writes", () => {
  let count = 0;
  return trials.finds(
    "own-writes",
    alone((registers, txn) => {
      if (++count % 20 === 0) registers.clear();
      return execute(registers, txn);
    }),
  );
});

Deno.test("transactions: the checker finds confirmed writes without effect", () => {
  let count = 0;
  return trials.finds(
    "monotonic",
    alone((registers, txn) =>
      ++count % 20 === 0
        ? execute(new Map(registers), txn)
        : execute(registers, txn)
    ),
    { nodes: 1, operations: 600 },
  );
});

Deno.test("transactions: the checker finds dirty writes (G0)", () => {
  const setUp = (node: AnyNode) => {
    const registers = new Map<number, number>();
    node.on<{ txn: Txn }>("txn", async ({ body }) => {
      const own = new Map(registers);
      const txn = execute(own, body.txn);
      for (const key of new Set(txn.filter(isWrite).map(([, key]) => key))) {
        await node.sleep(1 + 60 * node.random());
        registers.set(key, own.get(key)!);
      }
      return { txn };
    });
  };
  const options = { nodes: 1, operations: 1000, burst: 30, clients: 10 };
  return trials.finds("G0", setUp, options);
});

Deno.test("transactions: the checker finds writes that spread one by one instead of per transaction", () => {
  const setUp = (node: AnyNode) => {
    const registers = new Map<number, [time: number, value: number]>();
    let time = 0;
    const take = (key: number, at: number, value: number) => {
      if (at > (registers.get(key)?.[0] ?? -1)) registers.set(key, [at, value]);
      time = Math.max(time, at);
    };
    node.on<{ txn: Txn }>("txn", ({ body }) => {
      const at = ++time + node.nodeIds.indexOf(node.nodeId) / 10;
      const txn = body.txn.map(([f, key, value]) => {
        if (f === "w") {
          take(key, at, value!);
          for (const peer of node.nodeIds) {
            if (peer !== node.nodeId) {
              node.send(peer, { type: "know", key, at, value });
            }
          }
        }
        return [f, key, registers.get(key)?.[1] ?? null];
      });
      time = Math.ceil(time);
      return { txn };
    });
    node.on<{ key: number; at: number; value: number }>(
      "know",
      ({ body: { key, at, value } }) => take(key, at, value),
    );
  };
  return trials.finds("G1b", setUp, {
    nodes: 3,
    operations: 2000,
    network: { latency: { distribution: "uniform", meanMs: 50 } },
  });
});

let next = 0;
function txn(value: Txn, more: Partial<HistoryEntry> = {}): HistoryEntry {
  const index = next++;
  return {
    f: "txn",
    index,
    process: "c1.0",
    node: "n0",
    invokedAt: 10 * index,
    completedAt: 10 * index + 5,
    status: "ok",
    final: false,
    value: value.map(([f, key, value]) => [f, key, f === "r" ? null : value]),
    result: value,
    ...more,
  };
}
/** Creates concurrent transactions, each on its own node. */
const together = (txns: Txn[]) =>
  txns.map((one, i) =>
    txn(one, { invokedAt: 0, completedAt: 5, node: `n${i}`, incarnation: 1 })
  );
const failed = (history: HistoryEntry[], options?: TransactionsOptions) =>
  checkTransactions(history, options).filter(({ outcome }) =>
    outcome === "fail"
  )
    .map(({ check }) => check);

Deno.test("transactions: the checker finds cycles of writes (G0) and of writes and reads (G1c)", () => {
  const [a, b] = [1, 2];
  // Each overwrote a write of the other.
  const g0 = together([
    [["r", a, 2], ["w", a, 1], ["w", b, 1]],
    [["w", a, 2], ["r", b, 1], ["w", b, 2]],
  ]);
  assertEquals(failed(g0), ["G0"]);
  // Each read a write of the other.
  const g1c = together([
    [["w", a, 1], ["r", b, 2]],
    [["w", b, 2], ["r", a, 1]],
  ]);
  assertEquals(failed(g1c), ["G1c"]);
  // A cycle of three, with one edge that only the final reads show.
  const three = together([
    [["w", a, 1], ["w", b, 1]],
    [["w", a, 2], ["w", 3, 2]],
    [["r", 3, 2], ["w", b, 3]],
  ]);
  const final = (value: number) =>
    txn([["r", a, 2], ["r", b, value]], { final: true, node: "n9" });
  assertEquals(failed([...three, final(3)]), []);
  assertEquals(failed([...three, final(1)]), ["G1c"]);
});

Deno.test("transactions: writes with unknown outcome, write skew and lost updates are allowed", () => {
  const unknown = txn([["w", 1, 1]], { status: "info", completedAt: Infinity });
  assertEquals(failed([unknown, txn([["r", 1, 1]])]), []);
  const skew = together([
    [["r", 1, null], ["w", 2, 1]],
    [["r", 2, null], ["w", 1, 2]],
  ]);
  assertEquals(failed(skew), []);
  const lost = together([
    [["r", 1, null], ["w", 1, 1]],
    [["r", 1, null], ["w", 1, 2]],
  ]);
  assertEquals(failed(lost), []);
});

Deno.test("transactions, strict serializable: write skew, lost updates and stale reads are violations", () => {
  const strict = { strictSerializable: true };
  const skew = together([
    [["r", 1, null], ["w", 2, 1]],
    [["r", 2, null], ["w", 1, 2]],
  ]);
  assertEquals(failed(skew, strict), ["G2-item"]);
  const lost = together([
    [["r", 1, null], ["w", 1, 1]],
    [["r", 1, null], ["w", 1, 2]],
  ]);
  assertEquals(failed(lost, strict), ["G2-item"]);
  const next = (...txns: Txn[]) => txns.map((one) => txn(one));
  // No transaction reads and writes, so that only time determines the order.
  const written: Txn[] = [[["w", 1, 1]], [["w", 1, 2]]];
  assertEquals(failed(next(...written, [["r", 1, 2]]), strict), []);
  const stale = next(...written, [["r", 1, 1]]);
  assertEquals(failed(stale, strict), ["G-single-item-realtime"]);
  assertEquals(failed(stale), []);
  // Two concurrent writes, read alternately.
  const long = { invokedAt: 0, completedAt: 1e6 };
  const both = written.map((one) => txn(one, long));
  const [one, other]: Txn[] = [[["r", 1, 1]], [["r", 1, 2]]];
  assertEquals(failed([...both, ...next(one!, other!)], strict), []);
  const byTurns = [...both, ...next(one!, other!, one!)];
  assertEquals(failed(byTurns, strict), ["G-single-item-realtime"]);
  assertEquals(failed(byTurns), []);
  // A write with unknown outcome happened by the time when it was read.
  const perhaps = txn([["w", 1, 3]], { status: "info", completedAt: Infinity });
  const late = next([["r", 1, null]], [["r", 1, 3]]);
  assertEquals(failed([perhaps, ...late], strict), []);
  const gone = next([["r", 1, null]]);
  assertEquals(failed([perhaps, ...late, ...gone], strict), [
    "G-single-item-realtime",
  ]);
});

Deno.test("transactions, strict serializable: a single node passes, and nodes that gossip fail", async () => {
  const strictly = new Trials({
    ...txnRwRegisterWorkload,
    check: (history) =>
      checkTransactions(history, { strictSerializable: true }),
  });
  const faults = FAULT_KINDS.filter((kind) =>
    kind !== "crash" && kind !== "duplication"
  );
  const { outcome, reasons } = await strictly.run(alone(execute), {
    nodes: 1,
    operations: 1000,
    clients: 10,
    burst: 30,
    faults,
  });
  assertEquals([outcome, reasons], ["pass", []]);
  await strictly.finds("G-single-item-realtime", txnRwRegister, {
    nodes: 3,
    clients: 1,
  });
});

Deno.test("transactions, strict serializable: random serializable histories pass", async () => {
  const operation = fc.tuple(
    fc.constantFrom("r" as const, "w" as const),
    fc.nat(1),
    fc.nat(3),
  );
  const transaction = fc.record({
    operations: fc.array(operation, { minLength: 1, maxLength: 3 }),
    status: fc.constantFrom("ok", "ok", "ok", "info", "fail") as fc.Arbitrary<
      HistoryEntry["status"]
    >,
    invokedAt: fc.nat(20),
    tookMs: fc.nat(20),
  });
  const seen = { right: 0, found: 0 };
  const histories = fc.array(transaction, { minLength: 2, maxLength: 4 });
  await fc.assert(
    fc.property(histories, (transactions) => {
      let value = 0;
      const written: (number | null)[][] = [[null], [null]];
      const asked = transactions.map(({ operations, ...rest }) => ({
        ...rest,
        operations: operations.map(([f, key, which]) => {
          if (f === "w") written[key]!.push(++value);
          return { f, key, which, value };
        }),
      }));
      const history = asked.map(({ operations, status, invokedAt, tookMs }) => {
        const known = new Map<number, number | null>();
        const done: Txn = operations.map(({ f, key, which, value }) => {
          const found = known.get(key) ?? written[key]![which] ?? null;
          known.set(key, f === "w" ? value : found);
          return [f, key, known.get(key)!];
        });
        const isUnknown = status === "info";
        const completedAt = isUnknown ? Infinity : invokedAt + tookMs;
        return txn(done, { status, invokedAt, completedAt });
      });
      const checks = failed(history, { strictSerializable: true });
      if (checks.length > 0) seen.found++;
      if (!isSerializable(history, execute, true)) return;
      seen.right++;
      assertEquals(checks, [], JSON.stringify(history, null, 1));
    }),
    { numRuns: 3000 },
  );
  assert(seen.right > 300 && seen.found > 300, JSON.stringify(seen));
});

Deno.test("transactions: without a final read, the agreement of nodes is undecided", () => {
  const { outcome } = checkTransactions([txn([["w", 1, 1]])])
    .find(({ check }) => check === "agreement")!;
  assertEquals(outcome, "unknown");
});

Deno.test("txn-rw-register: a gossip message has only the latest value of each key", async () => {
  const test = new TestNode(txnRwRegister);
  for (let i = 0; i < 6; i++) {
    const txn = [["w", i % 2, i]];
    await test.deliver({ src: "c1", body: { type: "txn", msg_id: i, txn } });
  }
  test.sent();
  await test.advance(200);
  const delta = test.sent()[0]!.body.delta as [number, number][];
  assertEquals(delta.map(([key, value]) => [key, value]), [[0, 4], [1, 5]]);
});
