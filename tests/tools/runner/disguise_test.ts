/** Disguised requests, and the comparison of the reactions to them. */
import { assertEquals } from "@std/assert";
import {
  comparableWords,
  disguise,
  listDifferences,
} from "../../../lib/tools/runner/disguise.ts";
import type { Reaction } from "../../../lib/tools/runner/reaction.ts";

Deno.test("a disguise renames the type and all fields but the key, and keeps the values", () => {
  assertEquals(disguise({ type: "amnz_1", key: "k", value: "v" }), {
    type: "nzam_1",
    key: "k",
    inyhr: "v",
  });
});

Deno.test("a word equals its disguise, and neither ids nor suggestions count", () => {
  assertEquals(
    ["No READ n1. Did you mean x?", "no ernq", "?"].map(comparableWords),
    [
      ["ab", "eead"],
      ["ab", "eead"],
      [],
    ],
  );
});

Deno.test("reactions differ in their exit, error, calls, own places and words, but not in order or repeats", () => {
  const reaction = (changes: Partial<Reaction>) =>
    ({ lines: [], sent: new Set(), ...changes }) as Reaction;
  const crashIn = (file: string, line: number) => ({
    lines: [`  File "${file}", line ${line}, in f`, "KeyError"],
  });
  const error = (code: number) => ({ reply: { type: "error", code } });
  const library = "/site-packages/a.py";
  const cases: [Partial<Reaction>, Partial<Reaction>, string[]][] = [
    [{ exitCode: 1 }, { exitCode: 2 }, ["+exit 1", "-exit 2"]],
    [error(10), error(11), ["+error 10", "-error 11"]],
    [{ sent: new Set(["cas"]) }, {}, ["+sent caf"]],
    [crashIn("a.py", 1), crashIn("a.py", 2), ["+a.py:1", "-a.py:2"]],
    [crashIn(library, 1), crashIn(library, 2), []],
    [{ lines: ["a b", "b a", "a b"] }, { lines: ["b a"] }, []],
    [{ lines: ["a b", "a"] }, { lines: ["b a"] }, ["+a 2"]],
    [{ reply: { type: "a" } }, { reply: { type: "b" } }, ["+a 1", "-b 1"]],
  ];
  for (const [real, madeUp, differences] of cases) {
    assertEquals(
      listDifferences(reaction(real), reaction(madeUp)),
      differences,
    );
  }
});
