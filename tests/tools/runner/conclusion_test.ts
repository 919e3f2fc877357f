import { assertEquals } from "@std/assert";
import type { Finding } from "../../../lib/testing/checkers/history.ts";
import type { Workload } from "../../../lib/testing/maelstrom/workload.ts";
import {
  checkHistory,
  combineOutcomes,
  findHints,
  isCertainFailure,
  provenFailures,
} from "../../../lib/tools/runner/conclusion.ts";
import {
  historyOf,
  REFUSED,
  SILENT,
  times,
} from "../../support/runner/records.ts";

const FAILED: Finding = {
  check: "own",
  outcome: "fail",
  text: "",
  operations: [0],
};
const workloadWith = (changes: Partial<Workload> = {}) =>
  ({ check: () => [], ...changes }) as Workload;
const failedChecks = (findings: Finding[]) =>
  findings.filter(({ outcome }) => outcome === "fail").map(({ check }) =>
    check
  );

Deno.test("one failed check makes a test invalid, and otherwise one without a verdict makes it unknown", () => {
  const combine = (...outcomes: Finding["outcome"][]) =>
    combineOutcomes(outcomes.map((outcome) => ({ ...FAILED, outcome })));
  assertEquals(
    [combine("pass"), combine("pass", "unknown"), combine("unknown", "fail")],
    ["valid", "unknown", "invalid"],
  );
});

Deno.test("an empty history gets no checks", () => {
  const workload = workloadWith({ check: () => [FAILED] });
  assertEquals(
    [checkHistory(workload, []), provenFailures(workload, [], 1)],
    [[], []],
  );
});

Deno.test("availability counts the requests that failed, and names the first", () => {
  const history = historyOf({}, REFUSED, {}, SILENT);
  const check = (availability: number) =>
    checkHistory(workloadWith(), history, availability).at(-1)!;
  assertEquals(check(0.5), {
    check: "availability",
    outcome: "pass",
    text: "2 of 4 requests failed",
  });
  assertEquals(
    check(0.7).text,
    '2 of 4 requests failed, but an availability of 0.7 allows 1: operation 1 got "busy"',
  );
  assertEquals(
    check(1).text,
    '2 of 4 requests failed, but total availability allows no failures: operation 1 got "busy"',
  );
  assertEquals(check(1).operations, [1]);
});

Deno.test("a type without a success fails a test, but is only a hint if it is optional", () => {
  const history = historyOf({}, { f: "add", ...REFUSED });
  const [strict, lenient] = [
    workloadWith(),
    workloadWith({ optionalRequestTypes: ["add"] }),
  ];
  assertEquals(failedChecks(checkHistory(strict, history)), ["succeeded"]);
  assertEquals(findHints(strict, history), []);
  assertEquals(failedChecks(checkHistory(lenient, history)), []);
  assertEquals(failedChecks(findHints(lenient, history)), ["succeeded"]);
});

Deno.test("hints are the failures of the stricter checks, in histories of up to a million elements", () => {
  const workload = workloadWith({
    checkForHints: () => [FAILED, { ...FAILED, outcome: "pass" }],
  });
  const hintsFor = (length: number) =>
    findHints(workload, historyOf({ result: Array(length) }, {}));
  assertEquals([hintsFor(999_999), hintsFor(1_000_000)], [[FAILED], []]);
});

Deno.test("the start of a history proves no provisional failure, and no lack of partial availability", () => {
  const history = historyOf(...times(3, REFUSED), { f: "add", ...REFUSED });
  const provisional = workloadWith({
    check: () => [FAILED],
    isProvisional: () => true,
  });
  assertEquals(provenFailures(provisional, history, 0.9), []);
  const proven = provenFailures(provisional, history, 1);
  assertEquals(proven.map(({ check, type }) => [check, type]), [
    ["availability", undefined],
    ["succeeded", "read"],
  ]);
  const open = historyOf({ status: "info", completedAt: Infinity });
  assertEquals(provenFailures(workloadWith(), open, 1), []);
});

Deno.test("a failure is certain only if its first operation got a reply", () => {
  const isCertain = (operations: number[]) =>
    isCertainFailure(
      workloadWith({ check: () => [{ ...FAILED, operations }] }),
      historyOf({}, SILENT),
      undefined,
    );
  assertEquals([[0, 1], [1, 0], []].map(isCertain), [true, false, false]);
});
