import { assertEquals } from "@std/assert";
import { createHider } from "../../../../lib/tools/report/secrets/hider.ts";
import { quotedForSh, quotedForWindows } from "../../../../lib/util/shell.ts";

Deno.test("secrets: a value is hidden in a message, and in JSON that quotes the message", () => {
  const forms = (
    text: string,
  ) => [text, JSON.stringify(text), JSON.stringify(JSON.stringify(text))];
  const KEY = 'a"b\\cd';
  assertEquals(
    forms(KEY).map(createHider({ env: { KEY } })!),
    forms("[hidden]"),
  );
});

Deno.test("secrets: empty values, and names that each report has, are not secret", () => {
  const env = { A: "", B: "broadcast", C: "lin-kv", D: "node.py" };
  assertEquals(createHider({ env, program: "node.py" }), undefined);
});

Deno.test("a secret is hidden in the JSON of Python and of Go", () => {
  const hide = createHider({ env: { KEY: "pä&wort" } })!;
  for (const text of ["p\\u00e4&wort", "pä\\u0026wort"]) {
    assertEquals(hide(text), "[hidden]");
    assertEquals(hide(JSON.stringify(text)), '"[hidden]"');
  }
});

Deno.test("secrets: any twelve characters of a value are hidden, and parts that overlap become one", () => {
  const KEY = "abcdefghijklmn";
  const hide = createHider({ env: { KEY, SHORT: "made-up!" } })!;
  assertEquals(
    [
      KEY.slice(0, 11),
      KEY.slice(2),
      `x${KEY}y`,
      KEY + KEY,
      "made-up! and made-up!",
    ]
      .map(hide),
    [
      KEY.slice(0, 11),
      "[hidden]",
      "x[hidden]y",
      "[hidden][hidden]",
      "[hidden] and [hidden]",
    ],
  );
});

Deno.test("secrets: a short value is hidden after its name, unless it only starts another value", () => {
  const hide = createHider({ env: { N: "1" } }, { env: { N: "1 2" } })!;
  assertEquals(hide("N=1, N=10, N=1 2, 1"), "N=[hidden], N=10, N=[hidden], 1");
});

Deno.test("secrets: a value is hidden in the quotes of either shell", () => {
  const hide = createHider({ env: { N: `'"` } })!;
  for (const quote of [quotedForSh, quotedForWindows]) {
    for (const flag of ["", "--env="]) {
      assertEquals(hide(quote(`${flag}N='"`)), quote(`${flag}N=[hidden]`));
    }
  }
});
