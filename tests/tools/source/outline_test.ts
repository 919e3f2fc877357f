import { assertEquals } from "@std/assert";
import { Functions } from "../../../lib/tools/source/functions.ts";
import { Outline } from "../../../lib/tools/source/outline.ts";

const GO = `func main() {
\tif ready(
\t\ta,
\t) {
\t\trun()
// a comment

\t} else {
\t\tstop()
\t}
}
var x = 1`;

Deno.test("outline: each line has its opener, and each opener its end", () => {
  const outline = new Outline(GO);
  const lines = [1, 2, 3, 5, 8, 9, 12];
  assertEquals(lines.map((line) => outline.parent(line)), [
    0,
    1,
    2,
    2,
    1,
    8,
    0,
  ]);
  assertEquals(lines.map((line) => outline.end(line)), [
    11,
    5,
    3,
    5,
    10,
    9,
    12,
  ]);
  assertEquals([5, 9, 12].map((line) => outline.nextCode(line)), [
    8,
    12,
    Infinity,
  ]);
  assertEquals([5, 12].map((line) => outline.endAround(line)), [5, 12]);
  assertEquals(outline.findOpener(9, /^func /), 1);
});

Deno.test("outline: an unindented line in a long text doesn't end its function", () => {
  const texts = [["`", "`"], ['"""', '"""'], ["'''", "'''"], ['r#"', '"#']];
  for (const [open, close] of texts) {
    const source = `def a():\n  x = ${open}\ndef b():\n${close}\n  y = 1`;
    const { all } = new Functions("node.py", source.split("\n"));
    assertEquals(all.map(({ name, to }) => [name, to]), [["a", 5]], open);
  }
});

Deno.test("outline: a string or a comment opens no long text", () => {
  const source = 'func a() {\n\tx("`") // `\n}\nfunc b() {\n\ty("`")\n}';
  const { all } = new Functions("node.go", source.split("\n"));
  assertEquals(all.map(({ name }) => name), ["a", "b"]);
});

Deno.test("outline: a block comment has no code, even if it is never closed", () => {
  const linesWithCode = (text: string) => {
    const outline = new Outline(text);
    return [1, 2, 3, 4].filter((line) => outline.hasCode(line));
  };
  assertEquals(linesWithCode("  /*\nold()\n*/\nrun()"), [4]);
  assertEquals(linesWithCode("run()\n/*\nold()\nolder()"), [1]);
  assertEquals(linesWithCode('x = r#"\nold()\nolder()'), [1]);
  assertEquals(linesWithCode('glob("a/*")\nrun()'), [1, 2]);
});

Deno.test("outline: an escaped quote doesn't end a string", () => {
  const outline = new Outline('x("\\"`")\nrun()\ny("`")');
  assertEquals(outline.text(2), "run()");
});

Deno.test("outline: a label doesn't end its function, even with a comment", () => {
  for (const label of ["outer:", "outer: // x", "außen: /* x */"]) {
    const source = `func a() {\n\tx()\n${label}\n\tfor {\n\t}\n}`;
    const { all } = new Functions("node.go", source.split("\n"));
    assertEquals(all.map(({ name, to }) => [name, to]), [["a", 6]], label);
  }
});
