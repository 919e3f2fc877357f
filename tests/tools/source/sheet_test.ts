/** The order in which marks and functions get the room on a screen. */
import { assertEquals } from "@std/assert";
import type { Block } from "../../../lib/tools/diagnosis/analysis/source_lines.ts";
import type { SourceMark } from "../../../lib/tools/diagnosis/story/story.ts";
import { markAt } from "../../../lib/tools/source/quote.ts";
import { chooseQuotes } from "../../../lib/tools/source/quotes.ts";
import type { Space } from "../../../lib/tools/source/sheet.ts";
import { block, mark, outlined, PYTHON } from "./sources.ts";

const FILE = outlined("node.py", PYTHON);

/** Each line takes a row, and so does a quote without source. */
function choose(marks: SourceMark[], blocks: Block[], space: Partial<Space>) {
  return chooseQuotes(marks, blocks, {
    room: 100,
    rowsOf: ({ lines }) => Math.max(1, lines.length),
    sourceAt: ({ file }) => file === "node.py" ? FILE : undefined,
    ...space,
  });
}

function shown(...args: Parameters<typeof choose>): string[] {
  return choose(...args).shown.map(({ title, lines }) =>
    `${title}: ${lines.map(({ at, fold }) => at + fold.trim()).join(" ")}`
  );
}

const GONE = mark(1, { file: "gone.py", name: "lost" });

Deno.test("sheet: routine lines and signatures are shown only if they fit, and never if space is tight", () => {
  assertEquals(shown([mark(4)], [], {}), ["first: 1 2 3 4 5"]);
  assertEquals(shown([mark(4)], [], { room: 4 }), ["first: 1 2⋯ 4 5"]);
  assertEquals(shown([mark(4)], [], { isTight: true }), ["first: 2⋯ 4 5"]);
});

Deno.test("sheet: a full screen still has all main marks, and three lines of the first function", () => {
  assertEquals(shown([mark(4), mark(9)], [], { room: 0 }), [
    "first: 2⋯ 4 5",
    "second: 9⋯",
  ]);
});

Deno.test("sheet: a minor mark needs room, unless it is blamed or has no source", () => {
  const count = (fields: Partial<SourceMark>) =>
    shown([mark(4), mark(9, fields)], [], { room: 3 }).length;
  for (const kind of ["caller", "sent", "frequent"] as const) {
    assertEquals(count({ kind, tone: "related" }), 1);
    assertEquals(count({ kind }), 2);
    assertEquals(count({ kind, tone: "related", file: "gone.py" }), 2);
  }
  assertEquals(count({ tone: "related" }), 2);
});

Deno.test("sheet: a shared line gets no lines around it", () => {
  const marks = [mark(9, { isShared: true })];
  assertEquals(shown(marks, [], { isTight: true }), ["second: 9⋯"]);
});

Deno.test("sheet: after the first function that doesn't fit, the others are only named", () => {
  const blocks = [
    block(1, 5),
    block(7, 10),
    block(12, 13),
    block(1, 2, "gone.py"),
  ];
  const space = { room: 5, isTight: true };
  assertEquals(shown([], blocks, space), ["first: 2⋯ 4 5"]);
  assertEquals(choose([], blocks, space).leftOut, [
    { place: { file: "node.py", line: 7 }, title: "second" },
    { place: { file: "node.py", line: 12 }, title: "third" },
  ]);
  assertEquals(choose([], blocks, { room: 7 }).leftOut, []);
});

Deno.test("sheet: a block may be only a part of its function", () => {
  assertEquals(
    shown([mark(8, { isInTimeline: true })], [block(9, 9)], { isTight: true }),
    [
      "second: 9⋯",
    ],
  );
});

Deno.test("sheet: beside functions, a mark that is named elsewhere gets no quote of its own", () => {
  const titles = (fields: Partial<SourceMark>, blocks = [block(12, 13)]) =>
    choose([mark(4, fields)], blocks, {}).shown.map(({ title }) => title);
  assertEquals(titles({ isInTimeline: true }), ["third"]);
  assertEquals(titles({ isInTimeline: true }, []), ["first"]);
  assertEquals(titles({ kind: "thread-error", tone: "related" }), ["third"]);
  assertEquals(titles({ kind: "thread-error" }), ["first", "third"]);
  assertEquals(titles({ tone: "related" }), ["first", "third"]);
});

Deno.test("sheet: a caller is marked only if the line that it calls is shown", () => {
  const caller = mark(13, { kind: "caller" });
  const marksOfCaller = (callee: SourceMark) =>
    choose([callee, caller], [block(12, 13)], {}).shown.at(-1)?.marks;
  assertEquals(marksOfCaller(mark(4)), [caller]);
  assertEquals(marksOfCaller(mark(4, { isInTimeline: true })), []);
});

Deno.test("sheet: a mark without source takes room, and comes first only if it is the main one", () => {
  assertEquals(shown([GONE, mark(9)], [], { room: 4 }), [
    "lost: ",
    "second: 8 9 10",
  ]);
  assertEquals(shown([mark(9), GONE], [], { room: 5 }), [
    "second: 7 8 9 10",
    "lost: ",
  ]);
});

Deno.test("sheet: adding a line measures only its own function again", () => {
  const measured: string[] = [];
  choose([], [block(1, 5), block(7, 10), block(12, 13)], {
    isTight: true,
    rowsOf: ({ title }) => measured.push(title),
  });
  assertEquals(measured, ["first", "second", "third"]);
});

Deno.test("sheet: a function without a name in the source is named by its type, or by its stack", () => {
  const file = outlined(
    "node.js",
    'node.on("poll", () => {\n  a();\n});\nb();',
  );
  const shortNames = new Map([["a::b::run", "run"]]);
  const titleAt = (line: number, name: string) =>
    choose([mark(line, { name })], [], { sourceAt: () => file, shortNames })
      .shown[0]?.title;
  assertEquals(titleAt(2, "x"), "the poll handler");
  assertEquals(titleAt(4, "<module>"), "");
  assertEquals(titleAt(4, "a::b::run"), "run");
  assertEquals(titleAt(4, "main.func1.2"), "a closure of main");
});

Deno.test("a mark covers the lines from the start of its statement to the end of its block", () => {
  const covered = (marked: SourceMark) =>
    [1, 2, 3, 4, 5].filter((line) => markAt([marked], line));
  assertEquals(covered(mark(3)), [3]);
  assertEquals(covered(mark(3, { firstLine: 2, lastLine: 4 })), [2, 3, 4]);
});

Deno.test("sheet: a line knows the bracket after it only if that is left out", () => {
  const file = outlined(
    "a.go",
    "func f() {\n\ta(func() {\n\t\tb()\n\t});\n\tlog(c)\n}",
  );
  const closers = (isTight: boolean) =>
    choose([mark(3)], [], { sourceAt: () => file, isTight }).shown
      .flatMap(({ lines }) => lines).flatMap(({ closer }) => closer ?? []);
  assertEquals([closers(true), closers(false)], [["\t});"], []]);
});
