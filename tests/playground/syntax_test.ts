/** Syntax errors, types and loops in the user's code. */
import "../support/without_env.ts";
import { assert, assertEquals } from "@std/assert";
import { strip } from "../../playground/editor/strip.ts";

Deno.test("strip: removes types, and keeps line numbers", () => {
  const stripped = strip(
    'import type { Node } from "@gyre/node";\nexport function setUp(node: Node): void {\n  throw 1 as unknown;\n}',
  );
  assert("script" in stripped);
  assertEquals(stripped.script.split("\n").length, 4);
  assert(stripped.script.split("\n")[2]!.includes("throw 1"));
  assert(!stripped.script.includes(": Node"));
  assertEquals(stripped.suspect, undefined);
});

Deno.test("strip: syntax errors have their line, and say what is missing", () => {
  for (
    const [code, line, column, message] of [
      ["let a = 1;\nlet b = ;", 2, 9, "Unexpected token"],
      [
        "const names = {\n  a: 1; b: 2 };",
        2,
        7,
        'Unexpected token, expected ","',
      ],
      ["f();\nlet a = 'abc;\n", 2, 9, "This string has no closing quote"],
      ["f();\nlet a = `abc;\n", 2, 9, "This string has no closing quote"],
      ["f(`${[1}`);", 1, 8, "“]” is missing for the “[” in line 1"],
      ["g();\nf(() => {\n);", 3, 1, "“}” is missing for the “{” in line 2"],
      ["f(\n  1;", 2, 4, "“)” is missing for the “(” in line 1"],
      ["f(`${a", 1, 7, "“}” is missing for the “${” in line 1"],
      ["f(1 2);", 1, 5, 'Unexpected token, expected ","'],
      [
        "f(() => {\n  a();\n}\nf(b);",
        4,
        1,
        "“)” is missing for the “(” in line 1",
      ],
      [
        "a();\nf(b\nreturn {};",
        3,
        1,
        "“)” is missing for the “(” in line 2",
      ],
      ["f(\n  a\n  b\n);", 3, 3, 'Unexpected token, expected ","'],
      [
        "import x from y;",
        1,
        15,
        "Expected string token at the end of import statement.",
      ],
    ] as const
  ) {
    assertEquals(strip(code), { failure: { message, line, column } }, code);
  }
});

Deno.test("strip: a syntax error in an arrow function has its own line", () => {
  const stripped = strip("f(({ a }) => {\n  b();\n  const c = ;\n});");
  assert("failure" in stripped);
  assertEquals([stripped.failure.line, stripped.failure.column], [3, 13]);
});

Deno.test("strip: where only the browser refuses the code, the position of the error is known", () => {
  const stripped = strip("f();\na.b.;", "guard");
  assert("script" in stripped);
  assertEquals(stripped.suspect, { line: 2, column: 5 });
});

Deno.test("strip: await in a function that isn't async has its line, and that of the function", () => {
  const suspectIn = (code: string) => {
    const stripped = strip(code, "guard");
    assert("script" in stripped);
    return stripped.suspect;
  };
  const message =
    "“await” only works in an async function: write “async” before the function in line 2";
  for (const start of ["(now = 0) =>", "function ()"]) {
    assertEquals(
      suspectIn(`f();\ng(${start} {\n  const a = await b();\n});`),
      { line: 3, column: 13, message },
    );
  }
  assertEquals(
    suspectIn("class A {\n  b() { await c(); } }")?.message,
    message,
  );
  for (
    const code of [
      "g(async () => { await a(); });",
      "g(async function () { if (a) { await a(); } });",
      "async function f() { await a(); }",
      "class A { async b() { await c(); } }",
    ]
  ) assertEquals(suspectIn(code), undefined, code);
});

Deno.test("strip: each round of each loop calls the guard with the loop's line", () => {
  const code = `for (let i = 0; i < 2; i++) n++;
for (const i of [1, 2]) { n++; }
for (const i in [1, 2]) for (const j of [1]) n++;
while (n < 8) n++;
while (n < 10) {
  n++;
}
do n++; while (n < 12);
do {
  n++;
} while (n < 14);`;
  const stripped = strip(code, "guard");
  assert("script" in stripped);
  const lines: number[] = [];
  const run = new Function("guard", "n", stripped.script);
  run((line: number) => lines.push(line), 0);
  assertEquals(lines, [1, 1, 2, 2, 3, 3, 3, 3, 4, 4, 5, 5, 8, 8, 9, 9]);
});

Deno.test("strip: a comment after `do` isn't the body of the loop", () => {
  const stripped = strip("do /* a */ // b\n{ f(); } while (g());", "guard");
  assert("script" in stripped);
  assert(stripped.script.includes("{guard(1); f(); }"));
});

Deno.test("strip: await belongs to the method of an object, not to the function around it", () => {
  const valid = strip("() => ({ async a() { await b(); } });", "guard");
  assert("script" in valid);
  assertEquals(valid.suspect, undefined);
  const invalid = strip("async () => ({\n  a() { await b(); } });", "guard");
  assert("script" in invalid);
  assertEquals(invalid.suspect?.line, 2);
});
