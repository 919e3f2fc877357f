/** The limits on a program's thread. A fake channel lets their time pass at once. */
import { assert, assertEquals, assertThrows } from "@std/assert";
import {
  EndlessLoop,
  Unsupported,
} from "../../../../lib/tools/process/guest.ts";
import {
  Channel,
  type Launch,
  Turn,
  Value,
} from "../../../../lib/tools/process/wasi/channel.ts";
import { Scheduler } from "../../../../lib/tools/process/wasi/scheduler.ts";
import { Thread } from "../../../../lib/tools/process/wasi/thread.ts";
import { test } from "../../../support/permissions.ts";
import { replaced } from "../../../support/replaced.ts";

/** Returns a thread that never gives up its turn, and the time for which the test has waited. */
function stuckThread(onCheck = (_channel: Channel, _ms: number) => {}) {
  const thread = Thread.take();
  const waited = { ms: 0 };
  Object.assign(thread.channel, {
    pass() {},
    waitWhile(_: Turn, ms: number) {
      onCheck(thread.channel, waited.ms += ms);
      return false;
    },
  });
  Object.defineProperty(thread.channel, "turn", { value: Turn.program });
  return { thread, waited };
}

test("wasi thread: it is ended 5 s after its last system call, and not used again", async () => {
  await Thread.prepare();
  const { thread, waited } = stuckThread((channel, ms) =>
    channel.set(Value.calls, Math.min(ms, 7000))
  );
  const error = assertThrows(
    () => thread.resume("advice"),
    EndlessLoop,
    "computes for 5 s without a system call",
  );
  assertEquals(
    [error.nextStep, waited.ms, thread.isRunning],
    ["advice", 12_000, false],
  );
  thread.kill();
  assertEquals(waited.ms, 12_000);
  thread.release();
  await Thread.prepare();
  const next = Thread.take();
  assertEquals([next === thread, next.isRunning], [false, false]);
  next.release();
  assert(Thread.take() === next);
  next.release();
});

test("wasi thread: it is ended if it ignores a kill, or doesn't start", () => {
  const { thread, waited } = stuckThread();
  thread.kill();
  assertEquals([waited.ms, thread.isRunning], [5000, false]);
  const error = assertThrows(
    () => thread.launch({} as Launch),
    Unsupported,
    "got no thread within 60 s",
  );
  assertEquals(error.nextStep, "");
});

test("wasi channel: a program passes its turn and waits, and a late notification doesn't end a wait", () => {
  const channel = new Channel();
  const results = ["ok", "timed-out", "ok"];
  const wait = () => {
    if (results.length === 1) channel.pass(Turn.program);
    return results.shift();
  };
  using _ = replaced<object>(Atomics, { wait });
  assertEquals(channel.waitWhile(Turn.starting, 1), false);
  new Scheduler(channel).wait(7);
  assertEquals(
    [results, channel.turn, channel.get(Value.untilNs)],
    [[], Turn.program, 7],
  );
});
