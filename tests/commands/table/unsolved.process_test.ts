/** A table asks a program for all challenges which of them it solves. */
import { match } from "node:assert/strict";
import { assert, assertEquals } from "@std/assert";
import type { EndedRow } from "../../../lib/commands/table/row.ts";
import { tableLines } from "../../../lib/commands/table/table.ts";
import { NO_PROGRAM } from "../../../lib/commands/table/unsolved.ts";
import { uncheckedNote } from "../../../lib/tools/diagnosis/words/note.ts";
import { createExaminer } from "../../../lib/tools/runner/knowledge.ts";
import type { Reaction } from "../../../lib/tools/runner/reaction.ts";
import { resultWith } from "../../support/results.ts";

type Handler = (type: string, json: string) => Partial<Reaction>;

const ok: Handler = (type) => ({ reply: { type: `${type}_ok` } });
const exits = (...lines: string[]) => ({ hasExited: true, lines });
const error = (code: number, text = "") => ({
  reply: { type: "error", code, text },
});
const likeGo: Handler = (_, json) =>
  exits(`12:00:${json.length} No handler for ${json}`);

async function kindOf(
  workload: string,
  others: Handler,
  handlers: Record<string, Handler> = {},
) {
  const examine = createExaminer((request) =>
    Promise.resolve({
      type: request.type,
      reply: undefined,
      hasExited: false,
      lines: [],
      sent: new Set(),
      ...(handlers[request.type] ?? others)(
        request.type,
        JSON.stringify(request),
      ),
    })
  );
  return (await examine(workload)).kind;
}

Deno.test("unsolved: the refusals of common libraries mean that a workload is unknown", async () => {
  let calls = 0;
  const libraries: Handler[] = [
    likeGo,
    () => error(10),
    () => ({ hasExited: true, exitCode: 0 }),
    (type) => error(13, `unknown message type ${type}`),
    (type) =>
      exits(
        "Error: bad input",
        `    unknown variant \`${type}\`, expected \`echo\` at column ${type.length}`,
      ),
    (type) => exits(`KeyError: '${type}'`),
    (type) => ({ lines: [`broadcast: unhandled request: ${type}`] }),
    () => exits("Error: [", '  { "code": "invalid_union" }', "]"),
    (_, json) => exits(`ungültig: ${json.slice(0, 14).toUpperCase()}...`),
    (_, json) => exits(Object.keys(JSON.parse(json)).sort().join()),
    (type) =>
      exits(`no on${type}. ${type === "send" ? "Did you mean: onread?" : ""}`),
    () => exits(`request ${"x".repeat(++calls)} failed`),
  ];
  for (const library of libraries) {
    for (const workload of ["broadcast", "kafka", "txn-rw-register"]) {
      assertEquals(
        await kindOf(workload, library, { echo: ok }),
        "refused",
        `${workload} ${library}`,
      );
    }
  }
  assertEquals(await kindOf("kafka", () => ({})), "silent");
});

Deno.test("unsolved: a failure inside a handler is no refusal", async () => {
  const bugs: Handler[] = [
    () => exits("panic: not implemented"),
    () => exits("KeyError: 'txn'"),
    () => error(13, "unexpected type float64"),
    () => ({ lines: ["error"] }),
    () => ({}),
    () => ({ hasExited: true, exitCode: 0 }),
    () => ({
      ...error(10),
      lines: ['  File "a.py", line 3, in transact', "KeyError: 'n'"],
    }),
    () => ({ sent: new Set(["read"]) }),
    () => ({
      ...exits('12:00:00 No handler for {"type":"write_ok"}'),
      sent: new Set(["write"]),
    }),
    () => ({ ...error(10), sent: new Set(["append"]) }),
  ];
  for (const txn of bugs) {
    assertEquals(
      await kindOf("txn-rw-register", likeGo, { txn }),
      "known",
      String(txn),
    );
  }
  assertEquals(await kindOf("broadcast", likeGo, { broadcast: ok }), "known");
  const inTable: Handler = (type) =>
    exits('  File "a.py", line 9, in main', `KeyError: '${type}'`);
  const inHandler = () =>
    exits(
      '  File "a.py", line 9, in main',
      '  File "a.py", line 3, in transact',
      "KeyError: 'txn'",
    );
  assertEquals(
    await kindOf("txn-rw-register", inTable, { txn: inHandler }),
    "known",
  );
});

Deno.test("unsolved: one handler of a workload, or one other word, is enough to run it", async () => {
  const unknown = (name: string, json: string) => (
    { ...error(10, `unknown type '${name}'`), lines: [json] }
  );
  const reads = (fields: object) => () => ({
    reply: { type: "read_ok", ...fields },
  });
  const lacksKey = () => ({ ...error(20), sent: new Set(["read"]) });
  const cases: [string, Record<string, Handler>, string][] = [
    ["broadcast", { topology: ok, brodcast: ok }, "known"],
    ["kafka", { list_committed_offsets: ok }, "known"],
    ["g-counter", { add: (_, json) => unknown("amount", json) }, "known"],
    ["g-counter", { add: (_, json) => unknown("delta", json) }, "known"],
    ["g-counter", { read: reads({ value: 0 }) }, "known"],
    ["g-counter", { read: reads({ messages: [] }) }, "refused"],
    ["g-counter", { read: lacksKey }, "known"],
    ["g-counter", { read: lacksKey, topology: ok }, "refused"],
    ["broadcast", { read: reads({ value: 0 }) }, "refused"],
  ];
  for (const [workload, handlers, kind] of cases) {
    assertEquals(await kindOf(workload, unknown, handlers), kind);
  }
  const misparses: Handler = (type, json) =>
    json.includes("delta") ? exits("not a string") : likeGo(type, json);
  assertEquals(await kindOf("g-counter", misparses), "known");
});

Deno.test("unsolved: a line that every request causes is no refusal", async () => {
  const logs: Handler = (_, json) => ({ lines: [`Received ${json}`] });
  const echo: Handler = (...args) => ({ ...logs(...args), ...ok(...args) });
  assertEquals(await kindOf("kafka", logs, { echo }), "silent");
});

Deno.test("a table fits the terminal's width, with the details of one failure and the limits of a pass", () => {
  const lines = ["verdict", "Not checked: races.", ...Array(100).fill("more")];
  const rows = (["valid", "invalid", "failed"] as const).map((
    grade,
    i,
  ): EndedRow => (
    {
      id: `${i}`,
      program: "p".repeat(90),
      result: resultWith(grade, {
        summary: `${grade}\n${"x".repeat(200)}`,
        lines: [lines[0]!, uncheckedNote("races"), ...lines.slice(2), grade],
      }),
    }
  ));
  const text = tableLines(rows, {
    columns: 80,
    storeDetails: () => "show",
  }).join("\n");
  assert(text.split("\n").every(({ length }) => length <= 80), text);
  match(
    text,
    /^0 .*valid x.*\n1 .*\n2 .*failed x+…\n\n== 1\n[^=]*\n\nNot checked: races\.\n.* of 2: show$/,
  );
  assertEquals(
    tableLines(rows, { columns: 80, storeDetails: () => undefined }),
    tableLines(rows),
  );
});

Deno.test("on a terminal, a table comes last, with folded rows and its totals", () => {
  const ran = (id: string, grade: "valid" | "invalid" | "unknown") => ({
    id,
    program: "p",
    result: resultWith(grade),
  });
  const rows: EndedRow[] = [
    ran("1", "valid"),
    { id: "2", ...NO_PROGRAM },
    ran("3a", "invalid"),
    ran("3b", "unknown"),
    ...["4", "5a", "5b"].map((id) => ({ id, ...NO_PROGRAM })),
  ];
  const lines = tableLines(rows, { isTerminal: true, notes: ["a note"] });
  assertEquals(lines.join("\n").split("\n").filter(Boolean), [
    ...["== 3a", "invalid", "== 3b", "unknown", "a note"],
    "1   p   valid",
    "2   no program",
    "3a  p   invalid",
    "3b  p   unknown",
    "4, 5a, 5b  no program",
    "7 challenges: 1 passed, 1 failed, 1 without a verdict, 4 not tested.",
  ]);
});
