import { assert, assertEquals } from "@std/assert";
import { RealTimers } from "../../../lib/testing/unit/real_timers.ts";

Deno.test("RealTimers: a timer gets its arguments, and is forgotten once it fires or is cleared", async () => {
  const timers = new RealTimers();
  const fired = timers.run(() =>
    new Promise((resolve) => {
      clearTimeout(setTimeout(resolve, 0, "cleared"));
      setTimeout(resolve, 0, "fired");
    })
  );
  assertEquals(timers.pendingDelays.size, 1);
  assertEquals([await fired, timers.pendingDelays.size], ["fired", 0]);
});

Deno.test("RealTimers: patches setTimeout only once", () => {
  new RealTimers();
  const patched = setTimeout;
  new RealTimers();
  assert(setTimeout === patched);
});
