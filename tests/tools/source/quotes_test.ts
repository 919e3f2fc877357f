/** The functions that a verdict quotes, their order, and the folding of long ones. */
import { assert, assertEquals } from "@std/assert";
import * as fc from "fast-check";
import type { Block } from "../../../lib/tools/diagnosis/analysis/source_lines.ts";
import type { SourceMark } from "../../../lib/tools/diagnosis/story/story.ts";
import { markAt } from "../../../lib/tools/source/quote.ts";
import { chooseQuotes } from "../../../lib/tools/source/quotes.ts";
import { linesOf } from "../../../lib/tools/source/span.ts";
import { block, mark, outlined, PYTHON } from "../../support/source/sources.ts";

function choose(marks: SourceMark[], blocks: Block[] = [], text = PYTHON) {
  const source = outlined("node.py", text);
  return chooseQuotes(marks, blocks, {
    sourceAt: ({ file }) => file === "node.py" ? source : undefined,
  });
}

/** Returns each quote in a form such as "first: 1-2⋯ 4". */
function shown(...args: Parameters<typeof choose>): string[] {
  return choose(...args).map(({ title, lines }) => {
    const text = lines.map(({ at, fold }, i) => {
      const continues = lines[i - 1]?.at === at - 1;
      const goesOn = lines[i + 1]?.at === at + 1;
      if (continues && goesOn) return "";
      return `${continues ? "-" : " "}${at}${fold.trim()}`;
    });
    return `${title}:${text.join("")}`;
  });
}

/** Returns a file whose functions f0, f1, … have the given numbers of lines. */
function functionsOf(...lengths: number[]): string {
  return lengths.map((length, i) =>
    `def f${i}():${"\n    work()".repeat(length - 1)}`
  ).join("\n");
}

Deno.test("quotes: a mark or a branch shows its whole function, and only once", () => {
  assertEquals(shown([mark(4)]), ["first: 1-5"]);
  assertEquals(shown([], [block(9, 9)]), ["second: 7-10"]);
  assertEquals(shown([mark(2), mark(4)], [block(1, 5)]), ["first: 1-5"]);
});

Deno.test("quotes: comments stay, blank lines go, and a handler inside a function is folded", () => {
  const text = [
    "def main():",
    "    # Set up.",
    "",
    "    a()",
    '    @node.on("poll")',
    "    def poll():",
    "        b()",
    "    c()",
  ].join("\n");
  assertEquals(shown([mark(4)], [], text), ["main: 1-2 4-5⋯ 8"]);
});

Deno.test("quotes: marks come first, then blocks, and then what may be a separate bug", () => {
  const titles = (fields: Partial<SourceMark>, blocks = [block(12, 13)]) =>
    choose([mark(4, fields)], blocks).map(({ title }) => title);
  assertEquals(titles({ tone: "related" }), ["first", "third"]);
  for (const kind of ["thread-error", "data-race"] as const) {
    assertEquals(titles({ kind }), ["first", "third"]);
    assertEquals(titles({ kind, tone: "related" }), ["third", "first"]);
  }
});

Deno.test("quotes: a line of the timeline is quoted for itself only if no block can be", () => {
  const sent = [mark(4, { isInTimeline: true })];
  assertEquals(shown(sent, [block(12, 13)]), ["third: 12-13"]);
  assertEquals(shown(sent, [block(1, 2, "gone.py")]), ["first: 1-5"]);
  assertEquals(choose(sent, [block(1, 5)])[0]?.marks, sent);
});

Deno.test("quotes: a caller is marked only if the line that it calls is shown", () => {
  const caller = mark(13, { kind: "caller" });
  const marksOfCaller = (callee: SourceMark) =>
    choose([callee, caller], [block(12, 13)]).at(-1)?.marks;
  assertEquals(marksOfCaller(mark(4)), [caller]);
  assertEquals(marksOfCaller(mark(4, { file: "gone.py" })), [caller]);
  assertEquals(marksOfCaller(mark(4, { isInTimeline: true })), []);
});

Deno.test("quotes: a mark without source keeps its rank", () => {
  const gone = mark(1, { file: "gone.py", name: "lost" });
  assertEquals(shown([gone, mark(9)]), ["lost:", "second: 7-10"]);
  assertEquals(shown([mark(9), gone]), ["second: 7-10", "lost:"]);
});

Deno.test("quotes: only a function of more than 60 lines is folded", () => {
  assertEquals(shown([mark(40)], [], functionsOf(60)), ["f0: 1-60"]);
  assertEquals(shown([mark(40)], [], functionsOf(61)), ["f0: 1⋯ 20-50⋯"]);
  assertEquals(shown([mark(90), mark(40)], [], functionsOf(99)), [
    "f0: 1⋯ 20-50⋯ 70-99",
  ]);
});

Deno.test("quotes: a long block is cut only if it exceeds the limit, and then keeps its marks", () => {
  assertEquals(shown([], [block(1, 150)], functionsOf(150)), ["f0: 1-150"]);
  assertEquals(shown([], [block(1, 151)], functionsOf(151)), ["f0: 1-60⋯"]);
  const sentAt = (...lines: number[]) =>
    shown(
      lines.map((line) => mark(line, { isInTimeline: true })),
      [block(1, 300)],
      functionsOf(300, 9),
    );
  assertEquals(sentAt(200, 305), ["f0: 1-60⋯ 180-210⋯"]);
  assertEquals(sentAt(100, 150, 200), ["f0: 1-60⋯"]);
});

Deno.test("quotes: a branch of a long function keeps the lines that lead into it", () => {
  const filler = "        work()\n".repeat(70);
  const text = `def serve():\n    while True:\n${filler}` +
    "        if read:\n            reply()\n        work()";
  assertEquals(shown([], [block(73, 74)], text), ["serve: 1-2⋯ 73-74⋯"]);
});

Deno.test("quotes: beyond 90 lines, a block is left out, and a mark keeps only its line", () => {
  const text = functionsOf(30, 30, 30, 2);
  const blocks = [block(1, 1), block(31, 31), block(61, 61), block(91, 91)];
  const three = ["f0: 1-30", "f1: 31-60", "f2: 61-90"];
  assertEquals(shown([], blocks, text), three);
  const marks = [2, 32, 62, 92].map((line) => mark(line));
  assertEquals(shown(marks, [], text), [...three, "f3: 91-92"]);
  assertEquals(
    shown(marks, [], functionsOf(30, 30, 30, 9)).at(-1),
    "f3: 91-92⋯",
  );
});

Deno.test("quotes: a mark of a separate bug gets only its line", () => {
  const race = mark(4, { kind: "data-race", tone: "related" });
  assertEquals(shown([race], [block(12, 13)]), [
    "third: 12-13",
    "first: 1⋯ 4⋯",
  ]);
});

Deno.test("quotes: each mark is shown, the limit holds, and no code is hidden without a sign", async () => {
  const lengths = fc.array(fc.integer({ min: 1, max: 120 }), { minLength: 1 });
  const lines = fc.uniqueArray(fc.nat(999));
  await fc.assert(
    fc.property(lengths, lines, lines, (lengths, marked, blocked) => {
      const text = functionsOf(...lengths);
      const toLine = (n: number) => 1 + n % text.split("\n").length;
      const marks = marked.map((n) => mark(toLine(n)));
      const blocks = blocked.map((n) => block(toLine(n), toLine(n) + 5));
      const quotes = choose(marks, blocks, text);
      assertEquals(
        new Set(quotes.flatMap(({ marks }) => marks)),
        new Set(marks),
      );
      const count = quotes.flatMap(({ lines }) => lines).length;
      assert(count <= 150 + 2 * marks.length, `${count} lines`);
      for (const { title, lines } of quotes) {
        const from = lines[0]!.at;
        const to = from + lengths[Number(title.slice(1))]! - 1;
        const hidden = linesOf({ from, to })
          .filter((line) => !lines.some(({ at }) => at === line));
        for (const { at, fold } of lines) {
          assertEquals(fold !== "", hidden.includes(at + 1));
        }
      }
    }),
  );
});

Deno.test("quotes: a function without a name in the source is named by its type, or by its stack", () => {
  const file = outlined(
    "node.js",
    'node.on("poll", () => {\n  a();\n});\nb();',
  );
  const shortNames = new Map([["a::b::run", "run"]]);
  const files = { sourceAt: () => file, shortNames };
  const titleAt = (line: number, name: string) =>
    chooseQuotes([mark(line, { name })], [], files)[0]?.title;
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

Deno.test("quotes: a block with a line in the timeline gets its room first, but keeps its position", () => {
  const text = functionsOf(40, 40, 40);
  const blocks = [block(1, 40), block(41, 80), block(81, 120)];
  assertEquals(shown([], blocks, text), ["f0: 1-40", "f1: 41-80"]);
  const inTimeline = blocks.map((one) => ({
    ...one,
    timelineLine: one.line + 5,
  }));
  assertEquals(shown([], blocks.with(2, inTimeline[2]!), text), [
    "f0: 1-40",
    "f2: 81-120",
  ]);
  assertEquals(shown([], inTimeline, text), [
    "f0: 1-40",
    "f1: 41-80",
    "f2: 81⋯ 86⋯",
  ]);
});

Deno.test("quotes: a partial block shows only its own lines, until its function is needed", () => {
  const partial = { ...block(4, 4), isPartial: true };
  assertEquals(shown([], [partial]), ["first: 1⋯ 4⋯"]);
  assertEquals(shown([], [partial, block(1, 5)]), ["first: 1-5"]);
});

Deno.test("quotes: a long comment is cut short", () => {
  const text = `def f():${"\n    # old()".repeat(5)}\n    a()`;
  assertEquals(shown([mark(7)], [], text), ["f: 1-4⋯ 7"]);
});

Deno.test("quotes: a block that only returns an error is folded if it never ran, unless it is marked", () => {
  const linesFor = (body: string, count: number | undefined, marked = 5) => {
    const text =
      `func f() error {\n\tif err != nil {\n\t\t${body}\n\t}\n\treturn g()\n}`;
    const source = outlined("a.go", text);
    const counts: Record<number, number> = count === undefined
      ? {}
      : { 3: count };
    const files = [{ file: "a.go", counts, lastMs: {} }];
    const [quote] = chooseQuotes([mark(marked, { file: "a.go" })], [], {
      sourceAt: () => source,
      margin: { node: "n0", isSinceRestart: false, files },
    });
    return quote!.lines.map(({ at, fold }) => at + fold.trim()).join(" ");
  };
  assertEquals(linesFor("return err", 0), "1 2⋯ 5 6");
  assertEquals(linesFor("return err", 0, 3), "1 2 3 5 6");
  const whole = "1 2 3 4 5 6";
  assertEquals(linesFor("return err", 1), whole);
  assertEquals(linesFor("return err", undefined), whole);
  assertEquals(linesFor("retry()", 0), whole);
});
