/** The distributions of latencies. */
import { assertEquals } from "@std/assert";
import {
  DISTRIBUTIONS,
  drawLatencyUs,
} from "../../../lib/testing/maelstrom/latency.ts";
import { draws } from "../../support/maelstrom/workloads.ts";

Deno.test("latencies: each distribution scales its draw by the mean, in µs", () => {
  const random = draws(0.99999);
  random.exponential = () => 3;
  assertEquals(
    DISTRIBUTIONS.map((distribution) =>
      drawLatencyUs({ distribution, meanMs: 2 }, random)
    ),
    [2000, 4000, 6000],
  );
});
