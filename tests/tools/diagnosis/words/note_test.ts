/** The layout of notes, and the words that qualify a pass. */
import { assertEquals } from "@std/assert";
import { checkEnding } from "../../../../lib/tools/diagnosis/analysis/ending.ts";
import type { Reservation } from "../../../../lib/tools/diagnosis/analysis/reservations.ts";
import {
  passText,
  reservedPassesText,
} from "../../../../lib/tools/diagnosis/words/ending_words.ts";
import {
  hint,
  isHint,
  isUnchecked,
  type Note,
  noteText,
  statementLines,
  uncheckedNote,
} from "../../../../lib/tools/diagnosis/words/note.ts";

Deno.test("notes: a fix is indented, and so are rows, but evidence has its own layout", () => {
  assertEquals(
    statementLines([
      "plain",
      { label: "Fix", kind: "usage", text: "a", rows: ["row"] },
      { kind: "stacks", text: "", evidence: ["stack"] },
      { kind: "lag", text: "b" },
    ]),
    ["plain", "  Fix: a", "  row", "stack", "b"],
  );
});

Deno.test("notes: an error that another row already has is not repeated", () => {
  const note: Note = {
    label: "Seen",
    kind: "thread-error",
    text: "it failed: boom",
    intro: "it failed",
  };
  assertEquals(
    [noteText(note), noteText(note, "3a")],
    ["Seen: it failed: boom", "Seen: it failed: the same as in 3a"],
  );
});

Deno.test("notes: hints and limits are told from other statements", () => {
  const statements = [
    "plain",
    ...hint("exit", ["a"]),
    ...hint("exit", []),
    uncheckedNote("leaks"),
  ];
  assertEquals(statements.map(isHint), [false, true, false]);
  assertEquals(statements.map(isUnchecked), [false, false, true]);
});

Deno.test("passes: each reservation is joined to the verdict by its own word", () => {
  const texts: [Reservation, string][] = [
    [{ kind: "service-leak" }, "passed, but memory leaks if a service fails"],
    [{ kind: "risk", hints: 2 }, "passed, with 2 hints"],
    [{ kind: "unconfirmed" }, "passed, but only when repeated alone"],
    [
      { kind: "missing-replies", count: 1, late: 0 },
      "passed, but 1 request got no reply",
    ],
    [
      { kind: "errors", count: 2, code: 11 },
      "passed, but 2 requests got error 11",
    ],
    [
      { kind: "unjudged-limit" },
      "passed, but the limit on messages was not applied",
    ],
    [{ kind: "no-race-detector" }, "passed, with no race detector"],
    [{ kind: "no-split" }, "passed, but no partition cut the cluster in two"],
    [{ kind: "few-seeds" }, "passed, but rare bugs need more seeds"],
    [
      { kind: "other-size", nodes: 1, official: 5 },
      "passed on 1 node instead of 5",
    ],
    [
      { kind: "changed-options", flags: ["rate"] },
      "passed, with --rate changed",
    ],
    [
      { kind: "changed-options", flags: ["rate", "latency"] },
      "passed, with 2 options changed",
    ],
    [
      { kind: "stuck", stuck: { nodes: ["n0"], waitsForLock: true } },
      "n0 is stuck, although Maelstrom accepts the run",
    ],
  ];
  for (const [reservation, text] of texts) {
    assertEquals(passText([reservation]), text);
  }
});

Deno.test("passes: several are counted, with the most important reservation as an example", () => {
  const pass = (name: string, reservation: Reservation) => ({
    name,
    ending: checkEnding("valid", {}, [reservation]),
  });
  assertEquals(
    reservedPassesText([
      pass("1", { kind: "few-seeds" }),
      pass("2", { kind: "mistake", hints: 1 }),
    ]),
    "2 passed with a reservation (2: 1 hint)",
  );
});
