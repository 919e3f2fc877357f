/** The counts of errors and missing replies, and the percentiles of latencies. */
import { assertEquals } from "@std/assert";
import {
  commonCode,
  joinErrorReplies,
} from "../../../../lib/tools/diagnosis/analysis/error_replies.ts";
import { percentiles } from "../../../../lib/tools/diagnosis/analysis/figures.ts";
import { joinReplyCounts } from "../../../../lib/tools/diagnosis/analysis/missing_replies.ts";

Deno.test("errors: they are joined by type and code, the most frequent first, with the same example in any order", () => {
  const errors = (
    type: string,
    code: number,
    count: number,
    example = "a",
  ) => ({ type, code, count, example });
  const all = [
    errors("write", 11, 1),
    errors("read", 11, 2, "b"),
    errors("cas", 11, 1),
    errors("read", 11, 3),
    errors("read", 20, 4),
  ];
  const joined = [errors("read", 11, 5), all[4]!, all[2]!, all[0]!];
  assertEquals(joinErrorReplies(all), joined);
  assertEquals(joinErrorReplies(all.toReversed()), joined);
  assertEquals([commonCode(all.slice(0, 4)), commonCode(all)], [11, undefined]);
});

Deno.test("missing replies: they are joined by type, the most frequent first, and then by name", () => {
  const missing = (type: string, count: number, late: number, of: number) => ({
    type,
    count,
    late,
    of,
  });
  const all = [
    missing("b", 1, 0, 2),
    missing("c", 1, 1, 3),
    missing("a", 1, 0, 1),
    missing("c", 2, 1, 4),
  ];
  const joined = [missing("c", 3, 2, 7), all[2]!, all[0]!];
  assertEquals(joinReplyCounts(all), joined);
  assertEquals(joinReplyCounts(all.toReversed()), joined);
});

Deno.test("figures: a percentile is the value with that share of the values below it", () => {
  const values = Array.from({ length: 100 }, (_, i) => 99 - i);
  assertEquals(percentiles(values), {
    0: 0,
    0.5: 50,
    0.95: 95,
    0.99: 99,
    1: 99,
  });
  assertEquals(percentiles([]), undefined);
});
