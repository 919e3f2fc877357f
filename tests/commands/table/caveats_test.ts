/** Results that must not be taken at face value. */
import { assertEquals } from "@std/assert";
import { summaryOfRow } from "../../../lib/commands/table/row.ts";
import { resultWith } from "../../support/results.ts";

const FAILED = resultWith("invalid", { summary: "wrong" });

Deno.test("a test that passes doesn't hide the finding of its short search", () => {
  const row = { id: "1", program: "node", finding: FAILED };
  assertEquals(summaryOfRow({ ...row, result: FAILED }), "wrong");
  assertEquals(
    summaryOfRow({ ...row, result: resultWith("valid") }),
    "failed the short search, but passed the test",
  );
});
