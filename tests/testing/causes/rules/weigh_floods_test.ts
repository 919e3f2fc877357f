import { assert, assertEquals } from "@std/assert";
import type { HistoryEntry } from "../../../../lib/testing/checkers/history.ts";
import {
  weighForwardingLoop,
  weighStorm,
} from "../../../../lib/testing/causes/rules/weigh_floods.ts";
import type { Storm } from "../../../../lib/testing/causes/detectors/flood.ts";
import type { Subject } from "../../../../lib/testing/causes/messages/subject.ts";
import {
  createMessage,
  errorBody,
  play,
  Run,
} from "../../../support/explain/scripted_run.ts";

/** Returns how a circle and a storm of the run's first internal message are judged. */
function judge(subject: Subject): string[] {
  const [message] = subject.table.internal;
  assert(message);
  const flood = {
    node: "n0",
    atMs: 0,
    messages: [message],
    remedy: { kind: "forward-once" },
  } as const;
  const circle = weighForwardingLoop({ ...flood, kind: "circle" }, subject);
  const storm = weighStorm({ ...flood, kind: "storm", count: 1 }, subject, {
    isRatioMeaningful: true,
  });
  assert(storm);
  assertEquals(
    storm.remedy,
    storm.isOnlyObservation ? undefined : flood.remedy,
  );
  return [circle, storm].map(({ isUnrelated, isOnlyObservation }) => {
    if (isUnrelated) return "unrelated";
    return isOnlyObservation ? "observation" : "cause";
  });
}

function judgeWith(failed: Partial<HistoryEntry>, dest = "n1"): string[] {
  const run = new Run();
  run.send("n0", dest, { key: "log-7", value: 70 });
  run.operation({ f: "send", ...failed });
  return judge(run.subject());
}

Deno.test("a circle explains a timeout or a failure with its value, and a storm needs both", () => {
  assertEquals(judgeWith({ value: [1, 70], unanswered: "timeout" }), [
    "cause",
    "cause",
  ]);
  assertEquals(judgeWith({ value: 70 }), ["cause", "unrelated"]);
  assertEquals(judgeWith({ value: 1, unanswered: "timeout" }), [
    "cause",
    "unrelated",
  ]);
  assertEquals(judgeWith({ value: 1 }), ["unrelated", "unrelated"]);
});

Deno.test("requests to a store concern the operations on the key that they name", () => {
  const operations = [
    { key: 7 },
    { value: { 7: 0 } },
    { key: 8, value: 70 },
    {},
  ];
  assertEquals(operations.map((failed) => judgeWith(failed, "lin-kv")[0]), [
    "cause",
    "cause",
    "unrelated",
    "unrelated",
  ]);
});

Deno.test("a position in an operation's list is not one of its keys", () => {
  function concernsKey1(failed: Partial<HistoryEntry>): boolean {
    const run = new Run();
    run.send("n0", "lin-kv", { key: "log-1" });
    run.operation({ f: "cas", unanswered: "timeout", ...failed });
    const [, storm] = judge(run.subject());
    return storm === "cause";
  }
  assert(!concernsKey1({ key: 3, value: [4, 5] }));
  assert(!concernsKey1({ f: "committed", value: ["4", "5"] }));
  assert(!concernsKey1({ f: "txn", value: [["w", 4, 1], ["r", 5, null]] }));
  assert(concernsKey1({ f: "committed", value: ["1"] }));
  assert(concernsKey1({ f: "txn", value: [["r", 1, null]] }));
});

Deno.test("a storm explains a failed set-up only if its requests fail", () => {
  const inSetUp = (reply: object) =>
    judge(
      play((run) => run.call("n0", "n1", {}, reply)).subject({
        kind: "no-set-up",
      }),
    );
  assertEquals([{}, errorBody(11)].map(inSetUp), [
    ["cause", "unrelated"],
    ["cause", "cause"],
  ]);
});

Deno.test("a storm of encoded values is only a fact", () => {
  assertEquals(
    judge(
      play((run) => run.broadcast(7).send("n0", "n1", { bits: "x" })).subject(),
    ),
    ["cause", "observation"],
  );
});

Deno.test("a storm is dropped if the messages per request mean nothing", () => {
  const storm: Storm = {
    kind: "storm",
    count: 1,
    node: "n0",
    atMs: 0,
    messages: [createMessage()],
  };
  assertEquals(
    weighStorm(storm, new Run().subject(), { isRatioMeaningful: false }),
    undefined,
  );
});
