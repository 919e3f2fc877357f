/** The notes, periods and marks that a node's errors and forgotten locks get. */
import { assertEquals } from "@std/assert";
import { CRASH } from "../../../../lib/tools/diagnosis/stacks/crash.ts";
import {
  crashMarks,
  ERROR_ELSEWHERE,
  errorMarks,
  repeatErrorNotes,
  threadErrorNotes,
  UNCAUGHT_ERROR,
} from "../../../../lib/tools/diagnosis/stacks/errors.ts";
import { FORGOTTEN_LOCK } from "../../../../lib/tools/diagnosis/stacks/forgotten_lock.ts";
import { examined } from "../../../support/diagnosis/diagnosed.ts";
import {
  crashed,
  frame,
  resultOf,
} from "../../../support/diagnosis/scripted_result.ts";

const ERROR = { node: "n0", atMs: 0, text: "KeyError", stack: [frame(7)] };
const INTRO = "a thread or task of n0 had an uncaught error or a panic";
const withError = (changes = {}) =>
  resultOf(undefined, { threadError: ERROR, ...changes });

Deno.test("errors: in a valid run, an uncaught one is a risk with its time", () => {
  const intro = `${INTRO} at 0.00 s`;
  assertEquals(UNCAUGHT_ERROR.risks!(resultOf()), []);
  assertEquals(UNCAUGHT_ERROR.risks!(withError()), [
    {
      label: "Hint",
      kind: "thread-error",
      text: `${intro}: KeyError`,
      intro,
      rows: [],
    },
  ]);
});

Deno.test("errors: one of the repeat, or of a run without a clock, has no time", () => {
  const note = {
    label: "Seen",
    text: `${INTRO}: KeyError`,
    intro: INTRO,
  } as const;
  const ofRepeat = (result = resultOf(), lines?: object) =>
    repeatErrorNotes({ result, lines } as never);
  assertEquals(ofRepeat(resultOf(), { uncaught: ERROR }), [{
    ...note,
    kind: "repeat-error",
  }]);
  assertEquals(
    [ofRepeat(), ofRepeat(withError(), { uncaught: ERROR })],
    [[], []],
  );
  assertEquals(threadErrorNotes(withError(), { hasClock: false }), [{
    ...note,
    kind: "thread-error",
  }]);
});

Deno.test("errors: an uncaught one is a moment of the timeline, unless a node has crashed", () => {
  const moment = { kind: "error", node: "n0", isMoment: true } as const;
  const afterCrash = withError(crashed("panic"));
  assertEquals(UNCAUGHT_ERROR.periods!(withError(), []), [
    { ...moment, fromMs: 0, text: "n0 has an uncaught error at main.go:7" },
  ]);
  assertEquals(UNCAUGHT_ERROR.periods!(afterCrash, []), []);
  assertEquals(CRASH.periods!(afterCrash, []), [{
    ...moment,
    fromMs: 5,
    text: "n0 crashes",
  }]);
});

Deno.test("errors: an uncaught one is blamed only if no other node is", () => {
  const tonesIf = (node?: string) => {
    const run = { ...examined(withError()), blame: node && { node } } as never;
    return [UNCAUGHT_ERROR, ERROR_ELSEWHERE].map((rule) =>
      rule.places!(run).map(({ tone, label }) => `${tone}: ${label}`).join()
    );
  };
  const label = "n0 had an uncaught error here";
  assertEquals(tonesIf(), [`blamed: ${label}`, ""]);
  assertEquals(tonesIf("n0"), [`blamed: ${label}`, ""]);
  assertEquals(tonesIf("n1"), ["", `related: ${label}`]);
});

Deno.test("locks: the line that took a forgotten lock is marked", () => {
  const unreleased = [{ node: "n1", stack: [frame(7)] }];
  const [mark, ...others] = FORGOTTEN_LOCK.places!(
    { lines: { unreleased } } as never,
  );
  const { line, kind, label, text, brief } = mark!;
  assertEquals(
    [{ line, kind, label, text, brief }, others],
    [{
      line: 7,
      kind: "unreleased-lock",
      label: "Locked here",
      text: "n1 never released this lock",
      brief: "Took a lock that was never released",
    }, []],
  );
  assertEquals(FORGOTTEN_LOCK.places!({} as never), []);
});

Deno.test("errors: each call of a crash or an uncaught error is marked, and a recursive one once", () => {
  const lines = [1, 2, 3, 4, 5, 6];
  const stack = [...lines, 6, 6].map((line) => frame(line));
  const error = { node: "n0", text: "boom", stack };
  for (const marks of [crashMarks(error), errorMarks(error)]) {
    assertEquals(marks.map(({ line }) => line), lines);
  }
});
