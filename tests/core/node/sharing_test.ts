/** A node and its helpers share no data with their caller. */
import { assertEquals } from "@std/assert";
import {
  ErrorCode,
  type Key,
  type Kv,
  Node,
  retry,
  RpcError,
} from "../../../lib/mod.ts";
import { TestNode } from "../../../lib/testing/unit/mod.ts";
import {
  assertNothingShared,
  type Caller,
} from "../../support/careless_caller.ts";
import fc from "../../support/fast_check.ts";

type KvCall = (
  kv: Kv,
  key: Key,
  value: unknown,
  caller: Caller,
) => Promise<unknown>;

const KV_CALLS: Record<keyof Kv, KvCall> = {
  read: (kv, key, _, { holds }) => kv.read(key, holds({ sync: true })),
  readOr: (kv, key, _, { holds }) => kv.readOr(key, 0, holds({ sync: true })),
  write: (kv, key, value) => kv.write(key, value),
  cas: (kv, key, value) => kv.cas(key, value, [value]),
  createIfNotExists: (kv, key, value) => kv.createIfNotExists(key, value),
  update: (kv, key, _, { holds }) =>
    kv.update(key, (old) => holds([holds(old)]), holds({ totalMs: 100 })),
};

Deno.test("Kv has the same requests and results if its caller changes keys, values and options", async () => {
  const calls = fc.array(
    fc.tuple(
      fc.constantFrom(...Object.keys(KV_CALLS) as (keyof Kv)[]),
      fc.constantFrom<unknown>("k", ["k"]), // the services accept any JSON
      fc.jsonValue(),
    ),
    { minLength: 3, maxLength: 6 },
  );
  const property = fc.property(calls, async (calls) => {
    await assertNothingShared(async (caller) => {
      const test = new TestNode(() => {});
      const { node } = test;
      const kv = node.kv("seq-kv");
      const receive = node.receive.bind(node);
      node.receive = (line) => {
        caller.movesOn(); // while a request is in flight
        receive(line);
      };
      const results = [];
      for (const [name, ...args] of calls) {
        const [key, value] = caller.holds(structuredClone(args));
        const result = KV_CALLS[name](kv, key as Key, value, caller)
          .then(caller.reads, String);
        caller.holds(test.sent());
        await test.advance(0);
        results.push(await result);
      }
      return [results, test.messages];
    });
  });
  await fc.assert(property, { numRuns: 25 });
});

Deno.test("retry has the same attempts if its caller changes its options and those of each attempt", async () => {
  const options = fc.record(
    {
      timeoutMs: fc.integer({ min: 1, max: 100 }),
      maxAttempts: fc.integer({ min: 1, max: 4 }),
      idempotent: fc.boolean(),
      retryIf: fc.constant((_: unknown, byDefault: boolean) => byDefault),
    },
    { requiredKeys: ["maxAttempts"] },
  );
  const property = fc.property(options, async (options) => {
    await assertNothingShared(async (caller) => {
      const test = new TestNode(() => {});
      const outcome = retry(test.node, (limits) => {
        const reply = test.node.rpc(
          "n2",
          { type: "ask" },
          caller.holds(limits),
        );
        caller.movesOn();
        return reply;
      }, caller.holds({ ...options })).catch(String);
      await test.advance(4000);
      return [await outcome, test.messages];
    });
  });
  await fc.assert(property, { numRuns: 20 });
});

Deno.test("a node behaves the same if its caller changes requests, limits, ids, reports and counters", async () => {
  const deadlines = fc.array(fc.option(fc.nat(50)), {
    minLength: 2,
    maxLength: 4,
  });
  const property = fc.property(deadlines, async (deadlines) => {
    await assertNothingShared(async (caller) => {
      const seen: unknown[] = [];
      const see = (value: unknown) => void seen.push(caller.reads(value));
      const test = new TestNode(
        (node) => {
          see(node.nodeIds);
          caller.movesOn();
          see(node.nodeIds);
          node.on("init", see);
          node.on("ask", async (request, limits) => {
            see([request, limits, node.nodeIds, node.peers, node.stats()]);
            const reply = node.rpc("n2", caller.holds({ type: "get" }), limits);
            caller.movesOn();
            return await reply;
          }, caller.holds({ replyLimitMs: 60 }));
        },
        caller.holds({ nodeIds: ["n1", "n2"], rpcTimeoutMs: 70, onReap: see }),
      );
      for (const [msg_id, deadline_ms] of deadlines.entries()) {
        const body = { type: "ask", msg_id, deadline_ms };
        const delivered = test.deliver(caller.holds({ src: "c1", body }));
        caller.movesOn();
        await delivered;
        await test.advance(100);
        caller.holds(test.messages);
        caller.movesOn();
        see(test.sent());
      }
      return [seen, test.logged, test.node.stats()];
    });
  });
  await fc.assert(property, { numRuns: 15 });
});

Deno.test("a node reports mistakes to the `log` with which it was created", async () => {
  const levels = await assertNothingShared((caller) => {
    const levels: string[] = [];
    const log = (level: string) => levels.push(level);
    const node = new Node(caller.holds({ log }));
    caller.movesOn();
    Reflect.apply(node.now, node, ["one too many"]);
    return levels;
  });
  assertEquals(levels, ["warn"]);
});

Deno.test("an RpcError keeps its details if its creator changes them", async () => {
  await assertNothingShared((caller) => {
    const options = caller.holds({ details: { leaders: ["n2"] } });
    const error = new RpcError(ErrorCode.abort, "ask another node", options);
    caller.movesOn();
    return error.details;
  });
});
