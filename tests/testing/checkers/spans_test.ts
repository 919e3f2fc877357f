import { assertEquals } from "@std/assert";
import {
  countCovering,
  type Span,
} from "../../../lib/testing/checkers/spans.ts";
import { Random } from "../../../lib/util/random.ts";

Deno.test("spans: a span covers a period if it begins no later, and ends later", () => {
  const random = new Random(1, "spans");
  const times = [0, 1, 2, 3, 4, 5, 6, Infinity];
  const draw = (length: number): Span[] =>
    Array.from({ length }, () => ({
      from: random.pick(times),
      until: random.pick(times),
    }));
  for (let length = 0; length < 40; length++) {
    const [spans, periods] = [draw(length), draw(20)];
    const expected = periods.map((period) =>
      spans.filter(({ from, until }) =>
        from <= period.from && until > period.until
      ).length
    );
    assertEquals(countCovering(spans, periods), expected);
  }
});
