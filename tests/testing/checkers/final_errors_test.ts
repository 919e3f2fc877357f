/** Nodes that keep refusing a final request. */
import { assertEquals } from "@std/assert";
import {
  checkFinalErrors,
  isRefused,
  isServed,
} from "../../../lib/testing/checkers/final_errors.ts";
import { historyOf, type Step } from "../../support/checkers/history.ts";
import { assertProblems } from "../../support/checkers/problems.ts";

const retry: Step = {
  f: "read",
  request: { type: "read" },
  final: true,
  probe: true,
  status: "fail",
  code: 11,
  error: "11: busy",
};
const checkFourth = (changes: Partial<Step>) =>
  checkFinalErrors(historyOf([retry, retry, retry, { ...retry, ...changes }]));

Deno.test("final errors: a node fails if it refuses the fourth retry", () => {
  assertProblems(
    checkFourth({}),
    'progress: unavailable, operations [3], type "read"',
    'n0 refused its final "read" 5 times on a healthy network: 11: busy',
  );
  assertEquals(checkFourth({ code: 20 }), []);
});

Deno.test("final errors: only retries of the same final request to the same node count", () => {
  const others = [
    { node: "n1" },
    { request: { type: "poll" } },
    { final: false },
    { probe: false },
    { follows: 0 },
  ];
  assertEquals(others.flatMap(checkFourth), []);
});

Deno.test("final errors: errors about data are answers, and a timeout is no refusal", () => {
  const errors = [20, 21, 22, 30, 11].map((code) => ({ ...retry, code }));
  const history = historyOf([
    ...errors,
    { f: "read" },
    { f: "read", status: "info" },
  ]);
  assertEquals(history.filter(isServed).map(({ index }) => index), [
    0,
    1,
    2,
    3,
    5,
  ]);
  assertEquals(history.filter(isRefused).map(({ index }) => index), [4]);
});
