/** The functions of a file, and their essential lines. */
import { assertEquals } from "@std/assert";
import { Functions } from "../../../lib/tools/source/functions.ts";
import { placeNamer } from "../../../lib/tools/source/place_namer.ts";
import { essentialLines } from "../../../lib/tools/source/routine.ts";
import { quoteLines } from "../../../lib/tools/source/source_line.ts";
import {
  findSource,
  hasForeignCode,
} from "../../../lib/tools/source/sources.ts";
import { outlined, sourcesOf } from "../../support/source/sources.ts";

const functionsIn = (file: string, ...lines: string[]) =>
  new Functions(file, lines);

Deno.test("functions: each language's definitions have their names", () => {
  const firstLines = {
    "a.go": ["func (s *Server) poll(a int) {", "poll := func() {"],
    "a.rs": ["pub(crate) async fn poll<T>(a: T) {"],
    "a.py": ["async def poll(a):"],
    "a.js": [
      "const poll = async (a) => {",
      "async poll(a) {",
      "function* poll() {",
    ],
    "a.rb": ["def poll(a)"],
    "A.java": ["void poll(int a) throws Error {"],
  };
  for (const [file, lines] of Object.entries(firstLines)) {
    for (const line of lines) {
      assertEquals(functionsIn(file, line, "  x").all[0]?.name, "poll", line);
    }
  }
  assertEquals(functionsIn("A.java", "while (a) {", "  x").all, []);
});

Deno.test("functions: a closure stands alone only in main, or in a function that registers handlers", () => {
  const starts = (name: string, call: string) =>
    functionsIn(
      "a.go",
      `func ${name}() {`,
      `\t${call}func() {`,
      "\t\tx()",
      "\t})",
      "}",
    )
      .all.map(({ from }) => from);
  assertEquals(starts("run", "later("), [1]);
  assertEquals(starts("main", "later("), [1, 2]);
  assertEquals(starts("run", 'n.Handle("poll", '), [1, 2]);
});

Deno.test("functions: a function's own lines exclude the functions inside it", () => {
  const functions = functionsIn(
    "a.go",
    "func main() {",
    "\tgo func() {",
    "\t}()",
    "\tx()",
    "}",
  );
  assertEquals(functions.ownLines({ from: 1, to: 5 }), [1, 4, 5]);
  assertEquals([1, 2, 4].map((line) => functions.startsAt(line)), [
    true,
    true,
    false,
  ]);
});

Deno.test("functions: outside of functions, a line belongs to its outermost statement", () => {
  const functions = functionsIn(
    "a.py",
    "x = 1",
    "for a in b:",
    "  if a:",
    "    c()",
    "  d()",
    "e()",
  );
  assertEquals(functions.around(4), { from: 2, to: 5, handles: undefined });
});

Deno.test("functions: a decorator registers a handler, but the event of a stream doesn't", () => {
  const handles = (file: string, ...lines: string[]) =>
    functionsIn(file, ...lines).around(2).handles;
  assertEquals(handles("a.py", '@node.on("poll")', "def f():", "  x"), "poll");
  assertEquals(handles("a.js", 'input.on("line", () => {', "  x"), undefined);
});

Deno.test("functions: a registration may have a longer name, type arguments and any quotes", () => {
  const handles = (call: string) =>
    functionsIn("a.js", `${call}, () => {`, "  x").around(2).handles;
  const calls = [
    'node.onMessage("poll"',
    'node.on<Poll>("poll"',
    "node.handle('poll'",
    "router.route(`poll`",
  ];
  for (const call of calls) assertEquals(handles(call), "poll", call);
  assertEquals(handles('node.on("data-sync"'), "data-sync");
  assertEquals(handles('button("poll"'), undefined);
});

/** Returns the essential lines of a function in Go. */
function essential(body: string[]): string[] {
  const lines = [
    "func f(",
    "\ta int,",
    ") { // why",
    ...body.map((text) => `\t${text}`),
    "}",
  ];
  const span = { from: 1, to: lines.length };
  return essentialLines(new Functions("a.go", lines), span)
    .map((line) => lines[line - 1]!.trim());
}

Deno.test("routine: logging, declarations and the parsing of a request are not essential", () => {
  const routine = [
    'log.Printf("a")',
    'self.logger.info("a")',
    'await node.log("a")',
    'console.error("a")',
    'eprintln!("a")',
    "print(a, file=sys.stderr)",
    "fmt.Fprintln(os.Stderr, a)",
    "global count",
    '"""Says why."""',
    "var body Request",
    'Key string `json:"key"`',
    "defer cancel()",
    "json.Unmarshal(msg.Body, &body)",
    "// a comment",
    "outer:",
    "",
  ];
  const computing = [
    "var n int = 1",
    "catalog(a)",
    "defer mu.Unlock()",
    "else:",
  ];
  assertEquals(essential([...routine, ...computing]), computing);
});

Deno.test("routine: an error that is only passed on is not essential", () => {
  const check = (
    ...body: string[]
  ) => ["err := call()", "if err != nil {", ...body, "}"];
  const passing = check("\tlog.Print(err)", "\treturn nil, err");
  assertEquals(essential(passing), ["err := call()"]);
  assertEquals(essential(check("\treturn nil")).length, 3);
  assertEquals(essential(check("\treturn err", "\treturn err")).length, 4);
  assertEquals(
    essential(["if err := send(); err != nil {", "\tpanic(err)", "}"]),
    [
      "if err := send(); err != nil {",
    ],
  );
});

Deno.test("a place gets as much of its path as tells it from the others", () => {
  const names = (...files: string[]) => {
    const places = files.map((file) => ({ file, line: 1 }));
    return places.map(placeNamer(places)).join(" ");
  };
  assertEquals(
    names("/p/a/x/m.go", "/p/b/x/m.go", "/p/b/n.go"),
    "a/x/m.go:1 b/x/m.go:1 n.go:1",
  );
  assertEquals(names("/p/m.go", "/p/kv/m.go"), "m.go:1 kv/m.go:1");
  assertEquals(names("a\\m.go", "a/m.go"), "a/m.go:1 a/m.go:1");
});

Deno.test("a place without a line is named by its function, and doesn't lengthen other names", () => {
  const places = [
    { name: "node::gossip" },
    { file: "/p/m.go" },
    { file: "/p/m.go", line: 3 },
  ];
  assertEquals(places.map(placeNamer(places)), ["node::gossip", "?", "m.go:3"]);
});

Deno.test("a quoted statement is one short line without control characters", () => {
  const lines = ["  send(", "    a,", "  )", "", "f(a,)\x1b", "x".repeat(60)];
  assertEquals(quoteLines(lines, 1, 3), "send(a)");
  assertEquals(quoteLines(lines, 4), undefined);
  assertEquals(quoteLines(lines, 5), "f(a,) ");
  assertEquals(
    quoteLines(lines, 6),
    "xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx…",
  );
});

Deno.test("a place is quoted only if its file was read, and still has its line", () => {
  const file = outlined("a.py", "a\nb");
  const sources = sourcesOf({
    "a.py": file,
    "lib.py": "foreign",
    "big.py": "large",
  });
  assertEquals(findSource(sources, { file: "a.py", line: 2 }), file);
  assertEquals(findSource(sources, { file: "a.py", line: 3 }), "changed");
  assertEquals(findSource(sources, { file: "a.py" }), "missing");
  assertEquals(findSource(sources, { file: "b.py", line: 1 }), "missing");
  assertEquals(
    findSource(sources, { file: "a.py", line: 1, lack: "foreign" }),
    "foreign",
  );
  assertEquals(
    findSource(sources, { file: "big.py", line: 1, lack: "foreign" }),
    "large",
  );
  assertEquals(hasForeignCode(sources, { file: "lib.py", code: "x" }), true);
  assertEquals(hasForeignCode(sources, { file: "lib.py" }), false);
  assertEquals(hasForeignCode(sources, { file: "a.py", code: "x" }), false);
});

Deno.test("routine: a signature ends at its bracket, colon or arrow", () => {
  const body = (file: string, ...lines: string[]) =>
    essentialLines(new Functions(file, lines), { from: 1, to: lines.length });
  assertEquals(body("a.py", "def f(", "  a,", "):  # why", "  b()"), [4]);
  assertEquals(body("a.js", 'on("poll", () =>', "  b())"), [2]);
  assertEquals(body("a.js", 'on("poll", () => (', "  b()))"), [2]);
  assertEquals(body("a.js", 'on("poll", () => b())'), [1]);
});

Deno.test("functions: the events of streams are no types, but longer words are", () => {
  const handledType = (event: string) =>
    functionsIn("a.js", `node.on("${event}", () => {`, "  x", "});")
      .around(2).handles;
  assertEquals(
    ["line", "data", "linearize", "data_sync"].map(handledType),
    [undefined, undefined, "linearize", "data_sync"],
  );
});
