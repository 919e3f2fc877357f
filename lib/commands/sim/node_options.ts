/** Reads the flags of `gyre sim` without `--bin`. */
import { appendFileSync, statSync } from "node:fs";
import { FAULT_KINDS } from "../../testing/sim/mod.ts";
import { SCENARIOS } from "../../testing/sim/scenarios/scenarios.ts";
import type { NodeSettings } from "../../tools/search/nodes/engine.ts";
import { planReplay } from "../../tools/search/nodes/plan.ts";
import type { SearchPlan } from "../../tools/search/plan.ts";
import {
  flagsWithTrait,
  oneOf,
  parseFlags,
  UsageError,
} from "../../util/command_line.ts";
import { errorMessage } from "../../util/describe_error.ts";
import { CHALLENGE } from "../shared/challenges/arguments.ts";
import { NO_WORDS } from "../shared/test_options/options.ts";
import { readSeedRange, refuse } from "./arguments.ts";
import {
  listOrNone,
  type Parsed,
  parseNodeCount,
  SIM,
  type SimRequest,
  SIMULATOR_FAULTS,
} from "./flags.ts";
import {
  addedFaults,
  describeChallenge,
  readTestFlags,
} from "./shared_flags.ts";

/** The default of `--shrink-seconds`. */
const SHRINK_SECONDS = 30;
/** The number of seeds without a challenge, unless the user sets a limit. */
const SEEDS = 100;
const WORKLOADS = Object.keys(SCENARIOS);
const parseIds = listOrNone<string>((id) => id);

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
  const { values, given } = parsed;
  const id = readChallenge(request);
  const nodes = readNodeCount(parsed);
  const seedRange = chooseSeeds(parsed, id);
  const isSingle = seedRange.seeds === 1;
  checkCombination(parsed, { id, isSingle, nodes });
  await checkFilesAndLink(parsed);
  const workload = readWorkload(parsed);

  // Without a challenge, the flags describe a scenario, which `gyre test` may not know.
  const testFlags = id === undefined ? { ...parsed, given: [] } : parsed;
  const words = { ...NO_WORDS, challenge: id };
  const command = readTestFlags(testFlags, words, { bin: "", args: [] });
  const { options: test } = command;
  const faults = addedFaults(parsed, SIMULATOR_FAULTS, FAULT_KINDS);
  const challenge = describeChallenge(command, faults ?? []);
  const clientsPerNode = given.includes("concurrency")
    ? challenge?.clientsPerNode
    : undefined;
  const { replay } = values;
  // A link brings its own nodes.
  const node = replay === undefined ? values.node : undefined;
  const plan: SearchPlan = {
    ...seedRange,
    playsAll: !challenge,
    demands: { strict: values.strict, mustSucceed: values["must-succeed"] },
    cut: readCut(parsed),
    shrinkMs: (values["shrink-seconds"] ?? SHRINK_SECONDS) * 1000,
    challenge,
    drawsAllFaults: node !== undefined && !faults && !challenge,
    noVerdictGrade: challenge ? "unknown" : "failed",
    json: values.json,
  };
  const choices: NodeSettings["choices"] = {
    workload: challenge ? test.workload : workload,
    challenge: challenge ? { test, clientsPerNode } : undefined,
    node,
    nodes,
    needs: values.needs,
    operations: values.ops,
    faults,
    topology: given.includes("topology") ? values.topology : undefined,
    bytes: values.bytes,
    replay,
    twice: values.twice,
  };
  return {
    plan,
    settings: { choices, test, isSingle, ...readOutputs(parsed) },
  };
}

/**
 * Returns the challenge, if any. Nodes in the simulator take no arguments, so a challenge
 * may also follow `-w`, and any other word is a mistake.
 */
function readChallenge(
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

/** Chooses the seeds. Without a challenge, the first seed is random, so that each search tries new runs. */
function chooseSeeds(
  parsed: Parsed,
  challenge: string | undefined,
): ReturnType<typeof readSeedRange> {
  const { seed, seeds, minutes, replay } = parsed.values;
  const asked = readSeedRange(parsed);
  if (challenge !== undefined || seed !== undefined) return asked;
  const [firstSeed = 0] = crypto.getRandomValues(new Uint32Array(1));
  const hasLimit = seeds !== undefined || minutes !== undefined;
  if (hasLimit) return { ...asked, firstSeed };
  return {
    firstSeed,
    seeds: replay === undefined ? SEEDS : 1,
    maxMs: Infinity,
  };
}

/** The facts about a search that decide which flags it allows. */
interface SearchScope {
  /** The challenge. */
  id: string | undefined;
  /** Whether the search has only one seed. */
  isSingle: boolean;
  nodes: number | undefined;
}

/** Throws if a flag doesn't suit the search, or another flag. */
function checkCombination(
  parsed: Parsed,
  { id, isSingle, nodes }: SearchScope,
): void {
  const { values: { from, to, needs, replay, diagram }, given, labels } =
    parsed;
  refuse(parsed, "only-test", "is only for gyre test");
  refuse(parsed, "needs-bin", "needs --bin");
  if (id === undefined) {
    refuse(parsed, "needs-challenge", "needs a challenge or --bin");
  } else {
    refuse(parsed, "not-with-challenge", "can't be used with a challenge");
  }
  const [inLink] = flagsWithTrait(SIM.flags, "in-link", given);
  if (replay !== undefined && inLink !== undefined) {
    const flag = labels[inLink];
    throw new UsageError(
      `--replay can't be combined with ${flag}: the link defines the run`,
    );
  }
  if (!isSingle) {
    refuse(parsed, "needs-one-seed", "needs one seed: add --seed N");
  }
  if (diagram === undefined) {
    refuse(parsed, "needs-diagram", "needs --diagram FILE");
  }
  if (from !== undefined && to !== undefined && from > to) {
    throw new UsageError(
      `--from must not be after --to: ${from} is after ${to}`,
    );
  }
  if (needs !== undefined && nodes !== undefined && needs > nodes) {
    throw new UsageError(
      `--needs must be at most the number of nodes (${nodes}), not ${needs}`,
    );
  }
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

/** Checks the output files, which this creates, and the link of `--replay`. */
async function checkFilesAndLink({ values }: Parsed): Promise<void> {
  checkWritable("trace", values.trace);
  checkWritable("diagram", values.diagram);
  if (values.replay !== undefined) {
    await checkReplay(values.replay, values.node);
  }
}

/**
 * Checks that an output file is writable, so that the user learns of a problem
 * before a long run rather than after it.
 */
function checkWritable(name: string, file: string | undefined): void {
  if (file === undefined) return;
  try {
    // Windows lets a program open a directory for appending.
    if (statSync(file, { throwIfNoEntry: false })?.isDirectory()) {
      throw new Error("EISDIR: it is a directory");
    }
    appendFileSync(file, "");
  } catch (error) {
    const message = errorMessage(error);
    throw new UsageError(`--${name} can't be written to '${file}': ${message}`);
  }
}

async function checkReplay(
  link: string,
  node: string | undefined,
): Promise<void> {
  // Only warn, because a project's sim task always passes --node.
  if (node !== undefined) {
    console.error(
      "gyre sim: --node is ignored: --replay runs the link's nodes",
    );
  }
  try {
    await planReplay(link);
  } catch (error) {
    throw new UsageError(`--replay: ${errorMessage(error)}`);
  }
}
