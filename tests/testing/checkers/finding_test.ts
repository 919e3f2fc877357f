/** The conversion of problems into findings. */
import { assertEquals } from "@std/assert";
import {
  parseCanonical,
  toFailures,
} from "../../../lib/testing/checkers/finding.ts";
import { canonical } from "../../../lib/util/canonical.ts";

Deno.test("toFailures lists five problems, and counts the rest", () => {
  const afterFifth = (length: number) =>
    toFailures("set", Array.from({ length }, () => ({ text: "wrong" }))).slice(
      5,
    );
  assertEquals(afterFifth(5), []);
  assertEquals(afterFifth(6), [{
    check: "set",
    outcome: "fail",
    text: "and 1 more",
    unlisted: 1,
  }]);
});

Deno.test("parseCanonical restores values, even those that JSON can't hold", () => {
  const values = [1.5, "1", null, [{ a: 1 }], Infinity, 2n ** 70n];
  assertEquals(values.map(canonical).map(parseCanonical), values);
});
