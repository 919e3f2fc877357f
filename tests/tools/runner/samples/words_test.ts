import { assert, assertEquals } from "@std/assert";
import {
  isFailed,
  type SampleResult,
} from "../../../../lib/tools/runner/samples/check.ts";
import { compare } from "../../../../lib/tools/runner/samples/compare.ts";
import { markedLines } from "../../../../lib/tools/runner/samples/marked_lines.ts";
import {
  addedArguments,
  evidenceLines,
  exitHints,
  failureText,
  logLines,
} from "../../../../lib/tools/runner/samples/words.ts";
import { sampleFindings } from "../../../../lib/tools/runner/samples/workload_samples.ts";

const exit = (code: number) => ({ exit: { code, signal: null } });
const withId = (msg_id: number) => JSON.stringify({ type: "a", msg_id });

function resultOf(
  expected: string[],
  lines: string[],
  changes: Partial<SampleResult> = {},
  input: string[] = [],
): SampleResult {
  const sample = { name: "Sample 1", input, expected, timeoutMs: 2000 };
  return {
    sample,
    lines,
    log: [],
    isCut: false,
    ms: 1,
    runs: 1,
    ...compare(sample, lines),
    ...changes,
  };
}

function failureOf(...args: Parameters<typeof resultOf>) {
  const result = resultOf(...args);
  assert(isFailed(result));
  return result;
}

Deno.test("each kind of difference has its own sentence", () => {
  assertEquals(
    failureText(failureOf(["a"], ["b"], { runs: 2 })),
    "line 1 of the output differs, but only in run 2",
  );
  assertEquals(
    failureText(failureOf(["a"], ["a", "b"])),
    "line 2 of the output is not expected",
  );
  assertEquals(
    failureText(failureOf(["a"], ["a", "b"], {}, [withId(1)])),
    "line 2 of the output is not a message",
  );
  assertEquals(
    failureText(failureOf([withId(0)], [withId(1)])),
    "the output differs only in msg_id, first in line 1",
  );
  assertEquals(
    failureText(failureOf(["a", "b"], ["a"])),
    "the program printed 1 of 2 lines within 2 s",
  );
  assertEquals(
    failureText(failureOf(["a"], [], exit(1))),
    "the program exited with code 1 after 0 of 1 line",
  );
});

Deno.test("advice on msg_id needs a sample that counts from 0, and names the flag for a random id", () => {
  const advice = (expected: number, found: number) =>
    evidenceLines(failureOf([withId(expected)], [withId(found)])).slice(2);
  assertEquals(advice(1, 2), []);
  assertEquals(advice(0, 1), [
    "Fix: give each message, including replies, a msg_id that counts up from 0.",
  ]);
  assertEquals(advice(0, 2 ** 30), [
    "Fix: give each message, including replies, a msg_id that counts up from 0. A node on Gyre's library does so with --first-msg-id 0.",
  ]);
});

Deno.test("a failed sample becomes a finding with its lines, its log and its cause", () => {
  const failed = resultOf(["a"], [], {
    ...exit(0),
    log: ["bye"],
    losesAtEnd: true,
  });
  assertEquals(sampleFindings([resultOf([], []), failed]), [{
    check: "samples",
    outcome: "fail",
    kind: "wrong-value",
    values: [undefined, "a"],
    text:
      "Sample 1: the program exited with code 0 after 0 of 1 line\nexpected  a\nfound     (no more output)\nThe end of stderr:\n  bye\nCause: the program exits at the end of its input, before it has printed all replies. With stdin left open, no line was missing.\nFix: at the end of the input, wait until all handlers have ended and their output is written.",
  }]);
  assertEquals(sampleFindings([resultOf([], []), resultOf([], [])]), [{
    check: "samples",
    outcome: "pass",
    text: "2 sample cases",
  }]);
  assertEquals(sampleFindings([]), []);
});

Deno.test("the end of stderr is its last eight lines, shortened", () => {
  const lines = logLines([..."12345678", "x".repeat(300)]);
  assertEquals([lines.length, lines[1], lines[8]?.length], [9, "  2", 202]);
});

Deno.test("a sample's evidence ends with the fix for its error, if Gyre knows one", () => {
  const hasFix = (error: string) =>
    evidenceLines(failureOf([withId(0)], [], { error })).at(-1)?.startsWith(
      "Fix: if the loop",
    );
  assertEquals(
    hasFix("RuntimeError: dictionary changed size during iteration"),
    true,
  );
  assertEquals(hasFix("KeyError: 1"), false);
});

Deno.test("the first sample that passes but ends badly gets a hint", () => {
  const hints = (changes: Partial<SampleResult>) =>
    exitHints([
      resultOf(["a"], []),
      resultOf([], [], exit(0)),
      resultOf(["a"], ["a"], changes),
    ]);
  assertEquals(hints(exit(0)), []);
  assertEquals(hints(exit(3)), [
    "the program printed the right lines for sample 3, but then it exited with code 3. Gyre doesn't know whether the exercise's site accepts that",
  ]);
  assertEquals(hints({ ...exit(1), error: "KeyError: 'a'" }), [
    "the program printed the right lines for sample 3, but then it exited with code 1: KeyError: 'a'. Gyre doesn't know whether the exercise's site accepts that",
  ]);
  assertEquals(hints({ isCut: true, lines: ["a", "b"] }), [
    "the program printed the right lines for sample 3, but Gyre ended it after 2 lines. Gyre doesn't know whether the exercise's site accepts that",
  ]);
  assertEquals(hints({}), [
    "the program printed the right lines for sample 3, but it did not exit within 2 s, although its input had ended. Gyre doesn't know whether the exercise's site accepts that. To exit, it must stop its threads and timers, or make them daemons",
  ]);
  assertEquals(
    addedArguments([
      resultOf([], []),
      resultOf([], [], { addedArgs: ["-a", "0"] }),
    ]),
    "-a 0",
  );
});

const marked = (expected?: string, found?: string) =>
  markedLines({ line: 1, expected, found });

Deno.test("marks enclose the words that differ", () => {
  assertEquals(marked("a über_x b", "a übel_x b"), [
    "expected  a «über_x» b",
    "found     a «übel_x» b",
  ]);
  assertEquals(marked("[1,1]", "[1,1,1]"), [
    "expected  [1,«1»]",
    "found     [1,«1,1»]",
  ]);
  assertEquals(marked("a\u200b", "a"), [
    "expected  «a\\u200b»",
    "found     «a»",
  ]);
});

Deno.test("marks take at most 30 characters of a word, and each part of a line at most 150", () => {
  const [line] = marked(
    `${"a".repeat(200)}${"b".repeat(200)}${"c".repeat(200)}`,
    `${"a".repeat(200)}${"c".repeat(200)}`,
  );
  assertEquals(
    line?.replace(/(.)\1{9,}/g, (run, letter) => `${run.length}${letter}`),
    "expected  …120a«30a150b…30c»120c…",
  );
});

Deno.test("a missing or empty line is described in words", () => {
  assertEquals(marked(undefined, ""), [
    "expected  (no more output)",
    "found     (an empty line)",
  ]);
  assertEquals(
    markedLines({
      line: 1,
      expected: undefined,
      found: "a",
      allowsMessages: true,
    }),
    ["expected  (only messages)", "found     a"],
  );
});
