import { assertEquals } from "@std/assert";
import { neverRan } from "../../../lib/tools/source_lines/never_ran.ts";
import type { ObservedRun } from "../../../lib/tools/source_lines/observed_run.ts";
import { test } from "../../support/permissions.ts";
import { testCommand } from "../../support/test_command.ts";

/**
 * Returns the first lines of the chosen blocks. The first character of a line of Go says
 * that no node ran it (-), that only one did (1), or that it is blamed (>).
 */
function chosen(
  source: string,
  { hasCrashed = false, keepsCallback = false } = {},
) {
  const rows = source.split("\n");
  const file = Deno.makeTempFileSync();
  Deno.writeTextFileSync(file, rows.map((row) => row.slice(1)).join("\n"));
  const lines = (marks: RegExp) =>
    rows.flatMap((row, i) => marks.test(row) ? i + 1 : []);
  const processOf = (ran: RegExp, missed: RegExp) => ({
    report: {
      runtime: "Go",
      counts: [{ file, ran: lines(ran), missed: lines(missed) }],
    },
  });
  const run = {
    processes: [
      processOf(/^[ >]/, /^[-1]/),
      hasCrashed ? {} : processOf(/^[ >1]/, /^-/),
    ],
    result: { history: [{ request: { type: "broadcast" } }] },
  } as unknown as ObservedRun;
  const blamed = lines(/^>/).map((line) => ({ file, line }));
  const blocks = neverRan(run, { ...testCommand(["3b"]).options, seed: 1 }, {
    blamed,
    types: ["gossip"],
    helperFiles: [],
    keepsCallback,
  });
  Deno.removeSync(file);
  return blocks?.map(({ line }) => rows[line - 1]!.slice(1).trim());
}

const branches = (...names: string[]) =>
  names.map((name) => `   if x {\n-    ${name}\n-    more()\n   }`).join("\n");
const func = (name: string, ...body: string[]) =>
  ` func ${name}() {\n${body.join("\n")}\n }\n`;

test("never ran: a block that any node ran, or may have run, is not named", () => {
  const source = func(
    "f",
    "   if isLeader {\n1    lead()\n   }",
    branches("a"),
    ">  reply()",
  );
  assertEquals(chosen(source), ["a"]);
  assertEquals(chosen(source, { hasCrashed: true }), undefined);
  assertEquals(
    chosen(func("f", "-  for x {\n     y()\n   }", ">  reply()")),
    [],
  );
});

test("never ran: errors, logs, other workloads and the program's end are left out", () => {
  assertEquals(
    chosen(`
 func handle() {
   if err != nil {
-    cleanUp()
   }
   if x {
-    return errors.New("no")
   }
   if x {
-    log.Print(x)
   }
   switch kind {
   case "poll":
-    poll()
   case "broadcast":
-    // It checks for an error, but is no error branch.
-    if err := forward(); err != nil {
-      return err
-    }
   }
>  handleCommitOffsets()
 }
 func handleCommitOffsets() {
-  commit()
 }
 func main() {
>  run()
-  wait()
 }`),
    ["if err := forward(); err != nil {"],
  );
});

test("never ran: only blocks in a blamed function or its callees are named, unless they are too many", () => {
  const others = func("unused", "-  u") + func("g", branches("c"));
  const blamed = func("handle", "   forward()", branches("a"), ">  reply()");
  const callee = (...names: string[]) => func("forward", branches(...names));
  assertEquals(chosen(others + callee("b") + blamed), ["a", "b"]);
  assertEquals(chosen(func("forward", "-  f") + blamed), ["a", "f"]);
  assertEquals(chosen(callee("b", "c", "d") + blamed), ["a"]);
  assertEquals(chosen(others), []);
});

test("never ran: a block that would send a blamed message is named, wherever it is", () => {
  const blamed = func("forward[T any]", ">  send()");
  const retry = (code: string) => func("retry", branches(code));
  assertEquals(chosen(retry("forward(x)") + blamed), ["forward(x)"]);
  assertEquals(chosen(retry('send("gossip")')), ['send("gossip")']);
  assertEquals(chosen(retry('send("other")') + blamed), []);
  const handler = ' n.Handle("a", func() {\n>  send()\n })\n';
  assertEquals(chosen(retry('n.Handle("b", f)') + handler), []);
});

test("never ran: after a kept callback, the reaper is named, or else a whole function", () => {
  const others = func("tidy", "-  u") + func("g", branches("c"));
  const reaper = func("tick", branches("delete(all, id)"));
  assertEquals(chosen(others + reaper, { keepsCallback: true }), [
    "delete(all, id)",
  ]);
  assertEquals(chosen(others, { keepsCallback: true }), ["u"]);
  assertEquals(chosen(others + reaper), []);
});
