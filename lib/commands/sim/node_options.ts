/** Reads the flags of `gyre sim` without `--bin`. */
import { FAULT_KINDS } from "../../testing/sim/mod.ts";
import { SCENARIOS } from "../../testing/sim/scenarios/scenarios.ts";
import type { NodeSettings } from "../../tools/search/nodes/engine.ts";
import type { SearchPlan } from "../../tools/search/plan.ts";
import { oneOf, parseFlags, UsageError } from "../../util/command_line.ts";
import { CHALLENGE } from "../challenges/arguments.ts";
import { isWorkloadFile } from "../test_options/flags.ts";
import { NO_WORDS } from "../test_options/options.ts";
import { readSeedRange } from "./arguments.ts";
import {
  listOrNone,
  type Parsed,
  parseNodeCount,
  SIM,
  type SimRequest,
  SIMULATOR_FAULTS,
} from "./flags.ts";
import { checkCombination, checkFilesAndLink } from "./node_checks.ts";
import {
  addedFaults,
  describeChallenge,
  readTestFlags,
} from "./shared_flags.ts";

/** The default of `--shrink-seconds`. */
const SHRINK_SECONDS = 30;
/** The number of seeds without a challenge, unless the user sets a limit. */
const DEFAULT_SEED_COUNT = 100;
const WORKLOADS = Object.keys(SCENARIOS);
const parseIds = listOrNone<string>((id) => id);

type SeedRange = ReturnType<typeof readSeedRange>;

/**
 * Turns the flags into the plan of a search, and the settings of its simulator. It also
 * creates the files of `--trace` and `--diagram`, to check that they can be written.
 *
 * @throws {UsageError} An argument is wrong.
 */
export async function readNodeSearch(
  request: SimRequest,
): Promise<{ plan: SearchPlan; settings: NodeSettings }> {
  const { parsed } = request;
  const challengeId = readChallengeId(request);
  const nodeCount = readNodeCount(parsed);
  const hasExercise = challengeId !== undefined ||
    isWorkloadFile(parsed.values.workload);
  const seedRange = chooseSeeds(parsed, { hasExercise });
  const isSingle = seedRange.seeds === 1;
  checkCombination(parsed, { hasExercise, isSingle, nodeCount });
  await checkFilesAndLink(parsed);

  const scenario = readScenario(parsed, challengeId, { hasExercise });
  const choices = createChoices(parsed, scenario, nodeCount);
  return {
    plan: { ...seedRange, ...createPlan(parsed, scenario) },
    settings: {
      choices,
      test: scenario.test,
      isSingle,
      ...readOutputs(parsed),
    },
  };
}

/** The nodes, workload and faults that a search simulates. */
interface Scenario
  extends Pick<NodeSettings["choices"], "node" | "workload" | "faults"> {
  challenge: SearchPlan["challenge"];
  /** Whether the runs mirror a challenge, or the exercise of a workload's file. */
  hasExercise: boolean;
  test: NodeSettings["test"];
  strict: boolean;
}

function readScenario(
  parsed: Parsed,
  challengeId: string | undefined,
  { hasExercise }: Pick<Scenario, "hasExercise">,
): Scenario {
  const { replay, node } = parsed.values;
  // Without an exercise, `gyre test` may not know the flags' values, so it gets no flags.
  const testFlags = hasExercise ? parsed : { ...parsed, given: [] };
  const words = { ...NO_WORDS, challenge: challengeId };
  const command = readTestFlags(testFlags, words, { bin: "", args: [] });
  const faults = addedFaults(parsed, SIMULATOR_FAULTS, FAULT_KINDS);
  const challenge = describeChallenge(command, faults ?? []);
  return {
    // A link brings its own nodes.
    node: replay === undefined ? node : undefined,
    workload: hasExercise ? command.options.workload : readWorkload(parsed),
    faults,
    challenge,
    hasExercise,
    test: command.options,
    strict: command.strict,
  };
}

/** Returns the plan of a search, apart from its seeds. */
function createPlan(
  parsed: Parsed,
  { node, faults, challenge, hasExercise, strict }: Scenario,
): Omit<SearchPlan, keyof SeedRange> {
  const { values } = parsed;
  return {
    playsAll: !hasExercise,
    demands: { strict, mustSucceed: values["must-succeed"] },
    cut: readCut(parsed),
    shrinkMs: (values["shrink-seconds"] ?? SHRINK_SECONDS) * 1000,
    challenge,
    drawsAllFaults: node !== undefined && !faults && !hasExercise,
    json: values.json,
    isVerbose: values.verbose,
  };
}

/** Returns the settings that all runs of a search share. */
function createChoices(
  { values, given }: Parsed,
  { node, workload, faults, hasExercise, test }: Scenario,
  nodeCount: number | undefined,
): NodeSettings["choices"] {
  const clientsPerNode = given.includes("concurrency")
    ? Math.ceil(test.concurrency / test.nodeIds.length)
    : undefined;
  return {
    workload,
    challenge: hasExercise ? { test, clientsPerNode } : undefined,
    node,
    nodes: nodeCount,
    needs: values.needs,
    operations: values.ops,
    faults,
    topology: given.includes("topology") ? values.topology : undefined,
    bytes: values.bytes,
    replay: values.replay,
    twice: values.twice,
  };
}

/**
 * Returns the challenge, if any. Nodes in the simulator take no arguments, so a challenge
 * may also follow `-w`, and any other word is a mistake.
 */
function readChallengeId(
  { parsed, challenge, args }: SimRequest,
): string | undefined {
  const positional = parsed.positionals.find((word) => CHALLENGE.test(word));
  const id = challenge ?? positional?.toLowerCase();
  const extra = [...parsed.positionals, ...parsed.rest]
    .find((word) => word.toLowerCase() !== id);
  if (extra !== undefined) {
    throw new UsageError(`Unexpected argument '${extra}'${suggestFlag(extra)}`);
  }
  // Flags may repeat only with a challenge, as in Maelstrom. Parsing again throws for a repeat.
  if (id === undefined) parseFlags({ ...SIM, allowsRepeats: false }, args);
  return id;
}

function readWorkload({ values, labels }: Parsed): string | undefined {
  if (values.workload === undefined) return undefined;
  return oneOf(WORKLOADS)(values.workload, labels["workload"] ?? "--workload");
}

function readNodeCount({ values, labels }: Parsed): number | undefined {
  const text = values.nodes ?? values["node-count"]?.toString();
  if (text === undefined) return undefined;
  return parseNodeCount(text, labels["nodes"] ?? "--node-count");
}

/**
 * Returns the cut: the faults and requests that a smaller run keeps. A run with a cut is
 * not shrunk again. The link of `--replay` contains its own cut, so it gets an empty one.
 */
function readCut({ values }: Parsed): SearchPlan["cut"] {
  const { "only-faults": faults, "only-ops": requests, replay } = values;
  const isCut = [faults, requests, replay].some((value) => value !== undefined);
  return isCut ? { faults, requests } : undefined;
}

function readOutputs(
  { values }: Parsed,
): Omit<NodeSettings, "choices" | "test" | "isSingle"> {
  const ids = values["only-nodes"];
  const lanes = ids === undefined ? undefined : parseIds(ids, "--only-nodes");
  return {
    logLevel: values["log-level"],
    traceFile: values.trace,
    diagramFile: values.diagram,
    diagram: { fromMs: values.from, toMs: values.to, lanes },
    countsRareEvents: values.sometimes,
  };
}

/** Chooses the seeds. Without an exercise, the first seed is random, so that each search tries new runs. */
function chooseSeeds(
  parsed: Parsed,
  { hasExercise }: Pick<Scenario, "hasExercise">,
): SeedRange {
  const { seed, seeds, minutes, replay } = parsed.values;
  const asked = readSeedRange(parsed);
  if (hasExercise || seed !== undefined) return asked;
  const [firstSeed = 0] = crypto.getRandomValues(new Uint32Array(1));
  const hasLimit = seeds !== undefined || minutes !== undefined;
  if (hasLimit) return { ...asked, firstSeed };
  return {
    firstSeed,
    seeds: replay === undefined ? DEFAULT_SEED_COUNT : 1,
    maxMs: Infinity,
  };
}

/** Suggests the flag that an argument belongs to. */
function suggestFlag(argument: string): string {
  if (WORKLOADS.includes(argument)) {
    return `: did you mean --workload ${argument}?`;
  }
  if (/\.m?[jt]sx?$/.test(argument)) {
    return `: did you mean --node ${argument}?`;
  }
  const isFault = SIMULATOR_FAULTS.some((kind) => kind === argument);
  return isFault ? ": separate faults by commas, without spaces" : "";
}
