import { assert, assertEquals, assertThrows } from "@std/assert";
import { ErrorCode, RpcError } from "../../../../lib/util/errors.ts";
import { TOO_DEEP_DESCRIPTION } from "../../../../lib/testing/util/json_depth.ts";
import type { ProcessObserver } from "../../../../lib/testing/sim/cluster/process_observer.ts";
import { ENDED_KEPT } from "../../../../lib/testing/sim/mod.ts";
import { TestProcess } from "./test_process.ts";

Deno.test("ProcessObserver: a snapshot has the share of each timeout that is left", async () => {
  const test = await TestProcess.start();
  await test.advance(2);
  const id = test.rpc(8);
  await test.advance(2);
  const { pending, reapsAtMs } = test.process.snapshot();
  assertEquals(pending, [{
    id,
    dest: "n1",
    registeredAtMs: 2,
    deadlineMs: 10,
    left: 0.75,
  }]);
  assertEquals(reapsAtMs, 10);
  test.process.turns.pause();
  await test.advance(20);
  assertEquals(test.process.snapshot().pending[0]?.left, 0);
});

Deno.test("ProcessObserver: keeps the last RPCs that have ended, until a restart", async () => {
  const test = await TestProcess.start();
  for (let i = 0; i <= ENDED_KEPT; i++) test.rpc(10);
  await test.advance(10);
  const { ended } = test.process.snapshot();
  assertEquals(
    [ended.length, ended[0]],
    [ENDED_KEPT, {
      id: 2,
      dest: "n1",
      how: "reaped",
      atMs: 10,
    }],
  );
  test.process.start();
  assertEquals(test.process.snapshot().ended, []);
});

Deno.test("ProcessObserver: ignores the end of an RPC from before a crash", async () => {
  const test = await TestProcess.start();
  const { onEnd } = test.observer.onRpcRegistered(1, "n1", {});
  test.process.kill();
  onEnd(undefined, { type: "ok" });
  assertEquals(test.process.snapshot().ended, []);
  test.process.start();
  onEnd(undefined, { type: "ok" });
  assertEquals(test.process.snapshot().ended, []);
});

Deno.test("ProcessObserver: ignores what a node does after its process has restarted", async () => {
  const test = await TestProcess.start();
  const oldNode = test.node;
  test.process.start();
  oldNode.rpc("n1", { type: "ask" }, () => {});
  await test.deliver({ type: "ping" });
  assertEquals([test.process.snapshot().pending, test.violations], [[], []]);
});

Deno.test("ProcessObserver: a timer of the previous process is no idle wake-up", async () => {
  const test = await TestProcess.start();
  test.nodeOptions.clock?.setTimer(() => test.process.kill(), 1);
  await test.advance(1);
  test.process.start();
  await test.deliver({ type: "ping" });
  assertEquals(test.violations, []);
});

Deno.test("ProcessObserver: a deadline shortens a timeout to whole milliseconds", async () => {
  const test = await TestProcess.start({ nodeOptions: { rpcTimeoutMs: 50 } });
  await test.advance(2);
  for (const deadline of [9.5, 99]) {
    test.node.rpc("n1", { type: "ask" }, () => {}, { deadline });
  }
  assertEquals(
    test.process.snapshot().pending.map(({ deadlineMs }) => deadlineMs),
    [10, 52],
  );
});

Deno.test("ProcessObserver: only a full table justifies error 11 before a request is sent", async () => {
  const test = await TestProcess.start({ nodeOptions: { maxPending: 1 } });
  test.refuses = true;
  assertThrows(() => test.rpc(), RpcError, "the output is full, as planned");
  test.refuses = false;
  assertEquals([test.violations, test.rareEvents], [[], []]);
  test.observer.onRpcRefused(
    new RpcError(ErrorCode.temporarilyUnavailable, "full"),
  );
  test.observer.onRpcRefused(new RpcError(ErrorCode.crash, "closed"));
  test.observer.onRpcRefused(new TypeError());
  test.rpc();
  assertThrows(() => test.rpc(), RpcError);
  assertEquals(test.violations, ["bounded: an RPC was refused with 0 pending"]);
  assertEquals(test.rareEvents, ["full table"]);
});

Deno.test("ProcessObserver: an invalid or too deeply nested message is a violation", () => {
  const test = new TestProcess();
  const observer = test.observer as ProcessObserver;
  assertEquals(observer.readSentLine("junk"), undefined);
  assertEquals(
    observer.readSentLine("[".repeat(5000) + "]".repeat(5000)),
    undefined,
  );
  assertEquals(test.violations, [
    "bad-input: the node sent an invalid message: junk",
    `bad-input: the node sent ${TOO_DEEP_DESCRIPTION}`,
  ]);
});

Deno.test("ProcessObserver: at the end, only timers that a handler may await still fire", async () => {
  const test = await TestProcess.start();
  const { node, process } = test;
  const fired: string[] = [];
  process.allowedTimers = "awaited";
  node.every(4, () => fired.push("every"));
  node.after(1, () => fired.push("without a handler"));
  assertEquals(process.drainsInMs, 0);
  await test.advance(1);
  node.on("wait", () => new Promise(() => {}));
  await test.deliver({ type: "wait", msg_id: 2 });
  assertEquals(process.drainsInMs, 0);
  node.after(2, () => fired.push("with a handler"));
  assertEquals(process.drainsInMs, 3);
  await test.advance(5);
  assertEquals([fired, test.violations], [["with a handler"], []]);
  process.start();
  assertEquals(process.hasUnfinishedWork, false);
});

Deno.test("ProcessObserver: waits for a thenable's microtasks, but doesn't call it", () => {
  const test = new TestProcess();
  test.observer.trackResult({ then: () => assert(false) }, () => "a thenable");
  assertEquals(
    [test.continuations, test.process.hasUnfinishedWork],
    [1, false],
  );
});

Deno.test("ProcessObserver: finds a timer that belongs to no RPC and no work, also after others have ended", async () => {
  const test = await TestProcess.start();
  const cancels = [
    test.node.every(1, () => {}),
    test.node.after(1, () => {}),
    test.node.after(9, () => {}),
  ];
  test.node.after(1, () => {});
  await test.advance(1);
  for (const cancel of [...cancels, ...cancels]) cancel();
  await test.deliver({ type: "a" });
  assertEquals(test.violations, []);
  test.nodeOptions.clock?.setTimer(() => {}, 100);
  await test.deliver({ type: "a" });
  assertEquals(test.violations.length, 1);
});

Deno.test("ProcessObserver: a callback takes `callbackMs`, and a timeout extends the turn", async () => {
  const test = await TestProcess.start();
  test.process.callbackMs = 1;
  test.rpc(10);
  await test.advance(10);
  assertEquals([test.process.clock.nowMs, test.continuations], [11, 1]);
});

Deno.test("ProcessObserver: the fault `throw` affects callbacks, but not promises", async () => {
  const test = await TestProcess.start();
  test.process.throwProbability = 1;
  const reply = test.node.rpc("n1", { type: "ask" });
  await test.deliver({ type: "ask_ok", in_reply_to: 1 });
  await reply;
  assertEquals(test.rareEvents, []);
  await test.deliver({ type: "ask_ok", in_reply_to: test.rpc() });
  assertEquals(test.rareEvents, ["callback throws"]);
});
