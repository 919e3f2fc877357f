/** The choice of an error in a log. `log_errors.process_test.ts` has the formats of the languages. */
import { assertEquals } from "@std/assert";
import { LogErrors } from "../../../lib/tools/runner/log_errors.ts";
import { test } from "../../support/permissions.ts";
import { times } from "../../support/runner/records.ts";

const THREAD = "Exception in thread Thread-1:";
const TRACEBACK = [
  "Traceback (most recent call last):",
  '  File "/a.py", line 3, in f',
  "KeyError: 1",
];

function logOf(lines: string[], sentMs = -Infinity) {
  const errors = new LogErrors();
  for (const line of lines) errors.add(line, 0);
  errors.sentMs = sentMs;
  return errors;
}

const reasonIn = (lines: string[], sentMs?: number) =>
  logOf(lines, sentMs).crashReason()?.text;

test("without an error, the last line explains a crash, unless the node sent a message 100 ms later", () => {
  assertEquals(reasonIn(["a", "b ", ""], 99), "b");
  assertEquals(reasonIn(["a", "b"], 100), undefined);
});

test("a usage explains a crash only before the first message", () => {
  const lines = ["12:00 Usage: node X", ...TRACEBACK];
  assertEquals(reasonIn(lines), "12:00 Usage: node X");
  assertEquals(reasonIn(lines, 0), "KeyError: 1 (/a.py:3)");
});

test("an error without a stack counts among the last four entries, even after one with a stack", () => {
  assertEquals(
    reasonIn(["TypeError [E_X]: a", ...times(3, "b")]),
    "TypeError [E_X]: a",
  );
  assertEquals(reasonIn(["TypeError: a", ...times(4, "b")]), "b");
  assertEquals(
    reasonIn([...TRACEBACK, "bye", "OSError: a", "b"]),
    "OSError: a",
  );
});

test("a warning is the first error of the last 100 entries, or else the last line that warns", () => {
  const warningIn = (...lines: string[]) => logOf(lines).warnings()[0]?.text;
  assertEquals(
    warningIn("WARN a", "no reply to b ", "errors: 0"),
    "no reply to b",
  );
  assertEquals(warningIn("Uncaught a", ...times(99, "b")), "Uncaught a");
  assertEquals(warningIn("Uncaught a", ...times(100, "b")), undefined);
  assertEquals(warningIn(...TRACEBACK, "warn: a"), "KeyError: 1 (/a.py:3)");
});

test("a thread's error must follow its heading within 50 entries", () => {
  const errorAfter = (entries: number) =>
    logOf([THREAD, ...times(entries, "b"), ...TRACEBACK]).threadErrors()[0];
  assertEquals(errorAfter(47)?.stack, [{ file: "/a.py", line: 3, name: "f" }]);
  assertEquals(errorAfter(49), undefined);
});

test("a long stack loses 200 lines from its middle", () => {
  const depthOf = (frames: number) =>
    logOf([TRACEBACK[0]!, ...times(frames, TRACEBACK[1]!), TRACEBACK[2]!])
      .crashReason()?.stack?.length;
  assertEquals([depthOf(599), depthOf(600)], [599, 400]);
});

test("each uncaught error has the time of its heading, unless Gyre was ending the process", () => {
  const errors = new LogErrors();
  for (
    const [atMs, isUnderTest] of [[10, true], [20, true], [30, false]] as const
  ) {
    errors.add(THREAD, atMs, isUnderTest);
    for (const line of TRACEBACK) errors.add(line, atMs + 1, isUnderTest);
  }
  const uncaught = errors.threadErrors();
  assertEquals(uncaught.map(({ atMs }) => atMs), [10, 20]);
  assertEquals(uncaught[0]?.endsThread, true);
  assertEquals(errors.warnings().map(({ atMs }) => atMs), [11, 21, 31]);
  assertEquals(logOf(TRACEBACK).threadErrors(), []);
});
