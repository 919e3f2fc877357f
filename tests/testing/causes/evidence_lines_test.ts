import { assertEquals } from "@std/assert";
import {
  formatBody,
  formatOperation,
  formatTimelineLine,
} from "../../../lib/testing/causes/evidence_lines.ts";
import { historyOf } from "../../support/checkers/history.ts";

Deno.test("a line of a timeline starts with a right-aligned time", () => {
  assertEquals(formatTimelineLine(1500, "n0 crashed"), "   1.50 s  n0 crashed");
});

Deno.test("an operation's line has its request, and its result or error", () => {
  const history = historyOf([
    { f: "add", request: { type: "add", delta: 2 } },
    { f: "read", result: [2] },
    { f: "read", status: "fail", code: 11, error: "11: busy" },
    { f: "read", status: "info" },
  ]);
  assertEquals(history.map((operation) => formatOperation(operation, String)), [
    'operation 0: c1 sent add {"delta":2} to n0, result at 1: ok',
    "operation 1: c1 sent read to n0, result at 3: [2]",
    "operation 2: c1 sent read to n0, result at 5: error 11: busy",
    "operation 3: c1 sent read to n0, result: no reply",
  ]);
});

Deno.test("a body without a type says so", () => {
  assertEquals(formatBody({}), "a message without 'type'");
});
