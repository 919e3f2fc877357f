import {
  assert,
  assertEquals,
  assertRejects,
  assertStringIncludes,
} from "@std/assert";
import type { AnyNode } from "../../../../lib/core/node/node.ts";
import { addMiddleware } from "../../../../lib/testing/sim/cluster/middleware.ts";
import { TestProcess } from "./test_process.ts";

const never = () => new Promise<never>(() => {});

Deno.test("an observed node names each kind of function that has not ended", async () => {
  const cases: Record<string, (node: AnyNode) => void> = {
    'the handler of "a" for message 7 of n1 at 0 ms': (node) =>
      node.on("a", never),
    "the function of node.every(2, …) at 2 ms": (node) => node.every(2, never),
    "the function of node.after(2, …) at 2 ms": (node) => node.after(2, never),
    "the callback of an RPC to n1 at 2 ms": (node) =>
      node.rpc("n1", { type: "ask" }, never, { timeoutMs: 2 }),
  };
  for (const [name, setUp] of Object.entries(cases)) {
    const test = await TestProcess.start();
    setUp(test.node);
    await test.deliver({ type: "a", msg_id: 7 });
    await test.advance(2);
    test.process.requireEndOfWork();
    assertStringIncludes(
      test.process.describeUnfinishedWork() ?? "",
      `${name} has not ended.`,
    );
  }
});

Deno.test("an observed node reports calls of `reply`, and handlers that return nothing", async () => {
  const test = await TestProcess.start();
  test.node.on("a", () => ({}));
  test.node.on("b", (request) => void test.node.reply(request, {}));
  await test.deliver({ type: "a", msg_id: 2 });
  await test.deliver({ type: "b", msg_id: 3 });
  assertEquals(test.handlings, ["b replied", "b returned nothing"]);
});

Deno.test("an observed node knows of its restart, unless init denies it", async () => {
  const test = await TestProcess.start();
  assertEquals(test.node.isRestarted, false);
  test.process.start();
  assertEquals(test.node.isRestarted, true);
  await test.deliver({
    type: "init",
    msg_id: 1,
    node_id: "n0",
    node_ids: ["n0"],
    restarted: false,
  });
  assertEquals(test.node.isRestarted, false);
});

Deno.test("an observed node marks only the error that a fault has caused as planned", async () => {
  const test = await TestProcess.start();
  test.process.throwProbability = 1;
  await test.deliver({ type: "ask_ok", in_reply_to: test.rpc() });
  assertEquals(test.logKinds[0], "planned-failure");
  test.node.after(1, () => assert(false));
  await test.advance(1);
  assertEquals(
    [test.logKinds.lastIndexOf("planned-failure"), test.violations],
    [0, []],
  );
});

Deno.test("an observed node still logs the rejections of its timers", async () => {
  for (const method of ["every", "after"] as const) {
    const test = await TestProcess.start();
    test.node[method](1, () => Promise.reject("oops"));
    await test.advance(1);
    assert(
      test.logKinds[0] !== undefined && test.logKinds[0] !== "planned-failure",
    );
  }
});

Deno.test("an observed node extends its turn for the promise of an RPC, but not for a callback", async () => {
  const test = await TestProcess.start();
  await test.deliver({ type: "ask_ok", in_reply_to: test.rpc() });
  assertEquals(test.continuations, 0);
  const reply = test.node.rpc("n1", { type: "ask" });
  assertEquals(test.continuations, 1);
  await test.deliver({ type: "ask_ok", in_reply_to: 2 });
  assertEquals([(await reply).type, test.continuations], ["ask_ok", 2]);
});

Deno.test("an observed node doesn't count a refused promise as an RPC, and may close with RPCs pending", async () => {
  const test = await TestProcess.start({ nodeOptions: { maxPending: 1 } });
  test.rpc();
  await assertRejects(() => test.node.rpc("n1", { type: "ask" }));
  await test.node.close();
  assertEquals(
    [test.process.snapshot().ended.map(({ how }) => how), test.violations],
    [["cancelled"], []],
  );
});

Deno.test("an observed node warns of surplus arguments, although it doesn't pass them on", async () => {
  const request = { src: "n1", dest: "n0", body: { type: "a", msg_id: 1 } };
  const calls = [
    ["on", "a", never, {}],
    ["every", 1, never],
    ["after", 1, never],
    ["reply", request, {}],
  ] as const;
  for (const [method, ...args] of calls) {
    const { node, logKinds } = await TestProcess.start();
    Reflect.apply(node[method], node, [...args, "surplus"]);
    assertEquals(logKinds.length, 1, method);
  }
});

Deno.test("the middleware that was added first sees a request first", async () => {
  const test = await TestProcess.start();
  const calls: string[] = [];
  for (const name of ["first", "second"]) {
    addMiddleware(test.node, (type, handler) => (request, limits) => {
      calls.push(`${name} ${type}`);
      return handler(request, limits);
    });
  }
  test.node.on("a", () => void calls.push("handler"));
  await test.deliver({ type: "a" });
  assertEquals(calls, ["first a", "second a", "handler"]);
});
