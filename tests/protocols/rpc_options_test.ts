/** Each option of an RPC has its effect in each function that sends RPCs. */
import { assert, assertEquals } from "@std/assert";
import {
  type Kv,
  type Node,
  retry,
  type RetryOptions,
  rpcAll,
  RpcError,
  rpcHedged,
  type RpcOptions,
  rpcQuorum,
} from "../../lib/mod.ts";
import { TestNode } from "../../lib/testing/unit/mod.ts";

type Call = (node: Node, options: RpcOptions) => Promise<unknown>;

const ASK = { type: "ask" };
const kv = (node: Node) => node.kv("seq-kv");

const KV_CALLS: Record<keyof Kv, Call> = {
  read: (node, options) => kv(node).read("k", options),
  readOr: (node, options) => kv(node).readOr("k", 0, options),
  write: (node, options) => kv(node).write("k", 1, options),
  cas: (node, options) => kv(node).cas("k", 1, 2, options),
  createIfNotExists: (node, options) =>
    kv(node).createIfNotExists("k", 1, options),
  update: (node, options) =>
    kv(node).update("k", () => 2, { ...options, maxAttempts: 1 }),
};

const CALLS: Record<string, Call> = {
  ...KV_CALLS,
  "read with `sync`": (node, options) =>
    kv(node).read("k", { ...options, sync: true }),
  rpc: (node, options) => node.rpc("n2", ASK, options),
  "rpc with a callback": (node, options) =>
    new Promise((resolve, reject) =>
      node.rpc(
        "n2",
        ASK,
        (error) => error ? reject(error) : resolve(0),
        options,
      )
    ),
  tso: (node, options) => node.tso(options),
  retry: (node, options) =>
    retry(node, (limits) => node.rpc("n2", ASK, limits), options),
  rpcAll: (node, options) => rpcAll(node, node.peers, ASK, options),
  rpcQuorum: (node, options) => rpcQuorum(node, node.peers, ASK, 1, options),
  rpcHedged: (node, options) => rpcHedged(node, ["n2"], ASK, options),
};

/** Starts a call on a node whose requests only the test answers. */
function start(call: Call, options: RetryOptions) {
  const services = { "seq-kv": null, "lin-tso": null };
  const test = new TestNode(() => {}, { services, random: () => 0.5 });
  const outcome = call(test.node, options).then(
    () => ["succeeded", test.node.now()],
    () => ["failed", test.node.now()],
  );
  return { test, outcome };
}

const RPC_EFFECTS: Record<keyof RpcOptions, (call: Call) => Promise<void>> = {
  async timeoutMs(call) {
    const { test, outcome } = start(call, { timeoutMs: 30 });
    await test.advance(5000);
    assertEquals(await outcome, ["failed", 30]);
  },
  async deadline(call) {
    const { test, outcome } = start(call, { deadline: 40 });
    await test.advance(5000);
    assertEquals(await outcome, ["failed", 40]);
    assertEquals(test.sent()[0]?.body.deadline_ms, 40);

    const overdue = start(call, { deadline: 0 });
    assertEquals(
      [await overdue.outcome, overdue.test.sent()],
      [["failed", 0], []],
    );
  },
  async signal(call) {
    const controller = new AbortController();
    const { test, outcome } = start(call, { signal: controller.signal });
    await test.advance(10);
    controller.abort();
    assertEquals([await outcome, test.node.pendingCount], [["failed", 10], 0]);

    const aborted = start(call, { signal: controller.signal });
    assertEquals(
      [await aborted.outcome, aborted.test.sent()],
      [["failed", 0], []],
    );
  },
  async mayForward(call) {
    for (const mayForward of [true, false]) {
      const { test, outcome } = start(call, { mayForward });
      for (let sent = test.sent(); sent.length > 0; sent = test.sent()) {
        for (const { body: { type, msg_id } } of sent) {
          const body = { type: `${type}_ok`, value: 1, in_reply_to: msg_id! };
          await test.deliver({ src: "n9", body });
        }
      }
      await test.advance(5000);
      assertEquals((await outcome)[0], mayForward ? "succeeded" : "failed");
    }
  },
};

for (const [option, testEffect] of Object.entries(RPC_EFFECTS)) {
  for (const [name, call] of Object.entries(CALLS)) {
    Deno.test(`${name} respects \`${option}\``, () => testEffect(call));
  }
}

/** Options of `retry`, the code with which each attempt fails, and the attempts' times. */
type RetryCase = [options: RetryOptions, code: number, startsMs: number[]];

const BUSY = 11;
const CRASH = 13;

/** Without options, attempts start at 0, 25, 75, 175 ms and so on. */
const RETRY_EFFECTS: Record<
  Exclude<keyof RetryOptions, keyof RpcOptions>,
  RetryCase
> = {
  totalMs: [{ totalMs: 100 }, BUSY, [0, 25, 75]],
  maxAttempts: [{ maxAttempts: 2 }, BUSY, [0, 25]],
  minDelayMs: [{ minDelayMs: 10, maxAttempts: 3 }, BUSY, [0, 5, 15]],
  maxDelayMs: [{ maxDelayMs: 50, maxAttempts: 3 }, BUSY, [0, 25, 50]],
  idempotent: [{ idempotent: true, maxAttempts: 2 }, CRASH, [0, 25]],
  readOnly: [{ readOnly: true, maxAttempts: 2 }, CRASH, [0, 25]],
  retryIf: [{ retryIf: () => false }, BUSY, [0]],
};

for (
  const [option, [options, code, expected]] of Object.entries(RETRY_EFFECTS)
) {
  Deno.test(`update passes \`${option}\` on to its retries`, async () => {
    const startsMs: number[] = [];
    const test: TestNode = new TestNode(() => {}, {
      random: () => 0.5,
      services: {
        "seq-kv": {
          handle({ body }) {
            if (body.type === "read") return { type: "read_ok", value: 1 };
            startsMs.push(test.node.now());
            return { type: "error", code };
          },
        },
      },
    });
    const failure = kv(test.node).update("k", () => 2, options).catch((e) => e);
    await test.advance(5000);
    assert(await failure instanceof RpcError);
    assertEquals(startsMs, expected);
  });
}
