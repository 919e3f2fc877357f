/** Reads the flags of `gyre sim` without `--bin`. */
import { appendFileSync, statSync } from "node:fs";
import type { NodeSettings } from "../../tools/search/nodes/engine.ts";
import { LOW_LIMIT, replayed } from "../../tools/search/nodes/plan.ts";
import type { SearchPlan } from "../../tools/search/plan.ts";
import { FAULT_KINDS } from "../../testing/sim/mod.ts";
import { SCENARIOS } from "../../testing/sim/scenarios/scenarios.ts";
import {
  flagsWithTrait,
  oneOf,
  parseFlags,
  UsageError,
} from "../../util/command_line.ts";
import { CHALLENGE } from "../shared/challenges/arguments.ts";
import { NO_WORDS } from "../shared/test_options/options.ts";
import {
  listOrNone,
  NODE_COUNT,
  type Parsed,
  refuse,
  seedsOf,
  SIM,
  type SimRequest,
} from "./flags.ts";
import { addedFaults, challengeOf, testOf } from "./shared_flags.ts";

const SHRINK_SECONDS = 30;
/** The number of seeds without a challenge, unless the user sets a limit. */
const SEEDS = 100;
const WORKLOADS = Object.keys(SCENARIOS);
/**
 * The values of `--faults`. A user's node gets the last two only if they are
 * named.
 */
const FAULTS = [...FAULT_KINDS, "wipe", LOW_LIMIT] as const;

/**
 * Checks the flags that depend on each other or on files.
 *
 * @throws {UsageError} An argument is wrong.
 */
export async function nodeSearchOf(
  { parsed, challenge: first, args }: SimRequest,
): Promise<{ plan: SearchPlan; settings: NodeSettings }> {
  const { values, given, labels } = parsed;
  const { replay, "only-faults": onlyFaults, "only-ops": requests } = values;
  // These nodes take no arguments, so a challenge may also follow -w.
  const late = parsed.positionals.find((word) => CHALLENGE.test(word));
  const id = first ?? late?.toLowerCase();
  const extra = [...parsed.positionals, ...parsed.rest]
    .find((word) => word.toLowerCase() !== id);
  if (extra !== undefined) {
    throw new UsageError(`Unexpected argument '${extra}'${hintFor(extra)}`);
  }
  if (id === undefined) parseFlags({ ...SIM, allowsRepeats: false }, args);
  const count = values.nodes ?? values["node-count"]?.toString();
  const nodes = count === undefined
    ? undefined
    : NODE_COUNT(count, labels["nodes"] ?? "--node-count");
  const seeds = seedsFor(parsed, id !== undefined);
  checkCombination(parsed, id, seeds.seeds === 1, nodes);
  for (const name of ["trace", "diagram"] as const) {
    checkWritable(name, values[name]);
  }
  if (replay !== undefined) await checkReplay(replay, values.node);
  const workload = values.workload === undefined
    ? undefined
    : oneOf(WORKLOADS)(values.workload, labels["workload"]!);
  const ofTest = id === undefined ? { ...parsed, given: [] } : parsed;
  const words = { ...NO_WORDS, challenge: id };
  const command = testOf(ofTest, words, { bin: "", args: [] });
  const { options: test } = command;
  const faults = addedFaults(parsed, FAULTS, FAULT_KINDS);
  const challenge = challengeOf(command, faults ?? []);
  const clientsPerNode = given.includes("concurrency")
    ? challenge?.clientsPerNode
    : undefined;
  const lanes = values["only-nodes"];
  const node = replay === undefined ? values.node : undefined;
  const isCut = onlyFaults || requests || replay !== undefined;
  return {
    plan: {
      ...seeds,
      playsAll: !challenge,
      demands: { strict: values.strict, mustSucceed: values["must-succeed"] },
      cut: isCut ? { faults: onlyFaults, requests } : undefined,
      shrinkMs: (values["shrink-seconds"] ?? SHRINK_SECONDS) * 1000,
      challenge,
      drawsAllFaults: node !== undefined && !faults && !challenge,
      noVerdictGrade: challenge ? "unknown" : "failed",
      json: values.json,
    },
    settings: {
      choices: {
        workload: challenge ? test.workload : workload,
        challenge: challenge && { test, clientsPerNode },
        node,
        nodes,
        needs: values.needs,
        operations: values.ops,
        faults,
        topology: given.includes("topology") ? values.topology : undefined,
        bytes: values.bytes,
        replay,
        twice: values.twice,
      },
      test,
      isSingle: seeds.seeds === 1,
      logLevel: values["log-level"],
      traceFile: values.trace,
      diagramFile: values.diagram,
      diagram: {
        fromMs: values.from,
        toMs: values.to,
        lanes: lanes === undefined
          ? undefined
          : listOrNone<string>((id) => id)(lanes, "--only-nodes"),
      },
      countsRareEvents: values.sometimes,
    },
  };
}

/** Without a challenge, the seeds start at a random one, so that each search tries new ones. */
function seedsFor(
  parsed: Parsed,
  hasChallenge: boolean,
): ReturnType<typeof seedsOf> {
  const { seed, seeds, minutes, replay } = parsed.values;
  const asked = seedsOf(parsed);
  if (hasChallenge || seed !== undefined) return asked;
  const firstSeed = crypto.getRandomValues(new Uint32Array(1))[0]!;
  return (seeds ?? minutes) !== undefined
    ? { ...asked, firstSeed }
    : { firstSeed, seeds: replay === undefined ? SEEDS : 1, maxMs: Infinity };
}

function checkCombination(
  parsed: Parsed,
  id: string | undefined,
  isSingle: boolean,
  nodes: number | undefined,
): void {
  const { values: { from, to, needs, replay, diagram }, given } = parsed;
  refuse(parsed, "only-test", "is only for gyre test");
  refuse(parsed, "needs-bin", "needs --bin");
  if (id === undefined) {
    refuse(parsed, "needs-challenge", "needs a challenge or --bin");
  } else refuse(parsed, "not-with-challenge", "can't be used with a challenge");
  const [defined] = flagsWithTrait(SIM.flags, "in-link", given);
  if (replay !== undefined && defined !== undefined) {
    throw new UsageError(
      `--replay can't be combined with ${
        parsed.labels[defined]
      }: the link defines the run`,
    );
  }
  if (!isSingle) {
    refuse(parsed, "needs-one-seed", "needs one seed: add --seed N");
  }
  if (diagram === undefined) {
    refuse(parsed, "needs-diagram", "needs --diagram FILE");
  }
  if (from! > to!) {
    throw new UsageError(
      `--from must not be after --to: ${from} is after ${to}`,
    );
  }
  if (needs! > nodes!) {
    throw new UsageError(
      `--needs must be at most the number of nodes (${nodes}), not ${needs}`,
    );
  }
}

/** Suggests the flag that an argument belongs to. */
function hintFor(argument: string): string {
  if (WORKLOADS.includes(argument)) {
    return `: did you mean --workload ${argument}?`;
  }
  if (/\.m?[jt]sx?$/.test(argument)) {
    return `: did you mean --node ${argument}?`;
  }
  const isFault = FAULTS.some((kind) => kind === argument);
  return isFault ? ": separate faults by commas, without spaces" : "";
}

/**
 * Checks that an output file is writable, so that the user learns of a problem
 * before a long run rather than after it.
 */
function checkWritable(name: string, file: string | undefined): void {
  try {
    if (file === undefined) return;
    // Windows lets a program open a directory for appending.
    if (statSync(file, { throwIfNoEntry: false })?.isDirectory()) {
      throw new Error("EISDIR: it is a directory");
    }
    appendFileSync(file, "");
  } catch (error) {
    const { message } = error as Error;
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
    await replayed(link);
  } catch (error) {
    throw new UsageError(`--replay: ${(error as Error).message}`);
  }
}
