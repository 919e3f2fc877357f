/** The order of a story's parts in the terminal, and their shares of the screen. */
import { assertEquals } from "@std/assert";
import type { Diagnosed } from "../../../lib/tools/diagnosis/diagnose.ts";
import type { Story } from "../../../lib/tools/diagnosis/story/story.ts";
import { layOutStory } from "../../../lib/tools/report/story/layout.ts";
import { layOutWithin } from "../../../lib/tools/report/story/layout_within.ts";
import { BRIEF, type Style } from "../../../lib/tools/report/story/style.ts";
import { block, mark, outlined, PYTHON, sourcesOf } from "../source/sources.ts";
import { arrow, failure, note, TAGGED } from "./story_parts.ts";

const SOURCES = sourcesOf({ "node.py": outlined("node.py", PYTHON) });
const VERBOSE = { ...BRIEF, isVerbose: true };

const lines = (run: Diagnosed, style: Style = BRIEF) =>
  layOutStory(run, SOURCES, style);

const ALL_PARTS: Partial<Story> = {
  run: "repeat",
  aboutRepeat: ["A repeat."],
  problems: {
    details: ["detail"],
    others: ["other"],
    count: 1,
  } as unknown as Story["problems"],
  title: "The run",
  notes: [
    note("Fix", "fix"),
    note(undefined, "fact", { rows: ["row"], evidence: ["evidence"] }),
    note(undefined, "uncaught", { kind: "repeat-error" }),
    note("Cause", "cause"),
  ],
  arrows: [arrow(1, "n0", "n1", { isEssential: true })],
  places: [mark(13)],
  extras: ["extra"],
  caveats: [
    note(undefined, "caveat"),
    note(undefined, "page", { only: "report" }),
  ],
  remarks: [note(undefined, "remark")],
};

Deno.test("layout: the parts of a story have a fixed order", () => {
  assertEquals(lines(failure(ALL_PARTS), VERBOSE), [
    "",
    "A repeat.",
    "  detail",
    "  other",
    "",
    "Cause: cause",
    "",
    "The run: 2 nodes",
    "    1.000 s  n0 → n1  tell",
    "",
    "fact",
    "  row",
    "evidence",
    "",
    "uncaught",
    "",
    "  node.py:13, in third",
    "    12 | def third():",
    "  > 13 |     g = 13  ← Here",
    "",
    "Fix: fix",
    "",
    "In the first run:",
    "extra",
    "",
    "caveat",
    "remark",
  ]);
});

Deno.test("layout: without --verbose, one line says what that would add", () => {
  const brief = lines(failure(ALL_PARTS));
  assertEquals(brief.filter((line) => /^(extra| {2}other)/.test(line)), []);
  assertEquals(brief.at(-2), "--verbose shows 1 other kind of problem.");
  assertEquals(lines(failure({ isSearch: true }, { stoppedEarly: true })), [
    "",
    "--verbose shows the whole run with the nodes' logs. The test stopped early: --no-fail-fast runs it to the end.",
  ]);
  assertEquals(lines(failure({ extras: ["extra"] }), VERBOSE), [
    "",
    "extra",
    "",
  ]);
});

Deno.test("layout: a complete opening is followed only by source, errors and caveats", () => {
  const complete = {
    ...ALL_PARTS,
    aboutRepeat: [],
    title: undefined,
    isComplete: true,
  };
  assertEquals(lines(failure(complete)), ["caveat"]);
  assertEquals(layOutWithin(failure(complete), SOURCES, 9, BRIEF), ["caveat"]);
  assertEquals(lines(failure({ ...complete, hasLookedForLines: true })), [
    "",
    "uncaught",
    "",
    "  node.py:13, in third",
    "    12 | def third():",
    "  > 13 |     g = 13  ← Here",
    "",
    "caveat",
  ]);
});

Deno.test("layout: a cause is red, a fix green, and any other label yellow", () => {
  const notes = [note("Cause", "a"), note("Fix", "b"), note("Hint", "c")];
  assertEquals(lines(failure({ notes }), TAGGED).filter(Boolean), [
    "<invalid:Cause:> a",
    "<valid:Fix:> b",
    "<unknown:Hint:> c",
  ]);
});

Deno.test("layout: a long timeline gives way to the functions, so that the story fills the screen", () => {
  const arrows = Array.from({ length: 40 }, (_, m) => arrow(m, "n0", "n1"));
  const functions = [block(1, 5), block(7, 10)];
  const count = (style: Style, parts: Partial<Story> = { functions }) => {
    const all = lines(failure({ arrows, ...parts }), style);
    const matching = (pattern: RegExp) =>
      all.filter((line) => pattern.test(line)).length;
    return [
      matching(/tell/),
      matching(/\|/),
      matching(/did not fit/),
      all.length,
    ];
  };
  // The screen also has the opening, the lines below and the prompt.
  assertEquals(count(BRIEF), [14, 6, 1, 26]);
  assertEquals(count({ ...BRIEF, rows: 35, below: [] }), [21, 6, 1, 33]);
  assertEquals(count({ ...BRIEF, below: Array(20).fill("") }), [2, 3, 1, 11]);
  assertEquals(count(VERBOSE), [40, 9, 0, 54]);
  assertEquals(count(BRIEF, {}), [40, 0, 0, 42]);
});

Deno.test("layout: in few rows, the essential events, the source and the caveats come before the notes", () => {
  const within = (rows: number) =>
    layOutWithin(failure(ALL_PARTS), SOURCES, rows, BRIEF);
  assertEquals(within(7), [
    "A repeat.",
    "Cause: cause",
    "    1.000 s  n0 → n1  tell",
    "  node.py:13, in third",
    "    12 | def third():",
    "  > 13 |     g = 13  ← Here",
    "caveat",
  ]);
  assertEquals(within(15).includes(""), false);
  assertEquals(within(23).filter((line) => line === "").length, 8);
});

Deno.test("layout: a repeat's story is left out if there is no room to say that it is a repeat", () => {
  const run = failure({
    ...ALL_PARTS,
    aboutRepeat: ["A repeat.", "It differs."],
    arrows: [],
  });
  const within = (rows: number) => layOutWithin(run, SOURCES, rows, BRIEF);
  assertEquals(within(1), []);
  assertEquals(within(2), ["A repeat.", "It differs."]);
});

Deno.test("layout: in few rows, a part takes at most two fifths of them, or four", () => {
  const run = failure({
    notes: [note("Cause", "a", { rows: Array(30).fill("row") })],
  });
  const count = (rows: number) =>
    layOutWithin(run, SOURCES, rows, BRIEF).filter(Boolean).length;
  assertEquals([count(6), count(20)], [4, 8]);
});
