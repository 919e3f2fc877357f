import { assert, assertEquals, assertThrows } from "@std/assert";
import { TextLineStream } from "../../../../lib/core/stdio/text_line_stream.ts";
import { toEnvelope } from "../../../../lib/testing/sim/cluster/envelope.ts";
import {
  type Ending,
  ENDINGS,
} from "../../../../lib/testing/sim/cluster/pipes.ts";
import { MAX_DELAY_MS } from "../../../../lib/util/clock.ts";
import { envelope, pendingRpc, ScriptedRandom } from "./fakes.ts";
import { TestProcess } from "./test_process.ts";

const LAST = toEnvelope({
  src: "n1",
  dest: "n0",
  body: { type: "last", msg_id: 0 },
});

/** Starts a process on pipes that have no delays. */
async function startOnPipes() {
  const random = new ScriptedRandom({ chances: [false, false] }); // no CRLF, no mark
  random.usually = true;
  const bytes = { lines: () => new TextLineStream() };
  const test = await TestProcess.start({ random, bytes });
  const endBy = (ending: Ending) => random.ints = [ENDINGS.indexOf(ending)];
  return { test, process: test.process, random, endBy };
}

Deno.test("NodeProcess: is slow if messages or callbacks take time", () => {
  const stateWith = (costs: object) =>
    Object.assign(new TestProcess().process, costs).snapshot().state;
  assertEquals([{}, { messageMs: 1 }, { callbackMs: 1 }].map(stateWith), [
    "up",
    "slow",
    "slow",
  ]);
});

Deno.test("NodeProcess: a crash loses the input, the timers, the RPCs and the pause", async () => {
  const test = await TestProcess.start();
  const { process } = test;
  test.rpc();
  process.turns.pause();
  await test.deliver({ type: "before" });
  assertEquals([process.snapshot().unread, process.turns.wasPaused], [1, true]);
  process.crash();
  process.crash();
  await test.deliver({ type: "after" });
  assertEquals(process.snapshot(), {
    id: "n0",
    state: "down",
    incarnation: 1,
    clockMs: 0,
    clockRate: 1,
    wallOffsetMs: 0,
    unread: 0,
    pending: [],
    ended: [],
  });
  assertEquals(
    [
      process.isPaused,
      process.turns.wasPaused,
      process.timers.size,
      process.drainsInMs,
    ],
    [false, false, 0, 0],
  );
  process.checkDrained();
  assertEquals(test.violations, []);
  assertEquals(test.rareEvents, ["crash with RPCs pending"]);
});

Deno.test("NodeProcess: a crashed node can neither send nor set timers", async () => {
  const test = await TestProcess.start();
  const { process, node: crashed } = test;
  process.show(() => "old");
  process.kill();
  crashed.send("n1", { type: "a" });
  crashed.after(1, () => {});
  process.start();
  crashed.send("n1", { type: "b" });
  crashed.after(1, () => {})();
  crashed.after(1, () => {});
  assertEquals([test.sent, test.rareEvents, process.timers.size], [[], [], 0]);
  const snapshot = process.snapshot();
  assertEquals(
    ["shown", "shownError", "reapsAtMs"].filter((key) => key in snapshot),
    [],
  );
});

Deno.test("NodeProcess: loses its disk only at the next start", () => {
  const { process } = new TestProcess();
  const wipedAt: number[] = [];
  process.journal.wipe = () => void wipedAt.push(process.incarnation);
  process.start();
  process.losesDisk = true;
  process.start();
  process.start();
  assertEquals(wipedAt, [3]);
});

Deno.test("NodeProcess: a reply that arrives during a pause beats the RPC's timeout", async () => {
  const random = new ScriptedRandom({ chances: [true] }); // the timer goes first
  const plain = await TestProcess.start({ random });
  for (const test of [plain, (await startOnPipes()).test]) {
    const { process } = test;
    const reply = test.node.rpc("n1", { type: "ask" }, { timeoutMs: 10 });
    process.turns.pause();
    process.arrive(envelope("junk", { garbled: true }));
    await test.deliver({ type: "ask_ok", in_reply_to: 1 });
    const rpcs = [
      pendingRpc(1, "n1"),
      pendingRpc(2, "n1"),
      pendingRpc(1, "n2"),
    ];
    assertEquals(rpcs.map((rpc) => process.io.hasUnreadReply(rpc)), [
      true,
      false,
      false,
    ]);
    await test.advance(20);
    process.turns.resume();
    assertEquals(
      [process.heldUpUntilMs(), test.rareEvents],
      [20, [
        "pause across a deadline",
      ]],
    );
    await test.advance(100);
    assertEquals([
      (await reply).type,
      process.io.isExpiryDeferred,
      test.violations,
    ], [
      "ask_ok",
      false,
      [],
    ]);
  }
});

Deno.test("NodeProcess: is held up by work and by pauses, but not while it keeps up", async () => {
  const test = await TestProcess.start();
  const { process } = test;
  process.turns.resume();
  assertEquals(
    [process.heldUpUntilMs(), process.io.isWriting, process.io.isCatchingUp],
    [-Infinity, false, false],
  );
  process.messageMs = 3;
  await test.deliver({ type: "a" });
  await test.advance(10);
  assertEquals(process.heldUpUntilMs(), 3);
  process.turns.pause();
  process.turns.resume();
  assertEquals([process.heldUpUntilMs(), test.rareEvents], [10, []]);
});

Deno.test("NodeProcess: counts a request before init", async () => {
  const test = new TestProcess();
  await test.deliver({ type: "early", msg_id: 1 });
  assertEquals(
    [test.rareEvents, test.violations],
    [["request before init"], []],
  );
});

Deno.test("NodeProcess: a timer's delay must be one that a real timer keeps", () => {
  const { nodeOptions: { clock }, violations } = new TestProcess();
  const invalid = [-1, 0.5, 2 ** 31];
  for (const ms of [0, MAX_DELAY_MS, 2 ** 31 - 1, ...invalid]) {
    clock?.setTimer(() => {}, ms);
  }
  assertEquals(
    violations,
    invalid.map((ms) =>
      `in-proportion: the node set a timer with an invalid delay: ${ms}`
    ),
  );
});

Deno.test("NodeProcess: an error that escapes the node is a violation", async () => {
  const test = await TestProcess.start();
  const fail = () => {
    throw new Error("oops");
  };
  test.node.receive = fail;
  test.process.arrive(envelope("junk"));
  test.process.arrive(LAST);
  test.nodeOptions.clock?.setTimer(fail, 0);
  test.time.runTo(0);
  assertEquals(test.violations, [
    "mistake receive: the node threw Error: oops at junk",
    `mistake receive: the node threw Error: oops at ${LAST.line}`,
    "failures-contained: a timer of the node threw Error: oops",
  ]);
});

Deno.test("NodeProcess: the user's `onReap` still gets its reports", async () => {
  const counts: number[] = [];
  const test = await TestProcess.start({
    nodeOptions: { onReap: ({ count }) => counts.push(count) },
  });
  test.rpc();
  await test.advance(10);
  assertEquals([counts, test.violations], [[1], []]);
});

Deno.test("NodeProcess: on pipes, `stop` ends even a paused process in each way", async () => {
  for (const ending of ENDINGS) {
    const { test, process, endBy } = await startOnPipes();
    process.turns.pause();
    endBy(ending);
    process.stop(LAST);
    process.stop(LAST);
    await test.advance(0);
    process.checkEnded();
    assertEquals([process.node, test.violations], [undefined, []]);
    assertEquals(test.sent.length, ending === "end of input" ? 1 : 0);
  }
});

Deno.test("NodeProcess: on pipes, a crash may ask the process to end, but a second one kills it", async () => {
  const { process } = await startOnPipes();
  process.crash();
  assert(process.node && !process.isListening);
  process.crash();
  assertEquals(process.node, undefined);
});

Deno.test("NodeProcess: on pipes, a process that doesn't end is reported once it is overdue and running", async () => {
  const { test, process, endBy } = await startOnPipes();
  test.node.close = () => new Promise(() => {});
  endBy("SIGTERM");
  process.crash();
  process.checkEndedIfOverdue();
  await test.advance(4000);
  process.turns.pause();
  process.checkEndedIfOverdue();
  assertEquals(test.violations, []);
  process.turns.resume();
  process.checkEndedIfOverdue();
  assertEquals(test.violations, [
    'every-line: the process did not end after "SIGTERM"',
  ]);
});

Deno.test("NodeProcess: on pipes, a timer that outlives the process is a violation", async () => {
  const { test, process } = await startOnPipes();
  test.nodeOptions.clock?.setTimer(() => {}, 1000);
  process.crash();
  await test.advance(0);
  assert(
    test.violations.includes(
      "every-line: after the process had ended, timers of the node were still set",
    ),
  );
});

Deno.test("NodeProcess: on pipes, a timeout waits while the process looks for input", async () => {
  const { test, process } = await startOnPipes();
  const reply = test.node.rpc("n1", { type: "ask" }, { timeoutMs: 10 }).catch(
    () => "timeout",
  );
  assert(process.io.isWriting);
  await test.advance(0);
  test.time.runTo(10_000); // fires the timer, but doesn't end its turn
  assertEquals(
    [process.io.isCatchingUp, process.io.isExpiryDeferred],
    [true, true],
  );
  await test.advance(48);
  assertEquals(
    [process.io.isCatchingUp, await reply, test.violations],
    [false, "timeout", []],
  );
});

Deno.test("NodeProcess: on pipes, a killed node's messages are not even refused", async () => {
  const { test, process } = await startOnPipes();
  test.refuses = true;
  assertThrows(() => test.rpc(), Error, "the output is full, as planned");
  process.kill();
  test.rpc();
  await test.advance(0);
  assertEquals(test.sent, []);
});

Deno.test("NodeProcess: on pipes, unwritten output holds the process up only once it stops reading", async () => {
  const random = new ScriptedRandom({ ints: [1] }); // stdout is read byte by byte
  const bytes = { lines: () => new TextLineStream(), maxOutputBytes: 400 };
  const test = await TestProcess.start({ random, bytes });
  test.node.on("big", () => {
    random.ints = Array(50).fill([Infinity, 0]).flat(); // each byte takes 1 ms
    return { text: "a".repeat(250) };
  });
  await test.advance(5);
  assertEquals(test.process.heldUpUntilMs(), 0);
  await test.deliver({ type: "big", msg_id: 2 });
  await test.deliver({ type: "other", in_reply_to: 9 });
  await test.advance(2);
  assertEquals(test.process.heldUpUntilMs(), 7);
});

Deno.test("NodeProcess: a line that is cut to nothing doesn't count as invalid", async () => {
  const test = await TestProcess.start();
  test.process.arrive(envelope("", { garbled: true }));
  await test.advance(0);
  assertEquals(
    [test.violations, test.process.snapshot().stats],
    [[], test.node.stats()],
  );
});
