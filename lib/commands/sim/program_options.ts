/** Reads the flags of `gyre sim --bin`. */
import { findWorkload } from "../../testing/maelstrom/workloads.ts";
import type { Source } from "../../tools/languages/runtime.ts";
import type { Lack } from "../../tools/process/native/open.ts";
import { isWebAssembly } from "../../tools/process/program_file.ts";
import { SCRIPT_FAULTS } from "../../tools/runner/script.ts";
import type { Cut } from "../../tools/search/engine.ts";
import type { SearchPlan } from "../../tools/search/plan.ts";
import { listKeptParts } from "../../tools/search/programs/cut_run.ts";
import type {
  RunSpace,
  ScriptedRun,
} from "../../tools/search/programs/draw_run.ts";
import {
  CUT_FLAGS,
  listFaultKinds,
} from "../../tools/search/programs/engine.ts";
import { listPossibleRuns } from "../../tools/search/programs/run_source.ts";
import { NOT_IN_REAL_TIME } from "../../tools/search/real_time/engine.ts";
import {
  flagsWithTrait,
  numberIn,
  UsageError,
} from "../../util/command_line.ts";
import { joinWithAnd } from "../../util/join_with_and.ts";
import { TEST } from "../test_options/flags.ts";
import {
  describeIgnoredFlag,
  type TestCommand,
} from "../test_options/options.ts";
import { readSeedRange, refuse } from "./arguments.ts";
import { type Parsed, parseNumbers, SIM, type SimRequest } from "./flags.ts";
import {
  addedFaults,
  describeChallenge,
  readTestFlags,
} from "./shared_flags.ts";

/** The default of `--shrink-seconds`. */
const SHRINK_SECONDS = 45;
/** `--ops` has a narrower range for a program than for the simulator, so it is parsed again. */
const parseRequestCount = numberIn({ min: 1, max: 100_000 });

/** The settings of a search for failures in a program. */
export interface ProgramSearch {
  plan: SearchPlan;
  /** The runs that the search may draw. */
  space: RunSpace;
  /** The source that `--bin` names, if the program must be built. */
  source: Source | undefined;
  isRealTime: boolean;
  /** Lines for stderr. */
  warnings: readonly string[];
}

/**
 * Turns the flags into the plan of a search, and decides between virtual and real time.
 *
 * @param lackOfNative The reason why virtual time can't run native programs, if any.
 * @param builtPath The program that was built from the source, once there is one.
 * @throws {UsageError} An argument is wrong.
 */
export function readProgramSearch(
  request: SimRequest,
  lackOfNative?: Lack,
  builtPath?: string,
): ProgramSearch {
  const { parsed } = request;
  const { values, given } = parsed;
  refuseIncompatibleFlags(parsed);
  const seedRange = readSeedRange(parsed);
  const isCut = isCutRequested(parsed, seedRange.seeds);
  const command = readTestFlags(parsed, request);
  if (command.hasDefaultWorkload) {
    throw new UsageError(
      "name a challenge or a workload: gyre sim 3b --bin …, or gyre sim -w broadcast --bin …",
    );
  }

  const { isRealTime, offersRealTime } = chooseClock(command, {
    wantsRealTime: values["real-time"],
    lackOfNative,
    builtPath,
  });
  const { space, addedKinds } = readRunSpace(parsed, command.options, {
    isRealTime,
  });

  const ignored = flagsWithTrait(SIM.flags, "ignored-by-sim", given);
  const warnings = [...command.warnings, ...ignored.map(describeIgnoredFlag)];
  if (isRealTime) warnings.push(describeRealTimeSearch(parsed, lackOfNative));
  const plan: SearchPlan = {
    ...seedRange,
    playsAll: false,
    demands: { strict: command.strict, mustSucceed: values["must-succeed"] },
    cut: isCut
      ? readCut(parsed, listPossibleRuns(space, seedRange.firstSeed))
      : undefined,
    shrinkMs: (values["shrink-seconds"] ?? SHRINK_SECONDS) * 1000,
    challenge: describeChallenge(command, addedKinds),
    virtualTimeFix: lackOfNative?.step,
    offersRealTime,
    json: values.json,
    isVerbose: values.verbose,
  };
  return { plan, space, source: command.source, isRealTime, warnings };
}

/** The facts that decide between virtual and real time, apart from the program. */
interface ClockFacts {
  wantsRealTime: boolean;
  /** The reason why virtual time can't run native programs, if any. It can always run WebAssembly. */
  lackOfNative: Lack | undefined;
  builtPath: string | undefined;
}

/**
 * Decides whether the search runs in real time, and whether it may suggest that later.
 *
 * @throws {UsageError} The user wants real time for WebAssembly.
 */
function chooseClock(
  { source, options: { bin } }: TestCommand,
  { wantsRealTime, lackOfNative, builtPath }: ClockFacts,
): { isRealTime: boolean; offersRealTime: boolean } {
  if (!source && isWebAssembly(bin)) {
    if (!wantsRealTime) return { isRealTime: false, offersRealTime: false };
    throw new UsageError(
      "--real-time can't run WebAssembly: name the source or a native build with --bin",
    );
  }
  // Until the source is built, assume that a compiler which can make WebAssembly will.
  const isWasm = builtPath
    ? isWebAssembly(builtPath)
    : source?.compiler.wasmCommand !== undefined;
  const needsRealTime = lackOfNative !== undefined && !isWasm;
  const isRealTime = wantsRealTime || needsRealTime;
  return { isRealTime, offersRealTime: !isRealTime };
}

function refuseIncompatibleFlags(parsed: Parsed): void {
  if (parsed.given.includes("node")) {
    throw new UsageError("use --bin or --node, not both");
  }
  refuse(
    parsed,
    "not-with-bin",
    "can't be used with a program: leave it out, or name a module with --node",
  );
  refuse(parsed, "only-test", "is only for gyre test");
}

/**
 * Whether a flag such as `--only-ops` cuts the run down to a smaller one.
 *
 * @throws {UsageError} Such a flag is given without a single `--seed`.
 */
function isCutRequested(
  { values, given }: Parsed,
  seedCount: number,
): boolean {
  const cutFlag = Object.values(CUT_FLAGS).find((name) => given.includes(name));
  if (cutFlag === undefined) return false;
  if (values.seed === undefined || seedCount > 1) {
    throw new UsageError(`--${cutFlag} needs one seed: add --seed N`);
  }
  return true;
}

/**
 * Returns the runs that the search may draw, and the kinds of faults that `--faults` adds.
 *
 * @throws {UsageError} One of the faults is impossible.
 */
function readRunSpace(
  parsed: Parsed,
  test: RunSpace["test"],
  { isRealTime }: { isRealTime: boolean },
): { space: RunSpace; addedKinds: readonly string[] } {
  const impossible = isRealTime ? NOT_IN_REAL_TIME : [];
  const possible = SCRIPT_FAULTS.filter((kind) => !impossible.includes(kind));
  const addedKinds = addedFaults(parsed, SCRIPT_FAULTS, possible) ?? [];
  const space = createSpace(parsed, test, addedKinds);
  const impossibleKind = space.faults.find((kind) => impossible.includes(kind));
  if (impossibleKind !== undefined) {
    throw new UsageError(
      `real time can't cause the fault ${impossibleKind} on this system: leave it out`,
    );
  }
  return { space, addedKinds };
}

function describeRealTimeSearch(
  { values }: Parsed,
  lackOfNative: Lack | undefined,
): string {
  const reason = lackOfNative && !values["real-time"]
    ? `, as ${lackOfNative.reason}`
    : "";
  const text =
    `running in real time${reason}. A seed repeats only the requests and faults.`;
  // Mention the impossible faults only if the user would miss one. `--faults all`
  // asks for all of them. Pauses, which Windows can't cause, need no flag.
  const omitsExpectedFault = values.faults === "all" ||
    NOT_IN_REAL_TIME.includes("pause");
  if (!omitsExpectedFault) return text;
  return `${text} The runs have no ${joinWithAnd(NOT_IN_REAL_TIME)} faults.`;
}

/**
 * Describes the runs that a search may draw, with the values that the user has
 * fixed.
 *
 * @param addedKinds The kinds in `--faults`.
 */
function createSpace(
  { values: { ops, faults }, given }: Parsed,
  test: RunSpace["test"],
  addedKinds: readonly string[],
): RunSpace {
  const refusedFlags = findWorkload(test.workload)?.refused ?? [];
  // `--nemesis` is the flag for faults in `gyre test`.
  if (addedKinds.length > 0 && refusedFlags.includes("nemesis")) {
    throw new UsageError(
      `the workload ${test.workload} can't be checked with --faults: leave it out`,
    );
  }
  const namesNodes = given.includes("node-count") ||
    flagsWithTrait(TEST.flags, "names-nodes", given).length > 0;
  return {
    test,
    faults: listFaultKinds(test, addedKinds),
    lacksElections: faults === "none",
    fixed: {
      requests: ops === undefined
        ? undefined
        : parseRequestCount(String(ops), "--ops"),
      concurrency: given.includes("concurrency") ? test.concurrency : undefined,
      keyCount: given.includes("key-count") ? test.keyCount : undefined,
      nodeCount: namesNodes ? test.nodeIds.length : undefined,
    },
  };
}

/** Reads the flags that make one run smaller, such as `--only-ops`. */
function readCut({ values }: Parsed, runs: readonly ScriptedRun[]): Cut {
  // `--only-nodes` is still text, because without `--bin` it is a list of ids.
  const nodes = values["only-nodes"];
  const cut: Cut = {
    nodes: nodes === undefined
      ? undefined
      : parseNumbers(nodes, "--only-nodes"),
    requests: values["only-ops"],
    faults: values["only-faults"],
    maxGapMs: values["max-gap"],
    maxFaultMs: values["max-fault"],
    waitMs: values.wait,
    timing: values.timing,
  };
  if (cut.nodes?.length === 0) {
    throw new UsageError("--only-nodes must leave at least one node");
  }
  const parts = runs.map((run) => listKeptParts(run, {}));
  for (const part of ["nodes", "requests", "faults"] as const) {
    checkIndices(cut, part, Math.max(...parts.map((one) => one[part].length)));
  }
  return cut;
}

/** Throws if a cut names a node, request or fault that the run doesn't have. */
function checkIndices(
  cut: Cut,
  part: "nodes" | "requests" | "faults",
  count: number,
): void {
  const wrong = cut[part]?.find((number) => number >= count);
  if (wrong === undefined) return;
  const flag = CUT_FLAGS[part];
  throw new UsageError(
    `--${flag} has the number ${wrong}, but the run has ${count} ${part}, counted from 0`,
  );
}
