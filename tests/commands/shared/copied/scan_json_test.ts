/** JSON from a page: what is repaired, and how an error is named. */
import { assertEquals } from "@std/assert";
import * as fc from "fast-check";
import {
  brokenRule,
  describeJsonError,
} from "../../../../lib/commands/shared/copied/json_words.ts";
import { scanWholeJson } from "../../../../lib/commands/shared/copied/scan_json.ts";
import { orElse } from "../../../../lib/util/or_else.ts";
import { seed } from "../../../support/form.ts";

const STRING = /"((?:\\.|[^"\\])*)"/g;

Deno.test("copied JSON: plain text is read exactly as JSON.parse reads it", async () => {
  const typo = fc.constantFrom("", ...'{}[]:,"\\ \n\t01.-et');
  await fc.assert(
    fc.property(
      fc.json(),
      fc.nat(),
      fc.nat(1),
      typo,
      (json, at, cut, added) => {
        const start = at % (json.length + 1);
        const text = json.slice(0, start) + added + json.slice(start + cut);
        const { error, json: read } = scanWholeJson(text);
        assertEquals(
          error ? undefined : JSON.parse(read),
          orElse(() => JSON.parse(text), undefined),
        );
      },
    ),
    { seed, numRuns: 2000 },
  );
});

Deno.test("copied JSON: quotes and spaces are repaired, but the text of a string never changes", async () => {
  const text = fc.string({ unit: fc.constantFrom(..."a ’\u00a0\u200b\\{") });
  const gap = fc.constantFrom("\u00a0", "\u200b", "\u3000\ufeff", "\r\n ");
  await fc.assert(
    fc.property(fc.dictionary(text, fc.array(text)), gap, (value, gap) => {
      const json = JSON.stringify(value);
      const copied = gap + json.replace(STRING, `${gap}“$1”${gap}`) + gap;
      assertEquals(JSON.parse(scanWholeJson(copied).json), JSON.parse(json));
    }),
    { seed },
  );
  const repairsOf = (text: string) => [...scanWholeJson(text).repairs];
  assertEquals(scanWholeJson('["“a”"]').json, '["“a”"]');
  assertEquals(repairsOf('["“a”\u00a0"]'), []);
  assertEquals(repairsOf('[„a“,\u00a0\u200b“b"]'), [
    "quote",
    "space",
    "invisible",
  ]);
});

Deno.test("copied JSON: an error names its character, and a rule only if it breaks that", () => {
  const errors = [
    ['{\n "a" = 1}', "column 6 has '=', but JSON needs a colon there"],
    [
      '{"a": 1 "b": 2}',
      `column 9 has '"', but JSON needs a comma or a closing bracket there`,
    ],
    [
      "{'a': 1}",
      "column 2 has a single quote, but JSON needs a key in double quotes there",
    ],
    ['{"a": [', "the JSON ends before a value"],
    ['["a', "the JSON ends before the rest of a string"],
    ["{}}", "column 3 has '}', but JSON needs nothing more there"],
    [
      '{"a”: "b"}',
      "column 8 has 'b', but JSON needs a colon there. The line also has a curly quote (U+201D)",
    ],
    ['{"a": }', "column 7 has '}', but JSON needs a value there"],
    ["[,]", "column 2 has ',', but JSON needs a value there"],
    ["[1, x]", "column 5 has 'x', but JSON needs a value there"],
    [
      "[1, ]",
      "column 5 has ']', but JSON needs a value there",
      "JSON has no comma before } or ]",
    ],
    [
      "{} // a",
      "column 4 has '/', but JSON needs nothing more there",
      "JSON has no comments",
    ],
    [
      '["a\\d"]',
      "column 4 has '\\', but JSON needs the rest of a string there",
      "Write a backslash as \\\\",
    ],
  ];
  for (const [text = "", problem, rule] of errors) {
    const { error } = scanWholeJson(text);
    assertEquals(describeJsonError(text, error!), problem);
    assertEquals(brokenRule(text, error!), rule, text);
  }
});
