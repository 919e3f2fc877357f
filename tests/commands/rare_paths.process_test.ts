/** Rules of the commands that apply only to rare runs: reserved passes, repeats, and slow searches. */
import { existsSync } from "node:fs";
import { join, relative } from "node:path";
import { assertEquals } from "@std/assert";
import { LEAKS } from "../../lib/commands/leaks/flags.ts";
import { prepareExperiment } from "../../lib/commands/leaks/prepare.ts";
import { malformedChallenges } from "../../lib/commands/challenges/arguments.ts";
import { takesValue } from "../../lib/commands/challenges/raw_arguments.ts";
import { conclude, type ShownRun } from "../../lib/commands/shared/conclude.ts";
import { orderRows } from "../../lib/commands/shared/round/order.ts";
import { formatRowSection } from "../../lib/commands/table/details.ts";
import type { Row } from "../../lib/commands/table/row.ts";
import { tableLines } from "../../lib/commands/table/table.ts";
import { createView, LiveTable } from "../../lib/commands/table/table_view.ts";
import { parseConcurrency } from "../../lib/commands/test_options/cluster.ts";
import { TEST } from "../../lib/commands/test_options/flags.ts";
import { SIM } from "../../lib/commands/sim/flags.ts";
import { readProgramSearch } from "../../lib/commands/sim/program_options.ts";
import { toShownRun } from "../../lib/commands/sim/shown_run.ts";
import { canShrink } from "../../lib/commands/test/can_shrink.ts";
import { lastLine } from "../../lib/commands/test/watch/last_line.ts";
import {
  type Ending,
  plainEnding,
} from "../../lib/tools/diagnosis/analysis/ending.ts";
import { createStore } from "../../lib/tools/report/store/store.ts";
import { TimedLogs } from "../../lib/tools/report/store/timed_logs.ts";
import { diagnosedResult } from "../../lib/tools/report/terminal/result_text.ts";
import { drawRun } from "../../lib/tools/search/programs/draw_run.ts";
import { parseWithoutHelp } from "../../lib/util/command_line.ts";
import { resultWith } from "../support/results.ts";
import { stopClock } from "../support/stopped_clock.ts";
import { endedRun } from "../support/verdict_lines.ts";
import { folderWith, posixTest } from "../support/languages/fakes.ts";
import { testOn } from "../support/report/test_on.ts";
import { fakeMachine } from "../support/runner/fake_machine.ts";
import { checkTable, forAll } from "../support/commands/check_table.ts";
import {
  ECHO,
  fakeComputer,
  fakeTerminal,
  LACK,
  requestOf,
  WASM,
} from "./fake_computer.ts";
import {
  captureConsole,
  fakeWorkshop,
  quietContext,
  refusal,
  words,
} from "./helpers.ts";

const RESERVED: Ending = {
  grade: "valid",
  reservations: [{ kind: "no-split" }],
};
const paint = (text: string, tone: string) => `<${tone}>${text}`;
const WRONG = { f: "echo", value: 1, result: 2 };

Deno.test("watch: each result has its colour, and a pass with a reservation is not green", () => {
  const lineFor = (...endings: (Ending | undefined)[]) =>
    lastLine(
      endings.map((ending, i) => (
        { kind: "result", step: "test", name: `${i + 1}`, ending }
      )),
      paint,
    ).replace("Short search: <unknown>not run. Test: ", "");
  assertEquals(
    lineFor(RESERVED),
    "<unknown>passed, but no partition cut the cluster in two.",
  );
  assertEquals(
    lineFor(
      plainEnding("valid"),
      RESERVED,
      plainEnding("unknown"),
      undefined,
      { ...plainEnding("unknown"), failure: { kind: "", cause: "a cause" } },
      plainEnding("failed"),
    ),
    "<invalid>1 failed, <invalid>1 found a mistake, <unknown>1 not run, <unknown>1 without a verdict, <unknown>1 passed with a reservation (2: no partition cut the cluster in two), <valid>1 passed.",
  );
});

Deno.test("table: the totals count passes with a reservation apart", () => {
  const rows = [RESERVED, plainEnding("valid")].map((ending, i) => (
    { id: `${i + 1}`, program: "a", result: resultWith("valid", { ending }) }
  ));
  assertEquals(
    tableLines(rows, { isTerminal: true }).at(-1),
    "2 challenges: 1 passed, 1 passed with a reservation (1: no partition cut the cluster in two).",
  );
});

Deno.test("table: a row without source lines names the command that finds them, if Gyre's is known", () => {
  const run = diagnosedResult(testOn(["1"], [WRONG]).summary);
  const advice = (forLines: string[] | undefined, gyre: string | undefined) =>
    formatRowSection(
      { id: "1", program: "a", result: { ...run, forLines } },
      gyre,
    )
      .split("\n").filter((line) => line.startsWith("To run it again"));
  assertEquals(advice(["test", "1"], "gyre"), [
    "To run it again, and look for the lines of your code: gyre test 1",
  ]);
  assertEquals(
    [advice(undefined, "gyre"), advice(["test", "1"], undefined)],
    [[], []],
  );
});

posixTest(
  "view: a log gets a row's progress with its id, and the last one at its end",
  () => {
    using _clock = stopClock();
    const written: string[] = [];
    using _terminal = fakeTerminal(
      { isTTY: false },
      (text) => written.push(text),
    );
    using _printed = captureConsole();
    const row: Row = { id: "1", program: "a" };
    const view = createView([row]);
    view.progress(row, "too early");
    view.began(row, 1000);
    for (const text of ["a", "b", "c"]) view.progress(row, text);
    view.ended(row);
    assertEquals(written, ["1: a\n", "1: c\n"]);
  },
);

Deno.test("view: a terminal shows progress five times a second, in one cell for each character", () => {
  using clock = stopClock();
  const written: string[] = [];
  const write = (text: string) => written.push(text);
  const row: Row = { id: "1", program: "a" };
  const view = new LiveTable([row], { columns: 0, rows: 0, write }, paint);
  view.progress(row, "é…漢\t");
  clock.skip(199);
  view.progress(row, "too early");
  clock.skip(1);
  view.progress(row, "x".repeat(99));
  assertEquals(written, [
    "\r1   a   é…??\x1b[K\n\x1b[J",
    `\r\x1b[1A1   a   ${"x".repeat(71)}\x1b[K\n\x1b[J`,
  ]);
});

posixTest(
  "watch: a change inside a program's folder is nearer than one beside it",
  () => {
    const rows = [
      { id: "1", program: "/r" },
      { id: "2", program: "/r/a" },
      { id: "4", program: undefined },
    ];
    const searched = (file: string) =>
      orderRows(rows, { changed: [file], failed: [], passed: ["1", "2", "4"] })
        .searched.map(({ id }) => id);
    assertEquals(
      [searched("/r/a/b.go"), searched("/r/b.go")],
      [["2"], ["1", "2"]],
    );
  },
);

Deno.test("test: a short run is suggested only for a failure after more than three requests", () => {
  const shrinks = (count: number, result: number) => {
    const operations = Array.from(
      { length: count },
      () => ({ ...WRONG, result }),
    );
    const run = testOn(["1"], operations);
    return canShrink(run.result, run.options);
  };
  assertEquals(
    [shrinks(4, 2), shrinks(3, 2), shrinks(4, 1)],
    [true, false, false],
  );
});

Deno.test("arguments: clients are a number up to 100,000, which n multiplies by the nodes", () => {
  const wrong = (text: string) =>
    `--concurrency must be a number of clients, such as 10, or 2n for two per node, not '${text}'`;
  return checkTable((text) => refusal(() => parseConcurrency(text, 2)), {
    ...forAll("100000 50000n", "accepted"),
    "50001n": "--concurrency must be at most 100000 clients, not 100002",
    ...Object.fromEntries(
      words("0 x1 1x n").map((text) => [text, wrong(text)]),
    ),
  });
});

Deno.test("arguments: only a word that joins challenges, or a capital all, counts as mistyped", async () => {
  const parsed = parseWithoutHelp(TEST, []);
  await checkTable((word) => malformedChallenges(parsed, [word]) === word, {
    ...forAll("3a-3c 1,2 3a..c 3-5 ALL All", true),
    ...forAll("x3a-3c 3ab-c 3a ALLOW Allow xAll", false),
  });
  await checkTable((word) => takesValue(TEST.flags, word), {
    ...forAll("--seed -w", true),
    ...forAll("--json -undefined seed", false),
  });
});

posixTest(
  "sim: WebAssembly needs no tracer, and has no real time",
  async () => {
    const wasm = join(folderWith({ "a.wasm": WASM }), "a.wasm");
    const { isRealTime, plan } = readProgramSearch(
      requestOf(SIM, "1", wasm),
      LACK,
    );
    assertEquals(
      [isRealTime, plan.offersRealTime, plan.virtualTimeFix],
      [false, false, "get one"],
    );
    assertEquals(
      await refusal(() =>
        readProgramSearch(requestOf(SIM, "1 --real-time", wasm))
      ),
      "--real-time can't run WebAssembly: name the source or a native build with --bin",
    );
  },
);

posixTest(
  "sim: a found run can be played again, and is stored with each node's log",
  async () => {
    const { space } = readProgramSearch(requestOf(SIM, "1 --nodes 2 --ops 2"));
    const options = drawRun(space, 1);
    const logs = [["n1", "a"], ["n0", "b"], ["n1", "c"]]
      .map(([node, text]) => ({ atMs: 0, node, text }));
    const played = { seed: 1, options, logs, demands: { strict: false } };
    const found = { played, flags: {}, searched: { facts: {} } };
    const run = toShownRun(found as never, {
      challenge: { id: "1", changed: ["nodes"] },
      simWords: "gyre sim",
      args: ["1"],
      shortArgs: [],
      directory: folderWith(),
      invocation: { gyre: "gyre", program: undefined, startedMs: 0 },
    });
    assertEquals(
      [run.args, run.repeat, run.grading],
      [["sim", "1"], "gyre sim 1", {
        command: "gyre sim 1",
        seed: 1,
        challenge: { id: "1", changed: ["nodes"] },
        strict: false,
      }],
    );
    const { directory } = run.openStore();
    assertEquals(
      options.nodeIds.map((id) =>
        Deno.readTextFileSync(join(directory, `node-logs/${id}.log`))
      ),
      ["b\n", "a\nc\n"],
    );
    let starts = 0;
    const again = await run.play(options, fakeMachine(ECHO), () => starts++);
    assertEquals([again.outcome, starts > 0], ["valid", true]);
  },
);

posixTest("leaks: the warnings about a program are passed on", async () => {
  using _ = fakeComputer();
  const bin = join(folderWith({ "deno.json": "{}", "a.ts": "" }), "a.ts");
  const { workshop, calls } = fakeWorkshop();
  await prepareExperiment(requestOf(LEAKS, "-w callbacks", bin), workshop);
  assertEquals(calls, [`starting ${bin} with deno`]);
});

/** Concludes a failed test of echo. `observe` stands for its repeat. */
async function concluded(
  changes: (path: string) => Partial<ShownRun>,
  context = {},
) {
  const { result, options } = testOn(["1"], [WRONG]);
  const store = createStore("echo", folderWith());
  const notes: string[] = [];
  const verdict = await conclude({
    ...endedRun(result, options),
    logs: new TimedLogs(),
    invocation: { gyre: "gyre", program: undefined, startedMs: 0 },
    repeat: "gyre test 1",
    args: ["test", "1"],
    openStore: () => store,
    play: () => Promise.reject(),
    ...changes(store.directory),
  }, quietContext({ note: (text) => notes.push(text), ...context }));
  return { ...verdict, notes, path: store.directory };
}

posixTest(
  "conclude: lines that can't be stored cost neither the verdict nor its next steps",
  async () => {
    const { ending, stored, notes, path } = await concluded((path) => ({
      sim: ["1"],
      observe: () =>
        Deno.remove(path, { recursive: true }).then(() => undefined),
    }), { tellsStory: () => true });
    const { sim, run } = stored?.nextSteps ?? {};
    assertEquals([ending.grade, sim, run], ["invalid", ["1"], path]);
    assertEquals(notes.map((text) => text.split(": ")[0]), [
      "The lines can't be stored",
    ]);
  },
);

posixTest(
  "conclude: an interrupted test has no next steps, and a row names its own folder",
  async () => {
    const context = { signal: AbortSignal.abort(), isRow: true };
    const { ending, stored, forLines, path } = await concluded(
      () => ({}),
      context,
    );
    assertEquals(
      [ending.grade, forLines, stored],
      ["interrupted", undefined, {
        path,
        directory: relative("", path),
        files: undefined,
        nextSteps: undefined,
      }],
    );
    assertEquals(existsSync(join(path, "results.json")), true);
  },
);
