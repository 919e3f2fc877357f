import { assert, assertEquals } from "@std/assert";
import { ErrorCode, RpcError } from "../../../lib/util/errors.ts";
import type { AnyNode, SendBody } from "../../../lib/core/node/node.ts";
import {
  FAULT_KINDS,
  gSetWorkload,
  pnCounterWorkload,
  Simulation,
} from "../../../lib/testing/sim/mod.ts";
import { SeqKv } from "../../../lib/testing/maelstrom/services.ts";
import type { Kv, KvService } from "../../../lib/core/node/kv.ts";
import { type Service, TestNode } from "../../../lib/testing/unit/mod.ts";
import { LwwKv } from "../../../lib/testing/maelstrom/services.ts";
import { byForm } from "../../support/form.ts";

/** Creates a node with a `kv` client, and functions that run its operations. */
function setUp(service: KvService, services?: Record<string, Service>) {
  const test = new TestNode(() => {}, {
    random: () => 0.5,
    ...(services && {
      services: { [service]: null, "lin-tso": null, ...services },
    }),
  });
  const kv = test.node.kv(service);
  /** Starts an operation and records its outcome. */
  function start<T>(operate: (kv: Kv) => Promise<T>) {
    const outcome: { value?: T; error?: RpcError } = {};
    operate(kv).then(
      (value) => outcome.value = value,
      (error) => outcome.error = error,
    );
    return outcome;
  }
  async function finish<T>(operate: (kv: Kv) => Promise<T>) {
    const outcome = start(operate);
    await test.advance(20_000);
    return outcome;
  }
  /** Replies to the latest request. */
  const answer = (body: SendBody) => {
    const { dest, body: { msg_id } } = test.messages.at(-1)!;
    return test.deliver({ src: dest, body: { ...body, in_reply_to: msg_id! } });
  };
  const asked = () =>
    test.sent().map(
      ({ dest, body: { msg_id: _, deadline_ms: __, ...body } }) => {
        assertEquals(dest, service);
        return body;
      },
    );
  return { test, start, finish, answer, asked };
}

const timeout = { type: "error", code: 0, text: "maybe" };
const refused = { type: "error", code: 22, text: "another value" };

Deno.test("read, readOr, write and cas send one request each and return the service's result", async () => {
  const { finish, asked } = setUp("lin-kv");
  const code = async (operate: (kv: Kv) => Promise<unknown>) =>
    (await finish(operate)).error?.code;
  assertEquals(await code((kv) => kv.read("x")), ErrorCode.keyDoesNotExist);
  assertEquals((await finish((kv) => kv.readOr("x", "none"))).value, "none");
  assertEquals(await code((kv) => kv.cas("x", 1, 2)), 20);
  assertEquals(await code((kv) => kv.write("x", [1])), undefined);
  assertEquals((await finish((kv) => kv.read("x"))).value, [1]);
  assertEquals(await code((kv) => kv.cas("x", [2], 3)), 22);
  assertEquals(await code((kv) => kv.cas("x", [1], null)), undefined);
  assertEquals((await finish((kv) => kv.readOr("x", "none"))).value, "none");
  assertEquals(asked(), [
    { type: "read", key: "x" },
    { type: "read", key: "x" },
    { type: "cas", key: "x", from: 1, to: 2 },
    { type: "write", key: "x", value: [1] },
    { type: "read", key: "x" },
    { type: "cas", key: "x", from: [2], to: 3 },
    { type: "cas", key: "x", from: [1], to: null },
    { type: "read", key: "x" },
  ]);
});

Deno.test("createIfNotExists returns whether the key has the given value", async () => {
  for (const service of ["lin-kv", "seq-kv"] as const) {
    const { finish } = setUp(service);
    const create = async (value: string) =>
      (await finish((kv) => kv.createIfNotExists("leader", value))).value;
    assertEquals(await create("n1"), true);
    assertEquals(await create("n2"), false);
    assertEquals(await create("n1"), true);
  }
  const { finish } = setUp("lww-kv");
  const { error } = await finish((kv) => kv.createIfNotExists("leader", "n1"));
  assertEquals(error?.code, ErrorCode.keyDoesNotExist);
  const { start, answer } = setUp("lin-kv", {});
  const lost = start((kv) => kv.createIfNotExists("leader", "n1"));
  await answer(timeout);
  assertEquals([lost.value, lost.error?.definite], [undefined, false]);
});

Deno.test("kv operations and tso respect `timeoutMs`, `deadline` and `totalMs`", async () => {
  const { test, start } = setUp("seq-kv", {});
  const { node } = test;
  const outcomes = [
    (kv: Kv) => kv.read("x", { timeoutMs: 300 }),
    (kv: Kv) => kv.readOr("x", 1, { deadline: node.now() + 300, sync: true }),
    (kv: Kv) => kv.write("x", 1, { timeoutMs: 300 }),
    (kv: Kv) => kv.cas("x", 1, 2, { timeoutMs: 300 }),
    (kv: Kv) => kv.createIfNotExists("x", 1, { timeoutMs: 300 }),
    (kv: Kv) => kv.update("x", () => 1, { totalMs: 300 }),
    () => node.tso({ timeoutMs: 300 }),
  ].map(start);
  await test.advance(299);
  assert(outcomes.every(({ error }) => error === undefined));
  await test.advance(1);
  assertEquals(
    outcomes.map(({ error }) => error?.code),
    [0, 0, 0, 0, 0, 14, 0],
  );
  assertEquals(test.clock.timers, 0);
});

Deno.test("seq-kv: a read with `sync` returns the latest value, a plain read can be stale", async () => {
  const kv = new SeqKv({ int: () => 0 }); // always chooses the oldest allowed state
  const write = (value: number) =>
    kv.handle({
      src: "n2",
      dest: "seq-kv",
      body: { type: "write", key: "x", value },
    });
  const { test, finish } = setUp("seq-kv", { "seq-kv": kv });
  const read = async (sync: boolean) =>
    (await finish((kv) => kv.readOr("x", 0, { sync }))).value;
  for (let value = 1; value <= 3; value++) {
    write(value);
    assertEquals(await read(false), value === 1 ? 0 : value - 1);
    assertEquals(await read(false), value === 1 ? 0 : value - 1);
    assertEquals(await read(true), value);
  }
  const writes = test.messages.filter(({ body }) => body.type === "write");
  assertEquals(
    new Set(writes.map(({ body }) => body.key)),
    new Set(["sync n1"]),
  );
  assertEquals(new Set(writes.map(({ body }) => `${body.value}`)).size, 3);

  const lin = setUp("lin-kv");
  await lin.finish((kv) => kv.readOr("x", 0, { sync: true }));
  assertEquals(lin.asked().length, 1); // lin-kv needs no extra write
  const lww = setUp("lww-kv");
  const { error } = await lww.finish((kv) => kv.read("x", { sync: true }));
  assertEquals(
    [error?.code, error?.message],
    [10, "lww-kv does not support `sync`; use seq-kv or lin-kv"],
  );
});

Deno.test("update applies a function to the current value, and repeats after a conflict", async () => {
  const { test, start, answer, asked } = setUp("lin-kv", {});
  const added = start((kv) => kv.update("x", (x) => (x as number ?? 0) + 1));
  await answer({ type: "error", code: 20, text: "no key" });
  await answer(refused); // another client created it
  await test.advance(50);
  await answer({ type: "read_ok", value: 5 });
  await answer(refused); // another client changed it
  await test.advance(100);
  await answer({ type: "read_ok", value: 7 });
  await answer({ type: "cas_ok" });
  assertEquals(added, { value: 8 });
  assertEquals(asked(), [
    { type: "read", key: "x" },
    { type: "cas", key: "x", from: null, to: 1, create_if_not_exists: true },
    { type: "read", key: "x" },
    { type: "cas", key: "x", from: 5, to: 6 },
    { type: "read", key: "x" },
    { type: "cas", key: "x", from: 7, to: 8 },
  ]);
});

Deno.test("update with an invalid option throws a RangeError and sends nothing", async () => {
  const { finish, asked } = setUp("lin-kv");
  const { error } = await finish((kv) =>
    kv.update("x", () => 1, { timeoutMs: 0 })
  );
  assert(error instanceof RangeError);
  assertEquals(asked(), []);
});

Deno.test("update fails with a definite error if it couldn't read or lost every conflict", async () => {
  for (const service of ["lin-kv", "seq-kv"] as const) {
    const unread = setUp(service, {});
    const { error } = await unread.finish((kv) => kv.update("x", () => 1));
    assertEquals([error?.code, error?.definite], [14, true]);
    assert(unread.asked().length > 1); // a read is repeated
  }
  let reads = 0;
  const { finish } = setUp("lin-kv", {
    "lin-kv": {
      handle: ({ body }) =>
        body.type === "read" ? { type: "read_ok", value: reads++ } : refused,
    },
  });
  const { error } = await finish((kv) => kv.update("x", () => -1));
  assertEquals(
    [error?.code, error?.message, error?.definite],
    [14, "nothing was changed: another value", true],
  );
});

Deno.test("update fails with an indefinite error after a cas that timed out", async () => {
  const { start, answer, asked, test } = setUp("lin-kv", {});
  const outcome = start((kv) => kv.update("x", (x) => x as number + 1));
  await answer({ type: "read_ok", value: 5 });
  await answer(timeout);
  await test.advance(10_000);
  assertEquals([outcome.error?.code, outcome.error?.definite], [0, false]);
  assertEquals(asked().length, 2);
});

Deno.test("update with `idempotent` repeats after a timeout, and its errors are indefinite then", async () => {
  const add = (kv: Kv) =>
    kv.update("x", (x) => [...new Set([...x as number[], 2])], {
      idempotent: true,
    });
  for (const happened of [true, false]) {
    const { start, answer, asked, test } = setUp("lin-kv", {});
    const outcome = start(add);
    await answer({ type: "read_ok", value: [1] });
    await answer(timeout);
    await test.advance(50);
    await answer({ type: "read_ok", value: happened ? [1, 2] : [1] });
    if (!happened) await answer({ type: "cas_ok" });
    assertEquals(outcome.value, [1, 2]);
    assertEquals(asked().length, happened ? 3 : 4);
  }
  const { start, answer, test } = setUp("lin-kv", {});
  const outcome = start(add);
  await answer({ type: "read_ok", value: [1] });
  await answer(timeout);
  await test.advance(20_000); // no read gets a reply
  assertEquals(outcome.error?.definite, false);
});

Deno.test("update rejects if its function returns NaN, as with a missing key and no default", async () => {
  const { test, finish } = setUp("lin-kv");
  const before = test.messages.length;
  const { error } = await finish((kv) =>
    kv.update("x", (sum) => (sum as number) + 1)
  );
  assertEquals(
    (error as Error).message,
    "The function of update returned NaN for undefined, as the key doesn't exist: use (now = 0) => …, and check the other values",
  );
  assertEquals(test.messages.length, before + 1); // only the read
});

Deno.test("update rejects with an error of its function, which may modify its argument", async () => {
  const { test, finish } = setUp("lin-kv");
  await finish((kv) => kv.write("x", [1]));
  const poor = new RpcError(ErrorCode.preconditionFailed, "too poor");
  const busy = new RpcError(ErrorCode.temporarilyUnavailable, "closed today");
  for (const error of [poor, busy, new TypeError("bug")]) {
    const before = test.messages.length;
    const outcome = await finish((kv) =>
      kv.update("x", () => {
        throw error;
      })
    );
    assertEquals([outcome.error, test.messages.length], [error, before + 1]);
  }
  const pushed = await finish((kv) =>
    kv.update("x", (list) => {
      (list as number[]).push(2);
      return list;
    })
  );
  const there = await finish((kv) => kv.read("x"));
  assertEquals([pushed.value, there.value], [[1, 2], [1, 2]]);
  const before = test.messages.length;
  await finish((kv) => kv.update("x", (list) => list));
  assertEquals(test.messages.length, before + 1); // nothing to write
});

Deno.test("update calls `retryIf`", async () => {
  const { start, answer, asked, test } = setUp("lin-kv", {});
  const seen: [number, boolean][] = [];
  const outcome = start((kv) =>
    kv.update("x", () => 1, {
      retryIf(error, byDefault) {
        seen.push([(error as RpcError).code, byDefault]);
        return false;
      },
    })
  );
  await answer({ type: "read_ok", value: 5 });
  await answer(refused);
  await test.advance(1000);
  assertEquals([seen, outcome.error?.code], [[[14, true]], 14]);
  assertEquals(asked().length, 2);
});

Deno.test("tso returns increasing timestamps", async () => {
  const test = new TestNode((node) => {
    node.on("ts", async (_, limits) => ({ ts: await node.tso(limits) }));
  });
  for (let msg_id = 1; msg_id <= 3; msg_id++) {
    await test.deliver({ src: "c1", body: { type: "ts", msg_id } });
  }
  assertEquals(
    test.sent().filter(({ dest }) => dest === "c1").map(({ body }) => body.ts),
    [0, 1, 2],
  );
});

Deno.test("lww-kv: update of a missing key fails with error 20", async () => {
  const { finish } = setUp("lww-kv", { "lww-kv": new LwwKv({ int: () => 0 }) });
  const { error } = await finish((kv) => kv.update("x", () => 1));
  assertEquals(error?.code, ErrorCode.keyDoesNotExist);
});

/** A counter kept in a store. */
function counter(node: AnyNode, service: KvService): void {
  const kv = node.kv<number>(service);
  node.on("read", async (_, limits) => ({
    value: await kv.readOr("sum", 0, { ...limits, sync: true }),
  }));
  node.on<{ delta: number }>("add", async ({ body }, limits) => {
    await kv.update("sum", (sum = 0) => sum + body.delta, limits);
    return {};
  });
}

Deno.test("a counter that uses update is exact under every fault", async () => {
  let unknown = 0;
  let failed = 0;
  for (let seed = 0; seed < byForm(6, 40); seed++) {
    const service = seed % 2 === 0 ? "lin-kv" : "seq-kv";
    const { violations, counts } = await new Simulation({
      seed,
      nodes: 3,
      setUp: (node) => counter(node, service),
      workload: pnCounterWorkload,
      // Maelstrom's services apply a duplicated message twice.
      faults: FAULT_KINDS.filter((kind) => kind !== "duplication"),
    }).run();
    assertEquals(violations, [], `seed ${seed}`);
    assert(counts.ok > 10);
    unknown += counts.unknown;
    failed += counts.failed;
  }
  assert(unknown > 0 && failed > 0);
});

Deno.test("a set that uses idempotent updates keeps all elements under every fault", async () => {
  for (let seed = 0; seed < byForm(3, 20); seed++) {
    const { violations } = await new Simulation({
      seed,
      nodes: 3,
      setUp(node) {
        const kv = node.kv<number[]>("lin-kv");
        node.on("read", async (_, limits) => ({
          value: await kv.readOr("set", [], limits),
        }));
        node.on<{ element: number }>("add", async ({ body }, limits) => {
          await kv.update(
            "set",
            (set = []) => [...new Set([...set, body.element])],
            { ...limits, idempotent: true },
          );
          return {};
        });
      },
      workload: gSetWorkload,
      faults: FAULT_KINDS,
    }).run();
    assertEquals(violations, [], `seed ${seed}`);
  }
});
