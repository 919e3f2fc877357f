/** The steps around a run: the callback exercise, a watch's round, the search for lines, and the printed verdict. */
import process from "node:process";
import { PassThrough } from "node:stream";
import { assertEquals, assertRejects } from "@std/assert";
import {
  attempt,
  resultOfError,
} from "../../../lib/commands/challenges/attempt.ts";
import type {
  ChallengeCommand,
  Output,
  RunContext,
  Task,
} from "../../../lib/commands/challenges/command.ts";
import { eachChallenge } from "../../../lib/commands/challenges/each_challenge.ts";
import { withExercise } from "../../../lib/commands/challenges/exercise.ts";
import { runWithVerdict } from "../../../lib/commands/challenges/print_verdict.ts";
import {
  chooseOutput,
  runAndPrint,
} from "../../../lib/commands/challenges/run_one.ts";
import { readSelection } from "../../../lib/commands/challenges/selection.ts";
import { createWorkshop } from "../../../lib/commands/challenges/workshop.ts";
import { lookForLines } from "../../../lib/commands/shared/look_for_lines.ts";
import {
  eventsIn,
  recordFolders,
} from "../../../lib/commands/shared/round/round.ts";
import { measureScreen } from "../../../lib/commands/shared/round/screen.ts";
import {
  wrapAtSpaces,
  wrapConsole,
} from "../../../lib/commands/shared/round/wrap_console.ts";
import { TEST } from "../../../lib/commands/test_options/flags.ts";
import { USUAL_PACE } from "../../../lib/commands/test_options/options.ts";
import { main } from "../../../lib/commands/test/main.ts";
import type { BuildOrder } from "../../../lib/tools/languages/runtime.ts";
import {
  type CommandResult,
  errorResult,
  LateError,
} from "../../../lib/tools/report/terminal/command_result.ts";
import type { ExerciseRole } from "../../../lib/tools/runner/exercise_role.ts";
import {
  parseWithoutHelp,
  UsageError,
} from "../../../lib/util/command_line.ts";
import { replaced } from "../../support/replaced.ts";
import { resultWith, storedIn } from "../../support/results.ts";
import { stopClock } from "../../support/stopped_clock.ts";
import {
  folderWith,
  posixTest,
  withVariables,
} from "../../support/languages/fakes.ts";
import {
  fakeComputer,
  fakeSignals,
  fakeTerminal,
  heldTimers,
  newRound,
} from "../fake_computer.ts";
import {
  captureConsole,
  fakeWorkshop,
  quietContext,
  words,
} from "../helpers.ts";

type Command = ChallengeCommand<typeof TEST.flags, null>;

const TASK: Task<null> = { options: null, needs: "core", errorGrade: "failed" };
const OUTPUT: Output = {
  isJson: false,
  isVerbose: false,
  isRow: false,
  isWatched: false,
};

const commandWith = (changes: Partial<Command>): Command => ({
  line: TEST,
  prepare: () => Promise.resolve(TASK),
  run: () => Promise.resolve(resultWith("valid")),
  ...changes,
});

/** Returns the arguments of each selection, and then the warnings. */
async function selected(
  line: string,
  detect: () => Promise<ExerciseRole>,
  task: object | Error = { test: {} },
) {
  const { workshop, calls } = fakeWorkshop();
  const command = commandWith({
    prepare({ args }, { warn }) {
      assertEquals(args.join(" ").includes("-w callbacks"), true);
      warn("a warning that the test will give");
      if (task instanceof Error) throw task;
      return Promise.resolve({ ...TASK, ...task });
    },
  });
  const typed = words(line);
  const usual = readSelection(command, typed);
  const all = await withExercise(command, usual, typed, workshop, detect);
  return [...all.map(({ args }) => args.join(" ")), ...calls];
}

const answers = (role: ExerciseRole) => () => Promise.resolve(role);

posixTest(
  "exercise: it replaces the challenges, follows them, or is only mentioned",
  async () => {
    const fact = 'the program answers "pending_count"';
    assertEquals(await selected("--bin x", answers("only")), [
      "--bin x -w callbacks",
      `${fact}, so Gyre tests the callback exercise (-w callbacks), and no challenge.`,
    ]);
    assertEquals(await selected("--bin x", answers("also")), [
      "--bin x",
      `${fact}. For the callback exercise, add -w callbacks`,
    ]);
    assertEquals(await selected("--bin x --watch", answers("also")), [
      "all --bin x --watch",
      "--bin x --watch -w callbacks",
      `${fact}, so the callback exercise (-w callbacks) follows the challenges.`,
    ]);
  },
);

posixTest(
  "exercise: a command line that says what to test is left alone",
  async () => {
    for (const flags of ["1", "-w echo", "--samples a"]) {
      const line = `${flags} --bin x`;
      assertEquals(await selected(line, answers("only")), [line]);
    }
    assertEquals(await selected("--bin x --save", answers("only")), [
      "all --bin x",
    ]);
  },
);

posixTest(
  "exercise: a program that can't answer gets the usual test, and Ctrl-C gets none",
  async () => {
    const [line, only] = ["--bin x", answers("only")];
    assertEquals(await selected(line, answers("none")), [line]);
    assertEquals(await selected(line, () => Promise.reject(Error())), [line]);
    assertEquals(await selected(line, only, {}), [line]);
    assertEquals(await selected(line, only, new UsageError("no")), [line]);
    await assertRejects(
      () => selected(line, only, new RangeError()),
      RangeError,
    );
    using interrupts = fakeSignals();
    const interrupted = () => (interrupts.signals.emit("SIGINT"), only());
    assertEquals(await selected(line, interrupted), []);
  },
);

posixTest(
  "watch: --watch hands the command line over, and ends as an interruption",
  async () => {
    const calls: unknown[] = [];
    const command = commandWith({
      watch: ({ values }, typed) =>
        Promise.resolve(void calls.push(values.bin, typed.join(" "))),
    });
    assertEquals(await eachChallenge(command, words("1 --bin x --watch")), 130);
    assertEquals(calls, ["x", "1 --bin x --watch"]);
  },
);

posixTest(
  "round: gyre test takes its arguments from the watch, wraps its lines, and records its result",
  async () => {
    const bin = Deno.execPath();
    const args = [...words("1 --real-time --time-limit 1 --bin"), bin];
    const round = newRound({ args });
    const stdin = new PassThrough();
    stdin.write(`${JSON.stringify(round)}\n`);
    using _stdin = replaced<object>(process, { stdin });
    using _terminal = fakeTerminal({ isTTY: true, columns: 60, rows: 24 });
    using _variables = withVariables({ GYRE_WATCH_ROUND: "1" });
    using _signals = fakeSignals();
    using _computer = fakeComputer();
    using printed = captureConsole();
    const self = { typed: ["gyre"], version: "", file: "", args: [] };
    const code = await main([], self).finally(() => recordFolders(undefined));
    const kinds = eventsIn(round.journal).map(({ kind }) => kind);
    assertEquals(
      [code, ...new Set(kinds.filter((kind) => kind !== "said"))],
      [0, ...["program", "began", "stored", "result"]],
    );
    console.log("x".repeat(59), "y");
    assertEquals(printed.lines.at(-1), "  y");
  },
);

posixTest(
  "screen: it is measured only if all output goes to a terminal that can be cleared",
  () => {
    using _ = fakeTerminal({ isTTY: true, columns: 0, rows: 0 });
    assertEquals(measureScreen(), { columns: 80, rows: 24 });
    const pipe = { isTTY: false };
    for (
      const change of [
        { stdout: pipe },
        { stderr: pipe },
        { env: { TERM: "dumb" } },
      ]
    ) {
      using _ = replaced<object>(process, change);
      assertEquals(measureScreen(), undefined);
    }
  },
);

posixTest(
  "screen: lines are wrapped only on a terminal, and neither indented nor coloured ones",
  () => {
    using printed = captureConsole();
    wrapConsole("gyre");
    for (const isTTY of [true, false]) {
      using _ = fakeTerminal({ isTTY, columns: 5 });
      console.log("ab cd ef\ng");
      console.error("ab", "cde");
    }
    assertEquals(printed.lines, [
      ...["ab cd", "  ef", "g", "! ab", "!   cde"],
      ...["ab cd ef", "g", "! ab cde"],
    ]);
    for (const line of [" ab cd ef", "\x1b[1mab cd ef"]) {
      assertEquals(wrapAtSpaces(line, 5, "gyre"), [line]);
    }
  },
);

posixTest(
  "output: it follows the flags, and knows whether it is watched",
  () => {
    const choose = (line: string, changes: Partial<Command>) =>
      chooseOutput(commandWith(changes), parseWithoutHelp(TEST, words(line)));
    assertEquals(choose("--json", {}), { ...OUTPUT, isJson: true, env: [] });
    assertEquals(choose("--verbose --env A=1", { round: newRound() }), {
      ...OUTPUT,
      env: [["A", "1"]],
      isVerbose: true,
      isWatched: true,
    });
  },
);

posixTest(
  "workshop: a warning is printed once, and not again in a later round",
  () => {
    using printed = captureConsole();
    const round = newRound({ said: ["gyre test: old"] });
    const { warn, gyre } = createWorkshop(commandWith({ round }));
    for (const text of ["old", "new", "new"]) warn(text);
    assertEquals(
      [gyre, printed.lines, eventsIn(round.journal)],
      [
        "gyre",
        ["! gyre test: new"],
        [{ kind: "said", text: "gyre test: new" }],
      ],
    );
  },
);

posixTest(
  "--test-count: a single test is repeated until a run doesn't pass",
  async () => {
    using _ = captureConsole();
    for (const [count, expected] of [[undefined, 1], [2, 2], [9, 3]]) {
      let runs = 0;
      const run = () =>
        Promise.resolve(resultWith(++runs < 3 ? "valid" : "unknown"));
      const task = count ? { ...TASK, count } : TASK;
      await runAndPrint(commandWith({ run }), task, {} as never, OUTPUT);
      assertEquals(runs, expected);
    }
  },
);

Deno.test("errors: one during a run becomes its result, and a late one keeps the verdict", async () => {
  const full = Object.assign(new Error("no space"), { code: "ENOSPC" });
  const advice =
    "the disk is full, so the run is not stored completely. Free some space, for example in store/";
  const failWith = (error: Error) =>
    attempt({ run: () => Promise.reject(error) }, TASK, quietContext());
  assertEquals(
    await failWith(full),
    errorResult("failed", `no verdict: ${advice}`, advice),
  );
  const verdict = resultWith("valid");
  assertEquals(await failWith(new LateError(verdict, full)), {
    ...errorResult("failed", "valid", advice),
    verdict,
  });
  await assertRejects(() => failWith(new UsageError("no")), UsageError);
  const { summary, error } = resultOfError(TASK, new Error("one\ntwo"));
  assertEquals(summary, `no verdict: ${error.split("\n")[0]}`);
});

async function verdictLines(
  run: (context: RunContext) => CommandResult,
  output: Partial<Output> = {},
  isTTY = false,
) {
  using printed = captureConsole();
  const write = (text: string) => printed.lines.push(text);
  using _ = fakeTerminal({ isTTY, columns: 80, rows: 24 }, write);
  const command = commandWith({
    run: (_, context) => Promise.resolve(run(context)),
    closingLines: ({ summary }) => [`closing ${summary}`],
  });
  const all = { ...OUTPUT, ...output };
  await runWithVerdict(command, TASK, all, () => undefined, () => {});
  return printed.lines;
}

posixTest(
  "verdict: JSON is alone on stdout, and an error follows on stderr",
  async () => {
    const pass = resultWith("valid", {
      json: { a: 1 },
      stored: storedIn("run"),
    });
    const error = errorResult("failed", "no verdict", "a bug");
    const details = "Details: run/index.html";
    assertEquals(await verdictLines(() => pass), [
      "valid",
      details,
      "closing valid",
    ]);
    assertEquals(await verdictLines(() => pass, { isJson: true }), [
      '{"a":1,"text":["valid"],"reservations":[]}',
      `! ${details}`,
    ]);
    assertEquals(await verdictLines(() => error, { isJson: false }), [
      "! gyre test: a bug",
    ]);
    assertEquals(await verdictLines(() => error, { isJson: true }), [
      '{"verdict":"unknown","passed":false,"reservations":[],"text":["no verdict","a bug"]}',
      "! gyre test: a bug",
    ]);
  },
);

posixTest(
  "verdict: Ctrl-C ends the process during blocking work, but not once the opening is printed",
  async () => {
    using interrupts = fakeSignals();
    const listeners: number[] = [];
    const count = () =>
      listeners.push(interrupts.signals.listenerCount("SIGINT"));
    const failure = resultWith("invalid");
    const lines = await verdictLines(({ blocks, printOpening, note }) => {
      count();
      blocks!();
      count();
      printOpening!(failure);
      count();
      note("a note");
      return failure;
    }, { label: "Search" });
    assertEquals(listeners, [1, 0, 1]);
    assertEquals(lines, ["Search: invalid", "! a note", "closing invalid"]);
  },
);

posixTest(
  "lines: the progress line follows the steps of a repeat, which only a user can skip",
  async () => {
    for (const isWatched of [false, true]) {
      using timers = heldTimers();
      const events: unknown[] = [];
      const print = (text: string) => void events.push(text);
      const repeat = {
        progress: { nowMs: 1500, requests: 2, faults: [] },
        abandon: print,
      };
      const run = {
        options: {},
        isWatched,
        play: (_: unknown, __: unknown, onStart: (test: object) => void) =>
          onStart(repeat),
      };
      const context = quietContext({ note: print, progress: print });
      await lookForLines(run as never, {} as never, context, async (failed) => {
        assertEquals<unknown>(failed.options, { pace: USUAL_PACE });
        assertEquals(timers.delays(), [100]);
        timers.fire();
        const build = ({ target }: BuildOrder) => Promise.reject(Error(target));
        const source = { typed: "src", compiler: { build } };
        using _ = withVariables({ XDG_CACHE_HOME: folderWith() });
        await assertRejects(
          () => failed.build(source as never, "lines"),
          Error,
          "observed",
        );
        timers.fire();
        failed.announce!(1001, 1);
        failed.announce!(2000, 2);
        const stop = new AbortController();
        const options = { timeLimitMs: 5000 } as never;
        await failed.play(options, {} as never, stop.signal);
        timers.fire();
        stop.abort();
        await failed.play(options, {} as never, stop.signal);
        return {} as never;
      });
      const skip = isWatched ? "" : " (Ctrl-C skips this)";
      const announcement =
        "To find your lines, Gyre repeats the run in real time: about 2 s";
      assertEquals(events, [
        `Looking for your lines${skip}: starting`,
        `Looking for your lines${skip}: building src`,
        `${announcement}${skip}.`,
        `${announcement}, up to 2 times${skip}.`,
        `Looking for your lines${skip}: 1 of 5 s, 2 requests`,
        "interrupted",
        "interrupted",
      ]);
      assertEquals(timers.delays(), []);
    }
  },
);

posixTest(
  "verdict: progress has the label only until the opening shows that",
  async () => {
    using clock = stopClock();
    const failure = resultWith("invalid");
    const run = ({ progress, printOpening }: RunContext) => {
      progress("running");
      printOpening!(failure);
      clock.skip(1000);
      progress("repeating");
      return failure;
    };
    const clear = "\r\x1b[K";
    assertEquals(await verdictLines(run, { label: "Search" }, true), [
      `${clear}Search: running`,
      clear,
      "Search: invalid",
      `${clear}repeating`,
      clear,
      "closing invalid",
    ]);
  },
);

posixTest(
  "gyre.json: a single challenge says which of its settings it uses",
  async () => {
    const challenges = {
      1: { bin: "a", args: ["x"] },
      2: { bin: "a", options: { rate: 5 } },
    };
    const folder = folderWith({ "gyre.json": JSON.stringify({ challenges }) });
    const notesOn = async (id: string) => {
      using printed = captureConsole();
      await eachChallenge(commandWith({}), [id, "--bin", folder]);
      return printed.lines.filter((line) => line.includes("gyre.json"))
        .map((line) => line.replaceAll(`${folder}/`, ""));
    };
    const start = "! gyre test: with gyre.json, challenge";
    assertEquals(await notesOn("1"), [`${start} 1 is a x`]);
    assertEquals(await notesOn("2"), [`${start} 2 is a (--rate 5)`]);
    assertEquals(await notesOn("4"), []);
  },
);
