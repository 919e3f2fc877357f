/** The report of `gyre leaks`. */
import { doesNotMatch, match } from "node:assert/strict";
import { join } from "node:path";
import { assertEquals } from "@std/assert";
import { ANONYMOUS } from "../../../lib/tools/languages/runtime.ts";
import {
  type ByLine,
  failureOf,
  type Leak,
  type NoVerdict,
} from "../../../lib/tools/leaks/verdict.ts";
import { temporaryFolder, test } from "../../support/permissions.ts";
import { leakReport, pageOf } from "../../support/leaks/leak_report.ts";

/** Whether the report marks the last error in the log of a node that has ended. */
async function marksCrash(verdict: NoVerdict): Promise<boolean> {
  const stack = [{ file: "node.py", line: 4 }];
  const crash = { node: "n0", atMs: 0, how: "ended", text: "KeyError", stack };
  const errors = { pipeEvents: [], crash };
  const html = await pageOf("fake", { verdict, errors });
  return html.includes("n0 crashed here");
}

test("leaks: a node that Gyre has ended did not crash at an error that it had logged", async () => {
  assertEquals(await marksCrash(failureOf("n0 crashed")), true);
  const loop = { ...failureOf("n0 computes for 5 s"), needsRealTime: true };
  assertEquals(await marksCrash(loop), false);
});

test("leaks: a report has only the code of the program's own project", async () => {
  const own = join(temporaryFolder(), "node.py");
  const foreign = join(temporaryFolder(), "secret.py");
  Deno.writeTextFileSync(own, "own_code\n");
  Deno.writeTextFileSync(foreign, "foreign_code\n");
  const growth = { line: 1, objects: 100, bytes: 1000 };
  const sites = [
    { ...growth, file: own },
    { ...growth, file: foreign },
    { ...growth, file: foreign, name: ANONYMOUS },
  ];
  const html = await pageOf(own, {
    verdict: { verdict: "leak" } as Leak,
    byLine: {
      sites,
      lingering: { sites, stayMs: 60_000 },
    } as unknown as ByLine,
  });
  match(html, /node\.py:1 +own_code/);
  match(html, /secret\.py:1 +in the function of …/);
  doesNotMatch(html, /foreign_code/);
});

test("leaks: a line's label says where its memory comes from", async () => {
  const file = join(temporaryFolder(), "node.py");
  Deno.writeTextFileSync(file, "own_code\n");
  const cases = [
    [{}, "Allocated here"],
    [{ variable: "table" }, "Assigned here"],
    [{ unit: "goroutine" }, "Waiting here"],
    [{ unit: "task" }, "Started here"],
  ] as const;
  for (const [site, label] of cases) {
    const sites = [{ file, line: 1, objects: 100, bytes: 1000, ...site }];
    const html = await pageOf(file, {
      verdict: { verdict: "leak" } as Leak,
      byLine: { sites, lingering: { sites, stayMs: 1 } } as unknown as ByLine,
    });
    const labels = html.match(/(Allocated|Assigned|Waiting|Started) here/g);
    assertEquals([...new Set(labels)], [label]);
  }
});

test("leaks: a line and its remark have the colour of their curve", async () => {
  const html = await leakReport(temporaryFolder());
  const curves = html.match(/(?<=<polyline [^>]*stroke=")[^"]+/g);
  assertEquals(new Set(curves).size, 5);
  for (const name of ["line", "remark"]) {
    const colour = RegExp(
      `(?<="${name} \\w+ plotted" style="--tone:)[^"]+`,
      "g",
    );
    assertEquals(html.match(colour), curves);
  }
});
