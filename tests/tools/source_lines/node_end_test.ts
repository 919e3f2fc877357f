/** The exit or the unhandled rejection that explains a crash. */
import { assertEquals } from "@std/assert";
import type { Report } from "../../../lib/tools/languages/shared/observer.ts";
import { findNodeEnd } from "../../../lib/tools/source_lines/node_end.ts";
import { crashed, resultOf } from "../../support/diagnosis/scripted_result.ts";

const CALL = { file: "a.js", line: 9 };

/** @param logged The source line that the error in the log names, if there is one. */
function endOf(fields: Partial<Report>, logged?: string) {
  const result = resultOf(undefined, crashed("boom"));
  result.crash = { ...result.crash!, stack: logged ? [{ code: logged }] : [] };
  const report = { runtime: "", stacks: [], writes: [], ...fields };
  const processes = [{ node: "n0", report }];
  return findNodeEnd({ result, processes, printed: [] }, (place) => place);
}

Deno.test("node end: an exit explains a crash, unless the log has a stack", () => {
  assertEquals(endOf({ exit: [CALL] }), { kind: "exit", stack: [CALL] });
  assertEquals(endOf({ exit: [CALL] }, "a.b();"), undefined);
  assertEquals(endOf({}), undefined);
});

Deno.test("node end: a rejection's error was thrown, unless its line only creates it", () => {
  const unhandled = { call: CALL };
  for (
    const [logged, isThrown] of [
      ["reject(new Error(text));", false],
      ["throw new Error(text);", true],
      ["a.b();", true],
      [undefined, false],
    ] as const
  ) {
    assertEquals(endOf({ unhandled }, logged), {
      kind: "unhandled",
      stack: [CALL],
      isThrown,
    });
  }
});
