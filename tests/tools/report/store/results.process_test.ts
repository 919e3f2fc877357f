/** The stored results of a run, and the earlier run with which a verdict compares it. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { assertEquals } from "@std/assert";
import {
  findComparableRun,
  leakEnding,
  writeResults,
} from "../../../../lib/tools/report/store/results.ts";
import { test } from "../../../support/permissions.ts";
import { folderWith } from "../../../support/languages/fakes.ts";
import { testOn } from "../../../support/report/test_on.ts";

const LIMITED = {
  text: [],
  verdict: "valid",
  figures: { messagesPerOperation: 1 },
  limits: [{}],
  traffic: { types: [], operations: 1 },
};

/** Whether a stored run with some changes counts as the last one of a challenge. */
function counts(
  id: string | undefined,
  hasLimits: boolean,
  changes = {},
  workload = "a",
) {
  const challenge = id ? { id, changed: [] } : undefined;
  const results = JSON.stringify({ ...LIMITED, challenge, ...changes });
  const store = folderWith({
    [`${workload}/20261201T000000.000Z/results.json`]: results,
  });
  return findComparableRun({ workload: "a", challenge }, hasLimits, store) !==
    undefined;
}

test("a run is compared with an earlier one only for limits, or for its requests to services", () => {
  assertEquals(
    [counts("3d", true), counts(undefined, true), counts("5c", false)],
    [true, true, true],
  );
  assertEquals([counts("3d", false), counts(undefined, false)], [false, false]);
});

test("an earlier run counts only if it is of the same test, was on time, and has those figures", () =>
  assertEquals([
    counts("3d", true, {}, "b"),
    counts("3d", true, { challenge: undefined }),
    counts("3d", true, { kind: "leaks" }),
    counts("3d", true, { text: "damaged" }),
    counts("3d", true, { late: {} }),
    counts("3d", true, { limits: [] }),
    counts("5c", false, { verdict: "invalid" }),
    counts("5c", false, { traffic: undefined }),
  ], Array(8).fill(false)));

test("results.json has a line for each field with a value, and a long history has a line for each operation", () => {
  const operations = Array.from(
    { length: 400 },
    (_, value) => ({ f: "echo", value, result: value }),
  );
  const { summary, result } = testOn(["1"], operations);
  const folder = folderWith();
  const results = { ...summary, text: ["a"], program: undefined };
  writeResults(folder, results, result.history);
  const linesOf = (name: string) =>
    readFileSync(join(folder, name), "utf8").split("\n");
  const stored = JSON.parse(linesOf("results.json").join(""));
  assertEquals("program" in stored, false);
  assertEquals(linesOf("results.json").length, Object.keys(stored).length + 3);
  assertEquals(
    linesOf("history.jsonl").map((line) => line && JSON.parse(line).result),
    [...operations.keys(), ""],
  );
});

Deno.test("a stored leak is a failure, unless the run has passed with it", () =>
  assertEquals(
    [
      { verdict: "leak" },
      { verdict: "leak", passed: true },
      { verdict: "no-leak" },
      { verdict: "unknown" },
    ]
      .map((results) => leakEnding(results as never)),
    ["invalid", "valid", "valid", "unknown"].map((grade) => ({
      grade,
      reservations: [],
    })) as never,
  ));
