/** The stacks that are read from a node's log. */
import { assertEquals } from "@std/assert";
import { ThreadEvidence } from "../../../../lib/tools/runner/threads/evidence.ts";

Deno.test("a deadlock counts only while the node is under test", () => {
  for (const isUnderTest of [false, true]) {
    const evidence = new ThreadEvidence();
    const read = evidence.follow("n0", () => isUnderTest);
    const isDump = read("fatal error: all goroutines are asleep - deadlock!");
    assertEquals(
      [isDump, evidence.deadlockOf("n0")?.name],
      [isUnderTest, isUnderTest ? "Go" : undefined],
    );
  }
});
