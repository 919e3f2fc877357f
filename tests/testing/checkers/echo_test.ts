/** The checker for echoes. */
import { assertEquals } from "@std/assert";
import { checkEcho } from "../../../lib/testing/checkers/echo.ts";
import { historyOf } from "../../support/checkers/history.ts";
import { assertProblems, passTexts } from "../../support/checkers/problems.ts";

Deno.test("echo: only successful echoes are compared and counted", () => {
  const history = historyOf([
    { f: "echo", value: 1, result: 1 },
    { f: "echo", value: 2, status: "fail" },
    { f: "read", result: 3 },
  ]);
  assertEquals(passTexts(checkEcho(history)), ["echo: 1 echoes"]);
});

Deno.test("echo: a changed value fails, and so does a forbidden refusal of a well-formed request", () => {
  const history = historyOf([
    { f: "echo", value: 1, result: "1" },
    { f: "echo", value: 2, status: "fail", code: 11, error: "11: busy" },
    { f: "echo", value: 3, status: "fail", code: 12 },
  ]);
  assertProblems(
    checkEcho(history, "echo", { refusable: false }),
    'echo: wrong-value, operations [0], values ["1",1]',
    'operation 0: 1 came back as "1"',
    "echo: unavailable, operations [1]",
    "operation 1: 2 was refused with error 11: busy",
  );
});
