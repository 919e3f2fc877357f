/** The kinds of code that the text of a program shows. */
import { assertEquals } from "@std/assert";
import {
  type Part,
  ProgramText,
} from "../../../lib/tools/source_lines/program_text.ts";
import { outlined } from "../../support/source/sources.ts";

function textOf(files: Record<string, string>): ProgramText {
  return new ProgramText(
    Object.keys(files),
    ["read", "add"],
    (file) => outlined(file, files[file] ?? ""),
  );
}

const spans = (parts: readonly (Part | undefined)[]) =>
  parts.map((part) => part && `${part.file}:${part.from}-${part.to}`);

Deno.test("text: a sender has a call such as Send, and a main loop reads stdin", () => {
  const text = textOf({
    "a.go": `func main() {
\tgo gossip()
\tgo func() {
\t\tn.Send(a)
\t}()
\tidle()
}
func gossip() {
}
func retry() {
\ttime.Sleep(1)
}
func idle() {
\tscan(os.Stdin)
}`,
  });
  assertEquals(spans(text.senders()), ["a.go:3-5"]);
  assertEquals(spans(text.loops()), ["a.go:13-15"]);
});

Deno.test("text: a plain function has a name, at most two statements, and no decision", () => {
  const isPlain = (source: string) => {
    const text = textOf({ "a.py": source });
    return text.isPlain(text.functionAt({ file: "a.py", line: 1 })!);
  };
  assertEquals(isPlain("def f():\n  a(\n    b,\n  c)\n  d()"), true);
  assertEquals(isPlain("def f():\n  a()\n  b()\n  c()"), false);
  assertEquals(isPlain("def f():\n  return a if b else c"), false);
  assertEquals(isPlain("a()"), false);
});

Deno.test("text: only a getter, a counter or a declaration is trivial", () => {
  const isTrivial = (...body: string[]) => {
    const text = textOf({
      "a.go": ["func f() {", ...body].join("\n\t") + "\n}",
    });
    return text.isTrivial(text.functionAt({ file: "a.go", line: 1 })!);
  };
  assertEquals(
    isTrivial("s.mu.RLock()", "defer s.mu.RUnlock()", "return s.peers"),
    true,
  );
  assertEquals(isTrivial("requests++"), true);
  assertEquals(isTrivial("s.next++", "return s.next"), false);
  assertEquals(isTrivial("s.values = others"), false);
  assertEquals(isTrivial("return s.next - 1"), false);
  assertEquals(isTrivial("// TODO"), false);
  const rust = textOf({
    "a.rs": "fn f()\nwhere\n  T: A;\nfn g() {\n  h();\n}",
  });
  const parts = [1, 4].map((line) => rust.functionAt({ file: "a.rs", line })!);
  assertEquals(parts.map((part) => rust.isTrivial(part)), [true, false]);
});

Deno.test("text: a function's constants are the top-level numbers that it names", () => {
  const text = textOf({
    "a.go": `const wait time.Duration = 5 * time.Second
const (
\tlimit  = 10
\tunused = 3
\tkey    = "sum"
)
func f() {
\tg(wait, limit, key, size, RETRIES)
}
func g() {
\tsize = 4
}`,
    "b.rs": "pub const RETRIES: u32 = 3;\nconst wait: u32 = 1;",
  });
  const part = text.functionAt({ file: "a.go", line: 8 })!;
  assertEquals(spans(text.constantsOf(part, () => false)), [
    "a.go:1-1",
    "a.go:3-3",
    "b.rs:1-1",
  ]);
});

Deno.test("text: a statement in a function defines a number or a channel, but no struct", () => {
  const text = textOf({
    "a.go": `func setUp() {
\ts.period = 5 * time.Second
\tqueue := make(chan int)
\tcount := 0
\tnode := &Node{size: 3}
}
func f() {
\tg(s.period, queue, count, node)
}`,
  });
  const part = text.functionAt({ file: "a.go", line: 8 })!;
  assertEquals(spans(text.constantsOf(part, () => true)), [
    "a.go:2-2",
    "a.go:3-3",
  ]);
});

Deno.test("text: a line belongs to its outermost branch, which is cut out of its function", () => {
  const text = textOf({
    "a.py": `def handle():
  if kind == "add":
    if other == "read":
      a()
  elif kind == "unused":
    b()
  if size == 3:
    c()`,
    "empty.py": "",
  });
  const partAt = (line: number, file = "a.py") => text.partAt({ file, line });
  assertEquals(
    spans([partAt(4), partAt(6), partAt(8), partAt(1, "empty.py")]),
    ["a.py:2-4", "a.py:5-6", "a.py:1-8", undefined],
  );
  assertEquals(spans(text.withoutBranches(partAt(1)!)), [
    "a.py:1-2",
    "a.py:5-5",
    "a.py:7-8",
  ]);
  assertEquals(spans(text.withoutBranches(partAt(2)!)), ["a.py:2-4"]);
});

Deno.test("text: the nearest handler wins, and three of them say nothing", () => {
  const handler = '@node.on("read")\ndef total():\n  a()';
  const text = textOf({
    "x/a.py": handler,
    "x/b.py": handler,
    "y/c.py": handler,
  });
  const files = (near: string) =>
    text.handlersOf("read", near).map(({ file }) => file);
  assertEquals(["x/b.py", "x/d.py", "z/e.py"].map(files), [
    ["x/b.py"],
    ["x/a.py", "x/b.py"],
    [],
  ]);
});

Deno.test("text: a lambda in a table is a handler, but a name alone makes none", () => {
  const handlers = (source: string) =>
    spans(textOf({ "a.py": source }).handlersOf("read", "a.py"));
  assertEquals(handlers('table = {\n  "read": lambda: 1,\n}'), ["a.py:1-3"]);
  assertEquals(handlers("def read():\n  a()\ndef on_read():\n  a()"), []);
});

Deno.test("text: after a dot, a name is a method or belongs to another file", () => {
  const text = textOf({
    "a.py":
      "def f():\n  x.own()\n  x.other()\n  method()\ndef own():\n  a\ndef method(self):\n  a",
    "b.py": "def other():\n  a",
  });
  assertEquals(
    spans(text.calleesOf(text.functionAt({ file: "a.py", line: 1 })!)),
    ["b.py:1-2"],
  );
});
