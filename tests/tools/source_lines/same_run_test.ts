/** The comparison of a repeat with its failed run. */
import { assertEquals } from "@std/assert";
import { matchMessages } from "../../../lib/tools/source_lines/same_run.ts";
import type { TestResult } from "../../../lib/tools/runner/result.ts";

/** Returns a run in which some nodes send one message each. */
function run(senders: string[], losing?: string) {
  const messages = senders.map((src, id) => ({
    src,
    line: JSON.stringify({ id, src, dest: "n9", body: { type: "x" } }),
    lost: src === losing ? "partition" : undefined,
  }));
  return { messages } as unknown as TestResult;
}

Deno.test("two runs match in any order of their senders, but only if they lost the same messages", () => {
  const first = run(["n0", "n1"], "n0");
  assertEquals(matchMessages(first, run(["n1", "n0"], "n0")), [1, 0]);
  assertEquals(matchMessages(first, run(["n0", "n1"], "n1")), undefined);
  assertEquals(matchMessages(first, run(["n0", "n1"])), undefined);
});
