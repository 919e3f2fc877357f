/** The workload `kafka`. */
import { assert, assertEquals } from "@std/assert";
import { kafkaWorkload } from "../../../../lib/testing/maelstrom/workloads/kafka.ts";
import {
  commit,
  FINAL,
  list,
  LOST,
  poll,
  send,
} from "../../../support/checkers/kafka_steps.ts";
import { client, create, draws } from "../../../support/maelstrom/workloads.ts";
import { historyOf, type Step } from "../../../support/checkers/history.ts";

/** Returns the operations that follow the last of a simulated client's steps. */
function followUp(...steps: Step[]): unknown {
  const user = client("c1", ...steps);
  const last = user.history.at(-1);
  assert(last);
  return kafkaWorkload.followUp?.(last, user);
}

Deno.test("kafka workload: a simulated client sends, lists, or polls on from its last poll", () => {
  const user = client("c1", {
    f: "poll",
    value: { 0: 0, 1: 7 },
    result: { 0: [[4, "a"]], 1: [[2, "b"]] },
  });
  const generate = (...fractions: number[]) =>
    kafkaWorkload.generate(draws(...fractions), 30, [], user);
  assertEquals(generate(0.49, 0.5), { f: "send", key: "2", value: 30 });
  assertEquals(generate(0.5, 0.19), { f: "committed", value: ["7"] });
  assertEquals(generate(0.5, 0.2, 0.59), { f: "poll", value: { 0: 5, 1: 7 } });
  assertEquals(generate(0.5, 0.2, 0.6, 0), {
    f: "poll",
    value: { 0: 5, 7: 0 },
  });
  assertEquals(kafkaWorkload.generate(draws(0.5, 0.2, 0), 0, []), {
    f: "poll",
    value: {},
  });
});

Deno.test("kafka workload: a commit follows a poll with messages, and a probe's send", () => {
  assertEquals(followUp(poll(0, [[0, "a"], [1, "b"], [2, "c"]])), [commit(2)]);
  assertEquals(followUp(send("a", 3, { probe: true })), [commit(3)]);
  for (
    const step of [
      poll(0, []),
      poll(0, [], LOST),
      send("a", 3),
      send("a", 3, { probe: true, ...LOST }),
      list(0, FINAL),
    ]
  ) assertEquals(followUp(step), []);
});

Deno.test("kafka workload: final polls go on until three in a row made no progress", () => {
  const empty = poll(1, [], FINAL);
  for (
    const first of [poll(0, [[0, "a"]], FINAL), poll(1, []), commit(1, FINAL)]
  ) {
    assertEquals(followUp(first, empty, empty), [{
      f: "poll",
      value: { k: 1 },
    }]);
  }
  assertEquals(followUp(poll(0, [], FINAL), empty, empty, empty), []);
});

Deno.test("kafka workload: the final requests cover the logs of the regular load", () => {
  const history = historyOf([
    send("a", 0),
    send("b", 0, { key: "l", probe: true }),
    commit(0),
  ]);
  assertEquals(kafkaWorkload.final?.(history), [
    { f: "poll", value: { k: 0 } },
    { f: "committed", value: ["k"] },
  ]);
});

Deno.test("kafka workload: only Maelstrom's checks decide, and a short test may poll an empty log", () => {
  const test = create("kafka");
  assertEquals(test.check([]).map(({ check }) => check), [
    "shape",
    "offsets",
    "duplicates",
    "unsent",
    "order",
    "skipped",
    "refused-commit",
    "unseen",
  ]);
  const failures = (options: { isShort: boolean }) =>
    create("kafka", options).checkForHints?.(historyOf([poll(0, [])]))
      .filter((
        { outcome },
      ) => outcome !== "pass").length;
  assertEquals(
    [failures({ isShort: false }), failures({ isShort: true })],
    [1, 0],
  );
});

Deno.test("kafka workload: evidence and the summary count the acknowledged sends", () => {
  const test = create("kafka");
  const history = historyOf([poll(0, []), send("a", 0)]);
  assertEquals(test.missingEvidence?.(history.slice(0, 1)), "no-write");
  assertEquals(test.missingEvidence?.(history), undefined);
  assertEquals(test.summary!(history), "polls returned all 1 message in order");
});
