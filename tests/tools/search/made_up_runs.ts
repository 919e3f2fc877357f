/** Made-up runs and engines, for tests of a search's decisions. */
import type { Finding } from "../../../lib/testing/checkers/history.ts";
import type { TestResult } from "../../../lib/tools/runner/result.ts";
import type { Race } from "../../../lib/tools/runner/threads/races.ts";
import type {
  Engine,
  Played,
  Trial,
} from "../../../lib/tools/search/engine.ts";
import type { SearchPlan } from "../../../lib/tools/search/plan.ts";
import type {
  RunSpace,
  ScriptedRun,
} from "../../../lib/tools/search/programs/draw_run.ts";
import {
  historyOf,
  optionsOf,
  REFUSED,
  resultOf,
  SILENT,
} from "../../support/runner/records.ts";

export const WRONG: Finding = {
  check: "echo",
  outcome: "fail",
  kind: "wrong-value",
  text: "wrong",
};

export function raceAt(line: number): Race {
  const access = {
    isWrite: true,
    frame: { name: "f", file: "/a.go", line, isOwn: true },
  };
  return { node: "n0", accesses: [access, access] };
}

export const PASSES: Partial<TestResult> = {};
export const FAILS: Partial<TestResult> = {
  outcome: "invalid",
  findings: [WRONG],
};
export const RACES: Partial<TestResult> = {
  outcome: "invalid",
  findings: [{ ...WRONG, kind: "data-race" }],
  races: [raceAt(1)],
};
export const UNKNOWN: Partial<TestResult> = { outcome: "unknown" };

/** Returns a run of `echo`. By default, it has one request, which succeeds. */
export function playedOf(
  result: Partial<TestResult> = {},
  changes: Partial<Played> = {},
): Played {
  return {
    seed: 1,
    cut: {},
    demands: { strict: false },
    options: optionsOf("1"),
    logs: [],
    result: resultOf({ history: historyOf({ f: "echo" }), ...result }),
    ...changes,
  };
}

/** Returns an engine whose results come from a function. It records its trials. */
export function engineOf(
  resultFor: (trial: Trial) => Partial<TestResult>,
  changes: Partial<Engine> = {},
) {
  const trials: Trial[] = [];
  const engine: Engine = {
    play(trial) {
      trials.push(trial);
      return Promise.resolve(playedOf(resultFor(trial), trial));
    },
    shrink: (found) =>
      Promise.resolve({
        small: { ...found, cut: { requests: [0] } },
        isCutShort: false,
      }),
    flagsOf: () => ({}),
    ...changes,
  };
  return Object.assign(engine, { trials });
}

export function planOf(changes: Partial<SearchPlan> = {}): SearchPlan {
  return {
    firstSeed: 1,
    seeds: 5,
    maxMs: Infinity,
    playsAll: false,
    demands: { strict: false },
    cut: undefined,
    shrinkMs: 1000,
    challenge: undefined,
    json: false,
    ...changes,
  };
}

export function spaceOf(
  line: string,
  faults: RunSpace["faults"] = [],
  requests?: number,
): RunSpace {
  return {
    test: optionsOf(line),
    faults,
    fixed: { requests, concurrency: undefined, keyCount: undefined },
  };
}

/** Fails a run. A follower refuses its first read, and a leader ignores the others. */
export function failWithLeader({ script }: ScriptedRun): Partial<TestResult> {
  const reads = script.requests.map((_, i) => i === 0 ? REFUSED : SILENT);
  const findings: Finding[] = [{
    ...WRONG,
    kind: "none-succeeded",
    type: "read",
  }];
  return { ...FAILS, findings, history: historyOf(...reads) };
}
