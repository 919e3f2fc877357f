/** The messages and latencies of a run. */
import { assertEquals } from "@std/assert";
import { countRequests } from "../../../lib/testing/checkers/history.ts";
import {
  collectLatencies,
  computeMetrics,
  stableLatencies,
  summarize,
} from "../../../lib/testing/checkers/metrics.ts";
import { historyOf } from "../../support/checkers/history.ts";

const HISTORY = historyOf([
  { f: "add", value: 1, probe: true },
  { f: "add", value: 2, completedAt: 2.5 },
  { f: "add", value: 3, status: "fail", follows: 1 },
  { f: "read", result: [1], final: true },
  { f: "read", result: [1, 2], final: true },
]);

Deno.test("metrics: latencies are those of the regular load's successful operations", () => {
  assertEquals(collectLatencies(HISTORY), { add: [0.5] });
  assertEquals(stableLatencies(HISTORY), [3.5]);
});

Deno.test("metrics: quantiles use the nearest rank, and are rounded to µs", () => {
  const latencies = Array.from({ length: 200 }, (_, i) => 200.0011 - i);
  assertEquals(summarize(latencies), {
    count: 200,
    medianMs: 100.001,
    p99Ms: 198.001,
    maxMs: 200.001,
  });
});

Deno.test("metrics: messages are divided by the regular operations, if there are any", () => {
  const messages = { all: 10, betweenNodes: 4, withServices: 1 };
  assertEquals(computeMetrics(HISTORY, messages, { add: [1], read: [] }), {
    operations: 2,
    messagesPerOperation: { all: 5, betweenNodes: 2, withServices: 0.5 },
    latencies: { add: summarize([1]) },
  });
  assertEquals(
    computeMetrics([], messages, {}).messagesPerOperation,
    undefined,
  );
});

Deno.test("metrics: a follow-up doesn't count as a request", () => {
  assertEquals(countRequests(HISTORY), 4);
});
