// deno-lint-ignore-file no-explicit-any -- these calls are those of plain JavaScript
import { assertEquals, assertRejects, assertThrows } from "@std/assert";
import { TestNode } from "../../../lib/testing/unit/mod.ts";

const GET = { type: "get" };

function setUp() {
  const logged: string[] = [];
  const test = new TestNode(() => {}, {
    log: (level, text) => /warn|error/.test(level) && logged.push(text),
  });
  const rpc: (...args: unknown[]) => any = test.node.rpc.bind(test.node) as any;
  const reply = () =>
    test.deliver({
      src: "n2",
      body: { type: "get_ok", in_reply_to: test.sent()[0]!.body.msg_id! },
    });
  return { test, rpc, reply, logged };
}

Deno.test("wherever a callback is among the arguments of rpc, it runs once, at the timeout that they give", async () => {
  const callback = Symbol();
  for (
    const [timeoutMs, ...rest] of [
      [100, { timeoutMs: 100 }, callback],
      [100, 100, callback],
      [100, callback, 100],
      [100, callback, { timeoutMs: 100 }, "extra"],
      [2000, undefined, callback],
      [2000, null, callback],
      [2000, callback, null],
      [2000, callback, 0],
      [2000, {}, {}, callback],
    ] as [number, ...unknown[]][]
  ) {
    const { test, rpc, logged } = setUp();
    const codes: number[] = [];
    const record = (error: any) => codes.push(error.code);
    rpc("n2", GET, ...rest.map((value) => value === callback ? record : value));
    await test.advance(timeoutMs - 1);
    assertEquals(codes, []);
    await test.advance(1);
    assertEquals(codes, [0]);
    await test.advance(5000);
    assertEquals([codes, logged.length], [[0], 1]);
  }
});

Deno.test("with the callback last, both the callback and the promise get the reply", async () => {
  const { rpc, reply, logged } = setUp();
  const calls: unknown[] = [];
  const promise = rpc("n2", GET, {}, (...args: unknown[]) => calls.push(args));
  await reply();
  assertEquals(calls, [[undefined, await promise]]);
  assertEquals(logged, [
    "mistake: the callback must be the third argument: use node.rpc(dest, body, callback, options?)",
  ]);
});

Deno.test("an error of a callback in the last place is logged and counted", async () => {
  const { test, rpc, reply } = setUp();
  rpc("n2", GET, {}, () => {
    throw new Error("planned");
  });
  await reply();
  assertEquals(test.node.stats().failures, 1);
});

Deno.test("a number in the place of the options is the timeout", async () => {
  const { test, rpc, logged } = setUp();
  const rejected = assertRejects(() => rpc("n2", GET, 100), Error, "100 ms");
  await test.advance(2000);
  await rejected;
  assertEquals(logged, [
    "mistake: 'options' must be an object, such as { timeoutMs: 100 }, got 100: use node.rpc(dest, body, options?)",
  ]);
});

Deno.test("without a destination, rpc rejects, or throws if it has a callback", async () => {
  const { rpc } = setUp();
  const promise = rpc(GET);
  await assertRejects(() => promise, TypeError, "rpc(dest, body, options?)");
  assertThrows(
    () => rpc(GET, "n2", () => {}),
    TypeError,
    "rpc(dest, body, callback, options?)",
  );
});
