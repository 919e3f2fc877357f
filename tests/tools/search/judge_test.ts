import { assertEquals } from "@std/assert";
import type { Rejection } from "../../../lib/tools/runner/network.ts";
import type { TestResult } from "../../../lib/tools/runner/result.ts";
import { type Demands, judged } from "../../../lib/tools/search/judge.ts";
import {
  differenceLines,
  isSameRun,
} from "../../../lib/tools/search/short_run.ts";
import { listProblems } from "../../../lib/tools/diagnosis/analysis/problems.ts";
import {
  faultOf,
  historyOf,
  messageOf,
  resultOf,
  SILENT,
} from "../../support/runner/records.ts";
import { FAILS, raceAt, WRONG } from "./made_up_runs.ts";

const REJECTED: Rejection = {
  kind: "invalid-output",
  nodes: ["n0"],
  text: "",
  line: "",
};
const STUCK = historyOf({ ...SILENT, node: "n1" }, {}, SILENT, {
  ...SILENT,
  final: true,
});

const judge = (result: Partial<TestResult>, demands: Partial<Demands> = {}) =>
  judged(resultOf(result), { strict: false, ...demands });

/** Names the first check that a judged run fails. */
function kindOf(result: Partial<TestResult>, demands?: Partial<Demands>) {
  const run = judge(result, demands);
  if (run.outcome === "valid") return undefined;
  const [problem] = listProblems(run);
  return `${problem?.check}/${problem?.kind}`;
}

Deno.test("a short run needs no verdict of each check, and a success only of the demanded type", () => {
  const findings = [
    { ...WRONG, outcome: "unknown" },
    { ...WRONG, kind: "none-succeeded", type: "add" },
  ] as const;
  const { outcome, isShort, hints } = judge({
    outcome: "invalid",
    findings,
    hints: findings,
  });
  assertEquals([outcome, isShort, hints], ["valid", true, []]);
  assertEquals(
    kindOf({ findings }, { mustSucceed: "add" }),
    "echo/none-succeeded",
  );
});

Deno.test("hints fail a short run only if it is strict", () => {
  assertEquals(kindOf({ hints: [WRONG] }), undefined);
  assertEquals(
    kindOf({ hints: [WRONG] }, { strict: true }),
    "echo/wrong-value",
  );
});

Deno.test("a node fails if it sends as many surplus replies as it omits, in a run without faults", () => {
  const surplus: Rejection = {
    ...REJECTED,
    kind: "repeated-reply",
    operations: [1],
  };
  const mixedUp = { history: historyOf(SILENT, {}), rejections: [surplus] };
  assertEquals(judge(mixedUp).findings, [{
    check: "answered-once",
    outcome: "fail",
    kind: "repeated-reply",
    nodes: ["n0"],
    operations: [1, 0],
    text: "n0 answered operation 1 more than once, and operation 0 never",
  }]);
  const innocent: Partial<TestResult>[] = [
    { rejections: [] },
    { rejections: [{ ...surplus, kind: "malformed-reply" }] },
    { rejections: [surplus, surplus] },
    { history: historyOf({}, {}) },
    { history: historyOf(SILENT, {}, SILENT) },
    { history: historyOf({ ...SILENT, node: "n1" }, {}) },
    { history: historyOf({ ...SILENT, isAnsweredLate: true }, {}) },
    { causedFaults: [faultOf("duplication", 0, 1)] },
  ];
  for (const change of innocent) {
    assertEquals(kindOf({ ...mixedUp, ...change }), undefined);
  }
});

Deno.test("a node that has answered late is not called stuck", () => {
  const history = historyOf(
    { ...SILENT, isAnsweredLate: true },
    { ...SILENT, final: true },
  );
  assertEquals(
    judge({ history }).findings[0]?.text,
    'n0 did not answer operation 0, "read", or its final "read" in time',
  );
});

Deno.test("a node is stuck if it misses a final request, unless its output is ignored", () => {
  assertEquals(judge({ history: STUCK }).findings[0], {
    check: "progress",
    outcome: "fail",
    text:
      'n0 is stuck: it did not answer operation 2, "read", or its final "read"',
    kind: "no-progress",
    nodes: ["n0"],
    operations: [2, 3],
  });
  const ignored = judge({ history: STUCK, rejections: [REJECTED] });
  assertEquals([ignored.outcome, ignored.findings], ["invalid", []]);
  assertEquals(kindOf({ history: STUCK.slice(0, 3) }), undefined);
});

Deno.test("the first data race fails a run that breaks no check, or in which only races count", () => {
  const races = [raceAt(1), raceAt(2)];
  assertEquals(judge({ races }).findings, [{
    check: "threads",
    outcome: "fail",
    kind: "data-race",
    nodes: ["n0"],
    text: "n0 has a data race at a.go:1",
  }]);
  assertEquals(kindOf({ ...FAILS, races }), "echo/wrong-value");
  const broken = {
    ...FAILS,
    history: STUCK,
    failure: "crashed",
    rejections: [REJECTED],
  };
  assertEquals(
    kindOf({ ...broken, races }, { onlyRaces: true }),
    "threads/data-race",
  );
  const { outcome, history } = judge(broken, { onlyRaces: true });
  assertEquals([outcome, history], ["valid", STUCK]);
});

Deno.test("an invalid line fails a short run, and a run that has ended early keeps its outcome", () => {
  const runs: Partial<TestResult>[] = [
    { rejections: [REJECTED] },
    { rejections: [{ ...REJECTED, goneClient: "c1" }] },
    { rejections: [{ ...REJECTED, kind: "misread-output" }] },
    { outcome: "failed", failure: "" },
    { outcome: "unknown", failure: "" },
  ];
  assertEquals(
    runs.map((run) => judge(run).outcome),
    ["invalid", "invalid", "valid", "failed", "unknown"],
  );
});

Deno.test("a second run differs in its outcome, or in the text or the time of a message", () => {
  const message = messageOf("n0", "n1");
  const first = resultOf({ ...FAILS, messages: [message] });
  const lines = (changes: Partial<TestResult>) =>
    differenceLines(first, { ...first, ...changes });
  assertEquals(lines({}), []);
  assertEquals(lines({ outcome: "valid" }), [
    "This run is not repeatable: a second run differed, and passed.",
    "The node may depend on something that Gyre doesn't control, such as a file.",
  ]);
  assertEquals(lines({ messages: [] }).length, 2);
  assertEquals(
    lines({ messages: [message, { ...message, sentUs: 1500 }] }),
    [
      'This run is not repeatable: a second run differed, and ended with "wrong".',
      "Message 2 is the first that differs:",
      "  first run:  no further message",
      '  second run: 0.001500 s  {"src":"n0","dest":"n1","body":{"type":"a"}}',
      "The node may depend on something that Gyre doesn't control, such as a file.",
    ],
  );
  assertEquals(
    isSameRun(first, { ...first, messages: [{ ...message, sentUs: 1 }] }),
    false,
  );
  assertEquals(
    isSameRun(first, { ...first, messages: [{ ...message, line: "" }] }),
    false,
  );
  assertEquals(
    differenceLines({ ...first, causes: [] }, resultOf()).at(-1),
    "The node may depend on something that Gyre doesn't control, such as Date.now(), Math.random() or a global variable.",
  );
});

Deno.test("a second reply doesn't stand in the place of an election run's failure", () => {
  const rejections = (["repeated-reply", "malformed-reply"] as const).map((
    kind,
  ) => ({ ...REJECTED, kind }));
  const leadership = { heartbeatType: "beat", takeovers: [] };
  const crash = { outcome: "failed", failure: "n0 crashed" } as const;
  const countKept = (result: Partial<TestResult>) =>
    judge({ ...result, rejections }).rejections.length;
  assertEquals(
    [FAILS, crash, {}].map((result) => countKept({ ...result, leadership })),
    [1, 1, 2],
  );
  assertEquals(countKept(FAILS), 2);
});
