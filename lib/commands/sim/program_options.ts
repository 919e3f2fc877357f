/** Reads the flags of `gyre sim --bin`. */
import { WORKLOADS } from "../../testing/maelstrom/workloads.ts";
import type { Lack } from "../../tools/process/native/open.ts";
import { isWebAssembly } from "../../tools/process/program_file.ts";
import { SCRIPT_FAULTS } from "../../tools/runner/script.ts";
import type { Cut } from "../../tools/search/engine.ts";
import {
  drawRun,
  type RunSpace,
} from "../../tools/search/programs/draw_run.ts";
import { CUT_FLAGS, faultsOf } from "../../tools/search/programs/engine.ts";
import { NOT_IN_REAL_TIME } from "../../tools/search/real_time/engine.ts";
import type { SearchPlan } from "../../tools/search/plan.ts";
import {
  flagsWithTrait,
  numberIn,
  UsageError,
} from "../../util/command_line.ts";
import { joinWithAnd } from "../../util/join_with_and.ts";
import type { Source } from "../../tools/languages/runtime.ts";
import { hasNoEffect } from "../shared/test_options/options.ts";
import {
  NUMBERS,
  type Parsed,
  refuse,
  seedsOf,
  SIM,
  type SimRequest,
} from "./flags.ts";
import { addedFaults, challengeOf, testOf } from "./shared_flags.ts";

const SHRINK_SECONDS = 45;
const REQUESTS = numberIn({ min: 1, max: 100_000 });

/** The search for a program. */
export interface ProgramSearch {
  plan: SearchPlan;
  space: RunSpace;
  source: Source | undefined;
  isRealTime: boolean;
  /** Lines for stderr. */
  warnings: readonly string[];
}

/**
 * Checks the flags that depend on each other or on files.
 *
 * @param lack The reason why virtual time can't run native programs, if any.
 * @param built The program that was built from the source, once there is one.
 * @throws {UsageError} An argument is wrong.
 */
export function programSearchOf(
  request: SimRequest,
  lack?: Lack,
  built?: string,
): ProgramSearch {
  const { parsed } = request;
  const { values, given } = parsed;
  if (given.includes("node")) {
    throw new UsageError("use --bin or --node, not both");
  }
  refuse(
    parsed,
    "not-with-bin",
    "can't be used with a program: leave it out, or name a module with --node",
  );
  refuse(parsed, "only-test", "is only for gyre test");
  const seeds = seedsOf(parsed);
  const cutBy = Object.values(CUT_FLAGS).find((name) => given.includes(name));
  if (cutBy && (values.seed === undefined || seeds.seeds > 1)) {
    throw new UsageError(`--${cutBy} needs one seed: add --seed N`);
  }
  const command = testOf(parsed, request);
  if (command.hasDefaultWorkload) {
    throw new UsageError(
      "name a challenge or a workload: gyre sim 3b --bin …, or gyre sim -w broadcast --bin …",
    );
  }
  const { source, options: { bin } } = command;
  const isWasmFile = !source && isWebAssembly(bin);
  if (values["real-time"] && isWasmFile) {
    throw new UsageError(
      "--real-time can't run WebAssembly: name the source or a native build with --bin",
    );
  }
  const isWasm = built
    ? isWebAssembly(built)
    : isWasmFile || source?.compiler.wasmCommand;
  const isRealTime = values["real-time"] ||
    lack !== undefined && !isWasm;
  const lacking = isRealTime ? NOT_IN_REAL_TIME : [];
  const possible = SCRIPT_FAULTS.filter((kind) => !lacking.includes(kind));
  const added = addedFaults(parsed, SCRIPT_FAULTS, possible) ?? [];
  const space = spaceOf(parsed, command.options, added);
  const refused = space.faults.find((kind) => lacking.includes(kind));
  if (refused !== undefined) {
    throw new UsageError(
      `real time can't cause the fault ${refused} on this system: leave it out`,
    );
  }
  const reason = values["real-time"] ? "" : `, as ${lack?.reason}`;
  const without = values.faults === "all" || lacking.includes("pause")
    ? ` The runs have no ${joinWithAnd(lacking)} faults.`
    : "";
  return {
    plan: {
      ...seeds,
      playsAll: false,
      demands: { strict: values.strict, mustSucceed: values["must-succeed"] },
      cut: cutOf(parsed, space),
      shrinkMs: (values["shrink-seconds"] ?? SHRINK_SECONDS) * 1000,
      challenge: challengeOf(command, added),
      forNative: lack?.step,
      offersRealTime: !isRealTime && !isWasmFile,
      noVerdictGrade: "unknown",
      json: values.json,
    },
    space,
    source,
    isRealTime,
    warnings: [
      ...command.warnings,
      ...flagsWithTrait(SIM.flags, "ignored-by-sim", given).map(hasNoEffect),
      ...isRealTime
        ? [
          `running in real time${reason}. A seed repeats only the requests and faults.${without}`,
        ]
        : [],
    ],
  };
}

function spaceOf(
  { values: { ops }, given }: Parsed,
  test: RunSpace["test"],
  added: readonly string[],
): RunSpace {
  const { refused = [] } = WORKLOADS[test.workload]!;
  if (added.length > 0 && refused.includes("nemesis")) {
    throw new UsageError(
      `the workload ${test.workload} can't be checked with --faults: leave it out`,
    );
  }
  return {
    test,
    faults: faultsOf(test, added),
    fixed: {
      requests: ops === undefined ? undefined : REQUESTS(String(ops), "--ops"),
      concurrency: given.includes("concurrency") ? test.concurrency : undefined,
      keyCount: given.includes("key-count") ? test.keyCount : undefined,
    },
  };
}

function cutOf({ values }: Parsed, space: RunSpace): Cut | undefined {
  const entries = Object.entries(CUT_FLAGS).flatMap(([field, flag]) => {
    const value = values[flag];
    if (value === undefined) return [];
    return [[
      field,
      typeof value === "string" ? NUMBERS(value, `--${flag}`) : value,
    ]];
  });
  if (entries.length === 0) return undefined;
  const cut: Cut = Object.fromEntries(entries);
  if (cut.nodes?.length === 0) {
    throw new UsageError("--only-nodes must leave at least one node");
  }
  const { nodeIds, script } = drawRun(space, values.seed!);
  const lists = { nodes: nodeIds, ...script };
  for (const part of ["nodes", "requests", "faults"] as const) {
    const { length } = lists[part];
    const wrong = cut[part]?.find((number) => number >= length);
    if (wrong === undefined) continue;
    throw new UsageError(
      `--${
        CUT_FLAGS[part]
      } has the number ${wrong}, but the run has ${length} ${part}, counted from 0`,
    );
  }
  return cut;
}
