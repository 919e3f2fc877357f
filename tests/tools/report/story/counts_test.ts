/** The counts beside quoted code, in the terminal and in the report. */
import { assertEquals, assertStringIncludes } from "@std/assert";
import * as fc from "fast-check";
import type { Margin } from "../../../../lib/tools/diagnosis/analysis/source_lines.ts";
import { ExcerptRenderer } from "../../../../lib/tools/report/pages/excerpt_renderer.ts";
import { sourceRows } from "../../../../lib/tools/report/story/source_rows.ts";
import { BRIEF } from "../../../../lib/tools/report/story/style.ts";
import { withCounts } from "../../../../lib/tools/source/counted_lines.ts";
import { Outline } from "../../../../lib/tools/source/outline.ts";
import { mark, outlined, sourcesOf } from "../../../support/source/sources.ts";

const SOURCE = `def add(value):
    lock.acquire()
    if value in known:
        return
    send(value)
    lock.release()`;
const sources = sourcesOf({ "node.py": outlined("node.py", SOURCE) });
const places = [mark(5)];

function marginOf(
  lastMs: Record<number, number>,
  isSinceRestart = false,
): Margin {
  const counts = { 2: 1025, 3: 1025, 4: 1, 5: 1024, 6: 1024 };
  return {
    node: "n3",
    isSinceRestart,
    files: [{ file: "node.py", counts, lastMs }],
  };
}

const rowsOf = (margin?: Margin) =>
  sourceRows({ places, functions: [], margin }, sources, BRIEF);

Deno.test("counts: the terminal shows them where they change, with last runs and one legend", () => {
  assertEquals(rowsOf(marginOf({ 2: -1, 4: 250, 5: 19_996 })), [
    "  node.py:5, in add",
    "           1 | def add(value):",
    "  1,025×   2 |     lock.acquire()  ← ran only before the first request",
    "           3 |     if value in known:",
    "      1×   4 |         return  ← ran once, at 0.25 s",
    "  1,024× > 5 |     send(value)  ← Here; last ran at 20.00 s",
    "           6 |     lock.release()",
    "  The counts say how often n3 ran each line. They appear where they change.",
  ]);
  assertStringIncludes(
    rowsOf(marginOf({}, true)).at(-1)!,
    "since its last restart",
  );
});

Deno.test("counts: a block that only other nodes ran says so once", () => {
  const counts = { 2: 0, 3: 0 };
  const file = {
    file: "node.py",
    counts,
    lastMs: {},
    elsewhere: { 2: 7, 3: 7 },
  };
  assertEquals(rowsOf({ ...marginOf({}), files: [file] }).slice(2, 4), [
    "  0×   2 |     lock.acquire()  ← ran 7× in other nodes",
    "       3 |     if value in known:",
  ]);
});

Deno.test("counts: a statement whose block has no known count gets a question mark", () => {
  const marginWith = (counts: Record<number, number>) =>
    rowsOf({
      ...marginOf({}),
      files: [{ file: "node.py", counts, lastMs: {} }],
    })
      .slice(1, -1).map((row) => row.slice(0, 4).trim());
  assertEquals(marginWith({ 2: 5, 5: 5 }), ["", "5×", "", "?", "5×", ""]);
  assertEquals(marginWith({ 4: 0 }), ["", "", "", "0×", "?", ""]);
});

Deno.test("counts: a branch of one line gets a question mark, which the legend explains", () => {
  const source = "function f() {\n  if (a) b();\n  else c();\n}";
  const files = [{ file: "node.js", counts: { 2: 5 }, lastMs: {} }];
  const rows = sourceRows(
    {
      places: [{ ...mark(2), file: "node.js" }],
      functions: [],
      margin: { ...marginOf({}), files },
    },
    sourcesOf({ "node.js": outlined("node.js", source) }),
    BRIEF,
  );
  assertEquals(rows[3], "   ?   3 |   else c();");
  assertStringIncludes(rows.slice(5).join(" "), "? is an unknown count.");
});

Deno.test("counts: without any, there is neither a margin nor a legend", () => {
  const ofOtherFile = { ...marginOf({}), files: [] };
  assertEquals(rowsOf(ofOtherFile), rowsOf());
  assertEquals(rowsOf().at(-1), "    6 |     lock.release()");
});

Deno.test("counts: the report has the same counts, last runs and legend", async () => {
  const renderer = new ExcerptRenderer(sources, marginOf({ 4: 250 }));
  const { text } = await renderer.render(places);
  const counts = [...text.matchAll(/class="count"[^>]*>([^<]*)/g)];
  assertEquals(counts.map(([, count]) => count), [
    "",
    "1,025×",
    "",
    "1×",
    "1,024×",
    "",
  ]);
  assertStringIncludes(text, "Line 4 ran once, at 0.25 s.");
  assertStringIncludes(text, "how often n3 ran each line");
});

Deno.test("counts: a line without one ran as often as the last that is shown, which is in no deeper block", () => {
  const line = fc.record({ count: fc.nat(2), depth: fc.nat(2) });
  fc.assert(fc.property(fc.array(line), (lines) => {
    const quoted = lines.map(({ depth }, at) => (
      { at, text: `${" ".repeat(depth)}a()`, fold: "" }
    ));
    const counts = { ...lines.map(({ count }) => count) };
    const shown = withCounts(quoted, new Outline(""), {
      file: "",
      counts,
      lastMs: {},
    });
    let above;
    for (const [i, own] of lines.entries()) {
      const isImplied = above !== undefined && above.count === own.count &&
        above.depth <= own.depth;
      assertEquals(shown[i]!.count, isImplied ? undefined : own.count);
      if (!isImplied) above = own;
    }
  }));
});
