/** The model of a node's RPCs, driven step by step. */
import { assertEquals, assertThrows } from "@std/assert";
import type { Body } from "../../../lib/core/rpc/message.ts";
import { onAbort } from "../../../lib/util/on_abort.ts";
import { RpcError } from "../../../lib/util/errors.ts";
import { PlayedProcess } from "./oracle.ts";

Deno.test("oracle: knows the pending RPCs, their limit, and when the last must have ended", () => {
  const process = new PlayedProcess({
    maxPending: 1,
    reapIntervalMs: 1,
    inputGraceMs: 2,
    inputCheckMs: 4,
  });
  const { oracle } = process;
  assertEquals(oracle.maxDrainMs, 0);
  const rpcs = [process.send(1, 30), process.send(2, 10)];
  process.expect("bounded: RPC 2 was sent with 1 pending (limit: 1)");
  assertEquals([oracle.listPending(), oracle.maxDrainMs], [rpcs, 37]);
  process.nowMs = 110;
  assertEquals(oracle.hasOverdueRpc, false);
  process.nowMs = 111;
  assertEquals(oracle.hasOverdueRpc, true);
});

Deno.test("oracle: classifies and counts the replies that settle nothing", () => {
  const process = new PlayedProcess();
  const rpc = process.send(1);
  process.timeOut(process.send(2, 0));
  process.oracle.onReapReport({ count: 1, oldestAgeMs: 0, remaining: 1 });
  process.receiveReply(1, "n3");
  process.receiveReply(1);
  assertEquals(
    process.oracle.onRpcSettled(rpc, undefined, rpc.answer, 0),
    "replied",
  );
  for (const id of [1, 2, 3]) process.receiveReply(id);
  process.receiveReply(2, "n3");
  process.endRun({
    registered: 2,
    replied: 1,
    reaped: 1,
    stray: 2,
    duplicate: 1,
    late: 1,
    unknown: 1,
  });
  process.expect(
    "stray reply",
    "duplicate reply",
    "late reply",
    "unknown reply",
  );
  assertThrows(
    () =>
      process.oracle.onReply(
        { src: "n2", dest: "n1", body: { type: "ok" } },
        5,
      ),
    TypeError,
    "A reply must have 'in_reply_to'",
  );
});

Deno.test("oracle: notes replies from the deadline on, and refuses one that is older than its RPC", () => {
  const process = new PlayedProcess();
  for (const id of [1, 2, 3]) process.send(id, id);
  process.nowMs = 102;
  process.receiveReply(1);
  process.receiveReply(2);
  process.receiveReply(3, "n2", 4);
  process.expect(
    "reply past the deadline",
    "reply on the deadline",
    "fresh-ids: RPC 3 to n2 is settled by the reply to an earlier RPC with the same number: use another 'firstMsgId' after each restart",
  );
});

Deno.test("oracle: a reply's callback is called in the same turn, once", () => {
  const process = new PlayedProcess();
  const rpc = process.send(1);
  process.receiveReply(1);
  process.endTurn({ pendingCount: 1 });
  process.endTurn();
  process.expect(
    "exactly-once: RPC 1 got its reply, but its callback was not called",
    "nothing-leaks: the node counts 1 pending RPCs instead of 0",
  );
  process.oracle.onRpcSettled(rpc, undefined, rpc.answer, 0);
  process.oracle.onRpcSettled(rpc, undefined, rpc.answer, 0);
  process.expect(
    "exactly-once: the callback of RPC 1 was called a second time",
  );
});

Deno.test("oracle: a callback gets the reply or the error that has arrived", () => {
  function settle(body: Body, error?: RpcError, reply?: Body): PlayedProcess {
    const process = new PlayedProcess();
    const rpc = process.send(1);
    process.oracle.onReply({ src: "n2", dest: "n1", body }, 5);
    process.oracle.onRpcSettled(rpc, error, reply, 0);
    return process;
  }
  const ok = { type: "ok", in_reply_to: 1, code: 11 };
  const refusal = { ...ok, type: "error" };
  const wrong =
    "exactly-once: the callback of RPC 1 was not called with the reply that had arrived";
  settle(refusal, new RpcError(11, "busy")).expect();
  settle(refusal, new RpcError(12, "bad")).expect(wrong);
  settle(refusal, undefined, refusal).expect(wrong);
  settle(ok, new RpcError(11, "busy")).expect(wrong);
  for (const reply of [undefined, refusal, { ...ok, in_reply_to: 2 }]) {
    settle(ok, undefined, reply).expect(wrong);
  }
});

Deno.test("oracle: only a signal or closing may cancel an RPC", () => {
  const process = new PlayedProcess();
  const cancel = (id: number, signal?: AbortSignal) =>
    process.oracle.onRpcSettled(
      process.send(id, 10, signal),
      new RpcError(13, "gone"),
      undefined,
      0,
    );
  process.oracle.onRpcSettled(process.send(1), undefined, { type: "ok" }, 0);
  cancel(2);
  process.expect(
    "replies-checked: RPC 1 to n2 was settled by a message that is not its reply",
    'replies-checked: RPC 2 to n2 failed with "gone", which nobody sent',
  );
  cancel(3, AbortSignal.abort());
  process.oracle.onClose();
  assertEquals(cancel(4), "cancelled");
  process.endRun({ registered: 4, cancelled: 4 });
  process.expect();
});

Deno.test("oracle: a signal keeps no listener after its last RPC", () => {
  const process = new PlayedProcess();
  const { signal } = new AbortController();
  onAbort(signal, () => {}); // other work
  onAbort(signal, () => {});
  process.oracle.onClose();
  const last = process.send(3, 0, signal);
  process.timeOut(process.send(1, 0, signal));
  process.timeOut(process.send(2, 0, new AbortController().signal));
  process.endTurn();
  process.expect();
  process.timeOut(last);
  process.endTurn();
  process.endTurn();
  process.expect(
    "nothing-leaks: a signal has 1 listeners although all its RPCs have ended",
  );
});

Deno.test("oracle: each reap may wait for input for the grace period and one more ms", () => {
  const process = new PlayedProcess({ inputGraceMs: 5 });
  process.send(1, 0);
  process.send(2, 50);
  for (const nowMs of [100, 106, 107]) {
    process.nowMs = nowMs;
    process.oracle.onWaitForInput();
  }
  process.oracle.onReapReport({ count: 0, oldestAgeMs: 0, remaining: 2 });
  process.oracle.onWaitForInput();
  process.expect(
    "bounded: an RPC that expired 7 ms ago still waits for input (limit: 5 ms)",
  );
});

Deno.test("oracle: pending RPCs need a timer, unless the process is held up", () => {
  const process = new PlayedProcess();
  process.send(1);
  process.timers = { all: 1, periodic: 1, immediate: 0 };
  process.endTurn();
  process.heldUpUntilMs = process.nowMs;
  process.endTurn();
  process.expect("exactly-once: no timer is set while 1 RPCs are pending");
});

Deno.test("oracle: a timer may remain without a pending RPC only around a reap", () => {
  const process = new PlayedProcess();
  process.timers = { all: 2, periodic: 0, immediate: 1 };
  process.timeOut(process.send(1, 0));
  process.endTurn();
  process.expect();
  process.endTurn();
  process.expect("in-proportion: 2 timers are set while 0 RPCs are pending");
  process.isCatchingUp = true;
  process.endTurn();
  process.expect();
});

Deno.test("oracle: two timers per RPC may fire in vain, or any number with a reap interval", () => {
  function wakeThrice(reapIntervalMs: number): PlayedProcess {
    const process = new PlayedProcess({ reapIntervalMs });
    process.timeOut(process.send(1, 0));
    process.endTurn({ byTimer: true });
    for (let i = 0; i < 3; i++) process.endTurn({ byTimer: true });
    return process;
  }
  wakeThrice(0).expect(
    "in-proportion: 3 timers fired in vain, with 1 RPCs sent",
  );
  wakeThrice(1).expect();
});

Deno.test("oracle: at the end nothing is pending, and the node's counters are right", () => {
  const process = new PlayedProcess();
  process.oracle.onInvalidLine();
  process.oracle.onCallbackError();
  process.endRun({ pending: 1, reaped: 1, late: 1 });
  process.expect(
    "callback throws",
    "nothing-leaks: the node still counts 1 pending RPCs at the end",
    "exactly-once: the node's counter 'reaped' is 1, not 0",
    "replies-checked: the node's counter 'late' is 1, not 0",
    "bad-input: 1 lines were invalid, but the node counted only 0",
    "failures-contained: 1 callbacks threw, but the node counted only 0 failures",
  );
});

Deno.test("oracle: at the end, an open node may have RPCs that need not have timed out", () => {
  const limits = { reapIntervalMs: 1, inputGraceMs: 2, inputCheckMs: 4 };
  const process = new PlayedProcess(limits);
  const endRun = () => process.endRun({ registered: 1, pending: 1 });
  const neverEnded =
    "exactly-once: the node still counts 1 pending RPCs at the end: RPC 1 to n2 never ended";
  process.send(1, 10);
  process.nowMs += 17;
  endRun();
  process.expect();
  process.nowMs += 1;
  endRun();
  process.expect(neverEnded);
  process.nowMs -= 18;
  process.oracle.onClose();
  endRun();
  process.expect(neverEnded);
});

Deno.test("oracle: the counters of replies are compared only within 16,384 messages", () => {
  function endAfter(id: number): PlayedProcess {
    const process = new PlayedProcess();
    process.send(id);
    process.nowMs += 11;
    process.endRun({ registered: 1, unknown: 1 });
    return process;
  }
  const neverEnded = (id: number) =>
    `exactly-once: the node still counts 0 pending RPCs at the end: RPC ${id} to n2 never ended`;
  endAfter(16_384).expect(
    neverEnded(16_384),
    "replies-checked: the node's counter 'unknown' is 1, not 0",
  );
  endAfter(16_385).expect(neverEnded(16_385));
});
