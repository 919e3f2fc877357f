import { assert, assertEquals, assertRejects } from "@std/assert";
import { ErrorCode, RpcError } from "../../../lib/util/errors.ts";
import type { RpcOptions } from "../../../lib/core/node/node.ts";
import { retry, type RetryOptions } from "../../../lib/core/node/retry.ts";
import {
  TestNode,
  type TestNodeOptions,
} from "../../../lib/testing/unit/mod.ts";

const { temporarilyUnavailable, abort, txnConflict, preconditionFailed } =
  ErrorCode;
const busy = new RpcError(temporarilyUnavailable, "busy");
const timeout = new RpcError(ErrorCode.timeout, "timeout");
const refused = new RpcError(preconditionFailed, "refused");

/**
 * Retries a function that fails with each error in turn, and then always with the last;
 * `undefined` is a success.
 */
function setUp(
  errors: unknown[],
  options: RetryOptions = {},
  nodeOptions: TestNodeOptions = { random: () => 0.5 },
) {
  const test = new TestNode(() => {}, nodeOptions);
  const { node, clock } = test;
  const attempts: { at: number; options: RpcOptions }[] = [];
  const outcome: { value?: unknown; error?: unknown; at?: number } = {};
  const promise = retry(node, (options) => {
    attempts.push({ at: clock.now(), options });
    const error = errors[Math.min(attempts.length, errors.length) - 1];
    return error === undefined
      ? Promise.resolve("done")
      : Promise.reject(error);
  }, options);
  promise.then((value) => outcome.value = value, (error) => {
    outcome.error = error;
    outcome.at = clock.now();
  });
  return { test, node, clock, attempts, outcome, promise };
}

async function ended(...args: Parameters<typeof setUp>) {
  const all = setUp(...args);
  await all.test.advance(100_000);
  return { ...all, count: all.attempts.length };
}

Deno.test("retry waits a random time, whose maximum doubles up to `maxDelayMs`", async () => {
  const options = { minDelayMs: 100, maxDelayMs: 1000, maxAttempts: 7 };
  const half = await ended([busy], options);
  const starts = half.attempts.map(({ at }) => at);
  assertEquals(starts, [0, 50, 150, 350, 750, 1250, 1750]);
  assertEquals([half.outcome.error, half.outcome.at], [busy, 1750]);

  const none = await ended([busy], options, { random: () => 0 });
  assertEquals(none.attempts.map(({ at }) => at), [0, 1, 2, 3, 4, 5, 6]);
  const [one, another] = [
    await ended([busy], options, {}),
    await ended([busy], options, {}),
  ];
  assertEquals(
    one.attempts.map(({ at }) => at),
    another.attempts.map(({ at }) => at),
  );
  assert(one.attempts[1]!.at > 1);
});

Deno.test("by default, retry repeats only definite, temporary errors", async () => {
  for (const code of Object.values(ErrorCode)) {
    const error = new RpcError(code, "no");
    const passes = [temporarilyUnavailable, abort, txnConflict].includes(
      code as typeof abort,
    );
    const { count, outcome } = await ended([error, undefined]);
    assertEquals(count, passes ? 2 : 1, `${code}`);
    assertEquals(outcome.value, passes ? "done" : undefined);
  }
  const bug = new TypeError("bug");
  assertEquals((await ended([bug], { idempotent: true })).outcome.error, bug);
});

Deno.test("with `idempotent` or `readOnly`, retry also repeats after a timeout", async () => {
  for (const options of [{ idempotent: true }, { readOnly: true }]) {
    const { count, outcome } = await ended(
      [timeout, timeout, undefined],
      options,
    );
    assertEquals([count, outcome.value], [3, "done"]);
  }
});

Deno.test("retry says that it gave up after a timeout because the request isn't idempotent", async () => {
  const details = { leader: "n2" };
  const cause = new RpcError(ErrorCode.timeout, "no reply", { details });
  const error = (await ended([busy, cause])).outcome.error as RpcError;
  assertEquals(
    error.message,
    "no reply; not retried, because the request may have taken effect and isn't marked 'idempotent' or 'readOnly'",
  );
  assertEquals([error.code, error.details], [ErrorCode.timeout, details]);
  assert(error.cause === cause);
});

Deno.test("retry leaves an error as it is if it gave up for another reason, or if the error has its own class", async () => {
  class OwnError extends RpcError {}
  const cases: [RpcError, RetryOptions][] = [
    [timeout, { maxAttempts: 1 }],
    [timeout, { totalMs: 1 }],
    [timeout, { idempotent: true }],
    [timeout, { retryIf: () => false }],
    [refused, {}],
    [new OwnError(ErrorCode.timeout, "mine"), {}],
  ];
  for (const [i, [error, options]] of cases.entries()) {
    assert(
      (await ended([error], options)).outcome.error === error,
      `case ${i}`,
    );
  }
});

Deno.test("retry fails with an indefinite error if an earlier attempt may have succeeded", async () => {
  const { outcome, count } = await ended([timeout, refused], {
    idempotent: true,
  });
  const error = outcome.error as RpcError;
  assertEquals([count, error.definite, error.cause], [2, false, refused]);
  assertEquals(
    error.message,
    "an earlier attempt may have succeeded; the last one: refused",
  );
  const repeated = await ended([timeout, busy], {
    idempotent: true,
    maxAttempts: 5,
  });
  assertEquals((repeated.outcome.error as RpcError).cause, busy);
  // The error stays definite for reads, and if no attempt can have succeeded.
  assertEquals(
    (await ended([timeout, refused], { readOnly: true })).outcome.error,
    refused,
  );
  assertEquals((await ended([busy, refused])).outcome.error, refused);
});

Deno.test("`retryIf` overrides the default decision", async () => {
  const asked: [unknown, boolean][] = [];
  const { count, outcome } = await ended([refused, busy, timeout, busy], {
    retryIf(error, byDefault) {
      asked.push([error, byDefault]);
      return error === refused || error === timeout || asked.length < 4;
    },
  });
  assertEquals(asked, [
    [refused, false],
    [busy, true],
    [timeout, false],
    [busy, true],
  ]);
  assertEquals([count, (outcome.error as RpcError).definite], [4, false]);
});

Deno.test("`totalMs` and `deadline_ms` limit all attempts together, including their RPCs", async () => {
  const test = new TestNode((node) => {
    node.on("work", (_, limits) =>
      retry(node, async (options) => {
        await node.rpc("n2", { type: "a" }, options);
        await node.rpc("n3", { type: "b" }, options);
        return {};
      }, { ...limits, totalMs: 5000, idempotent: true, minDelayMs: 100 }));
  }, { random: () => 0.5 });
  const body = { type: "work", msg_id: 1 };
  const work = (deadline_ms?: number) =>
    test.deliver({ src: "c1", body: { ...body, deadline_ms } });
  await work();
  // Each "a" gets a late reply, and "b" gets none.
  for (let told = 0; told < 4;) {
    await test.advance(1000);
    const sent = test.sent();
    for (const { body, dest } of sent) {
      if (dest === "c1") {
        assertEquals([body.code, test.clock.now()], [0, 5000]);
        told = 4;
      }
      if (body.type !== "a") continue;
      const reply = { type: "a_ok", in_reply_to: body.msg_id! };
      test.node.after(
        1900,
        () => void test.deliver({ src: dest, body: reply }),
      );
    }
  }
  assertEquals(test.node.pendingCount, 0);

  await work(700);
  await test.advance(700);
  const last = test.sent().at(-1)!;
  assertEquals([last.dest, last.body.code], ["c1", 0]);
});

Deno.test("retry fails when the next wait would exceed `totalMs`", async () => {
  const { attempts, outcome } = await ended([busy], {
    totalMs: 100,
    minDelayMs: 50,
  });
  assertEquals(attempts.map(({ at }) => at), [0, 25, 75]);
  assertEquals([outcome.error, outcome.at], [busy, 75]);
  assertEquals(attempts.map(({ options }) => options.deadline), [
    100,
    100,
    100,
  ]);
  const exactly = await ended([busy], { totalMs: 75, minDelayMs: 50 });
  assertEquals(exactly.attempts.map(({ at }) => at), [0, 25]);
  const { attempts: many } = await ended([busy], { totalMs: Infinity });
  assert(many.length > 50);
  assertEquals(many[0]!.options.deadline, Infinity);
});

Deno.test("an abort ends retry at once, which rejects with the abort reason", async () => {
  const controller = new AbortController();
  const { signal } = controller;
  const { test, outcome, attempts } = setUp([busy], { signal });
  await test.advance(30);
  controller.abort("enough");
  await test.advance(0);
  await test.deliver("");
  assertEquals([outcome.error, outcome.at, attempts.length], ["enough", 30, 2]);
  assertEquals(attempts[0]!.options.signal, signal);
  assertEquals(test.clock.timers, 0);
  const late = await ended([undefined], { signal });
  assertEquals([late.outcome.error, late.count], ["enough", 0]);

  for (const idempotent of [true, false]) {
    const during = new AbortController();
    const { node } = new TestNode(() => {});
    const promise = retry(
      node,
      (options) => node.rpc("n2", { type: "x" }, options),
      { signal: during.signal, idempotent },
    );
    during.abort("stop");
    assertEquals(await promise.catch((reason) => reason), "stop");
  }
});

Deno.test("retry ends when the node closes", async () => {
  const { test, node, outcome } = setUp([busy]);
  await test.deliver("");
  await node.close();
  await test.deliver("");
  assertEquals(
    String(outcome.error),
    "RpcError: sleep cancelled: the node is shutting down",
  );
});

Deno.test("retry rejects options out of range and names them", async () => {
  const { node } = new TestNode(() => {});
  const least = { totalMs: 1, maxAttempts: 1, minDelayMs: 1, maxDelayMs: 1 };
  assertEquals(await retry(node, () => Promise.resolve(1), least), 1);
  const wrong: [RetryOptions, string][] = [
    [
      { totalMs: 0 },
      "'totalMs' must be from 1 to Infinity, got 0",
    ],
    [{ maxAttempts: 0 }, "'maxAttempts'"],
    [{ minDelayMs: NaN }, "'minDelayMs'"],
    [{ deadline: NaN }, "'deadline'"],
    [{ minDelayMs: 5, maxDelayMs: 4 }, "'maxDelayMs' must be from 5"],
  ];
  for (const [options, text] of wrong) {
    await assertRejects(
      () => retry(node, () => Promise.resolve(), options),
      RangeError,
      text,
    );
  }
});
