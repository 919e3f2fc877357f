/** The samples that the workload `callbacks` checks. */
import { assertEquals } from "@std/assert";
import { callbackSamples } from "../../../../lib/testing/maelstrom/workloads/callback_samples.ts";
import { SAMPLES } from "../../../support/samples.ts";

Deno.test("callback samples: they are the exercise's, line by line", () => {
  assertEquals(
    callbackSamples(),
    SAMPLES.map(({ input, expected }, i) => ({
      name: `sample case ${i + 1}`,
      input: input.trim().split("\n"),
      expected: expected.trim().split("\n"),
      timeoutMs: 5000,
    })),
  );
});
