/** The rows of one quoted function, at the limits of their width. */
import { assertEquals } from "@std/assert";
import { quoteRows } from "../../../../lib/tools/report/story/quote_rows.ts";
import { BRIEF, type Style } from "../../../../lib/tools/report/story/style.ts";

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
  assertEquals(
    [heading(longest), heading(`${longest}t`), heading("")],
    [`  a.py, in ${longest}`, "  a.py", "  a.py"],
  );
});

Deno.test("quote: lines lose their common indentation, and a long one hangs below its start", () => {
  const fitting = `${"a".repeat(WIDTH - 2)} b`;
  assertEquals(rowsOf([`    ${fitting}`, `      ${fitting}`]), [
    `    1 | ${fitting}`,
    `    2 |   ${"a".repeat(WIDTH - 2)}`,
    "      |       b",
  ]);
});

Deno.test("quote: a blank line has only its number, and doesn't count for the indentation", () => {
  assertEquals(rowsOf(["\ta", "", "\t\tb "]), [
    "    1 | a",
    "    2 |",
    "    3 |   b",
  ]);
});

Deno.test("quote: a remark follows its line, or else points up", () => {
  const code = "a".repeat(WIDTH - "  ← Here".length);
  assertEquals(rowsOf([code], [{}]), [`  > 1 | ${code}  ← Here`]);
  assertEquals(rowsOf([` ${code}`, "b"], [{}]), [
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
  assertEquals(
    [row([]), row([{}], "f()")],
    [["  a.py"], ["  a.py  f()  ← Here"]],
  );
});
