/** The rows of one quoted function, at the limits of their width. */
import { assertEquals } from "@std/assert";
import { quoteRows } from "../../../lib/tools/report/story/quote_rows.ts";
import { joinShortBlocks } from "../../../lib/tools/report/story/short_blocks.ts";
import { BRIEF, type Style } from "../../../lib/tools/report/story/style.ts";
import { checkTable, forAll } from "../../commands/check_table.ts";

const STYLE = { ...BRIEF, columns: 80 };
/** The width that a line with a number of one digit has for its code. */
const WIDTH = 72;

function quoteOf(texts: string[], marks: object[] = [], more = {}) {
  return {
    title: "",
    place: {},
    lines: texts.map((text, i) => ({ at: i + 1, text, fold: "" })),
    marks: marks.map((mark) => ({
      line: 1,
      tone: "blamed",
      label: "Here",
      ...mark,
    })),
    ...more,
  } as never;
}

const rowsOf = (...args: Parameters<typeof quoteOf>) =>
  quoteRows(quoteOf(...args), "a.py", STYLE).slice(1);

Deno.test("quote: a title stays only if it fits beside its place", () => {
  const heading = (title: string) =>
    quoteRows(quoteOf(["a"], [], { title }), "a.py", STYLE)[0];
  const longest = "t".repeat(69);
  assertEquals([heading(longest), heading(`${longest}t`), heading("")], [
    `  a.py, in ${longest}`,
    "  a.py",
    "  a.py",
  ]);
});

Deno.test("quote: lines lose their common indentation, and a long one hangs below its start", () => {
  const fitting = `${"a".repeat(WIDTH - 2)} b`;
  assertEquals(rowsOf([`    ${fitting}`, `      ${fitting}`]), [
    `    1 | ${fitting}`,
    `    2 |   ${"a".repeat(WIDTH - 2)}`,
    "      |       b",
  ]);
});

Deno.test("quote: a remark follows its line, or else points up, unless the timeline has it", () => {
  const code = "a".repeat(WIDTH - "  ← Here".length);
  const known = { isInTimeline: true };
  assertEquals(rowsOf([code], [known]), [`  > 1 | ${code}  ← Here`]);
  assertEquals(rowsOf([`${code}a`], [known]), [`  > 1 | ${code}a`]);
  assertEquals(rowsOf([` ${code}`, "b"], [known, {}]), [
    `  > 1 |  ${code}`,
    "      |  ^ Here",
    "    2 | b",
  ]);
});

Deno.test("quote: a line has at most two different remarks, in their brief form", () =>
  assertEquals(
    rowsOf(["a"], [{}, {}, { brief: "Short" }, { label: "Third" }]),
    [
      "  > 1 | a  ← Here; Short",
    ],
  ));

Deno.test("quote: each kind of mark has its colour", () => {
  const style: Style = { ...STYLE, paint: (text, tone) => `<${tone}>${text}` };
  const marks = ["blamed", "unused", "related"].map((tone, i) => ({
    tone,
    line: i + 1,
  }));
  assertEquals(quoteRows(quoteOf([..."abcd"], marks), "a.py", style), [
    "  <place>a.py",
    "  <invalid>> 1 | a  <invalid>← Here",
    "  <unknown>> 2 | b  <unknown>← Here",
    "  <place>> 3 | c  <place>← Here",
    "    <soft>4 | d",
  ]);
});

Deno.test("quote: without source, one row has the place, the code that the run has read, and the remark", () => {
  const row = (marks: object[], code?: string) =>
    quoteRows(quoteOf([], marks, { place: { code } }), "a.py", STYLE);
  assertEquals([row([]), row([{}], "f()")], [["  a.py"], [
    "  a.py  f()  ← Here",
  ]]);
});

Deno.test("rows: only a whole short branch or list is joined, and none with a mark", async () => {
  const rowCount = (text: string, marks: object[] = []) =>
    joinShortBlocks(quoteOf(text.replaceAll("_", " ").split("|"), marks))
      .length;
  await checkTable(rowCount, {
    ...forAll("if_a:|_b elif_a:|_b _else:|__b except:|_b if_a:_|\tb", 1),
    ...forAll("a(|_b|); a[|_b|_c|], T{|_b|} a_=_{|_b|}) f(a,_{|_b|})", 1),
    ...forAll("iffy:|_b a_if:|_b if_a:_b|_c if_a:|_b#c if_a:|b a(|_b", 2),
    ...forAll("if_a:|_b|c", 2),
    ...forAll("if_a:|_b|_c a(b|_c|) a(|_b|)_c a(|_b|c) _a(|__b|)", 3),
    [`if_a:|_${"b".repeat(84)}`]: 1,
    [`if_a:|_${"b".repeat(85)}`]: 2,
  });
  assertEquals(rowCount("a(|_b|)", [{ line: 2 }]), 3);
});
