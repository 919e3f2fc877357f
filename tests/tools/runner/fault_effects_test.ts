/** The effects that the faults of a finished run may have had. */
import { assertEquals } from "@std/assert";
import type { HistoryEntry } from "../../../lib/testing/checkers/history.ts";
import { findDisruptions } from "../../../lib/tools/runner/disruptions.ts";
import { Exercised } from "../../../lib/tools/runner/exercised.ts";
import type { TestResult } from "../../../lib/tools/runner/result.ts";
import { classifySplit, cutsInTwo } from "../../../lib/tools/runner/splits.ts";
import { findUnanswered } from "../../../lib/tools/runner/unanswered.ts";
import {
  faultOf,
  historyOf,
  messageOf,
  REFUSED,
  resultOf,
  SILENT,
  times,
} from "../../support/runner/records.ts";

const CUT = messageOf("n0", "n1", {}, { lost: "partition" });

Deno.test("a pause of less than 100 ms is no disruption", () => {
  const causedFaults = [
    faultOf("pause", 1, 100),
    faultOf("pause", 2, 102),
    faultOf("kill", 3, 4),
  ];
  assertEquals(findDisruptions(resultOf({ causedFaults })), [
    { kind: "pause", fromMs: 2, untilMs: 102 },
    { kind: "kill", fromMs: 3, untilMs: 4 },
  ]);
});

Deno.test("a partition is a disruption if it cut a message, or if not all messages were kept", () => {
  const count = (changes: Partial<TestResult>) =>
    findDisruptions(
      resultOf({ causedFaults: [faultOf("partition", 0, 1)], ...changes }),
    ).length;
  const other = messageOf("n0", "n1", {}, { lost: "loss" });
  assertEquals(count({ messages: [other], messageCount: 1 }), 0);
  assertEquals(count({ messages: [other], messageCount: 2 }), 1);
  assertEquals(count({ messages: [other, CUT], messageCount: 2 }), 1);
});

Deno.test("a partition splits a cluster if some node can't reach another, in either direction", () => {
  const cuts = (drops: Record<string, string[]>) =>
    cutsInTwo(drops, ["a", "b", "c"]);
  assertEquals(cuts({ a: ["c"], c: ["a"] }), false);
  assertEquals(cuts({ a: ["b", "c"] }), true);
  assertEquals(cuts({ c: ["a", "b"] }), true);
});

Deno.test("a missing split matters only with partitions, and with messages between nodes", () => {
  const options = { nemesis: ["partition"], nodeIds: ["n0", "n1"] } as const;
  const causedFaults = [
    faultOf("kill", 0, 1),
    faultOf("partition", 0, 1, { drops: { n0: ["n1"] } }),
  ];
  const messages = [
    messageOf("n0", "n0"),
    messageOf("c1", "n0"),
    messageOf("n0", "lin-kv"),
  ];
  assertEquals(classifySplit(resultOf({ causedFaults }), options), "split");
  assertEquals(
    classifySplit(resultOf({ causedFaults }), {
      ...options,
      nemesis: ["kill"],
    }),
    "irrelevant",
  );
  assertEquals(classifySplit(resultOf({ messages }), options), "irrelevant");
  assertEquals(
    classifySplit(resultOf({ messages: [...messages, CUT] }), options),
    "unsplit",
  );
});

Deno.test("partitions cut nothing until one run has lost a message", () => {
  const exercised = new Exercised().add(
    resultOf({ causedFaults: [faultOf("kill", 0, 1)] }),
  );
  const causedFaults = [faultOf("partition", 0, 1)];
  assertEquals(exercised.cutsNothing, false);
  assertEquals(exercised.add(resultOf({ causedFaults })).cutsNothing, true);
  assertEquals(
    exercised.add(resultOf({ causedFaults, messages: [CUT] })).cutsNothing,
    false,
  );
});

function transaction(node: string, invokedAt: number, step: unknown[]) {
  return { f: "txn", node, invokedAt, value: [step], result: [step] };
}
/** A write that ends at 100 ms. */
const WRITE = transaction("n0", 99, ["w", 1, 7]);

Deno.test("a read is a chance for replication only after the nodes have had time", () => {
  const chances = (
    ms: number,
    changes: Partial<TestResult> = {},
    node = "n1",
  ) => {
    const history = historyOf(WRITE, transaction(node, ms, ["r", 1, null]));
    return new Exercised().add(resultOf({ history, ...changes })).chances;
  };
  assertEquals(
    [chances(1100), chances(1101), chances(1101, {}, "n0")],
    [0, 1, 0],
  );
  const talks = {
    messagesBetweenNodes: 1,
    causedFaults: [faultOf("kill", 3000, 4000)],
  };
  assertEquals(
    [2100, 2101, 2999, 3000, 6000, 6001].map((ms) => chances(ms, talks)),
    [0, 1, 1, 0, 0, 1],
  );
});

Deno.test("replication is lacking after ten chances without a read of another node's write", () => {
  const lacks = (misses: number, ...others: Partial<HistoryEntry>[]) => {
    const history = historyOf(
      WRITE,
      ...times(misses, transaction("n1", 5000, ["r", 1, null])),
      ...others,
    );
    return new Exercised().add(resultOf({ history })).lacksReplication;
  };
  assertEquals([lacks(9), lacks(10)], [false, true]);
  assertEquals(lacks(10, transaction("n0", 6000, ["r", 1, 7])), true);
  assertEquals(lacks(10, transaction("n1", 6000, ["r", 1, 7])), false);
});

function commit(node: string, invokedAt: number, offset: number) {
  return { f: "commit", node, invokedAt, value: { a: offset } };
}
function listing(node: string, invokedAt: number, offset?: number) {
  const result = offset === undefined ? {} : { a: offset };
  return { f: "committed", node, invokedAt, value: ["a"], result };
}
/** A commit that ends at 100 ms. */
const COMMIT = commit("n0", 99, 5);
const OWN_LISTING = listing("n0", 9000, 5);

function unsharedIn(
  entries: Partial<HistoryEntry>[],
  changes: Partial<TestResult> = {},
) {
  const history = historyOf(...entries, OWN_LISTING);
  return new Exercised().add(resultOf({ history, ...changes })).unsharedCommit;
}

Deno.test("a commit is unshared if another node lacks it after the nodes have had time", () => {
  assertEquals(unsharedIn([COMMIT, listing("n1", 1101)]), {
    key: "a",
    offset: 5,
    confirmedBy: "n0",
    missedBy: "n1",
    ageMs: 1001,
  });
  const talks = { messages: [messageOf("n0", "n1", {})] };
  const usesStore = { messages: [messageOf("n0", "lin-kv", {})] };
  const ages = [
    unsharedIn([COMMIT, listing("n1", 1100)]),
    unsharedIn([COMMIT, listing("n1", 2100)], talks),
    unsharedIn([COMMIT, listing("n1", 2101)], talks),
    unsharedIn([COMMIT, listing("n1", 1101)], usesStore),
    unsharedIn([COMMIT, commit("n1", 200, 4), listing("n1", 3100, 4)]),
    unsharedIn([commit("n0", 0, 0), COMMIT, listing("n1", 3100, 0)]),
  ].map((example) => example?.ageMs);
  assertEquals(ages, [undefined, undefined, 2001, 1001, 3000, 3000]);
});

Deno.test("a commit is not unshared if it is the node's own, unconfirmed, 0, or listed", () => {
  const late = listing("n1", 5000);
  for (
    const entries of [
      [COMMIT, listing("n0", 5000)],
      [{ ...COMMIT, ...SILENT }, late],
      [commit("n0", 99, 0), listing("n1", 5000, -1)],
      [COMMIT, { ...late, ...REFUSED }],
      [COMMIT, commit("n1", 200, 5), listing("n1", 5000, 5)],
    ]
  ) assertEquals(unsharedIn(entries), undefined, JSON.stringify(entries));
});

Deno.test("nodes that don't even list their own commits have another mistake", () => {
  const history = historyOf(COMMIT, listing("n0", 200, 0), listing("n1", 5000));
  const { unsharedCommit } = new Exercised().add(resultOf({ history }));
  assertEquals(unsharedCommit, undefined);
});

Deno.test("one listing of another node's commit proves that nodes share them, in any run", () => {
  const stale = [COMMIT, listing("n1", 5000), OWN_LISTING];
  const shared = [COMMIT, listing("n1", 6000, 5)];
  for (const runs of [[stale, shared], [shared, stale]]) {
    const exercised = new Exercised();
    for (const run of runs) {
      exercised.add(resultOf({ history: historyOf(...run) }));
    }
    assertEquals(exercised.unsharedCommit, undefined);
  }
  // The node's own commit of that offset explains the listing only if it came first.
  const withOwn = (ms: number) =>
    unsharedIn([...stale, commit("n1", ms, 5), listing("n1", 6000, 5)])?.offset;
  assertEquals([withOwn(5500), withOwn(7000)], [5, undefined]);
});

function unanswered(
  entries: Partial<HistoryEntry>[],
  changes: Partial<TestResult> = {},
) {
  return findUnanswered(
    resultOf({ history: historyOf(...entries), ...changes }),
  )
    .map(({ entries, isStuck, isExcused }) =>
      `${isStuck ? "stuck" : "dropped"} ${entries.map(({ index }) => index)}${
        isExcused ? " excused" : ""
      }`
    );
}

Deno.test("unanswered requests are grouped by node and type, and stuck ones come first", () => {
  const late = { ...SILENT, invokedAt: 1 };
  const entries = [
    {},
    late,
    {},
    { ...late, node: "n1" },
    late,
    { ...late, f: "add" },
    late,
    { ...late, node: "n2", final: true },
  ];
  assertEquals(unanswered(entries), [
    "stuck 3",
    "stuck 4,6",
    "stuck 5",
    "dropped 1",
  ]);
  assertEquals(unanswered([{}, late], { answeredAgain: [1] }), ["dropped 1"]);
  assertEquals(unanswered([{ ...late, isAnsweredLate: true }]), []);
});

Deno.test("a request may be dropped before its node's first success", () => {
  const early = { ...SILENT, invokedAt: 5 };
  assertEquals(
    unanswered([{ node: "n1" }, REFUSED, early, { invokedAt: 9 }]),
    [],
  );
  assertEquals(unanswered([early, REFUSED]), []);
});

Deno.test("a fault within 5 s excuses a missing reply", () => {
  const causedFaults = [faultOf("kill", 10_000, 11_000)];
  const at = (invokedAt: number) => ({ ...SILENT, invokedAt });
  assertEquals(
    [4999, 5000, 16_000, 16_001].flatMap((ms) =>
      unanswered([at(ms)], { causedFaults })
    ),
    ["stuck 0", "stuck 0 excused", "stuck 0 excused", "stuck 0"],
  );
  assertEquals(unanswered([{}, at(5000), {}], { causedFaults }), []);
});
