/** The words for failed checks: headlines, details, advice and verdicts. */
import { assertEquals } from "@std/assert";
import {
  type Cause,
  type HistoryEntry,
  INVARIANTS,
  type Violation,
} from "../../../lib/testing/sim/mod.ts";
import { describeLinked } from "../../../playground/linked_text.ts";
import { adviceOn } from "../../../playground/worker/advice.ts";
import { summarizeProblem } from "../../../playground/worker/headline.ts";
import {
  partitionRemark,
  remarkOn,
} from "../../../playground/worker/remark.ts";
import { listVerdicts } from "../../../playground/worker/verdicts.ts";
import { describeViolation } from "../../../playground/worker/violation.ts";
import { operation } from "./samples.ts";

const violation = (fields: Partial<Violation>): Violation => ({
  check: "other",
  text: "Text",
  event: 1,
  atMs: 2,
  nodes: ["n0"],
  operations: [0],
  ...fields,
});
const summary = (
  fields: Partial<Violation>,
  entry: Partial<HistoryEntry> = {},
) =>
  summarizeProblem(violation(fields), [
    operation(entry),
    operation({ index: 1, status: "info" }),
  ]);
const details = (
  fields: Partial<Violation>,
  entry: Partial<HistoryEntry> = {},
  causes: Cause[] = [],
  warning?: string,
) =>
  describeViolation(violation(fields), [operation(entry)], causes, warning)
    .details.map(describeLinked).join("");
const cause = (
  kind: Cause["kind"],
  fields = {},
) => ({ kind, atMs: 1, node: "n1", messages: [], ...fields } as Cause);
const advice = (kind: Cause["kind"], fields = {}) =>
  adviceOn(cause(kind, fields)).map(describeLinked).join("");

Deno.test("headline: without more facts, it is the meaning of the check, or else its text", () => {
  assertEquals(
    ["echo", "set", "counter", "unique-ids", "constructor"].map((check) =>
      summary({ check })
    ),
    ["Wrong echo", "Wrong values", "Wrong count", "Duplicate id", "Text"],
  );
});

Deno.test("headline: a read of a register is stale if its value was there before, and else wrong", () => {
  const facts = {
    check: "linearizable",
    kind: "not-linearizable",
    keys: [7],
  } as const;
  assertEquals([
    summary({ ...facts, values: [1, 2, 1] }),
    summary({ ...facts, values: [null] }),
    summary({ ...facts, values: [1, 2] }),
    summary({ ...facts, values: [1] }, { f: "cas" }),
    summary({ ...facts, values: [1] }, { status: "info" }),
  ], [
    "Stale read: a client got an old value of key 7",
    "Stale read: a client got an old value of key 7",
    "Wrong read: a client got 1 from key 7, which no client had written",
    "Wrong cas: key 7 was changed from 1, but its value was another one",
    "The answers contradict each other",
  ]);
});

Deno.test("headline: a node without progress has errors, an empty handler, or peers out of reach", () => {
  const kind = "no-progress";
  assertEquals([
    summary({ kind }, { code: 13, error: "13: oops" }),
    summary(
      { kind },
      { unanswered: "empty-handler", request: { type: "add" } },
    ),
    summary({ kind }, { request: { type: "add" } }),
    summary({ kind, nodes: ["n0", "n1"] }),
    summary({ kind, nodes: ["n0", "n1", "n2"] }),
  ], [
    "n0 answers with errors: error 13: oops",
    'The handler of "add" returned nothing',
    "n0 doesn’t answer requests",
    "n0 doesn’t answer while n1 is out of reach",
    "n0 doesn’t answer while n1 and n2 are out of reach",
  ]);
});

Deno.test("headline: mistakes in the protocol name the node and the type", () => {
  assertEquals([
    summary({ kind: "unknown-receiver", values: ["n9"] }),
    summary({ kind: "unsupported", type: "add" }),
    summary({ kind: "malformed-reply", type: "read", keys: ["value"] }),
    summary({ kind: "repeated-reply", type: "read" }),
    summary({ kind: "cycle" }),
  ], [
    'n0 sent a message to "n9", which doesn’t exist',
    'n0 has no handler for "add": add node.on("add", () => ({}))',
    `n0's reply to "read" is malformed: 'value' is missing or undefined`,
    'n0 replied to "read" more than once',
    "Transactions were mixed: no order explains their results",
  ]);
});

Deno.test("headline: counters, ids and sets have their own words, which other checks don't get", () => {
  const values = [4, 5];
  assertEquals([
    summary({ check: "counter", kind: "wrong-sum", values }),
    summary({ check: "counter", kind: "wrong-sum" }),
    summary({ check: "unique-ids", kind: "duplicate", values }),
    ...(["missing-values", "disagreement", "duplicate"] as const).map((kind) =>
      summary({ check: "set", kind, values })
    ),
    summary({ kind: "duplicate", values }),
  ], [
    "Wrong count: n0 returned 4",
    "Wrong count",
    "Duplicate id: 4 was handed out twice",
    "Lost values: n0, for example, lacks 2 of the confirmed ones",
    "The nodes end with different values",
    "A value is there twice",
    "Text",
  ]);
});

Deno.test("violation: only the title of a wrong count leaves out the example", () => {
  const titles = ["counter", "unique-ids"].map((check) =>
    describeViolation(violation({ check, kind: "duplicate", values: [4] }), [])
      .title
  );
  assertEquals(titles, ["Wrong count", "Duplicate id: 4 was handed out twice"]);
});

Deno.test("violation: without a cause, its facts give the details, which never repeat the headline", () => {
  assertEquals([
    details({ check: "echo" }),
    details({ check: "echo" }, { final: true }),
    details({}, { final: true }),
    details({ kind: "malformed-reply" }),
    details({ kind: "no-progress" }, { code: 20 }),
    details({ check: "echo" }, { code: 20 }),
    details({ kind: "unknown-receiver", values: ["0"] }),
    details({ kind: "unknown-receiver", values: ["n9"] }),
    details({ check: "echo" }, { final: true }, [], "careful"),
  ], [
    "Text. Operation 0 began at 10 ms",
    "Text",
    "",
    "",
    "Text. kv.readOr(key, 0) returns 0 for a missing key",
    "Text. Operation 0 began at 10 ms",
    "The ids in node.nodeIds are n0, n1 and so on. “for…in” gives their indexes: use “for…of”.",
    "The ids of the nodes are in node.nodeIds. The stores are lin-kv, seq-kv and lww-kv.",
    "Text. The log warns: careful",
  ]);
});

Deno.test("violation: an outage explains timeouts and unavailability, but no other silence", () => {
  const facts = {
    nodes: ["n0", "n1", "n2"],
    period: { fromMs: 100, untilMs: 201 },
  };
  const entries = [
    {},
    { code: 11 },
    { code: 13 },
    { unanswered: "empty-handler" },
  ] as const;
  assertEquals(
    entries.map((entry) =>
      describeViolation(violation(facts), [operation(entry)]).seenMs
    ),
    [151, 151, undefined, undefined],
  );
  assertEquals(
    details(facts),
    "n1 and n2 were out of reach from 100 to 201 ms, and n0 kept clients waiting, such as at 151 ms. Does a handler wait for all other nodes? Reply without those that don't answer, and retry in the background",
  );
});

Deno.test("violation: the check's text stands in for a list of final reads, and is left out before a cause that says more", () => {
  const echo = { check: "echo" };
  const listed = (final: boolean) =>
    cause("operations", {
      operations: [operation({ final: true }), operation({ final })],
    });
  const sameId = cause("same-id", {
    operations: [
      operation({ result: 4 }),
      operation({ result: 4, node: "n1" }),
    ],
  });
  assertEquals([
    details(echo, {}, [listed(true)], "careful"),
    details(echo, {}, [listed(false)]),
    details(echo, {}, [listed(true), sameId], "careful"),
  ], [
    "Text. The log warns: careful",
    "Text. Operation 0 began at 10 ms, operation 0 began at 10 ms",
    "c1 got 4 from n1 at 20 ms. c1 got 4 from n0 at 20 ms",
  ]);
});

Deno.test("advice: on a lost value, it depends on the remedy, and on whether a reply was expected", () => {
  const remedy = { kind: "repeat" };
  assertEquals([
    advice("value-lost"),
    advice("value-lost", { remedy: { kind: "forward-once" } }),
    advice("value-lost", { remedy, messages: [{ body: {} }] }),
    advice("value-lost", { remedy, messages: [{ body: { msg_id: 1 } }] }),
    advice("value-forgotten"),
    advice("value-not-sent", { operations: [operation({ code: 0 })] }),
    advice("value-not-sent", { operations: [operation()], crash: {} }),
    advice("value-not-sent", { operations: [operation()] }),
  ], [
    "",
    "pass a message on only the first time",
    "node.send never tells you that. Use node.rpc instead, and repeat it until it gets an answer, but don't let the client wait for that",
    "Keep sending it until n1 answers, however long that takes, but don't let the client wait for that",
    "The others must send it again. No client repeats earlier requests such as topology",
    "The handler stopped at this error, so its later lines didn't run. Catch the error, and try again",
    "No client repeats earlier requests such as topology",
    "",
  ]);
});

Deno.test("advice: on stores, it names Gyre's function or the lesson", () => {
  const stored = (body: object) =>
    advice("null-stored", { messages: [{ body }] });
  assertEquals([
    advice("overwrite", { crash: {} }),
    advice("overwrite", { crash: {}, seen: 1, remedy: { kind: "use-cas" } }),
    advice("overwrite"),
    advice("stale-read"),
    advice("stale-read", { remedy: { kind: "sync" } }),
    advice("stale-read", { remedy: { kind: "use-lin-kv" } }),
    advice("ignored-conflict"),
    stored({ type: "cas", to: null }),
    stored({ type: "write", value: null }),
    stored({ type: "cas", value: null }),
    advice("no-messages"),
    advice("no-messages", { remedy: { kind: "share-counts" } }),
    advice("storm"),
  ], [
    "Read the key after a restart",
    "See lesson 7",
    "",
    "",
    "A read from seq-kv may return an old value, as in lesson 9. With the option { sync: true }, it is fresh",
    "lin-kv always returns the latest value",
    "kv.update tries again until it succeeds",
    "",
    "",
    "Does the function of kv.update return the new value?",
    "",
    "Keep one count per node, and send all counts again and again, like the gossip in lesson 8",
    "",
  ]);
});

Deno.test("advice: on a conflict, it names the error that a confirmed operation should have got", () => {
  const lists = [
    [operation({ f: "cas" })],
    [operation()],
    [operation(), operation()],
    [operation({ status: "info" })],
  ];
  assertEquals(lists.map((operations) => advice("conflict", { operations })), [
    "A node must refuse such a cas: with error 22, or with error 20 if the key doesn’t exist",
    "n1 must answer with error 20 if the key doesn't exist",
    "",
    "",
  ]);
});

Deno.test("verdicts: the first violation of each check comes first, then other findings, then all invariants", () => {
  const [broken = "", kept = ""] = Object.keys(INVARIANTS);
  const verdicts = listVerdicts(
    [
      violation({ check: "echo", text: "first" }),
      violation({ check: "echo" }),
      violation({ check: broken, text: "`a`" }),
    ],
    (["fail", "pass", "unknown", "fail"] as const).map((outcome, i) => ({
      check: i === 0 ? "echo" : "set",
      outcome,
      text: "found",
    })),
    [],
  );
  assertEquals(verdicts.slice(0, 5), [
    {
      name: "echo",
      isOwn: true,
      outcome: "broken",
      text: "first",
      said: "Wrong echo",
    },
    ...(["holds", "unknown", "broken"] as const).map((outcome) => ({
      name: "set",
      isOwn: true,
      outcome,
      text: "found",
      said: "Wrong values",
    })),
    { name: broken, isOwn: false, outcome: "broken", text: "`a`", said: "a" },
  ]);
  assertEquals(
    [verdicts[5]?.name, verdicts[5]?.outcome, verdicts.length],
    [kept, "holds", 4 + Object.keys(INVARIANTS).length],
  );
});

Deno.test("remark: only confirmed additions that the last final read lacks count as lost", () => {
  const remark = (result: unknown, ...values: number[]) =>
    remarkOn(
      [
        ...values.map((value) => operation({ f: "add", value })),
        operation({ f: "add", value: 9, status: "info" }),
        operation({ final: true, result }),
        operation({ result: 0 }),
        operation({ final: true, status: "info" }),
      ],
      { messages: 0 },
      [],
    )?.split(". ")[0];
  assertEquals([
    remark([1], 1, 2),
    remark([1], 1),
    remark(2, 0, 1, 2),
    remark(3, 1, 2),
    remark(0, -1, 2),
    remark("0", 1),
  ], [
    "A crash has lost 1 of 2 confirmed values",
    undefined,
    "A crash has lost additions that were confirmed: the sum is 2, not 3",
    undefined,
    undefined,
    undefined,
  ]);
});

Deno.test("remark: a partition is said to be harmless only if the nodes never talk to each other", () => {
  const remark = (kind: string, hasPeers: boolean) =>
    partitionRemark([{ kind: "loss" }, { kind }], {
      hasPeers,
      services: ["lin-kv"],
    });
  assertEquals([
    remark("partition", false),
    remark("partition", true),
    remark("crash", false),
  ], [
    "No message was lost: partitions only separate nodes, and these never talk to each other. As in Maelstrom, all reach the clients and lin-kv.",
    undefined,
    undefined,
  ]);
});

Deno.test("headline: each check of a built-in workload has a meaning of its own", () => {
  const checks =
    `linearizable succeeded offsets duplicates unsent order skipped lost committed agreement
    incompatible-order own-writes monotonic unwritten internal lost-update G1a G1b`
      .split(/\s+/);
  const meanings = new Set([
    "",
    "Text",
    ...checks.map((check) => summary({ check })),
  ]);
  assertEquals(meanings.size, checks.length + 2);
});
