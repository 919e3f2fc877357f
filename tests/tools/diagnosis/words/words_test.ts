/** The words for fixes, problems, remarks, threads and log lines. */
import { assertEquals, assertStringIncludes } from "@std/assert";
import type {
  CheckedLimit,
  Summary,
} from "../../../../lib/tools/diagnosis/analysis/summary.ts";
import { stuckText } from "../../../../lib/tools/diagnosis/words/ending_words.ts";
import { repeatsMessage } from "../../../../lib/tools/diagnosis/words/log_lines.ts";
import { fixText } from "../../../../lib/tools/diagnosis/words/fix_words.ts";
import {
  gapText,
  shortfallText,
  shownText,
} from "../../../../lib/tools/diagnosis/words/gap_words.ts";
import {
  briefVerdict,
  capitalized,
} from "../../../../lib/tools/diagnosis/words/headline.ts";
import { problemWords } from "../../../../lib/tools/diagnosis/words/problem_words.ts";
import {
  challengeLines,
  describeCost,
  lateLines,
  requestCount,
  shortfallNotes,
} from "../../../../lib/tools/diagnosis/words/remarks.ts";
import {
  fileAndLine,
  shortName,
} from "../../../../lib/tools/diagnosis/words/place_words.ts";
import {
  stuckNodeLines,
  waitLines,
} from "../../../../lib/tools/diagnosis/words/thread_lines.ts";
import { historyOf } from "../../../support/checkers/history.ts";
import { upTo } from "../../../support/explain/scripted_run.ts";
import { diagnosed, examined } from "../../../support/diagnosis/diagnosed.ts";
import {
  finding,
  frame,
  lockedStacks,
  rejection,
  resultOf,
} from "../../../support/diagnosis/scripted_result.ts";

const summary = examined(resultOf()).summary;

Deno.test("fixes: a duration has a fraction only below 10 ms", () => {
  assertEquals(
    [1.26, 10.4].map((ms) => fixText({ kind: "send-sooner", node: "n0", ms })),
    [
      "n0 kept the value for 1.3 ms: pass values on sooner",
      "n0 kept the value for 10 ms: pass values on sooner",
    ],
  );
});

Deno.test("fixes: the advice depends on what the messages show, and on the library", () => {
  const repeatLess = (isAnswered: boolean) =>
    fixText({ kind: "repeat-less", node: "n0", everyMs: 20, isAnswered });
  assertEquals(
    repeatLess(false),
    "n0 repeats a message every 20 ms: repeat it less often",
  );
  assertEquals(
    repeatLess(true),
    "n0 repeats a message every 20 ms, even after its reply: stop then, or repeat it less often",
  );
  assertStringIncludes(
    fixText({ kind: "sync" }, { usesLibrary: true }),
    "{ sync: true }",
  );
  assertStringIncludes(fixText({ kind: "sync" }), "spare key");
  assertStringIncludes(
    fixText({ kind: "create-key" }, { usesLibrary: true }),
    "kv.createIfNotExists",
  );
  assertStringIncludes(
    fixText({ kind: "create-key" }),
    "'create_if_not_exists'",
  );
});

Deno.test("problems: only the first finding of each kind is listed, with its further lines", () => {
  const findings = [
    finding({ text: "a:\nrow" }),
    finding({ text: "b" }),
    finding({ kind: "duplicate", text: "c" }),
    finding({ check: "other", text: "and 3 more", unlisted: 3 }),
  ];
  const { headline, details, others, count } = problemWords(
    resultOf(undefined, { findings }),
  );
  assertEquals([headline, details, others, count], ["a", ["row"], ["c"], 1]);
});

Deno.test("problems: rejected output comes first, and hides the findings that repeat it", () => {
  const rejections = [
    rejection({ type: "add" }),
    rejection({ nodes: ["n1"] }),
    rejection({ kind: "malformed-reply", text: "bad", line: "" }),
  ];
  const findings = [
    finding({ check: "output" }),
    ...["add", "read"].map((type) =>
      finding({ kind: "none-succeeded", type, text: `no ${type}` })
    ),
  ];
  const { headline, details, others } = problemWords(
    resultOf(undefined, { findings, rejections }),
  );
  assertEquals(
    [headline, details, others],
    ["n0 printed no JSON (2 times, in 2 nodes)", ["oops"], ["bad", "no read"]],
  );
});

Deno.test("problems: an early end is mentioned below the problem", () => {
  assertEquals(
    problemWords(
      resultOf(undefined, { findings: [finding()], failure: "interrupted" }),
    ).details,
    ["The test ended early (interrupted), so only the replies until then were checked."],
  );
  const stopped = {
    outcome: "unknown",
    findings: [finding({ check: "output", outcome: "unknown" })],
    rejections: [rejection()],
  } as const;
  assertEquals(
    problemWords(resultOf(undefined, { ...stopped, stoppedEarly: true }))
      .details,
    ["oops", "So far, wrong."],
  );
  assertEquals(problemWords(resultOf(undefined, stopped)).details, ["oops"]);
});

Deno.test("problems: a set's missing values are counted against the additions before its read", () => {
  const headlineWith = (values: number[], final: boolean) => {
    const history = historyOf([
      { f: "add", value: 1 },
      { f: "add", value: 2, status: "fail" },
      { f: "read", final },
      { f: "add", value: 3 },
    ]);
    const findings = [
      finding({
        check: "set",
        kind: "missing-values",
        nodes: ["n0"],
        operations: [2],
        values,
      }),
    ];
    return problemWords(
      resultOf(undefined, { history, findings, dataKind: "set" }),
    ).headline;
  };
  assertEquals(
    headlineWith([1], true),
    "n0 is missing 1 of 2 acknowledged messages, for example 1",
  );
  assertEquals(
    headlineWith([1, 2], true),
    "n0 is missing 2 messages that had been acknowledged or read, for example 1",
  );
  assertEquals(
    headlineWith([1], false),
    "no final read succeeded, so the last other one counts: operation 2, a read of n0, is missing 1 of 1 acknowledged message, for example 1",
  );
});

Deno.test("verdict: a valid run that did not pass says why", () => {
  const missed: CheckedLimit = {
    figure: "medianLatencyMs",
    value: 9,
    limit: 1,
    met: false,
  };
  const wordsWith = (facts: Partial<Summary>) => {
    const failed = { ...summary, passed: false, ...facts };
    return [briefVerdict(failed), shortfallText(failed)];
  };
  assertEquals(wordsWith({ hints: ["a"] }), [
    "failed: 1 hint",
    "the run is valid, but --strict allows no such hints",
  ]);
  assertEquals(
    wordsWith({
      limits: [missed, { ...missed, doubtful: true }, { ...missed, met: true }],
    }),
    [
      "failed: over a limit",
      "the run is valid, but misses the limit on median stable latency",
    ],
  );
  assertEquals(wordsWith({ undecided: true }), [
    "no verdict on the limits: Gyre lacked CPU time",
    "the run is valid, but the limits can't be judged",
  ]);
});

Deno.test("verdict: up to five stuck nodes are named, and only a lock makes that certain", () => {
  const nodes = (count: number) => upTo(count).map((i) => `n${i}`);
  assertEquals(
    stuckText({ nodes: nodes(5), waitsForLock: true }),
    "n0, n1, n2, n3 and n4 are stuck",
  );
  assertEquals(
    stuckText({ nodes: nodes(6), waitsForLock: false }),
    "n0 and 5 other nodes seem to be stuck",
  );
  const stuck = { nodes: nodes(1), waitsForLock: true };
  assertEquals(
    briefVerdict({ ...summary, verdict: "unknown", passed: false, stuck }),
    "n0 is stuck, and the test has no verdict",
  );
});

Deno.test("verdict: a node's id at the start of a sentence keeps its case", () => {
  assertEquals(
    ["n0's reply", "n0: x", "no reply"].map((text) =>
      capitalized(text, ["n0"])
    ),
    ["n0's reply", "n0: x", "No reply"],
  );
});

Deno.test("verdict: a missing final read says how many nodes it concerns", () => {
  const gap = (of: number, isSilent: boolean) => ({
    kind: "no-final-read" as const,
    type: "read",
    nodes: ["n0"],
    of,
    isSilent,
  });
  assertEquals([gap(1, true), gap(1, false), gap(2, true)].map(gapText), [
    "no node answered its final read",
    "no final read succeeded",
    "1 of 2 nodes answered no final read",
  ]);
  assertEquals(
    shownText(gap(2, false), "all arrived"),
    "1 of 2 nodes had no successful final read, which Maelstrom's checks miss. All arrived",
  );
  assertEquals(
    shownText(gap(1, false), "all arrived"),
    "no final read succeeded, which Maelstrom's checks miss",
  );
});

Deno.test("remarks: three kinds of errors are named, and the others counted", () => {
  const errorReplies = [2, 1, 1, 1, 1].map((count, code) => ({
    type: "add",
    code,
    count,
    example: `e${code}`,
  }));
  const missingReplies = [{ type: "read", count: 2, late: 1, of: 9 }];
  assertEquals(
    shortfallNotes({ errorReplies, missingReplies }).map((
      { text },
    ) => text),
    [
      '6 requests got an error: 2 "add" (such as "e0"), 1 "add" ("e1"), 1 "add" ("e2"), and 2 more.',
      '2 requests got no reply in time: 2 of 9 "read".',
    ],
  );
});

Deno.test("remarks: lag mentions requests only if it has cost some", () => {
  const lineWith = (share: number, sent: number) =>
    lateLines({
      ...summary,
      late: { share, longestMs: 70, sent, planned: 10, wasFree: true },
    })[0];
  const delay = "its timers were up to 70 ms late. That changes the figures.";
  assertEquals(
    lineWith(0.5, 9),
    `Gyre lacked CPU time: it sent only 9 of 10 requests, and ${delay}`,
  );
  for (const line of [lineWith(0.03, 9), lineWith(0.5, 10)]) {
    assertEquals(line, `Gyre lacked CPU time: ${delay}`);
  }
});

Deno.test("remarks: only a valid run of a challenge with limits is exempt from them", () => {
  const linesOf = (id: string, facts: Partial<Summary> = {}) =>
    challengeLines({
      ...summary,
      challenge: { id, changed: ["nemesis"] },
      ...facts,
    });
  const text = "This run differs from the official challenge in --nemesis.";
  assertEquals(linesOf("3d"), [`${text} The limits don't apply with faults.`]);
  assertEquals(
    [linesOf("3b"), linesOf("3d", { verdict: "invalid" })],
    [[text], [text]],
  );
});

Deno.test("remarks: the cost has the virtual time, and the size only requests that can be removed", () => {
  assertEquals(
    describeCost({ ...summary, durationMs: 450, virtualMs: 9600 }),
    "0 requests, 0.0 messages each, 10 s in 0.5 s.",
  );
  assertEquals(
    describeCost({ ...summary, durationMs: 2000, virtualMs: undefined }),
    "0 requests, 0.0 messages each, 2.0 s.",
  );
  assertEquals(
    requestCount(
      historyOf([
        { f: "a" },
        { f: "a", final: true },
        { f: "a", probe: true },
        { f: "a", follows: 0 },
      ]),
    ),
    1,
  );
});

Deno.test("threads: waits are sorted by place and counted, up to eight places", () => {
  const wait = (line: number, isLock = true) => ({
    frame: frame(line),
    call: "Lock",
    isLock,
  });
  assertEquals(
    waitLines(lockedStacks("n0", { waits: [wait(9), wait(2), wait(9)] })),
    [
      "Three threads of n0 wait for locks:",
      "  main.go:2  f  Lock",
      "  main.go:9  f  Lock  (2 threads)",
    ],
  );
  const many = waitLines(
    lockedStacks("n0", { waits: upTo(10).map((i) => wait(i + 1, i > 0)) }),
  );
  assertEquals(
    [many[0], many.slice(9)],
    ["10 threads of n0 are blocked:", [
      "  and at 2 other places",
    ]],
  );
  assertEquals(
    waitLines(
      lockedStacks("n0", { waits: [wait(1, false)], isPartial: true }),
    )[0],
    "At least 1 thread of n0 is blocked:",
  );
});

Deno.test("threads: a loop shows each different stack once, with up to four frames", () => {
  const deep = upTo(5).map((i) => frame(i + 1));
  const stacks = lockedStacks("n0", { waits: [], running: [deep, deep] });
  const pointer = "The log of n0 ends with the stacks of its threads.";
  assertEquals(stuckNodeLines(stacks, "n0"), [
    "n0 was still running:",
    "  at      main.go:1  f",
    ...[2, 3, 4].map((line) => `    from  main.go:${line}  f`),
    pointer,
  ]);
  assertEquals(stuckNodeLines(stacks, "n1"), [pointer]);
});

Deno.test("threads: a name in Rust keeps only its type and function", () => {
  const names = [
    "app::run::{{closure}}",
    "<app::Node<Vec<T>> as app::Handler>::step",
    "<app::Node>::step",
    "app::send::<app::Body>",
  ];
  assertEquals(names.map((name) => shortName({ name, file: "main.rs" })), [
    "run",
    "Node::step",
    "Node::step",
    "send",
  ]);
  assertEquals(shortName({ name: "app::run", file: "main.cc" }), "app::run");
});

Deno.test("log lines: a line repeats a message only if it says nothing else", () => {
  const echoes = [
    '12:00:00 n0 received {"msg_id":1}',
    'sent: {"body":{"type":"cut off',
    '2024/01/01 12:00:00 Received {c1 n0 {"type":"add"}}',
  ];
  const others = [
    "received",
    'got {"a":1}',
    'dropped {"msg_id":1}',
    'got {"msg_id":1} twice',
    '{"level":"warn","body":1}',
  ];
  assertEquals(
    [...echoes, ...others].filter((line) => repeatsMessage(line)),
    echoes,
  );
});

Deno.test("threads: a place needs both a file and a line", () => {
  assertEquals([frame(7), { file: "main.go" }, { line: 7 }].map(fileAndLine), [
    "main.go:7",
    "?",
    "?",
  ]);
});

Deno.test("verdict: the row of a pass doesn't repeat its claim", () => {
  const result = resultOf((run) => run.operation({ f: "echo" }));
  assertEquals(diagnosed(result).diagnosis.story.headline.row, "passed");
});
