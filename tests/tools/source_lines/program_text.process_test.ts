/** Handlers and their callees, in the styles that learners use. */
import { assertEquals } from "@std/assert";
import { join } from "node:path";
import { ProgramText } from "../../../lib/tools/source_lines/program_text.ts";
import { temporaryFolder, test } from "../../support/permissions.ts";
import { openSourceFiles } from "../../../lib/tools/source_lines/source_files.ts";

/** The first character of a line says that it belongs to the read handler (H), or to a function that this calls (C). */
const STYLES: Record<string, string> = {
  "closure.go": `
 func main() {
   n.Handle("add", func(msg Message) error {
     return other()
   })
H  n.Handle("read", func(msg Message) error {
H    return s.load(append(a, b))
H  })
 }
Cfunc (s *server) load(
C  key string,
C) error {
C  return nil
C}
 func (s *server) append() {
 }
 func other() {
 }
 /*
 func (s *server) load() {
 }
 */`,
  "method.go": `
 func main() {
   n.Handle("read", s.sum)
 }
Hfunc (s *server) sum(msg Message) error {
H  go func() {
H    work()
H  }()
H}
 func read(key string) {
 }`,
  "constant.go": `
 func handle(m Message) {
   switch m.Type {
H  case TypeRead:
H    reply()
   case TypeAdd:
     reply()
   }
 }`,
  "decorator.py": `
 @node.on("read")
Hasync def total(request):
H    return load()
Cdef load():
C    if call(type="read"):
C        return 1`,
  "table.py": `
Hdef total(request):
H    return 1
 handlers = {
     "read": total,
 }`,
  "flat.py": `
 for line in sys.stdin:
     if kind == "add":
         pass
H    elif kind in ("read", "peek"):
H        pass
     print(reply)`,
  "line.js": `
Cconst load = () => {
C  return 1;
C};
 function setUp(node) {
H  node.on("read", () => ({ value: load() }));
   node.on("add", () => {});
 }`,
  "match.rs": `
 impl Node {
     fn step(&mut self) {
         match payload {
             Payload::Add { delta } => {}
H            Payload::Read => {
H                self.load();
H            }
         }
     }
C    pub(crate) async fn load(&self) {
C    }
 }`,
};

for (const [name, source] of Object.entries(STYLES)) {
  for (const lineBreak of ["\n", "\r\n"]) {
    test(`the read handler and its callees in ${name}, with ${JSON.stringify(lineBreak)}`, () => {
      const file = join(temporaryFolder(), name);
      const rows = source.split("\n");
      Deno.writeTextFileSync(
        file,
        rows.map((row) => row.slice(1)).join(lineBreak),
      );
      const text = new ProgramText([file], ["add", "read"], openSourceFiles());
      const handlers = [
        ...text.handlersOf("read", file),
        ...text.branchesFor("read", file),
      ];
      const callees = handlers.flatMap((one) => text.calleesOf(one));
      const found = rows.map((row, i) => {
        const has = (parts: typeof handlers) =>
          parts.some(({ from, to }) => from <= i + 1 && i + 1 <= to);
        return row &&
          (has(handlers) ? "H" : has(callees) ? "C" : " ") + row.slice(1);
      });
      assertEquals(found, rows);
    });
  }
}
