/**
 * A search may use more clients and faults than the user's challenge has. After
 * a failure in such a run, this module tries seeds within the challenge's
 * limits, and tells the user whether the failure seems to need the extra load.
 */
import type { HistoryEntry } from "../../testing/checkers/history.ts";
import { CLIENT_TIMEOUT_MS } from "../../core/node/options.ts";
import type { ChosenChallenge } from "../diagnosis/analysis/summary.ts";
import { isFailingGrade } from "../diagnosis/analysis/ending.ts";
import { joinWithAnd } from "../../util/join_with_and.ts";
import { plural } from "../../util/plural.ts";
import { DEADLINE_MS, LAST_START_MS } from "./comparison_limits.ts";
import type { Engine, FlagChanges, Played } from "./engine.ts";
import { hasOnlyRaces } from "./judge.ts";
import { Seeds } from "./seeds.ts";

/** The number of seeds that are tried within the challenge's limits. */
const SEEDS = 60;
/** The flag that leaves out the faults that no challenge has. */
const ONLY_PARTITIONS = { faults: "partition" };

/** The challenge of a search. */
export interface SearchedChallenge extends ChosenChallenge {
  clientsPerNode: number;
  /** The kinds of faults that the user has added. */
  addedFaults: readonly string[];
}

/** Text about the differences between a failing run and the challenges. */
export interface Beyond {
  /** The words after "Seed 1 fails". */
  condition?: string;
  /** The lines between the verdict and its cause. */
  opening?: readonly string[];
  /** The lines at the end. */
  remarks?: readonly string[];
}

/** The parts of a search that a comparison needs. */
export interface ComparisonContext {
  engine: Engine;
  /** The number of runs that the engine plays at once. */
  width: number;
  /**
   * Returns the user's command with other values for some flags, and without
   * those for a single seed.
   */
  searchWith(flags: FlagChanges): string;
}

/**
 * Reports that a run has more clients or faults than its challenge, if runs
 * within the challenge break no check. The text only states what was tried,
 * because a rare failure may still happen within the challenge.
 */
export async function beyondChallenge(
  run: Played,
  challenge: SearchedChallenge,
  context: ComparisonContext,
): Promise<Beyond> {
  const { id, changed, clientsPerNode, addedFaults } = challenge;
  if (changed.length > 0) {
    const flags = joinWithAnd(changed.map((name) => `--${name}`));
    return {
      remarks: [`This run differs from the official challenge in ${flags}.`],
    };
  }
  if (hasOnlyRaces(run.result)) return {};
  const extraFaults = listExtraFaults(run, addedFaults);
  const differences = [
    ...listExtraClients(run, clientsPerNode),
    ...extraFaults,
  ];
  if (differences.length === 0) return {};
  const within = await searchWithin(run, 1, context);
  if (within.outcome !== "passed") return {};
  const runHas = joinWithAnd(differences.map(({ inRun }) => inRun));
  const challengeHas = joinWithAnd(
    differences.map(({ inChallenge }) => inChallenge),
  );
  const text = `This run has ${runHas}. ` +
    `Challenge ${id} has ${challengeHas}, and ${within.summary} that way.`;
  if (extraFaults.length === 0) return { remarks: [text] };
  const command = context.searchWith({ faults: undefined });
  return { opening: [text, `To search without added faults: ${command}`] };
}

/** One way in which a run exceeds its challenge, as two phrases that follow "has". */
interface Difference {
  inRun: string;
  inChallenge: string;
}

/** Returns a difference if a node of the run serves more clients than the challenge has. */
function listExtraClients(run: Played, clientsPerNode: number): Difference[] {
  const clients = countPeakClients(run);
  if (clients <= clientsPerNode) return [];
  return [{
    inRun: `${clients} clients on one node`,
    inChallenge: `${plural(clientsPerNode, "client")} per node`,
  }];
}

/** Returns a difference for each of the user's added faults that the run has caused. */
function listExtraFaults(
  { result: { causedFaults } }: Played,
  addedFaults: readonly string[],
): Difference[] {
  return addedFaults
    .filter((kind) =>
      causedFaults.some(({ scripted }) => scripted?.kind === kind)
    )
    .map((kind) => ({ inRun: `the fault ${kind}`, inChallenge: `no ${kind}` }));
}

/**
 * Compares a run whose seed chose among all faults with runs that have only
 * partitions. Returns `undefined` if that proves nothing.
 */
export async function beyondPartitions(
  run: Played,
  context: ComparisonContext,
): Promise<Beyond | undefined> {
  const kinds = listOtherFaultKinds(run);
  if (kinds.length === 0) return undefined;
  const within = await searchWithin(run, run.seed, context);
  if (within.outcome === "unknown") return undefined;
  if (within.outcome === "failed") {
    const command = context.searchWith({
      ...ONLY_PARTITIONS,
      seed: `${within.seed}`,
    });
    return {
      remarks: [`The node also fails with only partitions: ${command}`],
    };
  }
  if (!await passesWithOnlyPartitions(run, context.engine)) return undefined;
  const faults = kinds.length === 1 ? "a fault" : "faults";
  const list = kinds.join(", ");
  const command = context.searchWith(ONLY_PARTITIONS);
  return {
    condition:
      ` under ${faults} that Maelstrom's challenges don't have (${list})`,
    opening: [
      `With only partitions, ${within.summary}: ${command}`,
    ],
  };
}

/**
 * Returns a hint on how to search without the faults that no challenge has, if
 * the run had such faults. Plays no further run.
 */
export function partitionsHint(
  run: Played,
  { searchWith }: ComparisonContext,
): string[] {
  if (listOtherFaultKinds(run).length === 0) return [];
  const command = searchWith(ONLY_PARTITIONS);
  return [
    `Seeds choose among all kinds of faults. Maelstrom's challenges have only partitions: ${command}`,
  ];
}

/** Returns the kinds of a run's faults that a search with only partitions lacks. */
function listOtherFaultKinds({ result, options }: Played): string[] {
  // Such a search has the same election runs, with their late messages.
  if (options.forcesElections) return [];
  const kinds = new Set(result.causedFaults.map(({ kind }) => kind));
  return [...kinds].filter((kind) => kind !== "partition");
}

/**
 * Plays a run again with only its partitions, and returns whether the failure
 * disappears. Shrinking may have ended before trying this.
 */
async function passesWithOnlyPartitions(
  { seed, cut, demands, result: { causedFaults } }: Played,
  engine: Engine,
): Promise<boolean> {
  // The run has caused the faults that its cut keeps, in the same order.
  const kept = cut.faults ?? [...causedFaults.keys()];
  const faults = kept.filter((_, i) => causedFaults[i]?.kind === "partition");
  const { result } = await engine.play({
    seed,
    cut: { ...cut, faults },
    demands,
  });
  return !isFailingGrade(result.outcome) && result.failure === undefined;
}

/** The result of the seeds within a challenge. */
type WithinResult =
  /** No seed broke a check. `summary` is a phrase such as "60 seeds passed". */
  | { outcome: "passed"; summary: string }
  | { outcome: "failed"; seed: number }
  /** A seed had no verdict or took too long, or the engine can't play any. */
  | { outcome: "unknown" };

/** Plays seeds that have only the clients and faults of the challenge. */
async function searchWithin(
  { demands }: Played,
  firstSeed: number,
  { engine, width }: ComparisonContext,
): Promise<WithinResult> {
  if (!engine.withinChallenge) return { outcome: "unknown" };
  const limits = {
    firstSeed,
    seeds: SEEDS,
    maxMs: LAST_START_MS,
    playsAll: false,
  };
  const plan = { ...limits, demands, cut: undefined };
  const seeds = new Seeds(plan, engine.withinChallenge());
  const timeout = AbortSignal.timeout(DEADLINE_MS);
  const shown = await seeds.run(width, () => {}, timeout);
  const { passed, failed, onlyRaced } = seeds;
  const hasBrokenCheck = failed.length > onlyRaced;
  if (hasBrokenCheck) {
    if (!shown || !isFailingGrade(shown.result.outcome)) {
      return { outcome: "unknown" };
    }
    // An election run has more than partitions: it also holds back messages.
    if (shown.options.forcesElections) return { outcome: "unknown" };
    return { outcome: "failed", seed: shown.seed };
  }
  if (timeout.aborted) return { outcome: "unknown" };
  const summary = onlyRaced > 0
    ? `${onlyRaced} of ${plural(passed + onlyRaced, "seed")} had a data race`
    : `${plural(passed, "seed")} passed`;
  return { outcome: "passed", summary };
}

/**
 * Returns the largest number of clients that wait for one node at the same
 * time.
 */
function countPeakClients(
  { result, options: { concurrency, nodeIds } }: Played,
): number {
  const entries = result.history.filter(({ final }) => !final);
  // A client waits from its request until the reply, or until just before its
  // timeout, when it may send the next request.
  const waitsAt = (ms: number, { invokedAt, completedAt }: HistoryEntry) =>
    invokedAt <= ms &&
    ms < Math.min(completedAt, invokedAt + CLIENT_TIMEOUT_MS - 1);
  const countWaiting = ({ node, invokedAt }: HistoryEntry) =>
    entries.filter((other) => other.node === node && waitsAt(invokedAt, other))
      .length;
  const peak = entries.map(countWaiting).reduce((a, b) => Math.max(a, b), 0);
  // The peak may be too high: an operation with an unknown outcome seems to
  // wait until its timeout, although its client may have gone on earlier.
  const clientsPerNode = Math.ceil(concurrency / nodeIds.length);
  return Math.min(peak, clientsPerNode);
}
