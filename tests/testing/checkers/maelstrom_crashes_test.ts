/** Correct results on which Maelstrom's checkers crash. */
import { assertEquals } from "@std/assert";
import {
  checkIdsComparable,
  checkOffsetsSmall,
  checkPolledLogsNonEmpty,
} from "../../../lib/testing/checkers/maelstrom_crashes.ts";
import { WholeFloat } from "../../../lib/util/whole_float.ts";
import { LOST, poll, send } from "../../support/checkers/kafka_steps.ts";
import { historyOf } from "../../support/checkers/history.ts";
import {
  assertNoProblems,
  assertProblems,
  passTexts,
} from "../../support/checkers/problems.ts";

const checkIds = (...ids: unknown[]) =>
  checkIdsComparable(
    historyOf(ids.map((result) => ({ f: "generate", result }))),
  );
/** Returns the positions of the two ids that can't be compared. */
const clash = (...ids: unknown[]) => checkIds(...ids)[0]?.operations;

Deno.test("Maelstrom's crashes: ids of one type, and null, are comparable", () => {
  const groups = [
    [],
    [1, 2n, new WholeFloat(3)],
    [null, "a", null, "b"],
    [true, false],
    [[1], ["a", 1]],
    [[1, "a"], [2, 2]],
  ];
  for (const ids of groups) {
    assertEquals(passTexts(checkIds(...ids)), [
      "maelstrom-crash: the ids are comparable",
    ]);
  }
  assertNoProblems(
    checkIdsComparable(
      historyOf([{ f: "generate", result: 1 }, { f: "generate", ...LOST }]),
    ),
  );
});

Deno.test("Maelstrom's crashes: objects and mixed types are not comparable", () => {
  assertProblems(
    checkIds(1, "a"),
    "maelstrom-crash: malformed-result, operations [0,1]",
    `Maelstrom's checker crashes because it can't compare the ids 1 and "a": use only strings or only numbers`,
  );
  for (
    const ids of [[{}, {}], [[1], 1], [1, [1]], [[1, null, "a"], [1, null, 2]]]
  ) assertEquals(clash(...ids), [0, 1]);
});

Deno.test("Maelstrom's crashes: an id is compared with the least so far, and then with the greatest", () => {
  assertEquals(clash(2, 1, 1, 3, "a"), [1, 4]);
  assertEquals(clash(2, null, 3, 3, 1, "a"), [2, 5]);
  assertEquals(clash([1, 1], [1], [1], "a"), [1, 3]);
});

Deno.test("Maelstrom's crashes: the highest offsets of all logs must total less than a billion", () => {
  const check = (offset: number) =>
    checkOffsetsSmall(
      historyOf([
        send("a", 0, LOST),
        poll(0, []),
        send("b", 6e8),
        send("c", 1),
        send("d", offset, { key: "l" }),
      ]),
    );
  assertEquals(passTexts(check(4e8 - 1)), [
    "maelstrom-crash: the offsets are small",
  ]);
  assertProblems(
    check(4e8),
    "maelstrom-crash: malformed-result, operations [4]",
    "Maelstrom's checker runs out of memory on offsets as large as 400000000: count each log's offsets from 0",
  );
});

Deno.test("Maelstrom's crashes: a log that polls return must have a message in one of them", () => {
  const empty = [send("a", 0), poll(0, [], LOST), poll(0, null), poll(0, [])];
  assertProblems(
    checkPolledLogsNonEmpty(historyOf(empty)),
    "maelstrom-crash: malformed-result, operations [2]",
    `Maelstrom's checker crashes because polls returned the key "k", but never with a message: leave out keys without messages`,
  );
  assertEquals(
    passTexts(
      checkPolledLogsNonEmpty(historyOf([...empty, poll(0, [[0, "a"]])])),
    ),
    ["maelstrom-crash: each polled log has a message"],
  );
});
