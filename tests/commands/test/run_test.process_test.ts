/** One run of `gyre test`, with and without `--samples`, on a made-up computer. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { assert, assertEquals, assertRejects } from "@std/assert";
import { storedRuns } from "../../../lib/tools/report/store/store.ts";
import type { RunContext } from "../../../lib/commands/challenges/command.ts";
import {
  eventsIn,
  type Round,
} from "../../../lib/commands/shared/round/round.ts";
import { TEST } from "../../../lib/commands/test_options/flags.ts";
import { TEST_COMMAND } from "../../../lib/commands/test/main.ts";
import { prepareTest } from "../../../lib/commands/test/prepare.ts";
import type { GradedTest } from "../../../lib/commands/test/run.ts";
import { readSamples } from "../../../lib/commands/test/samples/files.ts";
import type { Summary } from "../../../lib/tools/diagnosis/analysis/summary.ts";
import { statementLines } from "../../../lib/tools/diagnosis/words/note.ts";
import { jvm } from "../../../lib/tools/languages/jvm/jvm.ts";
import { MachineError } from "../../../lib/tools/process/machine.ts";
import { onRunFolder } from "../../../lib/tools/process/run_folder.ts";
import {
  NOT_RUN,
  runOf,
} from "../../../lib/tools/report/terminal/command_result.ts";
import { findSplittingSeed } from "../../../lib/tools/runner/splitting_seed.ts";
import { quoted } from "../../../lib/tools/util/shell.ts";
import { replaced } from "../../support/replaced.ts";
import { testCommand } from "../../support/test_command.ts";
import { folderWith, posixTest } from "../../support/languages/fakes.ts";
import {
  fakeMachine,
  type FakeProgram,
} from "../../support/runner/fake_machine.ts";
import { checkTable } from "../../support/commands/check_table.ts";
import {
  ECHO,
  fakeComputer,
  heldTimers,
  newRound,
  requestOf,
} from "../fake_computer.ts";
import { fakeWorkshop, quietContext, refusal, words } from "../helpers.ts";

const SHORT = "1 --time-limit 2 --seed 3";
const FALLBACK =
  "gyre test: virtual time can't run this program, so it runs in real time.";

async function run(line: string, { round, context, graded }: {
  round?: Round | undefined;
  context?: Partial<RunContext>;
  graded?: Partial<GradedTest>;
} = {}) {
  const { workshop } = fakeWorkshop();
  const task = await prepareTest(requestOf(TEST, line), workshop, round);
  const notes: string[] = [];
  const note = (text: string) => void notes.push(text);
  const result = await TEST_COMMAND.run(
    { ...task.options, ...graded },
    quietContext({
      note,
      progress: task.options.samples ? note : () => {},
      ...context,
    }),
  ).finally(() => onRunFolder(() => {}));
  const { grade } = result.ending;
  return { task, result, grade, notes, lines: statementLines(result.lines) };
}

posixTest(
  "test: a seed that Gyre draws has a split, also in a watch, and the user's seed stays",
  async () => {
    using _ = fakeComputer();
    // Seed 1 has no split.
    using _draws = replaced(Math, { random: () => 1.5e-6 });
    const line =
      "-w echo --node-count 5 --nemesis partition --time-limit 20 --rate 0.2";
    const seedOf = async (flags: string, round?: Round) => {
      const { result } = await run(`${line} ${flags}`, { round });
      const { seed, command } = runOf(result)!.json as Summary;
      return `${seed}, ${/--seed \d+/.exec(command) ?? "no flag"}`;
    };
    const next = findSplittingSeed(testCommand(line.split(" ")).options, 1);
    assert(next > 1);
    assertEquals([
      await seedOf(""),
      await seedOf("--seed 1"),
      await seedOf("--seed 1", newRound()),
      await seedOf("--seed 1", newRound({ isSeedDrawn: true })),
    ], [
      `${next}, no flag`,
      "1, --seed 1",
      "1, --seed 1",
      `${next}, --seed ${next}`,
    ]);
  },
);

/** An echo node that needs a socket, which its first process doesn't get. */
function unsupportedOnce(): FakeProgram {
  let starts = 0;
  return (node) => {
    if (starts++ === 0) node.options.onUnsupported!("needs a socket");
    return ECHO(node);
  };
}

posixTest(
  "test: a watch learns where a run begins and when it is stored",
  async () => {
    using computer = fakeComputer();
    const round = newRound();
    let reports = 0;
    const context = { core: 2, stored: () => void reports++ };
    const { result, grade } = await run(SHORT, { round, context });
    const { path } = runOf(result)!.stored!;
    assertEquals(eventsIn(round.journal).slice(1), [
      { kind: "began", path },
      { kind: "stored", name: "1", path },
    ]);
    assertEquals([grade, reports, result.retry], ["valid", 1, undefined]);
    assertEquals(computer.opened.map(({ core, seed }) => [core, seed]), [[
      2,
      3,
    ]]);
  },
);

posixTest(
  "test: a program that a watch can't run in virtual time runs again in real time",
  async () => {
    using computer = fakeComputer(unsupportedOnce());
    const { result, grade, notes } = await run(SHORT, { round: newRound() });
    assertEquals([grade, notes], ["valid", [FALLBACK]]);
    assertEquals(computer.opened.map(({ pace }) => !pace), [false, true]);
    assertEquals(storedRuns(join(computer.folder, "store")).length, 1);
    assertEquals(
      (runOf(result)!.json as { command: string }).command,
      `gyre test ${SHORT} --bin ${quoted(Deno.execPath())}`,
    );
  },
);

posixTest(
  "test: virtual time that the user has chosen has no fallback",
  async () => {
    using computer = fakeComputer(unsupportedOnce());
    const { grade, notes } = await run(`${SHORT} --virtual-time`);
    assertEquals([grade, notes, computer.opened.length], ["unknown", [], 1]);
  },
);

posixTest(
  "test: an interrupted run is stored, unless a watch has cancelled it",
  async () => {
    for (const round of [undefined, newRound()]) {
      const interrupt = new AbortController();
      using _ = fakeComputer(() => ({ echo }) => {
        interrupt.abort();
        return { echo };
      });
      const context = { signal: interrupt.signal };
      const { result, grade } = await run(SHORT, { round, context });
      assertEquals(
        [grade, result.kind, result.retry],
        ["interrupted", round ? "plain" : "run", undefined],
      );
    }
  },
);

posixTest(
  "test: a retry is offered only if a busy machine could explain the result",
  async () => {
    const silent: FakeProgram = () => () => new Promise(() => {});
    const wrong: FakeProgram = () => () => ({ echo: "wrong" });
    const dropsOne: FakeProgram = (node) => {
      let count = 0;
      return (body, src) => (++count === 2 ? silent : ECHO)(node)(body, src);
    };
    const cases = [
      [ECHO, "1", false],
      [wrong, "1", false],
      [silent, "1", true],
      [silent, "1 --virtual-time", false],
      [dropsOne, "-w echo --node-count 1 --concurrency 2", true],
    ] as const;
    for (const [program, line, offersRetry] of cases) {
      using computer = fakeComputer(program);
      const { task, result } = await run(`${line} --time-limit 2`);
      const test = { ...task.options.test, seed: computer.opened[0]!.seed };
      assertEquals(
        result.retry,
        offersRetry ? { ...task.options, test } : undefined,
        line,
      );
    }
  },
);

posixTest(
  "test: a slow reply in a pass gets no retry, nor does a missing reply beside a malformed one",
  async () => {
    const slow: FakeProgram = (node) => ({ echo }) =>
      node.sleep(2000).then(() => ({ echo }));
    const silentOnce: FakeProgram = () => {
      let count = 0;
      return () => ++count === 1 ? new Promise(() => {}) : { type: "wrong" };
    };
    const cases = [[slow, "valid"], [silentOnce, "invalid"]] as const;
    for (const [program, expected] of cases) {
      using _ = fakeComputer(program);
      const { grade, result } = await run(
        "1 --time-limit 0.5 --seed 3 --concurrency 2 --no-fail-fast",
      );
      assertEquals([grade, result.retry], [expected, undefined]);
    }
  },
);

posixTest(
  "test: the machine's load is measured only around a run with limits in real time",
  async () => {
    const cases = [
      ["3d", true, 2],
      ["3d", false, 1],
      ["3d --virtual-time", true, 0],
      ["3b", true, 0],
    ] as const;
    for (const [line, isFree, expected] of cases) {
      let count = 0;
      const crashes: FakeProgram = (node) => () => (node.crash("oops"), {});
      using _ = fakeComputer(crashes, {
        staysFree: () => Promise.resolve(++count > 0 && isFree),
      });
      await run(`${line} --seed 1`);
      assertEquals(count, expected, line);
    }
  },
);

posixTest(
  "test: a pass after a short search lists that search's blind spots",
  async () => {
    using _ = fakeComputer();
    const { lines } = await run(`${SHORT} --virtual-time`, {
      graded: { blindSpots: ["data races"] },
    });
    assertEquals(lines.filter((line) => line.startsWith("Not checked")), [
      "Not checked: other seeds and data races.",
    ]);
  },
);

posixTest(
  "test: the nodes' logs are printed only on request, but a log that can't be stored always is",
  async () => {
    const full = Object.assign(new Error("no space"), { code: "ENOSPC" });
    const files: unknown[] = [];
    using computer = fakeComputer((node) => {
      const { onLog, onLogError, logFile } = node.options;
      files.push(logFile);
      onLog!("hello");
      for (const error of [full, new Error("gone")]) onLogError!(error);
      return ECHO(node);
    });
    const errors = ["the disk is full", "gone"].map((reason) =>
      `gyre test: the rest of the log of n0 is not stored: ${reason}`
    );
    assertEquals((await run(SHORT)).notes, errors);
    const runs = join(computer.folder, "store/echo");
    const [time] = readdirSync(runs).sort();
    assertEquals(files, [join(runs, time!, "node-logs/n0.log")]);
    const { notes } = await run(`${SHORT} --log-stderr`);
    assertEquals(notes, ["n0: hello", ...errors]);
  },
);

posixTest(
  "test: it shows its progress five times a second, and reports the start of its nodes",
  async () => {
    using timers = heldTimers();
    const events: unknown[] = [];
    using _ = fakeComputer((node) => {
      events.push(timers.delays());
      timers.fire();
      return async ({ echo }) => {
        if (events.length === 2) {
          await node.sleep(1);
          timers.fire();
        }
        return { echo };
      };
    });
    const context = {
      progress: (text: string) => events.push(text),
      started: () => events.push("started"),
    };
    await run(SHORT, { context });
    assertEquals(events, [
      [200],
      "starting the nodes",
      "started",
      "0 of 2 s, 1 request",
    ]);
    assertEquals(timers.delays(), []);
  },
);

const INIT =
  `{"src":"c0","dest":"n1","body":{"type":"init","msg_id":1,"node_id":"n1","node_ids":["n1"]}}`;
const INIT_OK =
  `{"src":"n1","dest":"c0","body":{"type":"init_ok","in_reply_to":1}}`;

function twoSamples(): string {
  const files = [1, 2].flatMap((number) => [
    [`input-${number}.txt`, INIT],
    [`expected-${number}.txt`, INIT_OK],
  ]);
  return `--samples ${folderWith(Object.fromEntries(files))} --seed 3`;
}

posixTest(
  "samples: only flags that concern one program are allowed beside them",
  async () => {
    const samples = twoSamples();
    const refused = "--samples runs only the samples: leave out";
    const cases = {
      "--env A=1 --watch --json --verbose --test-count 2 --real-time":
        "accepted",
      "--virtual-time --date 2026-01-01": "accepted",
      "1": `${refused} the challenge`,
      "--rate 5": `${refused} --rate`,
      "-w echo": `${refused} -w`,
    };
    for (const [flags, expected] of Object.entries(cases)) {
      const request = requestOf(TEST, `${flags} ${samples}`);
      const { workshop } = fakeWorkshop();
      assertEquals(
        await refusal(() => prepareTest(request, workshop)),
        expected,
      );
    }
  },
);

posixTest(
  "samples: each run gets the next seed, and a machine that is closed afterwards",
  async () => {
    const events: unknown[] = [];
    const exits: FakeProgram = (node) => {
      const { file, args, env } = node.options;
      assertEquals([file, args, env], [Deno.execPath(), ["x"], { A: "1" }]);
      node.onEnd = () => node.sleep(200).then(() => node.exit(0));
      return ECHO(node);
    };
    using _ = fakeComputer(ECHO, {
      openMachine({ seed }) {
        const machine = fakeMachine(exits);
        const stop = machine.time.stop.bind(machine.time);
        machine.time.stop = () => (events.push("stop"), stop());
        return Promise.resolve({ ...machine, close: () => events.push(seed) });
      },
    });
    const line = `${twoSamples()} --env A=1`;
    const { task, grade, notes } = await run(`${line} --virtual-time -- x`);
    assertEquals(
      [task.name, grade, notes],
      ["samples", "valid", [
        "Sample 1 of 2",
        "Sample 2 of 2",
        "Looking for a cause",
      ]],
    );
    assertEquals(events.splice(0).join(" "), "stop 3 stop 4 stop 5 stop 6");
    await run(`${line} -- x`); // real time repeats a sample for a second
    assertEquals(events.length, 2 * 2 * 5);
  },
);

posixTest(
  "samples: a program that exits too early is run again with an open input",
  async () => {
    using _ = fakeComputer((node) => {
      node.onEnd = () => node.exit(0);
      return ECHO(node);
    });
    const { result } = await run(twoSamples());
    const { samples } = runOf(result)!.json as {
      samples: { losesAtEnd?: boolean }[];
    };
    assertEquals(samples.map(({ losesAtEnd }) => losesAtEnd), [
      true,
      undefined,
    ]);
  },
);

posixTest(
  "samples: only a watch falls back to real time, and only if the machine is at fault",
  async () => {
    using computer = fakeComputer(unsupportedOnce());
    const { grade, notes } = await run(twoSamples(), { round: newRound() });
    assertEquals([grade, notes[1]], ["valid", FALLBACK]);
    assertEquals(computer.opened.map(({ pace }) => !pace), [false, true, true]);

    using _again = fakeComputer(unsupportedOnce());
    await assertRejects(
      () => run(`${twoSamples()} --virtual-time`),
      MachineError,
      "the program needs a socket",
    );

    let attempts = 0;
    using _broken = fakeComputer(ECHO, {
      openMachine: () => Promise.reject(new Error(`bug ${++attempts}`)),
    });
    const inWatch = () => run(twoSamples(), { round: newRound() });
    await assertRejects(inWatch, Error, "bug 1");
  },
);

posixTest(
  "samples: after Ctrl-C, the verdict covers those that have run, but a watch gets none",
  async () => {
    for (const round of [undefined, newRound()]) {
      using _ = fakeComputer();
      const interrupt = new AbortController();
      const context = {
        signal: interrupt.signal,
        progress: (text: string) => text.includes("2 of") && interrupt.abort(),
      };
      const { result } = await run(twoSamples(), { round, context });
      assertEquals(
        result.summary,
        round
          ? NOT_RUN.summary
          : "No verdict: interrupted after 1 of 2 samples.",
      );
    }
  },
);

posixTest(
  "test: a pass in virtual time suggests gyre sim only for the races that it can find",
  async () => {
    const uncheckedWith = async (flags: string, hasThreads: boolean) => {
      const coverage = { runtime: jvm.name, machine: "traced", hasThreads };
      using _ = fakeComputer(ECHO, {
        openMachine() {
          const machine = fakeMachine(ECHO);
          const start: typeof machine.start = async (options) =>
            Object.assign(await machine.start(options), {
              coverage: () => coverage as never,
            });
          return Promise.resolve({ ...machine, start });
        },
      });
      const { lines } = await run(`${SHORT} ${flags}`);
      return lines.find((line) => line.startsWith("Not checked"));
    };
    assertEquals([
      await uncheckedWith("--virtual-time", true),
      await uncheckedWith("--virtual-time", false),
      await uncheckedWith("", true),
    ], [
      "Not checked: races, which virtual time can hide (in this language, a search finds only those around RPCs and sleeps).",
      "Not checked: races, which virtual time can hide.",
      undefined,
    ]);
  },
);

posixTest(
  "samples: a folder without samples gets their form, and a lone file names its missing half",
  () => {
    const pair = "such as input-1.jsonl and expected-1.txt";
    const form =
      `A page is plain text or Markdown in this form, with or without code fences:
  Input
  {"src":"c0","dest":"n1","body":{"type":"init", …}}
  Expected Output
  {"src":"n1","dest":"c0","body":{"type":"init_ok", …}}
A folder has pairs of files, ${pair}.`;
    const same =
      "belong to the same sample, which needs one input and one expected output. Remove or rename a file";
    return checkTable(async (names) => {
      const files = words(names).map((name) => [name, ""]);
      const folder = folderWith(Object.fromEntries(files));
      const message = await refusal(() => readSamples(folder));
      return message.replaceAll(`${folder}/`, "").replace(folder, "DIR");
    }, {
      "": `DIR has no samples. ${form}`,
      "my-input-1.txt": `DIR has no samples, only my-input-1.txt. ${form}`,
      "expected-input":
        `expected-input has no input: a sample needs two files with the same number, ${pair}`,
      "expected-1 expected_1": `expected-1 and expected_1 ${same}`,
      "expected1 input-1 input1": `expected1, input-1 and input1 ${same}`,
      "expectedoutput12 input--12": "accepted",
    });
  },
);

posixTest(
  "samples: a file may have 4 MiB, and loses a fence only if it has one at both ends",
  () => {
    const folder = folderWith({
      "input-1": "```\na",
      "expected-1": "b\n```",
      "input-2": "",
      "expected-2": " ".repeat(4 * 2 ** 20),
    });
    const { samples } = readSamples(folder);
    assertEquals(samples.map(({ input, expected }) => [input, expected]), [
      [["```", "a"], ["b", "```"]],
      [[], []],
    ]);
  },
);
