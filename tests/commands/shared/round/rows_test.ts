/** The rows of a table: which run side by side, which alone, and what the table shows meanwhile. */
import { setImmediate } from "node:timers/promises";
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import type {
  Needs,
  RunContext,
  Task,
} from "../../../../lib/commands/challenges/command.ts";
import type { EndedRow, Row } from "../../../../lib/commands/table/row.ts";
import { runRows } from "../../../../lib/commands/table/run_rows.ts";
import { tableLines } from "../../../../lib/commands/table/table.ts";
import { LiveTable } from "../../../../lib/commands/table/table_view.ts";
import type { Grade } from "../../../../lib/tools/diagnosis/analysis/ending.ts";
import type { NodeError } from "../../../../lib/tools/diagnosis/analysis/node_error.ts";
import { errorNote } from "../../../../lib/tools/diagnosis/stacks/errors.ts";
import { paintFor } from "../../../../lib/tools/report/terminal/verdict_colour.ts";
import { resultWith } from "../../../support/results.ts";

interface Plan {
  needs?: Needs;
  count?: number;
  /** The grades of its runs. After "?", a delay could explain the failure. */
  grades?: (Grade | `${Grade}?`)[];
  nodeError?: NodeError;
  /** The reservation of each run. */
  kinds?: ("no-split" | "few-seeds" | undefined)[];
}

/**
 * Runs rows that each last for many turns of the event loop.
 *
 * @returns `peaks` has an entry for each run: its options, and the most runs that there were during it.
 */
async function play(
  plans: Record<string, Plan>,
  {
    maxJobs = Infinity,
    freeUpTo = Infinity,
    processes = Infinity,
    interruptAt = "",
  } = {},
) {
  const controller = new AbortController();
  const runs: { name: string; peak: number; core: unknown }[] = [];
  const running = new Set<typeof runs[0]>();
  const run = async (name: string, { started, core, signal }: RunContext) => {
    const own = { name, peak: 0, core };
    runs.push(own);
    running.add(own);
    for (const one of running) one.peak = Math.max(one.peak, running.size);
    if (name === interruptAt) controller.abort();
    for (let turn = 0; turn < 100; turn++) {
      await setImmediate();
      started();
    }
    running.delete(own);
    const id = name[0]!;
    const text = signal.aborted
      ? "interrupted"
      : plans[id]!.grades?.shift() ?? "valid";
    const grade = text.replace("?", "") as Grade;
    const retry = text.endsWith("?") ? `${id} again` : undefined;
    const { nodeError } = plans[id]!;
    const error = nodeError && errorNote({ node: id, text: nodeError.text });
    const lines = [grade, ...error ? [error] : []];
    const kind = plans[id]!.kinds?.shift();
    const ending = { grade, reservations: kind ? [{ kind }] : [] };
    return { ...resultWith(grade, { ending, lines, nodeError }), retry };
  };
  const tasks = new Map(
    Object.entries(plans).map(([id, plan]): [Row, Task<string>] => [
      { id, program: "node" },
      {
        needs: "cpu-time",
        processes: 5,
        ...plan,
        options: id,
        errorGrade: "failed",
      },
    ]),
  );
  await runRows(tasks, {
    command: { run },
    threads: { run: (_, { options }, own) => run(options, own), end() {} },
    view: { print() {}, began() {}, progress() {}, ended() {} },
    onEnded() {},
    signal: controller.signal,
    maxJobs,
    measureMachine: () => ({
      cores: 2,
      capacity: {
        processes,
        load: () => setImmediate(running.size < freeUpTo ? "free" : "busy"),
      },
    }),
  });
  assertEquals(running.size, 0);
  const peaks = runs.map(({ name, peak }) => `${name}: ${peak}`);
  return { peaks, runs, rows: [...tasks.keys()] as EndedRow[] };
}

Deno.test("rows that wait run side by side, and those that need the machine run alone", async () => {
  const plans = { a: {}, b: { needs: "machine" }, c: {}, d: {} } as const;
  assertEquals((await play(plans)).peaks, ["a: 3", "c: 3", "d: 3", "b: 1"]);
  assertEquals(
    (await play(plans, { maxJobs: 1 })).peaks,
    ["a: 1", "b: 1", "c: 1", "d: 1"],
  );
});

Deno.test("free CPU time, open files and --jobs limit the rows at once", async () => {
  for (const room of [{ freeUpTo: 2 }, { processes: 14 }, { maxJobs: 2 }]) {
    const { runs } = await play({ a: {}, b: {}, c: {}, d: {} }, room);
    assertEquals(runs.map(({ peak }) => peak), [2, 2, 2, 2]);
  }
});

Deno.test("in virtual time, each core gets one row, however busy it is", async () => {
  const plan = { needs: "core" } as const;
  const { runs } = await play({ a: plan, b: plan, c: plan }, { freeUpTo: 0 });
  assertEquals(runs.map(({ peak, core }) => [peak, core]), [
    [2, 0],
    [2, 1],
    [2, 0],
  ]);
});

Deno.test("a failure that a delay could explain is repeated alone, and the table says if it then passes", async () => {
  const { peaks, rows } = await play({
    a: { grades: ["invalid?"] },
    b: { grades: ["invalid?", "failed?"] },
    c: { grades: ["invalid"] },
  });
  assertEquals(peaks, ["a: 3", "b: 3", "c: 3", "a again: 1", "b again: 1"]);
  const text = tableLines(rows).join("\n");
  assertEquals(text.split("\n").slice(0, 3), [
    "a   node   valid (only when repeated alone)",
    "b   node   failed",
    "c   node   invalid",
  ]);
  assertEquals(text.match(/(?<=== )\w(?=\n.*busy machine or a rare bug)/g), [
    "a",
  ]);
});

Deno.test("a pass with unanswered requests is not repeated, but says that other rows ran", async () => {
  for (const [maxJobs, notes] of [[2, 1], [1, undefined]]) {
    const plans = { a: { grades: ["valid?" as const] }, b: {} };
    const { runs, rows } = await play(plans, { maxJobs: maxJobs! });
    const text = tableLines(rows).join("\n");
    assertEquals(
      [runs.length, text.match(/at the same time/g)?.length],
      [2, notes],
    );
  }
});

Deno.test("a failure is not repeated if its row had the machine to itself", async () => {
  const plans = { a: { grades: ["invalid?" as const] }, b: {} };
  const { peaks, rows } = await play(plans, { freeUpTo: 0 });
  assertEquals(
    [peaks, rows[0]!.result.ending.grade],
    [["a: 1", "b: 1"], "invalid"],
  );
});

Deno.test("--test-count goes on after a repeat, until a run fails", async () => {
  const { runs, rows } = await play({
    a: { count: 3, grades: ["valid", "invalid?"] },
    b: { count: 3, grades: ["invalid"] },
  });
  assertEquals(runs.map(({ name }) => name), ["a", "b", "a", "a again", "a"]);
  assertEquals(rows.map(({ result }) => result.ending.grade), [
    "valid",
    "invalid",
  ]);
});

Deno.test("with --test-count, a row shows the pass with the most important reservation", async () => {
  const { rows } = await play({
    a: { count: 3, kinds: ["no-split", "few-seeds", undefined] },
    b: { count: 3, kinds: [undefined, "few-seeds", "no-split"] },
    c: { count: 2, kinds: ["no-split"], grades: ["valid", "invalid"] },
  });
  assertEquals(
    rows.map(({ result: { ending } }) =>
      ending.reservations[0]?.kind ?? ending.grade
    ),
    ["no-split", "no-split", "invalid"],
  );
});

Deno.test("after an interruption, the running rows end and no other starts", async () => {
  const plans = { a: {}, b: {}, c: {}, d: { needs: "machine" } } as const;
  const { rows } = await play(plans, { interruptAt: "b" });
  assertEquals(
    rows.map(({ result }) => result?.ending.grade),
    ["interrupted", "interrupted", undefined, undefined],
  );
});

Deno.test("on a terminal, the table fills in, fits the screen, and leaves only notes behind", () => {
  let screen: string[] = [];
  const write = (text: string) => {
    const [, up = "0", rest] = /^\r(?:\p{Cc}\[(\d+)A)?([^]*)\p{Cc}\[J$/u.exec(
      text,
    )!;
    screen = screen.slice(0, screen.length - Number(up));
    screen.push(
      ...rest!.replace(/\p{Cc}\[(\d+m|K)/gu, "").split("\n").slice(0, -1),
    );
  };
  const rows: Row[] = ["1", "2", "4"].map((id) => ({ id, program: "x" }));
  const paint = paintFor({ isTTY: true }, {});
  const table = new LiveTable(rows, { columns: 21, rows: 3, write }, paint);
  table.began(rows[0]!);
  assertEquals(screen, ["1   x   starting", "2   x   waiting"]);
  const summary = "failed:\n\x1b[2Jand much more";
  rows[1]!.result = resultWith("invalid", { summary });
  table.ended(rows[1]!);
  table.print(() => screen.push("a note"));
  assertEquals(screen, ["a note", "1   x   starting", "2   x   failed:??[2J"]);
  rows[0]!.result = resultWith("valid", { summary: "passed" });
  table.ended(rows[0]!);
  assertStringIncludes(screen.at(-1)!, "4   x   waiting");
  assert(screen.length === 3);
  table.close();
  assertEquals(screen, ["a note"]);
});

Deno.test("rows that fail with the same error of a node print it once", async () => {
  const failing = (text: string, isCrash: boolean): Plan => (
    { grades: ["failed"], nodeError: { text, isCrash } }
  );
  const { rows } = await play(
    {
      a: failing("NameError", true),
      b: failing("KeyError", false),
      c: failing("NameError", true),
      d: failing("KeyError", false),
      e: failing("TypeError", true),
      f: { ...failing("quit", true), grades: ["unknown"] },
      g: { ...failing("quit", true), grades: ["unknown"] },
    },
    { maxJobs: 1 },
  );
  const text = tableLines(rows).join("\n");
  assertEquals(text.match(/\w+Error/g), ["NameError", "KeyError", "TypeError"]);
  assertEquals(rows.at(-1)!.sameErrorAs, undefined, "it has no verdict");
});
