/** One run of `gyre sim`, with a made-up engine. */
import process from "node:process";
import { match } from "node:assert/strict";
import { assert, assertEquals, assertRejects } from "@std/assert";
import {
  simCommand,
  type SimOptions,
} from "../../../lib/commands/sim/command.ts";
import { SIM } from "../../../lib/commands/sim/flags.ts";
import { sim } from "../../../lib/commands/sim/main.ts";
import { readProgramSearch } from "../../../lib/commands/sim/program_options.ts";
import { errorResult } from "../../../lib/tools/report/terminal/command_result.ts";
import { ProgramEngine } from "../../../lib/tools/search/programs/engine.ts";
import { playRun } from "../../../lib/tools/search/programs/play_run.ts";
import { WorkerError } from "../../../lib/tools/search/watched_worker.ts";
import { realTimeLine } from "../../../lib/tools/search/words.ts";
import { UsageError } from "../../../lib/util/command_line.ts";
import { quoted } from "../../../lib/tools/util/shell.ts";
import { runMain } from "../../support/run_script.ts";
import { stopClock } from "../../support/stopped_clock.ts";
import { replaced } from "../../support/replaced.ts";
import { folderWith, posixTest } from "../../support/languages/fakes.ts";
import { fakeMachine } from "../../support/runner/fake_machine.ts";
import {
  ECHO,
  fakeComputer,
  fakeTerminal,
  heldTimers,
  requestOf,
} from "../fake_computer.ts";
import { captureConsole, fakeWorkshop, quietContext } from "../helpers.ts";

/** Runs a search whose engine is started by `start`. */
async function search(
  flags: string,
  start: SimOptions["start"],
  context = quietContext(),
  end = () => {},
) {
  using _ = fakeComputer();
  const command = simCommand("gyre sim");
  const { options, needs } = await command.prepare(
    requestOf(SIM, `3b ${flags}`),
    fakeWorkshop().workshop,
  );
  assertEquals(needs, "machine");
  const workers = { size: 1, end };
  return await command.run({ ...options, start, workers }, context);
}

posixTest(
  "sim: a search ends its workers at Ctrl-C, and cleans up even after a refusal",
  async () => {
    const events: string[] = [];
    const interrupt = new AbortController();
    const result = await search(
      "",
      (_, cleanUps) => {
        cleanUps.push(() => events.push("clean-up"));
        interrupt.abort();
        events.push("refusal");
        return Promise.resolve({ refusal: "no node" });
      },
      quietContext({ signal: interrupt.signal }),
      () => events.push("end"),
    );
    assertEquals(result, errorResult("refused", "can't start", "no node"));
    assertEquals(events, ["end", "refusal", "end", "clean-up"]);
  },
);

posixTest(
  "sim: a worker's stall gets advice only if real time is left to try",
  async () => {
    const advice = realTimeLine(() =>
      `gyre sim 3b --bin ${quoted(Deno.execPath())} --real-time`
    );
    const cases = [
      ["", new WorkerError("usage", "a"), UsageError, "a"],
      ["", new WorkerError("error", "a"), WorkerError, "a"],
      [
        "--seeds 9",
        new WorkerError("stalled", "a"),
        WorkerError,
        `a\n${advice}`,
      ],
      ["--real-time", new WorkerError("stalled", "a"), WorkerError, "a"],
      [
        "",
        Object.assign(new RangeError("a"), { kind: "usage" }),
        RangeError,
        "a",
      ],
    ] as const;
    for (const [flags, thrown, type, message] of cases) {
      const error = await assertRejects(() =>
        search(flags, () => Promise.reject(thrown))
      ) as Error;
      assertEquals<unknown>(
        [error.constructor, error.message],
        [type, message],
      );
    }
  },
);

posixTest("sim: --help after --bin is no program", async () => {
  const run = (...args: string[]) =>
    runMain((args) => sim(args, ["s"]), ...args);
  assertEquals(await run("--bin", "--help"), await run("--help"));
});

/** Searches with a made-up program, whose every run takes `runMs`. Returns the output. */
async function searched(
  flags: string,
  isTTY: boolean,
  runMs: number,
  changes = {},
) {
  using _computer = fakeComputer();
  using _terminal = fakeTerminal({ isTTY });
  using clock = stopClock();
  using printed = captureConsole();
  const request = requestOf(SIM, `1 --ops 1 ${flags}`);
  const command = simCommand("gyre sim");
  const { options } = await command.prepare(request, fakeWorkshop().workshop);
  const engine = new ProgramEngine(
    readProgramSearch(request).space,
    (run, demands) => {
      clock.skip(runMs);
      return playRun(run, demands, fakeMachine(ECHO));
    },
  );
  const { ending } = await command.run(
    {
      ...options,
      plan: { ...options.plan, ...changes },
      workers: { size: 1, end() {} },
      start: () => engine,
    },
    quietContext({
      note: () => console.log("note"),
      progress: () => console.log("progress"),
    }),
  );
  assertEquals(ending.grade, "valid");
  return printed.lines.map((line) =>
    line.replace(quoted(Deno.execPath()), "BIN")
  );
}

posixTest(
  "sim: without a terminal, progress is a note every 15 seconds",
  async () => {
    const flags = "--seed 1 --seeds 6";
    assertEquals(
      new Set(await searched(flags, true, 1000)),
      new Set(["progress"]),
    );
    assertEquals(await searched(flags, false, 1000), []);
    assertEquals(await searched(flags, false, 7500), ["note", "note", "note"]);
  },
);

posixTest(
  "sim: a search that plays all its seeds first says how to get them again, except in JSON",
  async () => {
    const firstLines = (flags: string, changes = {}) =>
      searched(flags, false, 1000, {
        playsAll: true,
        firstSeed: 7,
        ...changes,
      });
    const start = "Seeds from 7: gyre sim 1 --ops 1";
    assertEquals(await firstLines("--seeds 2"), [
      `${start} --bin BIN --seed 7 --seeds 2`,
    ]);
    assertEquals(await firstLines("--minutes 0.05"), [
      `${start} --minutes 0.05 --bin BIN --seed 7`,
    ]);
    assertEquals(await firstLines("--seeds 1"), []);
    assertEquals(await firstLines("--seeds 2 --json"), []);
  },
);

/** Searches with a program whose replies are wrong, in a temporary folder. */
async function failingSearch(flags: string, changes = {}, onRun = () => {}) {
  using _computer = fakeComputer();
  const folder = folderWith();
  using _cwd = replaced(process, { cwd: () => folder });
  const request = requestOf(SIM, `1 --ops 1 ${flags}`);
  const command = simCommand("gyre sim");
  const { options } = await command.prepare(request, fakeWorkshop().workshop);
  const engine = new ProgramEngine(
    readProgramSearch(request).space,
    (run, demands) => {
      onRun();
      return playRun(run, demands, fakeMachine(() => () => ({ echo: 0 })));
    },
  );
  const notes: string[] = [];
  const result = await command.run({
    ...options,
    plan: { ...options.plan, ...changes },
    workers: { size: 1, end() {} },
    start: () => engine,
  }, quietContext({ note: (line) => void notes.push(line) }));
  assert(result.kind === "run");
  return { notes, repeat: result.repeat ?? "", command: result.json.command };
}

posixTest(
  "sim: Repeat has only the flags that matter, and the stored run has all",
  async () => {
    const optional = (line = "") =>
      line.match(/--(date|shrink-seconds)/g) ?? [];
    const flagsAfter = async (flags: string, changes = {}) => {
      const { repeat, command } = await failingSearch(flags, changes);
      return [repeat, command].map((line) => optional(line).join(" "));
    };
    const both = "--shrink-seconds --date";
    const [short, stored] = await flagsAfter("--shrink-seconds 9 --ops 4");
    assertEquals([short, stored], ["", both]);
    assertEquals(await flagsAfter("--shrink-seconds 0 --date 2020-01-02"), [
      both,
      both,
    ]);
    assertEquals(
      await flagsAfter("--shrink-seconds 0", { precedesTest: true }),
      ["", both],
    );
  },
);

posixTest(
  "sim: a failure is a note if the search goes on for long, and else only a verdict",
  async () => {
    using timers = heldTimers();
    const quick = await failingSearch("--shrink-seconds 0");
    assertEquals([quick.notes, timers.delays()], [[], []]);
    const { notes } = await failingSearch(
      "--shrink-seconds 0",
      {},
      timers.fire,
    );
    match(notes[0] ?? "", /^Seed 1 fails: /);
  },
);
