/** When the workload's checker runs. */
import { assertEquals } from "@std/assert";
import { Checker } from "../../../playground/worker/checker.ts";
import type { ShownRun } from "../../../playground/worker/shown_run.ts";

/** Returns a checker for a run that has had a number of operations, and counts its checks. */
function create(operations: number) {
  const simulation = {
    history: { length: operations },
    result: undefined as unknown,
    nowMs: 10,
    checks: 0,
    verdicts() {
      this.checks++;
      return [{ outcome: "fail" }];
    },
  };
  const trace = ['{"e":"complete"}', '{"e":"send"}'];
  const run = {
    isPast: false,
    playback: { simulation, trace },
    state: { operations, events: 2 },
  };
  return { checker: new Checker(run as unknown as ShownRun), simulation, run };
}

Deno.test("checker: with over 2000 operations, it waits for permission, and then runs once for each time", () => {
  const { checker, simulation } = create(2001);
  const update = (mayBeLong: boolean) => {
    checker.update({ mayBeLong });
    return [simulation.checks, checker.isDue];
  };
  assertEquals(
    [update(false), update(true), update(true), update(false)],
    [[0, true], [1, false], [1, false], [1, false]],
  );
  checker.forgetLater();
  assertEquals(update(true), [2, false]);
  simulation.result = {};
  assertEquals(update(false), [3, false]);
});

Deno.test("checker: it neither runs nor asks for a search while the simulation is at another step", () => {
  const { checker, simulation, run } = create(2000);
  assertEquals([checker.needsSearch, checker.isDue], [false, false]);
  checker.update({});
  assertEquals(checker.needsSearch, true);
  run.isPast = true;
  checker.update({});
  assertEquals([checker.needsSearch, simulation.checks], [false, 1]);
});

Deno.test("checker: while a run plays, it only runs after a reply, and for up to 300 operations", () => {
  assertEquals(
    [
      create(300).checker.checkForFailureSince(0),
      create(300).checker.checkForFailureSince(1),
      create(301).checker.checkForFailureSince(0),
    ],
    [true, false, false],
  );
});
