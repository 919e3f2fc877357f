/** The checks of a node's timeouts. */
import { PlayedProcess } from "./oracle.ts";

/** Lets an RPC time out whose deadline is at 110 ms. */
function timeOutIn(state: Partial<PlayedProcess>): PlayedProcess {
  const process = new PlayedProcess({
    reapIntervalMs: 4,
    inputCheckMs: 2,
    inputGraceMs: 3,
  });
  const rpc = process.send(1);
  Object.assign(process, state);
  process.timeOut(rpc);
  return process;
}

Deno.test("reaps: no timeout comes before the deadline, or in the grace period of a readable reply", () => {
  timeOutIn({ nowMs: 109 }).expect(
    "never-early: RPC 1 timed out 1 ms before its deadline",
  );
  timeOutIn({ nowMs: 110 }).expect();
  timeOutIn({ nowMs: 112, hasUnreadReply: true }).expect(
    "never-early: RPC 1 timed out while its reply could be read",
  );
  timeOutIn({ nowMs: 113, hasUnreadReply: true }).expect();
});

Deno.test("reaps: a timeout may be late by the interval, a check for input, 1 ms and any hold-up", () => {
  timeOutIn({ nowMs: 117 }).expect();
  timeOutIn({ nowMs: 118 }).expect(
    "exactly-once: RPC 1 timed out 8 ms late for no reason",
  );
  timeOutIn({ nowMs: 118, heldUpUntilMs: 111 }).expect();
});

Deno.test("reaps: timeouts are ordered by deadline, and then by id", () => {
  const process = new PlayedProcess();
  const rpcs = [
    process.send(2, 1),
    process.send(1, 1),
    process.send(3, 0),
    process.send(0, 1),
  ];
  process.nowMs = 101;
  for (const rpc of rpcs) process.timeOut(rpc);
  process.expect(
    "in-order: RPC 1, due at 101, timed out after RPC 2, due at 101",
    "in-order: RPC 3, due at 100, timed out after RPC 1, due at 101",
  );
});

Deno.test("reaps: a report has the count, and the oldest age at some time in the turn", () => {
  function report(count: number, oldestAgeMs: number): PlayedProcess {
    const process = new PlayedProcess();
    const first = process.send(1);
    const second = process.send(2);
    process.nowMs = 110;
    process.timeOut(first, 3);
    process.nowMs = 113;
    process.timeOut(second);
    process.oracle.onReapReport({ count, oldestAgeMs, remaining: 0 });
    process.endTurn();
    process.endTurn();
    return process;
  }
  const truth = "but 2 timed out, the oldest of 10 to 13 ms";
  for (const ageMs of [9.99, 13.01]) report(2, ageMs).expect();
  for (const ageMs of [9, 14]) {
    report(2, ageMs).expect(
      `reported: \`onReap\` got 2 RPCs, the oldest of ${ageMs} ms, ${truth}`,
    );
  }
  report(1, 10).expect(
    `reported: \`onReap\` got 1 RPCs, the oldest of 10 ms, ${truth}`,
  );
});

Deno.test("reaps: every timeout is reported by the end", () => {
  const process = timeOutIn({ nowMs: 110 });
  process.endRun({ registered: 1, reaped: 1 });
  process.expect(
    "reported: `onReap` was never called for 1 RPCs that timed out",
  );
});

Deno.test("reaps: a turn may take 2 ms and eight more callbacks", () => {
  const process = new PlayedProcess();
  let id = 0;
  for (const count of [12, 13]) {
    for (let i = 0; i < count; i++) process.timeOut(process.send(id++, 0), 0.5);
    process.endTurn();
  }
  process.expect("no-long-stalls: 13 RPCs timed out in one turn of 6.5 ms");
});

Deno.test("reaps: a turn that leaves expired RPCs behind is a rare event", () => {
  const process = new PlayedProcess();
  const rpc = process.send(1);
  process.send(2);
  process.timers.all = 1;
  process.nowMs = 111;
  process.timeOut(rpc);
  process.endTurn();
  process.endTurn();
  process.expect("reap cut by its slice");
});
