/** The search for the first wrong reply, on a fake playback. */
import { assert, assertEquals } from "@std/assert";
import type { Playback } from "../../../playground/worker/playback.ts";
import { goToFirstBreak } from "../../../playground/worker/first_break.ts";

Deno.test("first break: only steps with a reply are checked, and a repeat that never fails ends the search", async () => {
  const events = [
    { e: "send", body: { e: "complete" } },
    { e: "complete" },
    { e: "recv" },
  ];
  const checkedSteps: number[] = [];
  const simulation = {
    steps: 0,
    history: [{ invokedAt: 0, completedAt: 1 }],
    get result() {
      return this.steps === events.length ? {} : undefined;
    },
    snapshot() {
      return { events: this.steps };
    },
    verdicts(recordedHistory?: unknown) {
      if (recordedHistory) return [{ outcome: "fail" }];
      checkedSteps.push(this.steps);
      return [];
    },
  };
  const trace = events.map((event) => JSON.stringify(event));
  const playback = { simulation, trace } as unknown as Playback;
  const found = await goToFirstBreak(playback, (point) => {
    if ("step" in point) simulation.steps = point.step;
    assert(simulation.steps <= events.length, "it goes beyond the end");
    return Promise.resolve();
  }, 0);
  assertEquals([found, checkedSteps], [undefined, [2]]);
});
