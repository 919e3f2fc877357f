/** Tries seeds within the limits of a challenge, after a failure beyond them. */
import type { HistoryEntry } from "../checkers/history.ts";
import { CLIENT_TIMEOUT_MS } from "../node/options.ts";
import type { ChosenChallenge } from "../diagnosis/analysis/summary.ts";
import { listed } from "../util/listed.ts";
import { plural } from "../util/plural.ts";
import type { Engine, Played } from "./engine.ts";
import { hasOnlyRaces } from "./judge.ts";
import { Seeds } from "./seeds.ts";

/** The limits of the search that stays within the challenge. */
const SEEDS = 60;
const MAX_MS = 10_000;
/** A seed that has started may take until this time, in ms. */
const END_MS = 15_000;

/** The challenge of a search. */
export interface SearchedChallenge extends ChosenChallenge {
  clientsPerNode: number;
  /** The kinds of faults that the user has added. */
  addedFaults: readonly string[];
}

/**
 * Returns a line if a run has more clients or faults than its challenge, and runs
 * without them break no check. It only states what was tried, because a rare failure may
 * still happen within the challenge.
 *
 * @param width The number of seeds that run at once.
 */
export async function beyondChallenge(
  { result, demands }: Played,
  { id, changed, clientsPerNode, addedFaults }: SearchedChallenge,
  engine: Engine,
  width: number,
): Promise<string[]> {
  if (changed.length > 0) {
    const flags = listed(changed.map((name) => `--${name}`));
    return [`This run differs from the official challenge in ${flags}.`];
  }
  if (hasOnlyRaces(result) || !engine.withinChallenge) return [];
  const clients = mostAtOnce(result.history);
  const faults = addedFaults.filter((kind) =>
    result.causedFaults.some(({ scripted }) => scripted?.kind === kind)
  );
  const isCrowded = clients > clientsPerNode;
  if (!isCrowded && faults.length === 0) return [];
  const limits = { firstSeed: 1, seeds: SEEDS, maxMs: MAX_MS, playsAll: false };
  const plan = { ...limits, demands, cut: undefined };
  const seeds = new Seeds(plan, engine.withinChallenge());
  const timeout = AbortSignal.timeout(END_MS);
  await seeds.run(width, () => {}, timeout);
  const { passed, failed, onlyRaced } = seeds;
  if (timeout.aborted || failed.length > onlyRaced) return [];
  const extra = isCrowded ? [`${clients} clients on one node`] : [];
  const has = isCrowded ? [`${plural(clientsPerNode, "client")} per node`] : [];
  const outcome = onlyRaced > 0
    ? `${onlyRaced} of ${plural(passed + onlyRaced, "seed")} had a data race`
    : `${plural(passed, "seed")} passed`;
  return [
    `This run has ${
      listed([...extra, ...faults.map((kind) => `the fault ${kind}`)])
    }. Challenge ${id} has ${
      listed([...has, ...faults.map((kind) => `no ${kind}`)])
    }, and ${outcome} that way.`,
  ];
}

/** Returns a line if a run has more clients than its challenge. It plays no further run. */
export function crowdLines(
  { result, options: { concurrency, nodeIds } }: Played,
  { clientsPerNode }: SearchedChallenge,
): string[] {
  if (result.faults.length > 0 || hasOnlyRaces(result)) return [];
  // An operation with an unknown outcome stays open, although its client goes on.
  const clients = Math.min(
    mostAtOnce(result.history),
    Math.ceil(concurrency / nodeIds.length),
  );
  if (clients <= clientsPerNode) return [];
  return [
    `Here, a node serves up to ${clients} clients at once. In the test, it serves ${clientsPerNode}.`,
  ];
}

/** Returns the largest number of clients that wait for one node at the same time. */
function mostAtOnce(history: readonly HistoryEntry[]): number {
  const entries = history.filter(({ final }) => !final);
  const waitsAt = (ms: number, { invokedAt, completedAt }: HistoryEntry) =>
    invokedAt <= ms &&
    ms < Math.min(completedAt, invokedAt + CLIENT_TIMEOUT_MS - 1);
  return entries.reduce((most, { node, invokedAt }) =>
    Math.max(
      most,
      entries.filter((one) => one.node === node && waitsAt(invokedAt, one))
        .length,
    ), 0);
}
