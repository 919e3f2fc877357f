import { assertEquals } from "@std/assert";
import { findBlocksThatNeverRan } from "../../../lib/tools/source_lines/never_ran.ts";
import type { ObservedRun } from "../../../lib/tools/source_lines/observed_run.ts";
import { test } from "../../support/permissions.ts";
import { openSourceFiles } from "../../../lib/tools/source_lines/source_files.ts";

/**
 * Returns the first lines of the chosen blocks. The first character of a line of Go says
 * that no node ran it (-), that only one did (1), that one has no count (?), or that the quoted code ends there (>).
 */
function chosen(
  source: string,
  { hasCrashed = false, keepsCallback = false } = {},
) {
  const rows = source.split("\n");
  const file = Deno.makeTempFileSync({ suffix: ".go" });
  Deno.writeTextFileSync(file, rows.map((row) => row.slice(1)).join("\n"));
  const lines = (marks: RegExp) =>
    rows.flatMap((row, i) => marks.test(row) ? i + 1 : []);
  const processOf = (ran: RegExp, missed: RegExp) => ({
    report: {
      runtime: "Go",
      counts: [{
        file,
        lines: [
          ...lines(ran).map((line) => ({ line, count: 1 })),
          ...lines(missed).map((line) => ({ line, count: 0 })),
        ],
      }],
    },
  });
  const run = {
    processes: [
      processOf(/^[ >]/, /^[-1?]/),
      hasCrashed ? {} : processOf(/^[ >1]/, /^-/),
    ],
  } as unknown as ObservedRun;
  const quoted = lines(/^>/).map((lastLine) => ({ file, line: 1, lastLine }));
  const blocks = findBlocksThatNeverRan(
    run,
    keepsCallback ? "reaper" : quoted,
    openSourceFiles(),
  );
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
  assertEquals(chosen(source.replace("1    lead", "?    lead")), ["a"]);
  assertEquals(chosen(source, { hasCrashed: true }), undefined);
  assertEquals(
    chosen(func("f", "-  for x {\n     y()\n   }", ">  reply()")),
    [],
  );
});

test("never ran: routine code and the functions that are not quoted are left out", () => {
  const routine = [
    "   if err != nil {\n-    return err\n   }",
    "   if x {\n-    log.Print(x)\n   }",
  ];
  const quoted = func("f", ...routine, branches("a"), ">  reply()");
  assertEquals(chosen(quoted + func("g", branches("b"))), ["a"]);
});

test("never ran: after a kept callback, only the reaper is named", () => {
  const others = func("tidy", "-  u") + func("g", branches("c"));
  const reaper = func("tick", branches("delete(all, id)"));
  assertEquals(chosen(others + reaper, { keepsCallback: true }), [
    "delete(all, id)",
  ]);
  assertEquals(chosen(others, { keepsCallback: true }), []);
  assertEquals(chosen(others + reaper), []);
});
