/**
 * Shrinks a failing run in real time. An attempt takes seconds there, so many
 * random cuts are tried at once. A cut keeps only some of the run's nodes,
 * requests and faults.
 */
import { Random } from "../../../util/random.ts";
import { listRequests } from "../../runner/script.ts";
import type { Cut, IsWanted } from "../engine.ts";
import { cutRun, listKeptParts } from "../programs/cut_run.ts";
import type { ScriptedRun } from "../programs/draw_run.ts";
import {
  MAX_GAPS_MS,
  orderByDistance,
  type ProgramRun,
  type ShrinkContext,
  sizeOf,
} from "../programs/shrink_run.ts";

/** The number of cuts that are tried at once. */
const WIDTH = 32;
/** Shrinking ends after this many cuts in a row that don't fail. */
const MAX_MISSES = 48;
/** The probabilities of the choices for a cut. */
const CHANCES = {
  fewerRequests: 0.8,
  keepsAskedNode: 0.9,
  keepsOtherNode: 0.5,
  newMaxGap: 0.3,
};
/** A cut keeps one of these shares of the faults. */
const FAULT_SHARES = [0, 0.5, 1, 1];

/** The environment of {@linkcode shrinkAtOnce}. */
export interface ShrinkAtOnceContext
  extends Pick<ShrinkContext, "isOver" | "onAttempt"> {
  /** Plays a cut. Returns its failure if that is of the original kind. */
  attempt(cut: Cut, isWanted: IsWanted): Promise<ProgramRun | undefined>;
}

/** Tries random cuts, and returns the smallest run that still fails. */
export async function shrinkAtOnce(
  run: ScriptedRun,
  first: ProgramRun,
  { isOver, attempt, onAttempt }: ShrinkAtOnceContext,
): Promise<ProgramRun> {
  let best = first;
  const random = new Random(run.seed, "shrink");
  let bestSize = sizeOf(cutRun(run, best.cut));
  let misses = 0;
  const goesOn = () => misses < MAX_MISSES && !isOver();
  await Promise.all(Array.from({ length: WIDTH }, async () => {
    while (goesOn()) {
      const cut = drawCut(run, best, random);
      const smaller = cutRun(run, cut);
      const size = sizeOf(smaller);
      const isWanted = () => size < bestSize && goesOn();
      if (listRequests(smaller.script).length === 0 || !isWanted()) {
        // A cut that is empty or no smaller isn't played. It still counts as a
        // fraction of a miss, so that the loop ends once no smaller cut exists.
        misses += 1 / MAX_MISSES;
        continue;
      }
      const failure = await attempt(cut, isWanted);
      if (failure && size < bestSize) {
        best = failure;
        bestSize = size;
        misses = 0;
      } else if (size < bestSize) {
        misses++;
      }
      onAttempt(best.cut);
    }
  }));
  return best;
}

/** Draws a random part of the best run so far. */
function drawCut(run: ScriptedRun, best: ProgramRun, random: Random): Cut {
  const { nodes, requests, faults } = listKeptParts(run, best.cut);
  // Takes a prefix of random length. Each order of magnitude of the length is
  // equally likely.
  const takeRandomPrefix = (list: number[]) =>
    list.slice(0, Math.floor((list.length + 1) ** random.fraction()))
      .sort((a, b) => a - b);
  const nearest = orderByDistance(cutRun(run, best.cut), best.suspects);
  const ordered = random.pick([
    requests,
    random.shuffle(requests),
    nearest.flatMap((position) => requests[position] ?? []),
  ]);
  const kept = random.chance(CHANCES.fewerRequests)
    ? takeRandomPrefix(ordered)
    : requests;
  const askedNodes = run.script.requests.filter((_, i) => kept.includes(i))
    .map(({ client }) => client % run.nodeIds.length);
  const keepsNode = (node: number) =>
    random.chance(
      askedNodes.includes(node)
        ? CHANCES.keepsAskedNode
        : CHANCES.keepsOtherNode,
    );
  const faultShare = random.pick(FAULT_SHARES);
  return {
    waitMs: best.cut.waitMs,
    requests: kept,
    // With fewer nodes, an election run would hardly ever have elections, and a
    // user's check could fail falsely.
    nodes: run.forcesElections || run.workloadFile
      ? nodes
      : nodes.filter(keepsNode),
    faults: faults.filter(() => random.chance(faultShare)),
    maxGapMs: random.chance(CHANCES.newMaxGap)
      ? random.pick(MAX_GAPS_MS)
      : best.cut.maxGapMs,
  };
}
