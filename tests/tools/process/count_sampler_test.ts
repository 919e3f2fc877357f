import { assertEquals } from "@std/assert";
import { CountSampler } from "../../../lib/tools/process/count_sampler.ts";

/** Takes samples of three counters, 10 ms apart. */
function countsAfter(...samples: (number[] | undefined)[]) {
  let values: number[] | undefined;
  const sampler = new CountSampler([{
    lines: [
      { file: "a.go", line: 3 },
      { file: "a.go", line: 4 },
      { file: "b.go", line: 3 },
    ],
    read: () => values && BigUint64Array.from(values, BigInt),
  }]);
  for (const [i, sample] of samples.entries()) {
    values = sample;
    sampler.sample(10 * i);
  }
  return sampler.counts();
}

Deno.test("counts: a line has the times of the first and the last sample in which its count grew", () => {
  assertEquals(countsAfter([1, 0, 0], [1, 2, 0], [1, 5, 0], [1, 5, 0]), [
    {
      file: "a.go",
      lines: [
        { line: 3, count: 1, firstMs: 0, lastMs: 0 },
        { line: 4, count: 5, firstMs: 10, lastMs: 20 },
      ],
    },
    { file: "b.go", lines: [{ line: 3, count: 0 }] },
  ]);
});

Deno.test("counts: there are none without counters, or after their memory is gone", () => {
  assertEquals(new CountSampler([]).counts(), undefined);
  assertEquals(countsAfter([1, 1, 1], undefined, [0, 0, 0]), undefined);
});
