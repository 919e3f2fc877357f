/** The text of a table, its details, and the advice below it. */
import process from "node:process";
import { assertEquals } from "@std/assert";
import type { Task } from "../../../lib/commands/challenges/command.ts";
import { describeProgram } from "../../../lib/commands/picking/words.ts";
import { startPrintingFailures } from "../../../lib/commands/shared/round/failures.ts";
import { searchRows } from "../../../lib/commands/shared/round/rows.ts";
import { measureScreen } from "../../../lib/commands/shared/round/screen.ts";
import { wrapConsole } from "../../../lib/commands/shared/round/wrap_console.ts";
import { formatRowSection } from "../../../lib/commands/table/details.ts";
import {
  type EndedRow,
  endingOfTest,
  type Row,
  summaryOfRow,
} from "../../../lib/commands/table/row.ts";
import {
  cutToWidth,
  withLabels,
} from "../../../lib/commands/table/row_labels.ts";
import {
  packResult,
  unpackResult,
} from "../../../lib/commands/table/row_threads.ts";
import { choiceLines } from "../../../lib/commands/table/saving_advice.ts";
import { formatRowAsJson } from "../../../lib/commands/table/row_json.ts";
import { tableLines } from "../../../lib/commands/table/table.ts";
import { createView } from "../../../lib/commands/table/table_view.ts";
import { NO_PROGRAM, untested } from "../../../lib/commands/table/unsolved.ts";
import { createSaveCommand } from "../../../lib/commands/suggestions/save_command.ts";
import { TEST } from "../../../lib/commands/test_options/flags.ts";
import { lastLine } from "../../../lib/commands/test/watch/last_line.ts";
import {
  type Grade,
  plainEnding,
} from "../../../lib/tools/diagnosis/analysis/ending.ts";
import { uncheckedNote } from "../../../lib/tools/diagnosis/words/note.ts";
import {
  errorResult,
  NOT_RUN,
  runOf,
} from "../../../lib/tools/report/terminal/command_result.ts";
import { parseWithoutHelp } from "../../../lib/util/command_line.ts";
import { parseExact, stringifyExact } from "../../../lib/util/exact_json.ts";
import { quoted } from "../../../lib/tools/util/shell.ts";
import { replaced } from "../../support/replaced.ts";
import { resultWith, storedIn } from "../../support/results.ts";
import { captureConsole, words } from "../helpers.ts";

const row = (
  id: string,
  grade: Grade,
  lines: string[] = [],
  more: Partial<Row> = {},
): EndedRow =>
  ({
    id,
    program: "x",
    result: resultWith(grade, { lines: [grade, ...lines] }),
    ...more,
  }) as EndedRow;
const textOf = (...table: Parameters<typeof tableLines>) =>
  tableLines(...table).join("\n").split("\n");
const SHORT = { storeDetails: () => "gyre show t" };
const numbered = (count: number) =>
  Array.from({ length: count }, (_, i) => `line ${i + 1}`);
const paint = (text: string, tone: string) => `<${tone}>${text}`;

Deno.test("table: failures come first in the details, and equal ones share a section", () => {
  const rows = [
    row("1", "valid", ["a note"]),
    row("2", "interrupted"),
    row("3a", "invalid"),
    row("3b", "invalid"),
    row("4", "failed", [], { isPrinted: true }),
    row("5a", "valid"),
  ];
  assertEquals(textOf(rows, { notes: ["last"] }), [
    "1   x   valid",
    "2   x   interrupted",
    "3a  x   invalid",
    "3b  x   invalid",
    "4   x   failed",
    "5a  x   valid",
    "",
    "== 3a, 3b",
    "invalid",
    "",
    "== 2",
    "interrupted",
    "",
    "== 1",
    "a note",
    "",
    "last",
  ]);
});

Deno.test("table: a terminal gets merged empty rows, colours and totals", () => {
  const unready = {
    untestedReason: "not-started",
    result: untested("needs go", ["install go"]),
  } as const;
  const rows = [
    row("1", "valid"),
    row("2", "failed"),
    row("3a", "unknown"),
    { id: "3b", ...NO_PROGRAM },
    { id: "3c", ...NO_PROGRAM },
    { id: "3d", ...NO_PROGRAM, isOptional: false },
    row("4", "unknown", [], unready),
  ];
  assertEquals(textOf(rows, { ...SHORT, isTerminal: true, paint }), [
    "",
    "== 2",
    "failed",
    "",
    "== 4",
    "install go",
    "",
    "For the details of 3a: gyre show t",
    "",
    "1   x   <valid>valid",
    "2   x   <failed>failed",
    "3a  x   <unknown>unknown",
    "3b, 3c  no program",
    "3d  <unknown>no program",
    "4   x   <unknown>needs go",
    "7 challenges: 1 passed, 1 failed, 1 without a verdict, 4 not tested.",
  ]);
  assertEquals(
    [rows.slice(0, 4), rows].map((some) =>
      textOf(some).find((line) => line.includes("tested"))
    ),
    ["1 of 4 challenges was not tested.", "4 of 7 challenges were not tested."],
  );
});

Deno.test("table: the first failure is shown whole, however long it is", () => {
  assertEquals(
    textOf([row("1", "invalid", numbered(200))], SHORT).slice(3),
    ["invalid", ...numbered(200)],
  );
});

Deno.test("table: without a stored copy, nothing is cut or left out", () => {
  const rows = [
    row("1", "invalid", [], { program: "p".repeat(30) }),
    row("2", "failed"),
  ];
  assertEquals(
    textOf(rows, { columns: 20, storeDetails: () => undefined }),
    textOf(rows),
  );
  assertEquals(textOf(rows, { columns: 24, ...SHORT }), [
    "1   ppppppppppppp…   in…",
    "2   x                fa…",
    "",
    "== 1",
    "invalid",
    "",
    "For the details of 2: gyre show t",
  ]);
  assertEquals(textOf([row("1", "valid")], { columns: 13, ...SHORT }), [
    "1   x   valid",
  ]);
  assertEquals(textOf([row("1", "valid")], { columns: 12, ...SHORT }), [
    "1   x   val…",
    "",
    "For the notes on the rows that passed: gyre show t",
  ]);
});

Deno.test("table: the limits of a pass name its row only if the others differ", () => {
  const pass = (id: string, limit: string) => ({
    id,
    program: "x",
    result: resultWith("valid", { lines: ["valid", uncheckedNote(limit)] }),
  });
  const limits = (rows: EndedRow[]) => textOf(rows, SHORT).at(-2);
  assertEquals(limits([pass("1", "a"), pass("2", "a")]), "Not checked: a.");
  assertEquals(
    limits([row("1", "valid", ["note"]), pass("2", "a"), pass("4", "b")]),
    "4: Not checked: b.",
  );
});

Deno.test("table: the details tell of errors, earlier runs and a busy machine", () => {
  const error = errorResult("failed", "no verdict", "the disk is full");
  const unconfirmed = resultWith("invalid", { stored: storedIn("run") });
  assertEquals(
    formatRowSection(row("1", "failed", [], { result: error }), "gyre"),
    "\n== 1\nthe disk is full",
  );
  assertEquals(
    formatRowSection(
      row("1", "valid", [], { unconfirmed, mayBeDelayed: true }),
      "gyre",
    ).replaceAll("\\", "/").split("\n"),
    [
      "",
      "== 1",
      "Other challenges ran at the same time, so a busy machine may be the reason for the unanswered requests. To be sure, run this challenge alone.",
      "An earlier run beside other challenges did not pass. The cause is a busy machine or a rare bug:",
      "  invalid",
      "  Details: run/index.html",
    ],
  );
  assertEquals(
    formatRowSection(row("1", "invalid", [], { mayBeDelayed: true }), "gyre"),
    "\n== 1\ninvalid",
  );
});

Deno.test("table: a repeated crash points to its first row", () => {
  const crash = (isCrash: boolean) =>
    resultWith("failed", { nodeError: { text: "boom", isCrash } });
  const sameErrorAs = row("1", "failed", ["boom"]);
  const summary = (isCrash: boolean) =>
    summaryOfRow(
      row("2", "failed", [], { result: crash(isCrash), sameErrorAs }),
    );
  assertEquals(
    [summary(true), summary(false)],
    ["failed: a node crashed with the same error as in 1", "failed"],
  );
});

Deno.test("table: JSON has the verdict of a row that never ran, and the reservation of a repeat", () => {
  const ambiguous = {
    untestedReason: "ambiguous",
    candidates: ["a"],
    result: untested("unclear", ["why"]),
  } as const;
  const error = errorResult("failed", "no verdict", "a\nb");
  const unconfirmed = resultWith("invalid", { stored: storedIn("run") });
  const rows = [
    row("1", "unknown", [], ambiguous),
    row("2", "failed", [], { result: error }),
    row("4", "valid", [], { unconfirmed }),
  ];
  assertEquals(rows.map((row) => JSON.parse(formatRowAsJson(row))), [{
    challenge: { id: "1" },
    program: "x",
    passed: false,
    verdict: "ambiguous",
    candidates: ["a"],
    text: ["unclear", "why"],
    reservations: [],
  }, {
    challenge: { id: "2" },
    program: "x",
    passed: false,
    verdict: "unknown",
    text: ["no verdict", "a", "b"],
    reservations: [],
  }, {
    challenge: { id: "4" },
    program: "x",
    passed: true,
    text: ["valid"],
    reservations: [{ kind: "unconfirmed" }],
    unconfirmed: "run",
  }]);
});

Deno.test("table: a program is shown with its settings, and their origin", () => {
  const start = { args: ["a"], env: { A: "1" } };
  assertEquals(
    describeProgram({
      program: "x",
      stated: { ...start, origin: { file: "Makefile", line: 3 } },
      saved: { args: ["b"] },
      options: ["--rate", "2"],
    }),
    "A=1 x a (Makefile:3) (--rate 2)",
  );
  assertEquals(describeProgram({ program: "x", saved: start }), "A=1 x a");
});

function saveCommandFor(line: string) {
  const args = words(line);
  return createSaveCommand(
    { args, parsed: parseWithoutHelp(TEST, args) },
    "gyre",
  );
}

Deno.test("advice: a command to save keeps the user's variables and arguments", () => {
  const save = saveCommandFor("1 2 --env A=1 x -- y");
  assertEquals(
    [save("1", "."), save("all", ".", []), save("all", "d", [])].map((
      command,
    ) => command.replace(quoted("A=1"), "A=1")),
    [
      "gyre test 1 --bin . --env A=1 --save -- x y",
      "gyre test all --env A=1 --save",
      "gyre test all --bin d --env A=1 --save",
    ],
  );
});

Deno.test("advice: each undecided row gets its commands, after those that ran are saved", () => {
  const save = saveCommandFor("all");
  const rows: Row[] = [
    { id: "1", program: "x", lacks: "program" },
    { id: "2", program: "x", lacks: "arguments" },
    { id: "3a", program: "x", untestedReason: "no-reply" },
    { id: "4", program: undefined, candidates: [..."abcde"] },
    { id: "5a", program: "x" },
  ];
  assertEquals(choiceLines(rows, save, undefined), [
    "To decide a row, record its program in gyre.json:",
    "  gyre test 1 --bin PROGRAM --save",
    "  gyre test 2 --bin x --save -- ARGUMENTS",
    "  gyre test 3a --bin x --save",
    "  gyre test 4 --bin a --save",
    "  gyre test 4 --bin b --save",
    "  gyre test 4 --bin c --save",
    "  gyre test 4 --bin d --save",
  ]);
  assertEquals(choiceLines(rows.slice(0, 1), save, "SAVE"), [
    "First record the rows that ran in gyre.json:",
    "  SAVE",
    "Then choose one program for each row that is undecided or wrong:",
    "  gyre test 1 --bin PROGRAM --save",
    "  gyre test CHALLENGE --bin PROGRAM --save",
  ]);
  assertEquals(choiceLines(rows.slice(-1), save, "SAVE"), [
    "To correct a row: SAVE, and then gyre test CHALLENGE --bin PROGRAM --save",
  ]);
  assertEquals(choiceLines(rows.slice(-1), save, undefined), []);
});

Deno.test("view: without a terminal, each row prints its start and its end", () => {
  using printed = captureConsole();
  using _ = replaced(process, {
    stderr: { isTTY: false, write() {}, on() {} } as never,
  });
  const open: Row = { id: "1", program: "x" };
  const view = createView([open]);
  view.began(open);
  view.ended(open);
  view.began({ ...open, unconfirmed: resultWith("invalid") });
  view.print(() => console.error("a note"));
  view.ended(row("1", "valid"));
  assertEquals(printed.lines, [
    "! == Challenge 1: x",
    "! 1: did not pass beside others, so it will run again alone",
    "! == Challenge 1: x, again and alone",
    "! a note",
    "! 1: valid",
  ]);
});

Deno.test("threads: a result keeps numbers such as 1.0 on its way to the table", () => {
  const json = parseExact('{"value":1.0}') as object;
  const received = unpackResult(
    structuredClone(packResult(resultWith("valid", { json }))),
  );
  assertEquals(stringifyExact(runOf(received)!.json), '{"value":1.0}');
  assertEquals(unpackResult(packResult(NOT_RUN)), NOT_RUN);
});

Deno.test("watch: a table prints the first row that can't start, and then one new failure", () => {
  using printed = captureConsole();
  const unstarted = { untestedReason: "not-started" } as const;
  const open = (id: string): Row => ({ id, program: "x" });
  const rows = [
    row("1", "unknown", [], unstarted),
    row("2", "failed", [], unstarted),
    row("3a", "failed", [], unstarted),
    ...["3b", "3c", "3d", "3e"].map(open),
  ];
  const print = startPrintingFailures(
    rows,
    { failed: ["3b"] } as never,
    "gyre",
  );
  const result = resultWith("invalid");
  Object.assign(rows[4]!, { finding: result });
  for (const row of rows.slice(3)) {
    row.result = result;
    print();
  }
  assertEquals(printed.lines.filter((line) => line.startsWith("==")), [
    "== 2",
    "== 3d",
  ]);
});

Deno.test("watch: the searches of a table end at the first finding", async () => {
  const rows: Row[] = ["1", "2", "4", "5a"].map((id) => ({ id, program: "x" }));
  const taskFor = (options: string): Task<string> => ({
    options,
    needs: "core",
    errorGrade: "failed",
  });
  const searchWith = async (signal: AbortSignal) => {
    const tasks = new Map(rows.slice(1).map((row) => [row, taskFor(row.id)]));
    await searchRows(
      rows,
      tasks,
      signal,
      ({ options }) =>
        Promise.resolve({
          task: taskFor(`${options} searched`),
          finding: options === "4" ? NOT_RUN : undefined,
        }),
    );
    return [...tasks.values()].map(({ options }) => options);
  };
  assertEquals(await searchWith(AbortSignal.abort()), ["2", "4", "5a"]);
  assertEquals(await searchWith(new AbortController().signal), [
    "2 searched",
    "4 searched",
    "5a",
  ]);
});

Deno.test("watch: a verdict gets the rows that the table leaves, but at least twelve", () => {
  const onScreen = (stdout: object, isErrorTTY = true, TERM = "xterm") =>
    replaced(
      process,
      { stdout, stderr: { isTTY: isErrorTTY }, env: { TERM } } as never,
    );
  const terminal = { isTTY: true, columns: 10, rows: 40 };
  for (
    const screen of [
      [{ isTTY: false }],
      [terminal, false],
      [terminal, true, "dumb"],
    ] as const
  ) {
    using _ = onScreen(...screen as unknown as [object]);
    assertEquals(measureScreen(), undefined);
  }
  {
    using _ = onScreen({ isTTY: true });
    assertEquals(measureScreen(), { columns: 80, rows: 24 });
  }
  using _ = onScreen(terminal);
  using printed = captureConsole();
  wrapConsole("gyre");
  console.log("aaaa bbbbb c\n aaaa bbbbb c");
  console.error("\x1b[1maaaa bbbbb c\naaaaaa bbbbb");
  assertEquals(printed.lines, [
    "aaaa bbbbb",
    "  c",
    " aaaa bbbbb c",
    "! \x1b[1maaaa bbbbb c",
    "! aaaaaa",
    "!   bbbbb",
  ]);
});

Deno.test("watch: the last line counts the latest result of each row, the worst first", () => {
  const step = (name: string, grade?: Grade) =>
    ({
      kind: "result",
      step: "test",
      name,
      ending: grade && plainEnding(grade),
    }) as const;
  const mistake = {
    ...step("5a"),
    ending: { ...plainEnding("unknown"), failure: { kind: "", cause: "lost" } },
  };
  const results = [
    step("1", "invalid"),
    step("1", "valid"),
    step("2", "unknown"),
    step("3a"),
    step("4", "failed"),
    mistake,
  ];
  assertEquals(
    lastLine(results, paint),
    "Short search: <unknown>not run. Test: <invalid>1 failed, <invalid>1 found a mistake, <unknown>1 not run, <unknown>1 without a verdict, <valid>1 passed.",
  );
  assertEquals(
    lastLine(
      [{ ...step("1", "valid"), step: "search" }, step("1", "invalid")],
      paint,
    ),
    "Short search: <valid>passed. Test: <invalid>failed.",
  );
});

Deno.test("table: an unconfirmed failure ranks among the reservations of a pass", () => {
  const passed = row("1", "valid", [], {
    unconfirmed: resultWith("invalid", {}),
  });
  const reservations = [
    { kind: "service-leak" },
    { kind: "risk", hints: 1 },
  ] as const;
  const ending = { ...passed.result.ending, reservations: [...reservations] };
  const ranked = endingOfTest({
    ...passed,
    result: { ...passed.result, ending },
  });
  assertEquals(ranked.reservations.map(({ kind }) => kind), [
    "service-leak",
    "unconfirmed",
    "risk",
  ]);
});

Deno.test("table: a program takes at most 60 % of the width, and a cut text ends in an ellipsis", () => {
  const [row] = withLabels([{ id: "1", program: "x".repeat(99) }], 21);
  assertEquals(row?.label, `1   ${"x".repeat(11)}…   `);
  assertEquals([3, 2, 0].map((width) => cutToWidth("abc", width)), [
    "abc",
    "a…",
    "…",
  ]);
});
