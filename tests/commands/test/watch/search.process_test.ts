/** The short search for each test of a watch, with a made-up `gyre sim`. */
import { assertEquals, assertRejects } from "@std/assert";
import type {
  Output,
  RunContext,
  Task,
} from "../../../../lib/commands/challenges/command.ts";
import { eventsIn } from "../../../../lib/commands/shared/round/round.ts";
import type { SimCommand } from "../../../../lib/commands/sim/command.ts";
import { SIM } from "../../../../lib/commands/sim/flags.ts";
import type { GradedTest } from "../../../../lib/commands/test/run.ts";
import { searchBriefly } from "../../../../lib/commands/test/watch/search.ts";
import { hint } from "../../../../lib/tools/diagnosis/words/note.ts";
import {
  type CommandResult,
  errorResult,
  plainResult,
} from "../../../../lib/tools/report/terminal/command_result.ts";
import { UsageError } from "../../../../lib/util/command_line.ts";
import { test } from "../../../support/permissions.ts";
import { resultWith, storedIn } from "../../../support/results.ts";
import { fakeTerminal, newRound } from "../../fake_computer.ts";
import { captureConsole, fakeWorkshop } from "../../helpers.ts";

const PASS: CommandResult = {
  ...plainResult("valid", "4 seeds passed", ["Valid: all is well", "figures"]),
  kind: "search",
  search: {
    preface: [],
    blindSpots: ["data races"],
    verdict: "valid",
    seeds: { first: 7, passed: 4, failed: [] },
  },
};

async function search(result: CommandResult, changes: {
  output?: Partial<Output> & { mayOverlap?: boolean };
  /** The plan that `gyre sim` makes of the flags. */
  plan?: object;
  options?: object;
  task?: object;
  refusal?: Error;
} = {}) {
  using _ = fakeTerminal({ isTTY: false });
  using printed = captureConsole();
  const { workshop, calls } = fakeWorkshop();
  const round = newRound();
  const task = {
    name: "3b",
    options: {
      test: { pace: {}, seed: 7, date: "2026-01-02" },
      sim: ["3b", "--bin", "node"],
      round,
      ...changes.options,
    },
    ...changes.task,
  } as unknown as Task<GradedTest>;
  const createCommand = (...names: unknown[]) =>
    ({
      line: SIM,
      prepare({ args }: { args: string[] }, { warn, gyre }: typeof workshop) {
        if (changes.refusal) throw changes.refusal;
        warn("a warning that the test has given");
        calls.push([...names, gyre, args.join(" ")].join(", "));
        return { options: { plan: { ...changes.plan } } };
      },
      run({ plan }: { plan: object }, { isRow }: RunContext) {
        calls.push(JSON.stringify({ ...plan, isRow }));
        return result;
      },
    }) as unknown as SimCommand;
  const output = {
    isJson: false,
    isVerbose: false,
    isRow: false,
    isWatched: true,
  };
  const searched = await searchBriefly(
    task,
    workshop,
    { ...output, ...changes.output },
    createCommand,
  );
  await searched.sideSearch?.ended;
  const events = eventsIn(round.journal);
  return { task, searched, calls, events, lines: printed.lines };
}

test("short search: it plays four seeds from the test's, and tells the test its blind spots", async () => {
  const { task, searched, calls, events, lines } = await search(PASS);
  assertEquals(calls, [
    "gyre sim, gyre, gyre, 3b --bin node --seeds 4 --shrink-seconds 0 --seed 7 --date 2026-01-02",
    '{"maxMs":10000,"precedesTest":true,"isRow":true}',
  ]);
  assertEquals(searched, {
    task: { ...task, options: { ...task.options, blindSpots: ["data races"] } },
    finding: undefined,
  });
  assertEquals<unknown>(events, [
    { kind: "stored", name: "search of 3b" },
    { kind: "result", step: "search", name: "3b", ending: PASS.ending },
  ]);
  assertEquals(lines, ["Short search of 3b: 4 seeds passed"]);
});

test("short search: a test needs neither a name nor a date", async () => {
  const { calls, events } = await search(resultWith("valid"), {
    task: { name: undefined },
    options: { test: { pace: {}, seed: 1 } },
  });
  assertEquals(calls[0]?.endsWith(" --seed 1"), true);
  assertEquals<unknown>(events[0], { kind: "stored", name: "search of " });
});

test("short search: there is none for samples, with --real-time, or with --json", async () => {
  for (
    const changes of [
      { options: { samples: {} } },
      { options: { test: {}, skipsSearch: true } },
      { output: { isJson: true } },
    ]
  ) {
    const { task, ...rest } = await search(PASS, changes);
    assertEquals(rest, {
      searched: { task },
      calls: [],
      events: [],
      lines: [],
    });
  }
});

test("short search: refused flags cost only the search, but other errors are thrown", async () => {
  const { task, searched, calls } = await search(PASS, {
    refusal: new UsageError("no such fault"),
  });
  assertEquals(
    [searched, calls],
    [{ task }, [
      "the short search can't run: no such fault",
    ]],
  );
  await assertRejects(() => search(PASS, { refusal: new Error("a bug") }));
});

test("short search: a failure is printed and recorded in full", async () => {
  const failure = resultWith("invalid", {
    lines: Array.from({ length: 20 }, (_, i) => `line ${i}`),
    stored: storedIn("run"),
  });
  const { task, searched, events, lines } = await search(failure);
  assertEquals(searched, {
    task: { ...task, options: { ...task.options, blindSpots: [] } },
    finding: failure,
  });
  assertEquals(events[0], {
    kind: "stored",
    name: "search of 3b",
    path: "run",
  });
  assertEquals(lines.filter((line) => /line \d/.test(line)).length, 20);
});

test("short search: without a verdict, the test can't count on it", async () => {
  const { task, searched } = await search(resultWith("unknown"));
  assertEquals(searched, { task });
});

test("short search: without a failure, it prints its summary and its first hint, but nothing above a table", async () => {
  const hints = ["one", "two"].flatMap((text) =>
    hint("stuck" as never, [text])
  );
  const hinted = { ...PASS, lines: ["a", ...hints] };
  const error = errorResult("failed", "no verdict", "the disk is full");
  const cases: [CommandResult, boolean, string[]][] = [
    [hinted, false, ["Short search of 3b: 4 seeds passed", "Hint: one"]],
    [hinted, true, []],
    [{ ...error, verdict: resultWith("valid") }, false, [
      "Short search of 3b: no verdict",
      "! gyre sim: the disk is full",
    ]],
    [error, true, []],
  ];
  for (const [result, isRow, lines] of cases) {
    assertEquals((await search(result, { output: { isRow } })).lines, lines);
  }
});

/** Returns the options of a test in real time. */
function inRealTime(test: object = {}, challenge?: object) {
  return {
    test: { workload: "broadcast", seed: 7, timeLimitMs: 20_000, ...test },
    grading: { challenge },
  };
}

test("short search: in real time, it begins with a crowded seed, shortens the load, and skips the experiments", async () => {
  const { calls } = await search(PASS, { options: inRealTime() });
  assertEquals(calls, [
    "gyre sim, gyre, gyre, 3b --bin node --seeds 12 --shrink-seconds 0 --seed 8 --time-limit 1.5",
    '{"maxMs":4000,"precedesTest":true,"skipsExperiments":true,"isRow":true}',
  ]);
});

test("short search: it neither lengthens a short load, nor shortens one that must reach deadlines", async () => {
  for (const test of [{ timeLimitMs: 1000 }, { workload: "callbacks" }]) {
    const { calls } = await search(PASS, { options: inRealTime(test) });
    assertEquals(calls[0]?.endsWith(" --seed 8"), true);
  }
});

test("short search: its own time limit doesn't count as a change of the challenge", async () => {
  const challengeOf = async (searched: string[], tested: string[]) => {
    const { calls } = await search(PASS, {
      plan: { challenge: { id: "3b", changed: searched, weakened: searched } },
      options: inRealTime({}, { changed: tested, weakened: tested }),
    });
    return JSON.parse(calls[1]!).challenge;
  };
  assertEquals(await challengeOf(["time-limit"], []), {
    id: "3b",
    changed: [],
  });
  assertEquals(await challengeOf(["time-limit", "latency"], ["latency"]), {
    id: "3b",
    changed: ["latency"],
    weakened: ["latency"],
  });
});

test("short search: it runs beside a test in real time that follows at once, and measures no times", async () => {
  const runsBeside = async (options: object, task = {}, mayOverlap = true) => {
    const changes = { options, task, output: { mayOverlap } };
    return (await search(PASS, changes)).searched.sideSearch !== undefined;
  };
  assertEquals(await runsBeside(inRealTime()), true);
  assertEquals(await runsBeside({}), false);
  assertEquals(await runsBeside(inRealTime(), {}, false), false);
  assertEquals(await runsBeside(inRealTime(), { needs: "machine" }), false);
  assertEquals(await runsBeside(inRealTime({ workload: "callbacks" })), false);
});

test("short search: in real time, it forces no elections", async () => {
  const options = inRealTime({ workload: "lin-kv" });
  const { calls } = await search(PASS, { options });
  assertEquals(calls[0]?.includes(" --faults none "), true);
});
