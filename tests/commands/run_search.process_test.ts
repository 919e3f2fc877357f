/** One run of `gyre leaks` or `gyre sim`, with a made-up experiment or engine. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { match } from "node:assert/strict";
import {
  assert,
  assertEquals,
  assertRejects,
  assertStringIncludes,
} from "@std/assert";
import { LEAKS } from "../../lib/commands/leaks/flags.ts";
import { prepareExperiment } from "../../lib/commands/leaks/prepare.ts";
import { runExperiment } from "../../lib/commands/leaks/run.ts";
import type { RunContext } from "../../lib/commands/shared/challenges/command.ts";
import { simCommand, type SimOptions } from "../../lib/commands/sim/command.ts";
import { SIM } from "../../lib/commands/sim/flags.ts";
import { sim } from "../../lib/commands/sim/main.ts";
import { readProgramSearch } from "../../lib/commands/sim/program_options.ts";
import type { findLeaks } from "../../lib/tools/leaks/find_leaks.ts";
import { noCounts } from "../../lib/tools/leaks/sample.ts";
import type { Leak, Verdict } from "../../lib/tools/leaks/verdict.ts";
import { progressText } from "../../lib/tools/leaks/words.ts";
import {
  errorResult,
  runOf,
} from "../../lib/tools/report/terminal/command_result.ts";
import { ProgramEngine } from "../../lib/tools/search/programs/engine.ts";
import { playRun } from "../../lib/tools/search/programs/play_run.ts";
import { WorkerError } from "../../lib/tools/search/watched_worker.ts";
import { realTimeLine } from "../../lib/tools/search/words.ts";
import { UsageError } from "../../lib/util/command_line.ts";
import { quoted } from "../../lib/util/shell.ts";
import { runMain } from "../support/run_script.ts";
import { stopClock } from "../support/stopped_clock.ts";
import { replaced } from "../support/replaced.ts";
import { folderWith, posixTest } from "../tools/languages/fakes.ts";
import { fakeMachine } from "../tools/runner/fake_machine.ts";
import {
  ECHO,
  fakeComputer,
  fakeTerminal,
  heldTimers,
  requestOf,
} from "./fake_computer.ts";
import { captureConsole, fakeWorkshop, quietContext } from "./helpers.ts";

const LEAK: Leak = {
  verdict: "leak",
  resource: "bytes",
  per: "request",
  each: 100,
  hourly: 1000,
  usesGoLibrary: false,
};
const NO_LEAK: Verdict = {
  verdict: "no-leak",
  messages: 10,
  bytes: 1000,
  smallestLeak: 1,
};

const SAMPLE = { ...noCounts(), ms: 1000, bytes: 1000, threads: 1, files: 3 };

const finding = (verdict: Verdict) => () =>
  Promise.resolve({ verdict, samples: [SAMPLE], log: [] });

async function experiment(
  flags: string,
  find: typeof findLeaks,
  context: Partial<RunContext> = {},
) {
  using computer = fakeComputer();
  const { options } = await prepareExperiment(
    requestOf(LEAKS, `3c --seed 2 ${flags}`),
    fakeWorkshop().workshop,
  );
  const result = await runExperiment(options, quietContext(context), find);
  return { ...runOf(result)!, retry: result.retry, options, ...computer };
}

posixTest(
  "leaks: a leak outlasts Ctrl-C, and one that needs a silent service fails only with --strict",
  async () => {
    const silent: Leak = { ...LEAK, needsSilentService: true };
    const signal = AbortSignal.abort();
    const cases: [Verdict, string, Partial<RunContext>, string][] = [
      [NO_LEAK, "", {}, "valid"],
      [NO_LEAK, "", { signal }, "interrupted"],
      [LEAK, "", { signal }, "invalid"],
      [silent, "", {}, "valid service-leak"],
      [silent, "--strict", {}, "invalid"],
      [{ verdict: "unknown", reason: "too-few" }, "", {}, "unknown"],
    ];
    for (const [verdict, flags, context, expected] of cases) {
      const { ending, retry } = await experiment(
        flags,
        finding(verdict),
        context,
      );
      const kinds = ending.reservations.map(({ kind }) => kind);
      assertEquals([[ending.grade, ...kinds].join(" "), retry], [
        expected,
        undefined,
      ]);
    }
  },
);

posixTest(
  "leaks: a row names its own folder, and the seed repeats a run",
  async () => {
    const find = finding(NO_LEAK);
    const single = await experiment("--date 2026-01-02", find);
    const row = await experiment("--real-time", find, { isRow: true });
    assertEquals([single.stored?.directory, row.stored?.directory], [
      join(single.folder, "store/latest"),
      row.stored?.path,
    ]);
    assertEquals(existsSync(join(row.stored!.path, "results.json")), true);
    assertEquals([single.repeat, row.repeat], [
      "add --seed 2",
      "add --seed 2",
    ]);
  },
);

posixTest(
  "leaks: an experiment ends with its time, and then offers a retry",
  async () => {
    using clock = stopClock();
    using timers = heldTimers();
    const facts: unknown[] = [];
    const { options, retry, ending } = await experiment(
      "--max-seconds 8 --table-limit 9 --node-count 2",
      async (
        { spent, core, tableLimit, source },
        hasFixedNodeCount,
        abandoned,
      ) => {
        clock.skip(2000);
        facts.push(spent(), core, tableLimit, source, hasFixedNodeCount);
        facts.push(timers.delays());
        timers.fire();
        return finding(await abandoned.promise)();
      },
      { core: 1, progress: (text) => facts.push(text) },
    );
    assertEquals(facts, ["Starting the nodes", 0.25, 1, 9, undefined, true, [
      8000,
    ]]);
    assertEquals([ending.grade, retry, timers.delays()], [
      "unknown",
      options,
      [],
    ]);
  },
);

posixTest("leaks: Ctrl-C abandons the experiment", async () => {
  const interrupt = new AbortController();
  let reason: unknown;
  await experiment("", async (_options, _isFixed, abandoned) => {
    interrupt.abort();
    return finding(reason = await abandoned.promise)();
  }, { signal: interrupt.signal });
  assertEquals(reason, { verdict: "unknown", reason: "interrupted" });
});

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
      assertEquals<unknown>([error.constructor, error.message], [
        type,
        message,
      ]);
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

posixTest(
  "leaks: the JSON and the stored report have the experiment, its last sample, and the command that repeats it",
  async () => {
    const samples = [SAMPLE, { ...SAMPLE, ms: 2000, live: {}, control: {} }];
    const { json, summary, stored } = await experiment(
      "--date 2026-01-02",
      () => Promise.resolve({ verdict: NO_LEAK, samples, log: [] } as never),
    );
    const bin = quoted(Deno.execPath());
    const { text, program: _, ...facts } = JSON.parse(JSON.stringify(json));
    assertEquals(facts, {
      kind: "leaks",
      ...NO_LEAK,
      passed: true,
      reservations: [],
      workload: "broadcast",
      challenge: { id: "3c", changed: [] },
      seed: 2,
      date: "2026-01-02",
      command: `gyre leaks 3c --seed 2 --date 2026-01-02 --bin ${bin}`,
      last: { ...SAMPLE, ms: 2000 },
    });
    assertEquals(summary, text[0]);
    const page = Deno.readTextFileSync(join(stored!.path, "index.html"));
    assertStringIncludes(page, "gyre leaks 3c");
  },
);

posixTest("leaks: each sample updates the progress line", async () => {
  const shown: string[] = [];
  await experiment("", ({ onSample }) => {
    onSample?.(SAMPLE);
    return finding(NO_LEAK)();
  }, { progress: (text) => shown.push(text) });
  assertEquals(shown, ["Starting the nodes", progressText(SAMPLE)]);
});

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
