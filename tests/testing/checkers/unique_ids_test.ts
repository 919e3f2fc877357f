/** The checker for unique ids. */
import { assertEquals } from "@std/assert";
import { checkUniqueIds } from "../../../lib/testing/checkers/unique_ids.ts";
import { historyOf, type Step } from "../../support/checkers/history.ts";
import { assertProblems, passTexts } from "../../support/checkers/problems.ts";

const id = (result: unknown): Step => ({ f: "generate", result });
const check = (...steps: Step[]) => checkUniqueIds(historyOf(steps));

Deno.test("unique ids: a successful reply needs an id", () => {
  for (const missing of [null, undefined]) {
    assertProblems(
      check(id(missing)),
      "unique-ids: malformed-result, operations [0], values [null]",
      "operation 0 got no id",
    );
  }
  assertEquals(
    passTexts(check(id(0), id("0"), { f: "generate", status: "fail" })),
    ["unique-ids: 2 ids"],
  );
});

Deno.test("unique ids: of two equal ids, the later reply is blamed", () => {
  const text = "operations 0 and 1 both got 7";
  assertProblems(
    check({ ...id(7), completedAt: 3 }, id(7)),
    "unique-ids: duplicate, operations [1,0], values [7]",
    text,
  );
  assertProblems(
    check({ ...id(7), completedAt: 4 }, id(7)),
    "unique-ids: duplicate, operations [0,1], values [7]",
    text,
  );
});
