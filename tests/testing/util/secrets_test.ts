import { assertEquals } from "@std/assert";
import { Hider } from "../../../lib/testing/util/secrets.ts";
import { quotedForSh } from "../../../lib/tools/util/shell.ts";
import fc from "../../support/fast_check.ts";
import { byForm } from "../../support/form.ts";
import {
  assertLacks,
  LONG_VALUES,
  SPELLINGS,
} from "../../support/report/secret_values.ts";

const hiderOf = (...values: string[]) =>
  new Hider(values.map((value) => ({ name: "N", value })));

/** Asserts what becomes of each text. "#" stands for the placeholder. */
function assertHides(hider: Hider, cases: Record<string, string>): void {
  for (const [text, expected] of Object.entries(cases)) {
    assertEquals(hider.hide(text), expected.replaceAll("#", "[hidden]"), text);
  }
}

Deno.test("secrets: a value is hidden however a node quotes or escapes it, and its context stays", async () => {
  const spellings = fc.constantFrom(...Object.values(SPELLINGS));
  await fc.assert(
    fc.property(LONG_VALUES, spellings, (value, spell) => {
      const hidden = hiderOf(value).hide(`a\\n, b: ${spell(value)} c\\t d`);
      assertLacks(hidden, value);
      assertEquals(hidden.replace(/: .* c/s, ""), "a\\n, b\\t d");
    }),
    {
      numRuns: byForm(300, 50_000),
      examples: [["nnn\\nn猫\\", SPELLINGS["Python's JSON"]!]],
    },
  );
});

Deno.test("secrets: punctuation and white space don't matter, but letters do", () => {
  assertHides(hiderOf("to-ken1"), {
    "(t.o k\nen_1)": "(#)",
    "C:\\token1\\a": "C:\\#\\a",
    "a\\tto\\x27ken\\u0031\\n": "a\\t#\\n",
    "t\\ao\\bk\\fe\\rn\\v1": "#",
    "to-ken2 to-xken1": "to-ken2 to-xken1",
  });
});

Deno.test("secrets: the password of a URL is hidden by itself, but its other parts are not", () => {
  assertHides(
    hiderOf("postgres://app:p%40ss-W0rd@db/prod", "x://a:50%off1@b"),
    {
      "postgres refused p@ss-W0rd for app": "postgres refused # for app",
      "p%40ss-W0rd, 50%off1": "#, #",
    },
  );
});

Deno.test("secrets: a value is hidden with its own punctuation, even if it has few letters", () => {
  assertHides(
    hiderOf("sesame!?", 'p@$"w!', "./data", 'a"b\\cd', "\\".repeat(6)),
    {
      "sesame!?": "#",
      'p@$"w! p@$\\\\\\"w!': "# #",
      'a\\"b\\\\cd, \\\\\\\\\\\\': "#, #",
      "the data in ./data": "the data in #",
    },
  );
});

Deno.test("secrets: a value is hidden if a node escapes each of its bytes", () => {
  assertHides(hiderOf("pä&wort"), { "b'p\\xc3\\xa4&wort'": "b'#'" });
});

Deno.test("secrets: any twelve letters of a value are hidden, and parts that overlap become one", () => {
  assertHides(hiderOf("abcdefghijklmn"), {
    "abcdefghijk": "abcdefghijk",
    "cdefghijklmn": "#",
    "xabcdefg-hijklmny": "x#y",
    "abcdefghijklmnabcdefghijklmn": "##",
  });
});

Deno.test("secrets: a line of a value counts by itself from six letters on", () => {
  assertHides(hiderOf("sesame\nopens"), {
    "log: sesame\nlog: opens": "log: #\nlog: opens",
  });
});

Deno.test("secrets: a short value is hidden after its name, unless it only starts another value", () => {
  assertHides(hiderOf("1", "1 2", "it's", "12345"), {
    "N=1, N=10, N=1 2, 1, 12345": "N=#, N=10, N=#, 1, 12345",
    [quotedForSh("N=it's")]: "'N=#'",
  });
});

Deno.test("secrets: a value that spans texts is hidden in each, and their indentation stays", () => {
  assertEquals(
    hiderOf("sesame").hideAcross(["a se", "", "  s a ", "me, sesame", "b"]),
    ["a [hidden]", "", "  [hidden] ", "[hidden], [hidden]", "b"],
  );
});
