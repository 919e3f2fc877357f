/** Async functions in the arguments of `retry` and `kv.update`. */
import { assertEquals, assertRejects } from "@std/assert";
import {
  ErrorCode,
  retry,
  type RetryOptions,
  RpcError,
} from "../../../lib/mod.ts";
import { TestNode } from "../../../lib/testing/unit/mod.ts";

/** Retries an attempt that always fails. Returns the number of attempts, and the error. */
async function retryInVain(optionsFor: (test: TestNode) => RetryOptions) {
  const test = new TestNode(() => {});
  let attempts = 0;
  const attempt = () => Promise.reject(new Error(`attempt ${++attempts}`));
  const outcome = retry(test.node, attempt, optionsFor(test)).catch(String);
  await test.advance(5000);
  return [attempts, await outcome];
}

Deno.test("retry awaits an async `retryIf`", async () => {
  const retryIf = (error: unknown) => Promise.resolve(`${error}`.endsWith("1"));
  assertEquals(await retryInVain(() => ({ retryIf })), [2, "Error: attempt 2"]);
});

Deno.test("retry rejects with the rejection of `retryIf`", async () => {
  const retryIf = () => Promise.reject("no verdict");
  assertEquals(await retryInVain(() => ({ retryIf })), [1, "no verdict"]);
});

Deno.test("the time of `retryIf` counts towards `totalMs`", async () => {
  const outcome = await retryInVain(({ node }) => ({
    totalMs: 100,
    retryIf: () => node.sleep(100).then(() => true),
  }));
  assertEquals(outcome, [1, "Error: attempt 1"]);
});

Deno.test("update stores the result of an async function, and repeats it after a conflict", async () => {
  const test = new TestNode(() => {});
  const kv = test.node.kv<number>("lin-kv");
  const increment = (count = 0) => test.node.sleep(5).then(() => count + 1);
  const counts = Promise.all([1, 2].map(() => kv.update("k", increment)));
  await test.advance(1000);
  assertEquals(await counts, [1, 2]);
});

Deno.test("update ends without writing if its async function rejects or resolves with NaN", async () => {
  const busy = new RpcError(ErrorCode.temporarilyUnavailable, "busy");
  const cases = [
    [() => Promise.reject(busy), "busy"],
    [() => Promise.resolve(NaN), "returned NaN"],
  ] as const;
  for (const [fn, text] of cases) {
    const test = new TestNode(() => {});
    const update = () => test.node.kv("lin-kv").update("k", fn);
    await Promise.all([assertRejects(update, Error, text), test.advance(1000)]);
    assertEquals(test.sent().map(({ body }) => body.type), ["read"]);
  }
});

Deno.test("update awaits an async `retryIf`", async () => {
  const test = new TestNode(() => {}, { services: { "lin-kv": null } });
  const options = { timeoutMs: 10, retryIf: () => Promise.resolve(false) };
  const update = () => test.node.kv("lin-kv").update("k", () => 1, options);
  await Promise.all([assertRejects(update, RpcError), test.advance(4000)]);
  assertEquals(test.sent().length, 1);
});
