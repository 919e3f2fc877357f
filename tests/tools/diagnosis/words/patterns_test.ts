/** The patterns and tables by which verdicts read logs and name reservations. */
import { assertEquals } from "@std/assert";
import {
  mainQualifier,
  passText,
  reservedPassesText,
} from "../../../../lib/tools/diagnosis/words/ending_words.ts";
import { describeFate } from "../../../../lib/tools/diagnosis/words/event_words.ts";
import { capitalized } from "../../../../lib/tools/diagnosis/words/headline.ts";
import {
  isTrouble,
  logText,
  repeatsMessage,
} from "../../../../lib/tools/diagnosis/words/log_lines.ts";
import { shortName } from "../../../../lib/tools/diagnosis/words/place_words.ts";
import { checkTable, forAll } from "../../../support/commands/check_table.ts";

Deno.test("log lines: only a time at the start is removed", () =>
  checkTable(logText, {
    "12:34:56a": "a",
    "[2026-12-01T12:34:56.789Z]  a": "a",
    "2026/12/01 12:34:56,7+01:00 a": "a",
    "at 12:34:56 a": "at 12:34:56 a",
    "12:34 a": "12:34 a",
  }));

Deno.test("log lines: errors, warnings and the frames of a stack are trouble", () =>
  checkTable(isTrouble, {
    ...forAll("KeyError panic: Exception FAILED warning", true),
    "  at f (a.js:1)": true,
    "at once": false,
    "look  at it": false,
  }));

Deno.test("log lines: the usual words around a message add nothing, but any other does", async () => {
  const usual =
    "receive received receiving recv got sent send sending in out from to message msg request reply INFO debug trace root __main__ line input output n12 c3 lin-kv 2026-12-01T12:34:56Z";
  await checkTable((word) => repeatsMessage(`${word} {"in_reply_to":1}`), {
    ...forAll(usual, true),
    ...forAll("resent inbox x1 n kv", false),
  });
  await checkTable(repeatsMessage, {
    "{c1 n0 {}}": true,
    "{a {c1 n0 {}}": false,
    "} {body": true,
    "{bodyguard}": false,
    "{antibody}": false,
    '{"body":"levels"}': true,
    '2026/12/01 12:34:56 Sent {"src":"n0","dest":"n1","body":{"level":1}}':
      true,
    '2026/12/01 12:34:56 Received {c1 n0 {"level":1}}': true,
    '2026/12/01 12:34:56 Received {c1 n0 {"level":1}} late': false,
    'x 2026/12/01 12:34:56 Received {c1 n0 {"level":1}}': false,
  });
});

Deno.test("threads: a name in Rust loses its closures, its trait and its type arguments", () =>
  checkTable((name) => shortName({ name, file: "a.rs" }), {
    "a::b::run::{{closure}}::{closure#0}": "run",
    "<a::Node<T> as b::Handler<U>>::handle": "Node::handle",
    "<a::Node<Vec<T>>>::handle": "Node::handle",
    "a::toNode::run::<T>": "run",
    "main": "main",
  }));

Deno.test("reservations: each kind continues the word passed", () => {
  const reservations = {
    "passed, but memory leaks if a service fails": { kind: "service-leak" },
    "passed, with 2 hints": { kind: "mistake", hints: 2 },
    "passed, but only when repeated alone": { kind: "unconfirmed" },
    "passed, but the limit on messages was not applied": {
      kind: "unjudged-limit",
    },
    "passed, with no race detector": { kind: "no-race-detector" },
    "passed, but rare bugs need more seeds": { kind: "few-seeds" },
    "passed on 1 node instead of 5": {
      kind: "other-size",
      nodes: 1,
      official: 5,
    },
    "passed, with --rate changed": { kind: "changed-options", flags: ["rate"] },
    "passed, with 2 options changed": {
      kind: "changed-options",
      flags: ["a", "b"],
    },
  };
  assertEquals(
    Object.values(reservations).map((one) => passText([one as never])),
    Object.keys(reservations),
  );
  assertEquals(mainQualifier([{ kind: "old-build" } as never]), "");
});

Deno.test("reservations: of several passes, the most important one is named", () => {
  const passes = (...kinds: string[]) =>
    kinds.map((kind, i) => (
      { name: `${i + 1}`, ending: { grade: "valid", reservations: [{ kind }] } }
    )) as never;
  assertEquals(
    reservedPassesText(passes("few-seeds", "service-leak", "no-split")),
    "3 passed with a reservation (2: memory leaks if a service fails)",
  );
});

Deno.test("events: a message is lost only if no copy has arrived", () =>
  assertEquals(
    [0, 1, 2].flatMap((
      arrivals,
    ) => [
      describeFate({ arrivals }),
      describeFate({ arrivals, lost: "loss" }),
    ]),
    ["", "lost (loss)", "", "", "delivered twice", "delivered twice"],
  ));

Deno.test("verdict: a sentence starts with a capital, unless its first word is a node's id", () =>
  checkTable((text) => capitalized(text, ["a", "b"]), {
    "a's log": "a's log",
    "b, c": "b, c",
    "a: b": "a: b",
    "an a": "An a",
  }));
