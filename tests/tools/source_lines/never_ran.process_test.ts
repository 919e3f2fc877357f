import { assertEquals } from "@std/assert";
import { findUnusedReaperBlocks } from "../../../lib/tools/source_lines/never_ran.ts";
import type { ObservedRun } from "../../../lib/tools/source_lines/observed_run.ts";
import { test } from "../../support/permissions.ts";
import { openSourceFiles } from "../../../lib/tools/source_lines/source_files.ts";

/**
 * Returns the first lines of the chosen blocks. The first character of a line of Go says
 * that no node ran it (-), that only one did (1), or that one has no count (?).
 */
function chosen(
  source: string,
  { hasCrashed = false } = {},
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
      processOf(/^ /, /^[-1?]/),
      hasCrashed ? {} : processOf(/^[ 1]/, /^-/),
    ],
  } as unknown as ObservedRun;
  const blocks = findUnusedReaperBlocks(run, openSourceFiles());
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
    "   if isLeader {\n1    sweep()\n   }",
    branches("reap()"),
    "   reply()",
  );
  assertEquals(chosen(source), ["reap()"]);
  assertEquals(chosen(source.replace("1    sweep", "?    sweep")), ["reap()"]);
  assertEquals(chosen(source, { hasCrashed: true }), undefined);
  assertEquals(
    chosen(func("f", "-  for expired() {\n     y()\n   }", "   reply()")),
    [],
  );
});

test("never ran: routine code is left out", () => {
  const routine = [
    "   if err := reap(); err != nil {\n-    return err\n   }",
    "   if expired {\n-    log.Print(x)\n   }",
  ];
  const source = func("f", ...routine, branches("sweep()"), "   reply()");
  assertEquals(chosen(source), ["sweep()"]);
});

test("never ran: only code that seems to remove callbacks is named", () => {
  const others = func("tidy", "-  u") + func("g", branches("c"));
  const reaper = func("tick", branches("delete(all, id)"));
  assertEquals(chosen(others + reaper), ["delete(all, id)"]);
  assertEquals(chosen(others), []);
});
