/** The source lines that a repeat has found, and the reasons why it has found none. */
import { match } from "node:assert";
import { assertEquals } from "@std/assert";
import type {
  Lack,
  SentBy,
  SourceLines,
  StuckAt,
} from "../../../../lib/tools/diagnosis/analysis/source_lines.ts";
import { REPEAT_LINES } from "../../../../lib/tools/diagnosis/stacks/repeat_lines.ts";
import type { StackedRun } from "../../../../lib/tools/diagnosis/stacks/rule.ts";
import type { SourceMark } from "../../../../lib/tools/diagnosis/story/story.ts";
import { upTo } from "../../../support/explain/scripted_run.ts";
import { frame, resultOf } from "../../../support/diagnosis/scripted_result.ts";

function runWith(lines: Partial<SourceLines>): StackedRun {
  const result = resultOf();
  const all = { sent: [], frequent: [], neverRan: [], stuck: [], ...lines };
  return {
    result,
    first: result,
    causes: [],
    blame: undefined,
    stacks: undefined,
    awaitsLines: true,
    lines: all,
  };
}
const placesOf = (lines: Partial<SourceLines>) =>
  REPEAT_LINES.places?.(runWith(lines)) ?? [];
const sent = (facts: Partial<SentBy> = {}): SentBy => ({
  role: "input",
  src: "n0",
  dest: "n1",
  type: "tell",
  stack: [frame(1)],
  ...facts,
});

Deno.test("repeat: each role of a message has its own words", () => {
  const message = '"tell" from n0 to n1';
  const texts: [Partial<SentBy>, string][] = [
    [{ role: "lost" }, `The lost ${message}`],
    [{ role: "missed" }, `The lost ${message}`],
    [{ role: "carrier" }, `The ${message}, which had the value`],
    [{ role: "receipt" }, `The ${message}, after n0 got the message`],
    [{ role: "reply" }, `The reply ${message}`],
    [{ role: "reply", operation: 0 }, 'The reply "tell" to operation 0'],
    [{ role: "write" }, `The ${message}`],
    [{ role: "read", operation: 0 }, `The ${message} during operation 0`],
    [{ role: "call", operation: 0 }, `The ${message} during operation 0`],
    [{ role: "access", operation: 0 }, `The ${message}`],
    [{ role: "last" }, `The ${message}, after which the client got no reply`],
    [{ role: "kept" }, `The RPC ${message}`],
    [
      { role: "slow" },
      `The ${message}, which was the longest step of the slowest value`,
    ],
    [{ role: "rejected" }, "The wrong output of n0"],
    [
      { role: "rejected", isEarlierCopy: true },
      "The first copy of the wrong output of n0",
    ],
  ];
  for (const [facts, text] of texts) {
    assertEquals(placesOf({ sent: [sent(facts)] })[0]?.text, text);
  }
});

Deno.test("repeat: a handler returns its reply, and any other line sends it", () => {
  const briefOf = (message: SentBy) => placesOf({ sent: [message] })[0]?.brief;
  const stack = [{ ...frame(1), isHandler: true }];
  const { type: _, ...untyped } = sent();
  assertEquals(
    [
      sent(),
      untyped,
      sent({ isEarlierCopy: true }),
      sent({ stack }),
      sent({ stack, type: "error" }),
      { ...untyped, stack },
    ].map(briefOf),
    [
      'Sent "tell"',
      "Printed the wrong output",
      "Printed the first copy",
      'This handler returned "tell"',
      "This handler ended with an error",
      "This handler returned the wrong reply",
    ],
  );
});

Deno.test("repeat: a stuck node waits, runs, or has a handler that never replied", () => {
  const wordsOf = (facts: Partial<StuckAt>) => {
    const [place] = placesOf({
      stuck: [{ node: "n0", isRunning: false, stack: [frame(1)], ...facts }],
    });
    return [place?.kind, place?.label, place?.text, place?.brief];
  };
  assertEquals(wordsOf({ isRunning: true }), [
    "runs",
    "Still runs here",
    "n0 at the end of the run",
    undefined,
  ]);
  assertEquals(wordsOf({ sent: "cas" }), [
    "waits",
    "Waits here",
    'n0 at the end of the run, after sending "cas"',
    'Still waits here, after sending "cas"',
  ]);
  assertEquals(wordsOf({ handles: "add" }), [
    "handles",
    "Handled here",
    'n0 did not reply to "add"',
    "This handler sent no reply",
  ]);
});

Deno.test("repeat: of five places, the first item's caller comes before a third item", () => {
  const messages = [10, 20, 30, 40].map((line) =>
    sent({ stack: upTo(3).map((depth) => frame(line + depth)) })
  );
  assertEquals(placesOf({ sent: messages }).map(({ line }) => line), [
    10,
    11,
    20,
    21,
    30,
  ]);
});

Deno.test("repeat: after an access to a store, other messages are not blamed", () => {
  const tonesOf = (...roles: SentBy["role"][]) =>
    placesOf({ sent: roles.map((role) => sent({ role })) }).map(({ tone }) =>
      tone
    );
  assertEquals(tonesOf("access", "reply", "access"), [
    "blamed",
    "related",
    "blamed",
  ]);
  assertEquals(tonesOf("reply", "input"), ["blamed", "blamed"]);
});

Deno.test("repeat: a line without code has changed since the build", () => {
  const block = { file: "main.go", line: 1, lastLine: 2 };
  const neverRan = [block, { ...block, code: "f()" }];
  assertEquals(
    placesOf({ neverRan }).map(({ label, tone, lack }) => [label, tone, lack]),
    [["Never ran", "unused", "changed"], ["Never ran", "unused", undefined]],
  );
});

const caveatOf = (lines: Partial<SourceLines>, places: SourceMark[] = []) =>
  REPEAT_LINES.caveats?.(runWith(lines), places)[0]?.text;

Deno.test("repeat: each reason for missing lines has its own words", () => {
  const repeat = "a second run in virtual time";
  const reasons: [Lack, string][] = [
    [{ kind: "source" }, "for that, --bin must name the source"],
    [{ kind: "virtual-time", reason: "x" }, `they need ${repeat}, but x`],
    [{ kind: "build", reason: "x" }, "the build for a second run failed (x)"],
    [{ kind: "error", reason: "x" }, "Gyre could not repeat the run (x)"],
    [
      { kind: "passed" },
      `${repeat} passed, so the failure may depend on timing`,
    ],
    [{ kind: "other-failure" }, `${repeat} failed in another way`],
    [
      { kind: "no-cause" },
      `${repeat} failed without this cause; add --virtual-time`,
    ],
    [{ kind: "no-verdict" }, `${repeat} had no verdict`],
    [{ kind: "slow" }, `${repeat} took too long`],
    [{ kind: "interrupted" }, "the second run was interrupted"],
    [
      { kind: "no-report" },
      "Gyre could not observe this program in a second run",
    ],
  ];
  for (const [lack, reason] of reasons) {
    assertEquals(caveatOf({ lack }), `No lines of your code: ${reason}.`);
  }
  assertEquals(
    caveatOf({ lack: { kind: "no-cause" }, isRealTime: true }),
    "No lines of your code: a second run in real time failed without this cause.",
  );
  match(
    caveatOf({ lack: { kind: "language" } }) ?? "",
    /only in Go, .*Python/,
  );
});

Deno.test("repeat: the caveat depends on whether the run or the repeat has any lines", () => {
  const lack = { kind: "source" } as const;
  const reason = "for that, --bin must name the source";
  const places = placesOf({ sent: [sent()] });
  assertEquals(
    caveatOf({}),
    "No lines of your code: a second run showed no handler or sender of these messages.",
  );
  assertEquals(
    [caveatOf({ lack }, places), caveatOf({}, places)],
    [`No further lines: ${reason}.`, undefined],
  );
  assertEquals(
    [caveatOf({ lack, sent: [sent()] }), caveatOf({ sent: [sent()] })],
    [`Not checked for code that never ran: ${reason}.`, undefined],
  );
});
