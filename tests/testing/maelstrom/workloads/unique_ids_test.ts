/** The workload `unique-ids`. */
import { assertEquals } from "@std/assert";
import { uniqueIdsTest } from "../../../../lib/testing/maelstrom/workloads/unique_ids.ts";
import { draws } from "../../../support/maelstrom/workloads.ts";
import { historyOf } from "../../../support/checkers/history.ts";

Deno.test("unique-ids workload: it takes two ids to prove anything", () => {
  const test = uniqueIdsTest();
  const operation = test.generate(draws(), 0, []);
  assertEquals(operation, { f: "generate" });
  assertEquals(test.missingEvidence?.(historyOf([operation])), "one-id");
  const two = historyOf([operation, operation]);
  assertEquals(test.missingEvidence?.(two), undefined);
  assertEquals(test.summary!(two), "all 2 ids are different");
});
