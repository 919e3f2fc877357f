/** The check that each type of request has succeeded. */
import { assertEquals } from "@std/assert";
import { checkSucceeded } from "../../../lib/testing/checkers/succeeded.ts";
import { historyOf, type Step } from "../../support/checkers/history.ts";
import { assertProblems, passTexts } from "../../support/checkers/problems.ts";

const check = (...steps: Step[]) => checkSucceeded(historyOf(steps));
const lost: Step = { f: "read", status: "info" };

Deno.test("succeeded: a pass counts the successes by the request's type", () => {
  assertEquals(
    passTexts(
      check({ f: "read" }, lost, { f: "add", request: { type: "broadcast" } }),
    ),
    ["succeeded: 1 of 2 read, 1 of 1 broadcast"],
  );
});

Deno.test("succeeded: the example is the request from which on all fail for the reported reason", () => {
  const exampleAmong = (...errors: string[]) =>
    check(...errors.map((error) => ({ ...lost, error })))[0]?.operations;
  assertEquals(exampleAmong("no reply", "no reply"), [0]);
  assertEquals(exampleAmong("no leader", "no reply", "no reply"), [1]);
  assertEquals(exampleAmong("no reply", "no leader", "no reply"), [2]);
});

Deno.test("succeeded: a type without a success is reported with its last error", () => {
  const facts =
    'succeeded (unknown): none-succeeded, operations [0], type "read"';
  assertProblems(check(lost), facts, 'none of 1 "read" succeeded: no reply');
  assertProblems(
    check({ ...lost, error: "first" }, { ...lost, error: "last" }, lost),
    facts.replace("[0]", "[1]"),
    'none of 3 "read" succeeded: last',
  );
  assertProblems(
    check(),
    "succeeded (unknown): unchecked",
    "nothing was asked",
  );
});
