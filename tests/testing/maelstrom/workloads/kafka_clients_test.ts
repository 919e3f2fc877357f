/** The clients of the workload `kafka` in `gyre test`. */
import { assertEquals } from "@std/assert";
import type { Operation } from "../../../../lib/testing/checkers/history.ts";
import type { Workload } from "../../../../lib/testing/maelstrom/workload.ts";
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

/** Completes operations of c1, and returns their follow-ups. */
function complete(test: Workload, ...steps: Step[]): unknown[] {
  return historyOf(steps).flatMap((entry) =>
    test.followUp?.(entry, client("c1"))
  );
}

/** Generates a poll of c1. The draws are for a crash's interval, an assignment, and a poll. */
function nextPoll(test: Workload, ...history: Step[]): Operation {
  return test.generate(draws(0.5, 0.02, 0.49), 0, [], client("c1", ...history));
}

const pollFrom = (value: Record<string, number>) => ({ f: "poll", value });

Deno.test("kafka clients: a new client sends, or polls no log unless the test is short", () => {
  assertEquals(create("kafka").generate(draws(), 0, [], client("c1")), {
    f: "send",
    key: "1",
    value: 1,
  });
  assertEquals(nextPoll(create("kafka")), pollFrom({}));
  assertEquals(
    nextPoll(create("kafka", { isShort: true })),
    pollFrom({ 1: 0 }),
  );
});

Deno.test("kafka clients: successful polls and assignments move a client's positions", () => {
  const test = create("kafka");
  assertEquals(
    complete(
      test,
      poll(0, [[4, "a"]]),
      poll(9, [], LOST),
      list(0, { value: [], ...LOST }),
      list(2, { value: ["k", "l"] }),
    ),
    [commit(4)],
  );
  assertEquals(nextPoll(test), pollFrom({ k: 5, l: 0 }));
});

Deno.test("kafka clients: a third of the assignments include the logs with unpolled messages", () => {
  const test = create("kafka");
  const assign = (draw: number) =>
    test.generate(draws(0, 0.01, draw), 0, [], client("c1"));
  complete(test, send("b", 1), poll(0, [[0, "a"]]));
  assertEquals(assign(0.33), { f: "committed", value: ["k", "1"] });
  assertEquals(assign(0.34).value, ["1"]);
  complete(test, poll(1, [[1, "b"]]));
  assertEquals(assign(0.33).value, ["1"]);
});

Deno.test("kafka clients: of four clients, one forgets its logs every 7.5 s on average", () => {
  const test = create("kafka");
  const positions = [100, 7599, 7600].map((invokedAt) => {
    complete(test, list(0));
    return nextPoll(test, list(0, { invokedAt })).value;
  });
  assertEquals(positions, [{}, { k: 0 }, {}]);
});

Deno.test("kafka clients: at the end, a client polls until it is past the end of each log", () => {
  const test = create("kafka");
  assertEquals(test.final?.(), []);
  complete(test, send("b", 1), send("a", 0), commit(0));
  assertEquals(test.final?.(), [pollFrom({ k: 0 })]);
  complete(test, poll(1, [], { ...FINAL, ...LOST }));
  assertEquals(test.nextFinal?.("c1"), pollFrom({ k: 1 }));
  complete(test, poll(1, [[1, "b"]], FINAL));
  assertEquals(test.nextFinal?.("c1"), undefined);
  complete(test, send("c", 0, { key: "l" }));
  assertEquals(test.nextFinal?.("c1"), pollFrom({ k: 2 }));
});
