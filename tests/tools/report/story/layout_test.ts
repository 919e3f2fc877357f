/** The order of a story's parts in the terminal. */
import { assertEquals } from "@std/assert";
import type { Diagnosed } from "../../../../lib/tools/diagnosis/diagnose.ts";
import type { Story } from "../../../../lib/tools/diagnosis/story/story.ts";
import { layOutStory } from "../../../../lib/tools/report/story/layout.ts";
import { BRIEF, type Style } from "../../../../lib/tools/report/story/style.ts";
import {
  block,
  mark,
  outlined,
  PYTHON,
  sourcesOf,
} from "../../../support/source/sources.ts";
import {
  arrow,
  failure,
  note,
  TAGGED,
} from "../../../support/report/story_parts.ts";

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
  arrows: [arrow(1, "n0", "n1")],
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
    "In the first run:",
    "extra",
    "",
    "  node.py:13, in third",
    "    12 | def third():",
    "  > 13 |     g = 13  ← Here",
    "",
    "caveat",
    "",
    "fact",
    "  row",
    "evidence",
    "uncaught",
    "",
    "A repeat.",
    "The run: 2 nodes",
    "    1.000 s  n0 → n1  tell",
    "",
    "  detail",
    "  other",
    "Cause: cause",
    "Fix: fix",
    "",
    "remark",
  ]);
});

Deno.test("layout: without --verbose, one line says what that would add", () => {
  const brief = lines(failure(ALL_PARTS));
  assertEquals(
    brief.filter((line) => /^(extra| {2}other)/.test(line)),
    [],
  );
  assertEquals(brief.at(-1), "--verbose shows 1 other kind of problem.");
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

Deno.test("layout: the timeline has all events, however long the source is", () => {
  const arrows = Array.from({ length: 40 }, (_, m) => arrow(m, "n0", "n1"));
  const all = lines(
    failure({ arrows, functions: [block(1, 5), block(7, 10)] }),
  );
  const count = (pattern: RegExp) =>
    all.filter((row) => pattern.test(row)).length;
  assertEquals([count(/tell/), count(/\|/)], [40, 9]);
});

Deno.test("layout: only --verbose shows the lists of notes", () => {
  const run = failure({
    notes: [note("Also", "Two races.", { list: ["race"] })],
    remarks: [note("Hint", "Three.", { rows: ["One."], list: ["races"] })],
  });
  assertEquals(lines(run).filter(Boolean), [
    "Also: Two races. --verbose lists them all.",
    "Hint: Three.",
    "  One. --verbose lists them all.",
  ]);
  assertEquals(lines(run, VERBOSE).filter(Boolean), [
    "Also: Two races.",
    "race",
    "Hint: Three.",
    "  One.",
    "races",
  ]);
});
