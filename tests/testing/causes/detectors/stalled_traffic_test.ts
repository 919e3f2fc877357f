import { assertEquals } from "@std/assert";
import { findStalledTraffic } from "../../../../lib/testing/causes/detectors/stalled_traffic.ts";
import { findCauses } from "../../../../lib/testing/causes/rules/rules.ts";
import { ALL_RULES } from "../../../../lib/testing/causes/rules/programs.ts";
import {
  nameMessage,
  present,
  Run,
  tell,
  upTo,
} from "../../../support/explain/scripted_run.ts";

const PROBLEM = {
  kind: "no-recovery",
  nodes: ["n0"],
  period: { fromMs: 1000, untilMs: 2000 },
} as const;

/** Returns a stall in which the nodes do something every 100 ms. */
function stall(each: (run: Run, ms: number) => void, facts = {}) {
  const run = new Run().at(1000);
  run.operation({ f: "write", unanswered: "timeout" });
  for (const tick of upTo(10)) each(run.at(1010 + 100 * tick), 100 * tick);
  return run.subject({ ...PROBLEM, ...facts });
}

function refuseAtN1(run: Run): void {
  run.call("n0", "n1", { type: "append" }, { fits: false });
  run.call("n0", "n2", { type: "append" }, { fits: true });
}

Deno.test("a stall's traffic is counted by type, and refusals apart from acceptances", () => {
  const subject = stall(refuseAtN1);
  const { words, marks } = present(findStalledTraffic(subject), subject);
  assertEquals(
    words,
    'the network was whole from 1000 ms on. After 1500 ms, n0 sent "append" 10 times; n1 sent "append_ok" with fits false 5 times; n2 sent "append_ok" with fits true 5 times',
  );
  assertEquals(marks, [
    "repeated: n0>n1 append (kept-sending: one of 10)",
    "repeated: n1>n0 append_ok (kept-sending: one of 5)",
    "repeated: n2>n0 append_ok (kept-sending: one of 5)",
  ]);
});

Deno.test("errors are counted by code, and other values don't separate messages", () => {
  const { repeated = [] } = findStalledTraffic(stall((run, term) => {
    run.send("n1", "n0", { type: "error", code: 11, term });
    run.send("n2", "n0", { type: "error", code: 11, term });
    run.send("n2", "n0", { type: "error", code: 13, term });
  })) ?? {};
  assertEquals(
    repeated.map(({ senders, flags, count }) => [senders, flags, count]),
    [[["n1", "n2"], [["code", 11]], 10], [["n2"], [["code", 13]], 5]],
  );
});

Deno.test("a refusal is recognized inside a wrapper, but not in a list of entries", () => {
  const { repeated = [] } = findStalledTraffic(stall((run) => {
    run.send("n1", "n0", {
      payload: { ok: false },
      entries: [{ isNew: true }],
    });
  })) ?? {};
  assertEquals(repeated.map(({ flags }) => flags), [[["ok", false]]]);
});

Deno.test("only a few kinds are listed: the most frequent ones", () => {
  const { messages = [] } = findStalledTraffic(stall((run) => {
    for (const kind of upTo(9)) {
      for (const _ of upTo(kind)) run.send("n0", "n1", { type: `t${kind}` });
    }
  })) ?? {};
  assertEquals(messages.map(({ body }) => body.type), ["t5", "t6", "t7", "t8"]);
});

Deno.test("messages that only forward the clients' requests are left out", () => {
  const { messages = [] } = findStalledTraffic(stall((run, ms) => {
    if (ms < 500) return;
    run.operation({ f: "write", unanswered: "timeout" });
    run.send("n1", "n0", { type: "forward" });
    for (const peer of ["n1", "n2"]) run.send("n0", peer, { type: "beat" });
  })) ?? {};
  assertEquals(messages.map(({ body }) => body.type), ["beat"]);
});

Deno.test("nodes that have fallen silent get the time of their last message", () => {
  const subject = stall((run, ms) => ms < 300 && refuseAtN1(run));
  assertEquals(present(findStalledTraffic(subject), subject), {
    words:
      "the network was whole from 1000 ms on. The nodes sent each other their last message at 1210 ms",
    marks: [],
    blame: { filter: { fromMs: 1000 } },
  });
});

Deno.test("nothing is counted for another problem, or if messages are missing", () => {
  const subject = stall(refuseAtN1);
  const problem = { ...subject.problem, kind: "no-progress" } as const;
  assertEquals(findStalledTraffic({ ...subject, problem }), undefined);
  assertEquals(
    findStalledTraffic({ ...subject, isTruncated: true }),
    undefined,
  );
});

Deno.test("without ids, the example of a request is the one that the shown answer follows", () => {
  const { messages = [] } = findStalledTraffic(stall((run) => {
    run.send("n0", "n1", { type: "append" });
    run.wait(1).send("n1", "n0", { type: "no" }, { travelMs: Infinity });
    run.send("n0", "n2", { type: "append" });
  })) ?? {};
  assertEquals(messages.map(nameMessage), ["n0>n1 append", "n1>n0 no"]);
});

Deno.test("a stall in a partition names it, and counts only the messages of the majority", () => {
  const subject = stall(refuseAtN1, { cutOff: ["n2"] });
  assertEquals(
    present(findStalledTraffic(subject), subject).words,
    'a partition isolated n2 from 1000 ms on. From 1500 ms to its end, among the other nodes, n0 sent "append" 5 times; n1 sent "append_ok" with fits false 5 times',
  );
});

Deno.test("nodes that never talk get only the time at which the network was whole", () => {
  assertEquals(
    tell(findStalledTraffic(stall(() => {}))),
    "the network was whole from 1000 ms on",
  );
});

Deno.test("a stall is not blamed on silence after one request, or on the RPC that followed it", () => {
  for (const each of [() => {}, (run: Run) => void run.ask("n0", "n1")]) {
    const causes = findCauses(ALL_RULES, stall(each));
    assertEquals(causes.map(({ kind }) => kind), ["kept-sending"]);
  }
});
