/** txn-list-append: the checker, and faulty nodes that it must detect. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import fc from "../../support/fast_check.ts";
import { ErrorCode, RpcError } from "../../../lib/util/errors.ts";
import type { AnyNode } from "../../../lib/core/node/node.ts";
import {
  checkListAppend,
  type HistoryEntry,
  type ListAppendOptions,
  type SimulationOptions,
  txnListAppendWorkload,
} from "../../../lib/testing/sim/mod.ts";
import { realTimeOrder } from "../../../lib/testing/checkers/txn/time_order.ts";
import { SCENARIOS } from "../../../lib/testing/sim/scenarios/scenarios.ts";
import { isSerializable } from "../../support/checkers/serializable.ts";
import { byForm } from "../../support/form.ts";
import { Trials } from "./trials.ts";

type Txn = (
  | readonly ["r", key: number, list: readonly number[] | null]
  | readonly ["append", key: number, element: number]
)[];
type Lists = Map<number, readonly number[]>;

const trials = new Trials(txnListAppendWorkload);

/** Executes a transaction on lists and returns its results. */
function execute(lists: Lists, txn: Txn): Txn {
  return txn.map(([f, key, value]) => {
    const list = lists.get(key);
    if (f === "r") return [f, key, list ?? null];
    lists.set(key, [...list ?? [], value]);
    return [f, key, value];
  });
}

/** Creates a single node that executes transactions with the given function. */
function alone(transaction: (lists: Lists, txn: Txn) => Txn) {
  return (node: AnyNode) => {
    const lists: Lists = new Map();
    node.on<{ txn: Txn }>("txn", ({ body }) => ({
      txn: transaction(lists, body.txn),
    }));
  };
}

/** Creates a single node whose transactions can run at the same time. */
function interleaving(
  transaction: (
    lists: Lists,
    txn: Txn,
    wait: () => Promise<void>,
  ) => Promise<Txn>,
) {
  return (node: AnyNode) => {
    const lists: Lists = new Map();
    const wait = () => node.sleep(1 + 20 * node.random());
    node.on<{ txn: Txn }>("txn", async ({ body }) => ({
      txn: await transaction(lists, body.txn, wait),
    }));
  };
}
const crowded = { nodes: 1, burst: 30, clients: 10 };

/** Creates nodes whose first one executes all writes. `told` can send the result to the others. */
function led(
  told: (node: AnyNode, lists: Lists) => void,
): SimulationOptions["setUp"] {
  return (node) => {
    const lists: Lists = new Map();
    node.on<{ txn: Txn }>("txn", async ({ body: { txn } }) => {
      const leader = node.nodeIds[0]!;
      const isRead = txn.every(([f]) => f === "r");
      if (node.nodeId !== leader && !isRead) {
        const { txn: done } = await node.rpc(leader, { type: "txn", txn });
        return { txn: done };
      }
      const done = execute(lists, txn);
      if (!isRead) told(node, lists);
      return { txn: done };
    });
    node.on<{ lists: [number, number[]][] }>("lists", ({ body }) => {
      for (const [key, list] of body.lists) lists.set(key, list);
    });
  };
}

Deno.test("txn-list-append: a database in one key of lin-kv is strict serializable under its faults", async () => {
  const { setUp, faults } = SCENARIOS["txn-list-append-proxy"]!;
  let ok = 0;
  const seeds = byForm(5, 30);
  for (let seed = 0; seed < seeds; seed++) {
    const { outcome, reasons, counts } = await trials.run(setUp, {
      seed,
      nodes: 1 + seed % 5,
      operations: 150,
      faults,
    });
    assertEquals([outcome, reasons], ["pass", []], `seed ${seed}`);
    ok += counts.ok;
  }
  assert(ok > 67 * seeds, String(ok));
});

Deno.test("lists: a correct node passes", async () => {
  const { outcome, reasons } = await trials.run(alone(execute), { nodes: 1 });
  assertEquals([outcome, reasons], ["pass", []]);
});

Deno.test("lists: slow sequential transactions pass", async () => {
  let last = Promise.resolve();
  const setUp = interleaving(async (lists, txn, wait) => {
    const before = last;
    let done = () => {};
    last = new Promise((resolve) => done = resolve);
    await before;
    await wait();
    const result = execute(lists, txn);
    done();
    return result;
  });
  const { outcome, reasons } = await trials.run(setUp, crowded);
  assertEquals([outcome, reasons], ["pass", []]);
});

Deno.test("lists: the checker finds replies with missing or changed operations", async () => {
  const changes: ((done: Txn) => unknown[])[] = [
    (done) => done.slice(1), // an operation is missing
    (done) => done.map(([f, key, value]) => [f, key + 1, value]), // other keys
    (done) => done.map(([, key]) => ["r", key, null]), // other operations
    (done) => done.map(([f, key]) => [f, key, []]), // other elements
  ];
  for (const change of changes) {
    await trials.finds(
      "shape",
      alone((lists, txn) => change(execute(lists, txn)) as Txn),
    );
  }
});

Deno.test("lists: the checker finds reads that are always null, empty or invented", async () => {
  const always = (list: readonly number[] | null) =>
    alone((_, txn) =>
      txn.map((one) => one[0] === "r" ? ["r", one[1], list] : one)
    );
  await trials.finds("internal", always(null));
  await trials.finds("G2-item", always([]));
  await trials.finds("unwritten", always([-1]));
});

Deno.test("lists: the checker finds appends of failed transactions (G1a)", () =>
  trials.finds(
    "G1a",
    alone((lists, txn) => {
      const done = execute(lists, txn);
      if (txn.length === 3) throw new RpcError(ErrorCode.abort, "no");
      return done;
    }),
  ));

Deno.test("lists: the checker finds elements in the wrong order", () => {
  let count = 0;
  return trials.finds(
    "incompatible-order",
    alone((lists, txn) => {
      const done = execute(lists, txn);
      for (const [f, key] of ++count % 10 === 0 ? txn : []) {
        const list = lists.get(key);
        if (f === "append") lists.set(key, list!.toSorted(() => -1));
      }
      return done;
    }),
  );
});

Deno.test("lists: the checker finds appends of a transaction in reverse order", () =>
  trials.finds(
    "incompatible-order",
    alone((lists, txn) => {
      const isWrite = txn.every(([f]) => f === "append");
      const done = execute(lists, isWrite ? txn.toReversed() : txn);
      return isWrite ? done.toReversed() : done;
    }),
  ));

Deno.test("lists: the checker finds a transaction that is executed twice", () => {
  let count = 0;
  return trials.finds(
    "duplicates",
    alone((lists, txn) => {
      const done = execute(lists, txn);
      if (++count % 10 === 0) execute(lists, txn);
      return done;
    }),
  );
});

Deno.test("lists: the checker finds reads that miss the transaction's own appends", () =>
  trials.finds(
    "internal",
    alone((lists, txn) => {
      const before = new Map(lists);
      execute(lists, txn);
      return txn.map((one) =>
        one[0] === "r" ? execute(before, [one])[0]! : one
      );
    }),
  ));

Deno.test("lists: the checker finds reads that contain later appends of the transaction", () =>
  trials.finds(
    "internal",
    alone((lists, txn) => {
      execute(lists, txn);
      return txn.map((one) => one[0] === "r" ? execute(lists, [one])[0]! : one);
    }),
  ));

Deno.test("lists: the checker finds transactions without isolation (G1b, G0)", async () => {
  const setUp = interleaving(async (lists, txn, wait) => {
    const done: Txn = [];
    for (const operation of txn) {
      done.push(...execute(lists, [operation]));
      await wait();
    }
    return done;
  });
  await trials.finds("G1b", setUp, crowded);
  await trials.finds("G0", setUp, crowded);
});

Deno.test("lists: the checker finds reads from different times (G-single)", () =>
  trials.finds(
    "G-single-item",
    interleaving(async (lists, txn, wait) => {
      const done: Txn = [];
      const appends = txn.filter(([f]) => f === "append");
      if (appends.length > 0) return execute(lists, txn);
      for (const operation of txn) {
        done.push(...execute(lists, [operation]));
        await wait();
      }
      return done;
    }),
    crowded,
  ));

Deno.test("lists: the checker finds lost updates", async () => {
  const setUp = interleaving(async (lists, txn, wait) => {
    const own: Lists = new Map(lists);
    const done = execute(own, txn);
    await wait();
    for (const [f, key] of txn) {
      if (f === "append") lists.set(key, own.get(key)!);
    }
    return done;
  });
  await trials.finds("incompatible-order", setUp, crowded);
});

Deno.test("lists: the checker finds write skew under snapshot isolation (G2-item)", async () => {
  const setUp = interleaving(async (lists, txn, wait) => {
    const before: Lists = new Map(lists);
    const own: Lists = new Map(lists);
    const done = execute(own, txn);
    await wait();
    const appended = txn.filter(([f]) => f === "append").map(([, key]) => key);
    if (appended.some((key) => lists.get(key) !== before.get(key))) {
      throw new RpcError(ErrorCode.txnConflict, "another one was faster");
    }
    for (const key of appended) lists.set(key, own.get(key)!);
    return done;
  });
  const { violations } = await trials.run(setUp, crowded);
  assertEquals(violations[0]!.check, "G2-item");
  assert(violations.every(({ check }) => check.startsWith("G2-item")));
  const { text } = violations[0]!;
  assert(
    /^operations (\d+) and (\d+) fit no order, .*:\noperation \1 \(n0\) read key \d+ without the \d+ of operation \2;\noperation \2 \(n0\) read key \d+ without the \d+ of operation \1$/
      .test(text),
    text,
  );
});

Deno.test("lists: stale reads of followers violate only the real-time order", async () => {
  const setUp = led((node, lists) => {
    for (const peer of node.nodeIds.slice(1)) {
      node.send(peer, { type: "lists", lists: [...lists] });
    }
  });
  const options = {
    nodes: 3,
    operations: 1000,
    network: { latency: { distribution: "constant", meanMs: 20 } },
  } as const;
  const { violations, history } = await trials.run(setUp, options);
  assert(violations.length > 0);
  assert(violations.every(({ check }) => check.endsWith("-realtime")));
  assertStringIncludes(
    violations[0]!.text,
    ", but a later read at ",
  );
  // It is serializable.
  const findings = checkListAppend(history, { realTime: false });
  assertEquals(findings.filter(({ outcome }) => outcome !== "pass"), []);
});

Deno.test("lists: the checker finds nodes that don't share their appends", () =>
  trials.finds("incompatible-order", alone(execute), { nodes: 2 }));

Deno.test("lists: the checker finds a node that loses its state", () => {
  let count = 0;
  return trials.finds(
    "incompatible-order",
    alone((lists, txn) => {
      if (++count % 40 === 0) lists.clear();
      return execute(lists, txn);
    }),
  );
});

Deno.test("lists: the checker finds a single lost append", () => {
  let count = 0;
  return trials.finds(
    "G0-realtime",
    alone((lists, txn) => {
      const appends = txn.every(([f]) => f === "append");
      return execute(appends && ++count === 20 ? new Map(lists) : lists, txn);
    }),
  );
});

let next = 0;
function txn(value: Txn, more: Partial<HistoryEntry> = {}): HistoryEntry {
  const index = next++;
  return {
    f: "txn",
    index,
    process: `c${index}.0`,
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
const together = (...txns: Txn[]) =>
  txns.map((one) => txn(one, { invokedAt: 0, completedAt: 5 }));
function failed(history: HistoryEntry[], options?: ListAppendOptions) {
  return checkListAppend(history, options)
    .filter(({ outcome }) => outcome === "fail").map(({ check }) => check);
}
const unknown = { status: "info", completedAt: Infinity } as const;

Deno.test("lists: a cycle has the name of the weakest anomaly that explains it", () => {
  const [a, b] = [1, 2];
  const orders = txn([["r", a, [1, 2]], ["r", b, [3, 4]]]);
  assertEquals(
    failed([
      ...together(
        [["append", a, 1], ["append", b, 4]],
        [["append", a, 2], ["append", b, 3]],
      ),
      orders,
    ]),
    ["G0"],
  );
  assertEquals(
    failed(together(
      [["append", a, 1], ["r", b, [3]]],
      [["append", b, 3], ["r", a, [1]]],
    )),
    ["G1c"],
  );
  assertEquals(
    failed(together(
      [["r", a, [1]], ["r", b, null]],
      [["append", a, 1], ["append", b, 3]],
    )),
    ["G-single-item"],
  );
  assertEquals(
    failed(together(
      [["append", a, 1], ["r", b, null]],
      [["append", b, 3], ["r", a, null]],
    )),
    ["G2-item"],
  );
  const [first, second] = [txn([["append", a, 2]]), txn([["append", a, 1]])];
  const late = txn([["r", a, [1, 2]]]);
  assertEquals(failed([first, second, late]), ["G0-realtime"]);
  assertEquals(failed([first, second, late], { realTime: false }), []);
  const early = txn([["r", b, [1]]]);
  assertEquals(failed([early, txn([["append", b, 1]])]), ["G1c-realtime"]);
});

Deno.test("lists: a transaction with unknown outcome can happen later, but only as a whole", () => {
  const perhaps = () => txn([["append", 1, 1], ["append", 2, 1]], unknown);
  const reads = (...lists: (number[] | null)[]) =>
    lists.map((list) => txn([["r", 1, list]]));
  assertEquals(failed([perhaps(), ...reads(null, null)]), []);
  assertEquals(failed([perhaps(), ...reads(null, [1])]), []);
  assertEquals(failed([perhaps(), ...reads([1], null)]), [
    "G-single-item-realtime",
  ]);
  assertEquals(
    failed([perhaps(), txn([["r", 1, [1]], ["r", 2, null]])]),
    ["G-single-item"],
  );
  assertEquals(failed([...reads([1]), perhaps()]), ["G1c-realtime"]);
});

Deno.test("realTimeOrder returns only the pairs from which all others follow", () => {
  const at = (invokedAt: number, completedAt: number) =>
    txn([], { invokedAt, completedAt });
  const [a, b, c, d] = [at(0, 1), at(2, 5), at(3, 4), at(5, 6)];
  const entries = [a, b, c, d, txn([], { ...unknown, invokedAt: 7 })];
  const pairs = realTimeOrder(entries).map((pair) =>
    pair.map((entry) => entries.indexOf(entry)).join("→")
  );
  // The order of b and d is unknown, because d began when b ended.
  assertEquals(pairs.toSorted(), ["0→1", "0→2", "1→4", "2→3", "3→4"]);
});

/** Small histories, some of which are serializable. */
const histories = fc.record({
  txns: fc.array(
    fc.record({
      operations: fc.array(
        fc.tuple(fc.constantFrom("r", "append", "append"), fc.nat(1)),
        { minLength: 1, maxLength: 3 },
      ),
      status: fc.constantFrom("ok", "ok", "ok", "ok", "info", "fail"),
      invokedAt: fc.nat(20),
      tookMs: fc.nat(20),
      /** Its position among the transactions that take effect. */
      place: fc.nat(20),
      happens: fc.boolean(),
      /** How many elements each read has too many or too few. */
      off: fc.array(fc.constantFrom(0, 0, 0, -1, -2, 1), {
        minLength: 3,
        maxLength: 3,
      }),
    }),
    { minLength: 1, maxLength: 4 },
  ),
  swapped: fc.constantFrom(false, false, false, true),
  isRight: fc.boolean(),
  isComplete: fc.boolean(),
});

type Small = typeof histories extends fc.Arbitrary<infer T> ? T : never;

function historyOf({ txns, swapped, isRight, isComplete }: Small) {
  let element = 0;
  const entries = txns.map(({ operations, status, invokedAt, tookMs }) =>
    txn(
      operations.map(([f, key]) =>
        f === "r" ? ["r", key, null] : ["append", key, ++element]
      ),
      {
        status: status as HistoryEntry["status"],
        invokedAt,
        completedAt: status === "info" ? Infinity : invokedAt + tookMs,
      },
    )
  );
  const lists: Lists = new Map();
  const order = [...entries.keys()].filter((i) =>
    entries[i]!.status === "ok" ||
    entries[i]!.status === "info" && txns[i]!.happens
  ).sort((a, b) => txns[a]!.place - txns[b]!.place);
  for (const i of order) {
    const done = execute(lists, entries[i]!.value as Txn);
    if (entries[i]!.status === "ok") entries[i]!.result = done;
  }
  if (swapped && lists.has(0)) lists.set(0, lists.get(0)!.toReversed());
  if (!isRight) {
    entries.forEach((entry, i) => {
      if (entry.status !== "ok") return;
      entry.result = (entry.result as Txn).map((one, j) => {
        if (one[0] !== "r") return one;
        const all = lists.get(one[1]) ?? [];
        const length = (one[2]?.length ?? 0) + txns[i]!.off[j]!;
        const list = all.slice(0, Math.max(0, length));
        return ["r", one[1], list.length > 0 ? list : null];
      });
    });
  }
  if (isComplete) {
    const all = [0, 1].map((key) =>
      ["r", key, lists.get(key) ?? null] as const
    );
    entries.push(txn(all, { invokedAt: 100, completedAt: 101 }));
  }
  return entries;
}

for (const realTime of [true, false]) {
  const what = realTime ? "strict serializable" : "serializable";
  Deno.test(`lists: the checker of ${what} agrees with trying all orders, for random histories`, async () => {
    const seen = { right: 0, wrong: 0, "wrong, unknown": 0 };
    await fc.assert(
      fc.property(histories, (small) => {
        const history = historyOf(small);
        const checks = failed(history, { realTime });
        const said = JSON.stringify([checks, history], null, 1);
        if (isSerializable(history, execute, realTime)) {
          seen.right++;
          assertEquals(checks, [], said);
        } else if (small.isComplete) {
          seen.wrong++;
          assert(checks.length > 0, said);
        } else seen["wrong, unknown"]++;
      }),
      { numRuns: 3000 },
    );
    assert(seen.right > 300 && seen.wrong > 100, JSON.stringify(seen));
  });
}
