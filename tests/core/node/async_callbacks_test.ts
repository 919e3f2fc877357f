/** Async functions in the arguments of `retry`, `kv.update` and the fan-outs. */
import { assertEquals, assertRejects } from "@std/assert";
import {
  ErrorCode,
  retry,
  type RetryOptions,
  RpcError,
  rpcQuorum,
} from "../../../lib/mod.ts";
import { TestNode } from "../../../lib/testing/unit/mod.ts";
import { sharedListenerOf } from "../../../lib/util/on_abort.ts";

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

const never = () => new Promise<never>(() => {});

/** Returns the error of a call whose callback never returns, and the time that the call took. */
async function endOf(
  call: (test: TestNode, signal: AbortSignal) => Promise<unknown>,
  abortAtMs = 10_000,
) {
  const test = new TestNode(() => {});
  const controller = new AbortController();
  test.node.after(abortAtMs, () => controller.abort("aborted"));
  let end;
  call(test, controller.signal)
    .catch((error) => end = [error.code ?? `${error}`, test.node.now()]);
  await test.advance(10_000);
  assertEquals(test.clock.timers, 0);
  return end;
}

Deno.test("each limit of retry ends a pending `retryIf`", async () => {
  const attempt = () => Promise.reject(new Error("no"));
  for (
    const [options, expected, abortAtMs] of [
      [{}, ["Error: no", 4000]],
      [{ timeoutMs: 100 }, ["Error: no", 100]],
      [{ totalMs: 200 }, ["Error: no", 200]],
      [{ deadline: 300 }, ["Error: no", 300]],
      [{ totalMs: Infinity }, ["aborted", 50], 50],
    ] as const
  ) {
    const end = await endOf(
      ({ node }, signal) =>
        retry(node, attempt, { ...options, signal, retryIf: never }),
      abortAtMs,
    );
    assertEquals<unknown>(end, expected);
  }
});

Deno.test("the time limit and the signal of update end its pending function", async () => {
  const update = ({ node }: TestNode, signal: AbortSignal) =>
    node.kv("lin-kv").update("k", never, { timeoutMs: 100, signal });
  assertEquals<unknown>(await endOf(update), [ErrorCode.abort, 100]);
  assertEquals<unknown>(await endOf(update, 50), ["aborted", 50]);
});

Deno.test("each limit of a fan-out ends a pending `isGood`", async () => {
  const dests = ["lin-tso"];
  for (
    const [options, expected, abortAtMs] of [
      [{}, [ErrorCode.timeout, 2000]],
      [{ timeoutMs: 100 }, [ErrorCode.timeout, 100]],
      [{ deadline: 300 }, [ErrorCode.timeout, 300]],
      [{}, [ErrorCode.crash, 50], 50],
    ] as const
  ) {
    const end = await endOf(
      ({ node }, signal) =>
        rpcQuorum(node, dests, { type: "ts" }, 1, {
          ...options,
          signal,
          isGood: never,
        }),
      abortAtMs,
    );
    assertEquals<unknown>(end, expected);
  }
});

Deno.test("a wait for `retryIf` ends at its deadline however late it starts, and lets go of the signal", async () => {
  const { signal } = new AbortController();
  const end = await endOf(async ({ node }) => {
    await node.sleep(100);
    const attempt = () => Promise.reject("no");
    await retry(node, attempt, { deadline: 300, signal, retryIf: never });
  });
  assertEquals<unknown>(end, ["no", 300]);
  assertEquals(sharedListenerOf(signal), undefined);
});
