/** The order of a watch's rows, and the layout of its screen. */
import { assert, assertEquals } from "@std/assert";
import * as fc from "fast-check";
import { resolve } from "node:path";
import { orderRows } from "../../../../lib/commands/shared/round/order.ts";
import { lastLine } from "../../../../lib/commands/test/watch/last_line.ts";
import {
  type CommandResult,
  errorResult,
} from "../../../../lib/tools/report/terminal/command_result.ts";
import { resultWith } from "../../../support/results.ts";
import { endingOfProgram } from "../../../../lib/commands/shared/round/round.ts";
import { wrapAtSpaces } from "../../../../lib/commands/shared/round/wrap_console.ts";

Deno.test("watch: changed rows come first, and then those that failed", () => {
  const rows = [
    { id: "1", program: "/r/echo.py" },
    { id: "2", program: "/r/cmd/ids" },
    { id: "4", program: "/r/cmd/counter" },
  ];
  const idsAfter = (...files: string[]) => {
    const changed = files.map((file) => resolve("/r", file));
    const { first, ordered, searched } = orderRows(rows, {
      changed,
      failed: ["2"],
      passed: ["1", "4"],
    });
    assertEquals(first, ordered[0]);
    return [ordered, searched].map((some) => some.map(({ id }) => id).join());
  };
  assertEquals(idsAfter("cmd/counter/main.go"), ["4,2,1", "4,2"]);
  assertEquals(idsAfter("echo.py"), ["1,2,4", "1,2"]);
  assertEquals(idsAfter("common/node.go"), ["2,1,4", "2,1,4"]);
  assertEquals(idsAfter(), ["2,1,4", "2,1,4"]);
});

Deno.test("watch: wrapping breaks no word and no command", async () => {
  const word = fc.integer({ min: 1, max: 50 }).map((n) => "x".repeat(n));
  const command = `gyre show ${"a b ".repeat(20)}c`;
  await fc.assert(fc.property(fc.array(word, { minLength: 1 }), (words) => {
    const line = `${words.join(" ")}: ${command}`;
    const rows = wrapAtSpaces(line, 40, "gyre");
    assertEquals(rows.map((row) => row.trim()).join(" "), line);
    assertEquals(rows.pop(), `  ${command}`);
    assert(rows.every((row) => row.length <= 40 || !row.trim().includes(" ")));
  }));
});

Deno.test("watch: a proven cause counts without a verdict, and an error of Gyre doesn't count", () => {
  const wordsOf = (result: CommandResult) => {
    const ending = endingOfProgram(result);
    const step = { kind: "result", step: "test", name: "1", ending } as const;
    return lastLine([step], (text) => text).replace(/.*Test: /, "");
  };
  const unknown = resultWith("unknown");
  const ending = { ...unknown.ending, failure: { kind: "", cause: "a cause" } };
  const error = errorResult("failed", "", "the disk is full");
  assertEquals(
    [
      unknown,
      { ...unknown, ending },
      resultWith("failed"),
      error,
      { ...error, verdict: resultWith("valid") },
    ].map(wordsOf),
    [
      "without a verdict.",
      "found a mistake.",
      "failed.",
      "without a verdict.",
      "passed.",
    ],
  );
});

Deno.test("watch: a row that may be unsolved runs first only once it has passed", () => {
  const rows = [
    { id: "1", program: undefined },
    { id: "2", program: "/r/all.py", mayBeUnsolved: true },
  ];
  const firstAfter = (...passed: string[]) =>
    orderRows(rows, { changed: [resolve("/r/all.py")], failed: [], passed })
      .first
      ?.id;
  assertEquals([firstAfter(), firstAfter("2")], [undefined, "2"]);
});
