import { assertEquals } from "@std/assert";
import { NodeLog } from "../../../lib/core/node/node_log.ts";
import { Timers } from "../../../lib/core/node/timers.ts";

function create() {
  const due: (() => void)[] = [];
  const events: string[] = [];
  const clock = {
    now: () => 0,
    setTimer(fn: () => void, ms: number) {
      due.push(fn);
      return () => events.push(`cancel ${ms}`);
    },
  };
  const log = new NodeLog((_level, text) => events.push(text), () => {});
  return { timers: new Timers(clock, log), due, events };
}

Deno.test("timers: one that has fired or was cancelled is forgotten", () => {
  const { timers, due, events } = create();
  timers.after(1, () => {});
  due[0]!();
  timers.after(2, () => {})();
  timers.stop();
  assertEquals(events, ["cancel 2"]);
});

Deno.test("timers: periodic work that was stopped before init never starts", () => {
  const { timers, due } = create();
  timers.every(1, () => {})();
  timers.start();
  assertEquals(due, []);
});

Deno.test("timers: a failure of periodic work is logged as such", () => {
  const { timers, due, events } = create();
  timers.every(1, () => {
    throw "oops";
  });
  timers.start();
  due[0]!();
  assertEquals(events, ["periodic work failed: oops"]);
});
