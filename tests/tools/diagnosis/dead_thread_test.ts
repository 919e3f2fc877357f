/** The verdict on a node one of whose threads has died. */
import { assertEquals } from "@std/assert";
import { match } from "node:assert/strict";
import type { Finding } from "../../../lib/testing/checkers/history.ts";
import { findDeadThread } from "../../../lib/tools/diagnosis/analysis/node_error.ts";
import type {
  ThreadError,
  TimedError,
} from "../../../lib/tools/runner/log_errors.ts";
import type { TestResult } from "../../../lib/tools/runner/result.ts";
import { chooseError } from "../../../lib/tools/runner/silencing_error.ts";
import { historyOf, messageOf, SILENT } from "../../support/runner/records.ts";
import { examined } from "../../support/diagnosis/diagnosed.ts";
import {
  finding,
  frame,
  resultOf,
} from "../../support/diagnosis/scripted_result.ts";

const CHANGED = "RuntimeError: dictionary changed size during iteration";
const KEY_ERROR: ThreadError = {
  node: "n0",
  atMs: 2500,
  text: "KeyError",
  stack: [frame(7)],
  endsThread: true,
};

/** Examines a test whose count at 10 s is wrong. */
function wrongCountAfter(
  threadError: ThreadError,
  kind: Finding["kind"] & string = "kept-callback",
) {
  return examined(resultOf(undefined, {
    history: historyOf({ f: "pending", invokedAt: 10_000 }),
    findings: [finding({ check: "callbacks", kind, operations: [0] })],
    threadError,
  }));
}

Deno.test("dead thread: it leads the verdict on a node that then keeps its callbacks", () => {
  const { problems, needsLines } = wrongCountAfter(KEY_ERROR);
  assertEquals(problems.headline, "a thread of n0 died of KeyError");
  match(problems.details[0] ?? "", /^The failed check: /);
  assertEquals(needsLines, false);
});

Deno.test("dead thread: it is called a thread only if it certainly was one", () => {
  const { endsThread: _, ...inTask } = KEY_ERROR;
  match(wrongCountAfter(inTask).problems.headline, /^a thread or task of n0/);
});

Deno.test("dead thread: in a test, it explains no other problem, no earlier count, and no other node's", () => {
  const runs = [
    wrongCountAfter(KEY_ERROR, "wrong-value"),
    wrongCountAfter({ ...KEY_ERROR, atMs: 11_000 }),
    wrongCountAfter({ ...KEY_ERROR, node: "n1" }),
  ];
  for (const { problems } of runs) {
    assertEquals(problems.headline.includes("died"), false);
  }
});

Deno.test("dead thread: a failure has the fix for its error, if Gyre knows one", () => {
  const fixesFor = (text: string) =>
    wrongCountAfter({ ...KEY_ERROR, text }).notes
      .filter(({ label }) => label === "Fix").map(({ kind }) => kind);
  assertEquals(
    [fixesFor(CHANGED), fixesFor("KeyError")],
    [["known-error"], []],
  );
});

Deno.test("dead thread: the hint of a pass has that fix, too", () => {
  const threadError = { ...KEY_ERROR, text: CHANGED };
  const [hint] = examined(resultOf(undefined, { threadError })).notes;
  match(hint?.rows?.[0] ?? "", /^Fix: if the loop itself/);
});

/** Examines a search's run in which n0 doesn't answer its final read. */
function silenceAfter(
  errors: Partial<TestResult>,
  kind: Finding["kind"] & string = "no-progress",
) {
  const read = kind === "no-progress" ? SILENT : {};
  return examined(resultOf(undefined, {
    isShort: true,
    history: historyOf({ ...read, node: "n0", final: true, invokedAt: 10_000 }),
    findings: [finding({ kind, nodes: ["n0"], operations: [0] })],
    ...errors,
  })).problems.headline;
}

Deno.test("dead thread: a search leads with it only if its node then stopped answering", () => {
  const silencing = { ...KEY_ERROR, silences: true } as const;
  assertEquals(
    silenceAfter({ threadError: silencing }),
    "a thread of n0 died of KeyError",
  );
  const unrelated = [
    silenceAfter({ threadError: KEY_ERROR }),
    silenceAfter({ threadError: { ...silencing, node: "n1" } }),
    silenceAfter({ threadError: silencing }, "wrong-value"),
  ];
  assertEquals(unrelated.filter((text) => text.includes("KeyError")), []);
});

Deno.test("dead thread: a harmless one doesn't hide the logged error at which a node fell silent", () => {
  const logged = {
    node: "n0",
    atMs: 100,
    text: "ValueError",
    stack: [frame(9)],
  };
  const headlineWith = (error: TimedError) =>
    silenceAfter({ threadError: KEY_ERROR, warnings: { n0: error } });
  match(
    headlineWith({ ...logged, silences: true }),
    /, after it had logged ValueError$/,
  );
  assertEquals(headlineWith(logged).includes("Error"), false);
});

Deno.test("dead thread: it leads a missing addition if its node then stopped talking to its peers", () => {
  const leads = (
    sentMs: number[],
    addedMs: number,
    kind: Finding["kind"] & string = "wrong-sum",
  ) => {
    const sent = sentMs.map((ms) => ({
      ...messageOf("n0", "n1"),
      sentUs: ms * 1000,
    }));
    const reply = {
      ...messageOf("n0", "n1"),
      sentUs: 9e6,
      line: '{"body":{"in_reply_to":1}}',
    };
    const others = [
      reply,
      { ...messageOf("n0", "c1"), sentUs: 9e6 },
      { ...messageOf("n1", "n0"), sentUs: 9e6 },
    ];
    const activity = {
      nodes: ["n0", "n1"],
      messages: [...sent, ...others],
      history: historyOf(
        { f: "add", node: "n0", invokedAt: addedMs },
        { f: "read", node: "n0", invokedAt: 9000 },
      ),
    };
    return findDeadThread(resultOf(undefined, {
      ...activity,
      isShort: true,
      threadError: chooseError([KEY_ERROR], activity),
      findings: [finding({ kind })],
    })) !== undefined;
  };
  assertEquals(
    [leads([2000], 3000), leads([2000], 2400, "missing-values")],
    [true, true],
  );
  assertEquals({
    neverTalked: leads([], 3000),
    passedItOn: leads([2000], 1000),
    talkedLater: leads([2000, 2800], 3000),
    otherProblem: leads([2000], 3000, "duplicate"),
  }, {
    neverTalked: false,
    passedItOn: false,
    talkedLater: false,
    otherProblem: false,
  });
});
