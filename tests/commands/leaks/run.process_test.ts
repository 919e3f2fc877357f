/** One run of `gyre leaks`, with a made-up experiment. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { assertEquals, assertStringIncludes } from "@std/assert";
import { LEAKS } from "../../../lib/commands/leaks/flags.ts";
import { prepareExperiment } from "../../../lib/commands/leaks/prepare.ts";
import { runExperiment } from "../../../lib/commands/leaks/run.ts";
import type { RunContext } from "../../../lib/commands/challenges/command.ts";
import type { findLeaks } from "../../../lib/tools/leaks/find_leaks.ts";
import { noCounts } from "../../../lib/tools/leaks/sample.ts";
import type { Leak, Verdict } from "../../../lib/tools/leaks/verdict.ts";
import { progressText } from "../../../lib/tools/leaks/words.ts";
import { runOf } from "../../../lib/tools/report/terminal/command_result.ts";
import { quoted } from "../../../lib/tools/util/shell.ts";
import { stopClock } from "../../support/stopped_clock.ts";
import { posixTest } from "../../support/languages/fakes.ts";
import { fakeComputer, heldTimers, requestOf } from "../fake_computer.ts";
import { fakeWorkshop, quietContext } from "../helpers.ts";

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
      assertEquals(
        [[ending.grade, ...kinds].join(" "), retry],
        [expected, undefined],
      );
    }
  },
);

posixTest(
  "leaks: a row names its own folder, and the seed repeats a run",
  async () => {
    const find = finding(NO_LEAK);
    const single = await experiment("--date 2026-01-02", find);
    const row = await experiment("--real-time", find, { isRow: true });
    assertEquals(
      [single.stored?.directory, row.stored?.directory],
      [join(single.folder, "store/latest"), row.stored?.path],
    );
    assertEquals(existsSync(join(row.stored!.path, "results.json")), true);
    assertEquals([single.repeat, row.repeat], ["add --seed 2", "add --seed 2"]);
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
    assertEquals(
      [ending.grade, retry, timers.delays()],
      ["unknown", options, []],
    );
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
