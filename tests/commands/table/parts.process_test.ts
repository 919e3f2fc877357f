/** The steps of a table: dropping unsolved rows, threads, and the rounds of a watch. */
import { join } from "node:path";
import { assertEquals, assertRejects } from "@std/assert";
import { LEAKS_COMMAND } from "../../../lib/commands/leaks/main.ts";
import type {
  ChallengeCommand,
  RunContext,
  Task,
} from "../../../lib/commands/challenges/command.ts";
import { eachChallenge } from "../../../lib/commands/challenges/each_challenge.ts";
import { listCandidateFiles } from "../../../lib/commands/picking/pick_program.ts";
import { eventsIn } from "../../../lib/commands/shared/round/round.ts";
import { recordRows } from "../../../lib/commands/shared/round/rows.ts";
import { readSaved } from "../../../lib/commands/saved/file.ts";
import { printTable } from "../../../lib/commands/table/print_table.ts";
import type { EndedRow, Row } from "../../../lib/commands/table/row.ts";
import {
  packResult,
  RowThreads,
} from "../../../lib/commands/table/row_threads.ts";
import { unsavedLines } from "../../../lib/commands/table/saving_advice.ts";
import {
  dropUnsolved,
  untested,
} from "../../../lib/commands/table/unsolved.ts";
import { createSaveCommand } from "../../../lib/commands/suggestions/save_command.ts";
import { TEST } from "../../../lib/commands/test_options/flags.ts";
import { TEST_COMMAND } from "../../../lib/commands/test/main.ts";
import { plainEnding } from "../../../lib/tools/diagnosis/analysis/ending.ts";
import { HOW_TO_PASS_ARGUMENTS } from "../../../lib/tools/diagnosis/notes.ts";
import {
  NOT_RUN,
  plainResult,
} from "../../../lib/tools/report/terminal/command_result.ts";
import type { Knowledge } from "../../../lib/tools/runner/knowledge.ts";
import { parseWithoutHelp } from "../../../lib/util/command_line.ts";
import { test } from "../../support/permissions.ts";
import { replaced } from "../../support/replaced.ts";
import { resultWith } from "../../support/results.ts";
import { root } from "../../support/root.ts";
import { folderWith, posixTest } from "../../support/languages/fakes.ts";
import { fakeSignals, fakeTerminal, newRound } from "../fake_computer.ts";
import { GO } from "../../support/commands/folder.ts";
import { captureConsole, quietContext, words } from "../helpers.ts";

type Case = [Partial<Row>, Knowledge | Error];
const REFUSED: Knowledge = { kind: "refused" };

/** Returns for each row whether it runs, or else the fields that it has got. */
async function dropped(cases: Case[], signal = new AbortController().signal) {
  const tasks = new Map(cases.map(([fields], workload) => {
    const row: Row = { id: "1", program: "a", mayBeUnsolved: true, ...fields };
    const test = { workload, named: { bin: row.program } };
    return [row, { test } as unknown as Task<unknown>];
  }));
  const rows = [...tasks.keys()];
  await dropUnsolved(tasks, signal, ({ named }) => (workload) => {
    const [{ program = "a" }, answer] = cases[Number(workload)]!;
    if (program !== named?.bin) return Promise.resolve({ kind: "known" });
    if (answer instanceof Error) return Promise.reject(answer);
    return Promise.resolve(answer);
  });
  return rows.map((row) => {
    const { id: _, mayBeUnsolved: __, ...fields } = row;
    return tasks.has(row) ? "runs" : fields;
  });
}

Deno.test("unsolved: a row runs unless its program refuses it, ignores it, or needs arguments", async () => {
  const lines = [..."123456789"];
  assertEquals(
    await dropped([
      [{}, { kind: "known" }],
      [{}, { kind: "no-init" }],
      [{}, new Error("it can't start")],
      [{ mayBeUnsolved: false }, REFUSED],
      [{}, REFUSED],
      [{ program: "b" }, { kind: "silent", type: "add" }],
      [{}, { kind: "usage", lines }],
      [{ program: "c" }, REFUSED],
    ]),
    ["runs", "runs", "runs", "runs", {
      program: "a",
      untestedReason: "not-implemented",
      isOptional: true,
      result: plainResult("unknown", "not implemented"),
    }, {
      program: "b",
      untestedReason: "no-reply",
      result: untested('not implemented, or stuck: no reply to "add"'),
    }, {
      program: "a",
      untestedReason: "not-started",
      lacks: "arguments",
      result: plainResult("failed", "needs arguments", [
        'The program exited before "init", and printed:',
        ...[..."12345678"].map((line) => `  ${line}`),
        HOW_TO_PASS_ARGUMENTS,
      ]),
    }, {
      program: "c",
      untestedReason: "not-implemented",
      isOptional: false,
      result: untested("not implemented", [
        "The program treats all these requests like a made-up type. To see how, test one challenge by name.",
        HOW_TO_PASS_ARGUMENTS,
      ]),
    }],
  );
});

Deno.test("unsolved: a guessed program must know the workload, and Ctrl-C decides no other row", async () => {
  const guess = { isGuess: true };
  const none = {
    ...guess,
    program: undefined,
    untestedReason: "no-program",
    isOptional: true,
    result: untested("no program"),
  };
  assertEquals<unknown>(
    await dropped([
      [guess, { kind: "known" }],
      [guess, { kind: "no-init" }],
      [guess, new Error("it can't start")],
    ]),
    ["runs", none, none],
  );
  assertEquals(await dropped([[{}, REFUSED]], AbortSignal.abort()), ["runs"]);
});

const TASK: Task<unknown> = { options: 7, needs: "core", errorGrade: "failed" };

Deno.test("threads: each slot keeps its thread until that fails, and passes all reports on", async () => {
  const events: unknown[] = [];
  const workers: FakeWorker[] = [];
  class FakeWorker {
    declare onmessage: (event: object) => void;
    declare onerror: (event: object) => void;
    readonly number = workers.push(this);
    constructor(readonly url: string) {}
    postMessage = (order: unknown) => events.push([this.number, order]);
    terminate = () => events.push([this.number, "end"]);
  }
  using _ = replaced<object>(globalThis, { Worker: FakeWorker });
  const interrupt = new AbortController();
  const context = quietContext({
    core: 3,
    note: (text) => events.push(`note ${text}`),
    progress: (text) => events.push(`progress ${text}`),
    started: () => events.push("started"),
  });
  const interruptible = { ...context, signal: interrupt.signal };
  const threads = new RowThreads("gyre test");

  const first = threads.run(0, TASK, interruptible);
  const reports = [{ note: "a" }, { progress: "b" }, { started: true }];
  for (const data of [...reports, packResult(NOT_RUN)]) {
    workers[0]!.onmessage({ data });
  }
  assertEquals(await first, NOT_RUN);
  const second = threads.run(0, TASK, interruptible);
  interrupt.abort();
  workers[0]!.onerror({ message: "out of memory", preventDefault() {} });
  const { kind, summary } = await second;
  assertEquals([kind, summary.includes("out of memory")], ["error", true]);
  threads.run(0, TASK, context);
  threads.end();
  threads.end();

  const order = { command: "gyre test", task: TASK, core: 3 };
  assertEquals(events, [
    [1, order],
    "note a",
    "progress b",
    "started",
    [1, order],
    [1, "interrupt"],
    [2, order],
    [2, "end"],
  ]);
  assertEquals(workers[0]?.url, `${root}lib/commands/table/worker.ts`);
});

posixTest(
  "threads: a thread runs the command of its order as a row, and reports all that happens",
  async () => {
    const reports: unknown[] = [];
    const scope = { onmessage: null, postMessage: reports.push.bind(reports) };
    using _scope = replaced<object>(globalThis, scope);
    const runAs = (name: string) => ({
      run(options: unknown, context: RunContext) {
        context.note(`${name} ${options} ${context.core} ${context.isRow}`);
        context.progress(context.signal.aborted ? "stopping" : "running");
        context.started();
        return Promise.resolve(NOT_RUN);
      },
    });
    using _test = replaced(TEST_COMMAND, runAs("test"));
    using _leaks = replaced(LEAKS_COMMAND, runAs("leaks"));
    await import("../../../lib/commands/table/worker.ts");
    const send = (data: unknown) =>
      Reflect.get(globalThis, "onmessage")({ data });
    await send({ command: "gyre leaks", task: TASK, core: 1 });
    await send("interrupt");
    await send({ command: "gyre test", task: TASK, core: 2 });
    const end = [{ started: true }, { result: NOT_RUN, json: undefined }];
    assertEquals(reports, [
      { note: "leaks 7 1 true" },
      { progress: "running" },
      ...end,
      { note: "test 7 2 true" },
      { progress: "stopping" },
      ...end,
    ]);
    await assertRejects(
      () => send({ command: "gyre sim" }),
      Error,
      "gyre sim can't run in a thread",
    );
  },
);

posixTest(
  "watch: it learns the endings of rows that ran, and that others could not start",
  () => {
    const round = newRound();
    const [pass, failure] = [resultWith("valid"), resultWith("invalid")];
    recordRows(round, [
      { id: "1", program: "a", result: pass, unconfirmed: failure },
      { id: "2", program: "a" },
      { id: "3a", program: "a", result: pass, isOptional: true },
      {
        id: "3b",
        program: "a",
        result: failure,
        untestedReason: "not-started",
      },
      { id: "3c", program: "a", result: NOT_RUN },
    ]);
    const reservations = [{ kind: "unconfirmed" }];
    const ending = { ...plainEnding("valid"), reservations };
    assertEquals<unknown>(eventsIn(round.journal), [
      { kind: "result", step: "test", name: "1", ending },
      { kind: "result", step: "test", name: "3b" },
    ]);
  },
);

type Command = ChallengeCommand<typeof TEST.flags, string>;

/** Runs a table whose rows pass, and returns its steps and its output. */
async function table(
  line: string,
  changes: Partial<Command>,
  onRun = (_: string) => {},
) {
  using _ = fakeTerminal({ isTTY: false });
  using printed = captureConsole();
  const steps: string[] = [];
  const command: Command = {
    line: TEST,
    prepare({ challenge: id = "" }) {
      steps.push(`build ${id}`);
      return Promise.resolve({ ...TASK, options: id, needs: "machine" });
    },
    search(task, _, { isRow }) {
      steps.push(`search ${task.options}${isRow ? "" : " alone"}`);
      return Promise.resolve({ task });
    },
    run(id) {
      steps.push(`run ${id}`);
      onRun(id);
      return Promise.resolve(resultWith("valid"));
    },
    ...changes,
  };
  const code = await eachChallenge(command, words(line));
  return { code, steps: steps.join(", "), lines: printed.lines };
}

posixTest(
  "watch: a table's failed row runs before the others are built, except with --json",
  async () => {
    const round = newRound({ failed: ["2"], passed: ["1"] });
    const recorded: string[] = [];
    const note = () => {
      const results = eventsIn(round.journal).filter((e) =>
        e.kind === "result"
      );
      recorded.push([...new Set(results.map(({ name }) => name))].join());
    };
    const { code, steps } = await table("1 2 4 --bin x", { round }, note);
    assertEquals(
      [code, steps],
      [
        0,
        "build 2, search 2, run 2, build 1, build 4, search 1, search 4, run 1, run 4",
      ],
    );
    assertEquals(recorded.at(-1), ",1,2");
    assertEquals(
      (await table("1 2 --bin x --json", { round })).steps,
      "build 2, build 1, search 2, search 1, run 2, run 1",
    );
    assertEquals(
      (await table("1 2 --bin x", {})).steps,
      "build 1, build 2, run 1, run 2",
    );
  },
);

posixTest(
  "watch: in real time, a table's searches follow its tests, and leave out a row that has failed",
  async () => {
    const { steps } = await table("1 2 4 --bin x", {
      round: newRound(),
      prepare: ({ challenge: id = "" }) =>
        Promise.resolve({
          ...TASK,
          options: id,
          needs: "machine",
          test: { pace: id === "4" ? {} : undefined } as never,
        }),
    }, (id) => {
      if (id === "2") throw new Error("no verdict");
    });
    assertEquals(steps, "search 4, run 1, run 2, run 4, search 1");
  },
);

posixTest(
  "table: Ctrl-C is acknowledged, and JSON still has a line for each row, in order",
  async () => {
    using interrupts = fakeSignals();
    const interrupt = () => void interrupts.signals.emit("SIGINT");
    const { code, steps, lines } = await table(
      "1 2 --bin x --json",
      {},
      interrupt,
    );
    assertEquals([code, steps], [130, "build 1, build 2, run 1"]);
    assertEquals(lines.filter((line) => /Ctrl-C/.test(line)), [
      "! Stopping the nodes, and storing their runs. Press Ctrl-C again to skip that.",
    ]);
    assertEquals(
      lines.filter((line) => line.startsWith("{"))
        .map((line) => JSON.parse(line).challenge.id),
      ["1", "2"],
    );
  },
);

/** Creates programs for challenges 1 and 4, and an empty `gyre.json` that `--save` finds. */
const solutions = () =>
  folderWith({
    "gyre.json": "",
    "go.mod": "",
    "echo/main.go": GO,
    "counter/main.go": GO,
  });

posixTest(
  "table: --save records the rows that have a program, and confirms that before they run",
  async () => {
    const folder = solutions();
    const file = join(folder, "gyre.json");
    const run = () => console.log("run");
    const line = `1 2 4 --bin ${folder}`;
    const eventsOf = async (line: string) =>
      (await table(line, {}, run)).lines.filter((text) =>
        text === "run" || text.includes("saved")
      );
    assertEquals(await eventsOf(line), ["run", "run"]);
    assertEquals(readSaved(file).entries.size, 0);
    assertEquals(await eventsOf(`${line} --save`), [
      `! gyre test: saved challenges 1 and 4 in ${file}`,
      "run",
      "run",
    ]);
    assertEquals(Object.fromEntries(readSaved(file).entries), {
      1: { bin: join(folder, "echo") },
      4: { bin: join(folder, "counter") },
    });
  },
);

posixTest(
  "table: a row without a program costs the pass only if the user has named it",
  async () => {
    const folder = solutions();
    const codeOf = async (challenges: string) =>
      (await table(`${challenges} --bin ${folder}`, {})).code;
    assertEquals([await codeOf("all"), await codeOf("all 2")], [0, 3]);
  },
);

function printed(
  line: string,
  isTTY: boolean,
  { said = [] as string[], named = ["1", "2"] } = {},
) {
  using _ = fakeTerminal({ isTTY, columns: 80 });
  using console = captureConsole();
  const args = words(line);
  const parsed = parseWithoutHelp(TEST, args);
  const selection = { parsed, args, saved: { path: "gyre.json" } };
  const rows: EndedRow[] = [
    { id: "1", program: "a", result: resultWith("valid") },
    {
      id: "2",
      program: undefined,
      untestedReason: "ambiguous",
      candidates: ["b"],
      result: untested("unclear"),
    },
  ];
  const plan = { ids: ["1", "2"], named, unlisted: [], unsaved: [] };
  const round = newRound({ said });
  printTable({ round }, selection as never, plan, rows, ["c", "d"]);
  return console.lines;
}

posixTest(
  "table: remarks go to stderr, except on a terminal, where they precede the table",
  () => {
    const rows = ["1   a   valid", "2   unclear"];
    const commands = [
      "To decide a row, record its program in gyre.json:",
      "  gyre test 2 --bin b --save",
    ];
    assertEquals(printed("1 2 --bin .", false), [
      "! ",
      ...rows,
      "",
      "1 of 2 challenges was not tested.",
      "",
      ...commands,
      "! ",
      "! Not run: c, d",
    ]);
    assertEquals(printed("1 2 --bin .", true), [
      "",
      "Not run: c, d",
      ...commands,
      "",
      ...rows,
      "2 challenges: 1 passed, 1 not tested.",
    ]);
    assertEquals(printed("1 2 --bin . --json", true), [
      "! ",
      "! Not run: c, d",
    ]);
  },
);

posixTest(
  "table: commands are suggested for a named program, and a watch repeats them only with a new one",
  () => {
    const commands = (...args: Parameters<typeof printed>) =>
      printed(...args).filter((line) => line.includes("--save"))
        .map((line) => line.trim());
    const choice = "gyre test 2 --bin b --save";
    const heading = "To decide a row, record its program in gyre.json:";
    const named = ["all"];
    assertEquals(commands("1 2", false), []);
    assertEquals(commands("--bin .", false, { said: [heading] }), [choice]);
    assertEquals(
      commands("--bin .", false, { said: [heading, `  ${choice}`] }),
      [],
    );
    assertEquals(commands("all --bin . --save", false, { named }), [choice]);
    assertEquals(commands("all --bin .", false, { named }), [
      "gyre test all --save",
      choice,
      "gyre test CHALLENGE --bin PROGRAM --save",
    ]);
  },
);

test("advice: programs and challenges that gyre.json lacks are named, with a command that fits one", () => {
  const rows: Row[] = [
    { id: "1", program: "./used" },
    { id: "2", program: undefined },
  ];
  const save = createSaveCommand({
    args: ["all"],
    parsed: parseWithoutHelp(TEST, ["all"]),
  }, "gyre");
  const advice = (unlisted: string[], ...paths: string[]) => {
    const found = paths.map((path) => ({ path, kind: "program" as const }));
    const unsaved = listCandidateFiles(found, ".");
    return unsavedLines({ unlisted, unsaved }, rows, "FILE", save);
  };
  assertEquals(advice([], "used"), []);
  assertEquals(advice([], "."), ["Programs that FILE doesn't name: ."]);
  assertEquals(advice(["4", "5a"], "used"), [
    "Not in FILE: 4, 5a. To add one: gyre test 4 --bin PROGRAM --save",
  ]);
  assertEquals(advice(["4", "5a"], "tool", "kafka"), [
    "Programs that FILE doesn't name: tool, kafka",
    "Not in FILE: 4, 5a. To add one: gyre test 5a --bin kafka --save",
  ]);
});
