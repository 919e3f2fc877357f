/** The unreliable target of the RPCs in the workload `callbacks`. */
import { assert, assertEquals } from "@std/assert";
import type { Body, Message } from "../../../../lib/core/rpc/message.ts";
import {
  AIMED_PHASE_MS,
  CallbackTarget,
} from "../../../../lib/testing/maelstrom/workloads/callback_target.ts";

/** A clock that runs its timers when it is advanced. */
function clockAt(startMs: number) {
  let nowUs = startMs * 1000;
  const timers: { us: number; run: () => void }[] = [];
  return {
    nowUs: () => nowUs,
    schedule(us: number, run: () => void) {
      timers.push({ us, run });
      timers.sort((a, b) => a.us - b.us);
      return () => {};
    },
    advanceTo(ms: number) {
      while (timers[0] && timers[0].us <= ms * 1000) {
        const timer = timers.shift()!;
        nowUs = timer.us;
        timer.run();
      }
      nowUs = ms * 1000;
    },
  };
}

/** Sends a request from n1, and returns all replies that it will ever get. */
function ask(target: CallbackTarget, body: Body, atMs = 1000): Message[] {
  const replies: Message[] = [];
  const clock = clockAt(atMs);
  target.receive(
    { src: "n1", dest: target.id, body },
    clock,
    (reply) => replies.push(reply),
  );
  clock.advanceTo(atMs + 10_000);
  return replies;
}

const echo = (id: number) => ({ type: "echo", echo: id, msg_id: id });

Deno.test("callback target: its id is unused, and never the samples' n2", () => {
  const clusters = [["n1"], ["n3", "n4"], ["a", "b", "c"]];
  assertEquals(clusters.map((ids) => new CallbackTarget(ids, 1).id), [
    "n3",
    "n5",
    "n4",
  ]);
});

Deno.test("callback target: a node's first RPCs are lost, answered, and slowly refused", () => {
  const target = new CallbackTarget(["n1"], 1);
  const reply = (body: Body) => [{ src: "n3", dest: "n1", body }];
  assertEquals(ask(target, echo(0)), []);
  assertEquals(
    ask(target, echo(1)),
    reply({ type: "echo_ok", echo: 1, in_reply_to: 1 }),
  );
  assertEquals(
    ask(target, echo(2)),
    reply({
      type: "error",
      code: 10,
      text: "refused by the test",
      in_reply_to: 2,
    }),
  );
  assertEquals(
    [...target.rpcs.values()],
    [
      { msgId: 0, repliedAt: [], isRefused: false },
      { msgId: 1, repliedAt: [1000], isRefused: false },
      { msgId: 2, repliedAt: [1700], isRefused: true },
    ],
  );
});

Deno.test("callback target: repeats, other types and messages without a msg_id get no reply", () => {
  const target = new CallbackTarget(["n1"], 1);
  const bodies = [
    echo(0),
    echo(0),
    { ...echo(1), type: "other" },
    { type: "echo", echo: 2 },
  ];
  assertEquals(bodies.flatMap((body) => ask(target, body)), []);
  assertEquals([...target.rpcs.keys()], [0, 2]);
});

Deno.test("callback target: repeated and late replies begin 2.5 s after the first RPC", () => {
  function delaysAt(atMs: number): Set<string> {
    const target = new CallbackTarget(["n1"], 1);
    ask(target, echo(0), 1000);
    for (let id = 1; id < 40; id++) ask(target, echo(id), atMs);
    return new Set(
      [...target.rpcs.values()].map(({ repliedAt }) =>
        repliedAt.map((at) => at - atMs).join()
      ),
    );
  }
  assertEquals(delaysAt(3499), new Set(["", "0", "700"]));
  assertEquals(delaysAt(3500), new Set(["", "0", "700", "0,100", "3100"]));
});

/** Returns a target that aims at the reaper, and has got 100 RPCs at 0 ms besides its first three. */
function aiming() {
  const target = new CallbackTarget(["n1"], 1, { aimsAtReaper: true });
  const clock = clockAt(0);
  for (let id = 0; id < 103; id++) {
    target.receive(
      { src: "n1", dest: target.id, body: echo(id) },
      clock,
      () => {},
    );
  }
  const replyTimes = () =>
    [...target.rpcs.values()].slice(3).flatMap(({ repliedAt }) => repliedAt);
  return { target, clock, replyTimes };
}

Deno.test("callback target: aimed replies cover the moment of the deadline, and the next scan", () => {
  const { clock, replyTimes } = aiming();
  clock.advanceTo(10_000);
  const times = replyTimes();
  assertEquals(times.length, 100);
  assert(times.every((ms) => ms > 1990 && ms < 3000));
  assert(times.some((ms) => Math.abs(ms - 2000) < 5));
  assert(times.some((ms) => ms > 2500));
});

Deno.test("callback target: a pause gets some overdue replies at once, and no reply comes early or twice", () => {
  const { target, clock, replyTimes } = aiming();
  clock.advanceTo(1900);
  target.replyDuringPause();
  assertEquals(replyTimes(), []);
  clock.advanceTo(2100);
  const before = replyTimes().length;
  target.replyDuringPause();
  const sent = replyTimes().length - before;
  assert(sent > 0 && sent < (100 - before) / 2, `${sent} replies`);
  clock.advanceTo(10_000);
  assertEquals(replyTimes().length, 100);
});

Deno.test("callback target: after the aimed phase, all callbacks must expire", () => {
  const { target } = aiming();
  assertEquals(ask(target, echo(200), AIMED_PHASE_MS - 1).length, 1);
  assertEquals(ask(target, echo(201), AIMED_PHASE_MS), []);
});
