/** The choice of the events and notes that a story shows. */
import { assertEquals } from "@std/assert";
import type { Story } from "../../../lib/tools/diagnosis/story/story.ts";
import { chooseNotes } from "../../../lib/tools/report/evidence/notes.ts";
import { withoutForeignCode } from "../../../lib/tools/report/evidence/shareable.ts";
import {
  rankEvents,
  reservedRows,
  shorterTimelines,
} from "../../../lib/tools/report/evidence/timeline.ts";
import type { TimelineEvent } from "../../../lib/tools/report/story/events.ts";
import {
  firstLines,
  shortTimeline,
} from "../../../lib/tools/report/story/fit.ts";
import { BRIEF } from "../../../lib/tools/report/story/style.ts";
import { mark, sourcesOf } from "../source/sources.ts";
import { note } from "./story_parts.ts";

const event = (
  text: string,
  fields: Partial<TimelineEvent> = {},
): TimelineEvent => (
  { atMs: 0, order: 0, ends: "n0 → n1", text, ...fields }
);
const texts = (items: { text: string }[]) =>
  items.map(({ text }) => text).join();

Deno.test("events: the essential ones rank first, then blamed, internal, requests and replies", () => {
  const events = [
    event("essential", { hasClient: true, isEssential: true }),
    event("request", { hasClient: true, origin: "operation 1" }),
    event("internal"),
    event("reply", { hasClient: true }),
    event("blamed", { isBlamed: true }),
  ];
  assertEquals(
    texts(rankEvents(events)),
    "essential,blamed,internal,request,reply",
  );
});

Deno.test("events: internal messages rank by how shortly they precede the blamed one", () => {
  const events = ["a", "b", "c", "d", "e"].map((text) =>
    event(text, { isBlamed: text === "c" })
  );
  assertEquals(texts(rankEvents(events)), "c,b,a,e,d");
  assertEquals(
    texts(rankEvents(["a", "b", "c"].map((text) => event(text)))),
    "a,c,b",
  );
});

Deno.test("events: a second message of one type, link and line ranks after any new one", () => {
  const rank = (fields: Partial<TimelineEvent>) =>
    texts(
      rankEvents([
        event("ack"),
        event("tell 1", fields),
        event("tell 2", { isBlamed: true }),
      ]),
    );
  assertEquals(rank({}), "tell 2,ack,tell 1");
  assertEquals(rank({ ends: "n0 → n2" }), "tell 2,tell 1,ack");
  assertEquals(rank({ origin: { line: 5 } }), "tell 2,tell 1,ack");
});

Deno.test("events: a timeline shrinks to its essential events, but never to unowned calls alone", () => {
  const shrink = (...events: TimelineEvent[]) =>
    [...shorterTimelines(events)].map(texts);
  assertEquals(
    shrink(event("a"), event("b"), event("c", { isEssential: true })),
    ["a,b,c", "a,c", "c"],
  );
  assertEquals(shrink(event("a", { isUnowned: true }), event("b")), ["a,b"]);
  assertEquals(shrink(event("a", { isUnowned: true, isBlamed: true })), ["a"]);
});

Deno.test("events: the rows that are reserved depend on what the timeline adds", () => {
  const reserved = (
    events: TimelineEvent[],
    title?: string,
    contrast?: object,
  ) => reservedRows(events, { title, problems: { contrast } } as Story);
  const fromClient = event("a", { hasClient: true, isBlamed: true });
  assertEquals(reserved([], "The shortest run"), 6);
  assertEquals(reserved([event("a"), event("b", { isBlamed: true })]), 3);
  assertEquals(reserved([fromClient]), 2);
  assertEquals(reserved([event("a")], undefined, {}), 2);
  assertEquals(reserved([fromClient], undefined, {}), 0);
});

Deno.test("a short timeline counts the events that it omits, unless an essential one needs that row", () => {
  const events = [event("a", { isEssential: true }), event("b"), event("c")];
  const lastWords = (rows: number, countsRest = true) =>
    shortTimeline(events, rows, BRIEF, { countsRest }).map((row) =>
      row.split("  ").at(-1)
    );
  assertEquals(lastWords(3), ["a", "b", "c"]);
  assertEquals(lastWords(2), ["a", "… 2 more events"]);
  assertEquals(lastWords(2, false), ["a", "c"]);
  assertEquals(lastWords(1), ["a"]);
  assertEquals(lastWords(0), []);
});

Deno.test("shortened lines end with the number of the others", () => {
  const lines = ["a", "b", "c"];
  assertEquals(firstLines(lines, 3, BRIEF), lines);
  assertEquals(firstLines(lines, 2, BRIEF), ["a", "    … 2 more lines"]);
  assertEquals(firstLines(lines, 1, BRIEF), []);
});

const NOTES = [
  note("Also", "also"),
  note("Hint", "hint"),
  note("Seen", "seen"),
  note("Fix", "fix"),
  note(undefined, "fact"),
  note(undefined, "optional", { isOptional: true }),
  note(undefined, "error", { kind: "repeat-error" }),
];

/** Returns the cause, the facts, the uncaught errors and the advice. */
function chosen(
  notes: typeof NOTES,
  { isComplete = false, isVerbose = false } = {},
) {
  const { cause, facts, uncaught, advice } = chooseNotes(
    { notes, isComplete },
    { isVerbose },
  );
  return [cause, facts, uncaught, advice].map(texts);
}

Deno.test("events: a fault doesn't repeat another that begins with the same word", () => {
  const fault = (text: string) => ({ atMs: 0, order: 0, text });
  const events = [
    fault("until 1 s crash"),
    event("new"),
    fault("until 2 s partition"),
  ];
  assertEquals(
    texts(rankEvents(events)),
    "until 1 s crash,until 2 s partition,new",
  );
});

Deno.test("notes: an observation leads unless a cause is proven", () => {
  assertEquals(chosen(NOTES), ["seen", "fact", "error", "fix,hint,also"]);
  assertEquals(chosen([...NOTES, note("Cause", "cause")]), [
    "cause",
    "fact",
    "error",
    "seen,fix,hint,also",
  ]);
  assertEquals(chosen([...NOTES, note("Cause", "")])[0], "seen");
});

Deno.test("notes: optional ones need --verbose, and a complete opening leaves only the repeat's errors", () => {
  assertEquals(chosen(NOTES, { isVerbose: true })[1], "fact,optional");
  assertEquals(chosen(NOTES, { isComplete: true }), ["", "", "error", ""]);
});

Deno.test("a shared story has no foreign code, in its places or in the evidence of their kind", () => {
  const evidence = ["secret()"];
  const { places, notes } = withoutForeignCode({
    places: [
      mark(1, { file: "lib.py", code: "secret()" }),
      mark(1, { kind: "sent", code: "own()" }),
    ],
    notes: [
      note("Seen", "a", { evidence }),
      note("Seen", "b", { kind: "sent", evidence }),
    ],
  }, sourcesOf({ "lib.py": "foreign" }));
  assertEquals(places.map(({ code }) => code), ["…", "own()"]);
  assertEquals(notes.map(({ evidence }) => evidence), [[], evidence]);
});
