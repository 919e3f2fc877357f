/** A short recovery saves time, and never decides a failure. */
import { assertEquals } from "@std/assert";
import type { TestResult } from "../../../../lib/tools/runner/result.ts";
import {
  drawRun,
  type ScriptedRun,
} from "../../../../lib/tools/search/programs/draw_run.ts";
import { ProgramEngine } from "../../../../lib/tools/search/programs/engine.ts";
import { ShortRecovery } from "../../../../lib/tools/search/programs/short_recovery.ts";
import {
  historyOf,
  REFUSED,
  resultOf,
} from "../../../support/runner/records.ts";
import { FAILS, PASSES, spaceOf, UNKNOWN, WRONG } from "../made_up_runs.ts";

const FULL_MS = 10_000;
const PARTITION = {
  kind: "partition",
  at: 0,
  until: 9,
  shape: "links",
} as const;

function runOf(
  line: string,
  seed = 2,
  ...faults: ScriptedRun["script"]["faults"]
): ScriptedRun {
  return { ...drawRun(spaceOf(line), seed), script: { requests: [], faults } };
}

/** Plays a run, and returns the kinds of its attempts. The last one must give the result. */
async function attemptsOf(
  run: ScriptedRun,
  shortResult: Partial<TestResult> = PASSES,
  recovery = new ShortRecovery(),
) {
  const attempts: string[] = [];
  const { kind } = await recovery.play(run, ({ recoveryMs }) => {
    const kind = recoveryMs === run.recoveryMs ? "full" : "short";
    attempts.push(kind);
    const result = resultOf(kind === "short" ? shortResult : PASSES);
    return Promise.resolve({ kind, result });
  });
  assertEquals(kind, attempts.at(-1));
  return attempts.join();
}

Deno.test("short recovery: only a flawless pass counts, and any other run is played in full", async () => {
  assertEquals(await attemptsOf(runOf("3c")), "short");
  const refusal = { history: historyOf(REFUSED) };
  assertEquals(await attemptsOf(runOf("3c"), refusal), "short");
  const lastRefusal = { history: historyOf({ ...REFUSED, final: true }) };
  for (const flaw of [FAILS, UNKNOWN, { hints: [WRONG] }, lastRefusal]) {
    assertEquals(await attemptsOf(runOf("3c"), flaw), "short,full");
  }
});

Deno.test("short recovery: a run keeps the full time if a late retry could change its data, or if it has none to save", async () => {
  const pause = { kind: "pause", at: 0, until: 9, node: "n0" } as const;
  const runs = {
    short: [runOf("3c", 2, PARTITION), runOf("4"), runOf("4", 2, pause)],
    full: [
      runOf("4", 2, PARTITION),
      runOf("1"),
      runOf("-w callbacks"),
      runOf("3c --recovery-time 1"),
    ],
  };
  for (const [expected, list] of Object.entries(runs)) {
    for (const run of list) {
      assertEquals(await attemptsOf(run), expected, run.workload);
    }
  }
});

Deno.test("short recovery: each style of run has seeds with the full time", async () => {
  const seeds = Array.from({ length: 30 }, (_, i) => i + 1);
  const attempts = await Promise.all(
    seeds.map((seed) => attemptsOf(runOf("3c", seed))),
  );
  const full = seeds.filter((_, i) => attempts[i] === "full");
  assertEquals([full[0], new Set(full.map((seed) => seed % 3)).size], [1, 3]);
});

Deno.test("short recovery: nodes that keep needing the full time get it at once", async () => {
  const recovery = new ShortRecovery();
  const attempts = await Array.fromAsync(
    [1, 2, 3],
    () => attemptsOf(runOf("3c"), FAILS, recovery),
  );
  assertEquals(attempts, ["short,full", "short,full", "full"]);
});

Deno.test("short recovery: a seed that is played alone has the full time", async () => {
  const times: number[] = [];
  const engine = new ProgramEngine(spaceOf("3b"), ({ recoveryMs }) => {
    times.push(recoveryMs);
    return Promise.resolve({ result: resultOf(), logs: [], suspects: [] });
  });
  const trial = { seed: 2, cut: {}, demands: { strict: false } };
  await engine.play(trial);
  await engine.play({ ...trial, isOneOfMany: true });
  assertEquals(times.map((ms) => ms === FULL_MS), [true, false]);
});
