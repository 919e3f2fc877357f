/** Results that must not be taken at face value. */
import { assertEquals } from "@std/assert";
import { summaryOfRow } from "../../lib/commands/challenges/table.ts";

const FAILED = { grade: "invalid", summary: "wrong", lines: [] } as const;

Deno.test("a test that passes doesn't hide the finding of its short search", () => {
  const row = { id: "1", program: "node", finding: FAILED };
  assertEquals(summaryOfRow({ ...row, result: FAILED }), "wrong");
  assertEquals(
    summaryOfRow({ ...row, result: { ...FAILED, grade: "valid" } }),
    "failed the short search, but passed the test",
  );
});
