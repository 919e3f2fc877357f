import { assertEquals } from "@std/assert";
import { UnfinishedWork } from "../../../../lib/testing/sim/cluster/unfinished_work.ts";

Deno.test("UnfinishedWork: names the oldest promise, and counts the others", () => {
  const work = new UnfinishedWork();
  const texts = ["a", "b", "c"].map((description) => {
    work.add(
      new Promise(() => {}),
      { description, owesReply: () => false },
      () => {},
    );
    work.requireEnd(false);
    return work.describeProblem();
  });
  const advice =
    "It waits for a promise that nothing has settled. Real timers, files and fetches never complete in a simulation: use node.sleep to wait";
  assertEquals(texts, [
    `a has not ended. ${advice}`,
    `a has not ended (nor has 1 other). ${advice}`,
    `a has not ended (nor have 2 others). ${advice}`,
  ]);
});
